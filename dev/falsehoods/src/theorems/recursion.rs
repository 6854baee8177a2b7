//! Recursive definitions: counts, sums, selections and replays, some of which do not terminate.

use std::rc::Rc;

use super::certificate::Step;
use super::draft::Draft;
use super::evaluate::{Binder, Meaning, PARAMETER};
use super::operators::{Kind, apply};
use super::term::Term;
use super::value::Value;

/// The name of the definition.
pub(super) const RECURSIVE: &str = "F_k0";
/// The name of its accumulator.
const ACCUMULATOR: &str = "total";

/// A recursive definition with one parameter, and perhaps an accumulator.
pub(super) struct Recursion {
    pub(super) parameter: Kind,
    pub(super) result: Kind,
    /// Whether it is a function on `Nat`, rather than an operator.
    is_function: bool,
    /// The first value of its accumulator, if it has one. The evaluator then passes both arguments as a pair.
    start: Option<Term>,
    /// There is none while the body is being built.
    body: Option<Rc<Meaning>>,
}

/// How a definition takes its argument apart.
struct Descent {
    is_base: Term,
    item: Term,
    rest: Term,
}

impl Recursion {
    /// Adds a random definition to the draft, with the steps of a certificate that claim its laws.
    pub(super) fn define(draft: &mut Draft) -> Self {
        let parameter = draft.style.pick(&[Kind::Number, Kind::Number, Kind::Set, Kind::Sequence]);
        let result = if draft.style.one_in(4) { Kind::Sequence } else { Kind::Number };
        let is_function = draft.style.one_in(3) && parameter == Kind::Number;
        let mut this = Self { parameter, result, is_function, start: None, body: None };
        if parameter == Kind::Sequence && result == Kind::Number && draft.style.one_in(2) {
            return this.define_replay(draft);
        }

        let Descent { is_base, item, rest } = descent(draft, parameter);
        let recursive_call = this.call(&rest);
        let constant = draft.vocabulary.constant.clone();
        let is_large = apply("(<a> < <b>)", &[&constant, &item]);
        let is_reversed = draft.choices.one_in(3);
        let (base, piece, template) = if result == Kind::Sequence {
            let empty = apply("<<>>", &[]);
            let single = apply("<< <a> >>", &[&item]);
            let double = apply("<< <a>, <b> >>", &[&item, &item]);
            let piece = is_large.select(draft.choices.pick(&[&single, &single, &double]), &empty);
            (empty, piece, "(<a> \\o <b>)")
        } else {
            let base = Term::number(draft.choices.pick(&[0, 0, 0, 1, -1]));
            let count = is_large.select(&Term::number(1), &Term::number(0));
            let piece = draft.choices.pick(&[item, constant, count, Term::number(1), Term::number(-1)]);
            (base, piece, draft.choices.pick(&["(<a> + <b>)", "(<a> + <b>)", "(<a> + <b>)", "(<a> - <b>)"]))
        };
        let operands = if is_reversed { [&recursive_call, &piece] } else { [&piece, &recursive_call] };
        let mut body = is_base.select(&base, &apply(template, &operands));

        if is_function {
            draft.units.push(format!("{RECURSIVE}[{PARAMETER} \\in Nat] == {}", body.text));
            let outside = Term::constant("", Meaning::Literal(Value::Unspecified));
            body = apply("(<a> \\in Nat)", &[&Term::local(PARAMETER)]).select(&body, &outside);
        } else {
            draft.units.push(format!("RECURSIVE {RECURSIVE}(_)\n{RECURSIVE}({PARAMETER}) == {}", body.text));
        }
        draft.definitions.push(RECURSIVE.to_owned());
        this.claim_laws(draft);
        this.body = Some(body.meaning);
        this
    }

    /// Adds a definition that updates an accumulator with each item of a sequence, or with something else.
    fn define_replay(mut self, draft: &mut Draft) -> Self {
        let part = |index, name: &str| {
            apply("<a>[<b>]", &[&Term::local(PARAMETER), &Term::number(index)]).spelled(name.to_owned())
        };
        let items = part(1, PARAMETER);
        let total = part(2, ACCUMULATOR);
        let piece = apply(draft.choices.pick(&["Head(<a>)", "Head(<a>)", "Len(<a>)"]), &[&items]);
        let difference = apply("(<a> - <b>)", &[&piece, &total]);
        let larger = apply("(<a> < <b>)", &[&total, &piece]).select(&piece, &total);
        let update = draft.choices.pick(&[&piece, &difference, &larger]);
        let step = self.call_with(&apply("Tail(<a>)", &[&items]), update);
        let body = items.equals(&apply("<<>>", &[])).select(&total, &step);

        draft.units.push(format!(
            "RECURSIVE {RECURSIVE}(_, _)\n{RECURSIVE}({PARAMETER}, {ACCUMULATOR}) == {}",
            body.text
        ));
        draft.definitions.push(RECURSIVE.to_owned());
        draft.steps.push(Step::new(RECURSIVE, "replay", &[]));
        self.start = Some(Term::number(draft.choices.pick(&[0, 1])));
        self.body = Some(body.meaning);
        self
    }

    /// Applies a definition with an accumulator.
    fn call_with(&self, items: &Term, total: &Term) -> Term {
        let argument = apply("<< <a>, <b> >>", &[items, total]).meaning;
        let text = format!("{RECURSIVE}({}, {})", items.text, total.text);
        Term::compose(text, Meaning::Call { body: self.body.clone(), argument }, &[items, total])
    }

    /// Applies the definition.
    pub(super) fn call(&self, argument: &Term) -> Term {
        if let Some(start) = &self.start {
            return self.call_with(argument, start);
        }
        let text = if self.is_function {
            format!("{RECURSIVE}[{}]", argument.text)
        } else {
            format!("{RECURSIVE}({})", argument.text)
        };
        let meaning = Meaning::Call { body: self.body.clone(), argument: argument.meaning.clone() };
        Term::compose(text, meaning, &[argument])
    }

    /// Adds steps for the kernel's rules about recursion, whether or not they apply.
    fn claim_laws(&self, draft: &mut Draft) {
        let (domain, measure) = match self.parameter {
            Kind::Set => ("SUBSET (0..3)", "LAMBDA v : Cardinality(v)"),
            Kind::Sequence => ("Seq(Nat)", "LAMBDA v : Len(v)"),
            Kind::Boolean | Kind::Number | Kind::Function | Kind::Record => ("Nat", "LAMBDA v : v"),
        };
        let range =
            if self.result == Kind::Sequence { "Seq(Nat)" } else { draft.style.pick(&["Nat", "Int"]) };
        match draft.style.below(4) {
            0 | 1 => draft.steps.push(Step::new(RECURSIVE, "sum", &[])),
            2 => {
                let precondition = format!("LAMBDA v : v \\in {domain}");
                let postcondition =
                    if self.parameter == Kind::Number && self.result == Kind::Number && draft.style.one_in(2)
                    {
                        "LAMBDA u, v : v \\in 0..u".to_owned()
                    } else {
                        format!("LAMBDA v : v \\in {range}")
                    };
                draft.steps.push(Step::new(
                    RECURSIVE,
                    "signature",
                    &[&precondition, &postcondition, measure],
                ));
            }
            _ => {
                let law = format!("\\A v \\in {domain} : {} \\in {range}", self.call(&Term::local("v")).text);
                draft.steps.push(Step::new(RECURSIVE, "recursion", &[measure]));
                draft.steps.push(Step::new(RECURSIVE, "postcondition", &[&law, measure]));
            }
        }
    }
}

fn descent(draft: &mut Draft, kind: Kind) -> Descent {
    let parameter = Term::local(PARAMETER);
    let is_stuck = draft.choices.one_in(6);
    let stride = Term::number(draft.choices.pick(&[1, 1, 1, 2, -1]));
    let base_test = draft.choices.pick(&["(<a> = <b>)", "(<a> =< <b>)"]);
    let mut descent = match kind {
        Kind::Set => {
            let item = Term::boolean(true).bind(Binder::Choose, "member", &parameter);
            let rest = apply("(<a> \\ <b>)", &[&parameter, &apply("{<a>}", &[&item])]);
            Descent { is_base: parameter.equals(&apply("{}", &[])), item, rest }
        }
        Kind::Sequence => Descent {
            is_base: parameter.equals(&apply("<<>>", &[])),
            item: apply("Head(<a>)", &[&parameter]),
            rest: apply("Tail(<a>)", &[&parameter]),
        },
        Kind::Boolean | Kind::Number | Kind::Function | Kind::Record => Descent {
            is_base: apply(base_test, &[&parameter, &Term::number(0)]),
            item: parameter.clone(),
            rest: apply("(<a> - <b>)", &[&parameter, &stride]),
        },
    };
    if is_stuck {
        descent.rest = descent.item.equals(&Term::number(2)).select(&parameter, &descent.rest);
    }
    descent
}
