//! Tests of implicit assumptions, which paxprove adds about constants when a proof needs them: consistency
//! with the module, `--strict`, pasting them into the module, and each output format. Also covers ignored
//! conjuncts of assumptions, and axioms that force a set to be empty.
#![allow(clippy::unwrap_used, reason = "test helpers fail by panicking")]

use std::path::{Path, PathBuf};

use crate::program::{folder, run};

/// Writes a module; `body` begins with the names of the modules that it extends.
fn write_module(folder: &Path, name: &str, body: &str) -> PathBuf {
    let file = folder.join(name).with_extension("tla");
    std::fs::write(&file, format!("---- MODULE {name} ----\nEXTENDS {body}\n====\n")).unwrap();
    file
}

fn prove(folder: &Path, body: &str, options: &[&str]) -> (i32, String) {
    let file = write_module(folder, "Example", body);
    run(&[&[file.to_str().unwrap()], options].concat())
}

#[track_caller]
fn assert_outcome(folder: &Path, body: &str, options: &[&str], code: i32, excerpt: &str) {
    let (actual_code, text) = prove(folder, body, options);
    assert!(
        actual_code == code && text.contains(excerpt),
        "expected {code} and `{excerpt}` for\n{body}\n{actual_code}: {text}"
    );
}

const NO_SEARCH: &[&str] = &["--search", "0"];
const STRICT: &[&str] = &["--search", "0", "--strict"];

/// A theorem that needs `IsFiniteSet(Name)`.
fn finiteness_module(assumption: &str) -> String {
    format!(
        r"Integers, FiniteSets, Sequences
CONSTANT Name, Other, f
{assumption}
VARIABLE free
Spec == free = Name /\ [][\E n \in free : free' = free \ {{n}}]_free
THEOREM Counted == Spec => [](IsFiniteSet(free) /\ Cardinality(free) >= 0)"
    )
}

#[test]
fn finiteness_is_not_assumed_of_a_set_that_may_have_to_be_infinite() {
    let folder = folder("finiteness");
    for assumption in [
        r"ASSUME Name = STRING",
        r"ASSUME STRING \subseteq Name",
        r"ASSUME Other = STRING /\ Other \subseteq Name",
        r#"ASSUME Name \cup {"a"} = STRING"#,
        r"ASSUME Name \in {STRING}",
        r"ASSUME ~IsFiniteSet(Other) /\ Other \subseteq Name",
        r"ASSUME Nat \subseteq Name /\ Cardinality(Name) >= 0",
        r"ASSUME Name = Seq({1}) /\ Cardinality(Name) >= 0",
        "ASSUME f \\in [Nat -> Name]\nASSUME \\A i, j \\in Nat : f[i] = f[j] => i = j",
        r"ASSUME Name = STRING \cup {1}",
    ] {
        let (code, text) = prove(&folder, &finiteness_module(assumption), NO_SEARCH);
        assert!(code == 3 && !text.contains("note: added `ASSUME IsFiniteSet(Name)"), "{assumption}\n{text}");
    }
    assert_outcome(
        &folder,
        &finiteness_module("ASSUME Name = STRING"),
        NO_SEARCH,
        3,
        "may contradict the module",
    );
    let premise = finiteness_module("").replace("Spec == ", r"Spec == Name = STRING /\ ");
    assert_ne!(prove(&folder, &premise, NO_SEARCH).0, 0);
    for assumption in [
        "",
        r"ASSUME Name \subseteq STRING",
        r"ASSUME f \in [Name -> Nat] /\ Cardinality(Name) > 100",
        "ASSUME Other \\subseteq SUBSET Name\nASSUME \\A a, b \\in Other : a \\cap b # {}",
    ] {
        assert_outcome(
            &folder,
            &finiteness_module(assumption),
            NO_SEARCH,
            0,
            "added `ASSUME IsFiniteSet(Name)` for `Counted`",
        );
    }
}

#[test]
fn a_value_outside_a_set_is_not_assumed_to_be_a_number() {
    let folder = folder("choice");
    let module = |none: &str, invariant: &str| {
        format!("Integers\n{none}\nVARIABLE x\nTHEOREM x = None /\\ [][x' \\in Nat]_x => []({invariant})")
    };
    for none in [r"None == CHOOSE v : v \notin Nat", "CONSTANT None\nASSUME None \\notin Nat"] {
        assert_outcome(&folder, &module(none, "x # None => x >= 0"), STRICT, 0, "PROVED: 1 theorem");
        assert_ne!(prove(&folder, &module(none, r"x \in Int"), &[]).0, 0);
    }
}

#[test]
fn a_sort_is_not_assumed_if_it_may_contradict_an_assumption() {
    let folder = folder("sort");
    let module =
        |assumption: &str| format!("Integers\nCONSTANT N, M\nASSUME {assumption}\nTHEOREM T == N + 0 = N");
    assert_outcome(&folder, &module(r"N \notin Int \cup {0.5}"), NO_SEARCH, 3, "may contradict the module");
    assert_outcome(&folder, &module(r"M \notin Int \cup STRING"), NO_SEARCH, 0, r"added `ASSUME N \in Int`");
    assert_outcome(&folder, &module(r"N \notin Int"), NO_SEARCH, 7, r"added `ASSUME N \in Int`");
}

#[test]
fn sorts_that_assumptions_and_extended_modules_need_are_listed() {
    let folder = folder("indirect");
    let module = "Integers\nCONSTANT N, P\nASSUME P \\in Nat\nASSUME N \\in Int => P = 1\n\
                  THEOREM Uses == P = 1\nTHEOREM Free == 1 = 1";
    assert_outcome(&folder, module, NO_SEARCH, 0, "added `ASSUME N \\in Int` for `Uses`\n");
    assert_outcome(&folder, module, STRICT, 3, "1 of 2 theorems proved");
    write_module(&folder, "Base", "Integers\nCONSTANT N\nTHEOREM Inner == N + 0 = N");
    assert_outcome(&folder, "Base\nTHEOREM 1 = 1", NO_SEARCH, 0, r"added `ASSUME N \in Int` for `Inner`");
}

/// Asserts that a module needs implicit assumptions, and that it is proved with `--strict` once the reported
/// assumptions are pasted into it.
#[track_caller]
fn expect_pasting_works(folder: &Path, body: &str) {
    let json = |options: &[&str]| {
        let (code, text) = prove(folder, body, &[options, &["--format", "json"]].concat());
        (code, serde_json::from_str::<serde_json::Value>(&text).unwrap()["modules"][0].clone())
    };
    let ((lenient_code, lenient), (strict_code, strict)) = (json(NO_SEARCH), json(STRICT));
    assert_eq!((lenient_code, strict_code), (0, 3), "{body}");
    assert!(strict["assumed_sorts"].is_null(), "{body}");
    assert_eq!(strict["missing_assumptions"], lenient["assumed_sorts"], "{body}");
    let missing = strict["missing_assumptions"].as_array().unwrap().iter();
    let lines: Vec<String> =
        missing.map(|it| format!("ASSUME {}", it["statement"].as_str().unwrap())).collect();
    let pasted = body.replacen("\nVARIABLE", &format!("\n{}\nVARIABLE", lines.join("\n")), 1);
    for options in [STRICT, NO_SEARCH] {
        let (code, text) = prove(folder, &pasted, options);
        assert!(code == 0 && !text.contains("added") && !text.contains("warning"), "{pasted}\n{text}");
    }
}

#[test]
fn pasted_assumptions_make_a_strict_proof() {
    let folder = folder("paste");
    for theorem in [
        r"c + 0 = c",
        r"c \/ ~c",
        r"\A e \in c : e + 0 = e",
        r"\A k \in DOMAIN c : c[k] + 0 = c[k]",
        r"\A k \in DOMAIN c : k + 0 = k /\ c[k] = c[k]",
        r"c.a + 0 = c.a",
        r"\A e \in c : e.a + 0 = e.a",
        r"(\A e \in c.s : e.a + 0 = e.a) /\ c.t + 0 = c.t",
        r#"<<1, "b">> = c \/ 1 = 1"#,
        r"<<1, F>> = c \/ 1 = 1",
        r"G(1) + 0 = G(1)",
    ] {
        // The constants occupy the default names of bound variables.
        let declarations = "Integers\nCONSTANT c, F, G(_), x, y, i, x1\nVARIABLE v";
        expect_pasting_works(&folder, &format!("{declarations}\nTHEOREM T == {theorem}"));
    }
    expect_pasting_works(&folder, &finiteness_module(""));
    let naturals = "Naturals\nCONSTANT N\nTHEOREM N + 0 = N";
    assert_outcome(&folder, naturals, STRICT, 3, r"needs `ASSUME N \in Int` (with `EXTENDS Integers`)");
}

#[test]
fn an_operator_that_is_only_used_as_a_formula_needs_no_assumption() {
    let folder = folder("predicate");
    let module = |rest: &str| format!("Integers\nCONSTANT P(_), S, a, b\nQ(x) == P(x)\nVARIABLE v\n{rest}");
    for theorem in [
        r"Q(a) \/ ~P(a)",
        r"(P(a) <=> P(b)) /\ P(a) => P(b)",
        r"(IF P(a) THEN P(b) ELSE Q(a)) => \E x \in {a, b} : P(x)",
        r"\A x \in {y \in S : P(y)} : P(CHOOSE y \in S : P(y))",
        r"v = a /\ P(a) /\ [][P(v') /\ v' \in S]_v => []P(v)",
    ] {
        assert_outcome(&folder, &module(&format!("THEOREM {theorem}")), STRICT, 0, "PROVED");
    }
    // Each of these is false if `P` has values such as 1 and 2.
    for theorem in [
        r"P(a) = TRUE \/ P(a) = FALSE",
        r"(P(a) <=> P(b)) => P(a) = P(b)",
        r"Q(a) \/ Q(a) = FALSE",
        r"P(a) \/ (/\ P(a)) = FALSE",
        r"P(a) \/ (IF a = b THEN P(a) ELSE P(a)) = FALSE",
        r"P(a) \/ \A t \in {P(a)} : t = FALSE",
        r"P(a) \/ {P(x) : x \in {a}} = {FALSE}",
        r"P(a) \/ LET IsFalse(t) == t = FALSE IN IsFalse(P(a))",
    ] {
        assert_outcome(&folder, &module(&format!("THEOREM {theorem}")), STRICT, 3, "NOT PROVED");
    }
    expect_pasting_works(&folder, &module(r"THEOREM T == Q(a) \/ Q(a) = FALSE"));

    write_module(&folder, "Base", "Integers\nCONSTANT P(_)\nTHEOREM Two == P(1) \\/ P(1) = FALSE");
    let instance = "Integers\nCONSTANT R(_)\nB == INSTANCE Base WITH P <- R\nTHEOREM R(1) \\/ ~R(1)";
    assert_outcome(&folder, instance, STRICT, 0, "PROVED");
    assert_outcome(&folder, &format!("{instance}\nTHEOREM B!Two"), STRICT, 3, r"R(x1) \in BOOLEAN");
}

#[test]
fn an_operator_with_a_stated_domain_is_a_number_only_there() {
    let folder = folder("domain");
    let module = |theorem: &str| {
        format!("Integers\nCONSTANT F(_), S, c\nASSUME \\A x \\in S : F(x) \\in Nat\nTHEOREM {theorem}")
    };
    assert_outcome(&folder, &module(r"c \in S => F(c) + 1 > F(c)"), STRICT, 0, "PROVED");
    let outside = module("F(c) + 1 > F(c)");
    assert_outcome(&folder, &outside, STRICT, 3, "cannot show that `F(c)` is defined");
    assert_outcome(&folder, &outside, STRICT, 3, r"needs `ASSUME \A x1 : F(x1) \in Int`");
    assert_outcome(&folder, &outside, NO_SEARCH, 0, r"added `ASSUME \A x1 : F(x1) \in Int`");

    // Nor is a constant a number because it equals such a value.
    let derived = module("d + 0 = d").replace("S, c", "S, c, d\nASSUME d = F(c)");
    assert_outcome(&folder, &derived, STRICT, 3, "NOT PROVED");
}

#[test]
fn strict_adds_no_assumptions_from_a_configuration() {
    let folder = folder("configured");
    let config = "SPECIFICATION Spec\nINVARIANT Free\nCONSTANTS Nil = Nil Server = {s1, s2}\n";
    std::fs::write(folder.join("Example.cfg"), config).unwrap();
    let module = r"Naturals
CONSTANTS Nil, Server
VARIABLE owner
Spec == owner = Nil /\ [][\E s \in Server : owner' = IF owner = Nil THEN s ELSE Nil]_owner
Free == owner \in Server => owner # Nil";
    expect_pasting_works(&folder, module);
    // A cached proof that uses the assumption must not be reused by a strict run, nor the reverse.
    let cache = folder.join("cache");
    let cached = ["--cache", "rw", "--cache-dir", cache.to_str().unwrap()];
    for _ in 0..2 {
        assert_outcome(&folder, module, &cached, 0, r"with `Nil \notin Server`");
        assert_outcome(
            &folder,
            module,
            &[&cached[..], &["--strict"]].concat(),
            3,
            r"needs `ASSUME Nil \notin Server`",
        );
    }
}

#[test]
fn strict_blocks_only_dependent_theorems_and_is_saved() {
    let folder = folder("saved");
    let module = "Integers\nCONSTANT N, P, F(_)\nASSUME A == P \\in Nat\n\
                  ASSUME B == \\A n \\in Int : F(n) \\in Nat\n\
                  LEMMA Needs == N + 0 = N\nLEMMA Free == P >= 0";
    let saved = folder.join("run");
    let saved = saved.to_str().unwrap();
    assert_outcome(&folder, module, &["--strict", "--save", saved], 3, "Free: proved");
    let (code, text) = run(&["merge", saved]);
    assert!(code == 3 && text.contains(r"`Needs` needs `ASSUME N \in Int`"), "{text}");
    assert_outcome(&folder, module, &["--strict", "--only", "Free"], 0, "PARTIAL");
}

#[test]
fn every_format_shows_added_assumptions() {
    let folder = folder("formats");
    let module = "Integers\nCONSTANT Count\nTHEOREM T == Count + 0 = Count";
    let stated = module.replace("THEOREM", "ASSUME Count \\in Nat\nTHEOREM");
    let shows = |body: &str, options: &[&str]| {
        let (code, text) = prove(&folder, body, options);
        assert_eq!(code, 0, "{text}");
        text.replace(r"\\", r"\").contains(r"Count \in Int")
    };
    for format in ["human", "short", "json", "jsonl", "github", "github-summary", "sarif", "junit"] {
        assert!(shows(module, &["--format", format]), "{format}");
        assert!(!shows(&stated, &["--format", format]), "{format}");
    }
    let quiet = "note: added `ASSUME Count \\in Int` for `T`\nPROVED: 1 theorem for any `Count`; 1 assumption added; the kernel's check was skipped\n";
    assert_eq!(prove(&folder, module, &["-q", "--no-kernel"]), (0, quiet.to_owned()));
    assert_eq!(
        prove(&folder, &stated, &["-q", "--no-kernel"]),
        (0, "PROVED: 1 theorem for any `Count`; the kernel's check was skipped\n".to_owned())
    );
    let (file, page) = (write_module(&folder, "Example", module), folder.join("page.html"));
    assert_eq!(run(&["report", file.to_str().unwrap(), "--html", page.to_str().unwrap()]).0, 0);
    let page = std::fs::read_to_string(page).unwrap();
    assert!(page.contains("1 assumption") && page.contains(r"<code>Count \in Int</code>"));
}

#[test]
fn only_the_unusable_conjuncts_of_an_assumption_are_ignored() {
    let folder = folder("conjuncts");
    let theorem = |bound: u32| format!("VARIABLE x\nTHEOREM x = N /\\ [][x' = x + 1]_x => [](x > {bound})");
    for assumption in [
        "Given == {N, 0.5} # {} /\\ N > 1\nASSUME N \\in Nat /\\ Given",
        r"ASSUME N \in Nat /\ \A k \in 0..1 : N # k /\ {k, 0.5} # {}",
        r"ASSUME N \in Nat /\ N > 1 /\ 1.5 # 2.5",
    ] {
        write_module(&folder, "Base", &format!("Integers\nCONSTANT N\n{assumption}"));
        for head in [format!("Integers\nCONSTANT N\n{assumption}"), "Base".to_owned()] {
            assert_outcome(&folder, &format!("{head}\n{}", theorem(1)), &["--no-kernel"], 0, "a conjunct of");
            assert_outcome(
                &folder,
                &format!("{head}\n{}", theorem(2)),
                &[],
                3,
                "does not refute the theorem",
            );
        }
    }
    // The theorem is true, but only because of the ignored conjunct.
    let needed = "Integers\nCONSTANT N\nASSUME N \\in Nat\nASSUME N > 1 \\/ {N, 0.5} = {}";
    assert_outcome(&folder, &format!("{needed}\n{}", theorem(1)), &[], 3, "is ignored");
    assert_outcome(
        &folder,
        &format!("Integers\nCONSTANT N\nASSUME N \\in Nat\n{}", theorem(1)),
        &[],
        1,
        "REFUTED",
    );
}

#[test]
fn an_axiom_that_makes_a_set_empty_is_vacuous() {
    let folder = folder("empty");
    let module = |axiom: &str| {
        format!(
            r"Integers, FiniteSets
CONSTANT Item, Other
Offer == [price : Nat, item : Item]
Best(S) == {{o \in S : \A p \in S : p.item = o.item => p.price <= o.price}}
AXIOM Given == {axiom}
THEOREM Item \subseteq Item \cup Other"
        )
    };
    for axiom in [
        r"\A S \in SUBSET Offer : \A o \in S : \E b \in Best(S) : b.item = o.item",
        r"\A i \in Item : \E n \in Nat : \A m \in Nat : m <= n",
        r"Other \subseteq Item /\ \A a, b \in Item : a # b",
    ] {
        assert_outcome(&folder, &module(axiom), NO_SEARCH, 7, "`Given` can hold only if `Item` is empty");
    }
    for axiom in [
        r"\A S \in SUBSET Offer : IsFiniteSet(S) => \A o \in S : \E b \in Best(S) : b.item = o.item",
        r"Item = {} /\ \A a, b \in Item : a # b",
        r"\A a \in Item, b \in Other : FALSE",
    ] {
        assert_outcome(&folder, &module(axiom), NO_SEARCH, 0, "PROVED");
    }
}
