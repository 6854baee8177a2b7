---- MODULE TLC ----
\* Insertion sort from the right, as TLC sorts.
SortSeq(s, Op(_, _)) ==
  LET RECURSIVE Insert(_, _)
      Insert(sorted, item) ==
        IF sorted = <<>> THEN <<item>>
        ELSE IF Op(item, sorted[Len(sorted)])
             THEN Append(Insert(SubSeq(sorted, 1, Len(sorted) - 1), item), sorted[Len(sorted)])
             ELSE Append(sorted, item)
      Sorted[n \in 0..Len(s)] == IF n = 0 THEN <<>> ELSE Insert(Sorted[n - 1], s[n])
  IN  Sorted[Len(s)]
====
