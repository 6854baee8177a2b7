//! States the laws of `Laws.tla` at the sorts and terms of a verification condition.
//!
//! Sound: each law holds whatever sets `Element` and `Other` are, so they may be whole sorts. A variable that ranges
//! over such a set, over its subsets or over `Int` then ranges over its whole sort. `tests/laws.rs` evaluates
//! the laws.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use lang::ast;
use lang::resolve::{UnparsedNames, resolve};
use lang::sort::Sort;
use lang::source::SourceMap;
use lang::typed::{Binder, BuiltinSet, Expr, ExprKind as K, LocalId, Module, Quantifier};

use super::{Lowering, Polarity};
use crate::expr;
use crate::program::Program;
use crate::vc::{Quant, Term};

/// The laws, with their sorts.
static LAWS: LazyLock<Module> = LazyLock::new(|| {
    let mut sources = SourceMap::default();
    let mut parse = |text: &str| lang::parse::parse(sources.add("<laws>", text), text).value;
    let standard = [
        include_str!("../../../../stdlib/Naturals.pax"),
        include_str!("../../../../stdlib/Integers.pax"),
        include_str!("../../../../stdlib/Sequences.pax"),
        include_str!("../../../../stdlib/FiniteSets.pax"),
    ];
    let library = standard.map(|text| ast::Module { standard: true, ..parse(text) });

    let resolved = resolve(&parse(crate::LAWS), &library, UnparsedNames::default());
    lang::check::check_sorts(&resolved.value).value
});

/// A group of laws: the assumption with this name.
#[derive(Clone, Copy, Debug)]
pub(super) enum Law {
    Remainder,
    RemainderArithmetic,
    Power,
    NextPower,
    OneMore,
    OneLess,
    TwoMembers,
    Powerset,
    Product,
    Functions,
    Emptiness,
    Plurality,
    Subsets,
    Supersets,
    Pigeonhole,
}

impl Lowering<'_> {
    /// The laws of a group. `sorts` replace `Element` and `Other`, and `values` the outermost variables.
    pub(super) fn laws(&mut self, group: Law, sorts: &[&Sort], values: &[&Expr]) -> Vec<Term> {
        let name = format!("{group:?}");
        let fact = LAWS.facts.iter().find(|it| it.name == name).expect("each group is in the file");
        let mut instance = Instance { program: self.program, sorts, values: BTreeMap::new() };

        let mut body = &fact.statement;
        if let (K::Quantifier(Quantifier::Forall, binders, inner), false) = (&body.kind, values.is_empty()) {
            instance
                .values
                .extend(binders.iter().zip(values).map(|(it, value)| (it.local, (*value).clone())));
            body = inner;
        }

        let was_in_law = std::mem::replace(&mut self.is_in_law, true);
        let laws = expr::conjuncts(body).iter().map(|law| self.law(&mut instance, law)).collect();
        self.is_in_law = was_in_law;
        laws
    }

    fn law(&mut self, instance: &mut Instance<'_>, law: &Expr) -> Term {
        let Some((binders, trigger, fact)) = triggered(law) else {
            return self.formula(&instance.of(law), Polarity::Asserted);
        };

        let locals: Vec<LocalId> = binders.iter().map(|it| instance.bind(it).local).collect();
        let (vars, (trigger, body)) = self.binding(&locals, |this| {
            let trigger = trigger.iter().map(|term| this.one(&instance.of(term))).collect();
            (trigger, this.formula(&instance.of(fact), Polarity::Asserted))
        });
        Term::Quant(Box::new(Quant {
            forall: true,
            vars,
            triggers: vec![trigger],
            body,
            name: String::new(),
        }))
    }
}

/// The parts of `\A binders : On(<<trigger>>, fact)`, where each variable ranges over its sort.
fn triggered(law: &Expr) -> Option<(&[Binder], &[Expr], &Expr)> {
    let K::Quantifier(Quantifier::Forall, binders, body) = &law.kind else { return None };
    let K::Apply(_, args, _) = &body.kind else { return None };
    let [terms, fact] = &args[..] else { return None };
    let (K::Tuple(trigger) | K::Sequence(trigger)) = &terms.kind else { return None };

    binders.iter().flat_map(|it| &it.domain).all(is_whole_sort).then_some((binders, trigger, fact))
}

fn is_whole_sort(set: &Expr) -> bool {
    match &set.kind {
        K::Powerset(of) => is_whole_sort(of),
        kind => matches!(kind, K::Constant(_) | K::Builtin(BuiltinSet::Int)),
    }
}

/// Translates the expressions of the laws to those of a program.
struct Instance<'a> {
    program: &'a Program,
    /// The sort for each constant of the laws.
    sorts: &'a [&'a Sort],
    values: BTreeMap<LocalId, Expr>,
}

impl Instance<'_> {
    fn sort(&self, sort: &Sort) -> Sort {
        let is_of = |constant: &Sort| matches!(constant, Sort::Set(member) if **member == *sort);
        if let Some(position) = LAWS.constants.iter().position(|it| is_of(&it.sort)) {
            return self.sorts[position].clone();
        }
        match sort {
            Sort::Set(member) => Sort::Set(self.sort(member).into()),
            Sort::Function(from, to) => Sort::Function(self.sort(from).into(), self.sort(to).into()),
            Sort::Tuple(parts) => Sort::Tuple(parts.iter().map(|it| self.sort(it)).collect()),
            _ => sort.clone(),
        }
    }

    fn bind(&mut self, binder: &Binder) -> Binder {
        let symbol = &LAWS.locals[binder.local];
        let local = self.program.fresh(&symbol.name, self.sort(&symbol.sort), symbol.span);
        self.values.insert(binder.local, self.program.local_expr(local));

        Binder { local, domain: binder.domain.as_ref().filter(|it| !is_whole_sort(it)).map(|it| self.of(it)) }
    }

    fn of(&mut self, e: &Expr) -> Expr {
        match &e.kind {
            K::Local(id) => self.values[id].clone(),
            K::Quantifier(quantifier, binders, body) => {
                let binders = binders.iter().map(|it| self.bind(it)).collect();
                expr::quantifier(*quantifier, binders, self.of(body))
            }
            K::Equal(left, right) => expr::equal(&self.of(left), &self.of(right)),
            K::Apply(..) | K::Constant(_) => {
                unreachable!("a name of the laws would be read as the program's")
            }
            _ => {
                let mapped = expr::map_children(e, &mut |child| self.of(child));
                Expr::new(mapped.kind.clone(), self.sort(&e.sort), e.span)
            }
        }
    }
}
