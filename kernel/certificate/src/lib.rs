//! `certificate`: an untrusted proof script, which lists the rules to apply and how to query the solver for
//! each resulting goal. Formulas in it are TLA+ text, in the scope of their module.
//!
//! A formula that starts with `LAMBDA x, y :` may mention the bound variables `x` and `y` of the goal. A
//! trailing underscore in such a name is ignored, so that it need not clash with a definition.
//!
//! These types are a stored format: the names of their fields and variants are the keys and values of the JSON
//! file. The comments here say what each means. The `rules` module of the kernel states the premises, side
//! conditions and conclusion of each rule, and why it is sound.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// The version of the format.
pub const FORMAT: u32 = 1;

/// The proofs of a module and of the modules whose theorems it instantiates.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Certificate {
    /// Always [`FORMAT`].
    pub paxprove_certificate: u32,
    /// Each module comes after the modules that it instantiates; the main module is last.
    pub modules: Vec<ModuleProof>,
    /// The family of models that it was found for. The kernel does not read this.
    #[serde(default, skip_serializing_if = "Family::is_configured")]
    pub family: Family,
    /// The certificates of some theorems for wider families, which the kernel does not read either.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub wider: Vec<Self>,
}

/// How a family of models is wider than the one that a TLC configuration gives.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Family {
    /// Whether it lacks the bounding overrides.
    pub is_unbounded: bool,
    /// Whether it has any sets of names, rather than the configured ones.
    pub has_free_names: bool,
    /// The same for tables and empty sets.
    pub has_free_tables: bool,
}

/// The proof of one module.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ModuleProof {
    /// The module's name.
    pub module: String,
    /// Assumptions about constants that the prover added. The kernel reports them.
    #[serde(default)]
    pub assumptions: Vec<String>,
    /// Each step may use the results of the steps before it.
    pub steps: Vec<Step>,
}

/// One application of a rule.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Step {
    /// The name of a theorem, of an instance's theorem or assumption (`V!Safety`), of a recursive
    /// definition, or of a law.
    pub subject: String,
    /// The rule to apply to the subject.
    pub rule: Rule,
    /// The formulas that the rule takes as arguments; see [`Rule`].
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub formulas: Vec<String>,
    /// In a proof file, for a step that proves its theorem: the added assumptions that are reported for that theorem. The
    /// kernel does not read this.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub assumptions: Option<Vec<String>>,
    /// For each liveness conclusion and each case of its violation, tactics up to a [`TailRule::End`].
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub liveness: Vec<Tactic>,
    /// The conjuncts of a [`Rule::JointInduction`].
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub conjuncts: Vec<Conjunct>,
    /// For each goal that needs the solver, by its name, how to query it.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub hints: BTreeMap<String, Attempt>,
}

/// One conjunct of a theorem or of a formula.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Conjunct {
    /// The name by which hints refer to it.
    pub name: String,
    /// What it is a conjunct of.
    pub of: Origin,
    /// Its position there, from 0.
    pub position: usize,
    /// Whether it follows from the inductive conjuncts in each state.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub implied: bool,
}

/// A source of conjuncts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Origin {
    /// The conclusion of the theorem with this name.
    Theorem(String),
    /// This state predicate, as an invariant.
    Conjunction(String),
    /// This state predicate, as an invariant that is not split: its only conjunct is all of it.
    Formula(String),
}

/// The kernel's rules.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Rule {
    /// The theorem follows from earlier results, without induction. The formulas are extra premises about the
    /// types of variables, which the report lists; a temporal theorem may have none.
    Deduction,
    /// Induction over behaviors. The formulas are further conjuncts of the inductive invariant.
    Induction,
    /// The formulas are an inductive invariant of the theorem's specification, for later steps to use. The
    /// theorem itself remains unproved.
    AuxiliaryInduction,
    /// The formulas are invariants of the theorem's specification that follow from earlier results.
    AuxiliaryDeduction,
    /// The conjuncts together follow from the theorem's premises, for later steps to use.
    JointInduction,
    /// Induction on a natural number. The formula is this measure, a function of the theorem's bound
    /// variables.
    WellFounded,
    /// The recursive definition terminates. The formula is a measure, a function of its parameters.
    Recursion,
    /// The first formula, which is about the recursive definition, holds by induction on the second, a measure.
    Postcondition,
    /// The recursive definition has a signature. The formulas are a precondition on its parameters, a
    /// postcondition on its value, and a measure; they take their arguments by position. The postcondition may take
    /// the parameters before the value. The subject `F#2` is the second recursive definition with the name `F`.
    Signature,
    /// The recursive definitions with this name are sums or selections, and have the laws of those. A formula
    /// `RECURSIVE F(_) F(x) == e` adds such a definition to the module.
    Sum,
    /// The recursive definitions with this name update an accumulator with each item of a sequence, and have the laws of that.
    Replay,
    /// The formula is about constants, and follows from earlier results. Later hints call it `law` and the subject.
    Law,
    /// The theorem is confirmed in the instantiated module, whose assumptions are confirmed here.
    Instantiation,
}

/// One application of a liveness rule.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Tactic {
    /// The name of its goals.
    pub name: String,
    /// The rule, which is applied for all values of the variables.
    pub rule: TailRule,
    /// The name and the constant domain of each variable.
    pub variables: Vec<[String; 2]>,
    /// A predicate or a rank, which is a state function of the variables.
    pub formula: Option<String>,
    /// The arguments of a condition, or the bound of a growing set.
    pub constants: Vec<String>,
    /// A constant integer that orders the values of the variables.
    pub key: Option<String>,
    /// The theorem whose conditions the rule counts; empty for the one to prove. By default it counts those of all.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub source: Option<String>,
}

/// A way to establish a fact about all states or steps of the tail, a suffix of a violating behavior.
///
/// Suffixes are numbered in the order in which they start, and 0 is the whole behavior. A *condition* is a
/// formula `WF_v(A)`, `SF_v(A)` or `P ~> Q` that the behavior satisfies; the kernel numbers these from 0 in each
/// case of a violation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum TailRule {
    /// Moves on to this suffix, which starts later. Lasting facts stay true.
    Enter(usize),
    /// The predicate holds in the first state and every step keeps it, so it holds by induction.
    Keep,
    /// No step changes the predicate, so it is always true, or else always false.
    Cases,
    /// A witness of the predicate stays one, unless one with a smaller natural key appears. That happens only
    /// finitely often; afterwards, the variables name a witness with the least key.
    Fix,
    /// Finitely many natural numbers never grow, each while those with a smaller key are constant. So one
    /// after the other becomes constant.
    SettleNumber,
    /// The same for finite sets that only shrink, or that only grow within a finite bound.
    SettleSet,
    /// The same for predicates that stay false once they are.
    SettleTruth,
    /// The region (by default, where this condition is enabled) is never entered: the condition would stay
    /// enabled and never be taken.
    Trap(usize),
    /// This condition is never taken. For `P ~> Q`, then `P` never holds. Each of finitely many `SF` is
    /// enabled only finitely often; it may be assumed that those with a smaller key are disabled, since by
    /// induction they eventually are. For `WF` the rule is the same as a trap.
    Strong(usize),
    /// The facts about the first state of the tail are contradictory.
    #[default]
    End,
}

/// How to query the solver for one goal.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[expect(clippy::struct_excessive_bools, reason = "the settings are independent")]
pub struct Attempt {
    /// The names of the hypotheses and axioms to assert, in addition to the premises of the goal. The text of an
    /// added assumption stands for its name.
    pub using: Vec<String>,
    /// For a step of a refinement: the abstract action that it simulates.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub witness: Option<Witness>,
    /// Whether each conjunct of the witness's action is a goal with a hint of its own, in place of one query. The other
    /// settings then have no effect.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub split: bool,
    /// Whether predicates with quantifiers are expanded, rather than kept as symbols with defining axioms.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub unfold: bool,
    /// Whether the goal is first simplified with the types among the hypotheses, and large values are
    /// written once.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub simplify: bool,
    /// Whether large guards are left out, large filters become arbitrary sets, and a goal `[A]_v` is
    /// strengthened to `A`.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub focus: bool,
    /// Whether the query says which constructed sets and which subsets are finite.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub finiteness: bool,
    /// Whether a `CHOOSE` of a greatest or least member has its law, and remainders are left to their axioms.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub laws: bool,
    /// Whether an existential formula or a `CHOOSE` has the laws that give a set, a function, a large number or an extreme
    /// member as its witness.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub existence: bool,
    /// Whether, with `finiteness`, the image of an injection is as large as its domain.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub injections: bool,
    /// Whether each quantified formula also has a name, so that two copies of it match at once.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub names: bool,
    /// Whether each existential formula about the state has a name, which the same formula before a set has grown implies.
    /// Without `unfold`, the quantified hypotheses say only that name of such a formula in a definition. With `simplify`, an
    /// image or an existential formula over an appended sequence is the old one and the new item.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub fold: bool,
    /// Whether any two calls of a recursive or declared operator have their operands compared by extensionality.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub operands: bool,
    /// Whether a membership in a constructed set stays beside its expansion, for triggers.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub sets: bool,
    /// Whether each lower bound on the size of a set is a predicate of which only the hypotheses say anything.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub thresholds: bool,
    /// Whether a product of unknowns, or a quotient by one, is only known to be an integer.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub linear: bool,
    /// Whether each universal quantifier over a range or a domain also has its instance for the last index, and
    /// each that mentions `f[i + c]` has a copy in terms of `f[j]`.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub ends: bool,
    /// Which terms trigger the instantiation of quantifiers.
    pub triggers: Triggers,
    /// Whether zero and the successor of each integer in the query also instantiate quantifiers.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub successors: bool,
    /// The same for the predecessors.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub predecessors: bool,
    /// Whether the solver also uses model-based quantifier instantiation (MBQI).
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub mbqi: bool,
    /// Whether the instances of quantifiers are selected by models of those before them. That implies `linear`,
    /// and `mbqi` and `depth` have no effect.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub guided: bool,
    /// Whether a guided query prefers the instances at the shallowest terms to those with the shortest derivations.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub shallow: bool,
    /// Where the extensionality axiom is instantiated.
    pub extensionality: Extensionality,
    /// The thresholds on instantiation cost, which grows with depth, for eager and for lazy quantifier
    /// instantiation.
    pub depth: [u32; 2],
    /// The budget in resource units, Z3's deterministic measure of work.
    pub rlimit: u32,
}

/// An action of the abstract specification, with values for some of its existentially bound variables.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Witness {
    /// The action's name.
    pub action: String,
    /// A formula for each variable, by its name. The solver must find the values of the others.
    pub values: BTreeMap<String, String>,
}

/// Which terms trigger the instantiation of a quantifier. Each level includes the triggers of those before
/// it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Triggers {
    /// The most selective terms of its body.
    #[default]
    Selective,
    /// Also the memberships `x \in S` that bound its variables, unless `S` is a declared constant.
    Members,
    /// Also any integer, for a quantifier over one integer.
    Integers,
    /// Also the memberships that bound its variables, whatever the sets.
    Bounds,
    /// Those of `Members`, and the terms that may cause a matching loop.
    Loops,
}

/// Where the extensionality axiom is instantiated: unequal sets differ in a member, and unequal functions in
/// their domain or a value. Each level includes those before it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Extensionality {
    /// For equations in the goal, and those with a constructed set or function.
    #[default]
    Goal,
    /// For all equations.
    Equations,
    /// For all pairs of sets.
    Pairs,
}

impl Certificate {
    /// A certificate of the present format, for the configured family.
    pub fn new(modules: Vec<ModuleProof>) -> Self {
        Self { paxprove_certificate: FORMAT, modules, ..Self::default() }
    }
}

impl Family {
    #[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
    fn is_configured(&self) -> bool {
        *self == Self::default()
    }
}

impl ModuleProof {
    /// The last step that proves a theorem.
    pub fn conclusion(&self, theorem: &str) -> Option<&Step> {
        self.steps.iter().rfind(|step| step.is_conclusion() && step.subject == theorem)
    }

    /// All formulas that the steps mention.
    pub fn formulas(&self) -> Vec<String> {
        let witnesses = self.steps.iter().flat_map(|step| step.hints.values()).flat_map(|it| &it.witness);
        let of_steps = self.steps.iter().flat_map(|step| step.formulas.iter().chain(step.invariants()));
        let of_tactics = self.steps.iter().flat_map(|step| &step.liveness).flat_map(Tactic::formulas);
        of_steps
            .chain(witnesses.flat_map(|witness| witness.values.values()))
            .chain(of_tactics)
            .cloned()
            .collect()
    }
}

impl Origin {
    /// Its state predicate, unless it is a theorem.
    pub fn text(&self) -> Option<&String> {
        match self {
            Self::Theorem(_) => None,
            Self::Conjunction(text) | Self::Formula(text) => Some(text),
        }
    }
}

impl Step {
    /// An application of a rule, without tactics, conjuncts or hints.
    pub fn new(subject: &str, rule: Rule, formulas: Vec<String>) -> Self {
        let (liveness, conjuncts, hints) = Default::default();
        Self { subject: subject.to_owned(), rule, formulas, assumptions: None, liveness, conjuncts, hints }
    }

    /// Whether it proves its subject, rather than something for later steps to use.
    pub fn is_conclusion(&self) -> bool {
        matches!(self.rule, Rule::Deduction | Rule::Induction | Rule::WellFounded | Rule::Instantiation)
    }

    /// Whether two steps state the same, however they prove it.
    pub fn is_like(&self, other: &Self) -> bool {
        (self.rule, &self.subject, &self.formulas) == (other.rule, &other.subject, &other.formulas)
    }

    /// The state predicates that its conjuncts come from.
    pub fn invariants(&self) -> impl Iterator<Item = &String> {
        self.conjuncts.iter().filter_map(|it| it.of.text())
    }
}

impl Tactic {
    /// All formulas that it mentions.
    pub fn formulas(&self) -> impl Iterator<Item = &String> {
        self.variables.iter().map(|[_, set]| set).chain(&self.formula).chain(&self.constants).chain(&self.key)
    }
}
