//! Encodes records of a sort with several shapes (sets of fields): each shape has a constructor, a function
//! of the fields.
//!
//! Two records with equal fields are thus equal by congruence, wherever they occur. This is sound because a
//! model of the module can interpret a constructor as the function that builds the record. Both axioms then
//! hold: the constructed record has those fields, and any record of that shape is the constructor applied to
//! its own fields. They are stated only for shapes that are actually constructed.

use lang::ids::Id;
use lang::sort::{RecordId, Sort};
use lang::typed::Expr;

use super::{Lowering, equal, implies};
use crate::vc::{Quant, Term, VarId, VcSort};

impl Lowering<'_> {
    /// The record of a shape with these values in its fields.
    pub(super) fn record(&mut self, id: RecordId, shape: usize, values: &[Term]) -> Term {
        if self.program.module.sorts.records[id].is_union() {
            return self.injection(id, shape, values);
        }
        let name = format!("record!{}.{shape}", id.index());
        let is_new = !self.symbols.has(&name);
        let made = self.constructed(id, shape, values, &name);
        if is_new {
            self.add_constructor_axioms(id, shape, &name);
        }
        made
    }

    pub(super) fn constructed(&mut self, id: RecordId, shape: usize, values: &[Term], name: &str) -> Term {
        let record = &self.program.module.sorts.records[id];
        let sorts: Vec<Sort> =
            record.shapes[shape].iter().map(|field| record.fields[*field].sort.clone()).collect();
        let constructor = self.symbol_of(name, &sorts, &Sort::Record(id));
        Term::App(constructor, values.to_vec())
    }

    fn add_constructor_axioms(&mut self, id: RecordId, shape: usize, name: &str) {
        let record = &self.program.module.sorts.records[id];
        let fields = &record.shapes[shape];
        // A constructed record has the fields that it was constructed from.
        let mut vars = Vec::new();
        let mut values = Vec::new();
        for field in fields {
            let components = self.fresh_vars(&record.fields[*field].sort);
            values.push(components.iter().map(|(id, _)| Term::Var(*id)).collect::<Vec<_>>());
            vars.extend(components);
        }
        let made = self.constructed(id, shape, &values.concat(), name);
        let mut parts = vec![self.has_domain(id, shape, std::slice::from_ref(&made))];
        for (field, value) in fields.iter().zip(values) {
            let stored = self.field(id, *field, std::slice::from_ref(&made));
            parts.extend(stored.into_iter().zip(value).map(|(stored, value)| equal(stored, value)));
        }
        self.add_constructor_axiom(name, vars, vec![made], Term::And(parts));
        // Every record of this shape is the constructor applied to its fields.
        let vars = self.fresh_vars(&Sort::Record(id));
        let any: Vec<Term> = vars.iter().map(|(id, _)| Term::Var(*id)).collect();
        let values: Vec<Term> = fields.iter().flat_map(|field| self.field(id, *field, &any)).collect();
        let has_it = self.has_domain(id, shape, &any);
        let domain = self.domain_of(id, &any);
        let made = self.constructed(id, shape, &values, name);
        let is_it = any.into_iter().map(|components| equal(components, made.clone())).collect();
        self.add_constructor_axiom(name, vars, vec![domain], implies(has_it, Term::And(is_it)));
    }

    /// Adds an axiom of a constructor, with the given trigger if it has variables.
    pub(super) fn add_constructor_axiom(
        &mut self,
        name: &str,
        vars: Vec<(VarId, VcSort)>,
        trigger: Vec<Term>,
        body: Term,
    ) {
        let triggers = vec![trigger];
        let label = format!("background:{name}");
        if vars.is_empty() {
            return self.axioms.push((label, body));
        }
        let quant = Quant { forall: true, vars, triggers, body, name: String::new() };
        self.axioms.push((label, Term::Quant(Box::new(quant))));
    }

    /// `[r EXCEPT !.f = e]`. If the shape of `r` has a field of that name, the record is rebuilt with the new
    /// value, at the value's sort; otherwise it is unchanged.
    pub(super) fn field_update(&mut self, record: &Expr, field: usize, value: &Expr, e: &Expr) -> Vec<Term> {
        let Sort::Record(id) = record.sort else { return self.unspecified(e) };
        let sort = &self.program.module.sorts.records[id];
        let old = self.term(record);
        let new = self.term(value);
        let mut updated = if self.single_shape(id).is_some() { Vec::new() } else { old.clone() };
        for (shape, fields) in sort.shapes.iter().enumerate() {
            let is_it = |shape_field: &usize| sort.fields[*shape_field].name == sort.fields[field].name;
            if !fields.iter().any(is_it) {
                continue;
            }
            let with_it = |shape_field: &usize| if is_it(shape_field) { field } else { *shape_field };
            let mut wanted: Vec<usize> = fields.iter().map(with_it).collect();
            wanted.sort_unstable();
            let values: Vec<Term> = wanted
                .iter()
                .flat_map(|shape_field| {
                    if *shape_field == field { new.clone() } else { self.field(id, *shape_field, &old) }
                })
                .collect();
            if self.single_shape(id).is_some() {
                return values;
            }
            let made = match sort.shapes.iter().position(|other| *other == wanted) {
                Some(shape) => vec![self.record(id, shape, &values)],
                // The sort has no shape for such a record.
                None => self.unspecified(e),
            };
            let has_it = self.has_domain(id, shape, &old);
            updated = Self::ite(&has_it, made, updated);
        }
        updated
    }
}
