//! The operations on numbers, sets, functions and sequences that are *strict*: they evaluate all their
//! operands first.

use lang::typed::Arithmetic;

use super::enumeration::{built, each_function, each_subset};
use super::{Compiler, Form, Operand, tlc};
use crate::heap::{Class, Id, Kind, MAX_WORDS};
use crate::ir::{Node, Primitive as P};
use crate::machine::{Abort, Eval, Failure, Machine};
use crate::report::ErrorKind;

impl Compiler<'_> {
    /// Code that applies a function to the values of `N` operands.
    pub(super) fn strict<const N: usize>(
        &mut self,
        node: &Node,
        apply: impl Fn(&mut Machine<'_>, [Id; N]) -> Eval<Id> + Send + Sync + 'static,
    ) -> Form {
        let (operands, span): ([Operand; N], _) = (self.array(node), node.span);
        Form::value(move |m| {
            let mut values = [Id::UNSET; N];
            for (value, operand) in values.iter_mut().zip(&operands) {
                *value = operand.value(m)?;
            }
            apply(m, values).map_err(|_| m.locate(span))
        })
    }

    /// Code that pushes the values of all operands, and calls `finish` with the position of the first.
    fn pushing(
        &mut self,
        node: &Node,
        first: Option<Id>,
        finish: impl Fn(&mut Machine<'_>, usize) -> Eval<Id> + Send + Sync + 'static,
    ) -> Form {
        let (operands, span) = (self.operands(node), node.span);
        Form::value(move |m| {
            let mark = m.heap.stack.len();
            m.heap.stack.extend(first);
            for operand in &operands {
                let value = operand.value(m)?;
                m.heap.stack.push(value);
            }
            finish(m, mark).map_err(|_| m.locate(span))
        })
    }

    /// Code that applies a function to the values of any number of operands.
    fn variadic(
        &mut self,
        node: &Node,
        apply: impl Fn(&mut Machine<'_>, &[Id]) -> Eval<Id> + Send + Sync + 'static,
    ) -> Form {
        self.pushing(node, None, move |m, mark| {
            let values = m.heap.stack.split_off(mark);
            apply(m, &values)
        })
    }

    fn kind_test(
        &mut self,
        node: &Node,
        test: impl Fn(&Machine<'_>, Id) -> bool + Send + Sync + 'static,
    ) -> Form {
        self.fallible_kind_test(node, move |m, value| Ok(test(m, value)))
    }

    fn fallible_kind_test(
        &mut self,
        node: &Node,
        test: impl Fn(&mut Machine<'_>, Id) -> Eval<bool> + Send + Sync + 'static,
    ) -> Form {
        let [operand] = self.array(node);
        Form::test(move |m| {
            let value = operand.value(m)?;
            if value.is_in_arena() && m.heap.arena.class(value) == Class::Symbolic {
                return Err(m.expected("a finite value", value));
            }
            test(m, value)
        })
    }

    pub(super) fn primitive(&mut self, node: &Node, primitive: P) -> Form {
        let guards_strings = self.settings.guards_strings;
        match primitive {
            P::Arithmetic(Arithmetic::Add) => {
                self.strict(node, |m, [a, b]| arithmetic(m, Arithmetic::Add, a, b))
            }
            P::Arithmetic(operator) => self.strict(node, move |m, [a, b]| arithmetic(m, operator, a, b)),
            P::Saturating(operator) => self.variadic(node, move |m, values| {
                let numbers = values.iter().filter_map(|value| m.heap.arena.int(*value));
                // There is one function with an empty domain, whatever its range.
                let result = numbers.reduce(|a, b| match (operator, a, b) {
                    (Arithmetic::Power, _, 0) | (Arithmetic::Power, 1, _) => 1,
                    (Arithmetic::Power, 0, _) => 0,
                    _ => calculate(operator, a, b).unwrap_or(i64::MAX),
                });
                Ok(m.heap.int(result.unwrap_or(1)))
            }),
            P::Set => self.pushing(node, None, |m, mark| Ok(m.heap.finish_set(mark))),
            P::Record(domain) if !self.machine.heap.arena.is_index_set(domain) => {
                self.pushing(node, Some(domain), |m, mark| Ok(m.heap.finish(Kind::Function, mark)))
            }
            P::Tuple | P::Record(_) => {
                self.pushing(node, None, |m, mark| Ok(m.heap.finish(Kind::Sequence, mark)))
            }
            P::Union => self.strict(node, |m, [a, b]| m.heap.union(a, b).ok_or_else(|| not_sets(m, &[a, b]))),
            P::Intersect | P::Minus => self.strict(node, move |m, [a, b]| {
                m.heap.select(a, b, primitive == P::Intersect).ok_or_else(|| not_sets(m, &[a, b]))
            }),
            P::Flatten => self.strict(node, |m, [sets]| {
                m.heap.flatten(sets).ok_or_else(|| m.expected("a set of sets", sets))
            }),
            P::Range => self.strict(node, |m, [low, high]| interval(m, low, high)),
            P::Powerset => self.strict(node, |m, [set]| {
                let size = m.elements(set)?.len();
                require_buildable(m, std::iter::repeat_n(2, size))?;
                subsets(m, set, 0..=size)
            }),
            P::SubsetsOfSize => self.strict(node, |m, [size, set]| match usize::try_from(m.int(size)?) {
                Ok(size) => subsets(m, set, size..=size),
                Err(_) => Ok(Id::EMPTY_SET),
            }),
            P::FunctionSet => self.strict(node, |m, [domain, range]| {
                let sets = vec![range; m.elements(domain)?.len()];
                functions(m, domain, &sets)
            }),
            P::Product(domain) => self.variadic(node, move |m, sets| functions(m, domain, sets)),
            P::Permutations => self.strict(node, |m, [set]| permutations(m, set)),
            P::Cardinality => self.strict(node, |m, [set]| Ok(Id::count(m.elements(set)?.len()))),
            P::SubsetEq => self.strict(node, |m, [a, b]| {
                let arena = &m.heap.arena;
                let Some(left) = arena.set(a).filter(|_| arena.is_set(b)) else {
                    return Err(not_sets(m, &[a, b]));
                };
                Ok(Id::bool(match arena.flat_set(b) {
                    _ if left.len() > arena.size(b) => false,
                    Some(right) => left.iter().all(|item| arena.position(right, *item).is_some()),
                    None => left.iter().all(|item| arena.rank(b, *item).is_some()),
                }))
            }),
            P::IsSet => self.kind_test(node, |m, value| m.heap.arena.is_set(value)),
            P::IsSequence => self.fallible_kind_test(node, move |m, value| {
                if guards_strings && m.heap.arena.class(value) == Class::String {
                    return Err(string_as_sequence(m));
                }
                Ok(m.heap.arena.is_sequence(value))
            }),
            P::IsInt => self.kind_test(node, |m, value| m.heap.arena.class(value) == Class::Int),
            P::IsString => self.kind_test(node, |m, value| m.heap.arena.class(value) == Class::String),
            P::HasDomain => self.strict(node, move |m, [function, domain]| {
                m.elements(domain)?;
                if m.heap.arena.class(function) == Class::Symbolic {
                    return Err(m.expected("a finite value", function));
                }
                let is_numbered = |m: &Machine<'_>| {
                    m.heap
                        .arena
                        .set(domain)
                        .is_none_or(|keys| keys.iter().all(|key| m.heap.arena.class(*key) == Class::Int))
                };
                if guards_strings && m.heap.arena.class(function) == Class::String && is_numbered(m) {
                    return Err(string_as_sequence(m));
                }
                Ok(Id::bool(m.heap.arena.has_domain(function, domain)))
            }),
            P::Domain => self.strict(node, |m, [function]| domain_of(m, function)),
            P::OutsideDomain => self.strict(node, |m, [key]| {
                Err(m.fail(format!("{} is not in the domain of the function", m.show(key))))
            }),
            P::Len => self.strict(node, |m, [value]| length(m, value).map(Id::count)),
            P::Head => self.strict(node, |m, [value]| match m.heap.arena.sequence(value) {
                Some([first, ..]) => Ok(*first),
                _ => Err(m.expected("a nonempty sequence", value)),
            }),
            P::Tail => self.strict(node, move |m, [value]| match length(m, value)? {
                0 => Err(m.expected("a nonempty sequence", value)),
                length => slice(m, value, 1..length, guards_strings),
            }),
            P::SubSeq => self.strict(node, move |m, [value, first, last]| {
                let (length, first, last) = (length(m, value)?, m.int(first)?, m.int(last)?);
                if first <= last && (first < 1 || last > length as i64) {
                    return Err(m.fail(format!("{first}..{last} is not in the domain of {}", m.show(value))));
                }
                slice(
                    m,
                    value,
                    if first <= last { first as usize - 1..last as usize } else { 0..0 },
                    guards_strings,
                )
            }),
            P::Append => self.strict(node, |m, [value, item]| {
                m.heap.append(value, item).ok_or_else(|| m.expected("a sequence", value))
            }),
            P::Concat => self.strict(node, |m, [a, b]| {
                if let (Some(left), Some(right)) = (m.heap.text(a), m.heap.text(b)) {
                    m.reserve(left.len() + right.len())?;
                    return Ok(m.heap.string(&(left + &right)));
                }
                if let Some(extended) = m.heap.extend_tree(a, b) {
                    return Ok(extended);
                }
                let mark = m.heap.stack.len();
                push_items(m, a)?;
                push_items(m, b)?;
                m.reserve(0)?;
                Ok(m.heap.finish(Kind::Sequence, mark))
            }),
            P::Merge => self.strict(node, |m, [a, b]| {
                domain_of(m, a)?;
                domain_of(m, b)?;
                let pairs = [m.heap.arena.pairs(a), m.heap.arena.pairs(b)].concat();
                Ok(m.heap.function_of(pairs))
            }),
            P::SetToSeq => self.strict(node, |m, [set]| {
                let items = elements(m, set)?;
                Ok(m.heap.intern(Kind::Sequence, items))
            }),
            P::Max | P::Min => self.strict(node, move |m, [set]| {
                let items = m.heap.arena.set(set).unwrap_or_default();
                let (Some(&least), Some(&greatest)) = (items.first(), items.last()) else {
                    return Err(m.expected("a nonempty set of integers", set));
                };
                m.int(least).and_then(|_| m.int(greatest))?;
                Ok(if primitive == P::Max { greatest } else { least })
            }),
            P::ToString => self.strict(node, |m, [value]| {
                let text = m.heap.export(value).to_string();
                Ok(m.heap.string(&text))
            }),
            P::ParseInt => {
                self.strict(node, |m, [value]| match m.heap.text(value).and_then(|text| text.parse().ok()) {
                    Some(number) => Ok(m.heap.int(number)),
                    None => Err(m.expected("a string of digits", value)),
                })
            }
            P::Fingerprint | P::Hash => self.variadic(node, |m, values| Ok(tlc::hash(m, values))),
            P::StateSalt => self.strict(node, |m, []| Ok(tlc::state_salt(m))),
            P::RandomSubset => self.strict(node, tlc::random_subset),
            P::AssertionFailed => self.strict(node, tlc::fail_assertion),
            P::Print { is_text } => self.variadic(node, move |m, args| Ok(tlc::print(m, args, is_text))),
            P::GetRegister => {
                let given = self.settings.configuration.clone();
                self.variadic(node, move |m, args| tlc::get(m, args[0], args.get(1).copied(), &given))
            }
            P::Level { is_primed } => {
                Form::value(move |m| Ok(Id::count(m.effects.counters.level + usize::from(is_primed))))
            }
            P::BagCardinality => self.strict(node, |m, [bag]| {
                if m.heap.arena.class(bag) != Class::Function {
                    return Err(m.expected("a bag", bag));
                }
                let mut positions = m.heap.arena.item_positions(bag);
                positions.try_fold(Id::count(0), |sum, it| {
                    arithmetic(m, Arithmetic::Add, sum, m.heap.arena.word(it))
                })
            }),
            P::Once => self.plain(node.args[0]).form,
            P::Fails => {
                let [operand] = self.array(node);
                Form::test(move |m| tlc::fails(m, &operand))
            }
            P::Native(native) => {
                let files = self.settings.files.clone();
                self.variadic(node, move |m, args| {
                    let args: Vec<_> = args.iter().map(|arg| m.heap.export(*arg)).collect();
                    let result = native.call(&args, files.as_deref(), m.effects.is_repeating);
                    result.map(|value| m.heap.import(&value)).map_err(|message| m.fail(message))
                })
            }
            P::SetRegister => self.strict(node, tlc::set),
        }
    }
}

/// The one problem of arithmetic that is a limit of the checker, and no fault of the module.
const OVERFLOW: &str = "the result does not fit into 64 bits";

#[inline]
fn calculate(operator: Arithmetic, a: i64, b: i64) -> Result<i64, &'static str> {
    let result = match operator {
        Arithmetic::Add => a.checked_add(b),
        Arithmetic::Subtract => a.checked_sub(b),
        Arithmetic::Multiply => a.checked_mul(b),
        Arithmetic::Divide if b == 0 => return Err("division by zero"),
        Arithmetic::Divide => {
            a.checked_div(b).map(|quotient| quotient - i64::from(a % b != 0 && (a < 0) != (b < 0)))
        }
        Arithmetic::Modulo if b <= 0 => return Err("the second operand of `%` must be positive"),
        Arithmetic::Modulo => Some(a.rem_euclid(b)),
        Arithmetic::Power if b < 0 || (a, b) == (0, 0) => return Err("this power is undefined"),
        Arithmetic::Power => u32::try_from(b).ok().and_then(|b| a.checked_pow(b)),
    };
    result.ok_or(OVERFLOW)
}

#[inline]
fn arithmetic(m: &mut Machine<'_>, operator: Arithmetic, a: Id, b: Id) -> Eval<Id> {
    let (a, b) = (m.int(a)?, m.int(b)?);
    match calculate(operator, a, b) {
        Ok(result) => Ok(m.heap.int(result)),
        Err(problem) => {
            let kind = if problem == OVERFLOW { ErrorKind::Unsupported } else { ErrorKind::Undefined };
            let message = format!("{problem}: the operands are {a} and {b}");
            Err(m.abort(Failure::Error { kind, message, span: None }))
        }
    }
}

#[cold]
fn not_sets(m: &mut Machine<'_>, values: &[Id]) -> Abort {
    let culprit = values.iter().find(|value| !m.heap.arena.is_set(**value));
    m.expected("a set", culprit.copied().unwrap_or_default())
}

pub(super) fn elements(m: &mut Machine<'_>, set: Id) -> Eval<Vec<Id>> {
    Ok(m.elements(set)?.map(|position| m.heap.arena.word(position)).collect())
}

fn domain_of(m: &mut Machine<'_>, function: Id) -> Eval<Id> {
    m.heap.domain(function).ok_or_else(|| m.expected("a function", function))
}

/// The characters of a string that is used as a sequence.
fn text(m: &mut Machine<'_>, value: Id) -> Eval<Vec<char>> {
    m.heap.text(value).map(|text| text.chars().collect()).ok_or_else(|| m.expected("a sequence", value))
}

#[inline]
fn length(m: &mut Machine<'_>, value: Id) -> Eval<usize> {
    if m.heap.arena.is_sequence(value) { Ok(m.heap.arena.size(value)) } else { Ok(text(m, value)?.len()) }
}

fn slice(m: &mut Machine<'_>, value: Id, range: std::ops::Range<usize>, guards_strings: bool) -> Eval<Id> {
    let Some(items) = m.heap.arena.sequence(value) else {
        if range.is_empty() && guards_strings {
            return Err(string_as_sequence(m));
        }
        let part: String = text(m, value)?[range].iter().collect();
        return Ok(m.heap.string(&part));
    };
    let mark = m.heap.stack.len();
    m.heap.stack.extend_from_slice(&items[range]);
    Ok(m.heap.finish(Kind::Sequence, mark))
}

/// The error of [`crate::Settings::guards_strings`].
fn string_as_sequence(m: &mut Machine<'_>) -> Abort {
    m.fail("a string is taken for a sequence".to_owned())
}

fn push_items(m: &mut Machine<'_>, sequence: Id) -> Eval<()> {
    let Some(items) = m.heap.arena.sequence(sequence) else { return Err(m.expected("a sequence", sequence)) };
    m.heap.stack.extend_from_slice(items);
    Ok(())
}

fn interval(m: &mut Machine<'_>, low: Id, high: Id) -> Eval<Id> {
    let mark = m.heap.stack.len();
    for number in m.int(low)?..=m.int(high)? {
        m.tick()?;
        let item = m.heap.int(number);
        m.heap.stack.push(item);
    }
    Ok(m.heap.finish(Kind::Set, mark))
}

/// Fails at once if a set with the product of these sizes cannot fit into any heap.
fn require_buildable(m: &mut Machine<'_>, factors: impl Iterator<Item = usize>) -> Eval<()> {
    if factors.fold(1, usize::saturating_mul) < MAX_WORDS {
        return Ok(());
    }
    Err(m.fail(format!("this set has at least {MAX_WORDS} elements, too many to build")))
}

fn subsets(m: &mut Machine<'_>, set: Id, sizes: std::ops::RangeInclusive<usize>) -> Eval<Id> {
    let items = elements(m, set)?;
    built(m, |m, visit| each_subset(m, &items, sizes, visit))
}

/// The functions on `domain` whose i-th value is in the i-th set.
fn functions(m: &mut Machine<'_>, domain: Id, sets: &[Id]) -> Eval<Id> {
    let lists: Vec<Vec<Id>> = sets.iter().map(|set| elements(m, *set)).collect::<Eval<_>>()?;
    require_buildable(m, lists.iter().map(Vec::len))?;
    built(m, |m, visit| each_function(m, domain, &lists.iter().map(Vec::as_slice).collect::<Vec<_>>(), visit))
}

/// The bijections of a set onto itself, generated in lexicographic order.
fn permutations(m: &mut Machine<'_>, set: Id) -> Eval<Id> {
    let (items, mark) = (elements(m, set)?, m.heap.stack.len());
    let mut order: Vec<usize> = (0..items.len()).collect();
    loop {
        m.tick()?;
        let (kind, start) = m.heap.begin_function(set);
        m.heap.stack.extend(order.iter().map(|position| items[*position]));
        let function = m.heap.finish(kind, start);
        m.heap.stack.push(function);
        let Some(pivot) = order.windows(2).rposition(|pair| pair[0] < pair[1]) else {
            return Ok(m.heap.finish(Kind::Set, mark));
        };
        let larger = order.iter().rposition(|position| *position > order[pivot]).unwrap_or(pivot);
        order.swap(pivot, larger);
        order[pivot + 1..].reverse();
    }
}
