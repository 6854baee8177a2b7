//! Encodes the accessors of records and functions in first-order logic: domains, fields and applications. A
//! record sort may have several *shapes*, each a set of fields with sorts.

use lang::ids::Id;
use lang::sort::{RecordId, Sort};
use lang::typed::{Expr, ExprKind, Time};

use super::{DOMAIN, Lowering, Polarity, equal};
use crate::vc::{SymbolKind, Term};

impl Lowering<'_> {
    /// Shapes with the same field names have the same domain, whatever the sorts of their fields.
    pub(super) fn domain_number(&self, id: RecordId, shape: usize) -> i128 {
        i128::try_from(self.program.same_domain(id, shape).0).unwrap_or(0)
    }

    /// The integer that encodes a record's set of field names.
    pub(super) fn domain_of(&mut self, id: RecordId, record: &[Term]) -> Term {
        let result = self.vc_sort(&Sort::Int);
        let arg = self.vc_sort(&Sort::Record(id));
        let symbol = self.symbol(format!("domain:Record{}", id.index()), vec![arg], result);
        Term::App(symbol, record.to_vec())
    }

    /// The formula that a record has the field names of a shape.
    fn domain_is(&mut self, id: RecordId, shape: usize, record: &[Term]) -> Term {
        equal(self.domain_of(id, record), Term::Int(self.domain_number(id, shape)))
    }

    pub(super) fn has_domain(&mut self, id: RecordId, shape: usize, record: &[Term]) -> Term {
        if self.program.module.sorts.records[id].is_union() {
            return self.has_variant(id, shape, record);
        }
        let domain = self.domain_is(id, shape, record);
        if !self.shares_names(id, shape) {
            return domain;
        }
        // Another shape has the same fields with other sorts. `r \in [from : Int]` must not follow merely
        // from `r` having a field `from` of some sort.
        let has_shape = format!("shape:Record{}.{shape}", id.index());
        let has_shape = self.predicate(&has_shape, &[Sort::Record(id)], record.to_vec());
        Term::And(vec![domain, has_shape])
    }

    /// `x \in DOMAIN r`, for a record: `x` is the name of a field of the shape that `r` has.
    pub(super) fn is_field_name(&mut self, element: &[Term], record: &Expr) -> Term {
        let (Sort::Record(id), Some(candidate)) = (&record.sort, element.first()) else {
            return Term::Bool(true);
        };
        let id = *id;
        let sort = &self.program.module.sorts.records[id];
        let is_named = |this: &mut Self, shape: &[usize]| {
            let names = shape
                .iter()
                .filter(|field| Some(**field) != sort.unnamed_field())
                .map(|field| this.string(&sort.fields[*field].name));
            Term::Or(names.map(|name| equal(candidate.clone(), name)).collect())
        };
        if let Some(shape) = self.single_shape(id) {
            return is_named(self, shape);
        }
        let terms = self.term(record);
        let mut cases = Vec::new();
        for (number, shape) in sort.shapes.iter().enumerate() {
            if self.domain_number(id, number) == i128::try_from(number).unwrap_or_default() {
                let has_it = self.domain_is(id, number, &terms);
                cases.push(Term::And(vec![has_it, is_named(self, shape)]));
            }
        }
        if let Some(further) = sort.unnamed_field() {
            // A record of none of the shapes written in the module may have any other field.
            let closed = sort.shapes.iter().enumerate().filter(|(_, shape)| !shape.contains(&further));
            let is_closed = Term::Or(closed.map(|(number, _)| self.domain_is(id, number, &terms)).collect());
            let name = format!("further:Record{}", id.index());
            let has_it = self.predicate(&name, &[Sort::Str, Sort::Record(id)], [element, &terms].concat());
            cases.push(Term::And(vec![Term::Not(Box::new(is_closed)), has_it]));
        }
        Term::Or(cases)
    }

    /// Whether another shape has the same field names.
    pub(super) fn shares_names(&self, id: RecordId, shape: usize) -> bool {
        self.program.same_domain(id, shape).1
    }

    pub(super) fn field(&mut self, id: RecordId, field: usize, record: &[Term]) -> Vec<Term> {
        let sorts = &self.program.module.sorts.records[id];
        if let Some(fields) = self.single_shape(id) {
            let mut from = 0;
            for shape_field in fields {
                let width = self.width(&sorts.fields[*shape_field].sort);
                if *shape_field == field {
                    return record[from..from + width].to_vec();
                }
                from += width;
            }
        }
        let of = &sorts.fields[field];
        let name = format!(".{}:{}.{field}", of.name, id.index());
        self.apply_symbols(&name, &[Sort::Record(id)], record, &of.sort)
    }

    pub(super) fn variable_name(&self, id: lang::typed::VariableId, at: Time) -> String {
        let name = &self.program.module.variables[id].name;
        if at == Time::Next { format!("{name}'") } else { name.clone() }
    }

    pub(super) fn in_domain_of(&mut self, from: &Sort, to: &Sort, argument: &[Term], function: Term) -> Term {
        let sort = Sort::Function(from.clone().into(), to.clone().into());
        let name = format!("{DOMAIN}:{}", self.sort_name(&sort));
        let mut args = argument.to_vec();
        args.push(function);
        let term = self.predicate(&name, &[from.clone(), sort], args);
        self.accessor(SymbolKind::Domain, term)
    }

    pub(super) fn apply_element(
        &mut self,
        from: &Sort,
        to: &Sort,
        argument: &[Term],
        function: Term,
    ) -> Vec<Term> {
        let sort = Sort::Function(from.clone().into(), to.clone().into());
        let name = format!("apply:{}", self.sort_name(&sort));
        let mut args = argument.to_vec();
        args.push(function);
        let components = self.apply_symbols(&name, &[from.clone(), sort], &args, to);
        components.into_iter().map(|term| self.accessor(SymbolKind::Application, term)).collect()
    }

    /// `x \in DOMAIN f`.
    pub(super) fn in_domain(&mut self, sort: &Sort, element: &[Term], function: &Expr) -> Term {
        use ExprKind as K;
        match &function.kind {
            K::Variable(id, at) => {
                let name = format!("{DOMAIN} {}", self.variable_name(*id, *at));
                self.predicate(&name, std::slice::from_ref(sort), element.to_vec())
            }
            K::Constant(id) => {
                let name = format!("{DOMAIN} {}", self.program.module.constants[*id].name);
                self.predicate(&name, std::slice::from_ref(sort), element.to_vec())
            }
            K::Function(binder, _) => match &binder.domain {
                Some(domain) => self.membership(sort, element, domain, Polarity::Both),
                None => Term::Bool(true),
            },
            K::Except(base, _, _) => self.in_domain(sort, element, base),
            K::Sequence(items) => Self::in_literal(element, items.len()),
            K::If(condition, then, otherwise) => Term::Ite(
                Box::new(self.formula(condition, Polarity::Both)),
                Box::new(self.in_domain(sort, element, then)),
                Box::new(self.in_domain(sort, element, otherwise)),
            ),
            _ => {
                let Sort::Function(from, to) = function.sort.clone() else { return Term::Bool(true) };
                let function = self.one(function);
                self.in_domain_of(&from, &to, element, function)
            }
        }
    }

    /// `f[x]`, for an argument that is already lowered.
    pub(super) fn apply_function(
        &mut self,
        from: &Sort,
        to: &Sort,
        argument: &[Term],
        function: &Expr,
    ) -> Vec<Term> {
        use ExprKind as K;
        match &function.kind {
            K::Variable(id, at) => {
                let name = self.variable_name(*id, *at);
                self.apply_symbols(&name, std::slice::from_ref(from), argument, to)
            }
            K::Constant(id) => {
                let name = self.program.module.constants[*id].name.clone();
                self.apply_symbols(&name, std::slice::from_ref(from), argument, to)
            }
            _ => {
                let element = self.one(function);
                self.apply_element(from, to, argument, element)
            }
        }
    }
}
