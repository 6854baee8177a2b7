//! A cache of hypotheses that have been lowered to first-order clauses (*templates*), shared by the
//! obligations that have the identical hypothesis.
//!
//! This is sound because a template is the output of lowering with its symbols, sorts and variables
//! renumbered. It is cached only if lowering did not depend on the earlier contents of the verification
//! condition (VC), and its side effects on the VC (new symbols, sorts and sets that get cardinality axioms)
//! are replayed in the same order. A VC is therefore the same with and without the cache.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use lang::ids::Id;
use lang::typed::Expr;

use super::clauses::{Clause, Vars};
use crate::vc::{Quant, Symbol, SymbolId, Term, VarId, Vc, VcSort, VcSortId};

/// The cache key: the hypothesis's address, its label if it is a definition, and whether the obligation
/// mentions `Len`.
pub(super) type TemplateKey = (usize, String, bool);

/// The cache is emptied when it has seen this many hypotheses.
const MAX_HYPOTHESES: usize = 20_000;

/// The templates of a program. Its copies share them, so they outlast the threads that lower one batch.
#[derive(Clone, Debug, Default)]
pub(crate) struct Templates(Arc<Mutex<Entries>>);

/// The hypotheses seen so far. Many occur only once, so a template is made at the second occurrence.
type Entries = BTreeMap<TemplateKey, Option<Arc<Template>>>;

impl Templates {
    /// The cache key of a hypothesis.
    pub(super) fn identity(formula: &Expr, label: &str, has_lengths: bool) -> TemplateKey {
        let definition = if label.starts_with("definition:") { label.to_owned() } else { String::new() };
        (formula.address(), definition, has_lengths)
    }

    fn entries(&self) -> MutexGuard<'_, Entries> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn find(&self, identity: &TemplateKey) -> Option<Arc<Template>> {
        self.entries().get(identity)?.clone()
    }

    /// Records an occurrence of a hypothesis; returns whether it was seen before.
    pub(super) fn record_occurrence(&self, identity: &TemplateKey) -> bool {
        let mut entries = self.entries();
        if entries.contains_key(identity) {
            return true;
        }

        if entries.len() >= MAX_HYPOTHESES {
            entries.clear();
        }
        entries.insert(identity.clone(), None);
        false
    }

    pub(super) fn insert(&self, identity: TemplateKey, template: Template) {
        self.entries().insert(identity, Some(Arc::new(template)));
    }
}

/// The first use of a symbol or sort by a hypothesis.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum FirstUse {
    Sort(VcSortId),
    Symbol(SymbolId),
}

impl FirstUse {
    fn sort(self) -> Option<VcSort> {
        match self {
            Self::Sort(id) => Some(VcSort::Uninterpreted(id)),
            Self::Symbol(_) => None,
        }
    }
}

/// The symbols, sorts and variables that lowering a hypothesis used.
#[derive(Clone, Debug)]
pub(super) struct Recording {
    pub(super) identity: TemplateKey,
    pub(super) formula: Expr,
    pub(super) touched: Vec<FirstUse>,
    pub(super) noticed: Vec<Expr>,
    /// The number of the last variable before this hypothesis.
    pub(super) base: usize,
    pub(super) n_vars: usize,
}

/// A clause of a hypothesis, or its final form with triggers if that is independent of the rest of the VC.
#[derive(Clone, Debug)]
pub(super) enum TemplatePart {
    Clause(Clause),
    Whole(Term),
}

/// A lowered hypothesis with local ids: symbols and sorts index the lists below, and variables start at 1.
#[derive(Debug)]
pub(crate) struct Template {
    /// Keeps the expression, whose address identifies it, alive.
    _formula: Expr,
    order: Vec<FirstUse>,
    sorts: Vec<String>,
    symbols: Vec<Symbol>,
    /// The symbols that clausification introduced: their name prefixes and their sorts.
    made: Vec<(&'static str, Vec<VcSort>, VcSort)>,
    pub(super) noticed: Vec<Expr>,
    pub(super) n_vars: usize,
    parts: Vec<TemplatePart>,
}

/// Maps the local ids of a template to the ids of one VC.
#[derive(Clone, Debug)]
pub(super) struct IdMap {
    sorts: Vec<Option<VcSortId>>,
    symbols: Vec<SymbolId>,
    base: usize,
}

/// The symbol table of a VC, in which symbols and sorts are looked up by name.
pub(super) trait SymbolTable {
    fn sort(&mut self, name: &str) -> VcSortId;
    fn find(&self, name: &str) -> Option<SymbolId>;
    fn add(&mut self, symbol: Symbol) -> SymbolId;
    /// Records that a symbol was mentioned.
    fn mention(&mut self, name: &str, symbol: SymbolId);
}

impl Template {
    /// Declares in a VC the symbols and sorts that lowering the hypothesis would. `base` is the number of the
    /// VC's last variable.
    pub(super) fn replay(&self, table: &mut impl SymbolTable, base: usize) -> IdMap {
        let mut numbers = IdMap {
            sorts: vec![None; self.sorts.len()],
            symbols: vec![SymbolId::from_index(0); self.symbols.len()],
            base,
        };
        for touch in &self.order {
            match touch {
                FirstUse::Sort(template_sort) => {
                    self.sort(table, &mut numbers, *template_sort);
                }
                FirstUse::Symbol(template_sort) => {
                    let Symbol { name, args, result, kind } = &self.symbols[template_sort.index()];
                    let symbol = table.find(name).unwrap_or_else(|| {
                        let mut of = |sort: &VcSort| match sort {
                            VcSort::Uninterpreted(template_sort) => {
                                VcSort::Uninterpreted(self.sort(table, &mut numbers, *template_sort))
                            }
                            VcSort::Bool | VcSort::Int => *sort,
                        };
                        let args = args.iter().map(&mut of).collect();
                        let result = of(result);
                        table.add(Symbol { name: name.clone(), args, result, kind: *kind })
                    });
                    table.mention(name, symbol);
                    numbers.symbols[template_sort.index()] = symbol;
                }
            }
        }
        numbers
    }

    fn sort(&self, table: &mut impl SymbolTable, numbers: &mut IdMap, template_sort: VcSortId) -> VcSortId {
        *numbers.sorts[template_sort.index()]
            .get_or_insert_with(|| table.sort(&self.sorts[template_sort.index()]))
    }

    /// The clauses of the hypothesis with the ids of `vc`; `count` numbers the symbols that clausification
    /// introduces.
    pub(super) fn parts(&self, vc: &mut Vc, mut numbers: IdMap, count: &mut usize) -> Vec<TemplatePart> {
        for (prefix, args, result) in &self.made {
            *count += 1;
            let name = format!("{prefix}{count}");
            let args = args.iter().map(|sort| numbers.sort(*sort)).collect();
            let symbol = vc.symbols.push(Symbol::new(name, args, numbers.sort(*result)));
            numbers.symbols.push(symbol);
        }
        self.parts.iter().map(|part| numbers.part(part)).collect()
    }
}

impl IdMap {
    fn sort(&self, sort: VcSort) -> VcSort {
        match sort {
            VcSort::Uninterpreted(template_sort) => VcSort::Uninterpreted(
                self.sorts[template_sort.index()].expect("the sorts of variables were recorded"),
            ),
            VcSort::Bool | VcSort::Int => sort,
        }
    }

    fn part(&self, part: &TemplatePart) -> TemplatePart {
        part.map(
            &mut |symbol| self.symbols[symbol.index()],
            &mut |id| VarId::from_index(id.index() + self.base),
            &mut |sort| self.sort(sort),
        )
    }
}

impl TemplatePart {
    /// The underlying term: the body of a clause, or the whole formula.
    pub(super) fn term(&self) -> &Term {
        match self {
            Self::Clause(clause) => &clause.body,
            Self::Whole(whole) => whole,
        }
    }

    fn map(
        &self,
        symbol: &mut dyn FnMut(SymbolId) -> SymbolId,
        var: &mut dyn FnMut(VarId) -> VarId,
        sort: &mut dyn FnMut(VcSort) -> VcSort,
    ) -> Self {
        let mut map = Renumbering { symbol, var, sort };
        match self {
            Self::Clause(Clause { vars, body }) => {
                Self::Clause(Clause { vars: map.vars(vars), body: map.term(body) })
            }
            Self::Whole(term) => Self::Whole(map.term(term)),
        }
    }
}

/// A renumbering of symbols, variables and sorts.
struct Renumbering<'m> {
    symbol: &'m mut dyn FnMut(SymbolId) -> SymbolId,
    var: &'m mut dyn FnMut(VarId) -> VarId,
    sort: &'m mut dyn FnMut(VcSort) -> VcSort,
}

impl Renumbering<'_> {
    fn vars(&mut self, vars: &[(VarId, VcSort)]) -> Vars {
        vars.iter().map(|(id, sort)| ((self.var)(*id), (self.sort)(*sort))).collect()
    }

    fn terms(&mut self, terms: &[Term]) -> Vec<Term> {
        terms.iter().map(|term| self.term(term)).collect()
    }

    fn boxed(&mut self, term: &Term) -> Box<Term> {
        Box::new(self.term(term))
    }

    fn term(&mut self, term: &Term) -> Term {
        match term {
            Term::Bool(value) => Term::Bool(*value),
            Term::Int(value) => Term::Int(*value),
            Term::Var(id) => Term::Var((self.var)(*id)),
            Term::App(symbol, args) => Term::App((self.symbol)(*symbol), self.terms(args)),
            Term::Not(a) => Term::Not(self.boxed(a)),
            Term::And(items) => Term::And(self.terms(items)),
            Term::Or(items) => Term::Or(self.terms(items)),
            Term::Distinct(items) => Term::Distinct(self.terms(items)),
            Term::Implies(a, b) => Term::Implies(self.boxed(a), self.boxed(b)),
            Term::Eq(a, b) => Term::Eq(self.boxed(a), self.boxed(b)),
            Term::Arith(op, a, b) => Term::Arith(*op, self.boxed(a), self.boxed(b)),
            Term::Lt(a, b) => Term::Lt(self.boxed(a), self.boxed(b)),
            Term::Le(a, b) => Term::Le(self.boxed(a), self.boxed(b)),
            Term::Ite(a, b, c) => Term::Ite(self.boxed(a), self.boxed(b), self.boxed(c)),
            Term::Quant(quant) => {
                let Quant { forall, vars, triggers, body, name: _ } = quant.as_ref();
                let vars = self.vars(vars);
                let triggers = triggers.iter().map(|trigger| self.terms(trigger)).collect();
                let body = self.term(body);
                Term::Quant(Box::new(Quant { forall: *forall, vars, triggers, body, name: String::new() }))
            }
        }
    }
}

/// Makes a template from the clauses of a hypothesis in `vc`. `made` lists the symbols that clausification
/// introduced for it, with their name prefixes.
pub(super) fn template(
    vc: &Vc,
    recording: Recording,
    made: &[(&'static str, SymbolId)],
    parts: &[TemplatePart],
) -> Option<(TemplateKey, Template)> {
    let Recording { identity, formula, touched, noticed, base, n_vars } = recording;
    let mut sorts: BTreeMap<VcSortId, VcSortId> = BTreeMap::new();
    let mut names: Vec<String> = Vec::new();
    let mut sort_of = |sort: VcSort| match sort {
        VcSort::Uninterpreted(id) => VcSort::Uninterpreted(*sorts.entry(id).or_insert_with(|| {
            names.push(vc.sorts[id].clone());
            VcSortId::from_index(names.len() - 1)
        })),
        VcSort::Bool | VcSort::Int => sort,
    };
    let mut positions: BTreeMap<SymbolId, SymbolId> = BTreeMap::new();
    let mut symbols: Vec<Symbol> = Vec::new();
    let mut order = Vec::new();
    let met: BTreeSet<VcSort> = touched.iter().copied().filter_map(FirstUse::sort).collect();
    for touch in touched {
        order.push(match touch {
            FirstUse::Sort(id) => match sort_of(VcSort::Uninterpreted(id)) {
                VcSort::Uninterpreted(sort_id) => FirstUse::Sort(sort_id),
                VcSort::Bool | VcSort::Int => continue,
            },
            FirstUse::Symbol(id) => {
                let Symbol { name, args, result, kind } = &vc.symbols[id];
                let args = args.iter().map(|sort| sort_of(*sort)).collect();
                symbols.push(Symbol { name: name.clone(), args, result: sort_of(*result), kind: *kind });
                let sort_id = SymbolId::from_index(symbols.len() - 1);
                positions.insert(id, sort_id);
                FirstUse::Symbol(sort_id)
            }
        });
    }
    let is_met = |sort: &VcSort| !matches!(sort, VcSort::Uninterpreted(_)) || met.contains(sort);
    let are_met = |symbol: &Symbol| symbol.args.iter().chain([&symbol.result]).all(is_met);
    if !made.iter().all(|(_, id)| are_met(&vc.symbols[*id])) {
        return None;
    }
    let made = made
        .iter()
        .enumerate()
        .map(|(position, (prefix, id))| {
            positions.insert(*id, SymbolId::from_index(symbols.len() + position));
            let Symbol { args, result, .. } = &vc.symbols[*id];
            (*prefix, args.iter().map(|sort| sort_of(*sort)).collect(), sort_of(*result))
        })
        .collect();
    // Every id in the clauses must have been recorded; otherwise the template is not cached.
    let mut is_whole = true;
    let mut known = |sort_id: Option<usize>| {
        is_whole &= sort_id.is_some();
        sort_id.unwrap_or_default()
    };
    let known = RefCell::new(&mut known);
    let parts = parts
        .iter()
        .map(|part| {
            part.map(
                &mut |id| {
                    let sort_id = positions.get(&id).map(|sort_id| sort_id.index());
                    SymbolId::from_index((*known.borrow_mut())(sort_id))
                },
                &mut |id| VarId::from_index((*known.borrow_mut())(id.index().checked_sub(base))),
                &mut |sort| {
                    (*known.borrow_mut())(is_met(&sort).then_some(0));
                    sort_of(sort)
                },
            )
        })
        .collect();
    let template = Template { _formula: formula, order, sorts: names, symbols, made, noticed, n_vars, parts };
    is_whole.then_some((identity, template))
}
