//! Trails: the derivation of an obligation, step by step, from the formula as written to its goal or to the
//! reason why it needs no solver.
//!
//! Trails are recorded only on request (`Extras::trails`). A *move* is one step of a trail. Invariants:
//! recording affects no decision and creates no locals, so the obligations are the same. Each move that
//! satisfies [`Rule::is_equation`] is an equation between subformulas that holds under `known`.

use std::sync::Arc;

use lang::typed::{Expr, ExprKind, OperatorId, Quantifier, VariableId};

use crate::expr;
use crate::program::Program;

/// The derivation of an obligation.
#[derive(Clone, Debug)]
pub struct Trail {
    /// The formula that it is a part of, as written.
    pub written: Expr,
    /// The steps of the derivation, in order.
    pub moves: Vec<Move>,
}

/// One step of a trail, which transforms an expression.
#[derive(Clone, Debug)]
pub struct Move {
    /// The rule that was applied.
    pub rule: Rule,
    /// The original expression: the whole goal, or a part of it.
    pub before: Expr,
    /// The resulting expression.
    pub after: Expr,
    /// The facts that hold in the context of the expression.
    pub known: Arc<[Expr]>,
    /// The steps that justify this one.
    pub justification: Vec<Move>,
}

/// The rule that justifies a move.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rule {
    /// The formula is primed.
    Primed,
    /// Primed variables are replaced by the values that the action assigns.
    Step,
    /// The action changes nothing that the formula reads.
    Frame,
    /// A continuity lemma (`P => P'` or its converse) is expanded with the operator's definitions in both
    /// states.
    Continuity,
    /// A universal quantifier is Skolemized.
    Let,
    /// The premise of an implication is assumed.
    Assume,
    /// One conjunct of the goal, by its number.
    Conjunct(usize),
    /// The elements that were there before the step.
    Old,
    /// An element that the step adds.
    New,
    /// The elements of one part of a set, by its number.
    Part(usize),
    /// The case in which a condition holds.
    Then,
    /// The case in which it does not.
    Else,
    /// The remaining goal is a hypothesis.
    Hypothesis,
    /// In each case of its conditions, the remaining goal is true or is a hypothesis.
    Cases,
    /// The hypotheses are contradictory.
    Contradiction,
    /// The value that the action assigns to a variable.
    Value(VariableId),
    /// The next-state value of an operator.
    Template(OperatorId),
    /// The rule for the expression's built-in operator.
    Form,
    /// A definition is unfolded.
    Definition(OperatorId),
    /// The truth value of the formula is known.
    Known,
    /// `UNCHANGED e` and `[A]_e` in terms of primes.
    Unchanged,
    /// The condition of a conditional is known.
    Condition,
    /// Both sides of a conditional are the same.
    Same,
    /// A negation moves inward.
    Negation,
    /// The one-point rule: an equation determines a bound variable.
    OnePoint,
    /// An unused bound variable is dropped.
    Unused,
    /// An empty or singleton set has at most one element.
    AtMostOne,
    /// A filter excludes an added element.
    Filtered,
}

impl Rule {
    /// Whether `before` and `after` are equal under `known` alone, independently of the action.
    pub fn is_equation(self) -> bool {
        match self {
            Self::Form
            | Self::Definition(_)
            | Self::Known
            | Self::Unchanged
            | Self::Condition
            | Self::Same
            | Self::Negation
            | Self::OnePoint
            | Self::Unused
            | Self::AtMostOne
            | Self::Filtered => true,
            Self::Primed
            | Self::Step
            | Self::Frame
            | Self::Continuity
            | Self::Let
            | Self::Assume
            | Self::Conjunct(_)
            | Self::Old
            | Self::New
            | Self::Part(_)
            | Self::Then
            | Self::Else
            | Self::Hypothesis
            | Self::Cases
            | Self::Contradiction
            | Self::Value(_)
            | Self::Template(_) => false,
        }
    }
}

impl Move {
    /// A move without justifying steps.
    pub(crate) fn new(rule: Rule, before: &Expr, after: &Expr, known: &[Expr]) -> Self {
        let (before, after) = (before.clone(), after.clone());
        Self { rule, before, after, known: known.into(), justification: Vec::new() }
    }

    /// Whether the move is too obvious to show: a projection of a literal, or a comparison of constants.
    pub fn is_trivial(&self) -> bool {
        let is_constant = |expr: &Expr| {
            matches!(
                expr.kind,
                ExprKind::Int(_) | ExprKind::Str(_) | ExprKind::Bool(_) | ExprKind::Builtin(_)
            )
        };
        self.rule == Rule::Form
            && match &self.before.kind {
                ExprKind::Field(of, _) => matches!(of.kind, ExprKind::Record(..)),
                ExprKind::Component(of, _) => matches!(of.kind, ExprKind::Tuple(_)),
                ExprKind::Equal(left, right) | ExprKind::In(left, right) => {
                    (is_constant(left) && is_constant(right)) || left.same_node(right)
                }
                ExprKind::Union(left, right) => [left, right].iter().any(|set| is_empty(set)),
                _ => false,
            }
    }

    /// The move in words, such as "unfold `MsgInv`".
    pub fn describe(&self, program: &Program) -> String {
        let operator = |id: OperatorId| program.module.operators[id].name.as_str();
        let description = match self.rule {
            Rule::Primed => "evaluate in the next state",
            Rule::Step => "substitute the next-state values",
            Rule::Frame => "frame rule: the action changes no variable that the formula reads",
            Rule::Continuity => "by definition, before and after the step",
            Rule::Let => match &self.before.kind {
                ExprKind::Quantifier(_, binders, _)
                    if binders.iter().all(|description| description.domain.is_none()) =>
                {
                    "take an arbitrary value"
                }
                _ => "take an arbitrary element of the set",
            },
            Rule::Assume => "assume the premise",
            Rule::Conjunct(number) => return format!("split the conjunction: conjunct {number}"),
            Rule::Old => "case old: an element of the set before the step",
            Rule::New => "case new: the added element",
            Rule::Part(number) => return format!("case part {number} of the set: an element of it"),
            Rule::Then => "case then: the condition holds",
            Rule::Else => "case else: the condition does not hold",
            Rule::Hypothesis => "it is a hypothesis about the current state",
            Rule::Cases => "it follows from the hypotheses about the current state",
            Rule::Contradiction => "the hypotheses are contradictory",
            Rule::Value(id) => return format!("`{}` after the step", program.module.variables[id].name),
            Rule::Template(id) => return format!("the next-state value of `{}`", operator(id)),
            Rule::Form => return describe_operator_rule(&self.before).to_owned(),
            Rule::Definition(id) => return format!("unfold `{}`", operator(id)),
            Rule::Known if expr::is_bool(&self.after, false) => "known to be false",
            Rule::Known => "known",
            Rule::Unchanged => "definition of UNCHANGED",
            Rule::Condition => "the condition is known",
            Rule::Same => "both branches of the IF are equal",
            Rule::Negation => "negation moves inward",
            Rule::OnePoint => "one-point rule: the equation determines the value",
            Rule::Unused => "the bound variable is unused",
            Rule::AtMostOne => "an empty or singleton set has at most one element",
            Rule::Filtered => "the condition excludes the added element",
        };
        description.to_owned()
    }
}

fn is_empty(set: &Expr) -> bool {
    matches!(&set.kind, ExprKind::SetEnum(items) if items.is_empty())
}

/// The description of the rule for an expression's built-in operator.
fn describe_operator_rule(expr: &Expr) -> &'static str {
    use ExprKind as K;
    match &expr.kind {
        K::In(element, set) => describe_membership_rule(element, set),
        K::SubsetEq(..) => "definition of \\subseteq",
        K::Equal(left, right) => describe_equality_rule(left, right),
        K::Quantifier(_, binders, _) => {
            let domain = binders.iter().rev().find_map(|binder| binder.domain.as_ref());
            let is_all = matches!(expr.kind, K::Quantifier(Quantifier::Forall, ..));
            domain.map_or("simplify a quantifier", |domain| describe_quantifier_rule(is_all, domain))
        }
        K::Union(..) | K::Minus(..) | K::Intersect(..) => "set operation with the empty set",
        K::Field(of, _) => match &of.kind {
            K::Record(..) => "field of a record literal",
            K::If(..) => "field of an IF: split on the condition",
            _ => "field of a record EXCEPT",
        },
        K::Component(..) => "component of a tuple literal",
        K::Index(of, _) => match &of.kind {
            K::Function(..) => "application of a function constructor within its domain",
            K::Except(..) => "application of EXCEPT: the new value at the updated argument, else the old one",
            K::Sequence(_) => "element of a sequence literal",
            _ => "application of an IF: split on the condition",
        },
        K::Domain(of) => match &of.kind {
            K::Function(..) => "domain of a function constructor",
            K::Except(..) => "EXCEPT preserves the domain",
            _ => "the domain is known",
        },
        K::IsFinite(_) => "finiteness of a set, from its operands",
        K::Cardinality(_) => "cardinality of a set, from its operands",
        K::Len(_) => "length of a sequence",
        K::IsSequence(_) => "membership in a set of sequences",
        K::Arithmetic(..) | K::Negate(_) => "arithmetic",
        K::Compare(..) => "integer comparison",
        K::Iff(..) => "simplify an equivalence",
        K::And(_) => "each operand is true",
        K::If(..) => "simplify an IF",
        _ => "by definition",
    }
}

fn describe_membership_rule(element: &Expr, set: &Expr) -> &'static str {
    use ExprKind as K;
    match &set.kind {
        K::SetEnum(_) => "x \\in {a, b} means x = a or x = b",
        K::Union(..) => "definition of \\cup",
        K::Intersect(..) => "definition of \\cap",
        K::Minus(..) => "definition of set difference",
        K::SetFilter(..) => "y \\in {x \\in S : P(x)} means y \\in S and P(y)",
        K::SetMap(..) => "y \\in {e : x \\in S} means y = e for some x \\in S",
        K::Powerset(_) => "definition of SUBSET",
        K::BigUnion(_) => "definition of UNION",
        K::Range(..) => "x \\in a..b means a =< x and x =< b",
        K::Builtin(_) => "membership in Nat, Int, BOOLEAN or STRING",
        K::RecordSet(..) if !matches!(element.kind, K::Record(..)) => "membership in a set of records",
        K::RecordSet(..) => "membership in a set of records: each field is in its set",
        K::Product(_) => "membership in S \\X T: each component is in its set",
        K::FunctionSet(..) => "membership in [S -> T]: the domain is S, the values are in T",
        K::SequenceSet(_) => "membership in Seq(S): a sequence with values in S",
        K::If(..) => "membership in an IF: split on the condition",
        _ => "membership follows from a known inclusion",
    }
}

fn describe_equality_rule(left: &Expr, right: &Expr) -> &'static str {
    use ExprKind as K;
    match (&left.kind, &right.kind) {
        (K::Record(..), K::Record(..)) => "equal records: the same fields with equal values",
        (K::Tuple(_), K::Tuple(_)) => "equal tuples: equal components",
        (K::Sequence(_), K::Sequence(_)) => "equal sequences: the same length and equal elements",
        (K::If(..), _) | (_, K::If(..)) => "equality with a conditional, by cases",
        _ => match &left.sort {
            lang::sort::Sort::Set(_) => "equal sets: the same elements",
            lang::sort::Sort::Function(..) => "equal functions: the same domain and values",
            lang::sort::Sort::Int => "integer comparison",
            _ => "equal by construction",
        },
    }
}

fn describe_quantifier_rule(is_all: bool, domain: &Expr) -> &'static str {
    use ExprKind as K;
    match (&domain.kind, is_all) {
        (K::SetEnum(items), _) if items.is_empty() => "quantifier over the empty set",
        (K::SetEnum(_), true) => "\\A over {a, b}: expand to a conjunction",
        (K::SetEnum(_), false) => "\\E over {a, b}: expand to a disjunction",
        (K::Union(..), true) => "\\A over S \\cup T: split into \\A over S and \\A over T",
        (K::Union(..), false) => "\\E over S \\cup T: split into \\E over S or \\E over T",
        (K::Minus(..) | K::Intersect(..), _) => {
            "quantifier over S \\ T or S \\cap T: quantify over S, with a condition"
        }
        (K::SetFilter(..), _) => "quantifier over {x \\in S : P}: quantify over S, with the condition P",
        (K::SetMap(..), _) => "quantifier over {e : x \\in S}: quantify over S",
        (K::BigUnion(_), _) => {
            "quantifier over UNION S: quantify over the sets in S, then over their elements"
        }
        (K::RecordSet(..), _) => "quantifier over a set of records: quantify over the fields",
        (K::Product(_), _) => "quantifier over S \\X T: quantify over the components",
        (K::Range(..), _) => "quantifier over a..b: expand for each number",
        (K::If(..), _) => "quantifier over an IF: split on the condition",
        _ => "expand the quantifier's domain",
    }
}
