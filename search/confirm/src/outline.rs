//! What a prover hands to the kernel: for each theorem its method, inferred invariants, unsat cores, refinement witnesses
//! and liveness tactics. None of it is trusted.

use std::collections::{BTreeMap, BTreeSet};

use kernel::certificate::{ModuleProof, Step, Tactic, Witness};

use crate::cores::Cores;

/// How the theorems of one module were proved.
#[derive(Clone, Debug, Default)]
pub struct Outline {
    /// The module's name.
    pub module: String,
    /// The assumptions about constants that the proofs add.
    pub assumptions: Vec<String>,
    /// The name and span of each theorem whose written proof the kernel has checked.
    pub written: Vec<(String, lang::source::Span)>,
    /// Its proof in the proof file. The steps that still succeed are taken as they are.
    pub kept: ModuleProof,
    /// The sorts of the variables, as formulas.
    pub type_invariants: Vec<String>,
    /// The recursive definitions.
    pub recursions: Vec<RecursionOutline>,
    /// The name and the definition of each sum that inferred invariants use, and that the module lacks.
    pub added_sums: Vec<(String, String)>,
    /// The proved theorems, in the order of their proofs.
    pub theorems: Vec<TheoremOutline>,
    /// The unsat cores of the obligations that an `INSTANCE` satisfies its module's assumptions.
    pub instance_cores: Cores,
    /// The names of the assumptions and theorems that the module states itself.
    pub own_facts: BTreeSet<String>,
    /// The prover's label for each inferred conjunct, by the kernel's name for it: its formula in parentheses.
    pub labels: BTreeMap<String, String>,
}

impl Outline {
    /// Leaves out the theorems that only the kernel has proved, which no other proof uses, and those for which both
    /// provers have failed, so that only a model check has proved them.
    pub fn retain_sorted_proofs(&mut self) {
        self.theorems.retain(|it| !matches!(it.method, Method::Untyped | Method::ModelCheck));
    }

    /// Leaves out the theorems of standard modules that no other proof needs.
    pub fn retain_used_library(&mut self) {
        let of_user = self.theorems.iter().filter(|theorem| theorem.origin != Origin::Standard);
        let mut pending: Vec<String> = of_user.map(|theorem| theorem.name.clone()).collect();
        let mut needed = BTreeSet::new();
        while let Some(name) = pending.pop() {
            if needed.insert(name.clone()) {
                let named = self.theorems.iter().filter(|theorem| theorem.name == name);
                pending.extend(named.flat_map(|theorem| theorem.uses.clone()));
            }
        }
        self.theorems.retain(|theorem| needed.contains(&theorem.name));
    }
}

/// What the prover knows of a recursive definition.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct RecursionOutline {
    /// Its name.
    pub name: String,
    /// Whether it is a sum over a set, whose equation would only unfold it without end.
    pub is_sum_over_set: bool,
    /// Candidate measures.
    pub measures: Vec<String>,
    /// Candidate signatures, the best first: each is a precondition, a postcondition and a measure.
    pub signatures: Vec<[String; 3]>,
    /// Whether a proof uses more than its equation: a postcondition, or that it stays true.
    pub is_lemma_used: bool,
}

/// The module that states a theorem.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Origin {
    /// The root module.
    #[default]
    Root,
    /// One of the user's modules that the root module extends.
    Extended,
    /// A standard module.
    Standard,
}

/// The kind of a proof.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Method {
    /// Induction: over behaviors for a temporal theorem, and otherwise on a number or a set.
    Induction,
    /// The theorem follows from earlier ones.
    Consequence,
    /// The author has written its steps.
    Steps,
    /// The kernel has found it.
    Untyped,
    /// A complete search of the model.
    ModelCheck,
    /// Any other, such as a refinement.
    #[default]
    Other,
}

/// How one theorem was proved.
#[derive(Clone, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "the properties are independent")]
pub struct TheoremOutline {
    /// Its name.
    pub name: String,
    /// The kind of its proof.
    pub method: Method,
    /// Whether it is about behaviors.
    pub is_temporal: bool,
    /// The module that states it.
    pub origin: Origin,
    /// Whether the report lists type premises for it. If not, the kernel must not add any.
    pub has_type_premises: bool,
    /// A number that the theorems about one specification share.
    pub specification: Option<usize>,
    /// Whether the proof uses a theorem of an instantiated module.
    pub uses_instance: bool,
    /// The names of the facts that the proof uses directly.
    pub uses: BTreeSet<String>,
    /// Groups of auxiliary invariants that its proof may assume.
    pub inferred: Vec<Vec<String>>,
    /// The invariants that its proof derives from the earlier ones, without induction.
    pub implied: Vec<String>,
    /// The measure of its induction, or the candidates if that follows the calls of a recursion.
    pub measures: Vec<String>,
    /// The unsat cores of its obligations.
    pub cores: Cores,
    /// For each branch of a refinement, the abstract action that it simulates.
    pub witnesses: Vec<(String, Witness)>,
    /// The proof of its liveness properties.
    pub tactics: Vec<Tactic>,
    /// The steps of its untyped proof, if it has one.
    pub untyped: Vec<Step>,
    /// Whether that proof assumes more than the reported one, and so does not confirm it unless it is repeated.
    pub needs_repetition: bool,
}
