//! Evaluates the definitions of the standard modules and compares the results with expected values.
//!
//! Every definition other than a placeholder must appear in its module's table, so that mistakes are noticed.

use std::fmt::Write as _;

use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::instance::{Choices, Instance};
use eval::value::Value;
use lang::ast::{ExprKind, Module, OperatorDef, UnitKind};
use lang::ids::IdVec;
use tests::{files, read, read_file, render_diagnostics, root};

/// A module, and expressions with their values.
type Table = (&'static str, &'static [(&'static str, &'static str)]);

/// Modules whose definitions are about infinite sets, or about states, or are only for the model checker.
const WITHOUT_VALUES: [&str; 7] = [
    "CacheTree",
    "SequencesExtTheorems",
    "NaturalsInduction",
    "RecursionTheorems",
    "SVG",
    "WellFoundedInduction",
    "_Possible",
];

const TABLES: &[Table] = &[
    (
        "Apalache",
        &[
            ("LET n == 3 IN n := 3", "TRUE"),
            ("Guess({4})", "4"),
            ("Skolem(\\E x \\in {1} : x = 2)", "FALSE"),
            ("Expand(SUBSET {1})", "{{}, {1}}"),
            ("ConstCardinality(Cardinality({1, 2}) >= 2)", "TRUE"),
            ("SetAsFun({<<1, 5>>, <<2, 6>>})", "[i \\in {1, 2} |-> i + 4]"),
            ("MkSeq(3, LAMBDA i : i * i)", "[i \\in 1..3 |-> i * i]"),
            ("FunAsSeq([i \\in 0..9 |-> i + 1], 2, 4)", "[i \\in 1..2 |-> i + 1]"),
            ("ApaFoldSet(LAMBDA a, b : a + b, 5, {1, 2})", "8"),
            ("ApaFoldSeqLeft(LAMBDA a, b : 10 * a + b, 0, [i \\in 1..3 |-> i])", "123"),
            ("Repeat(LAMBDA a, i : 10 * a + i, 3, 7)", "7123"),
            ("Repeat(LAMBDA a, i : a + i, -1, 7)", "7"),
        ],
    ),
    (
        "Bags",
        &[
            ("IsABag([x \\in {5} |-> 1])", "TRUE"),
            ("IsABag([x \\in {5} |-> 0])", "FALSE"),
            ("BagToSet([x \\in {5, 6} |-> 2])", "{5, 6}"),
            ("SetToBag({5, 6})[5]", "1"),
            ("BagIn(5, SetToBag({6}))", "FALSE"),
            ("EmptyBag = SetToBag({1} \\ {1})", "TRUE"),
            ("CopiesIn(5, SetToBag({6}))", "0"),
            ("CopiesIn(5, SetToBag({5, 6}) \\oplus SetToBag({5}))", "2"),
            ("[x \\in {5, 6} |-> x] \\ominus [x \\in {5, 6} |-> 5]", "[x \\in {6} |-> 1]"),
            ("SetToBag({5}) \\sqsubseteq SetToBag({5, 6})", "TRUE"),
            ("[x \\in {5} |-> 2] \\sqsubseteq SetToBag({5, 6})", "FALSE"),
            ("BagUnion({SetToBag({5}), SetToBag({5, 6})})", "[x \\in {5, 6} |-> 7 - x]"),
            ("[x \\in {5} |-> 1] \\in SubBag([x \\in {5, 6} |-> 2])", "TRUE"),
            ("[x \\in {5} |-> 3] \\in SubBag([x \\in {5, 6} |-> 2])", "FALSE"),
            (
                "BagOfAll(LAMBDA x : x \\div 2, [x \\in {4, 5, 6} |-> x])",
                "[x \\in {2, 3} |-> IF x = 2 THEN 9 ELSE 6]",
            ),
            ("BagCardinality([x \\in {5, 6} |-> x])", "11"),
        ],
    ),
    (
        "BagsExt",
        &[
            ("BagAdd([x \\in {5} |-> 1], 5)", "[x \\in {5} |-> 2]"),
            ("BagAdd([x \\in {5} |-> 1], 6)", "[x \\in {5, 6} |-> 1]"),
            ("BagRemove([x \\in {5, 6} |-> x - 4], 5)", "[x \\in {6} |-> 2]"),
            ("BagRemove([x \\in {5, 6} |-> x - 4], 6)", "[x \\in {5, 6} |-> 1]"),
            ("BagRemoveAll([x \\in {5, 6} |-> 7], 5)", "[x \\in {6} |-> 7]"),
            (
                "MapThenFoldBag(LAMBDA a, b : a + b, 0, LAMBDA x : 1, LAMBDA T : CHOOSE x \\in T : TRUE, [x \\in 1..3 |-> x])",
                "6",
            ),
            ("FoldBag(LAMBDA a, b : a + b, 0, [x \\in {5} |-> 2])", "10"),
            ("FoldBag(LAMBDA all, x : all \\cup {x}, {0}, [x \\in {5, 6} |-> 2])", "{0, 5, 6}"),
            ("SumBag([x \\in {5, 6} |-> 2])", "22"),
            ("ProductBag([x \\in {5, 6} |-> 2])", "900"),
        ],
    ),
    (
        "BagsTheorems",
        &[
            ("[x \\in {5} |-> 2] \\in BagsOver({5})", "TRUE"),
            ("[x \\in {5} |-> 0] \\in BagsOver({5})", "FALSE"),
            ("Scaling(3, [x \\in {5} |-> 2])", "[x \\in {5} |-> 6]"),
            ("DOMAIN Scaling(0, [x \\in {5} |-> 2])", "{}"),
            ("SeqToBag([i \\in 1..3 |-> i % 2])", "[x \\in {0, 1} |-> x + 1]"),
        ],
    ),
    (
        "Bitwise",
        &[
            ("12 & 10", "8"),
            ("3 & 10", "2"),
            ("12 | 3", "15"),
            ("12 ^^ 10", "6"),
            ("Not(10)", "5"),
            ("shiftR(13, 2)", "3"),
        ],
    ),
    ("Combinatorics", &[("factorial[5]", "120"), ("choose(5, 2)", "10")]),
    (
        "DyadicRationals",
        &[
            ("IsDyadicRational([num |-> 3, den |-> 4])", "TRUE"),
            ("IsDyadicRational([num |-> 1, den |-> 3])", "FALSE"),
            ("Half(One)", "[num |-> 1, den |-> 2]"),
            ("Add(Half(One), Half(Half(One)))", "[num |-> 3, den |-> 4]"),
            ("Add(Half(One), Half(One)) = One", "TRUE"),
            ("Add(Zero, One) = One", "TRUE"),
        ],
    ),
    (
        "FiniteSetTheorems",
        &[("FiniteSubsetsOf({1})", "{{}, {1}}"), ("StrictSubsetOrdering({1})", "{<<{}, {1}>>}")],
    ),
    (
        "FiniteSetsExt",
        &[
            ("Quantify(1..9, LAMBDA n : n % 2 = 0)", "4"),
            ("kSubset(2, 1..3)", "{{1, 2}, {1, 3}, {2, 3}}"),
            ("Max({3, 1, 2})", "3"),
            ("Min({3, 1, 2})", "1"),
            ("SymDiff({1, 2, 3}, {2, 3, 4})", "{1, 4}"),
            ("FlattenSet({{1, 2}, {}, {2, 3}})", "{1, 2, 3}"),
            ("Choices({{1, 2}, {2, 3}, {5}})", "{{1, 2, 5}, {1, 3, 5}, {2, 3, 5}, {2, 5}}"),
            ("Choices({{1}, {}})", "{}"),
            ("ChooseUnique(2..5, LAMBDA x : x % 3 = 1)", "4"),
            ("FoldSet(LAMBDA x, y : x + y, 100, 0..10)", "155"),
            ("ReduceSet(LAMBDA x, y : x + y, 0..10, 100)", "155"),
            ("MapThenSumSet(LAMBDA x : x * x, {1, 2, 3})", "14"),
            ("SumSet({})", "0"),
            ("Sum(1..4)", "10"),
            ("ProductSet(1..4)", "24"),
            ("Product(1..4)", "24"),
        ],
    ),
    (
        "Folds",
        &[(
            "MapThenFoldSet(LAMBDA x, y : x + 10 * y, 0, LAMBDA x : x + 1, LAMBDA T : CHOOSE x \\in T : \\A y \\in T : x =< y, 1..3)",
            "432",
        )],
    ),
    (
        "Functions",
        &[
            ("Restrict([x \\in 1..3 |-> x], {2})", "[x \\in {2} |-> x]"),
            ("RestrictDomain([x \\in 1..3 |-> x], LAMBDA x : x > 1)", "[x \\in {2, 3} |-> x]"),
            ("RestrictValues([x \\in 1..3 |-> 4 - x], LAMBDA x : x > 1)", "[x \\in {1, 2} |-> 4 - x]"),
            ("IsRestriction([x \\in {1} |-> x], [x \\in 1..3 |-> x])", "TRUE"),
            ("IsRestriction([x \\in 1..3 |-> x], [x \\in {1} |-> x])", "FALSE"),
            ("Range([x \\in 1..3 |-> x % 2])", "{0, 1}"),
            ("Pointwise([x \\in {1, 2} |-> x], [x \\in 1..3 |-> 10], -)", "[x \\in {1, 2} |-> x - 10]"),
            ("Inverse([x \\in 1..3 |-> x + 1], 1..3, {3})", "[x \\in {3} |-> 2]"),
            ("AntiFunction([x \\in 1..3 |-> x + 1])", "[x \\in 2..4 |-> x - 1]"),
            ("IsInjective([x \\in 1..3 |-> x % 2])", "FALSE"),
            ("Cardinality(Injection({1, 2}, 1..3))", "6"),
            ("Cardinality(Surjection(1..3, {1, 2}))", "6"),
            ("Cardinality(Bijection(1..3, 1..3))", "6"),
            ("ExistsInjection(1..3, {1, 2})", "FALSE"),
            ("ExistsSurjection(1..3, {1, 2})", "TRUE"),
            ("ExistsBijection(1..3, {1, 2})", "FALSE"),
            ("FoldFunctionOnSet(LAMBDA x, y : x + y, 100, [x \\in 1..3 |-> x], {1, 3})", "104"),
            ("FoldFunction(LAMBDA x, y : x + y, 100, [x \\in 1..3 |-> x])", "106"),
            ("SumFunction([x \\in 1..3 |-> 5])", "15"),
            ("SumFunctionOnSet([x \\in 1..3 |-> x], {1, 2})", "3"),
            ("ProductFunction([x \\in 1..3 |-> 5])", "125"),
            ("ProductFunctionOnSet([x \\in 1..3 |-> x], {2, 3})", "6"),
        ],
    ),
    (
        "Graphs",
        &[
            ("IsDirectedGraph([node |-> {1, 2}, edge |-> {<<1, 2>>}])", "TRUE"),
            ("IsDirectedGraph([node |-> {1}, edge |-> {<<1, 2>>}])", "FALSE"),
            ("Cardinality(DirectedSubgraph([node |-> {1, 2}, edge |-> {<<1, 2>>}]))", "5"),
            ("Transpose([node |-> {1, 2}, edge |-> {<<1, 2>>}])", "[node |-> {1, 2}, edge |-> {<<2, 1>>}]"),
            ("IsUndirectedGraph([node |-> {1, 2}, edge |-> {<<1, 2>>}])", "FALSE"),
            ("Cardinality(UndirectedSubgraph([node |-> {1, 2}, edge |-> {<<1, 2>>}]))", "4"),
            (
                "GraphUnion([node |-> {1}, edge |-> {}], [node |-> {2}, edge |-> {<<2, 2>>}])",
                "[node |-> {1, 2}, edge |-> {<<2, 2>>}]",
            ),
            ("EmptyGraph = [node |-> {1} \\ {1}, edge |-> {<<1, 1>>} \\ {<<1, 1>>}]", "TRUE"),
            ("Graphs({1})", "{[node |-> {1}, edge |-> {}], [node |-> {1}, edge |-> {<<1, 1>>}]}"),
            ("[i \\in 1..3 |-> 1] \\in Path([node |-> {1, 2}, edge |-> {<<1, 2>>, <<2, 1>>}])", "FALSE"),
            (
                "[i \\in 1..3 |-> 1 + (i % 2)] \\in Path([node |-> {1, 2}, edge |-> {<<1, 2>>, <<2, 1>>}])",
                "TRUE",
            ),
            (
                "[i \\in 1..3 |-> 1 + (i % 2)] \\in SimplePath([node |-> {1, 2}, edge |-> {<<1, 2>>, <<2, 1>>}])",
                "FALSE",
            ),
            ("ConnectionsIn([node |-> 1..3, edge |-> {<<1, 2>>, <<2, 3>>}])[1, 3]", "TRUE"),
            ("ConnectionsIn([node |-> 1..3, edge |-> {<<1, 2>>, <<2, 3>>}])[3, 1]", "FALSE"),
            ("HasCycle([node |-> 1..3, edge |-> {<<1, 2>>, <<2, 3>>}])", "FALSE"),
            ("IsDag([node |-> 1..3, edge |-> {<<1, 2>>, <<2, 3>>, <<3, 1>>}])", "FALSE"),
            (
                "IsBipartiteWithPartitions([node |-> 1..3, edge |-> {<<1, 2>>, <<2, 3>>}], {1, 3}, {2})",
                "TRUE",
            ),
            ("Successors([node |-> 1..3, edge |-> {<<1, 2>>, <<1, 3>>}], 1)", "{2, 3}"),
            ("Predecessors([node |-> 1..3, edge |-> {<<1, 2>>, <<1, 3>>}], 2)", "{1}"),
            ("AllSuccessors([node |-> 1..3, edge |-> {<<1, 2>>, <<2, 3>>}], {1, 2})", "{2, 3}"),
            ("AllPredecessors([node |-> 1..3, edge |-> {<<1, 2>>, <<2, 3>>}], {3})", "{2}"),
            ("Ancestors([node |-> 1..4, edge |-> {<<4, 2>>, <<2, 1>>, <<3, 1>>}], 1)", "{2, 3, 4}"),
            ("Descendants([node |-> 1..4, edge |-> {<<4, 2>>, <<2, 1>>, <<3, 1>>}], 4)", "{1, 2}"),
            ("InDegree([node |-> 1..3, edge |-> {<<2, 1>>, <<3, 1>>}], 1)", "2"),
            ("OutDegree([node |-> 1..3, edge |-> {<<2, 1>>, <<3, 1>>}], 1)", "0"),
            ("Roots([node |-> 1..3, edge |-> {<<2, 1>>, <<3, 1>>}])", "{2, 3}"),
            ("Leaves([node |-> 1..3, edge |-> {<<2, 1>>, <<3, 1>>}])", "{1}"),
        ],
    ),
    ("Quorum", &[("QuorumSystem({1, 2}) = {{{1, 2}}, {{1}, {1, 2}}, {{2}, {1, 2}}}", "TRUE")]),
    (
        "QuorumSystems",
        &[
            ("Crossing({{1, 2}}, {{2}, {3}})", "FALSE"),
            ("Intersecting({{1, 2}, {2, 3}})", "TRUE"),
            ("HonestlyIntersecting({{1, 2}, {2, 3}}, {1, 3})", "FALSE"),
            ("HonestlyAttended({{1, 2}, {2, 3}}, {1, 3})", "TRUE"),
            ("IntersectingAcross({1, 2}, LAMBDA c : {{c}}, LAMBDA c, d : c < d)", "FALSE"),
            ("SizedQuorums({1, 2}, 2)", "{{1, 2}}"),
            ("Majorities({1, 2})", "{{1, 2}}"),
            ("Cardinality(Supermajorities(1..4))", "5"),
            ("FewFaulty(1..4, {1})", "TRUE"),
            ("FewFaulty(1..3, {1})", "FALSE"),
        ],
    ),
    (
        "Relation",
        &[
            ("IsReflexive([p \\in {1, 2} \\X {1, 2} |-> p[1] = p[2]], {1, 2})", "TRUE"),
            ("IsIrreflexive([p \\in {1, 2} \\X {1, 2} |-> p[1] = p[2]], {1, 2})", "FALSE"),
            ("IsSymmetric([p \\in {1, 2} \\X {1, 2} |-> p[1] < p[2]], {1, 2})", "FALSE"),
            ("IsAntiSymmetric([p \\in {1, 2} \\X {1, 2} |-> p[1] < p[2]], {1, 2})", "TRUE"),
            ("IsAsymmetric([p \\in {1, 2} \\X {1, 2} |-> p[1] = p[2]], {1, 2})", "FALSE"),
            ("IsTransitive([p \\in (1..3) \\X (1..3) |-> p[2] = p[1] + 1], 1..3)", "FALSE"),
            ("IsStrictlyPartiallyOrdered([p \\in {1, 2} \\X {1, 2} |-> p[1] < p[2]], {1, 2})", "TRUE"),
            ("IsPartiallyOrdered([p \\in {1, 2} \\X {1, 2} |-> p[1] = p[2]], {1, 2})", "TRUE"),
            ("IsStrictlyTotallyOrdered([p \\in {1, 2} \\X {1, 2} |-> FALSE], {1, 2})", "FALSE"),
            ("IsTotallyOrdered([p \\in {1, 2} \\X {1, 2} |-> p[1] = p[2]], {1, 2})", "FALSE"),
            ("IsReflexiveUnder(<, 1..3)", "FALSE"),
            ("IsIrreflexiveUnder(<, 1..3)", "TRUE"),
            ("IsSymmetricUnder(=, 1..3)", "TRUE"),
            ("IsAntiSymmetricUnder(=<, 1..3)", "TRUE"),
            ("IsAsymmetricUnder(=<, 1..3)", "FALSE"),
            ("IsTransitiveUnder(<, 1..3)", "TRUE"),
            ("IsStrictlyPartiallyOrderedUnder(=<, 1..3)", "FALSE"),
            ("IsPartiallyOrderedUnder(=<, 1..3)", "TRUE"),
            ("IsStrictlyTotallyOrderedUnder(<, 1..3)", "TRUE"),
            ("IsTotallyOrderedUnder(=<, 1..3)", "TRUE"),
            ("TransitiveClosure([p \\in (1..3) \\X (1..3) |-> p[2] = p[1] + 1], 1..3)[1, 3]", "TRUE"),
            ("TransitiveClosure([p \\in {1, 2} \\X {1, 2} |-> p[1] < p[2]], {1, 2})[1, 1]", "FALSE"),
            ("ReflexiveTransitiveClosure([p \\in {1, 2} \\X {1, 2} |-> p[1] < p[2]], {1, 2})[1, 1]", "TRUE"),
            ("IsConnected([p \\in {1, 2} \\X {1, 2} |-> p[1] < p[2]], {1, 2})", "FALSE"),
        ],
    ),
    (
        "Sequences",
        &[
            ("Head([i \\in 1..2 |-> i + 4])", "5"),
            ("Tail([i \\in 1..2 |-> i + 4])", "[i \\in {1} |-> 6]"),
            ("Append([i \\in 1..2 |-> i], 9)", "[i \\in 1..3 |-> IF i = 3 THEN 9 ELSE i]"),
            ("[i \\in 1..2 |-> i] \\o [i \\in 1..2 |-> i + 2]", "[i \\in 1..4 |-> i]"),
            ("SelectSeq([i \\in 1..5 |-> i], LAMBDA x : x > 3)", "[i \\in 1..2 |-> i + 3]"),
            ("SubSeq([i \\in 1..5 |-> i], 2, 3)", "[i \\in 1..2 |-> i + 1]"),
        ],
    ),
    (
        "SequencesExt",
        &[
            ("ToSet([i \\in 1..5 |-> i % 2])", "{0, 1}"),
            ("ToBag([i \\in 1..5 |-> i % 2])", "[x \\in {0, 1} |-> 2 + x]"),
            ("Cardinality(Range(SetToSeq({5, 6})))", "2"),
            ("SetToSeqs({5, 6})", "{[i \\in 1..2 |-> 4 + i], [i \\in 1..2 |-> 7 - i]}"),
            ("SetToSortSeq({5, 6, 4}, <)", "[i \\in 1..3 |-> i + 3]"),
            ("Cardinality(SetToAllKPermutations({5, 6}))", "5"),
            ("Cardinality(TupleOf({5, 6}, 3))", "8"),
            ("Cardinality(SeqOf({5, 6}, 2))", "7"),
            ("Cardinality(BoundedSeq({5, 6}, 1))", "3"),
            ("Contains([i \\in 1..2 |-> i], 3)", "FALSE"),
            ("IsSorted([i \\in 1..2 |-> 1], <)", "FALSE"),
            ("Reverse([i \\in 1..3 |-> i])", "[i \\in 1..3 |-> 4 - i]"),
            ("Remove([i \\in 1..5 |-> i % 2], 1)", "[i \\in 1..2 |-> 0]"),
            ("ReplaceAll([i \\in 1..3 |-> i % 2], 1, 7)", "[i \\in 1..3 |-> 7 * (i % 2)]"),
            ("SelectInSeq([i \\in 1..5 |-> i % 3], LAMBDA x : x = 2)", "2"),
            ("SelectInSeq([i \\in 1..5 |-> i % 3], LAMBDA x : x = 3)", "0"),
            ("SelectLastInSeq([i \\in 1..5 |-> i % 3], LAMBDA x : x = 2)", "5"),
            ("SelectInSubSeq([i \\in 1..9 |-> i % 3], 4, 9, LAMBDA x : x = 2)", "2"),
            ("SelectLastInSubSeq([i \\in 1..9 |-> i % 3], 4, 9, LAMBDA x : x = 2)", "5"),
            (
                "InsertAt([i \\in 1..2 |-> i], 2, 9)",
                "[i \\in 1..3 |-> CASE i = 1 -> 1 [] i = 2 -> 9 [] i = 3 -> 2]",
            ),
            ("ReplaceAt([i \\in 1..2 |-> i], 2, 9)[2]", "9"),
            ("RemoveAt([i \\in 1..3 |-> i], 2)", "[i \\in 1..2 |-> 2 * i - 1]"),
            ("RemoveFirst([i \\in 1..4 |-> i % 2], 0)", "[i \\in 1..3 |-> IF i = 3 THEN 0 ELSE 1]"),
            ("RemoveFirstMatch([i \\in 1..3 |-> i], LAMBDA x : x > 3)", "[i \\in 1..3 |-> i]"),
            ("Cons(0, [i \\in 1..2 |-> i])", "[i \\in 1..3 |-> i - 1]"),
            ("Snoc(3, [i \\in 1..2 |-> i])", "[i \\in 1..3 |-> i]"),
            ("Front([i \\in 1..3 |-> i])", "[i \\in 1..2 |-> i]"),
            ("Last([i \\in 1..3 |-> i + 5])", "8"),
            ("SeqMod(6, 3)", "3"),
            ("IsPrefix([i \\in 1..2 |-> i], [i \\in 1..3 |-> i])", "TRUE"),
            ("IsStrictPrefix([i \\in 1..2 |-> i], [i \\in 1..2 |-> i])", "FALSE"),
            ("IsSuffix([i \\in 1..2 |-> i], [i \\in 1..3 |-> i])", "FALSE"),
            ("IsStrictSuffix([i \\in 1..2 |-> i + 1], [i \\in 1..3 |-> i])", "TRUE"),
            ("Cardinality(Prefixes([i \\in 1..3 |-> i]))", "4"),
            ("Cardinality(Suffixes([i \\in 1..3 |-> i]))", "4"),
            ("Cardinality(CommonPrefixes({[i \\in 1..3 |-> i], [i \\in 1..3 |-> i % 3]}))", "3"),
            ("LongestCommonPrefix({[i \\in 1..3 |-> i], [i \\in 1..3 |-> i % 3]})", "[i \\in 1..2 |-> i]"),
            ("Cardinality(SubSeqs([i \\in 1..3 |-> i]))", "7"),
            ("IndexFirstSubSeq([i \\in {1} |-> 1], [i \\in 1..5 |-> i % 2])", "1"),
            ("IndexFirstSubSeq([i \\in 1..2 |-> i - 1], [i \\in 1..5 |-> i % 2])", "2"),
            (
                "ReplaceSubSeqAt(2, [i \\in {1} |-> 9], [i \\in 1..2 |-> i], [i \\in 1..4 |-> i])",
                "[i \\in 1..3 |-> CASE i = 1 -> 1 [] i = 2 -> 9 [] i = 3 -> 4]",
            ),
            ("ReplaceFirstSubSeq([i \\in {1} |-> 9], [i \\in {1} |-> 0], [i \\in 1..4 |-> i % 2])[2]", "9"),
            ("FoldSeq(LAMBDA x, y : x + y, 0, [i \\in 1..4 |-> i])", "10"),
            ("FoldLeft(LAMBDA x, y : 10 * x + y, 7, [i \\in 1..3 |-> i])", "7123"),
            ("FoldRight(LAMBDA x, y : x + 10 * y, [i \\in 1..3 |-> i], 7)", "7321"),
            ("FoldLeftDomain(LAMBDA x, y : 10 * x + y, 7, [i \\in 1..3 |-> 5])", "7123"),
            ("FoldRightDomain(LAMBDA x, y : x + 10 * y, [i \\in 1..3 |-> 5], 7)", "7321"),
            ("FlattenSeq([i \\in 1..3 |-> [j \\in 1..2 |-> i]])[3]", "2"),
            ("Zip([i \\in 1..3 |-> i], [i \\in 1..2 |-> TRUE])", "[i \\in 1..2 |-> <<i, TRUE>>]"),
        ],
    ),
    ("Randomization", &[("RandomSubset(2, {1, 2})", "{1, 2}"), ("RandomSetOfSubsets(0, 1, {1})", "{}")]),
    (
        "TLC",
        &[
            ("RandomElement({7})", "7"),
            ("(1 :> 2 @@ 1 :> 3)[1]", "2"),
            ("DOMAIN (1 :> 2 @@ 5 :> 3)", "{1, 5}"),
            ("Print(\"x\", 3)", "3"),
            ("PrintT(\"x\")", "TRUE"),
            ("Assert(1 = 1, \"x\")", "TRUE"),
            ("Cardinality(Permutations(1..3))", "6"),
            ("TLCEval(3)", "3"),
            ("TLCSet(1, 2)", "TRUE"),
            ("SortSeq([i \\in 1..3 |-> 4 - i], <)", "[i \\in 1..3 |-> i]"),
        ],
    ),
    ("TLCExt", &[("AssertEq(1, 2)", "FALSE"), ("TLCNoOp(3)", "3"), ("TLCCache(3, 4)", "3")]),
    (
        "UndirectedGraphs",
        &[
            ("IsUndirectedGraph([node |-> {1, 2}, edge |-> {{1, 2}, {1}}])", "TRUE"),
            ("IsLoopFreeUndirectedGraph([node |-> {1, 2}, edge |-> {{1, 2}, {1}}])", "FALSE"),
            ("Cardinality(UndirectedSubgraph([node |-> {1, 2}, edge |-> {{1, 2}}]))", "5"),
            ("Cardinality(UndirectedGraphs({1, 2}))", "8"),
            ("[i \\in 1..3 |-> 1 + (i % 2)] \\in Path([node |-> {1, 2}, edge |-> {{1, 2}}])", "TRUE"),
            ("[i \\in 1..3 |-> 1 + (i % 2)] \\in SimplePath([node |-> {1, 2}, edge |-> {{1, 2}}])", "FALSE"),
        ],
    ),
    (
        "Variants",
        &[
            ("UNIT", "\"U_OF_UNIT\""),
            ("VariantTag(Variant(\"a\", 1))", "\"a\""),
            ("VariantGetUnsafe(\"a\", Variant(\"a\", 1))", "1"),
            ("VariantGetOrElse(\"b\", Variant(\"a\", 1), 7)", "7"),
            ("VariantFilter(\"a\", {Variant(\"a\", 1), Variant(\"b\", 2)})", "{1}"),
        ],
    ),
    (
        "VectorClocks",
        &[
            ("IsCausalOrder([i \\in 1..2 |-> [p \\in {1, 2} |-> i]], LAMBDA c : c)", "TRUE"),
            ("IsCausalOrder([i \\in 1..2 |-> [p \\in {1, 2} |-> 3 - i]], LAMBDA c : c)", "FALSE"),
            (
                "CausalOrder([i \\in 1..2 |-> [p \\in {1, 2} |-> 3 - i]], LAMBDA c : c, LAMBDA c : 1, LAMBDA c : {1})[1][1]",
                "1",
            ),
        ],
    ),
];

#[test]
fn definitions_have_the_expected_values() {
    let mut wrong = Vec::new();
    for (name, table) in TABLES {
        let mut claims = String::new();
        for (position, (expression, value)) in table.iter().enumerate() {
            let _ = writeln!(claims, "E{position} == ({expression}) = ({value})");
        }
        let module = format!("---- MODULE Test ----\nEXTENDS Integers, FiniteSets, {name}\n{claims}====\n");
        let decomposed = read("Test.pax", &module, &[]);
        let Some(typed) = decomposed.problem.typed.as_ref().filter(|_| !decomposed.problem.has_errors())
        else {
            wrong.push(format!(
                "{name}:\n{}",
                render_diagnostics(&decomposed.problem, &decomposed.problem.diagnostics)
            ));
            continue;
        };
        let sizes = typed.sorts.uninterpreted.iter().fold(IdVec::new(), |mut sizes, _| {
            sizes.push(1);
            sizes
        });
        let instance = Instance {
            sizes,
            constants: IdVec::new(),
            integers: -1..=10,
            large_integers: Vec::new(),
            choices: Choices::default(),
        };
        let evaluator = Evaluator::new(typed, &instance, Bounds::Strict);
        for (position, (expression, value)) in table.iter().enumerate() {
            let operator_name = format!("E{position}");
            let found = typed
                .operators
                .iter()
                .find(|operator| operator.name == operator_name)
                .map(|operator| evaluator.value(&operator.body, Moment::default()));
            match found {
                Some(Ok(Value::Bool(true))) => {}
                Some(Ok(_)) => wrong.push(format!("{name}: {expression} is not {value}")),
                Some(Err(stuck)) => {
                    wrong.push(format!("{name}: {expression} cannot be evaluated: {:?}", stuck.reason));
                }
                None => wrong.push(format!("{name}: {expression} has no sort")),
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

/// Returns the names of a module's exported definitions, except placeholders.
fn exported_definitions(module: &Module) -> Vec<String> {
    let mut names = Vec::new();
    for unit in module.units.iter().filter(|unit| !unit.local) {
        if let UnitKind::Function(def) = &unit.kind {
            names.push(def.name.text.clone());
        } else if let UnitKind::Operator(def) = &unit.kind
            && !is_placeholder(def)
        {
            names.push(def.name.text.clone());
        }
    }
    names
}

/// Whether a definition is a placeholder, such as `Op(x) == {}` or `Theorem == TRUE`.
fn is_placeholder(def: &OperatorDef) -> bool {
    if let ExprKind::Name(name) = def.body.kind.as_ref() {
        return name.text == "TRUE" && def.params.is_empty();
    }
    matches!(def.body.kind.as_ref(), ExprKind::SetEnum(items) if items.is_empty())
}

#[test]
fn each_definition_has_a_value_in_the_tables() {
    let mut missing = Vec::new();
    for (name, path) in files(&root().join("stdlib"), "pax") {
        if ["Strategies", "TLAPS"].contains(&name.as_str()) || WITHOUT_VALUES.contains(&name.as_str()) {
            continue;
        }
        let module = read(&format!("{name}.pax"), &read_file(&path), &[]).problem.ast;
        let table =
            TABLES.iter().find(|(module_name, _)| *module_name == name).map_or(&[][..], |(_, table)| table);
        for operator in exported_definitions(&module) {
            if !table.iter().any(|(expression, _)| expression.contains(&operator)) {
                missing.push(format!("{name}!{operator}"));
            }
        }
    }
    assert_eq!(missing, NOT_EVALUABLE, "definitions without a value");
}

/// Definitions that the evaluator cannot decide: paths of any length, all integers, all strings.
const NOT_EVALUABLE: [&str; 8] = [
    "Graphs!AreConnectedIn",
    "Graphs!IsStronglyConnected",
    "Graphs!IsTreeWithRoot",
    "QuorumSystems!IntersectingOverTime",
    "TLC!ToString",
    "UndirectedGraphs!AreConnectedIn",
    "UndirectedGraphs!ConnectedComponents",
    "UndirectedGraphs!IsStronglyConnected",
];
