---- MODULE OnlyInherits ----
EXTENDS OnlyInheritsBase
====

---- MODULE OnlyInheritsSibling ----
THEOREM Easy == TRUE
====

The main module states no theorem, but inherits a false one.
run: OnlyInherits.tla --search 1
exit: 1
