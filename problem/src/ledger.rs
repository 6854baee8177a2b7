//! The ledger: what the methods of a search have found about the theorems of one problem. It is all that they share.
//!
//! Invariants: no finding takes back a proof, and the ledger decides no verdict. It says which theorems are worth
//! another attempt, and which proofs are reported; the audit then follows what those use.

pub mod reported;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;

use kernel::certificate::ModuleProof;
use lang::source::Span;
use lang::typed;
use untyped::Failure;
use untyped::table::Table;

pub use self::reported::{GoalId, KernelProofs, ReportedGoal, ReportedProof};
use crate::Problem;
use crate::proof::Proof;
use crate::select::Selection;
use crate::written::WrittenProofs;

/// Some implicit assumptions: the statement of each, by its fact.
pub type Assumptions = BTreeMap<usize, String>;

/// A result of a method. A number is the fact of a theorem.
#[derive(Debug)]
pub enum Finding {
    /// It has a sorted proof, which also shows that its terms are well defined.
    Defined(usize),
    /// It has a proof that the kernel has accepted.
    Proved(usize, Proof),
    /// The written proofs have been checked.
    Written(WrittenProofs),
    /// A trace violates it, with some values of the constants.
    Violated(usize, Violation),
    /// It is false, or is not inductive even with the other formulas that the author has stated.
    Counterexample(usize),
    /// The kernel's search for a proof of it stops at this goal.
    Open(usize, Failure),
    /// The kernel has filled this table. It replaces the earlier ones of its theorems.
    Filled(FilledTable),
    /// The kernel has replayed this table as it is to be kept.
    Replayed(ModuleProof),
    /// Every table may make these assumptions: the ground facts, and those that the kept tables have made.
    ForTables(Assumptions),
    /// No proof of it is wanted but the written one, and no automatic proof may assume it.
    Closed(usize),
    /// What every proof may assume.
    Offered(Offer),
    /// Its stored proof has made these assumptions, and may make them again.
    Recalled(usize, Assumptions),
}

/// What follows from the traces that violate a theorem.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Violation {
    /// Whether no assumption excludes them.
    pub is_false: bool,
    /// For each trace, the weakest assumption that excludes it.
    pub excluding: Assumptions,
    /// Whether one of these narrows the family by more than a proof may.
    pub is_conditional: bool,
    /// The assumptions that the last trace satisfies, if it satisfies those that every proof may make.
    pub satisfied: Option<BTreeSet<usize>>,
}

/// The implicit assumptions that every proof may make, and how the theorems group.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Offer {
    /// The statements of those about the sorts of constants.
    pub sorts: Vec<String>,
    /// The others.
    pub granted: Assumptions,
    /// Whether the assumptions that the module came with contradict each other.
    pub is_contradictory: bool,
    /// The shape of each theorem.
    pub shapes: BTreeMap<usize, Shape>,
}

/// What a theorem states, as far as its sorts show that.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Shape {
    /// The first theorem about its specification, if it is about one.
    pub specification: Option<usize>,
    /// Whether it states an invariant or a step property of each of its specifications.
    pub is_safety: bool,
    /// The names and places of the conjuncts of its invariants.
    pub conjuncts: Vec<(String, Span)>,
}

/// The table of the induction for one specification.
#[derive(Clone, Debug)]
pub struct FilledTable {
    /// The theorems that it is for.
    pub theorems: Vec<usize>,
    /// Its cells.
    pub table: Table,
    /// The implicit assumptions that it could make.
    pub assumptions: Vec<String>,
}

/// The findings so far. A copy is cheap.
#[derive(Clone, Debug, Default)]
pub struct Ledger {
    /// The theorems that are selected, and whose proof is not omitted.
    wanted: BTreeSet<usize>,
    /// Whether a written proof settles its theorem.
    accepts_written: bool,
    /// Whether it is reported. A shard has checked only some of its steps.
    reports_written: bool,
    defined: BTreeSet<usize>,
    proofs: BTreeMap<usize, Arc<Proof>>,
    written: Option<Arc<WrittenProofs>>,
    /// The theorems that written proofs alone derive from the assumptions.
    unconditional: BTreeSet<usize>,
    violations: BTreeMap<usize, Violation>,
    counterexamples: BTreeSet<usize>,
    failures: BTreeMap<usize, Failure>,
    tables: Vec<Arc<FilledTable>>,
    replayed: Vec<Arc<ModuleProof>>,
    table_assumptions: Assumptions,
    closed: BTreeSet<usize>,
    offer: Arc<Offer>,
    recalled: BTreeMap<usize, Assumptions>,
}

impl Ledger {
    /// An empty ledger. Unless it `accepts_written` proofs, they only help the sorted prover.
    pub fn new(problem: &Problem, selection: &Selection, accepts_written: bool) -> Self {
        let is_wanted = |theorem: &usize| {
            let theorem = &problem.facts()[*theorem];
            !matches!(theorem.proof, typed::Proof::Omitted(_)) && selection.selects_theorem(&theorem.name)
        };
        Self {
            wanted: problem.theorems().filter(is_wanted).collect(),
            accepts_written,
            reports_written: accepts_written && !selection.is_sharded(),
            ..Self::default()
        }
    }

    /// Records a finding. A later violation, failure or offer replaces the earlier one.
    pub fn add(&mut self, problem: &Problem, finding: Finding) {
        match finding {
            Finding::Defined(theorem) => self.defined.extend([theorem]),
            Finding::Proved(theorem, proof) => {
                self.failures.remove(&theorem);
                self.proofs.entry(theorem).or_insert_with(|| Arc::new(proof));
            }
            Finding::Written(written) => {
                let checked = written.theorems.keys().filter(|_| self.accepts_written);
                self.unconditional.extend(checked.filter(|it| written.is_unconditional(problem, **it)));
                self.written = Some(Arc::new(written));
            }
            Finding::Violated(theorem, violation) => {
                // Its assumptions may exclude the counterexamples to other theorems too.
                self.counterexamples.clear();
                self.violations.insert(theorem, violation);
            }
            Finding::Counterexample(theorem) => self.counterexamples.extend([theorem]),
            Finding::Open(theorem, failure) => self.failures.extend([(theorem, failure)]),
            Finding::Filled(filled) => {
                self.tables.retain(|earlier| earlier.theorems.iter().all(|it| !filled.theorems.contains(it)));
                self.tables.push(Arc::new(filled));
            }
            Finding::Replayed(table) => self.replayed.push(Arc::new(table)),
            Finding::ForTables(assumptions) => self.table_assumptions.extend(assumptions),
            Finding::Closed(theorem) => self.closed.extend([theorem]),
            Finding::Offered(offer) => self.offer = Arc::new(offer),
            Finding::Recalled(theorem, assumptions) => self.recalled.extend([(theorem, assumptions)]),
        }
    }

    /// The theorems that are wanted, have no proof, and may have one.
    pub fn unproved(&self) -> impl Iterator<Item = usize> {
        self.wanted.iter().copied().filter(|theorem| self.lacks_proof(*theorem))
    }

    /// Whether a theorem is one of these.
    pub fn lacks_proof(&self, theorem: usize) -> bool {
        self.wanted.contains(&theorem)
            && !self.is_defined(theorem)
            && !self.has_kernel_proof(theorem)
            && !self.is_false(theorem)
            && !self.is_closed(theorem)
    }

    /// Whether a theorem has a sorted proof.
    pub fn is_defined(&self, theorem: usize) -> bool {
        self.defined.contains(&theorem)
    }

    /// Whether some theorem has only a sorted proof.
    pub fn has_unconfirmed(&self) -> bool {
        self.defined.iter().any(|theorem| !self.has_kernel_proof(*theorem))
    }

    /// Whether the kernel has derived a theorem from the assumptions.
    pub fn has_kernel_proof(&self, theorem: usize) -> bool {
        self.proofs.contains_key(&theorem) || self.unconditional.contains(&theorem)
    }

    /// The proof of a theorem that a search has found, and that the kernel has accepted.
    pub fn proof(&self, theorem: usize) -> Option<&Proof> {
        self.proofs.get(&theorem).map(Arc::as_ref)
    }

    /// The inductions that the kernel has accepted, by their theorems, whether or not they are reported.
    pub fn inductions(&self) -> impl Iterator<Item = (usize, &untyped::Proof)> {
        let standing = self.proofs.iter().filter(|(theorem, proof)| !self.is_overruled(**theorem, proof));
        standing.filter_map(|(theorem, proof)| Some((*theorem, proof.induction.as_ref()?)))
    }

    /// The written proofs, once they have been checked.
    pub fn written(&self) -> Option<&WrittenProofs> {
        self.written.as_deref()
    }

    /// What follows from the traces that violate a theorem, if there are any.
    pub fn violation(&self, theorem: usize) -> Option<&Violation> {
        self.violations.get(&theorem)
    }

    /// Whether a theorem is violated under the assumptions that every proof may make.
    pub fn is_violated(&self, theorem: usize) -> bool {
        self.violation(theorem).is_some_and(|it| it.satisfied.is_some())
    }

    /// Whether no assumption excludes its violation.
    pub fn is_false(&self, theorem: usize) -> bool {
        self.violation(theorem).is_some_and(|it| it.is_false)
    }

    /// The assumptions that exclude the violations of all theorems, except those that narrow the family too much.
    pub fn excluding_assumptions(&self) -> Assumptions {
        self.violations.values().filter(|it| !it.is_conditional).flat_map(|it| it.excluding.clone()).collect()
    }

    /// The number of times that a violation has led to a further assumption.
    pub fn n_exclusions(&self) -> usize {
        self.violations.values().map(|it| it.excluding.len()).sum()
    }

    /// Whether a theorem has a [counterexample](Finding::Counterexample) under its present assumptions.
    pub fn has_counterexample(&self, theorem: usize) -> bool {
        self.counterexamples.contains(&theorem)
    }

    /// Where the kernel's search for a proof of a theorem has stopped.
    pub fn failure(&self, theorem: usize) -> Option<&Failure> {
        self.failures.get(&theorem)
    }

    /// The last table of each specification.
    pub fn tables(&self) -> impl Iterator<Item = &FilledTable> {
        self.tables.iter().map(Arc::as_ref)
    }

    /// The tables to keep, if the run is to keep them.
    pub fn replayed_tables(&self) -> impl Iterator<Item = &ModuleProof> {
        self.replayed.iter().map(Arc::as_ref)
    }

    /// The implicit assumptions that only tables may make.
    pub fn table_assumptions(&self) -> &Assumptions {
        &self.table_assumptions
    }

    /// Whether a theorem is neither attempted nor assumed.
    pub fn is_closed(&self, theorem: usize) -> bool {
        self.closed.contains(&theorem)
    }

    /// What every proof may assume. It is empty until a method has made an offer.
    pub fn offer(&self) -> &Offer {
        &self.offer
    }

    /// The assumptions of the stored proofs of the kernel, by their theorems.
    pub fn recalled(&self) -> &BTreeMap<usize, Assumptions> {
        &self.recalled
    }

    /// Whether a trace violates a theorem and satisfies all that a proof of it uses. That would be a bug in one of them,
    /// and the trace wins.
    fn is_overruled(&self, theorem: usize, proof: &Proof) -> bool {
        let Some(Violation { satisfied: Some(satisfied), .. }) = self.violation(theorem) else {
            return false;
        };
        let is_implicit = |fact: &&usize| {
            self.offer.granted.contains_key(fact)
                || self.violations.values().any(|it| it.excluding.contains_key(fact))
                || self.table_assumptions.contains_key(fact)
                || self.recalled.get(&theorem).is_some_and(|it| it.contains_key(fact))
        };
        proof.uses.iter().filter(is_implicit).all(|fact| satisfied.contains(fact))
    }
}

impl Finding {
    /// The finding in a few words, for the log.
    pub fn summary<'a>(&'a self, problem: &'a Problem) -> impl fmt::Display + 'a {
        let (what, theorem) = match self {
            Self::Defined(theorem) => ("proved with sorts", Some(theorem)),
            Self::Proved(theorem, _) => ("proved", Some(theorem)),
            Self::Written(_) => ("written proofs", None),
            Self::Violated(theorem, _) => ("violated", Some(theorem)),
            Self::Counterexample(theorem) => ("has a counterexample", Some(theorem)),
            Self::Open(theorem, _) => ("open", Some(theorem)),
            Self::Filled(_) => ("table", None),
            Self::Replayed(_) => ("table to keep", None),
            Self::ForTables(_) => ("assumptions for tables", None),
            Self::Closed(theorem) => ("closed", Some(theorem)),
            Self::Offered(_) => ("assumptions", None),
            Self::Recalled(theorem, _) => ("recalled", Some(theorem)),
        };
        fmt::from_fn(move |f| match theorem {
            Some(theorem) => write!(f, "{} {what}", problem.facts()[*theorem].name),
            None => f.write_str(what),
        })
    }
}
