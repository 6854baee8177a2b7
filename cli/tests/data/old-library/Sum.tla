---- MODULE Sum ----
\* Commit 9297c88f, whose standard modules are those of release 0f3b3811, wrote sum.run.
EXTENDS Integers, TLAPS
LEMMA Grows == \A n \in Nat : n + n >= n
====
