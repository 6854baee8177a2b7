---- MODULE RealConstant ----
EXTENDS Reals
CONSTANT Eps
ASSUME Eps \in Real
ASSUME Eps > 0 /\ Eps < 2
====
