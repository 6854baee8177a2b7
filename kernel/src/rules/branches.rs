//! Splits an action into branches, which are the disjuncts of its disjunctive normal form, with their
//! existential variables. The action is equivalent to the disjunction of its branches.

use indexmap::IndexMap;
use lang::typed::Time;

use crate::binding::{open_fresh, substitute};
use crate::logic::{and, forall, member, not, or};
use crate::term::{Level, Op, Term};

/// A conjunct is not split if that would give the enclosing conjunction more branches than this.
const MAX_PRODUCT: usize = 32;

/// `\E variables : conjuncts`, with fresh constants for the variables.
#[derive(Clone, Debug, Default)]
pub(crate) struct Branch {
    pub(crate) name: String,
    pub(crate) variables: Vec<Term>,
    pub(crate) conjuncts: Vec<Term>,
}

/// The branches of an action. An existential formula is split only if its TLA+ level is at least `opened`.
pub(crate) fn branches(action: &Term, opened: Level) -> Vec<Branch> {
    let whole = |conjunct: &Term| vec![Branch { conjuncts: vec![conjunct.clone()], ..Branch::default() }];
    let is_unnamed = |branch: &Branch| branch.name.is_empty() || branch.name.starts_with('.');
    let mut all = Vec::new();
    match (&action.op, &action.args[..]) {
        (Op::Label(label), [inner]) => {
            all = branches(inner, opened);
            all.iter_mut().filter(|it| is_unnamed(it)).for_each(|branch| branch.name.insert_str(0, label));
        }
        (Op::Or, items) if action.level == Level::Action => {
            for (position, item) in items.iter().enumerate() {
                let mut of_item = branches(item, opened);
                let number = format!(".{}", position + 1);
                of_item
                    .iter_mut()
                    .filter(|it| is_unnamed(it))
                    .for_each(|branch| branch.name.insert_str(0, &number));
                all.extend(of_item);
            }
        }
        (Op::Exists, [domain, body]) if action.level >= opened => {
            let (variable, body) = open_fresh(body);
            all = branches(&body, opened);
            for branch in &mut all {
                branch.variables.insert(0, variable.clone());
                branch.conjuncts.insert(0, member(&variable, domain));
            }
        }
        (Op::And, items) => {
            all.push(Branch::default());
            let is_only_action = items.iter().filter(|item| item.level == Level::Action).count() == 1;
            for item in items {
                let mut of_item = branches(item, opened);
                if all.len() > 1 && of_item.len() > 1 && all.len() * of_item.len() > MAX_PRODUCT {
                    of_item = whole(item);
                }
                let keeps_name = of_item.len() > 1 || (is_only_action && item.level == Level::Action);
                all = all
                    .iter()
                    .flat_map(|left| of_item.iter().map(|right| conjoin(left, right, keeps_name)))
                    .collect();
            }
        }
        _ => all = whole(action),
    }
    all
}

/// `ENABLED action`: some branch is true for some next values of the variables.
pub(crate) fn enabled(action: &Term) -> Term {
    or(branches(action, Level::Action).into_iter().map(|branch| {
        let body = substitute(&and(branch.conjuncts.clone()), &branch.assignments(Time::Next));
        let primed = body.subterms().into_iter().filter(|it| matches!(it.op, Op::Variable(_, Time::Next)));
        let values: IndexMap<Term, Term> = primed.map(|it| (it, Term::fresh("next"))).collect();
        let variables: Vec<Term> = branch.variables.into_iter().chain(values.values().cloned()).collect();
        not(&forall(&variables, not(&substitute(&body, &values))))
    }))
}

/// The conjunction of two branches. `keeps_name` appends the name of `right` to that of `left`.
fn conjoin(left: &Branch, right: &Branch, keeps_name: bool) -> Branch {
    let separator = if right.name.is_empty() || right.name.starts_with('.') { "" } else { "." };
    Branch {
        name: if keeps_name { format!("{}{separator}{}", left.name, right.name) } else { left.name.clone() },
        variables: [&left.variables[..], &right.variables].concat(),
        conjuncts: [&left.conjuncts[..], &right.conjuncts].concat(),
    }
}

impl Branch {
    /// The values that equations `x' = e` (or `x = e`, for [`Time::Now`]) among the conjuncts give to
    /// variables. Each variable equals its value wherever the branch is true.
    pub(crate) fn assignments(&self, time: Time) -> IndexMap<Term, Term> {
        let mut values: IndexMap<Term, Term> = IndexMap::new();
        for equation in self.conjuncts.iter().filter(|conjunct| conjunct.op == Op::Equal) {
            let is_open = |side: &Term| {
                matches!(side.op, Op::Variable(_, at) if at == time) && !values.contains_key(side)
            };
            let Some(side) = equation.args.iter().position(is_open) else { continue };
            let (variable, value) = (&equation.args[side], substitute(&equation.args[1 - side], &values));
            if !value.subterms().contains(variable) {
                let solved = IndexMap::from([(variable.clone(), value)]);
                values.values_mut().for_each(|earlier| *earlier = substitute(earlier, &solved));
                values.extend(solved);
            }
        }
        values
    }
}
