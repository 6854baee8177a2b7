//! The cache key of a query: a hash of exactly the inputs that the solver's result may depend on.
//!
//! Invariant: two verification conditions have the same canonical serialization if and only if the solver
//! receives the same input up to renaming. Sorts, symbols and variables are therefore numbered in order of
//! first occurrence, and unused declarations are omitted. Each node is written with a tag and its number of
//! children, which makes the serialization unambiguous.
//!
//! The key also covers the stages (the solver calls planned for the condition) with their budgets, the
//! schedule of these calls, the seed, the solver build and the sources of the encoding. It excludes the time
//! and memory limits, which only decide whether there is a result to cache.

use std::collections::BTreeMap;
use std::env::consts::{ARCH, OS};
use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};
use vcgen::vc::{ArithOp, Quant, Stage, SymbolId, Term, VarId, Vc, VcSort, VcSortId};

use crate::z3::{LINKED, z3_version};

/// A hash of the sources that translate verification conditions to Z3 terms.
pub const ENCODING: &str = env!("PAXPROVE_ENCODING");

/// The version of the schedule of solver calls in `discharge/tactics.rs`, on which costs depend.
const SCHEDULE: &str = "schedule 3";

/// The cache key of a query: 32 bytes, written as 64 hexadecimal digits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct Key([u8; 32]);

impl Key {
    /// The key of a verification condition and its stages, for the linked solver and the given seed.
    pub fn of(vc: &Vc, seed: u32) -> Self {
        Self::with_budget(vc, seed, u32::MAX)
    }

    /// The same if no solver call gets more than `max_budget`.
    pub(crate) fn with_budget(vc: &Vc, seed: u32, max_budget: u32) -> Self {
        let mut hasher = blake3::Hasher::new();
        for part in [&solver_build(), ENCODING, SCHEDULE] {
            hasher.update(&length(part.len()));
            hasher.update(part.as_bytes());
        }
        hasher.update(&seed.to_le_bytes());
        hasher.update(&max_budget.to_le_bytes());
        let mut text = CanonicalWriter::new(vc);
        text.condition();
        text.stages();
        hasher.update(&text.bytes);
        Self(*hasher.finalize().as_bytes())
    }

    /// The key of one solver call that asserts all hypotheses of a condition, whatever its budget. It is valid
    /// within one process.
    pub(crate) fn of_call(vc: &Vc, stage: &Stage, seed: u32) -> Self {
        let mut text = CanonicalWriter::new(vc);
        text.bytes.extend(seed.to_le_bytes());
        text.bytes.extend([u8::from(stage.mbqi), u8::from(stage.depth.is_some()), stage.depth.unwrap_or(0)]);
        text.count(b'C', vc.hypotheses.len());
        vc.hypotheses.iter().map(|it| &it.formula).chain(&vc.goal).for_each(|formula| text.term(formula));
        Self(*blake3::hash(&text.bytes).as_bytes())
    }

    /// The bytes.
    pub fn bytes(&self) -> &[u8; 32] {
        &self.0
    }
}

/// Identifies the solver build: costs and results are reproducible only for one build on one platform.
pub fn solver_build() -> String {
    format!("Z3 {} ({LINKED}, {ARCH}-{OS})", z3_version())
}

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&blake3::Hash::from_bytes(self.0).to_hex())
    }
}

impl From<Key> for String {
    fn from(key: Key) -> Self {
        key.to_string()
    }
}

impl FromStr for Key {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        // Accept only the canonical spelling, because a key is also a file name.
        let hash = blake3::Hash::from_hex(text).map_err(|error| format!("not a key: {error}"))?;
        let key = Self(*hash.as_bytes());
        if key.to_string() == text {
            Ok(key)
        } else {
            Err("not a key: hexadecimal digits must be lower case".to_owned())
        }
    }
}

impl TryFrom<String> for Key {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        text.parse()
    }
}

type Numbers<I> = BTreeMap<I, u32>;

/// Writes the canonical serialization. Every method writes a tag first.
struct CanonicalWriter<'a> {
    vc: &'a Vc,
    bytes: Vec<u8>,
    sorts: Numbers<VcSortId>,
    symbols: Numbers<SymbolId>,
    /// Bound variables, innermost last.
    scope: Vec<VarId>,
}

impl<'a> CanonicalWriter<'a> {
    fn new(vc: &'a Vc) -> Self {
        Self { vc, bytes: Vec::new(), sorts: Numbers::new(), symbols: Numbers::new(), scope: Vec::new() }
    }

    fn condition(&mut self) {
        self.count(b'C', self.vc.hypotheses.len());
        for hypothesis in &self.vc.hypotheses {
            self.bytes.extend([hypothesis.tier, u8::from(hypothesis.is_close())]);
            self.term(&hypothesis.formula);
        }
        match &self.vc.goal {
            Some(goal) => {
                self.bytes.push(b'G');
                self.term(goal);
            }
            None => self.bytes.push(b'-'),
        }
    }

    fn stages(&mut self) {
        self.count(b'S', self.vc.stages.len());
        for Stage { tier, rlimit, mbqi, is_close, depth } in &self.vc.stages {
            self.bytes.push(*tier);
            self.bytes.extend(rlimit.to_le_bytes());
            self.bytes.extend([u8::from(*mbqi), u8::from(*is_close)]);
            // Write nothing if there is no depth, so that keys from before this field existed stay valid.
            self.bytes.extend(depth.map(|depth| [b'D', depth]).into_iter().flatten());
        }
    }

    fn count(&mut self, tag: u8, count: usize) {
        self.bytes.push(tag);
        self.bytes.extend(length(count));
    }

    fn sort(&mut self, sort: VcSort) {
        match sort {
            VcSort::Bool => self.bytes.push(b'b'),
            VcSort::Int => self.bytes.push(b'i'),
            VcSort::Uninterpreted(id) => {
                let next = number(self.sorts.len());
                let number = *self.sorts.entry(id).or_insert(next);
                self.bytes.push(b'u');
                self.bytes.extend(number.to_le_bytes());
            }
        }
    }

    fn symbol(&mut self, id: SymbolId) {
        let next = number(self.symbols.len());
        let known = *self.symbols.entry(id).or_insert(next);
        self.bytes.push(b'f');
        self.bytes.extend(known.to_le_bytes());
        if known == next {
            // First occurrence: also write the argument and result sorts.
            let symbol = &self.vc.symbols[id];
            self.count(b'(', symbol.args.len());
            for sort in &symbol.args {
                self.sort(*sort);
            }
            self.sort(symbol.result);
        }
    }

    fn terms(&mut self, tag: u8, terms: &[Term]) {
        self.count(tag, terms.len());
        for term in terms {
            self.term(term);
        }
    }

    fn pair(&mut self, tag: u8, left: &Term, right: &Term) {
        self.bytes.push(tag);
        self.term(left);
        self.term(right);
    }

    fn term(&mut self, term: &Term) {
        match term {
            Term::Bool(value) => self.bytes.push(if *value { b'T' } else { b'F' }),
            Term::Int(value) => {
                self.bytes.push(b'#');
                self.bytes.extend(value.to_le_bytes());
            }
            Term::Var(id) => match self.scope.iter().rposition(|bound| bound == id) {
                Some(level) => self.count(b'v', level),
                // An unbound variable: the solver rejects the condition, whatever the variable's name.
                None => self.count(b'?', lang::ids::Id::index(*id)),
            },
            Term::App(symbol, args) => {
                self.symbol(*symbol);
                self.terms(b'a', args);
            }
            Term::Not(inner) => {
                self.bytes.push(b'!');
                self.term(inner);
            }
            Term::And(parts) => self.terms(b'&', parts),
            Term::Or(parts) => self.terms(b'|', parts),
            Term::Implies(left, right) => self.pair(b'>', left, right),
            Term::Eq(left, right) => self.pair(b'=', left, right),
            Term::Distinct(parts) => self.terms(b'd', parts),
            Term::Ite(condition, then, otherwise) => {
                self.bytes.push(b'c');
                self.term(condition);
                self.term(then);
                self.term(otherwise);
            }
            Term::Arith(op, left, right) => {
                let tag = match op {
                    ArithOp::Add => b'+',
                    ArithOp::Sub => b'-',
                    ArithOp::Mul => b'*',
                    ArithOp::Div => b'/',
                    ArithOp::Mod => b'%',
                };
                self.pair(tag, left, right);
            }
            Term::Lt(left, right) => self.pair(b'<', left, right),
            Term::Le(left, right) => self.pair(b'l', left, right),
            Term::Quant(quant) => self.quant(quant),
        }
    }

    fn quant(&mut self, quant: &Quant) {
        let Quant { forall, vars, triggers, body, name: _ } = quant;
        self.count(if *forall { b'A' } else { b'E' }, vars.len());
        let outer = self.scope.len();
        for (id, sort) in vars {
            self.sort(*sort);
            self.scope.push(*id);
        }
        self.count(b't', triggers.len());
        for trigger in triggers {
            self.terms(b'p', trigger);
        }
        self.term(body);
        self.scope.truncate(outer);
    }
}

fn length(count: usize) -> [u8; 8] {
    (count as u64).to_le_bytes()
}

fn number(count: usize) -> u32 {
    u32::try_from(count).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;
    use lang::ids::IdVec;
    use vcgen::vc::{LabeledHypothesis, Symbol};

    /// `\A x \in Int : p(x)` with the given name for `p`, and optionally an unused symbol.
    fn condition(name: &str, has_more: bool) -> Vc {
        let mut symbols = IdVec::new();
        if has_more {
            symbols.push(Symbol::new("unused".to_owned(), Vec::new(), VcSort::Int));
        }
        let p = symbols.push(Symbol::new(name.to_owned(), vec![VcSort::Int], VcSort::Bool));
        let x: VarId = lang::ids::Id::from_index(usize::from(has_more));
        let applied = Term::App(p, vec![Term::Var(x)]);
        let body = Quant {
            forall: true,
            vars: vec![(x, VcSort::Int)],
            triggers: vec![vec![applied.clone()]],
            body: applied,
            name: format!("about {name}"),
        };
        let formula = Term::Quant(Box::new(body));
        Vc {
            symbols,
            hypotheses: vec![LabeledHypothesis {
                label: format!("label {name}"),
                tier: 0,
                origin: vcgen::vc::Origin::Axiom,
                relevance: vcgen::vc::Relevance::Unrelated,
                formula,
            }],
            stages: vec![Stage { tier: 0, rlimit: 10, mbqi: false, is_close: false, depth: None }],
            ..Vc::default()
        }
    }

    #[test]
    fn names_and_unused_symbols_do_not_change_the_key() {
        assert_eq!(Key::of(&condition("p", false), 0), Key::of(&condition("q", true), 0));
    }

    #[test]
    fn every_other_change_changes_the_key() {
        let usual = condition("p", false);
        let key = Key::of(&usual, 0);
        assert_ne!(Key::of(&usual, 1), key);
        let changes: [fn(&mut Vc); 11] = [
            |vc| vc.stages[0].rlimit = 11,
            |vc| vc.stages[0].mbqi = true,
            |vc| vc.stages[0].tier = 1,
            |vc| vc.stages[0].is_close = true,
            |vc| vc.stages[0].depth = Some(1),
            |vc| vc.hypotheses[0].tier = 1,
            |vc| vc.hypotheses[0].relevance = vcgen::vc::Relevance::Close,
            |vc| vc.goal = Some(Term::Bool(false)),
            |vc| vc.symbols[lang::ids::Id::from_index(0)].result = VcSort::Int,
            |vc| {
                let Term::Quant(quant) = &mut vc.hypotheses[0].formula else { unreachable!() };
                quant.triggers.clear();
            },
            |vc| {
                let Term::Quant(quant) = &mut vc.hypotheses[0].formula else { unreachable!() };
                quant.forall = false;
            },
        ];
        for (position, change) in changes.into_iter().enumerate() {
            let mut other = usual.clone();
            change(&mut other);
            assert_ne!(Key::of(&other, 0), key, "change {position}");
        }
    }

    #[test]
    fn a_key_is_read_back_and_has_one_spelling() {
        let key = Key::of(&condition("p", false), 0);
        assert_eq!(key.to_string().parse(), Ok(key));
        assert!(key.to_string().to_uppercase().parse::<Key>().is_err());
        assert!("12".parse::<Key>().is_err());
    }
}
