; The symbols and axioms that every query shares. `U` is the sort of all TLA+ values.
(declare-sort U 0)
(declare-const tt U) (declare-const ff U)
(assert (not (= tt ff)))

; Sets. `isset`, `seen` and `touch` are true of everything; they only provide terms for triggers.
(declare-fun mem (U U) Bool)
(declare-fun isset (U) Bool)
(declare-fun seen (U) Bool)
(declare-fun touch (Bool) Bool)

; Integers and strings. `toint` and `strid` are arbitrary on other values.
(declare-fun isint (U) Bool) (declare-fun toint (U) Int) (declare-fun ofint (Int) U)
(declare-fun isstr (U) Bool) (declare-fun strid (U) Int)
(assert (forall ((x U)) (! (=> (isint x) (= x (ofint (toint x)))) :pattern ((isint x)))))

; Functions. [f EXCEPT ![k] = v] is [x \in DOMAIN f |-> IF x = k THEN v ELSE f[x]].
(declare-fun isfun (U) Bool) (declare-fun dom (U) U) (declare-fun app (U U) U) (declare-fun except (U U U) U)
(assert (forall ((f U) (k U) (v U))
  (! (and (isfun (except f k v)) (= (dom (except f k v)) (dom f))
          (=> (mem k (dom f)) (= (app (except f k v) k) v)))
     :pattern ((except f k v)))))
(assert (forall ((f U) (k U) (v U) (x U))
  (! (or (= x k) (not (mem x (dom f))) (= (app (except f k v) x) (app f x)))
     :pattern ((app (except f k v) x)) :pattern ((except f k v) (app f x)))))

; Extensionality. `apart` means "not equal". Every value is a set, so two values differ in a member.
(declare-fun apart (U U) Bool) (declare-fun someMember (U U) U) (declare-fun someArgument (U U) U)
(define-fun differ ((a U) (b U)) Bool (and (not (= a b)) (apart a b)))
(assert (forall ((a U) (b U))
  (! (=> (apart a b)
         (and (not (= (mem (someMember a b) a) (mem (someMember a b) b)))
              (=> (and (isfun a) (isfun b))
                  (or (differ (dom a) (dom b))
                      (and (mem (someArgument a b) (dom a))
                           (differ (app a (someArgument a b)) (app b (someArgument a b))))))))
     :pattern ((apart a b)) :weight 2)))
