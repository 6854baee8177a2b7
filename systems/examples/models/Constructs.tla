---- MODULE Constructs ----
\* Uses each construct that `paxprove extract` translates. `systems constructs` takes random steps of the
\* extracted code, and `paxprove conform` evaluates them again.
EXTENDS Integers, Sequences, FiniteSets
CONSTANT Node
VARIABLES msgs, number, set, seq, table, pair, box, flag, word
vars == <<msgs, number, set, seq, table, pair, box, flag, word>>

Words == {"self", "a \"quote\" and a \\", "*/ }} {}", "type"}

Init ==
  /\ msgs = {}
  /\ number = [n \in Node |-> -3]
  /\ set = [n \in Node |-> {1, 2}]
  /\ seq = [n \in Node |-> <<3>>]
  /\ table = [n \in Node |-> [k \in 0..2 |-> k * k]]
  /\ pair = [n \in Node |-> <<0, FALSE>>]
  /\ box = [n \in Node |-> [fn |-> 0, who |-> n]]
  /\ flag = [n \in Node |-> TRUE]
  /\ word = [n \in Node |-> "self"]

Arithmetic(n, k) ==
  /\ number' = [number EXCEPT ![n] = ((((@ * k - 7) \div 3) + ((-@) % 5) + 2 ^ (k % 3)) % 1000) - 500]
  /\ UNCHANGED <<msgs, set, seq, table, pair, box, flag, word>>

Sets(n, k) ==
  /\ k \notin set[n] \/ Cardinality(set[n]) > 2
  /\ set' = [set EXCEPT ![n] =
       IF @ \subseteq 0..4 THEN @ \cup {k} \cup UNION {{x + 1, x - 1} : x \in @}
       ELSE ({x \in @ : x % 2 = 0} \ {k}) \cap (Nat \ {4}) \cap DOMAIN table[n]]
  /\ UNCHANGED <<msgs, number, seq, table, pair, box, flag, word>>

Sequences(n, k) ==
  /\ \/ Len(seq[n]) < 3 /\ seq' = [seq EXCEPT ![n] = Append(@, k)]
     \/ k > 3 /\ seq' = [seq EXCEPT ![n] = Tail(@) \o <<Head(@)>>]
     \/ k > 0 /\ seq' = [seq EXCEPT ![n] = SubSeq(@, 1, 1) \o [i \in 1..2 |-> @[1] + i]]
     \/ seq' = [seq EXCEPT ![n] = SubSeq(@, Len(@), Len(@))]
  /\ UNCHANGED <<msgs, number, set, table, pair, box, flag, word>>

Functions(n, k) ==
  /\ table[n] \in [0..2 -> Int] /\ seq[n] \in Seq(Int) /\ pair[n] \in Int \X BOOLEAN
  /\ table' = [table EXCEPT ![n][k % 3] = CHOOSE x \in 0..9 : x = k \/ (k \notin 0..9 /\ x = 0)]
  /\ pair' = [pair EXCEPT ![n] = <<table[n][1], ~ @[2]>>]
  /\ box' = [box EXCEPT ![n].fn = k]
  /\ flag' = [flag EXCEPT ![n] = (box[n] \in [fn : 0..2, who : Node] <=> pair[n][2]) => ~ @]
  /\ UNCHANGED <<msgs, number, set, seq, word>>

Speak(n, w) ==
  /\ ~ \E m \in msgs : m.type = "word" /\ m.from = n /\ m.word = w
  /\ msgs' = msgs \cup {[type |-> "word", from |-> n, to |-> k, word |-> w] : k \in Node}
  /\ UNCHANGED <<number, set, seq, table, pair, box, flag, word>>

Hear(n) ==
  \E m \in msgs :
    /\ m.to = n /\ word[m.to] # m.word
    /\ word' = [word EXCEPT ![n] = m.word]
    /\ UNCHANGED <<msgs, number, set, seq, table, pair, box, flag>>

Count(n) ==
  /\ \E S \in SUBSET {m \in msgs : m.to = n /\ m.word = word[n]} :
       S # {} /\ number' = [number EXCEPT ![n] = Cardinality({m.from : m \in S})]
  /\ UNCHANGED <<msgs, set, seq, table, pair, box, flag, word>>

Next ==
  \E n \in Node :
    \/ \E k \in Int : Arithmetic(n, k) \/ Sets(n, k) \/ Sequences(n, k) \/ Functions(n, k)
    \/ \E w \in Words : Speak(n, w)
    \/ Hear(n) \/ Count(n)

Spec == Init /\ [][Next]_vars

TypeOK == msgs \subseteq [type : {"word"}, from : Node, to : Node, word : Words] /\ word \in [Node -> Words]

THEOREM Typed == Spec => []TypeOK
====
