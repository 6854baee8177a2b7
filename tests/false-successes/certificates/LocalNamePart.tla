---- MODULE LocalNamePart ----
EXTENDS Integers
CONSTANT N
LOCAL Ok == N = 1
====
