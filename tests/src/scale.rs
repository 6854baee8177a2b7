//! Generates modules with any number of actions and conjuncts, where each action affects few conjuncts.
//!
//! Invariant: every generated theorem is true and is proved. `cargo xtask scale` measures the cost, and
//! `tests/scale.rs` checks its growth.

use std::fmt::Write as _;

/// With more variables, `UNCHANGED` clauses would dominate the size of each action.
const MAX_VARIABLES: usize = 100;

/// The dimensions of a generated module.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Size {
    /// Actions, each of which changes one variable.
    pub actions: usize,
    /// Conjuncts of the invariant, each about one variable or two adjacent ones.
    pub conjuncts: usize,
    /// Theorems among which the conjuncts are divided; earlier theorems are available to later ones.
    pub theorems: usize,
    /// Lemmas about a constant, each of which follows from the one before.
    pub lemmas: usize,
}

impl Size {
    /// A size with the given numbers of actions and conjuncts, one theorem, and no lemmas.
    pub fn of(actions: usize, conjuncts: usize) -> Self {
        Self { actions, conjuncts, theorems: 1, lemmas: 0 }
    }

    fn n_variables(self) -> usize {
        self.actions.max(self.conjuncts).clamp(2, MAX_VARIABLES)
    }

    /// The 1-based number of the variable that an action or a conjunct concerns.
    fn variable(self, position: usize) -> usize {
        position % self.n_variables() + 1
    }
}

/// Whether a variable has a history set of its earlier values.
fn has_set(variable: usize) -> bool {
    variable.is_multiple_of(10)
}

/// Whether a variable stays below the next one.
fn is_bounded(size: Size, variable: usize) -> bool {
    variable % 10 == 5 && variable < size.n_variables()
}

/// The text of a module.
pub fn module(name: &str, size: Size) -> String {
    let mut out = format!("---- MODULE {name} ----\nEXTENDS Integers\n");
    let variables = 1..=size.n_variables();
    let numbers = variables.clone().map(|v| format!("x{v}"));
    let sets = variables.clone().filter(|v| has_set(*v)).map(|v| format!("s{v}"));
    let names: Vec<String> = numbers.chain(sets).collect();
    let _ = writeln!(out, "CONSTANT F\nVARIABLES {}\nvars == <<{0}>>", names.join(", "));
    out.push_str(&lemmas(size));
    let initial = names.iter().map(|name| {
        let value = if name.starts_with('x') { "0" } else { "{}" };
        format!("  /\\ {name} = {value}\n")
    });
    let _ = write!(out, "Init ==\n{}", initial.collect::<String>());
    for position in 0..size.actions {
        out.push_str(&action(size, position, &names));
    }
    let next = (1..=size.actions).map(|action| format!("  \\/ A{action}\n"));
    let _ = write!(out, "Next ==\n{}Spec == Init /\\ [][Next]_vars\n", next.collect::<String>());
    let per_theorem = size.conjuncts.div_ceil(size.theorems.max(1)).max(1);
    let conjuncts: Vec<usize> = (0..size.conjuncts).collect();
    for (theorem, positions) in conjuncts.chunks(per_theorem).enumerate() {
        let positions = positions.iter().map(|position| format!("  /\\ {}\n", conjunct(size, *position)));
        let number = theorem + 1;
        let _ = write!(
            out,
            "Inv{number} ==\n{}THEOREM Invariance{number} == Spec => []Inv{number}\n",
            positions.collect::<String>()
        );
    }
    out.push_str("====\n");
    out
}

fn action(size: Size, position: usize, names: &[String]) -> String {
    let variable = size.variable(position);
    let mut out = format!("A{} ==\n", position + 1);
    if is_bounded(size, variable) {
        let _ = writeln!(out, "  /\\ x{variable} < x{}", variable + 1);
    }
    let _ = writeln!(out, "  /\\ x{variable}' = x{variable} + 1");
    if has_set(variable) {
        let _ = writeln!(out, "  /\\ s{variable}' = s{variable} \\cup {{x{variable}}}");
    }
    let is_changed = |name: &str| name[1..].parse() == Ok(variable);
    let kept: Vec<&str> = names.iter().map(String::as_str).filter(|name| !is_changed(name)).collect();
    let _ = writeln!(out, "  /\\ UNCHANGED <<{}>>", kept.join(", "));
    out
}

/// Builds a conjunct: a bound on a history set, an order between adjacent variables, or a lower bound. The
/// constant differs each time the same variable recurs.
fn conjunct(size: Size, position: usize) -> String {
    let variable = size.variable(position);
    let round = position / size.n_variables();
    if has_set(variable) {
        format!("\\A m \\in s{variable} : m <= x{variable} + {round}")
    } else if is_bounded(size, variable) {
        format!("x{variable} <= x{} + {round}", variable + 1)
    } else {
        format!("x{variable} >= 0 - {round}")
    }
}

fn lemmas(size: Size) -> String {
    let mut out = String::new();
    if size.lemmas > 0 {
        out.push_str("ASSUME Start == F \\in Nat /\\ F > 0\n");
    }
    for lemma in 1..=size.lemmas {
        let _ = writeln!(out, "LEMMA L{lemma} == F + {lemma} > {lemma}");
    }
    out
}
