//! Tests that edited algorithms cause no panic, and that their results keep the translator's promises.

use rand::{RngExt as _, SeedableRng as _};
use rand_xoshiro::SplitMix64;

use super::{file, module};
use crate::pluscal::lexer::tokenize;
use crate::pluscal::{Options, Origins, is_current, parse_modules, translate};
use crate::source::Span;

const SEEDS: [&str; 2] = [
    r#"PlusCal options (label)
--fair algorithm A { variables x = <<0, "é">>, y;
  define { D(a) == \A i, j \in a : i = j }
  macro M(v, e) { v[1] := e; await /\ e
                                   /\ x }
  procedure P(n) variable t = 1; { p: if (n > 0) { call P(n - t); return } else return }
  fair+ process (u = 0) variable t \in {1};
  { a:+ either M(x, t + 1) or { call P(t); goto a }; b:- y := 1 || t := 2 }
  process (v \in {1}) { a: while (TRUE) { with (i \in x, j = i) { print j; assert y } } } }"#,
    r"--algorithm B variable x = 0;
  macro M() begin skip end macro;
  procedure P() begin x := 1; return end procedure;
begin
  while x < 3 do
    if x = 0 then call P() elsif x ∈ S then M() else either x := 1 or goto Done end either end if
  end while;
  with i \in {1} do x := i end with
end algorithm",
];

const INSERTS: [&str; 16] = [
    "l:",
    "goto l;",
    "return;",
    "while (x)",
    "{",
    "}",
    "(*",
    "*)",
    "\"",
    "\n",
    "\t",
    "é",
    "====",
    "x := 1;",
    "\n\\* BEGIN TRANSLATION\n",
    "\n\\* END TRANSLATION\n",
];

/// Deletes, replaces or inserts a token.
fn mutate(text: &mut String, random: &mut impl FnMut(usize) -> usize) {
    let tokens = tokenize(file(), text, 0);
    let Some(last_idx) = tokens.len().checked_sub(1) else { return };
    let Span { start, end, .. } = tokens[random(last_idx + 1)].span;
    let other = format!(" {} ", tokens[random(last_idx + 1)].text);
    let (end, new) = match random(4) {
        0 => (end, ""),
        1 => (end, other.as_str()),
        2 => (start, other.as_str()),
        _ => (start, INSERTS[random(INSERTS.len())]),
    };
    text.replace_range(start as usize..end as usize, new);
}

/// Runs every entry point on a text, and returns whether it has a translation.
fn exercise(text: &str) -> bool {
    let options = Options::default();
    let mut is_valid =
        |span: &mut Span| assert!(text.get(span.start as usize..span.end as usize).is_some(), "{text}");
    let (loaded, result) = (parse_modules(file(), text), translate(file(), text, &options));
    loaded
        .value
        .into_iter()
        .flat_map(|module| module.units)
        .for_each(|mut unit| unit.visit_spans_mut(&mut is_valid));
    for diagnostic in loaded.diagnostics.iter().chain(&result.diagnostics) {
        diagnostic
            .secondary
            .iter()
            .chain([&diagnostic.primary])
            .for_each(|label| is_valid(&mut { label.span }));
    }

    assert_eq!(result.value.is_none(), result.has_errors(), "{text}");
    let Some(new) = result.value else { return false };
    assert_eq!(translate(file(), &new, &options).value.as_ref(), Some(&new));
    assert!(is_current(file(), &new, &options).value, "{new}");
    assert!(
        parse_modules(file(), &new).diagnostics.iter().all(|it| it.code.0 != "stale-translation"),
        "{new}"
    );
    Origins::new(file(), &new);
    true
}

#[test]
fn mutated_algorithms() {
    let mut generator = SplitMix64::seed_from_u64(0);
    let mut random = |bound: usize| generator.random_range(0..bound);

    let mut n_translated = 0;
    for round in 0..1000 {
        let mut algorithm = SEEDS[round % SEEDS.len()].to_owned();
        (0..=random(2)).for_each(|_| mutate(&mut algorithm, &mut random));
        n_translated += usize::from(exercise(&module(&algorithm)));
    }
    assert!((20..900).contains(&n_translated), "{n_translated}");
}

#[test]
fn truncated_algorithms() {
    for seed in SEEDS {
        assert!(exercise(&module(seed)));
        for (end, _) in seed.char_indices() {
            assert!(!exercise(&module(&seed[..end])));
        }
    }
}
