//! Prints a query as SMT-LIB text: the common axioms of `prelude.smt2`, the axioms of the symbols in use, the
//! hypotheses and the negated goal.
//!
//! Symbols are numbered in order of appearance, so no name from the user's source reaches the solver, and a
//! query does not depend on earlier queries.

use std::fmt::Write as _;

use indexmap::{IndexMap, IndexSet};

use super::encode::Encoder;
use super::tree::{Smt, TRIGGER};
use super::{Annotation, TriggerPolicy};
use crate::Result;
use crate::certificate::{Attempt, Extensionality, Triggers};
use crate::term::{Op, Term};

const PRELUDE: &str = include_str!("prelude.smt2");
/// Zero and successors are integers. This produces terms for the triggers of quantifiers over integers.
const SUCCESSORS: &str =
    "(define-fun exists_int ((n Int)) Bool (and (isint (ofint n)) (= (toint (ofint n)) n)))
(assert (exists_int 0))
(assert (forall ((x U)) (! (exists_int (+ (toint x) 1)) :pattern ((isint x)) :weight 10)))\n";
/// The limit on the axioms of one query.
const MAX_AXIOMS: usize = 20_000;

/// The query that is unsatisfiable only if the hypotheses imply the goal. A hypothesis with a number `n` is
/// asserted only under the assumption `hn`.
pub(crate) fn script(
    encoder: &mut Encoder,
    hypotheses: &[(&Term, Option<usize>)],
    goal: &Term,
    attempt: &Attempt,
    policy: &dyn TriggerPolicy,
) -> Result<String> {
    let mut formulas = vec![encoder.encode(goal, true)?];
    let mut stated: IndexMap<Smt, Option<usize>> = IndexMap::new();
    for (hypothesis, assumption) in hypotheses {
        // A hypothesis that cannot be encoded is left out, which can only lose proofs.
        if let Ok(encoded) = encoder.encode(hypothesis, false) {
            stated.entry(encoded.formula.clone()).or_insert(*assumption);
            formulas.push(encoded);
        }
    }

    let (mut axioms, mut next) = (IndexSet::new(), 0);
    while let Some(formula) = formulas.get(next).cloned().filter(|_| next < MAX_AXIOMS) {
        for named in &formula.named {
            let axiom = encoder.axiom(named);
            if axioms.insert(axiom.clone()) {
                formulas.extend(encoder.encode(&axiom, false).ok());
            }
        }
        next += 1;
    }
    let (text, triggers) = (String::new(), attempt.triggers);
    let mut printer = Printer { text, symbols: IndexSet::new(), policy, triggers, is_hypothesis: false };
    for formula in formulas.iter().rev().map(|it| &it.formula).collect::<IndexSet<_>>() {
        let assumption = stated.get(formula);
        printer.is_hypothesis = assumption.is_some();
        if let Some(Some(number)) = assumption {
            let _ = write!(printer.text, "(declare-const h{number} Bool)(assert ");
            printer.application(&format!("=> h{number}"), std::slice::from_ref(formula));
        } else {
            printer.text += "(assert ";
            printer.print(formula);
        }
        printer.text += ")\n";
    }
    let predecessors = attempt.predecessors.then(|| SUCCESSORS.replace("(+ ", "(- "));
    let successors =
        if attempt.successors { SUCCESSORS } else { predecessors.as_deref().unwrap_or_default() };
    let axioms = [PRELUDE, successors, extensionality(attempt.extensionality)].concat();
    Ok(axioms + &declarations(&printer.symbols) + &printer.text)
}

/// Defines `unequal` as inequality, with more or fewer instances of extensionality.
fn extensionality(level: Extensionality) -> &'static str {
    match level {
        Extensionality::Goal => "(define-fun unequal ((a U) (b U)) Bool (not (= a b)))\n",
        Extensionality::Equations => "(define-fun unequal ((a U) (b U)) Bool (differ a b))\n",
        Extensionality::Pairs => {
            "(define-fun unequal ((a U) (b U)) Bool (differ a b))
(assert (forall ((a U) (b U)) (! (or (= a b) (apart a b)) :pattern ((isset a) (isset b)) :weight 3)))\n"
        }
    }
}

/// Declares the symbols, and states the values of literals.
fn declarations(symbols: &IndexSet<(Term, usize)>) -> String {
    let mut text = String::new();
    for (id, (symbol, arity)) in symbols.iter().enumerate() {
        let sort = if symbol.is_formula() { "Bool" } else { "U" };
        let _ = writeln!(text, "(declare-fun s{id} ({}) {sort})", vec!["U"; *arity].join(" "));
        let _ = match symbol.op {
            Op::Int(value) => {
                writeln!(text, "(assert (and (isint s{id}) (= (toint s{id}) {})))", number(value))
            }
            Op::Str(_) => writeln!(text, "(assert (and (isstr s{id}) (= (strid s{id}) {id})))"),
            _ => Ok(()),
        };
        // A predicate has different symbols before and after a step. Make an application of one create the
        // same application of the others, so that their triggers match too.
        let versions =
            symbols.iter().take(id).enumerate().filter(|(_, (it, n))| it.op == symbol.op && n == arity);
        for (other, _) in versions.filter(|_| matches!(symbol.op, Op::Call(_))) {
            let variables: Vec<u32> = (0..).take(*arity).collect();
            let args = variables.iter().fold(String::new(), |args, x| format!("{args} x{x}"));
            let (first, second) = (format!("(s{id}{args})"), format!("(s{other}{args})"));
            let _ = writeln!(
                text,
                "(assert (forall ({}) (! (and (touch {first}) (touch {second})) :pattern ({first}) :pattern ({second}))))",
                binders(&variables)
            );
        }
    }
    text
}

struct Printer<'a> {
    policy: &'a dyn TriggerPolicy,
    text: String,
    /// The uninterpreted symbols so far, with their arities.
    symbols: IndexSet<(Term, usize)>,
    triggers: Triggers,
    is_hypothesis: bool,
}

impl Printer<'_> {
    fn print(&mut self, smt: &Smt) {
        match smt {
            Smt::Var(x) => self.application(&format!("x{x}"), &[]),
            Smt::Number(value) => self.application(&number(*value), &[]),
            Smt::Builtin("and", args) if args.is_empty() => self.text += "true",
            Smt::Builtin("or", args) if args.is_empty() => self.text += "false",
            Smt::Builtin(TRIGGER, args) => self.print(&args[0]),
            Smt::Builtin(name, args) => self.application(name, args),
            Smt::Symbol(symbol, args) => {
                let id = self.symbols.insert_full((symbol.clone(), args.len())).0;
                self.application(&format!("s{id}"), args);
            }
            Smt::Exists(variables, body) => {
                self.application(&format!("exists ({})", binders(variables)), std::slice::from_ref(body));
            }
            Smt::Forall(variables, body) => self.forall(variables, body),
        }
    }

    fn application(&mut self, head: &str, args: &[Smt]) {
        if args.is_empty() {
            return self.text.push_str(head);
        }
        let _ = write!(self.text, "({head}");
        for arg in args {
            self.text.push(' ');
            self.print(arg);
        }
        self.text.push(')');
    }

    fn forall(&mut self, variables: &[u32], body: &Smt) {
        if !matches!(body, Smt::Builtin(TRIGGER, _)) {
            // Merge an inner quantifier into this one if that eliminates a variable or gives a better trigger.
            let wider = Smt::prenex(variables, body);
            let simpler = Smt::one_point(variables, variables, body)
                .or_else(|| wider.as_ref().and_then(|(all, body)| Smt::one_point(all, variables, body)))
                .or_else(|| {
                    wider.filter(|(all, wider)| self.policy.prefers([(variables, body), (all, wider)]))
                });
            if let Some((variables, body)) = simpler {
                return self.print(&Smt::quantified(Smt::Forall, &variables, body));
            }
        }
        let Annotation { triggers, weight, seen } =
            self.policy.annotate(variables, body, self.triggers, self.is_hypothesis);
        self.text += "(and";
        // `seen` is a dummy predicate, which lets triggers match its argument.
        for term in seen {
            self.application("seen", std::slice::from_ref(term));
        }
        let _ = write!(self.text, "(forall ({}) (! ", binders(variables));
        self.print(body);
        for trigger in triggers {
            self.text += " :pattern (";
            for term in trigger {
                self.print(term);
            }
            self.text.push(')');
        }
        let _ = write!(self.text, " :weight {weight})))");
    }
}

fn binders(variables: &[u32]) -> String {
    variables.iter().fold(String::new(), |text, x| format!("{text}(x{x} U)"))
}

fn number(value: i128) -> String {
    if value < 0 { format!("(- {})", value.unsigned_abs()) } else { value.to_string() }
}
