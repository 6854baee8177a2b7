//! The union sort, which holds the values of several other sorts, its *variants*: for each variant, an
//! injection, a projection and a test.
//!
//! A model of the module interprets the sort as all values, an injection as the identity, and a test as
//! membership in the variant's sort; a projection is the identity where the test holds. The axioms below are
//! then true. None says that variants are disjoint, which TLA+ leaves open.
//!
//! An axiom is stated only at a ground term where that suffices. A solver finds no model of a quantified
//! injection from an infinite sort, and would spend its budget on every false obligation.

use lang::sort::{RecordId, Sort};

use super::{Lowering, equal, implies};
use crate::vc::{Term, VarId, VcSort};

fn terms(vars: &[(VarId, VcSort)]) -> Vec<Term> {
    vars.iter().map(|(id, _)| Term::Var(*id)).collect()
}

/// Whether a term is plainly without variables.
fn is_ground(term: &Term) -> bool {
    if let Term::Arith(_, left, right) = term {
        return is_ground(left) && is_ground(right);
    }
    matches!(term, Term::Bool(_) | Term::Int(_))
        || matches!(term, Term::App(_, args) if args.iter().all(is_ground))
}

fn test_name(variant: usize) -> String {
    format!("variant!{variant}")
}

impl Lowering<'_> {
    /// A value of a variant's sort, as a value of the union sort.
    pub(super) fn injection(&mut self, union: RecordId, variant: usize, value: &[Term]) -> Term {
        let name = format!("injection!{variant}");
        if !self.stated_axioms.contains(&name) {
            let sort = &self.program.module.sorts.records[union].fields[variant].sort;
            let (vars, value) = self.instance_or_all(&name, sort, value);
            // An injected value passes the test, and is its own projection.
            let injected = [self.inject(union, variant, &value)];
            let projected = self.field(union, variant, &injected).into_iter();
            let mut parts: Vec<Term> = projected.zip(value).map(|(part, value)| equal(part, value)).collect();
            parts.push(self.variant_test(union, variant, &injected));
            self.add_constructor_axiom(&name, vars, injected.into(), Term::And(parts));
        }
        self.symbols.cancel_recording();
        self.inject(union, variant, value)
    }

    /// The formula that a value of the union sort lies in the sort of a variant.
    pub(super) fn has_variant(&mut self, union: RecordId, variant: usize, value: &[Term]) -> Term {
        let name = test_name(variant);
        if !self.stated_axioms.contains(&name) {
            let (vars, value) = self.instance_or_all(&name, &Sort::Record(union), value);
            // A value that passes the test is the injection of its projection.
            let test = self.variant_test(union, variant, &value);
            let projected = self.field(union, variant, &value);
            let is_injected = equal(value[0].clone(), self.inject(union, variant, &projected));
            self.add_constructor_axiom(&name, vars, vec![test.clone()], implies(test, is_injected));
        }
        self.variant_test(union, variant, value)
    }

    /// The variables and the subject of an axiom: a ground value, or else all values of its sort.
    fn instance_or_all(
        &mut self,
        axiom: &str,
        sort: &Sort,
        value: &[Term],
    ) -> (Vec<(VarId, VcSort)>, Vec<Term>) {
        if value.iter().all(is_ground) {
            return (Vec::new(), value.to_vec());
        }
        self.stated_axioms.insert(axiom.to_owned());
        let vars = self.fresh_vars(sort);
        let all = terms(&vars);
        (vars, all)
    }

    fn inject(&mut self, union: RecordId, variant: usize, value: &[Term]) -> Term {
        self.constructed(union, variant, value, &format!("inject!{variant}"))
    }

    fn variant_test(&mut self, union: RecordId, variant: usize, value: &[Term]) -> Term {
        let is_new = !self.symbols.has(&test_name(variant));
        let test = self.predicate(&test_name(variant), &[Sort::Record(union)], value.to_vec());
        for other in 0..self.program.module.sorts.records[union].fields.len() {
            if is_new && other != variant && self.symbols.has(&test_name(other)) {
                self.add_record_is_not_empty(union, variant, other);
                self.add_record_is_not_empty(union, other, variant);
            }
        }
        test
    }

    /// A function that is also a record has an argument, so `<<>>` differs from every record.
    fn add_record_is_not_empty(&mut self, union: RecordId, functions: usize, records: usize) {
        let sorts = &self.program.module.sorts;
        let variants = &sorts.records[union].fields;
        let (Sort::Function(from, to), Sort::Record(id)) =
            (&variants[functions].sort, &variants[records].sort)
        else {
            return;
        };
        if sorts.records[*id].unnamed_field().is_some() {
            return;
        }
        let vars = self.fresh_vars(&Sort::Record(union));
        let value = terms(&vars);
        let tests = [functions, records].map(|variant| self.variant_test(union, variant, &value)).to_vec();
        let name = format!("argument!{functions}");
        let argument = self.apply_symbols(&name, &[Sort::Record(union)], &value, from);
        let function = self.field(union, functions, &value).remove(0);
        let has_argument = self.in_domain_of(from, to, &argument, function);
        self.add_constructor_axiom(&name, vars, tests.clone(), implies(Term::And(tests), has_argument));
    }
}
