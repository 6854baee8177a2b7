//! A liveness proof as text. Its terms share their bound variables, so they are stored as one formula,
//! `\A x, y : t1 = t1 /\ t2 = t2`, and the rules refer to its variables and conjuncts by position.

use lang::typed::{Binder, Expr, ExprKind, LocalId, Module, Quantifier};
use serde::{Deserialize, Serialize};
use vcgen::decompose::Decomposition;
use vcgen::decompose::liveness::{self, ConditionUse, Direction, Goal, Order, Proof, Rank};
use vcgen::expr;
use vcgen::print::source_formula;

use crate::search::typed_formulas::TypedFormulas;

/// The proof of one liveness goal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct StoredRules {
    /// The formula with the variables and the terms.
    pub terms: String,
    /// The variables that stand for the Skolem constants of the violation.
    fixed: Vec<usize>,
    argument: Argument,
}

/// See [`liveness::Argument`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Argument {
    rules: Vec<Rule>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    cases: Option<Box<(usize, [Self; 2])>>,
}

/// A variable, with its domain if it has one.
type Bound = (usize, Option<usize>);

/// See [`liveness::Rule`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
enum Rule {
    Enter(usize),
    Keep(usize),
    Settle { binders: Vec<Bound>, term: usize, order: RankOrder, is_ascending: Option<bool> },
    Trap(Condition, Option<usize>),
    Strong(Condition),
    StrongInOrder { condition: Condition, is_ascending: bool },
    Fix(Bound, usize),
    FixLeast(usize, usize),
}

/// See [`Order`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum RankOrder {
    Truth,
    Natural,
    Shrinking,
    Growing(usize),
}

/// See [`ConditionUse`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Condition(usize, Vec<ConditionArgument>);

/// See [`liveness::ConditionArgument`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum ConditionArgument {
    Every(usize),
    One(usize),
}

impl StoredRules {
    /// The proof of a goal, if it has one.
    pub(super) fn of(decomposition: &mut Decomposition, goal: &Goal) -> Option<Self> {
        let proof = goal.proof.as_ref()?;
        let mut table = Table::default();
        let fixed: Vec<usize> = proof.fixed.iter().map(|local| table.local(*local)).collect();
        let argument = table.argument(&proof.argument);

        let source = Module { locals: proof.locals.clone(), ..decomposition.program.module.clone() };
        let (locals, terms) = decomposition.import(&source, |importer| {
            let locals: Vec<LocalId> = table.locals.iter().map(|local| importer.local(*local)).collect();
            (locals, table.terms.iter().map(|term| importer.formula(term)).collect::<Vec<_>>())
        })?;

        // Memberships after the terms give each variable its sort.
        let program = &decomposition.program;
        let skolems = goal.violation.fixed.iter().zip(&fixed);
        let renaming =
            skolems.clone().map(|(binder, at)| (binder.local, program.local_expr(locals[*at]))).collect();
        let of_skolems = skolems.filter_map(|(binder, at)| {
            Some((*at, expr::substitute(program, binder.domain.as_ref()?, &renaming)))
        });
        let domains =
            of_skolems.chain(table.domains.iter().map(|(local, domain)| (*local, terms[*domain].clone())));
        let memberships = domains.map(|(at, domain)| expr::is_in(&program.local_expr(locals[at]), &domain));

        let equations =
            terms.iter().map(|term| expr::formula(ExprKind::Equal(term.clone(), term.clone()), term.span));
        let items: Vec<Expr> = equations.chain(memberships).collect();
        let body = if items.is_empty() {
            expr::bool(true, goal.span)
        } else {
            expr::formula(ExprKind::And(items), goal.span)
        };
        let binders: Vec<Binder> =
            locals.iter().map(|local| Binder { local: *local, domain: None }).collect();
        let whole = if binders.is_empty() {
            body
        } else {
            expr::formula(ExprKind::Quantifier(Quantifier::Forall, binders, body), goal.span)
        };
        Some(Self { terms: source_formula(program, &whole), fixed, argument })
    }

    /// The proof in the terms of a decomposition, unless these no longer fit.
    pub(super) fn to_proof(
        &self,
        decomposition: &mut Decomposition,
        formulas: &TypedFormulas,
    ) -> Option<Proof> {
        let (mut body, mut table) = (formulas.import(decomposition, &self.terms)?, Table::default());
        while let ExprKind::Quantifier(Quantifier::Forall, binders, inner) = &body.kind {
            table.locals.extend(binders.iter().map(|binder| binder.local));
            body = inner.clone();
        }
        for item in expr::conjuncts(&body) {
            if let ExprKind::Equal(term, _) | ExprKind::Iff(term, _) = &item.kind {
                table.terms.push(term.clone());
            }
        }

        Some(Proof {
            fixed: self.fixed.iter().map(|at| table.locals.get(*at).copied()).collect::<Option<_>>()?,
            argument: table.read_argument(&self.argument)?,
            locals: decomposition.program.all_locals(),
        })
    }
}

/// The variables and terms of a proof, by position.
#[derive(Default)]
struct Table {
    locals: Vec<LocalId>,
    terms: Vec<Expr>,
    /// The position of each variable that has a domain, with that of the domain.
    domains: Vec<(usize, usize)>,
}

impl Table {
    fn local(&mut self, local: LocalId) -> usize {
        self.locals.iter().position(|known| *known == local).unwrap_or_else(|| {
            self.locals.push(local);
            self.locals.len() - 1
        })
    }

    fn term(&mut self, term: &Expr) -> usize {
        self.terms.push(term.clone());
        self.terms.len() - 1
    }

    fn binder(&mut self, binder: &Binder) -> Bound {
        let (local, domain) = (self.local(binder.local), binder.domain.as_ref().map(|it| self.term(it)));
        self.domains.extend(domain.map(|domain| (local, domain)));
        (local, domain)
    }

    fn condition(&mut self, usage: &ConditionUse) -> Condition {
        let argument = |argument: &liveness::ConditionArgument| match argument {
            liveness::ConditionArgument::Every(local) => ConditionArgument::Every(self.local(*local)),
            liveness::ConditionArgument::One(term) => ConditionArgument::One(self.term(term)),
        };
        Condition(usage.condition, usage.arguments.iter().map(argument).collect())
    }

    fn argument(&mut self, argument: &liveness::Argument) -> Argument {
        let rules = argument.rules.iter().map(|rule| self.rule(rule)).collect();
        let cases = argument.cases.as_deref();
        let cases = cases
            .map(|(test, cases)| Box::new((self.term(test), cases.each_ref().map(|it| self.argument(it)))));
        Argument { rules, cases }
    }

    fn rule(&mut self, rule: &liveness::Rule) -> Rule {
        match rule {
            liveness::Rule::Enter(suffix) => Rule::Enter(*suffix),
            liveness::Rule::Keep(predicate) => Rule::Keep(self.term(predicate)),
            liveness::Rule::Settle(Rank { binders, term, order, precedence }) => Rule::Settle {
                binders: binders.iter().map(|binder| self.binder(binder)).collect(),
                term: self.term(term),
                order: match order {
                    Order::Truth => RankOrder::Truth,
                    Order::Natural => RankOrder::Natural,
                    Order::Shrinking => RankOrder::Shrinking,
                    Order::Growing(set) => RankOrder::Growing(self.term(set)),
                },
                is_ascending: precedence.map(|direction| direction == Direction::Ascending),
            },
            liveness::Rule::Trap(usage, region) => {
                Rule::Trap(self.condition(usage), region.as_ref().map(|it| self.term(it)))
            }
            liveness::Rule::Strong(usage) => Rule::Strong(self.condition(usage)),
            liveness::Rule::StrongInOrder(usage, direction) => Rule::StrongInOrder {
                condition: self.condition(usage),
                is_ascending: *direction == Direction::Ascending,
            },
            liveness::Rule::Fix(binder, predicate) => Rule::Fix(self.binder(binder), self.term(predicate)),
            liveness::Rule::FixLeast(local, predicate) => {
                Rule::FixLeast(self.local(*local), self.term(predicate))
            }
        }
    }

    fn read_term(&self, position: usize) -> Option<Expr> {
        self.terms.get(position).cloned()
    }

    /// The term at a position, if there is one; `None` if the position is wrong.
    fn read_optional(&self, position: Option<usize>) -> Option<Vec<Expr>> {
        position.into_iter().map(|position| self.read_term(position)).collect()
    }

    fn read_binder(&self, (local, domain): Bound) -> Option<Binder> {
        Some(Binder { local: *self.locals.get(local)?, domain: self.read_optional(domain)?.pop() })
    }

    fn read_condition(&self, Condition(condition, arguments): &Condition) -> Option<ConditionUse> {
        let argument = |argument: &ConditionArgument| match *argument {
            ConditionArgument::Every(local) => {
                self.locals.get(local).copied().map(liveness::ConditionArgument::Every)
            }
            ConditionArgument::One(term) => self.read_term(term).map(liveness::ConditionArgument::One),
        };
        Some(ConditionUse {
            condition: *condition,
            arguments: arguments.iter().map(argument).collect::<Option<_>>()?,
        })
    }

    fn read_argument(&self, argument: &Argument) -> Option<liveness::Argument> {
        let rules = argument.rules.iter().map(|rule| self.read_rule(rule)).collect::<Option<_>>()?;
        let Some((test, [yes, no])) = argument.cases.as_deref() else {
            return Some(liveness::Argument { rules, cases: None });
        };
        let cases = (self.read_term(*test)?, [self.read_argument(yes)?, self.read_argument(no)?]);
        Some(liveness::Argument { rules, cases: Some(Box::new(cases)) })
    }

    fn read_rule(&self, rule: &Rule) -> Option<liveness::Rule> {
        Some(match rule {
            Rule::Enter(suffix) => liveness::Rule::Enter(*suffix),
            Rule::Keep(predicate) => liveness::Rule::Keep(self.read_term(*predicate)?),
            Rule::Settle { binders, term, order, is_ascending } => liveness::Rule::Settle(Rank {
                binders: binders.iter().map(|bound| self.read_binder(*bound)).collect::<Option<_>>()?,
                term: self.read_term(*term)?,
                order: match order {
                    RankOrder::Truth => Order::Truth,
                    RankOrder::Natural => Order::Natural,
                    RankOrder::Shrinking => Order::Shrinking,
                    RankOrder::Growing(set) => Order::Growing(self.read_term(*set)?),
                },
                precedence: is_ascending.map(direction),
            }),
            Rule::Trap(usage, region) => {
                liveness::Rule::Trap(self.read_condition(usage)?, self.read_optional(*region)?.pop())
            }
            Rule::Strong(usage) => liveness::Rule::Strong(self.read_condition(usage)?),
            Rule::StrongInOrder { condition, is_ascending } => {
                liveness::Rule::StrongInOrder(self.read_condition(condition)?, direction(*is_ascending))
            }
            Rule::Fix(bound, predicate) => {
                liveness::Rule::Fix(self.read_binder(*bound)?, self.read_term(*predicate)?)
            }
            Rule::FixLeast(local, predicate) => {
                liveness::Rule::FixLeast(*self.locals.get(*local)?, self.read_term(*predicate)?)
            }
        })
    }
}

fn direction(is_ascending: bool) -> Direction {
    if is_ascending { Direction::Ascending } else { Direction::Descending }
}
