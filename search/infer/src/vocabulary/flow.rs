//! A unification-based flow analysis of a module's formulas and the operators that they call. It assigns a
//! role to each expression and collects the subexpressions that may become words.
//!
//! Invariant: an operator is analyzed again for each combination of argument roles, so generic operators such
//! as `Max` and `Append` do not merge roles.
//!
//! A *role* is a class of values that the module compares with or assigns to each other, such as ballots. A
//! *word* is an expression of the module that clauses may use, with its free variables as parameters. A
//! *phrase* is a word other than a literal or a quantifier domain. A *counter* is a number that is an operand
//! of `+` or `-`.
#![allow(clippy::wildcard_enum_match_arm, reason = "no value flows through the other forms")]

use std::collections::BTreeMap;

use eval::successors::Reads;
use lang::ids::IdVec;
use lang::sort::Sort;
use lang::typed::{
    Arithmetic, Binder, ConstantId, Expr, ExprKind as K, LocalId, Module, OperatorId, Time, VariableId,
};
use vcgen::expr::free_locals;

use super::WordKind;
use super::roles::{Part, Role, Roles};
use crate::expr::{fresh_for, is_scalar};

/// The maximum number of operator calls that are unfolded.
const MAX_CALLS: usize = 5_000;
/// The maximum size of a word, in expression nodes.
pub(super) const MAX_PARTS: u32 = 50;

/// An occurrence of an expression, with its roles.
#[derive(Clone, Debug)]
pub(super) struct Occurrence {
    pub(super) expr: Expr,
    pub(super) usage: WordKind,
    pub(super) role: Role,
    /// The roles of its direct subexpressions. `free` holds those of its free variables.
    pub(super) parts: Vec<Role>,
    pub(super) free: BTreeMap<LocalId, Role>,
}

/// The results of the flow analysis.
#[derive(Debug, Default)]
pub(super) struct FlowFacts {
    pub(super) roles: Roles,
    pub(super) variables: IdVec<VariableId, Role>,
    pub(super) occurrences: Vec<Occurrence>,
    pub(super) records: Vec<(Expr, Role)>,
    pub(super) binders: Vec<(Binder, Role)>,
    pub(super) counters: Vec<Role>,
    pub(super) sequences: Vec<Role>,
    pub(super) partial: Vec<Role>,
    pub(super) measured: Vec<Role>,
    /// For each `{e : x \in S}`, the roles of `e` and of `x`.
    images: Vec<(Role, Role)>,
    /// The role of each function that is built or chosen, with its domain if that is a constant set.
    pub(super) function_domains: Vec<(Role, Option<Expr>)>,
    pub(super) uses_cardinality: bool,
}

impl FlowFacts {
    /// Adds to the measured sets those of which they are images: an image of a finite set is finite.
    pub(super) fn measure_sources(&mut self) {
        let mut next = 0;
        while let Some(member) = self.measured.get(next).map(|role| self.roles.root(*role)) {
            let of_member = self.images.extract_if(.., |(image, _)| self.roles.root(*image) == member);
            self.measured.extend(of_member.map(|(_, source)| source));
            next += 1;
        }
    }
}

/// The state of the flow analysis.
pub(super) struct FlowAnalysis<'m> {
    module: &'m Module,
    reads: Reads,
    constants: IdVec<ConstantId, Role>,
    locals: BTreeMap<LocalId, Role>,
    calls: BTreeMap<(OperatorId, Vec<Role>), Role>,
    pub(super) facts: FlowFacts,
}

impl<'m> FlowAnalysis<'m> {
    pub(super) fn new(module: &'m Module) -> Self {
        let mut notes = FlowFacts::default();
        notes.variables = module.variables.iter().map(|_| notes.roles.fresh()).collect();
        let constants = module.constants.iter().map(|_| notes.roles.fresh()).collect();
        let (locals, calls) = Default::default();
        Self { module, reads: Reads::new(module), constants, locals, calls, facts: notes }
    }

    /// Analyzes an expression and returns its role. Predicates and terms are collected only if
    /// `collects_phrases` is set.
    pub(super) fn analyze(&mut self, e: &Expr, collects_phrases: bool) -> Role {
        if self.is_literal(e) {
            // Each occurrence of a literal gets a fresh role: two variables that both start at 0 need not be
            // related.
            let role = self.facts.roles.fresh();
            self.record_occurrence(e, WordKind::Literal, role, Vec::new());
            return role;
        }
        let mut parts: Vec<Role> =
            e.binders().iter().map(|binder| self.bind(binder, collects_phrases)).collect();
        let mut children = Vec::new();
        e.for_each_child(&mut |child| children.push(child));
        let n_domains = e.binders().iter().filter(|binder| binder.domain.is_some()).count();
        let n_counters = self.facts.counters.len();
        for child in &children[n_domains..] {
            // The 1 in `x + 1` or `1..n` is not a value of any variable, so it is not collected.
            let is_operand = matches!((&e.kind, &child.kind), (K::Arithmetic(..) | K::Range(..), K::Int(_)));
            parts.push(if is_operand {
                self.facts.roles.fresh()
            } else {
                self.analyze(child, collects_phrases)
            });
        }
        if let K::Range(..) = e.kind {
            // The subtraction in `0..n - 1` does not make `n` a counter.
            self.facts.counters.truncate(n_counters);
        }
        let role = match &e.kind {
            K::Apply(operator, ..) => self.analyze_call(*operator, &parts, collects_phrases),
            _ => self.combine_roles(e, &parts),
        };
        match &e.kind {
            K::Function(binder, _) => self.record_function(role, binder.domain.as_ref()),
            K::FunctionSet(from, _) => {
                self.record_domain(from, parts[0]);
                let member = self.facts.roles.part(role, Part::Element);
                self.record_function(member, Some(from));
            }
            K::Constant(_) => self.record_domain(e, role),
            K::SetMap(_, binders) => {
                let image = parts[binders.len()];
                self.facts.images.extend(parts[..binders.len()].iter().map(|source| (image, *source)));
            }
            K::Cardinality(_) | K::IsFinite(_) => self.record_measured(e, &parts),
            K::Apply(id, ..) if self.module.operators[*id].recursive => self.record_measured(e, &parts),
            K::Choose(..) => {
                for id in fresh_for(self.module, e) {
                    let member = self.facts.roles.part(self.facts.variables[id], Part::Element);
                    self.facts.measured.push(member);
                }
            }
            _ => {}
        }
        if collects_phrases && e.n_nodes() <= MAX_PARTS && self.reads.of(e, Time::Next).is_empty() {
            self.record_occurrence(e, WordKind::Phrase, role, parts);
        }
        role
    }

    /// Records that the operands of an expression must be finite, as far as they are sets.
    fn record_measured(&mut self, e: &Expr, operands: &[Role]) {
        let mut roles = operands.iter();
        e.for_each_child(&mut |operand| {
            if let (Sort::Set(_), Some(role)) = (&operand.sort, roles.next()) {
                let member = self.facts.roles.part(*role, Part::Element);
                self.facts.measured.push(member);
            }
        });
    }

    fn is_rigid(&self, e: &Expr) -> bool {
        [Time::Now, Time::Next].iter().all(|time| self.reads.of(e, *time).is_empty())
    }

    fn is_literal(&self, e: &Expr) -> bool {
        match &e.kind {
            K::Int(_) | K::Str(_) => true,
            K::Negate(inner) => self.is_literal(inner),
            K::Constant(_) => is_scalar(&e.sort),
            K::Apply(_, args, _) => args.is_empty() && is_scalar(&e.sort) && self.is_rigid(e),
            _ => false,
        }
    }

    fn record_occurrence(&mut self, e: &Expr, usage: WordKind, role: Role, parts: Vec<Role>) {
        let free = free_locals(e).into_iter().map(|local| (local, self.local_role(local))).collect();
        self.facts.occurrences.push(Occurrence { expr: e.clone(), usage, role, parts, free });
    }

    fn local_role(&mut self, local: LocalId) -> Role {
        *self.locals.entry(local).or_insert_with(|| self.facts.roles.fresh())
    }

    fn bind(&mut self, binder: &Binder, collects_phrases: bool) -> Role {
        let role = self.facts.roles.fresh();
        if let Some(domain) = &binder.domain {
            let set = self.analyze(domain, collects_phrases);
            self.record_domain(domain, set);
            self.facts.roles.unify_part(set, Part::Element, role);
        }
        self.locals.insert(binder.local, role);
        self.facts.binders.push((binder.clone(), role));
        role
    }

    fn record_function(&mut self, role: Role, domain: Option<&Expr>) {
        let domain = domain.filter(|set| self.is_rigid(set) && free_locals(set).is_empty());
        self.facts.function_domains.push((role, domain.cloned()));
    }

    fn record_domain(&mut self, set: &Expr, role: Role) {
        if matches!(set.sort, Sort::Set(_)) && self.is_rigid(set) && free_locals(set).is_empty() {
            self.record_occurrence(set, WordKind::Domain, role, Vec::new());
        }
    }

    fn analyze_call(&mut self, id: OperatorId, args: &[Role], collects_phrases: bool) -> Role {
        let operator = &self.module.operators[id];
        let roots = args.iter().filter(|_| !operator.recursive).map(|arg| self.facts.roles.root(*arg));
        let key = (id, roots.collect());
        if let Some(known) = self.calls.get(&key) {
            return *known;
        }
        let role = self.facts.roles.fresh();
        if self.calls.len() >= MAX_CALLS {
            return role;
        }
        self.calls.insert(key, role);
        self.locals.extend(operator.params.iter().copied().zip(args.iter().copied()));
        // The body of a constant operator such as `Max` is irrelevant to the protocol.
        let body = self.analyze(&operator.body, collects_phrases && !self.is_rigid(&operator.body));
        self.facts.roles.unify(role, body)
    }

    /// Computes the role of an expression from those of its bound variables and subexpressions.
    fn combine_roles(&mut self, e: &Expr, parts: &[Role]) -> Role {
        let FlowFacts {
            roles,
            variables,
            counters,
            sequences,
            partial,
            records,
            uses_cardinality: has_sizes,
            ..
        } = &mut self.facts;
        let set_of = |roles: &mut Roles, element| roles.with_parts([(Part::Element, element)]);
        let all = |part: Part| parts.iter().map(move |role| (part, *role));
        let positions: Vec<Part> = match &e.kind {
            K::Record(id, shape, _) | K::RecordSet(id, shape, _) => {
                self.module.sorts.records[*id].shapes[*shape].iter().copied().map(Part::Field).collect()
            }
            K::Function(..) | K::FunctionSet(..) => vec![Part::Argument, Part::Result],
            K::Sequence(_) | K::SequenceSet(_) => vec![Part::Result; parts.len()],
            _ => (0..parts.len()).map(Part::Field).collect(),
        };
        match (&e.kind, parts) {
            (K::Local(local), _) => self.local_role(*local),
            (K::Variable(id, _), _) => variables[*id],
            (K::Constant(id), _) => self.constants[*id],
            (K::ConstantApply(id, _), _) => {
                let args = roles.with_parts(positions.into_iter().zip(parts.iter().copied()));
                let whole = roles.unify(self.constants[*id], args);
                roles.part(whole, Part::Result)
            }
            (K::Equal(..) | K::SubsetEq(..) | K::Compare(..), &[a, b]) => {
                roles.unify(a, b);
                roles.fresh()
            }
            (K::In(..), &[element, set]) => {
                roles.unify_part(set, Part::Element, element);
                roles.fresh()
            }
            (K::Arithmetic(Arithmetic::Add | Arithmetic::Subtract, ..), &[a, b]) => {
                counters.push(a);
                roles.unify(a, b)
            }
            (K::If(..) | K::Union(..) | K::Intersect(..) | K::Minus(..) | K::Arithmetic(..), &[.., a, b]) => {
                roles.unify(a, b)
            }
            (K::Choose(..) | K::Negate(_), &[first, ..]) => first,
            (K::SetEnum(_) | K::Range(..) | K::Powerset(_), _) => roles.with_parts(all(Part::Element)),
            (K::SetFilter(..), &[element, _]) | (K::SetMap(..), &[.., element]) => set_of(roles, element),
            (K::BigUnion(_), &[sets]) => roles.part(sets, Part::Element),
            (K::Record(..) | K::Tuple(_) | K::Function(..) | K::Sequence(_), _) => {
                let role = roles.with_parts(positions.into_iter().zip(parts.iter().copied()));
                sequences.extend(matches!(e.kind, K::Sequence(_)).then_some(role));
                records.extend(matches!(e.kind, K::Record(..)).then(|| (e.clone(), role)));
                role
            }
            (K::RecordSet(..) | K::Product(_) | K::FunctionSet(..) | K::SequenceSet(_), _) => {
                let elements: Vec<Role> = parts.iter().map(|set| roles.part(*set, Part::Element)).collect();
                let element = roles.with_parts(positions.into_iter().zip(elements));
                set_of(roles, element)
            }
            (K::Field(_, at) | K::Component(_, at), &[whole]) => roles.part(whole, Part::Field(*at)),
            (K::FieldUpdate(_, at, _), &[whole, value]) => {
                roles.unify_part(whole, Part::Field(*at), value);
                whole
            }
            (K::Index(..), &[function, key]) => {
                roles.unify_part(function, Part::Argument, key);
                roles.part(function, Part::Result)
            }
            (K::Except(..), &[function, key, value]) => {
                roles.unify_part(function, Part::Argument, key);
                roles.unify_part(function, Part::Result, value);
                function
            }
            (K::Domain(_), &[function]) => {
                partial.push(function);
                let key = roles.part(function, Part::Argument);
                set_of(roles, key)
            }
            (K::Len(_), &[sequence]) => {
                sequences.push(sequence);
                roles.part(sequence, Part::Argument)
            }
            (K::Cardinality(_) | K::IsFinite(_), _) => {
                *has_sizes = true;
                roles.fresh()
            }
            _ => roles.fresh(),
        }
    }
}
