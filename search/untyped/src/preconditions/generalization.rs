//! Frees a precondition of what belongs to one step: the member that it picks, and the index or number that it adds.

use indexmap::IndexMap;
use kernel::term::{Level, Op, SetOp, Term};
use kernel::{last_index, make, not, substitute};

use super::{Clause, MAX_NODES};

impl Clause {
    /// A stronger clause that is more often inductive. It is about all members of a set where this one is about the member that
    /// a step picks, and bounds a number where this one excludes the next value of a counter.
    pub(super) fn generalized(self) -> Self {
        let Some((variable, domain, values)) = self.picked_member() else {
            let literals = self.literals.into_iter().map(|it| as_bound(&it).unwrap_or(it)).collect();
            return Self { literals, ..self };
        };
        let replaced = |term: &Term| substitute(term, &values);

        // The new variable precedes those whose domains mention it.
        let mut domains: IndexMap<Term, Term> =
            self.domains.iter().map(|(it, set)| (it.clone(), replaced(set))).collect();
        let position =
            domains.values().position(|it| it.subterms().contains(&variable)).unwrap_or(domains.len());
        let is_member = make(Op::In, vec![variable.clone(), domain.clone()]);
        domains.shift_insert(position, variable, domain);

        let literals = self.literals.iter().map(replaced).filter(|it| *it != not(&is_member)).collect();
        Self { domains, literals }.generalized()
    }

    /// A new variable, its domain, and the substitution by which it stands for a key from the state, or for the index of the
    /// head of a queue.
    fn picked_member(&self) -> Option<(Term, Term, IndexMap<Term, Term>)> {
        let (variable, one) = (Term::fresh("k"), make(Op::Int(1), Vec::new()));
        let terms = || self.literals.iter().filter(|it| it.size <= Some(MAX_NODES)).flat_map(Term::subterms);
        let applications: Vec<Term> = terms().filter(|it| it.op == Op::Apply && it.n_loose == 0).collect();

        for premise in self.literals.iter().map(not).filter(|it| it.op == Op::In) {
            let (key, set) = (&premise.args[0], &premise.args[1]);
            if key.level == Level::State
                && set.level == Level::Constant
                && applications.iter().any(|it| it.args[1] == *key)
            {
                return Some((variable.clone(), set.clone(), [(key.clone(), variable)].into()));
            }
        }

        let is_queue = |items: &Term| {
            let is_test = |it: Term| matches!(it.op, Op::Len | Op::Equal) && it.args.contains(items);
            items.level == Level::State && items.op != Op::Function && terms().any(is_test)
        };
        let head = applications.iter().find(|it| it.args[1] == one && is_queue(&it.args[0]))?;
        let indices = make(Op::Set(SetOp::Range), vec![one, make(Op::Len, vec![head.args[0].clone()])]);
        let item = make(Op::Apply, vec![head.args[0].clone(), variable.clone()]);
        Some((variable, indices, [(head.clone(), item)].into()))
    }

    /// Restates a clause about the old items of a longer sequence for the old indices.
    pub(super) fn leave_out_appended_index(&mut self) {
        let is_last = |it: Term| it.op == Op::In && last_index(&it.args[1]) == Some(&it.args[0]);
        self.literals.retain(|it| !is_last(not(it)));

        for (variable, domain) in &mut self.domains {
            if let Some(last) = last_index(domain).filter(|it| is_successor(it))
                && self.literals.shift_remove(&make(Op::Equal, vec![variable.clone(), last.clone()]))
            {
                *domain = make(domain.op.clone(), vec![domain.args[0].clone(), last.args[0].clone()]);
            }
        }
    }
}

/// `a =< b` for `a # b + 1`.
fn as_bound(literal: &Term) -> Option<Term> {
    let equation = Some(not(literal)).filter(|it| it.op == Op::Equal)?;
    let side = equation.args.iter().position(is_successor)?;
    Some(make(Op::LessEqual, vec![equation.args[1 - side].clone(), equation.args[side].args[0].clone()]))
}

fn is_successor(term: &Term) -> bool {
    term.op == Op::Arithmetic("+") && term.args[1].op == Op::Int(1)
}
