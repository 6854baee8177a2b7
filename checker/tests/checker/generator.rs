//! Seeded generation of well-typed TLA+ expressions and actions from a grammar of templates.
//!
//! In a template, `$K` is a subexpression of kind `K`, `#` is a fresh name, and `$K:L` is a subexpression of
//! kind `K` in whose scope that name has kind `L`. The kinds are `B` (Boolean), `I` (integer), `S` (set of
//! integers), `P` (set of such sets), `Q` (sequence of integers), `M` (model value), `N` (set of model
//! values), `F` (function from `Node` to integers), `R` (record), `T` (string), `G` (function from some sets
//! of integers to integers), `H` (function from `Node` to records), and the actions `X`, `Y` and `A`, which
//! assign `x`, `s` and both.

use rand::{RngExt as _, SeedableRng as _};
use rand_xoshiro::SplitMix64;

/// The declarations that generated expressions use.
pub(crate) const PRELUDE: &str = r"EXTENDS Integers, Sequences, FiniteSets, TLC
CONSTANTS Node, n1, n2, n3
RECURSIVE Sum(_)
Sum(set) == IF set = {} THEN 0 ELSE LET e == CHOOSE e \in set : TRUE IN e + Sum(set \ {e})
Twice(Op(_), arg) == Op(Op(arg))
Larger(left, right) == IF left < right THEN right ELSE left
Set(target, value) == target = value
";

/// The configuration of [`PRELUDE`].
pub(crate) const CONSTANTS: &str = "CONSTANTS Node = {n1, n2, n3} n1 = n1 n2 = n2 n3 = n3\n";

/// The leaves and the inner templates of a kind, each separated by `;`.
fn grammar(kind: char) -> (&'static str, &'static str) {
    match kind {
        'B' => (
            "TRUE;FALSE",
            r"~$B;$B /\ $B;$B \/ $B;$B => $B;$B <=> $B;$I < $I;$I >= $I;$I = $I;$S = $S;$Q /= $Q;$F = $F;$G = $G;$H /= $H;$P = $P;$P \subseteq $P;$G \in [$P -> $S];$R = $R;$M = $M;$M = $I;$T = $T;$I \in $S;$I \notin $S;$S \subseteq $S;$S \in $P;$M \in $N;$I \in Nat \ $S;$Q \in Seq($S);$F \in [$N -> $S];$F \in [Node -> Nat];$R \in [a : $S, b : SUBSET $S];$Q \in $S \X $S;$Q = [# \in $S |-> $I:I];\A # \in $S : $B:I;\E # \in $S : $B:I;\E # \in $P : $B:S;\A # \in $N : $B:M;\E # \in [Node -> {0, $I}] : $B:F;\E # \in [a : $S, b : {$S}] : $B:R;\E <<#, #b>> \in $S \X $S : $B:I /\ #b > 0",
        ),
        'I' => (
            "0;1;2;3;(-1)",
            r"$I + $I;$I - $I;$I * $I;$I \div 2;$I % 3;-$I;($I % 4) ^ 2;($I + 2000000000) - 2000000000;Cardinality($S);Cardinality($P);Cardinality($N);Len($Q);Sum($S);$F[$M];$R.a;($G @@ ({0} :> 1))[{0}];Head(Append($Q, $I));($Q \o <<1, 2>>)[2];Larger($I, $I);IF $B THEN $I ELSE $I;CASE $B -> $I [] OTHER -> $I;CHOOSE # \in $S \cup {2} : # = 2 \/ $B:I;LET # == $I IN $I:I;LET # == $S IN $I:S;LET #op(#) == $I:I IN #op($I) + #op($I);Twice(LAMBDA # : $I:I, $I);LET #f[# \in 0..3] == IF # = 0 THEN $I ELSE #f[# - 1] + $I:I IN #f[$I % 4];LET RECURSIVE #r(_) #r(#) == IF # <= 0 THEN $I ELSE #r(# - 1) + $I:I IN #r($I % 3);$I \div $I",
        ),
        'S' => (
            "{};{1};{0, 2};(1..3)",
            r"{$I, $I};($I % 3)..($I % 5);$S \cup $S;$S \cap $S;$S \ $S;{# \in $S : $B:I};{$I:I : # \in $S};{$I:M : # \in $N};{$I:I + #b : # \in $S, #b \in $S};UNION $P;DOMAIN $Q;$R.b;IF $B THEN $S ELSE $S;CHOOSE # \in $P \cup {{1}} : # = {1} \/ $B:S;DOMAIN [# \in $S |-> $I:I]",
        ),
        'P' => (
            "{};{{}};{{1}, {0, 2}}",
            r"SUBSET ($S \cap 0..2);{$S, $S};$P \cup $P;$P \cap $P;DOMAIN $G;$P \ $P;{# \in $P : $B:S};{$S:I : # \in $S}",
        ),
        'Q' => (
            "<<>>;<<1>>;<<2, 0>>",
            r"<<$I, $I>>;Append($Q, $I);$Q \o $Q;Tail(Append($Q, $I));SubSeq($Q \o <<1, 2>>, 1 + ($I % 2), $I % 3);[# \in 1..($I % 3) |-> $I:I];[$Q EXCEPT ![$I] = $I];[Append($Q, 0) EXCEPT ![1] = @ + $I];SelectSeq($Q, LAMBDA # : $B:I);(2 :> $I) @@ (1 :> $I);$Q @@ $Q;CHOOSE # \in {$Q, $Q} : TRUE",
        ),
        'M' => ("n1;n2;n3", r"IF $B THEN $M ELSE $M;CHOOSE # \in $N \cup {n3} : # = n3 \/ $B:M"),
        'N' => ("Node;{n2};{}", r"{$M, $M};$N \cup $N;$N \ $N;{# \in $N : $B:M};DOMAIN $F"),
        'F' => (
            r"(n1 :> 0 @@ n2 :> 1 @@ n3 :> 2)",
            r"[# \in Node |-> $I:M];[$F EXCEPT ![$M] = $I];[$F EXCEPT ![$M] = @ + 1, ![$M] = @ * $I];($M :> $I) @@ $F;[<<$F>> EXCEPT ![1][$M] = $I][1];CHOOSE # \in {$F, $F} : TRUE",
        ),
        'R' => (
            "[a |-> 1, b |-> {2}]",
            r#"[b |-> $S, a |-> $I];$H[$M];[$R EXCEPT !.a = $I];[$R EXCEPT !.b = @ \cup $S];[$R EXCEPT ![$T] = @];[a |-> $I] @@ $R;("b" :> $S) @@ ("a" :> $I);CHOOSE # \in {$R, $R} : TRUE"#,
        ),
        'G' => (
            "<<>>;({1} :> 2)",
            r"$G @@ ($S :> $I);($S :> $I) @@ $G;$G @@ $G;[$G EXCEPT ![$S] = @ + $I];[# \in $P |-> $I:S];IF $B THEN $G ELSE $G",
        ),
        'H' => (
            r"[k0 \in Node |-> [a |-> 1, b |-> {2}]]",
            r"[# \in Node |-> $R:M];[$H EXCEPT ![$M] = $R];[$H EXCEPT ![$M].a = @ + $I];[$H EXCEPT ![$M].b = @ \ $S, ![$M].a = $I];IF $B THEN $H ELSE $H",
        ),
        'T' => (r#""a";"b""#, r"IF $B THEN $T ELSE $T;CHOOSE # \in DOMAIN $R : TRUE"),
        'X' => (
            "x' = (x + 1) % 4;UNCHANGED x",
            r"x' = $I % 4;x' \in $S \cap 0..3;Set(x', $I % 4);$X \/ $X;$B /\ $X;$X /\ x' /= $I;$X /\ $X;IF $B THEN $X ELSE $X;\E # \in $S : $X:I;LET # == $I IN $X:I",
        ),
        'Y' => (
            r"s' = s \cup {x % 3};UNCHANGED s",
            r"s' = $S \cap 0..2;s' \in SUBSET ($S \cap 0..2);$Y \/ $Y;CASE $B -> $Y [] OTHER -> $Y;\E # \in $N : $Y:M;$Y /\ (\A # \in s' : $B:I)",
        ),
        'A' => (
            r"(x' = (x + 1) % 4 /\ UNCHANGED <<s>>);UNCHANGED <<x, s>>",
            r"$X /\ $Y;$Y /\ $X;$X /\ s' = {x' % 3};$A \/ $A;\E # \in $S : $A:I;$A /\ (Sum(s) + x)' /= $I;$A /\ ($B => x' > x);[$A]_<<x, s>>;<<$A>>_x",
        ),
        _ => panic!("unknown kind {kind}"),
    }
}

/// A source of random expressions.
pub(crate) struct Generator {
    random: SplitMix64,
    n_names: usize,
    /// Whether a few subexpressions have the wrong kind.
    pub(crate) mixes_kinds: bool,
    /// The names in scope, with their kinds.
    scope: Vec<(char, String)>,
}

impl Generator {
    /// A generator whose expressions may read these variables.
    pub(crate) fn new(seed: u64, variables: &[(char, &str)]) -> Self {
        let scope = variables.iter().map(|(kind, name)| (*kind, (*name).to_owned())).collect();
        Self { random: SplitMix64::seed_from_u64(seed), n_names: 0, mixes_kinds: false, scope }
    }

    /// A number below `bound`.
    fn below(&mut self, bound: usize) -> usize {
        self.random.random_range(0..bound)
    }

    fn pick(&mut self, alternatives: &'static str) -> &'static str {
        alternatives.split(';').nth(self.below(alternatives.split(';').count())).unwrap()
    }

    /// An expression of any kind but an action.
    pub(crate) fn value(&mut self, depth: usize) -> String {
        let kind = self.pick("B;B;B;I;I;S;S;P;Q;M;N;F;R;T").chars().next().unwrap();
        self.expression(kind, depth)
    }

    /// An expression of this kind, nested at most `depth` deep.
    pub(crate) fn expression(&mut self, kind: char, depth: usize) -> String {
        if self.mixes_kinds && !"XYA".contains(kind) && self.below(40) == 0 {
            return format!(
                "(IF x = 4 THEN {} ELSE {})",
                self.value(depth.min(1)),
                self.expression(kind, depth)
            );
        }

        let (leaves, templates) = grammar(kind);
        if depth == 0 {
            let names: Vec<String> =
                self.scope.iter().filter(|bound| bound.0 == kind).map(|bound| bound.1.clone()).collect();
            return if names.is_empty() || self.below(4) == 0 {
                self.pick(leaves).to_owned()
            } else {
                names[self.below(names.len())].clone()
            };
        }
        self.n_names += 1;
        let name = format!("v{}", self.n_names);
        let template = self.pick(templates).replace('#', &name);
        let mut pieces = template.split('$');
        let mut text = format!("({}", pieces.next().unwrap());
        for piece in pieces {
            let mut letters = piece.chars();
            let kind = letters.next().unwrap();
            let outer = self.scope.len();
            if letters.next() == Some(':') {
                self.scope.push((letters.next().unwrap(), name.clone()));
            }
            let depth = if self.below(4) == 0 { 0 } else { depth - 1 };
            text += &self.expression(kind, depth);
            text += &piece[if self.scope.len() > outer { 3 } else { 1 }..];
            self.scope.truncate(outer);
        }
        text + ")"
    }
}
