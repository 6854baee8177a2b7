//! Alpha-equivalence of expressions, modulo the order of the operands of commutative operators.
//!
//! Two expressions have the same *key* only if they are equivalent in this sense. Sorts matter:
//! `\A x, y : x = y` is a different formula for each sort of `x`. So a key includes the sorts that nothing
//! else determines: those of bound variables, `{}` and `CHOOSE`.
//!
//! Most comparisons fail, so each expression also caches a hash, its *digest*. The same walk computes both,
//! so equal keys imply equal digests. Keys are compared only if the digests agree.

use std::hash::{Hash, Hasher};

use crate::ids::Id;
use crate::sort::Sort;
use crate::typed::{Expr, ExprKind, LocalId, Time};

/// A canonical serialization of an expression.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Key(Vec<u32>);

impl Key {
    /// A key for this pair of expressions, which is the key of no single one.
    #[must_use]
    pub fn and(&self, other: &Self) -> Self {
        let length = u32::try_from(self.0.len()).unwrap_or(u32::MAX);
        Self([&[u32::MAX, length], &self.0[..], &other.0].concat())
    }
}

/// The key of an expression; free locals are identified by id.
pub fn key(expr: &Expr) -> Key {
    key_with(expr, &[])
}

/// The key of an expression in which the given free locals are identified by position.
pub fn key_with(expr: &Expr, parameters: &[LocalId]) -> Key {
    let mut out = Vec::new();
    write(expr, &mut parameters.to_vec(), &mut out);
    Key(out)
}

/// Whether two expressions have the same key.
pub fn is_alpha_equivalent(left: &Expr, right: &Expr) -> bool {
    left.same_node(right)
        || (digest(left) == digest(right) && (is_identical(left, right) || key(left) == key(right)))
}

/// Whether two expressions are structurally identical, including bound variables. Shared nodes are not
/// visited.
fn is_identical(left: &Expr, right: &Expr) -> bool {
    if left.same_node(right) {
        return true;
    }
    let [this, other] = [left, right].map(|expr| {
        let mut node = ShallowNode::default();
        write(expr, &mut Vec::new(), &mut node);
        node.words.extend(expr.binders().iter().map(|binder| to_word(binder.local.index())));
        node
    });
    this.words == other.words
        && this.parts.len() == other.parts.len()
        && this.parts.iter().zip(&other.parts).all(|(this, other)| is_identical(this, other))
}

/// An expression that is hashed and compared up to alpha-equivalence.
#[derive(Clone, Debug)]
pub struct AlphaEquivalent(pub Expr);

impl PartialEq for AlphaEquivalent {
    fn eq(&self, other: &Self) -> bool {
        is_alpha_equivalent(&self.0, &other.0)
    }
}

impl Eq for AlphaEquivalent {}

impl Hash for AlphaEquivalent {
    fn hash<H: Hasher>(&self, state: &mut H) {
        state.write_u64(digest(&self.0));
    }
}

fn digest(expr: &Expr) -> u64 {
    expr.digest(|| {
        let mut out = Digest::default();
        write(expr, &mut Vec::new(), &mut out);
        out.0
    })
}

/// The output of the serializing walk: a key, a digest or a single node.
trait KeySink: Sized {
    fn word(&mut self, word: u32);
    /// A bound variable: its position among the `depth` enclosing bound variables, outermost first.
    fn bound(&mut self, position: usize, depth: usize);
    /// An operand.
    fn part(&mut self, expr: &Expr, bound: &mut Vec<LocalId>);
    /// Operands whose order is irrelevant.
    fn unordered(&mut self, items: &[&Expr], bound: &mut Vec<LocalId>);

    fn words<const N: usize>(&mut self, words: [u32; N]) {
        for word in words {
            self.word(word);
        }
    }
}

impl KeySink for Vec<u32> {
    fn word(&mut self, word: u32) {
        self.push(word);
    }

    fn bound(&mut self, position: usize, _depth: usize) {
        self.push(to_word(position));
    }

    fn part(&mut self, expr: &Expr, bound: &mut Vec<LocalId>) {
        write(expr, bound, self);
    }

    fn unordered(&mut self, items: &[&Expr], bound: &mut Vec<LocalId>) {
        let start = self.len();
        let mut ends = Vec::with_capacity(items.len());
        for item in items {
            write(item, bound, self);
            ends.push(self.len());
        }
        let starts = std::iter::once(start).chain(ends.iter().copied());
        let mut ranges: Vec<(usize, usize)> = starts.zip(ends.iter().copied()).collect();
        let all = &*self;
        if ranges.is_sorted_by_key(|(from, to)| &all[*from..*to]) {
            return;
        }
        ranges.sort_by_key(|(from, to)| &all[*from..*to]);
        let sorted: Vec<u32> = ranges.into_iter().flat_map(|(from, to)| &all[from..to]).copied().collect();
        self.truncate(start);
        self.extend(sorted);
    }
}

/// The top node of an expression, with its operands unvisited.
#[derive(Default)]
struct ShallowNode {
    words: Vec<u32>,
    parts: Vec<Expr>,
}

impl KeySink for ShallowNode {
    fn word(&mut self, word: u32) {
        self.words.push(word);
    }

    fn bound(&mut self, position: usize, _depth: usize) {
        self.words.push(to_word(position));
    }

    fn part(&mut self, expr: &Expr, _bound: &mut Vec<LocalId>) {
        self.parts.push(expr.clone());
    }

    fn unordered(&mut self, items: &[&Expr], _bound: &mut Vec<LocalId>) {
        self.parts.extend(items.iter().copied().cloned());
    }
}

/// A digest under construction. Bound variables are hashed by de Bruijn index, so a subexpression that
/// mentions no enclosing bound variable can reuse its cached digest.
#[derive(Clone, Copy, Default)]
struct Digest(u64);

impl Digest {
    fn mix(&mut self, value: u64) {
        const FACTOR: u64 = 0x517c_c1b7_2722_0a95;
        self.0 = (self.0.rotate_left(5) ^ value).wrapping_mul(FACTOR);
    }

    fn of_part(expr: &Expr, bound: &mut Vec<LocalId>) -> u64 {
        // The cached digest equals the one that the walk would compute.
        if bound.is_empty() || !expr.may_mention_any(Expr::local_mask(bound.iter().copied())) {
            return digest(expr);
        }
        let mut part = Self::default();
        write(expr, bound, &mut part);
        part.0.max(1)
    }
}

impl KeySink for Digest {
    fn word(&mut self, word: u32) {
        self.mix(u64::from(word));
    }

    fn bound(&mut self, position: usize, depth: usize) {
        self.mix(u64::from(to_word(depth - position)));
    }

    fn part(&mut self, expr: &Expr, bound: &mut Vec<LocalId>) {
        let part = Self::of_part(expr, bound);
        self.mix(part);
    }

    fn unordered(&mut self, items: &[&Expr], bound: &mut Vec<LocalId>) {
        let sum = items.iter().fold(0, |sum: u64, item| {
            let mut part = Self::default();
            part.mix(Self::of_part(item, bound));
            sum.wrapping_add(part.0)
        });
        self.mix(sum);
    }
}

fn to_word(value: usize) -> u32 {
    u32::try_from(value).expect("fewer than 2^32")
}

fn write_text(value: &str, out: &mut impl KeySink) {
    out.word(to_word(value.len()));
    value.chars().for_each(|c| out.word(u32::from(c)));
}

fn write_sort(of: &Sort, out: &mut impl KeySink) {
    match of {
        Sort::Bool => out.word(1),
        Sort::Int => out.word(2),
        Sort::Str => out.word(3),
        Sort::Uninterpreted(id) => out.words([4, to_word(id.index())]),
        Sort::Set(element) => {
            out.word(5);
            write_sort(element, out);
        }
        Sort::Function(from, to) => {
            out.word(6);
            write_sort(from, out);
            write_sort(to, out);
        }
        Sort::Tuple(items) => {
            out.words([7, to_word(items.len())]);
            items.iter().for_each(|item| write_sort(item, out));
        }
        Sort::Record(id) => out.words([8, to_word(id.index())]),
    }
}

fn write(expr: &Expr, bound: &mut Vec<LocalId>, out: &mut impl KeySink) {
    use ExprKind as K;
    let time = |time: Time| u32::from(time == Time::Next);
    match &expr.kind {
        K::Bool(value) => out.words([1, u32::from(*value)]),
        K::Int(value) => {
            out.word(2);
            write_text(&value.to_string(), out);
        }
        K::Str(value) => {
            out.word(3);
            write_text(value, out);
        }
        K::Local(id) => match bound.iter().rposition(|bound| bound == id) {
            Some(position) => {
                out.word(4);
                out.bound(position, bound.len());
                write_sort(&expr.sort, out);
            }
            None => out.words([5, to_word(id.index())]),
        },
        K::Constant(id) => out.words([6, to_word(id.index())]),
        K::ConstantApply(id, args) => {
            out.words([7, to_word(id.index())]);
            write_ordered(args, bound, out);
        }
        K::Variable(id, at) => out.words([8, to_word(id.index()), time(*at)]),
        K::Apply(id, args, at) => {
            out.words([9, to_word(id.index()), time(*at)]);
            write_ordered(args, bound, out);
        }
        K::Not(_) => write_node(10, expr, bound, out),
        K::And(items) => unordered(11, &each(items), bound, out),
        K::Or(items) => unordered(12, &each(items), bound, out),
        K::Implies(..) => write_node(13, expr, bound, out),
        K::Iff(a, b) => unordered(14, &[a, b], bound, out),
        K::Equal(a, b) => unordered(15, &[a, b], bound, out),
        K::If(..) => write_node(16, expr, bound, out),
        K::Quantifier(q, _, body) => {
            out.words([17, u32::from(*q == crate::typed::Quantifier::Forall)]);
            write_scoped(expr, body, bound, out);
        }
        K::Choose(_, body) => {
            out.word(18);
            write_sort(&expr.sort, out);
            write_scoped(expr, body, bound, out);
        }
        K::In(..) => write_node(19, expr, bound, out),
        K::SubsetEq(..) => write_node(20, expr, bound, out),
        K::SetEnum(items) if items.is_empty() => {
            out.words([21, 0]);
            write_sort(&expr.sort, out);
        }
        K::SetEnum(items) => unordered(21, &each(items), bound, out),
        K::SetFilter(_, body) => {
            out.word(22);
            write_scoped(expr, body, bound, out);
        }
        K::SetMap(element, _) => {
            out.word(23);
            write_scoped(expr, element, bound, out);
        }
        K::Union(a, b) => unordered(24, &[a, b], bound, out),
        K::Intersect(a, b) => unordered(25, &[a, b], bound, out),
        K::Minus(..) => write_node(26, expr, bound, out),
        K::Powerset(_) => write_node(27, expr, bound, out),
        K::BigUnion(_) => write_node(28, expr, bound, out),
        K::Range(..) => write_node(29, expr, bound, out),
        K::Builtin(set) => out.words([30, *set as u32]),
        K::RecordSet(id, shape, items) => {
            out.words([31, to_word(id.index()), to_word(*shape)]);
            write_ordered(items, bound, out);
        }
        K::FunctionSet(..) => write_node(32, expr, bound, out),
        K::Product(items) => {
            out.word(33);
            write_ordered(items, bound, out);
        }
        K::Record(id, shape, items) => {
            out.words([34, to_word(id.index()), to_word(*shape)]);
            write_ordered(items, bound, out);
        }
        K::Field(_, field) => {
            out.words([35, to_word(*field)]);
            expr.for_each_child(&mut |child| out.part(child, bound));
        }
        K::FieldUpdate(_, field, _) => {
            out.words([36, to_word(*field)]);
            expr.for_each_child(&mut |child| out.part(child, bound));
        }
        K::Tuple(items) => {
            out.word(37);
            write_ordered(items, bound, out);
        }
        K::Component(_, index) => {
            out.words([38, to_word(*index)]);
            expr.for_each_child(&mut |child| out.part(child, bound));
        }
        K::Function(_, body) => {
            out.word(39);
            write_scoped(expr, body, bound, out);
        }
        K::Index(..) => write_node(40, expr, bound, out),
        K::Except(..) => write_node(41, expr, bound, out),
        K::Domain(_) => write_node(42, expr, bound, out),
        K::IsFinite(_) => write_node(48, expr, bound, out),
        K::Cardinality(_) => write_node(49, expr, bound, out),
        K::Sequence(items) => {
            out.word(70);
            if items.is_empty() {
                write_sort(&expr.sort, out);
            }
            write_ordered(items, bound, out);
        }
        K::Len(_) => write_node(71, expr, bound, out),
        K::SequenceSet(_) => write_node(72, expr, bound, out),
        K::IsSequence(_) => write_node(73, expr, bound, out),
        K::Arithmetic(op, ..) => write_node(50 + *op as u32, expr, bound, out),
        K::Negate(_) => write_node(43, expr, bound, out),
        K::Compare(op, ..) => write_node(60 + *op as u32, expr, bound, out),
        K::Unchanged(_) => write_node(44, expr, bound, out),
        K::ActionBox(..) => write_node(45, expr, bound, out),
        K::Always(_) => write_node(46, expr, bound, out),
        K::Temporal(name, items) => {
            out.word(47);
            write_text(name.symbol(), out);
            write_ordered(items, bound, out);
        }
    }
}

fn write_node(tag: u32, expr: &Expr, bound: &mut Vec<LocalId>, out: &mut impl KeySink) {
    out.word(tag);
    expr.for_each_child(&mut |child| out.part(child, bound));
}

fn write_ordered(items: &[Expr], bound: &mut Vec<LocalId>, out: &mut impl KeySink) {
    out.word(to_word(items.len()));
    for item in items {
        out.part(item, bound);
    }
}

fn each(items: &[Expr]) -> Vec<&Expr> {
    items.iter().collect()
}

fn unordered(tag: u32, items: &[&Expr], bound: &mut Vec<LocalId>, out: &mut impl KeySink) {
    out.words([tag, to_word(items.len())]);
    out.unordered(items, bound);
}

fn write_scoped(expr: &Expr, body: &Expr, bound: &mut Vec<LocalId>, out: &mut impl KeySink) {
    let binders = expr.binders();
    out.word(to_word(binders.len()));
    for binder in binders {
        match &binder.domain {
            Some(domain) => out.part(domain, bound),
            None => out.word(0),
        }
    }
    let depth = bound.len();
    bound.extend(binders.iter().map(|binder| binder.local));
    out.part(body, bound);
    bound.truncate(depth);
}
