---- MODULE TLC ----
\* TLC sorts by insertion from the right. A long sequence gets quicksort, which has the same result if `Op` orders
\* all items, with or without ties. It sorts keys, which encode positions; the least key is a pseudo-random pivot.
SortSeq(s, Op(_, _)) ==
  LET RECURSIVE Insert(_, _), Quicksort(_)
      Insert(sorted, item) ==
        IF sorted = <<>> THEN <<item>>
        ELSE IF Op(item, sorted[Len(sorted)])
             THEN Append(Insert(SubSeq(sorted, 1, Len(sorted) - 1), item), sorted[Len(sorted)])
             ELSE Append(sorted, item)
      Sorted[n \in 0..Len(s)] == IF n = 0 THEN <<>> ELSE Insert(Sorted[n - 1], s[n])

      Key(i) == ((i * 40503) % 65536) * (Len(s) + 1) + i
      Position(key) == key % (Len(s) + 1)
      Precedes(i, j) == IF i > j THEN Op(s[i], s[j]) ELSE ~Op(s[j], s[i])
      Quicksort(keys) ==
        IF keys = {} THEN <<>>
        ELSE LET pivot  == CHOOSE key \in keys : \A other \in keys : key <= other
                 others == keys \ {pivot}
                 before == {key \in others : Precedes(Position(key), Position(pivot))}
             IN  Append(Quicksort(before), s[Position(pivot)]) \o Quicksort(others \ before)
  IN  IF Len(s) <= 64 THEN Sorted[Len(s)] ELSE Quicksort({Key(i) : i \in 1..Len(s)})
====
