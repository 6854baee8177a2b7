//! The union sort: for each variant, an injection, a projection and a test.
//!
//! A model of the module interprets the sort as all values, an injection as the identity, and a test as
//! membership in the variant's sort; a projection is the identity where the test holds. The axioms below are
//! then true. None says that variants are disjoint, which TLA+ leaves open.

use lang::ids::Id;
use lang::sort::{RecordId, Sort};

use super::{Lowering, equal, implies};
use crate::vc::{Term, VarId, VcSort};

fn injection_name(variant: usize) -> String {
    format!("inject!{variant}")
}

fn terms(vars: &[(VarId, VcSort)]) -> Vec<Term> {
    vars.iter().map(|(id, _)| Term::Var(*id)).collect()
}

impl Lowering<'_> {
    /// A value of a variant's sort, as a value of the union sort.
    pub(super) fn injection(&mut self, union: RecordId, variant: usize, value: &[Term]) -> Term {
        self.declare_variant(union, variant);
        self.constructed(union, variant, value, &injection_name(variant))
    }

    /// The formula that a value of the union sort lies in the sort of a variant.
    pub(super) fn has_variant(&mut self, union: RecordId, variant: usize, value: &[Term]) -> Term {
        self.declare_variant(union, variant);
        self.variant_test(union, variant, value)
    }

    fn variant_test(&mut self, union: RecordId, variant: usize, value: &[Term]) -> Term {
        self.predicate(
            &format!("variant!{}.{variant}", union.index()),
            &[Sort::Record(union)],
            value.to_vec(),
        )
    }

    /// Adds the axioms of a variant at its first use.
    fn declare_variant(&mut self, union: RecordId, variant: usize) {
        let name = injection_name(variant);
        if self.symbols.has(&name) {
            return;
        }
        let variants = &self.program.module.sorts.records[union].fields;
        // An injected value passes the test, and is its own projection.
        let vars = self.fresh_vars(&variants[variant].sort);
        let injected = [self.constructed(union, variant, &terms(&vars), &name)];
        let projected = self.field(union, variant, &injected).into_iter();
        let mut parts: Vec<Term> = projected.zip(terms(&vars)).map(|(part, var)| equal(part, var)).collect();
        parts.push(self.variant_test(union, variant, &injected));
        self.add_constructor_axiom(&name, vars, injected.into(), Term::And(parts));
        // A value that passes the test is the injection of its projection.
        let vars = self.fresh_vars(&Sort::Record(union));
        let value = terms(&vars);
        let test = self.variant_test(union, variant, &value);
        let projected = self.field(union, variant, &value);
        let is_injected = equal(value[0].clone(), self.constructed(union, variant, &projected, &name));
        self.add_constructor_axiom(&name, vars, vec![test.clone()], implies(test, is_injected));
        for other in (0..variants.len()).filter(|other| *other != variant) {
            if self.symbols.has(&injection_name(other)) {
                self.add_record_is_not_empty(union, variant, other);
                self.add_record_is_not_empty(union, other, variant);
            }
        }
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
