---- MODULE shards ----
\* Sharded key-value store: each key has one owner, or is in transit.
CONSTANTS Node, Key, Value
VARIABLES table, owner, transfer
vars == <<table, owner, transfer>>
TypeOK == /\ table \in SUBSET (Node \X Key \X Value) /\ owner \in SUBSET (Node \X Key)
          /\ transfer \in SUBSET (Node \X Key \X Value)
Init == table = {} /\ transfer = {} /\ owner = {}
Claim(n, k) == /\ \A m \in Node : <<m, k>> \notin owner
               /\ \A m \in Node, v \in Value : <<m, k, v>> \notin transfer
               /\ owner' = owner \cup {<<n, k>>} /\ UNCHANGED <<table, transfer>>
Reshard(n, k, v, m) == /\ <<n, k, v>> \in table
                       /\ table' = table \ {<<n, k, v>>}
                       /\ owner' = owner \ {<<n, k>>}
                       /\ transfer' = transfer \cup {<<m, k, v>>}
Recv(n, k, v) == /\ <<n, k, v>> \in transfer
                 /\ transfer' = transfer \ {<<n, k, v>>}
                 /\ table' = table \cup {<<n, k, v>>}
                 /\ owner' = owner \cup {<<n, k>>}
Put(n, k, v) == /\ <<n, k>> \in owner
                /\ table' = {t \in table : ~(t[1] = n /\ t[2] = k)} \cup {<<n, k, v>>}
                /\ UNCHANGED <<owner, transfer>>
Next == \E n, m \in Node, k \in Key, v \in Value : Claim(n, k) \/ Reshard(n, k, v, m) \/ Recv(n, k, v) \/ Put(n, k, v)
Spec == Init /\ [][Next]_vars
Unique == \A n, m \in Node, k \in Key, v, w \in Value :
            <<n, k, v>> \in table /\ <<m, k, w>> \in table => n = m /\ v = w
THEOREM Spec => [](TypeOK /\ Unique)
====
