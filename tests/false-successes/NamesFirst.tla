---- MODULE NamesFirst ----
EXTENDS Integers
VARIABLE n
Pick == CHOOSE word \in {"early", "late"} : TRUE
Init == n = Pick
late == TRUE
Next == UNCHANGED n
IsEarly == n = "early"
====

TLC meets the name `late` before any string, so it chooses that one.
run: model-check NamesFirst.tla
exit: 1
