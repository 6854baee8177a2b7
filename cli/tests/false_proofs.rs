//! Faults for which the program once exited with 0, and that need a configuration or `--strict`. Each case
//! is a module with a `HOLE`: one filling makes it false, and the other makes it true. The other faults of
//! this kind are in `tests/soundness`.

use std::fs;
use std::path::Path;

use crate::program::{empty_folder, run};

/// The usual lines of a configuration.
pub(crate) const CHECK_INV: &str = "INIT Init\nNEXT Next\nINVARIANT Inv\nCHECK_DEADLOCK FALSE\n";

/// Writes a module into a folder, and returns its path.
fn write_module(folder: &Path, name: &str, body: &str) -> String {
    let file = folder.join(format!("{name}.tla"));
    fs::write(&file, format!("---- MODULE {name} ----\n{body}\n====\n")).expect("a module");
    file.display().to_string()
}

/// Writes the module `M`, and its configuration unless that is empty, into a new directory. Returns the
/// path of the module.
pub(crate) fn write_model(name: &str, body: &str, config: &str) -> String {
    let folder = empty_folder(name);
    if !config.is_empty() {
        fs::write(folder.join("M.cfg"), format!("{config}\n")).expect("a configuration");
    }
    write_module(&folder, "M", body)
}

/// A false claim and its true twin.
struct Case {
    name: &'static str,
    body: &'static str,
    config: &'static str,
    /// The fillings of the hole, in the module and the configuration: the false one, then the true one.
    fillings: [&'static str; 2],
    /// The exit code for the false filling, and an excerpt of its report.
    rejection: (i32, &'static str),
}

/// Proves a module, with one line for each finding.
fn prove(file: &str, options: &[&str]) -> (i32, String) {
    run(&[&[file, "--search", "0", "--no-kernel", "--format", "short", "--allow", "deadlock"][..], options]
        .concat())
}

impl Case {
    fn assert_only_twin_is_proved(&self, options: &[&str]) {
        let [(code, text), (twin_code, twin_text)] = self.fillings.map(|filling| {
            let [body, config] = [self.body, self.config].map(|text| text.replace("HOLE", filling));
            prove(&write_model(self.name, &body, &config), options)
        });
        assert!(code == self.rejection.0 && text.contains(self.rejection.1), "{}: {code}\n{text}", self.name);
        assert_eq!(twin_code, 0, "{}: {twin_text}", self.name);
    }
}

/// Where the fault is in the prover, the model check cannot be completed, so that it does not hide the fault.
const CONFIGURED: [Case; 8] = [
    Case {
        name: "bound-of-another-theorem",
        body: r"EXTENDS Integers
CONSTANT N
VARIABLES step, lane
vars == <<step, lane>>
Work(i) == i > 0 /\ step < 2000000010 /\ lane' = lane /\ step' = IF step = 2000000000 /\ N < 2 THEN HOLE ELSE step + 1
Spec == step = 0 /\ lane \in 1..2000 /\ [][\E i \in 1..N : Work(i)]_vars
Inv == step >= 0
THEOREM \A i \in 2..N : Spec /\ WF_vars(Work(i)) => []Inv",
        config: "SPECIFICATION Spec\nINVARIANT Inv\nCONSTANT N = 1",
        fillings: ["-1", "0"],
        rejection: (3, "error[not-inductive]: `Inv."),
    },
    Case {
        name: "false-axiom",
        body: r"EXTENDS Integers
CONSTANT Top
AXIOM Large == Top \in Nat /\ Top > 300
VARIABLE x
Init == x \in Nat /\ x < 300
Next == x' = x
Inv == x < Top",
        config: "INIT Init\nNEXT Next\nINVARIANT Inv\nCONSTANT Top = HOLE",
        fillings: ["7", "301"],
        rejection: (3, "error[false-fact]: `Large` is false"),
    },
    Case {
        name: "false-assumption-after-one-without-a-value",
        body: r"EXTENDS Integers
CONSTANT Top
ASSUME \A k \in Nat : k * 0 < Top
ASSUME Large == Top > 300
VARIABLE x
Init == x = 0
Next == x < 300 /\ x' = x + 1
Inv == x < Top",
        config: "INIT Init\nNEXT Next\nINVARIANT Inv\nCONSTANT Top = HOLE",
        fillings: ["7", "301"],
        rejection: (3, "error[false-fact]: `Large` is false"),
    },
    Case {
        name: "overlapping-guards",
        body: r"EXTENDS Integers
VARIABLES x, p, q
Best(a, b) == CASE a.rank >= b.rank -> a [] b.rank >= a.rank -> b
Init == x \in Nat /\ p = [rank |-> 0, id |-> 1] /\ q = [rank |-> HOLE, id |-> 2]
Next == UNCHANGED <<x, p, q>>
Inv == Best(p, q) = Best(q, p)",
        config: CHECK_INV,
        fillings: ["0", "1"],
        rejection: (3, "error[not-initial]"),
    },
    Case {
        name: "error-in-a-random-walk",
        body: r"EXTENDS Integers
VARIABLES left, lane, share
Init == left = 40 /\ lane \in 1..6000 /\ share = 0
Next == left > 0 /\ left' = left - 1 /\ lane' = lane /\ share' = 12 \div (left - HOLE)
Inv == left \in 0..40",
        config: CHECK_INV,
        fillings: ["1", "0"],
        rejection: (3, "error[not-evaluated]: division by zero"),
    },
    Case {
        name: "assertion-in-a-constraint",
        body: r"EXTENDS Integers, TLC
VARIABLE x
Init == x = 0
Next == x' = x + 1
Small == HOLE
Inv == x \in Nat",
        config: "INIT Init\nNEXT Next\nINVARIANT Inv\nCONSTRAINT Small",
        fillings: ["Assert(x < 9000000, \"large\")", "x < 9000000"],
        rejection: (3, "error[not-honored]: `Assert` was not checked in all states"),
    },
    Case {
        name: "missing-fair-action",
        body: r"EXTENDS Integers
VARIABLE x
Start == x = 0 /\ x' = 1
Finish == x = 1 /\ x' = 2
Spec == x = 0 /\ [][HOLE]_x /\ WF_x(Start) /\ WF_x(Finish)
Ends == <>(x = 2)",
        config: "SPECIFICATION Spec\nPROPERTY Ends",
        fillings: ["Start", r"Start \/ Finish"],
        rejection: (7, "lacks the fair action `Finish`"),
    },
    Case {
        name: "override-inside-a-library",
        body: r"EXTENDS Integers, SequencesExt
VARIABLE x
Init == x = 0
Next == x' = x
Never(s, t) == FALSE
Always(s, t) == TRUE
Inv == IsStrictPrefix(<<x>>, <<0, 1>>)",
        config: "INIT Init\nNEXT Next\nINVARIANT Inv\nCONSTANT IsPrefix <- HOLE",
        fillings: ["Never", "Always"],
        rejection: (1, "invariant `Inv` is violated"),
    },
];

#[test]
fn a_configured_property_is_proved_only_if_it_holds() {
    for case in &CONFIGURED {
        case.assert_only_twin_is_proved(&[]);
    }
}

const STRICT: [Case; 2] = [
    Case {
        name: "operator-typed-on-the-diagonal",
        body: r"CONSTANT Near(_, _)
ASSUME \A a, b : Near(a, HOLE) \in BOOLEAN
THEOREM Near(3, 4) \in BOOLEAN",
        config: "",
        fillings: ["a", "b"],
        rejection: (3, "error[missing-assumption]"),
    },
    Case {
        name: "tuples-as-keys",
        body: r"CONSTANTS Price, Item
ASSUME Price = [i \in DOMAIN Price |-> Price[i]]
THEOREM HOLE => \A k \in DOMAIN Price : k[1] \in BOOLEAN",
        config: "",
        fillings: [r"(\A t \in Item : <<FALSE, t>> \in DOMAIN Price)", r"Price \in [BOOLEAN \X Item -> {1}]"],
        rejection: (3, "error[missing-assumption]"),
    },
];

#[test]
fn a_sort_needs_evidence() {
    for case in &STRICT {
        case.assert_only_twin_is_proved(&["--strict"]);
    }
}

/// The modules that the tests of the resolver use.
const LIBRARY: [(&str, &str); 6] = [
    ("Base", "Size == 1\nPossible(A) == ENABLED A"),
    ("Cell", "VARIABLE c\nCanSetAnd(A) == ENABLED (c' = 5 /\\ A)"),
    ("Probe", "LOCAL INSTANCE Base\nVARIABLE c\nCanSet == Possible(c' = 5)"),
    ("Private", "LOCAL INSTANCE Base\nHidden == Size"),
    (
        "Down",
        "EXTENDS Integers\nCONSTANT Last\nRECURSIVE End(_)\nFirst == End(1)\n\
         End(n) == IF n =< 0 THEN Last ELSE End(n - 1)",
    ),
    (
        "Parity",
        "EXTENDS Integers\nCONSTANT Last\nRECURSIVE Even(_), Odd(_)\nFirst == Even(1)\n\
         Even(n) == IF n = 0 THEN Last ELSE Odd(n - 1)\nOdd(n) == IF n = 0 THEN Last ELSE Even(n - 1)",
    ),
];

/// Returns the exit code for `invariant`, in a module that has the variable `x` and then these definitions.
fn exit_code(name: &str, [extended, definitions, binding]: [&str; 3], invariant: &str) -> i32 {
    let body = format!(
        "EXTENDS {extended}\nVARIABLE x\nInit == x = 0\nNext == x' = x\n{definitions}\nInv == {invariant}"
    );
    let file = write_model(name, &body, &format!("{CHECK_INV}{binding}"));
    for (module, body) in LIBRARY {
        write_module(Path::new(&file).parent().expect("a folder"), module, body);
    }
    prove(&file, &[]).0
}

/// Under `ENABLED`, the next value of `c` is independent of that of `x`, although `x` is substituted for it.
#[test]
fn enabled_does_not_confuse_a_variable_with_its_substitute() {
    let nested = "---- MODULE Inner ----\nVARIABLE c\nCanSet == ENABLED (x' = 6 /\\ c' = 5)\n====\n\
                  C == INSTANCE Inner WITH c <- x";
    for (definitions, truth) in
        [("C == INSTANCE Cell WITH c <- x", "C!CanSetAnd(x' = 6)"), (nested, "C!CanSet")]
    {
        let module = ["Integers", definitions, ""];
        assert_eq!(exit_code("capture", module, truth), 0);
        assert_eq!(exit_code("capture", module, &format!("~{truth}")), 3);
    }
}

/// `c' = 5` is enabled, although `0' = 5` is not.
#[test]
fn a_substitution_does_not_enter_the_enabled_of_another_module() {
    let nested = "INSTANCE Base\n---- MODULE Inner ----\nVARIABLE c\nCanSet == Possible(c' = 5)\n====\n\
                  C == INSTANCE Inner WITH c <- 0";
    for definitions in [nested, "C == INSTANCE Probe WITH c <- 0"] {
        let code = exit_code("third-module", ["Integers", definitions, ""], "~C!CanSet");
        assert!(matches!(code, 1 | 3), "{code}");
    }
    assert_eq!(exit_code("third-module", ["Integers", "C == INSTANCE Probe WITH c <- x", ""], "C!CanSet"), 0);
}

#[test]
fn an_override_does_not_reach_the_copy_of_a_named_or_local_instance() {
    let module = ["Integers, Base, Private", "B == INSTANCE Base\nThree == 3", "CONSTANT Size <- Three"];
    for copy in ["B!Size", "Hidden"] {
        assert_eq!(exit_code("copy", module, &format!("{copy} = 3")), 1);
        assert_eq!(exit_code("copy", module, &format!("{copy} = 1 /\\ Size = 3")), 0);
    }
}

#[test]
fn a_forward_use_of_a_recursive_operator_sees_the_parameters_of_its_instance() {
    let module = ["Integers", "D(n) == INSTANCE Down WITH Last <- n", ""];
    assert_eq!(exit_code("forward", module, "D(4)!First = 4"), 0);
    assert_eq!(exit_code("forward", module, "D(4)!First = D(5)!First"), 1);

    // The same holds with mutual recursion.
    let module = ["Integers", "D(n) == INSTANCE Parity WITH Last <- n", ""];
    assert_eq!(exit_code("forward", module, "D(4)!First = 4"), 0);
    assert_eq!(exit_code("forward", module, "D(4)!First = D(5)!First"), 1);
}
