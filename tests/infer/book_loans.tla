---- MODULE book_loans ----
\* A book is at one branch of the library or in the van, and is lent to one reader at a time.
\* Written as for a model checker: no assumption keeps the "nobody" value out of the readers.
EXTENDS TLC
CONSTANTS Branch, Book, Reader, Nobody
VARIABLES shelf, loan, van
vars == <<shelf, loan, van>>
TypeOK == /\ shelf \in [Branch -> SUBSET Book]
          /\ loan \in [Branch -> [Book -> Reader \cup {Nobody}]]
          /\ van \in SUBSET (Branch \X Book)
Init == /\ shelf \in [Branch -> SUBSET Book]
        /\ \A b, c \in Branch, k \in Book : k \in shelf[b] /\ k \in shelf[c] => b = c
        /\ loan = [b \in Branch |-> [k \in Book |-> Nobody]]
        /\ van = {}
Lend(b, k, r) == /\ k \in shelf[b] /\ loan[b][k] = Nobody
                 /\ loan' = [loan EXCEPT ![b][k] = r] /\ UNCHANGED <<shelf, van>>
Return(b, k) == /\ loan' = [loan EXCEPT ![b][k] = Nobody] /\ UNCHANGED <<shelf, van>>
Send(b, k, c) == /\ k \in shelf[b] /\ loan[b][k] = Nobody
                 /\ shelf' = [shelf EXCEPT ![b] = @ \ {k}]
                 /\ van' = van \cup {<<c, k>>} /\ UNCHANGED loan
Arrive(b, k) == /\ <<b, k>> \in van /\ van' = van \ {<<b, k>>}
                /\ shelf' = [shelf EXCEPT ![b] = @ \cup {k}] /\ UNCHANGED loan
Next == \E b, c \in Branch, k \in Book, r \in Reader :
          Lend(b, k, r) \/ Return(b, k) \/ Send(b, k, c) \/ Arrive(b, k)
Spec == Init /\ [][Next]_vars
Once == \A b, c \in Branch, k \in Book, r, s \in Reader :
          loan[b][k] = r /\ loan[c][k] = s => b = c /\ r = s
Symmetry == Permutations(Branch) \cup Permutations(Book) \cup Permutations(Reader)
THEOREM Spec => []Once
====
