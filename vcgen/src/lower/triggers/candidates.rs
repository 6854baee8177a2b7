//! Candidate trigger terms, and *covers*: sets of candidates that mention all variables of a clause.
//!
//! Invariant: candidates are listed once each, in order of occurrence in the clause; a term precedes its
//! subterms.

use super::MAX_ALTERNATIVES;
use crate::lower::roles::Role;
use crate::lower::subterms::each_child;
use crate::vc::{SymbolId, Term, VarId, Vc, VcSort};

/// The search stops after this many covers.
const MAX_COVERS: usize = 64;

/// A bit set of the variables of one clause, indexed by order of occurrence.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct VarSet(u128);

impl VarSet {
    const MAX: usize = 128;

    pub(super) fn with(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    pub(super) fn is_subset(self, of: Self) -> bool {
        self.0 & !of.0 == 0
    }
}

/// A term that may be part of a trigger.
#[derive(Clone, Copy, Debug)]
pub(super) struct Candidate<'t> {
    pub(super) term: &'t Term,
    pub(super) vars: VarSet,
    pub(super) predicate: bool,
    /// Whether it occurs in a premise.
    pub(super) premise: bool,
    /// Whether it is an operator that is not unfolded, or the fresh symbol for a set, function or `CHOOSE`
    /// expression, applied to variables and constants only.
    pub(super) flat: bool,
    pub(super) size: usize,
}

/// The candidates of a clause.
pub(crate) struct Candidates<'t> {
    pub(super) all: Vec<Candidate<'t>>,
    /// The variables that the clause mentions.
    ids: Vec<VarId>,
}

impl<'t> Candidates<'t> {
    /// The candidates of a clause: its premises are the negated disjuncts.
    pub(crate) fn of(vc: &Vc, body: &'t Term) -> Self {
        let mut search = CandidateCollector { vc, found: Vec::new(), ids: Vec::new() };
        let disjuncts = match body {
            Term::Or(items) => items.as_slice(),
            single => std::slice::from_ref(single),
        };
        for disjunct in disjuncts {
            match disjunct {
                Term::Not(inner) => search.visit(inner, true),
                other => search.visit(other, false),
            };
        }
        Self { all: search.found.into_iter().flatten().collect(), ids: search.ids }
    }

    /// Whether the clause mentions a variable.
    pub(crate) fn are_of(&self, id: VarId) -> bool {
        self.ids.contains(&id)
    }

    /// The set of those `ids` that the clause mentions; `None` if the clause has too many variables for a
    /// `VarSet`.
    pub(super) fn set(&self, ids: impl IntoIterator<Item = VarId>) -> Option<VarSet> {
        if self.ids.len() > VarSet::MAX {
            return None;
        }
        let positions = ids.into_iter().filter_map(|id| self.ids.iter().position(|known_id| *known_id == id));
        Some(VarSet(positions.fold(0, |set, position| set | (1 << position))))
    }
}

/// A traversal that collects the candidates of a clause.
struct CandidateCollector<'t, 'v> {
    vc: &'v Vc,
    /// A slot for each application; `None` if it is not a candidate.
    found: Vec<Option<Candidate<'t>>>,
    ids: Vec<VarId>,
}

/// The properties of a term that decide whether it is a candidate.
#[derive(Clone, Copy)]
struct TermInfo {
    size: usize,
    vars: VarSet,
    /// Whether E-matching can find it: it has uninterpreted symbols, variables, and arithmetic without variables.
    pure: bool,
    /// Whether it mentions symbols that clausification introduced.
    is_synthetic: bool,
}

impl<'t> CandidateCollector<'t, '_> {
    fn visit(&mut self, term: &'t Term, premise: bool) -> TermInfo {
        let slot = self.found.len();
        let is_application = matches!(term, Term::App(_, args) if !args.is_empty());
        if is_application {
            self.found.push(None);
        }
        let pure = matches!(term, Term::Var(_) | Term::Int(_) | Term::App(..) | Term::Arith(..));
        let mut info = TermInfo { size: 1, vars: VarSet::default(), pure, is_synthetic: false };
        if let Term::Var(id) = term {
            info.vars = self.bit(*id);
        }
        each_child(term, |child| {
            let part = self.visit(child, premise);
            info.size += part.size;
            info.vars = info.vars.with(part.vars);
            info.pure &= part.pure;
            info.is_synthetic |= part.is_synthetic;
        });
        info.pure &= !matches!(term, Term::Arith(..)) || info.vars == VarSet::default();

        if let (Term::App(symbol, args), true) = (term, is_application) {
            let head = &self.vc.symbols[*symbol];
            info.is_synthetic |= head.is(Role::Skolem) || head.is(Role::Part);
            self.found[slot] = self.candidate(*symbol, args, term, info, premise);
        }
        info
    }

    fn candidate(
        &self,
        symbol: SymbolId,
        args: &[Term],
        term: &'t Term,
        info: TermInfo,
        premise: bool,
    ) -> Option<Candidate<'t>> {
        let TermInfo { size, vars, pure, is_synthetic } = info;
        if !pure || vars == VarSet::default() {
            return None;
        }
        let symbol = &self.vc.symbols[symbol];
        let predicate = symbol.result == VcSort::Bool;
        // A conclusion about the clause's own Skolem symbols exists only after the clause has been
        // instantiated.
        if is_synthetic && !(premise && predicate) {
            return None;
        }
        let is_same = |other: &Candidate<'_>| other.size == size && other.vars == vars && other.term == term;
        if self.found.iter().flatten().any(is_same) {
            return None;
        }
        let of_variables = args.iter().all(|arg| match arg {
            Term::App(_, args) => args.is_empty(),
            _ => true,
        });
        let flat = of_variables && (symbol.is(Role::Operator) || symbol.is(Role::Description));
        Some(Candidate { term, vars, predicate, premise, flat, size })
    }

    fn bit(&mut self, id: VarId) -> VarSet {
        let position = self.ids.iter().position(|known_id| *known_id == id).unwrap_or_else(|| {
            self.ids.push(id);
            self.ids.len() - 1
        });
        // An overflow is detected later, in `Candidates::set`.
        VarSet(u32::try_from(position).ok().and_then(|position| 1_u128.checked_shl(position)).unwrap_or(0))
    }
}

/// Minimal sets of exactly `size` candidates that mention every wanted variable, best first.
pub(super) fn covers(candidates: &[&Candidate<'_>], wanted: VarSet, size: usize) -> Vec<Vec<Term>> {
    let mut found: Vec<(usize, usize, Vec<&Candidate<'_>>)> = Vec::new();
    search(candidates, wanted, size, &mut Vec::new(), &mut found);
    found.sort_by_key(|(premises, size, _)| (*premises, *size));
    let best = found.into_iter().take(MAX_ALTERNATIVES);
    best.map(|(_, _, chosen)| chosen.into_iter().map(|candidate| candidate.term.clone()).collect()).collect()
}

fn search<'c, 't>(
    candidates: &[&'c Candidate<'t>],
    wanted: VarSet,
    size: usize,
    chosen: &mut Vec<&'c Candidate<'t>>,
    found: &mut Vec<(usize, usize, Vec<&'c Candidate<'t>>)>,
) {
    if size == 0 {
        let without = |skipped: usize| {
            let rest = chosen.iter().enumerate().filter(|(position, _)| *position != skipped);
            rest.fold(VarSet::default(), |covered, (_, candidate)| covered.with(candidate.vars))
        };
        let is_minimal = || (0..chosen.len()).all(|skipped| !wanted.is_subset(without(skipped)));
        if wanted.is_subset(without(chosen.len())) && is_minimal() {
            let not_premises = chosen.iter().filter(|candidate| !candidate.premise).count();
            let total = chosen.iter().map(|candidate| candidate.size).sum();
            found.push((not_premises, total, chosen.clone()));
        }
        return;
    }
    if found.len() > MAX_COVERS {
        return;
    }
    for (position, candidate) in candidates.iter().enumerate() {
        chosen.push(candidate);
        search(&candidates[position + 1..], wanted, size - 1, chosen, found);
        chosen.pop();
    }
}
