//! Finds the variables, fields and constants whose values a specification compares or copies to each other. Only terms
//! of one such role are related in a clause. A set or a function has the role of its members or values.

use petgraph::unionfind::UnionFind;
use std::collections::BTreeMap;

use indexmap::IndexMap;
use kernel::term::{Op, SetOp, Symbol, Term};

/// The origin of some values.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Label {
    Variable(usize),
    Field(String),
    Constant(String),
}

/// A partition of the labels, in a union-find structure.
#[derive(Default)]
pub(crate) struct Roles {
    labels: BTreeMap<Label, usize>,
    classes: UnionFind<usize>,
    /// The role of the keys of the functions with a role.
    keys: BTreeMap<usize, usize>,
}

impl Roles {
    /// The roles that some formulas and assignments give.
    pub(crate) fn new<'t>(
        formulas: impl Iterator<Item = &'t Term>,
        values: impl Iterator<Item = (&'t Term, &'t Term)>,
    ) -> Self {
        let (mut roles, mut seen) = (Self::default(), IndexMap::new());
        for formula in formulas {
            roles.visit(formula, &mut seen);
        }
        for (variable, value) in values {
            let both = [variable, value].map(|it| roles.visit(it, &mut seen));
            roles.unite(both);
        }
        roles
    }

    pub(super) fn of(&self, label: &Label) -> Option<usize> {
        self.labels.get(label).map(|it| self.classes.find(*it))
    }

    pub(super) fn of_keys(&self, role: Option<usize>) -> Option<usize> {
        self.keys.get(&role?).map(|it| self.classes.find(*it))
    }

    fn fresh(&mut self) -> usize {
        self.classes.new_set()
    }

    fn labeled(&mut self, label: Label) -> usize {
        let fresh = self.fresh();
        *self.labels.entry(label).or_insert(fresh)
    }

    fn key_role(&mut self, role: Option<usize>) -> Option<usize> {
        let (role, fresh) = (self.classes.find(role?), self.fresh());
        Some(*self.keys.entry(role).or_insert(fresh))
    }

    fn unite(&mut self, roles: impl IntoIterator<Item = Option<usize>>) -> Option<usize> {
        roles.into_iter().flatten().reduce(|a, b| {
            let (a, b) = (self.classes.find(a), self.classes.find(b));
            self.classes.union(a, b);
            let (kept, merged) = if self.classes.find(a) == a { (a, b) } else { (b, a) };
            if kept != merged
                && let Some(keys) = self.keys.remove(&merged)
            {
                let own = self.key_role(Some(kept));
                self.unite([own, Some(keys)]);
            }
            kept
        })
    }

    /// The role of a term. Literals and formulas have none.
    fn visit(&mut self, term: &Term, seen: &mut IndexMap<Term, Option<usize>>) -> Option<usize> {
        if let Some(known) = seen.get(term) {
            return *known;
        }

        let mut args: Vec<Option<usize>> = Vec::new();
        for arg in &term.args {
            let mut body = arg.clone();
            while matches!(body.op, Op::Bind(_)) {
                let variable;
                (variable, body) = kernel::open_fresh(&body);
                seen.extend(args.first().map(|domain| (variable, *domain)));
            }
            args.push(self.visit(&body, seen));
        }

        let role = self.apply_rule(term, args).filter(|_| !term.is_formula());
        seen.insert(term.clone(), role);
        role
    }

    fn apply_rule(&mut self, term: &Term, args: Vec<Option<usize>>) -> Option<usize> {
        let field = |this: &mut Self, key: &Term| {
            if let Op::Str(name) = &key.op {
                Some(this.labeled(Label::Field(name.to_string())))
            } else {
                None
            }
        };

        match &term.op {
            Op::Variable(index, _) => Some(self.labeled(Label::Variable(*index))),
            Op::Symbol(Symbol::Constant(_), name) => Some(self.labeled(Label::Constant(name.to_string()))),
            Op::Symbol(Symbol::Fresh(_), _) => Some(self.fresh()),
            Op::Len | Op::Domain => self.key_role(args[0]),
            Op::Apply | Op::Except => {
                let (component, keys) = (field(self, &term.args[1]).or(args[0]), self.key_role(args[0]));
                self.unite([keys, args[1]]);
                self.unite([component, args.get(2).copied().flatten()]);
                if term.op == Op::Apply { component } else { args[0] }
            }
            Op::Function => {
                let values = args[1].or_else(|| Some(self.fresh()));
                let keys = self.key_role(values);
                self.unite([keys, args[0]]);
                values
            }
            Op::Record(keys) | Op::Set(SetOp::Records(keys))
                if keys.iter().all(|it| matches!(it.op, Op::Str(_))) =>
            {
                for (key, value) in keys.iter().zip(args) {
                    let own = field(self, key);
                    self.unite([own, value]);
                }
                None
            }
            Op::Set(SetOp::Image | SetOp::Functions) => args[1],
            Op::Cardinality | Op::Call(_) | Op::Symbol(..) => None,
            _ => self.unite(args),
        }
    }
}
