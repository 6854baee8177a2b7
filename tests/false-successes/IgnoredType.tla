---- MODULE IgnoredType ----
EXTENDS RealConstant
THEOREM T == Eps = 1
====

The assumption that the constant is real is ignored, and so does not make it an integer.
run: IgnoredType.tla --search 1 --strict
exit: 3
