//! Proposes laws for the thresholds of a specification: the lower bounds on sizes that make a set a majority or a quorum.
//!
//! The axioms about sizes compare all pairs and triples of sets, and each instance creates new members. Among the
//! quantifiers of a protocol the solver drowns in them. So the kernel proves once what a protocol needs of a threshold,
//! and goals get that law and no arithmetic.

use indexmap::IndexSet;
use kernel::certificate::{Rule, Step};
use kernel::smt::is_threshold;
use kernel::term::{Level, Op, SetOp, Symbol, Term};
use kernel::{Induction, Role, make};

use crate::names::Names;
use crate::text::Writer;

/// The most thresholds that get laws. Each pair has three.
const MAX_THRESHOLDS: usize = 3;
/// The start of the subject of a law that two sets meet.
const MEET: &str = "of intersection";

/// A threshold for the subsets of some set.
#[derive(PartialEq, Eq, Hash)]
struct Threshold {
    /// The comparison, in terms of [`Variables::subset`] and `whole`.
    test: Term,
    /// That set: a constant, or [`Variables::whole`].
    whole: Term,
}

/// The variables in which all thresholds are stated.
struct Variables {
    subset: Term,
    whole: Term,
}

/// The laws to try for the thresholds in the guards of an induction and in some conjuncts.
pub(crate) fn propose(induction: &Induction, conjuncts: &[Term], names: &Names) -> Vec<Step> {
    let hypotheses = induction.cases().iter().flat_map(|case| &case.hypotheses);
    let guards = hypotheses.filter(|it| it.role == Role::Premise).map(|it| &it.formula);
    let parts: IndexSet<Term> = guards.chain(conjuncts).flat_map(Term::subterms).collect();
    let domains: IndexSet<&Term> = parts
        .iter()
        .filter(|it| it.op == Op::In)
        .map(|it| &it.args[1])
        .filter(|it| is_parameter(it))
        .collect();

    let variables = Variables { subset: Term::fresh("subset"), whole: Term::fresh("whole") };
    let mut thresholds = IndexSet::new();
    for comparison in parts.iter().filter(|it| is_threshold(it)) {
        thresholds.extend(generalize(comparison, &variables, &domains).unwrap_or_default());
    }
    thresholds.truncate(MAX_THRESHOLDS);

    let mut steps = Vec::new();
    for (position, first) in thresholds.iter().enumerate() {
        for (other, second) in thresholds.iter().enumerate().filter(|(_, it)| it.whole == first.whole) {
            let Some(laws) = laws(first, second, &variables, names) else { continue };
            if position <= other {
                steps.push(Step::new(&format!("{MEET} {}", steps.len() + 1), Rule::Law, vec![laws.meet]));
            }
            steps.push(Step::new(&format!("of growth {}", steps.len() + 1), Rule::Law, vec![laws.growth]));
        }
    }
    steps
}

/// Whether a hypothesis with this name is a law that two sets meet. Without one, hiding the thresholds gains nothing.
pub(crate) fn is_intersection_law(name: &str) -> bool {
    name.strip_prefix("law ").is_some_and(|subject| subject.starts_with(MEET))
}

/// Whether a set is a declared constant, or a range with constant ends.
fn is_parameter(set: &Term) -> bool {
    let is_plain = matches!(set.op, Op::Symbol(Symbol::Constant(_), _) | Op::Set(SetOp::Range));
    is_plain && is_constant(set) && set.subterms().iter().any(|it| matches!(it.op, Op::Symbol(..)))
}

fn is_constant(term: &Term) -> bool {
    let is_fresh = |it: &Term| matches!(it.op, Op::Symbol(Symbol::Fresh(_), _));
    term.level == Level::Constant && term.n_loose == 0 && !term.subterms().iter().any(is_fresh)
}

/// The thresholds that a comparison may be an instance of. If it compares two sizes, the whole is any set. If it compares
/// one with a constant, the whole may be each of the `domains`.
fn generalize(comparison: &Term, variables: &Variables, domains: &IndexSet<&Term>) -> Option<Vec<Threshold>> {
    let bound = with_set(&comparison.args[0], &variables.whole)?;
    let size = with_set(&comparison.args[1], &variables.subset)?;
    let parts = bound.subterms();
    let test = make(comparison.op.clone(), vec![bound, size]);

    if parts.contains(&variables.whole) {
        return Some(vec![Threshold { test, whole: variables.whole.clone() }]);
    }
    let has_constant = parts.iter().any(|it| matches!(it.op, Op::Symbol(..)));
    let of_domain = |whole: &&Term| Threshold { test: test.clone(), whole: (*whole).clone() };
    has_constant.then(|| domains.iter().map(of_domain).collect())
}

/// A number with the size of this set in place of each size, if its other operands are constants.
fn with_set(number: &Term, set: &Term) -> Option<Term> {
    match number.op {
        Op::Cardinality => Some(make(Op::Cardinality, vec![set.clone()])),
        Op::Arithmetic(_) => {
            let operands = number.args.iter().map(|it| with_set(it, set)).collect::<Option<_>>()?;
            Some(make(number.op.clone(), operands))
        }
        _ => is_constant(number).then(|| number.clone()),
    }
}

/// The texts of the laws for two thresholds.
struct Laws {
    /// Two sets that reach them have a common member.
    meet: String,
    /// A superset of one that reaches the first reaches the second.
    growth: String,
}

fn laws(first: &Threshold, second: &Threshold, variables: &Variables, names: &Names) -> Option<Laws> {
    let other = Term::fresh("other");
    let mut writer = Writer::new(names);
    let a = writer.declare(&variables.subset);
    let b = writer.declare(&other);
    let mut bound = format!("{a}, {b}");
    if first.whole == variables.whole {
        bound = format!("{bound}, {}", writer.declare(&variables.whole));
    }
    let whole = writer.operand(&first.whole)?;
    let of_a = writer.operand(&first.test)?;
    let of_b =
        writer.operand(&kernel::substitute(&second.test, &[(variables.subset.clone(), other)].into()))?;
    let member = writer.declare(&Term::fresh("member"));

    let start = format!(r"\A {bound} : IsFiniteSet({whole}) /\ {of_a} /\ {b} \subseteq {whole}");
    Some(Laws {
        meet: format!(
            r"{start} /\ {a} \subseteq {whole} /\ {of_b} => \E {member} \in {a} : {member} \in {b}"
        ),
        growth: format!(r"{start} /\ {a} \subseteq {b} => {of_b}"),
    })
}
