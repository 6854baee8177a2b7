//! The terms and the fairness conditions that a proof may use, with their parameters instantiated.
//!
//! A proof refutes a hypothetical behavior that violates the theorem; `goal.violation` describes it. Its
//! `fixed` variables are Skolem constants, such as the process that starves. Its `conditions` are fairness
//! conditions, which here include `[]<>A` and `P ~> Q`; each has an `enabled` and a `taken` formula.
//!
//! A *placeholder* is a parameter of a fairness condition, or a free variable of a term that `mining`
//! collected. It is replaced by a single value, or by a variable that ranges over a constant set. A *scope*
//! is a list of such variables. For example, `pc[x]` yields `pc[self]` for a Skolem constant `self`, and
//! `pc[p]` in the scope `p \in Proc`. The *cost* of a term estimates its complexity; cheap terms are tried
//! first.

use std::collections::{BTreeMap, BTreeSet};

use lang::sort::Sort;
use lang::typed::alpha::key;
use lang::typed::{Binder, BuiltinSet, Expr, ExprKind as K, LocalId, Module, Time};
use vcgen::decompose::liveness::{Condition, ConditionArgument, ConditionUse, Goal};
use vcgen::expr;
use vcgen::program::Program;

use crate::graph::{Graph, Scope};
use crate::mining::{HINT_COST, mine};
use crate::table::{CANDIDATE_POLLS, ESSENTIAL_POLLS, Memo};

/// The position of the scope without variables.
pub(crate) const UNSCOPED: usize = 0;
/// The cost of each variable of a scope. A rule about all members of a set needs that set to be finite.
pub(crate) const VARIABLE_COST: u32 = 10;

/// The maximum numbers of terms, of placeholders in a term, and of instantiations of a fairness condition.
const MAX_TERMS: usize = 250;
const MAX_PLACEHOLDERS: usize = 2;
const MAX_USES: usize = 12;
/// The size of the largest enumerated set whose members are tried one by one.
const MAX_ENUMERATED: usize = 4;
/// The names of the variables of scopes.
const NAMES: [&str; 8] = ["p", "q", "r", "s", "t", "u", "v", "w"];

pub(crate) struct Term {
    pub(crate) memo: Memo,
    pub(crate) scope: usize,
    pub(crate) cost: u32,
}

/// An instantiation of a fairness condition. `scope` is a position in `Vocabulary::scopes`.
pub(crate) struct Usage {
    pub(crate) arguments: ConditionUse,
    pub(crate) scope: usize,
    pub(crate) enabled: Memo,
    pub(crate) taken: Memo,
}

/// The formulas that hold in a suffix of the violating behavior: in its first state, in each state, and of
/// each step.
pub(crate) struct SuffixFacts {
    pub(crate) start: Memo,
    pub(crate) states: Memo,
    pub(crate) steps: Memo,
}

pub(crate) struct Vocabulary {
    pub(crate) scopes: Vec<Scope>,
    /// The terms, cheapest first.
    pub(crate) terms: Vec<Term>,
    /// The instantiated fairness conditions, those without variables first.
    pub(crate) usages: Vec<Usage>,
    pub(crate) suffixes: Vec<SuffixFacts>,
}

/// A replacement for a placeholder.
#[derive(Clone)]
enum Choice {
    One(Expr),
    /// A variable that ranges over this domain.
    Every(Option<Expr>),
}

/// A choice for each of some placeholders.
#[derive(Clone, Default)]
struct Instantiation {
    values: BTreeMap<LocalId, Expr>,
    binders: Vec<Binder>,
    arguments: Vec<ConditionArgument>,
    /// For each single value, the formula that it is in the domain of its placeholder.
    guards: Vec<Expr>,
}

impl Vocabulary {
    pub(crate) fn new(program: &Program, module: Module, goal: &Goal, graph: &Graph<'_>) -> Self {
        let material = mine(program, goal);
        let mut builder =
            Builder { program, module, goal, graph, scopes: Vec::new(), names: BTreeMap::new() };
        builder.scope(Vec::new());
        let mut domains = Vec::new();
        for domain in material.domains {
            let Sort::Set(element) = &domain.sort else { continue };
            let binder = Binder { local: builder.name(element, 0), domain: Some(domain.clone()) };
            let n_scopes = builder.scopes.len();
            domains.extend((builder.scope(vec![binder]) == Some(n_scopes)).then_some(domain));
        }
        let conditions = goal.violation.conditions.iter().enumerate();
        let mut usages: Vec<Usage> =
            conditions.flat_map(|(position, it)| builder.usages(position, it)).collect();
        usages.sort_by_key(|usage| builder.scopes[usage.scope].binders.len());
        let terms = builder.terms(material.terms, &domains);
        let all = |facts: &[Expr]| Memo::new(program, &expr::and(facts.to_vec(), goal.span), ESSENTIAL_POLLS);
        let suffixes = goal.violation.suffixes.iter().map(|suffix| SuffixFacts {
            start: all(suffix.start.as_deref().unwrap_or_default()),
            states: all(&suffix.states),
            steps: all(&suffix.steps),
        });
        Self { scopes: builder.scopes, terms, usages, suffixes: suffixes.collect() }
    }
}

struct Builder<'a> {
    program: &'a Program,
    module: Module,
    goal: &'a Goal,
    graph: &'a Graph<'a>,
    scopes: Vec<Scope>,
    /// The variable of each sort at each position of a scope. Sharing them lets a term of one scope be
    /// combined with a fairness condition whose domain is written differently.
    names: BTreeMap<(Sort, usize), LocalId>,
}

impl Builder<'_> {
    fn name(&mut self, sort: &Sort, position: usize) -> LocalId {
        let (program, goal) = (self.program, self.goal);
        *self.names.entry((sort.clone(), position)).or_insert_with(|| {
            let symbols = program.module.variables.iter().chain(&program.module.constants);
            let mut taken: BTreeSet<String> = symbols.map(|symbol| symbol.name.clone()).collect();
            taken.extend(goal.violation.fixed.iter().map(|it| program.local(it.local).name.clone()));
            let name = NAMES.into_iter().filter(|name| !taken.contains(*name)).nth(position);
            program.fresh(name.unwrap_or("member"), sort.clone(), goal.span)
        })
    }

    /// The position of the scope with the same assignments as these variables have.
    fn scope(&mut self, binders: Vec<Binder>) -> Option<usize> {
        let is_same = |known: &Scope| {
            let text = |binder: &Binder| (binder.local, binder.domain.as_ref().map(key));
            known.binders.iter().map(text).eq(binders.iter().map(text))
        };
        if let Some(position) = self.scopes.iter().position(is_same) {
            return Some(position);
        }
        // Evaluation needs a module that knows the new bound variables.
        self.module.locals = self.program.all_locals();
        let scope = self.graph.scope(&self.module, binders)?;
        let is_alike = |known: &Scope| {
            known.binders.len() == scope.binders.len()
                && known.binders.iter().zip(&scope.binders).all(|(one, other)| one.local == other.local)
                && (known.is_finite, &known.assignments) == (scope.is_finite, &scope.assignments)
        };
        Some(self.scopes.iter().position(is_alike).unwrap_or_else(|| {
            self.scopes.push(scope);
            self.scopes.len() - 1
        }))
    }

    /// The Skolem constants and model values of a sort, and the members of those `domains` that list them.
    fn single_values(&self, sort: &Sort, domains: &[Expr]) -> Vec<Choice> {
        let (program, span) = (self.program, self.goal.span);
        let mut values: Vec<Expr> =
            self.goal.violation.fixed.iter().map(|it| program.local_expr(it.local)).collect();
        values.extend(domains.iter().flat_map(|domain| listed_members(program, domain)));
        let constants = program.module.constants.iter_enumerated();
        let constants = constants.map(|(id, symbol)| Expr::new(K::Constant(id), symbol.sort.clone(), span));
        let is_used = |constant: &Expr| {
            let is_it = |node: &Expr| key(node) == key(constant);
            let mut bodies = program.module.operators.iter().map(|operator| &operator.body);
            bodies.any(|body| expr::any(body, &mut |node| matches!(node.kind, K::Constant(_)) && is_it(node)))
        };
        values.extend(
            constants.filter(|it| it.sort == *sort && matches!(sort, Sort::Uninterpreted(_)) && is_used(it)),
        );
        let mut seen = BTreeSet::new();
        values.into_iter().filter(|it| it.sort == *sort && seen.insert(key(it))).map(Choice::One).collect()
    }

    /// Extends each instantiation by each choice for one more placeholder.
    fn extend(
        &mut self,
        known: &[Instantiation],
        placeholder: &Binder,
        choices: &[Choice],
    ) -> Vec<Instantiation> {
        let program = self.program;
        let mut longer = Vec::new();
        for (before, choice) in known.iter().flat_map(|before| choices.iter().map(move |it| (before, it))) {
            let mut after = before.clone();
            let instance_of = |set: &Expr| expr::substitute(program, set, &before.values);
            let value = match choice {
                Choice::One(value) => {
                    after
                        .guards
                        .extend(placeholder.domain.iter().map(|set| expr::is_in(value, &instance_of(set))));
                    after.arguments.push(ConditionArgument::One(value.clone()));
                    value.clone()
                }
                Choice::Every(domain) => {
                    let local = self.name(&program.sort_of(placeholder.local), after.binders.len());
                    after.binders.push(Binder { local, domain: domain.as_ref().map(instance_of) });
                    after.arguments.push(ConditionArgument::Every(local));
                    program.local_expr(local)
                }
            };
            after.values.insert(placeholder.local, value);
            longer.push(after);
        }
        longer
    }

    fn usages(&mut self, position: usize, condition: &Condition) -> Vec<Usage> {
        let program = self.program;
        let mut all = vec![Instantiation::default()];
        for binder in &condition.binders {
            let mut choices = self.single_values(&program.sort_of(binder.local), binder.domain.as_slice());
            choices.push(Choice::Every(binder.domain.clone()));
            all = self.extend(&all, binder, &choices);
        }
        // The last one is the most general.
        let all = all.split_off(all.len().saturating_sub(MAX_USES));
        let usage = |instantiation: Instantiation| {
            let Instantiation { values, binders, arguments, guards } = instantiation;
            let enabled = guards.into_iter().chain([expr::substitute(program, &condition.enabled, &values)]);
            Some(Usage {
                arguments: ConditionUse { condition: position, arguments },
                scope: self.scope(binders)?,
                enabled: Memo::new(program, &expr::and(enabled, condition.enabled.span), ESSENTIAL_POLLS),
                taken: Memo::new(
                    program,
                    &expr::substitute(program, &condition.taken, &values),
                    ESSENTIAL_POLLS,
                ),
            })
        };
        all.into_iter().filter_map(usage).collect()
    }

    fn terms(&mut self, mut patterns: Vec<(Expr, u32)>, domains: &[Expr]) -> Vec<Term> {
        let program = self.program;
        let fixed: BTreeSet<LocalId> = self.goal.violation.fixed.iter().map(|binder| binder.local).collect();
        let mut choices: BTreeMap<Sort, Vec<Choice>> = BTreeMap::new();
        let mut found: Vec<(Expr, Vec<Binder>, u32)> = Vec::new();
        let mut seen = BTreeSet::new();
        for element in
            domains.iter().filter_map(|it| if let Sort::Set(of) = &it.sort { Some(of) } else { None })
        {
            patterns.push((program.local_expr(program.fresh("x", (**element).clone(), self.goal.span)), 1));
        }
        patterns.sort_by_key(|(_, cost)| *cost);
        for (pattern, cost) in patterns {
            let placeholders = &expr::free_locals(&pattern) - &fixed;
            if placeholders.len() > MAX_PLACEHOLDERS || found.len() > MAX_TERMS * 4 {
                continue;
            }
            let mut all = vec![Instantiation::default()];
            for local in placeholders {
                let sort = program.sort_of(local);
                let choices = choices.entry(sort.clone()).or_insert_with(|| {
                    let fitting =
                        domains.iter().filter(|domain| domain.sort == Sort::Set(sort.clone().into()));
                    let every = fitting.map(|domain| Choice::Every(Some(domain.clone())));
                    self.single_values(&sort, domains).into_iter().chain(every).collect()
                });
                all = self.extend(&all, &Binder { local, domain: None }, choices);
            }
            for Instantiation { values, binders, .. } in all {
                let term = expr::substitute(program, &pattern, &values);
                let domains: Vec<_> = binders.iter().map(|it| it.domain.as_ref().map(key)).collect();
                if seen.insert((key(&term), domains)) {
                    found.push((term, binders, cost));
                }
            }
        }
        let weight = |binders: &[Binder]| binders.iter().map(|_| VARIABLE_COST / 2).sum::<u32>();
        found.sort_by_key(|(_, binders, cost)| cost + weight(binders));
        let term = |(term, binders, cost)| {
            let max_polls = if cost == HINT_COST { ESSENTIAL_POLLS } else { CANDIDATE_POLLS };
            Some(Term { scope: self.scope(binders)?, memo: Memo::new(program, &term, max_polls), cost })
        };
        found.into_iter().filter_map(term).take(MAX_TERMS).collect()
    }
}

/// The members of a small set that is written as a list.
#[expect(clippy::wildcard_enum_match_arm, reason = "few forms are lists")]
fn listed_members(program: &Program, set: &Expr) -> Vec<Expr> {
    match &set.kind {
        K::SetEnum(members) if members.len() <= MAX_ENUMERATED => members.clone(),
        K::Builtin(BuiltinSet::Boolean) => vec![expr::bool(false, set.span), expr::bool(true, set.span)],
        K::Union(left, right) => [listed_members(program, left), listed_members(program, right)].concat(),
        K::Apply(operator, arguments, Time::Now) if !program.is_recursive(*operator) => {
            listed_members(program, &program.unfold(*operator, arguments, Time::Now))
        }
        _ => Vec::new(),
    }
}
