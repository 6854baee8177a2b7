//! Random modules whose theorems are true if everything has the sort that its use suggests.
//!
//! Constants, variables and formulas are generated with an intended sort. The module states some of these
//! sorts and omits others; [`RandomModule::sorted`] states all of them. A theorem that is false even there is
//! uninteresting. One that is true there but false in the module itself must not be proved.

use std::fmt::Write as _;

use crate::random_specs::Random;

/// The intended sort of a constant, variable or expression.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Ty {
    Number,
    Text,
    Bool,
    /// An element of the constant set `T`.
    Element,
    Set(Box<Ty>),
    Pair(Box<Ty>, Box<Ty>),
    Record(Vec<(&'static str, Ty)>),
    Function(Box<Ty>, Box<Ty>),
    Sequence(Box<Ty>),
    /// The value `None`, which is no integer.
    None,
    /// A value of either sort.
    Either(Box<Ty>, Box<Ty>),
}

/// A module with a theorem `Goal`.
#[derive(Clone, Debug)]
pub struct RandomModule {
    /// The module given to the prover.
    pub text: String,
    /// The same module with the sort of every constant and variable stated.
    pub sorted: String,
    /// The module `Inner` that both instantiate, if they do.
    pub inner: Option<String>,
}

const FIELDS: [&str; 3] = ["k", "v", "w"];

impl Ty {
    /// The TLA+ set of all values of this sort, or, if `small`, a finite subset for evaluation.
    fn all(&self, small: bool) -> String {
        match self {
            Self::Number => if small { "(-1 .. 3)" } else { "Int" }.to_owned(),
            Self::Text => if small { "{\"a\", \"b\", \"c\"}" } else { "STRING" }.to_owned(),
            Self::Bool => "BOOLEAN".to_owned(),
            Self::Element => "T".to_owned(),
            Self::None => "{None}".to_owned(),
            Self::Either(a, b) => format!("({} \\cup {})", a.all(small), b.all(small)),
            Self::Set(of) => format!("(SUBSET {})", of.all(small)),
            Self::Pair(a, b) => format!("({} \\X {})", a.all(small), b.all(small)),
            Self::Record(fields) => {
                let fields: Vec<String> =
                    fields.iter().map(|(name, ty)| format!("{name} : {}", ty.all(small))).collect();
                format!("[{}]", fields.join(", "))
            }
            Self::Function(from, to) => format!("[{} -> {}]", from.all(small), to.all(small)),
            Self::Sequence(of) if small => {
                let of = of.all(small);
                format!("({{<<>>}} \\cup [1 .. 1 -> {of}] \\cup [1 .. 2 -> {of}])")
            }
            Self::Sequence(of) => format!("Seq({})", of.all(small)),
        }
    }
}

/// A name in scope and its sort.
type Name = (String, Ty);

struct Generator {
    random: Random,
    next: usize,
    /// Whether union sorts (`Ty::Either`) are generated.
    has_unions: bool,
}

/// Generates a module with a theorem about constants.
pub fn constant_theorem(seed: u64) -> RandomModule {
    generate_theorem(Generator::new(seed, false))
}

/// Generates a theorem about constants or a system, in which a value may have either of two sorts.
pub fn with_unions(seed: u64) -> RandomModule {
    let generator = Generator::new(seed, true);
    if seed.is_multiple_of(3) { system_module(generator) } else { generate_theorem(generator) }
}

fn generate_theorem(mut generator: Generator) -> RandomModule {
    let names = generator.names(&["c", "d", "e", "f"]);
    let mut head = "EXTENDS Integers, Sequences, FiniteSets\nCONSTANTS T".to_owned();
    for (name, _) in &names {
        let _ = write!(head, ", {name}");
    }
    head.push('\n');
    head.push_str(generator.definitions());
    let mut sorted = head.clone();
    for (name, ty) in &names {
        let _ = writeln!(sorted, "ASSUME {name} \\in {}", ty.all(true));
        if generator.random.chance(4) {
            let _ = writeln!(head, "ASSUME {name} \\in {}", ty.all(false));
        }
    }
    let mut body = String::new();
    if generator.random.chance(3) {
        let assumed = generator.formula(1, &names);
        let _ = writeln!(body, "ASSUME {assumed}");
    }
    // Unused definitions must not affect the result.
    for number in 0..generator.random.below(3) {
        let unused = generator.formula(2, &names);
        let _ = writeln!(body, "Unused{number} == {unused}");
    }
    if generator.random.chance(3) {
        let other = generator.formula(1, &names);
        let _ = writeln!(body, "THEOREM Other == {other} \\/ TRUE");
    }
    let goal = generator.goal(&names);
    let _ = writeln!(body, "THEOREM Goal == {goal}");
    RandomModule { text: module(&head, &body), sorted: module(&sorted, &body), inner: None }
}

/// Generates a transition system with an invariance theorem.
pub fn system(seed: u64) -> RandomModule {
    system_module(Generator::new(seed, false))
}

fn system_module(generator: Generator) -> RandomModule {
    let (_, text, sorted) = generate_system(generator);
    let goal = "THEOREM Goal == Spec => []Inv\n";
    RandomModule { text: module(&text, goal), sorted: module(&sorted, goal), inner: None }
}

/// Generates a module that imports a system's theorem through `INSTANCE`, with substitutions.
pub fn instance(seed: u64) -> RandomModule {
    let (names, text, sorted) = generate_system(Generator::new(seed, false));
    let inner = format!("---- MODULE Inner ----\n{text}THEOREM Goal == Spec => []Inv\n====\n");
    let renamed: Vec<String> = names.iter().map(|(name, _)| format!("own_{name}")).collect();
    let with: Vec<String> =
        names.iter().zip(&renamed).map(|((name, _), renamed)| format!("{name} <- {renamed}")).collect();
    let mut random = Random::new(seed);
    let things = ["U", "{1, \"a\"}", "BOOLEAN", "1 .. 3"][random.below(4)];
    let text = format!(
        "EXTENDS Integers\nCONSTANT U\nVARIABLES {}\nM == INSTANCE Inner WITH T <- {things}, {}\n",
        renamed.join(", "),
        with.join(", ")
    );
    let goal = "THEOREM Goal == Spec => []Inv\n";
    RandomModule {
        text: module(&text, "THEOREM Goal == M!Spec => []M!Inv\n"),
        sorted: module(&sorted, goal),
        inner: Some(inner),
    }
}

/// Generates a system and returns its variables, its text, and its text with all sorts stated.
fn generate_system(mut generator: Generator) -> (Vec<Name>, String, String) {
    let definitions = generator.definitions();
    let names = generator.names(&["x", "y", "z"]);
    let variables: Vec<&str> = names.iter().map(|(name, _)| name.as_str()).collect();
    let variables = variables.join(", ");
    let head = format!(
        "EXTENDS Integers, Sequences, FiniteSets\nCONSTANTS T\nVARIABLES {variables}\n{definitions}vars == <<{variables}>>\nInit ==\n"
    );
    let (mut text, mut sorted) = (head.clone(), head);
    let mut both = |plain: &str, full: &str| {
        text.push_str(plain);
        sorted.push_str(full);
    };
    for (name, ty) in &names {
        let line = match generator.random.below(8) {
            0 => String::new(),
            1 | 2 => format!("  /\\ {name} \\in {}\n", ty.all(false)),
            _ => format!("  /\\ {name} = {}\n", generator.expr(ty, 1, &[])),
        };
        both(&line, &format!("{line}  /\\ {name} \\in {}\n", ty.all(true)));
    }
    both("  /\\ TRUE\n", "  /\\ TRUE\n");
    let n_actions = 1 + generator.random.below(3);
    // Half of the systems give each variable a next value.
    let forgets = generator.random.chance(5);
    for number in 1..=n_actions {
        let head = format!("Step{number} ==\n  /\\ {}\n", generator.formula(1, &names));
        both(&head, &head);
        for (name, ty) in &names {
            let line = match generator.random.below(12) {
                0 if forgets => String::new(),
                0..=4 => format!("  /\\ UNCHANGED {name}\n"),
                5 => format!("  /\\ {name}' \\in {}\n", ty.all(false)),
                _ => format!("  /\\ {name}' = {}\n", generator.expr(ty, 2, &names)),
            };
            both(&line, &format!("{line}  /\\ {name}' \\in {}\n", ty.all(true)));
        }
    }
    let steps: Vec<String> = (1..=n_actions).map(|number| format!("Step{number}")).collect();
    let mut tail = format!("Next == {}\nSpec == Init /\\ [][Next]_vars\n", steps.join(" \\/ "));
    if generator.random.chance(3) {
        let _ = writeln!(tail, "Unused == {}", generator.formula(2, &names));
    }
    let _ = writeln!(tail, "Inv == {}", generator.invariant(&names));
    both(&tail, &tail);
    (names, text, sorted)
}

fn module(head: &str, body: &str) -> String {
    format!("---- MODULE Example ----\n{head}{body}====\n")
}

fn with(scope: &[Name], name: &str, ty: &Ty) -> Vec<Name> {
    scope.iter().cloned().chain([(name.to_owned(), ty.clone())]).collect()
}

impl Generator {
    fn new(seed: u64, has_unions: bool) -> Self {
        Self { random: Random::new(seed), next: 0, has_unions }
    }

    fn definitions(&self) -> &'static str {
        if self.has_unions { "None == CHOOSE v : v \\notin Int\n" } else { "" }
    }

    fn names(&mut self, names: &[&str]) -> Vec<Name> {
        let n = 1 + self.random.below(names.len());
        names.iter().take(n).map(|name| ((*name).to_owned(), self.ty(2))).collect()
    }

    fn fresh(&mut self) -> String {
        self.next += 1;
        format!("m{}", self.next)
    }

    fn ty(&mut self, depth: usize) -> Ty {
        if self.has_unions && depth > 0 && self.random.chance(5) {
            let other = if self.random.chance(4) { Ty::None } else { self.ty(0) };
            return Ty::Either(self.ty(depth - 1).into(), other.into());
        }
        match self.random.below(if depth == 0 { 4 } else { 11 }) {
            0 => Ty::Number,
            1 => Ty::Text,
            2 => Ty::Bool,
            3 => Ty::Element,
            4..=6 => Ty::Set(self.ty(depth - 1).into()),
            7 => Ty::Pair(self.ty(depth - 1).into(), self.ty(depth - 1).into()),
            8 => {
                let n = 1 + self.random.below(2);
                Ty::Record(FIELDS.iter().take(n).map(|name| (*name, self.ty(depth - 1))).collect())
            }
            9 => Ty::Function(self.ty(0).into(), self.ty(depth - 1).into()),
            _ => Ty::Sequence(self.ty(0).into()),
        }
    }

    /// Generates a formula that may well be valid if all names have their sorts.
    fn goal(&mut self, scope: &[Name]) -> String {
        match self.random.below(7) {
            0 | 1 => self.typing(scope),
            2 => self.two_booleans(scope),
            3 => format!("({}) => {}", self.formula(2, scope), self.formula(1, scope)),
            4 => format!("({}) \\/ {}", self.formula(1, scope), self.typing(scope)),
            _ => self.formula(3, scope),
        }
    }

    fn invariant(&mut self, scope: &[Name]) -> String {
        match self.random.below(5) {
            0 | 1 => self.typing(scope),
            2 => self.two_booleans(scope),
            3 => format!("{} /\\ {}", self.typing(scope), self.formula(1, scope)),
            _ => self.formula(2, scope),
        }
    }

    /// Generates a formula stating that a term has its intended sort.
    fn typing(&mut self, scope: &[Name]) -> String {
        let ty = self.pick_sort(scope);
        format!("{} \\in {}", self.expr(&ty, 1, scope), ty.all(false))
    }

    /// Generates a formula that depends on there being only two Boolean values.
    fn two_booleans(&mut self, scope: &[Name]) -> String {
        let (a, b, c) = (self.fresh(), self.fresh(), self.fresh());
        match self.random.below(3) {
            0 => {
                let set = self.expr(&Ty::Set(Ty::Bool.into()), 1, scope);
                format!("\\A {a}, {b}, {c} \\in {set} : {a} = {b} \\/ {b} = {c} \\/ {a} = {c}")
            }
            1 => {
                let truth = self.expr(&Ty::Bool, 1, scope);
                format!("{truth} = TRUE \\/ {truth} = FALSE")
            }
            _ => {
                let set = self.expr(&Ty::Set(Ty::Bool.into()), 1, scope);
                format!("\\A {a} \\in {set} : {a} = TRUE \\/ ~{a}")
            }
        }
    }

    /// Picks the sort of a name in scope or of one of its components.
    fn pick_sort(&mut self, scope: &[Name]) -> Ty {
        let Some((_, ty)) = self.random.pick(scope).cloned() else { return self.ty(1) };
        if self.random.chance(5) {
            return ty;
        }
        match ty {
            Ty::Set(of) | Ty::Sequence(of) | Ty::Function(_, of) | Ty::Pair(_, of) | Ty::Either(of, _) => *of,
            Ty::Record(fields) => self.random.pick(&fields).map_or(Ty::Number, |(_, ty)| ty.clone()),
            Ty::Number | Ty::Text | Ty::Bool | Ty::Element | Ty::None => self.ty(1),
        }
    }

    /// Lists terms of the wanted sort that can be built from the names in scope.
    fn parts(&mut self, wanted: &Ty, scope: &[Name]) -> Vec<String> {
        let mut found = Vec::new();
        for (name, ty) in scope {
            if ty == wanted {
                found.push(name.clone());
            }
            match ty {
                Ty::Pair(a, b) => {
                    found.extend((**a == *wanted).then(|| format!("{name}[1]")));
                    found.extend((**b == *wanted).then(|| format!("{name}[2]")));
                }
                Ty::Record(fields) => {
                    let fitting = fields.iter().filter(|(_, ty)| ty == wanted);
                    found.extend(fitting.map(|(field, _)| format!("{name}.{field}")));
                }
                Ty::Function(from, to) if **to == *wanted => {
                    // The argument is never another application, so that generation terminates.
                    let names: Vec<Name> = scope.iter().filter(|(_, ty)| *ty == **from).cloned().collect();
                    let argument = match self.random.pick(&names) {
                        Some((name, _)) => name.clone(),
                        None => self.expr(from, 0, &[]),
                    };
                    found.push(format!("{name}[{argument}]"));
                }
                // This may be a value of the other sort, which no proof may overlook.
                Ty::Either(a, b) if **a == *wanted || **b == *wanted => found.push(name.clone()),
                Ty::Sequence(of) if **of == *wanted => found.push(format!("Head({name})")),
                Ty::Set(of) if **of == *wanted && self.random.chance(4) => {
                    let x = self.fresh();
                    found.push(format!("(CHOOSE {x} \\in {name} : TRUE)"));
                }
                Ty::Set(_)
                | Ty::Number
                | Ty::Text
                | Ty::Bool
                | Ty::Element
                | Ty::None
                | Ty::Either(..)
                | Ty::Function(..)
                | Ty::Sequence(_) => {}
            }
        }
        found
    }

    fn expr(&mut self, ty: &Ty, depth: usize, scope: &[Name]) -> String {
        let parts = self.parts(ty, scope);
        if let Some(part) = self.random.pick(&parts)
            && self.random.chance(if depth == 0 { 9 } else { 5 })
        {
            return part.clone();
        }
        let less = depth.saturating_sub(1);
        if depth > 0 && self.random.chance(1) {
            let (a, b) = (self.expr(ty, less, scope), self.expr(ty, less, scope));
            return format!("(IF {} THEN {a} ELSE {b})", self.formula(less, scope));
        }
        match ty {
            Ty::Number => match self.random.below(if depth == 0 { 2 } else { 4 }) {
                0 | 1 => self.random.below(3).to_string(),
                2 => format!("({} + {})", self.expr(ty, less, scope), self.expr(ty, less, scope)),
                _ => {
                    let of = self.pick_sort(scope);
                    format!("Cardinality({})", self.expr(&Ty::Set(of.into()), less, scope))
                }
            },
            Ty::Text => format!("\"{}\"", ["a", "b"][self.random.below(2)]),
            Ty::None => "None".to_owned(),
            Ty::Either(a, b) => {
                let side = if self.random.chance(5) { a } else { b };
                self.expr(side, depth, scope)
            }
            Ty::Bool if depth == 0 => ["TRUE", "FALSE"][self.random.below(2)].to_owned(),
            Ty::Bool => format!("({})", self.formula(less, scope)),
            Ty::Element => {
                let x = self.fresh();
                format!("(CHOOSE {x} \\in T : TRUE)")
            }
            Ty::Set(of) => match self.random.below(if depth == 0 { 2 } else { 6 }) {
                0 => format!("{{{}}}", self.expr(of, less, scope)),
                1 => format!("{{{}, {}}}", self.expr(of, less, scope), self.expr(of, less, scope)),
                2 => format!("({} \\cup {})", self.expr(ty, less, scope), self.expr(ty, less, scope)),
                3 => format!("({} \\ {})", self.expr(ty, less, scope), self.expr(ty, less, scope)),
                _ => {
                    let (x, set) = (self.fresh(), self.expr(ty, less, scope));
                    format!("{{{x} \\in {set} : {}}}", self.formula(less, &with(scope, &x, of)))
                }
            },
            Ty::Pair(a, b) => format!("<<{}, {}>>", self.expr(a, less, scope), self.expr(b, less, scope)),
            Ty::Record(fields) => {
                let fields: Vec<String> = fields
                    .iter()
                    .map(|(name, ty)| format!("{name} |-> {}", self.expr(ty, less, scope)))
                    .collect();
                format!("[{}]", fields.join(", "))
            }
            Ty::Function(from, to) => {
                let (x, set) = (self.fresh(), self.expr(&Ty::Set(from.clone()), less, scope));
                format!("[{x} \\in {set} |-> {}]", self.expr(to, less, &with(scope, &x, from)))
            }
            Ty::Sequence(of) => match self.random.below(if depth == 0 { 2 } else { 4 }) {
                0 | 1 => format!("<<{}>>", self.expr(of, less, scope)),
                2 => format!("Append({}, {})", self.expr(ty, less, scope), self.expr(of, less, scope)),
                _ => format!("Tail({})", self.expr(ty, less, scope)),
            },
        }
    }

    fn formula(&mut self, depth: usize, scope: &[Name]) -> String {
        let less = depth.saturating_sub(1);
        match self.random.below(if depth == 0 { 6 } else { 14 }) {
            0 | 1 => {
                let ty = self.pick_sort(scope);
                let relation = if self.random.chance(7) { "=" } else { "#" };
                format!("{} {relation} {}", self.expr(&ty, less, scope), self.expr(&ty, less, scope))
            }
            2 | 3 => {
                let ty = self.pick_sort(scope);
                format!(
                    "{} \\in {}",
                    self.expr(&ty, less, scope),
                    self.expr(&Ty::Set(ty.into()), less, scope)
                )
            }
            4 => {
                let ty = Ty::Number;
                let relation = ["<", "=<"][self.random.below(2)];
                format!("{} {relation} {}", self.expr(&ty, less, scope), self.expr(&ty, less, scope))
            }
            5 => format!("({} = TRUE)", self.expr(&Ty::Bool, less, scope)),
            6 => {
                let ty = Ty::Set(self.pick_sort(scope).into());
                format!("{} \\subseteq {}", self.expr(&ty, less, scope), self.expr(&ty, less, scope))
            }
            7 => format!("~({})", self.formula(less, scope)),
            8 => format!("(({}) /\\ ({}))", self.formula(less, scope), self.formula(less, scope)),
            9 => format!("(({}) \\/ ({}))", self.formula(less, scope), self.formula(less, scope)),
            10 => format!("(({}) => ({}))", self.formula(less, scope), self.formula(less, scope)),
            number => {
                let quantifier = if number == 13 { "\\E" } else { "\\A" };
                let (x, ty) = (self.fresh(), self.pick_sort(scope));
                let inner = with(scope, &x, &ty);
                if self.random.chance(1) {
                    return format!("({quantifier} {x} : {})", self.formula(less, &inner));
                }
                let set = self.expr(&Ty::Set(ty.into()), less, scope);
                format!("({quantifier} {x} \\in {set} : {})", self.formula(less, &inner))
            }
        }
    }
}
