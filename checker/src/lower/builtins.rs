//! Operators of the standard modules that are evaluated natively, as TLC evaluates them in Java.
//!
//! A random choice is a hash of the seed, its location, the bound variables around it and the current state.
//! So it is the same on every thread, and again when a trace is rebuilt.

use lang::source::Span;
use lang::typed::{Arithmetic, Comparison};

use super::{Env, Lowering};
use crate::compile::HASH_BITS;
use crate::heap::Id;
use crate::ir::{Binder, Infinite, Node, NodeId, Op, Primitive as P};
use crate::library::Native;
use crate::report::ErrorKind;
use crate::value::Value;

/// `RandomSubset` builds a set of up to this size; from a larger one it draws elements.
const MAX_BUILT: i64 = 100_000;
/// It then draws this many more than twice as many as it needs.
const SPARE_DRAWS: i64 = 16;

/// Whether a built-in operator has side effects or reads the progress of the search.
pub(super) fn has_effects(name: &str) -> bool {
    matches!(name, "TLC!Print" | "TLC!PrintT" | "TLC!TLCGet" | "TLC!TLCSet" | "TLCExt!TLCGetOrDefault")
        || Native::named(name).is_some_and(Native::is_volatile)
}

pub(super) fn is_random(name: &str) -> bool {
    name == "TLC!RandomElement" || name.starts_with("Randomization!")
}

impl Lowering<'_> {
    /// A built-in operator applied to arguments; `None` if its TLA+ definition is to be used.
    pub(super) fn builtin(&mut self, name: &str, args: &[NodeId], env: &Env, span: Span) -> Option<NodeId> {
        let truth = |this: &mut Self| this.constant(Id::TRUE, span);
        let primitive = match (name, args) {
            ("Sequences!Head", _) => P::Head,
            ("Sequences!Tail", _) => P::Tail,
            ("Sequences!Append", _) => P::Append,
            ("Sequences!\\o", _) => P::Concat,
            ("Sequences!SubSeq", _) => P::SubSeq,
            ("Sequences!Keep", &[sequence, kept]) => {
                let Op::Bind(Binder::Filter, register) = self.graph[kept].op else { return None };
                return Some(self.add(
                    Op::Bind(Binder::Select, register),
                    [sequence, self.graph[kept].args[1]],
                    span,
                ));
            }
            ("SequencesExt!SetToSeq" | "Functions!InOrder", _) => P::SetToSeq,
            ("Bags!BagCardinality", _) => P::BagCardinality,
            ("Functions!Size", _) => P::Cardinality,
            ("FiniteSetsExt!kSubset", _) => P::SubsetsOfSize,
            ("FiniteSetsExt!Max", _) => P::Max,
            ("FiniteSetsExt!Min", _) => P::Min,
            ("IOUtils!atoi", _) => P::ParseInt,
            ("TLCExt!TLCFP", _) => P::Fingerprint,
            ("TLC!@@", _) => P::Merge,
            ("TLC!Permutations", _) => P::Permutations,
            ("TLC!ToString", &[value]) => return Some(self.text_of(value, span)),
            ("TLC!Print" | "TLC!PrintT", _) => return Some(self.print(args, span)),
            ("TLCExt!AssertError", &[_, expression]) => {
                return Some(self.primitive(P::Fails, [expression], span));
            }
            ("TLC!TLCGet" | "TLCExt!TLCGetOrDefault" | "TLC!TLCSet", &[key, ..]) => {
                let key = if let Op::Const(key) = self.graph[key].op { self.heap.text(key) } else { None };
                if name != "TLC!TLCSet" && key.as_deref() == Some("level") {
                    return Some(self.primitive(P::Level { is_primed: false }, [], span));
                }
                self.has_hidden_state |= key.as_deref() != Some("config");
                if name == "TLC!TLCSet" { P::SetRegister } else { P::GetRegister }
            }
            ("TLC!Any", _) => return Some(self.add(Op::Infinite(Infinite::Any), [], span)),
            ("TLC!Assert", &[condition, message]) => {
                let failed = self.primitive(P::AssertionFailed, [message], span);
                let condition = self.add(Op::Not, [condition], span);
                let holds = truth(self);
                return Some(self.add(Op::If, [condition, failed, holds], span));
            }
            ("TLCExt!TLCDefer", &[value]) => return Some(value),
            ("IOUtils!IOEnv", _) if let Some(refusal) = &self.settings.environment_refusal => {
                return Some(self.fail(ErrorKind::Unsupported, refusal, span));
            }
            ("IOUtils!IOEnv", _) => {
                let variables = self.settings.environment.iter();
                let record =
                    Value::record(variables.map(|(name, value)| (name.as_str(), Value::Str(value.clone()))));
                let id = self.heap.import(&record);
                return Some(self.constant(id, span));
            }
            _ if name.starts_with("IOUtils!IO") && name.contains("Exec") => {
                let message =
                    format!("`{}` would run a command, which paxprove never does", &name["IOUtils!".len()..]);
                return Some(self.fail(ErrorKind::Unsupported, &message, span));
            }
            // In an initial predicate or an action, the resolver has replaced it by a quantifier.
            ("Apalache!Guess", &[set]) => {
                let (size, one) = (self.size(set, span), self.int(1, span));
                let is_single = self.add(Op::Equal, [size, one], span);
                let only = self.bind(Binder::Choose, set, span, |this, _| truth(this));
                let message = "`Guess` has no single value here; only `Init` and `Next` may guess, from a set \
                               that is not empty";
                let failure = self.fail(ErrorKind::Unsupported, message, span);
                return Some(self.add(Op::If, [is_single, only, failure], span));
            }
            ("TLC!RandomElement", &[set]) => {
                let random = self.random(env, span);
                return Some(self.draw(set, random, span));
            }
            ("Randomization!RandomSubset", &[count, set]) => {
                return Some(self.random_subset(count, set, env, span));
            }
            ("Randomization!RandomSetOfSubsets", &[count, mean, set]) => {
                let (random, size) = (self.random(env, span), self.primitive(P::Cardinality, [set], span));
                return Some(
                    self.repeat(count, random, span, |this, random| {
                        this.thin(set, [mean, size], random, span)
                    }),
                );
            }
            _ => P::Native(Native::named(name)?),
        };
        self.has_hidden_state |= matches!(primitive, P::Native(native) if native.is_volatile());
        Some(self.primitive(primitive, args, span))
    }

    /// The pseudo-random number of a call.
    fn random(&mut self, env: &Env, span: Span) -> NodeId {
        let seeds = [self.settings.seed.cast_signed(), span.start.into(), span.end.into()];
        let mut inputs = seeds.map(|seed| self.int(seed, span)).to_vec();
        inputs.extend(&env.salt);
        if !env.is_constant {
            inputs.push(self.primitive(P::StateSalt, [], span));
        }
        self.primitive(P::Hash, inputs, span)
    }

    fn random_subset(&mut self, count: NodeId, set: NodeId, env: &Env, span: Span) -> NodeId {
        let random = self.random(env, span);
        let exact = self.primitive(P::RandomSubset, [count, set, random], span);
        // From a set that is more than four times as large, twice as many draws have enough distinct ones.
        let [two, four, margin] = [2, 4, SPARE_DRAWS].map(|number| self.int(number, span));
        let twice = self.primitive(P::Saturating(Arithmetic::Multiply), [count, two], span);
        let n_draws = self.primitive(P::Saturating(Arithmetic::Add), [twice, margin], span);
        let drawn = self.repeat(n_draws, random, span, |this, random| this.draw(set, random, span));
        let drawn = self.primitive(P::RandomSubset, [count, drawn, random], span);

        let limit = [
            self.primitive(P::Saturating(Arithmetic::Multiply), [count, four], span),
            self.int(MAX_BUILT, span),
        ];
        let sizes = [self.size(set, span), self.primitive(P::Saturating(Arithmetic::Add), limit, span)];
        let is_small = self.add(Op::Compare(Comparison::LessEqual), sizes, span);
        self.add(Op::If, [is_small, exact, drawn], span)
    }

    /// The set of `count` independent draws.
    fn repeat(
        &mut self,
        count: NodeId,
        random: NodeId,
        span: Span,
        draw: impl FnOnce(&mut Self, NodeId) -> NodeId,
    ) -> NodeId {
        let one = self.int(1, span);
        let rounds = self.primitive(P::Range, [one, count], span);
        self.bind(Binder::Map, rounds, span, |this, round| {
            let random = this.primitive(P::Hash, [random, round], span);
            draw(this, random)
        })
    }

    /// The subset that has each element with the probability `odds[0] / odds[1]`.
    fn thin(&mut self, set: NodeId, odds: [NodeId; 2], random: NodeId, span: Span) -> NodeId {
        self.bind(Binder::Filter, set, span, |this, item| {
            let random = this.primitive(P::Hash, [random, item], span);
            let roll = this.primitive(P::Arithmetic(Arithmetic::Modulo), [random, odds[1]], span);
            this.add(Op::Compare(Comparison::Less), [roll, odds[0]], span)
        })
    }

    /// A uniformly random element. Sets of functions, records and subsets are sampled component by component.
    fn draw(&mut self, set: NodeId, random: NodeId, span: Span) -> NodeId {
        let Node { op, args, .. } = self.graph[set].clone();
        match (op, &args[..]) {
            (Op::Primitive(P::FunctionSet), &[domain, range]) => {
                self.bind(Binder::Function, domain, span, |this, key| {
                    let random = this.primitive(P::Hash, [random, key], span);
                    this.draw(range, random, span)
                })
            }
            (Op::Primitive(P::Range), &[low, _]) => {
                let (size, scale) = (self.size(set, span), self.int(1 << HASH_BITS, span));
                let parts = [
                    self.arithmetic(Arithmetic::Multiply, [random, scale], span),
                    self.primitive(P::Hash, [random], span),
                ];
                let wide = self.arithmetic(Arithmetic::Add, parts, span);
                let offset = self.arithmetic(Arithmetic::Modulo, [wide, size], span);
                self.arithmetic(Arithmetic::Add, [low, offset], span)
            }
            (Op::Primitive(P::Powerset), &[base]) => {
                let odds = [1, 2].map(|number| self.int(number, span));
                self.thin(base, odds, random, span)
            }
            (Op::Primitive(P::Product(domain)), sets) => {
                let mut components = Vec::new();
                for (position, set) in (0..).zip(sets) {
                    let position = self.int(position, span);
                    let random = self.primitive(P::Hash, [random, position], span);
                    components.push(self.draw(*set, random, span));
                }
                self.primitive(P::Record(domain), components, span)
            }
            _ => {
                let one = self.int(1, span);
                let singleton = self.primitive(P::RandomSubset, [one, set, random], span);
                self.bind(Binder::Choose, singleton, span, |this, _| this.constant(Id::TRUE, span))
            }
        }
    }

    /// `Cardinality(set)`. A set of functions, records or subsets is counted without building it.
    pub(super) fn cardinality(&mut self, set: NodeId, span: Span) -> NodeId {
        let size = self.size(set, span);
        if !matches!(self.graph[set].op, Op::Primitive(P::FunctionSet | P::Powerset | P::Product(_))) {
            return size;
        }

        let (limit, message) = (self.int(i64::MAX, span), "the size of this set does not fit into 64 bits");
        let fits = self.add(Op::Compare(Comparison::Less), [size, limit], span);
        let overflow = self.fail(ErrorKind::Undefined, message, span);
        self.add(Op::If, [fits, size, overflow], span)
    }

    /// The size of a set without building it; it saturates.
    pub(super) fn size(&mut self, set: NodeId, span: Span) -> NodeId {
        let Node { op, args, .. } = self.graph[set].clone();
        let (operator, operands) = match (op, &args[..]) {
            (Op::Primitive(P::FunctionSet), &[domain, range]) => {
                (Arithmetic::Power, vec![self.size(range, span), self.size(domain, span)])
            }
            (Op::Primitive(P::Powerset), &[base]) => {
                (Arithmetic::Power, vec![self.int(2, span), self.size(base, span)])
            }
            (Op::Primitive(P::Product(_)), sets) => {
                (Arithmetic::Multiply, sets.iter().map(|set| self.size(*set, span)).collect())
            }
            (Op::Primitive(P::Range), &[low, high]) => {
                let distance = self.arithmetic(Arithmetic::Subtract, [high, low], span);
                let [zero, one] = [0, 1].map(|number| self.int(number, span));
                let is_empty = self.add(Op::Compare(Comparison::Less), [high, low], span);
                let size = self.arithmetic(Arithmetic::Add, [distance, one], span);
                return self.add(Op::If, [is_empty, zero, size], span);
            }
            _ => return self.primitive(P::Cardinality, [set], span),
        };
        self.primitive(P::Saturating(operator), operands, span)
    }

    fn arithmetic(&mut self, operator: Arithmetic, operands: [NodeId; 2], span: Span) -> NodeId {
        self.primitive(P::Arithmetic(operator), operands, span)
    }
}
