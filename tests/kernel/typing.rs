//! The kernel's simplification with types, on random updates against the evaluator.

use tests::kernel::{example, proved, usual_pool};
use tests::random_specs::Random;
use tests::untyped::Untyped;

use super::long_run;

#[test]
fn random_updates_that_are_proved_are_true() {
    let (n_claims, mut n_proved, mut n_false) = (long_run().unwrap_or(150), 0, 0);
    for seed in 0..n_claims {
        let mut generator = Generator { random: Random::new(seed), places: Vec::new() };
        let of = generator.any_type(3);
        generator.add_places("x".to_owned(), &of);
        let claim = generator.claim(&of);
        let values: Vec<String> = (0..6).map(|_| generator.value(&of)).collect();

        let module = |theorem: String| {
            example(&format!("---- MODULE Example ----\nEXTENDS Integers, Sequences\n{theorem}\n====\n"))
        };
        let general = format!(
            r"CONSTANTS x, k, j THEOREM Goal == x \in {} /\ k \in 1..2 /\ j \in 0..2 => {claim}",
            of.set()
        );
        let special = module(format!(
            r"THEOREM Goal == \A x \in {{{}}}, k \in 1..2, j \in 0..2 : {claim}",
            values.join(", ")
        ));

        let is_false = Untyped::new(&special.problem.ast, &special.problem.library)
            .find_counterexample("Goal", 4, 1, seed)
            .refutation
            .is_some();
        let is_proved = proved(&module(general.clone()).problem, &usual_pool()).contains("Goal");
        assert!(!(is_proved && is_false), "seed {seed}: {general}");
        (n_proved, n_false) = (n_proved + u64::from(is_proved), n_false + u64::from(is_false));
    }
    assert!(n_proved.min(n_false) > n_claims / 6, "{n_proved} claims are proved, and {n_false} are false");
}

#[derive(Clone, PartialEq)]
enum Type {
    /// The integers from this one on.
    From(usize),
    Option(Box<Type>),
    Function(Box<Type>),
    Sequence(Box<Type>),
    Set(Box<Type>),
    Record(Box<Type>, Box<Type>),
    Tagged(Box<Type>, Box<Type>),
}

impl Type {
    fn set(&self) -> String {
        match self {
            Self::From(least) => ["Nat", r"(Nat \ {0})"][*least].to_owned(),
            Self::Option(of) => format!(r#"({} \cup {{"none"}})"#, of.set()),
            Self::Function(of) => format!("[1..2 -> {}]", of.set()),
            Self::Sequence(of) => format!("Seq({})", of.set()),
            Self::Set(of) => format!("(SUBSET {})", of.set()),
            Self::Record(a, b) => format!("[a : {}, b : {}]", a.set(), b.set()),
            Self::Tagged(a, b) => {
                format!(r#"([t : {{"p"}}, a : {}] \cup [t : {{"q"}}, a : {}])"#, a.set(), b.set())
            }
        }
    }
}

/// Generates expressions that nearly have their types.
struct Generator {
    random: Random,
    /// The components of `x`, each with its type and the guard under which it has that.
    places: Vec<(String, Type, String)>,
}

impl Generator {
    fn any_type(&mut self, depth: usize) -> Type {
        let kind = if depth == 0 { self.random.below(2) } else { 1 + self.random.below(7) };
        let mut inner = || Box::new(self.any_type(depth - 1));
        match kind {
            0 | 1 => Type::From(kind),
            2 => Type::Option(inner()),
            3 => Type::Function(inner()),
            4 => Type::Sequence(inner()),
            5 => Type::Set(inner()),
            6 => Type::Record(inner(), inner()),
            _ => Type::Tagged(inner(), inner()),
        }
    }

    fn add_places(&mut self, text: String, of: &Type) {
        let mut pending = vec![(text, of, "TRUE".to_owned())];
        while let Some((text, of, guard)) = pending.pop() {
            let parts: Vec<(&str, &Type, String)> = match of {
                Type::From(_) | Type::Set(_) => Vec::new(),
                Type::Option(of) => vec![("", of, format!(r#"{text} # "none""#))],
                Type::Function(of) => {
                    vec![("[k]", of, "TRUE".to_owned()), ("[j]", of, r"j \in 1..2".to_owned())]
                }
                Type::Sequence(of) => {
                    vec![("[1]", of, format!("{text} # <<>>")), ("[k]", of, format!(r"k \in DOMAIN {text}"))]
                }
                Type::Record(a, b) => vec![(".a", a, "TRUE".to_owned()), (".b", b, "TRUE".to_owned())],
                Type::Tagged(a, b) => {
                    vec![(".a", a, format!(r#"{text}.t = "p""#)), (".a", b, format!(r#"{text}.t # "p""#))]
                }
            };
            pending.extend(
                parts
                    .into_iter()
                    .map(|(key, of, own)| (format!("{text}{key}"), of, format!(r"{guard} /\ {own}"))),
            );
            self.places.push((text, of.clone(), guard));
        }
    }

    /// A component, usually of this type and with its own guard.
    fn place(&mut self, of: Option<&Type>) -> (String, Type, String) {
        let fitting: Vec<_> = self.places.iter().filter(|it| of.is_none_or(|of| it.1 == *of)).collect();
        let (mut place, other) =
            (fitting[self.random.below(fitting.len())].clone(), self.random.below(self.places.len()));
        match self.random.below(12) {
            0 => place.0.clone_from(&self.places[other].0),
            1 | 2 => place.2.clone_from(&self.places[other].2),
            _ => {}
        }
        place
    }

    fn claim(&mut self, of: &Type) -> String {
        let (updated, (place, part, guard)) = (self.update(), self.place(None));
        match self.random.below(4) {
            0 | 1 if matches!(part, Type::Sequence(_)) => {
                let offset = self.random.below(3);
                format!("({guard} => Len({place}) = (Len({updated}{}) + {offset}) - 1)", &place[1..])
            }
            0 => format!("({guard} => {updated}{} = {place})", &place[1..]),
            1 => format!(r"({guard} => {updated}{} \in {})", &place[1..], part.set()),
            _ => format!(r"{updated} \in {}", of.set()),
        }
    }

    fn update(&mut self) -> String {
        let (place, of, guard) = self.place(None);
        let value = self.expression(&of, 2);
        let updated = if place == "x" { value } else { format!("[x EXCEPT !{} = {value}]", &place[1..]) };
        format!("(IF {guard} THEN {updated} ELSE x)")
    }

    fn expression(&mut self, of: &Type, depth: usize) -> String {
        if depth == 0 {
            return self.value(of);
        }
        let ((place, _, guard), other) = (self.place(Some(of)), self.expression(of, depth - 1));
        let derived = match (of, self.random.below(4)) {
            (Type::From(_), 0) => format!("{place} + j"),
            (Type::From(_), 1) => format!("{place} - 1"),
            (Type::Sequence(item), 0) => format!("Append({place}, {})", self.expression(item, depth - 1)),
            (Type::Sequence(_), 1) => format!(r"Tail({place}) \o {other}"),
            (Type::Sequence(_), 2) => format!("SubSeq({place}, k, Len({place}) - j)"),
            (Type::Set(_), 1) => {
                format!(r"IF {place} = {{}} THEN {{}} ELSE {{CHOOSE c{depth} \in {place} : TRUE}}")
            }
            (Type::Set(item), 2) => format!(r"{{c{depth} \in {place} : c{depth} # {}}}", self.value(item)),
            (Type::Set(_), 0) => format!(r"{place} \cup {other}"),
            (Type::Function(value), 0) => {
                format!(r"[i{depth} \in 1..2 |-> {}]", self.expression(value, depth - 1))
            }
            _ => place,
        };
        format!("(IF {guard} THEN {derived} ELSE {other})")
    }

    fn value(&mut self, of: &Type) -> String {
        let n = self.random.below(3);
        let mut list = |of: &Type, n| (0..n).map(|_| self.value(of)).collect::<Vec<_>>().join(", ");
        match of {
            Type::From(least) => (least + n).to_string(),
            Type::Option(_) if n == 0 => r#""none""#.to_owned(),
            Type::Option(of) => list(of, 1),
            Type::Function(of) => format!("<<{}>>", list(of, 2)),
            Type::Sequence(of) => format!("<<{}>>", list(of, n)),
            Type::Set(of) => format!("{{{}}}", list(of, n)),
            Type::Record(a, b) => format!("[a |-> {}, b |-> {}]", list(a, 1), list(b, 1)),
            Type::Tagged(a, _) if n == 0 => format!(r#"[t |-> "p", a |-> {}]"#, list(a, 1)),
            Type::Tagged(_, b) => format!(r#"[t |-> "q", a |-> {}]"#, list(b, 1)),
        }
    }
}
