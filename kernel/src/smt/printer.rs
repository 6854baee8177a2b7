//! Prints assertions as SMT-LIB text, with the declarations of their symbols.
//!
//! Symbols are numbered in order of appearance, so no name from the user's source reaches the solver, and a
//! query does not depend on earlier queries. Writing to a string cannot fail, so those results are ignored.

use std::fmt::Write as _;

use indexmap::IndexSet;

use super::quantifiers::{Universal, one_point, prenex, quantified};
use super::tree::{Smt, TRIGGER};
use super::{Annotation, TriggerPolicy};
use crate::certificate::Triggers;
use crate::term::{Op, Symbol, Term};

/// The state while the assertions of one query are printed.
pub(super) struct Printer<'a> {
    /// The choice of triggers, which is not trusted.
    policy: &'a dyn TriggerPolicy,
    /// The assertions so far.
    text: String,
    /// The uninterpreted symbols so far. The one at position `n` is printed as `sn`.
    symbols: IndexSet<Declaration>,
    /// The kind of triggers that the attempt asks for.
    triggers: Triggers,
    /// Whether the current assertion is a hypothesis.
    is_hypothesis: bool,
}

/// An uninterpreted symbol.
#[derive(PartialEq, Eq, Hash)]
struct Declaration {
    /// The term that identifies it.
    key: Term,
    /// The number of its arguments.
    arity: usize,
}

impl<'a> Printer<'a> {
    /// A printer without assertions.
    pub(super) fn new(policy: &'a dyn TriggerPolicy, triggers: Triggers) -> Self {
        Self { policy, text: String::new(), symbols: IndexSet::new(), triggers, is_hypothesis: false }
    }

    /// Asserts a hypothesis, under the assumption with this number if it has one.
    pub(super) fn assert_hypothesis(&mut self, formula: &Smt, assumption: Option<usize>) {
        self.is_hypothesis = true;
        let Some(number) = assumption else { return self.assert(formula) };
        let _ = write!(self.text, "(declare-const h{number} Bool)(assert ");
        self.application(&format!("=> h{number}"), std::slice::from_ref(formula));
        self.text += ")\n";
    }

    /// Asserts an axiom, or the negated goal.
    pub(super) fn assert_other(&mut self, formula: &Smt) {
        self.is_hypothesis = false;
        self.assert(formula);
    }

    /// Asserts a formula without an assumption.
    fn assert(&mut self, formula: &Smt) {
        self.text += "(assert ";
        self.print(formula);
        self.text += ")\n";
    }

    /// The declarations, followed by the assertions. See [`crate::certificate::Attempt::operands`].
    pub(super) fn finish(self, compares_operands: bool) -> String {
        let mut text = String::new();
        for (id, Declaration { key, arity }) in self.symbols.iter().enumerate() {
            let sort = if key.is_formula() { "Bool" } else { "U" };
            let _ = writeln!(text, "(declare-fun s{id} ({}) {sort})", vec!["U"; *arity].join(" "));
            state_literal(&mut text, id, key);
            if compares_operands
                && matches!(key.op, Op::Symbol(Symbol::Recursive(_) | Symbol::Constant(_), _))
                && *arity > 0
            {
                compare_operands(&mut text, id, *arity);
            }
            if matches!(key.op, Op::Call(_)) {
                for (earlier_id, earlier) in self.symbols.iter().take(id).enumerate() {
                    if earlier.key.op == key.op && earlier.arity == *arity {
                        link_versions(&mut text, id, earlier_id, *arity);
                    }
                }
            }
        }
        text + &self.text
    }

    /// Prints a term or formula.
    fn print(&mut self, smt: &Smt) {
        match smt {
            Smt::Var(x) => self.application(&format!("x{x}"), &[]),
            Smt::Number(value) => self.application(&number(*value), &[]),
            Smt::Builtin("and", args) if args.is_empty() => self.text += "true",
            Smt::Builtin("or", args) if args.is_empty() => self.text += "false",
            // The policy has passed the trigger to the quantifier around it.
            Smt::Builtin(TRIGGER, args) => self.print(&args[0]),
            Smt::Builtin(name, args) => self.application(name, args),
            Smt::Symbol(key, args) => {
                let (id, _) = self.symbols.insert_full(Declaration { key: key.clone(), arity: args.len() });
                self.application(&format!("s{id}"), args);
            }
            Smt::Exists(variables, body) => {
                self.application(&format!("exists ({})", binders(variables)), std::slice::from_ref(body));
            }
            Smt::Forall(variables, body) => match self.simpler_quantifier(variables, body) {
                Some(simpler) => self.print(&quantified(Smt::Forall, &simpler.variables, simpler.body)),
                None => self.forall(variables, body),
            },
        }
    }

    /// Prints `(head args)`, or `head` if there are no arguments.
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

    /// A formula that is equivalent to `\A variables : body`, and lacks one of the variables or has a better
    /// trigger.
    fn simpler_quantifier(&self, variables: &[u32], body: &Smt) -> Option<Universal> {
        // A given trigger needs its quantifier as it is.
        if matches!(body, Smt::Builtin(TRIGGER, _)) {
            return None;
        }
        if let Some(smaller) = one_point(variables, variables, body) {
            return Some(smaller);
        }
        let wider = prenex(variables, body)?;
        if let Some(smaller) = one_point(&wider.variables, variables, &wider.body) {
            return Some(smaller);
        }
        self.policy.prefers([(variables, body), (&wider.variables, &wider.body)]).then_some(wider)
    }

    /// Prints a universal quantifier with the annotation that the policy chooses, which does not change its
    /// meaning.
    fn forall(&mut self, variables: &[u32], body: &Smt) {
        let Annotation { triggers, weight, seen } =
            self.policy.annotate(variables, body, self.triggers, self.is_hypothesis);
        self.text += "(and";
        // `seen` is true of everything, and lets triggers match its argument.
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

/// States the value of the symbol with this number, if it is a literal.
///
/// - Premises: none.
/// - Side conditions: none.
/// - Conclusion: an integer literal has its number, and each string literal has its own `strid`.
/// - Soundness: different literals have different symbols, and are different strings in TLA+.
fn state_literal(text: &mut String, id: usize, key: &Term) {
    let _ = match key.op {
        Op::Int(value) => writeln!(text, "(assert (and (isint s{id}) (= (toint s{id}) {})))", number(value)),
        Op::Str(_) => writeln!(text, "(assert (and (isstr s{id}) (= (strid s{id}) {id})))"),
        _ => Ok(()),
    };
}

/// A predicate has different symbols before and after a step. This makes an application of either create the
/// same application of the other, so that its triggers match too. The assertion is true, since `touch` is.
fn link_versions(text: &mut String, id: usize, other_id: usize, arity: usize) {
    let variables: Vec<u32> = (0..).take(arity).collect();
    let first = application(id, &variables);
    let second = application(other_id, &variables);
    let _ = writeln!(
        text,
        "(assert (forall ({}) (! (and (touch {first}) (touch {second})) :pattern ({first}) :pattern ({second}))))",
        binders(&variables)
    );
}

/// Applies extensionality to the operands of any two applications of a symbol, which are equal if those are. The assertion is
/// true, since `apart` means `#`.
fn compare_operands(text: &mut String, id: usize, arity: usize) {
    let variables: Vec<u32> = (0..).take(2 * arity).collect();
    let (first, second) = variables.split_at(arity);
    let cases = first
        .iter()
        .zip(second)
        .fold(String::new(), |all, (x, y)| format!("{all} (or (= x{x} x{y}) (apart x{x} x{y}))"));
    let _ = writeln!(
        text,
        "(assert (forall ({}) (! (and{cases}) :pattern ({} {}))))",
        binders(&variables),
        application(id, first),
        application(id, second)
    );
}

/// A symbol, applied to some variables.
fn application(id: usize, variables: &[u32]) -> String {
    variables.iter().fold(format!("(s{id}"), |call, x| format!("{call} x{x}")) + ")"
}

/// The declarations of the variables of a quantifier.
fn binders(variables: &[u32]) -> String {
    variables.iter().fold(String::new(), |text, x| format!("{text}(x{x} U)"))
}

/// An integer in SMT-LIB, which has no negative literals.
fn number(value: i128) -> String {
    if value < 0 { format!("(- {})", value.unsigned_abs()) } else { value.to_string() }
}
