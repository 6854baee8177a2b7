//! Encodes equality. A set, function or record that is a first-order term (an *element*) is compared with the
//! solver's own equality, extended by extensionality where an equality must be proved.

use lang::sort::{RecordId, Sort};
use lang::typed::{Expr, ExprKind};

use super::super::clauses::SKOLEM;
use super::super::is_element;
use super::sequences::is_of_numbers;
use super::{Lowering, Polarity, equal, implies};
use crate::vc::Term;

impl Lowering<'_> {
    pub(super) fn equality(&mut self, left: &Expr, right: &Expr, polarity: Polarity) -> Term {
        match &left.sort {
            Sort::Set(inner) if !(is_element(left) && is_element(right)) => {
                let vars = self.fresh_vars(inner);
                let element: Vec<Term> = vars.iter().map(|(id, _)| Term::Var(*id)).collect();
                let in_left = self.membership(inner, &element, left, Polarity::Both);
                let in_right = self.membership(inner, &element, right, Polarity::Both);
                Self::quant(true, vars, equal(in_left, in_right))
            }
            Sort::Function(from, to) if !(is_element(left) && is_element(right)) => {
                let vars = self.fresh_vars(from);
                let argument: Vec<Term> = vars.iter().map(|(id, _)| Term::Var(*id)).collect();
                let inside = self.in_domain(from, &argument, left);
                let same_domain = equal(inside.clone(), self.in_domain(from, &argument, right));
                let value_left = self.apply_function(from, to, &argument, left);
                let value_right = self.apply_function(from, to, &argument, right);
                let same = self.components_equal(to, &value_left, &value_right, polarity);
                let contents = Self::quant(true, vars, Term::And(vec![same_domain, implies(inside, same)]));
                if polarity == Polarity::Refuted || !is_of_numbers(from) || !self.has_lengths {
                    return contents;
                }
                Term::And(vec![contents, self.same_length(left, right)])
            }
            sort => {
                let sort = sort.clone();
                if matches!(left.kind, ExprKind::Record(..)) {
                    let element = self.term(right);
                    return self.element_equality(&sort, &element, left, polarity);
                }
                let element = self.term(left);
                self.element_equality(&sort, &element, right, polarity)
            }
        }
    }

    /// The formula that an element equals an expression; a record literal is compared field by field.
    pub(super) fn element_equality(
        &mut self,
        sort: &Sort,
        element: &[Term],
        to: &Expr,
        polarity: Polarity,
    ) -> Term {
        if let (Sort::Record(id), ExprKind::Record(_, shape, values)) = (sort, &to.kind)
            && self.single_shape(*id).is_none()
        {
            let fields = &self.program.module.sorts.records[*id].shapes[*shape];
            let mut parts = vec![self.has_domain(*id, *shape, element)];
            for (field, value) in fields.iter().zip(values) {
                let field_terms = self.field(*id, *field, element);
                parts.push(self.element_equality(&value.sort.clone(), &field_terms, value, polarity));
            }
            return Term::And(parts);
        }
        let other = self.term(to);
        self.components_equal(sort, element, &other, polarity)
    }

    pub(super) fn components_equal(
        &mut self,
        sort: &Sort,
        left: &[Term],
        right: &[Term],
        polarity: Polarity,
    ) -> Term {
        let components = self.components(sort);
        let parts = components
            .iter()
            .zip(left.iter().zip(right))
            .map(|(component, (left, right))| self.component_equal(component, left, right, polarity))
            .collect();
        Term::And(parts)
    }

    /// Equality of elements; where it must be proved, equal contents suffice.
    pub(super) fn component_equal(
        &mut self,
        sort: &Sort,
        left: &Term,
        right: &Term,
        polarity: Polarity,
    ) -> Term {
        let plain = equal(left.clone(), right.clone());
        if polarity == Polarity::Asserted {
            return plain;
        }
        let contents = match sort {
            Sort::Set(inner) if polarity == Polarity::Both => return self.sets_equal(inner, left, right),
            Sort::Set(inner) => {
                let vars = self.fresh_vars(inner);
                let element: Vec<Term> = vars.iter().map(|(id, _)| Term::Var(*id)).collect();
                let in_left = self.member(inner, &element, left.clone());
                let in_right = self.member(inner, &element, right.clone());
                Self::quant(true, vars, equal(in_left, in_right))
            }
            Sort::Function(from, to) => {
                let vars = self.fresh_vars(from);
                let argument: Vec<Term> = vars.iter().map(|(id, _)| Term::Var(*id)).collect();
                let inside = self.in_domain_of(from, to, &argument, left.clone());
                let same_domain =
                    equal(inside.clone(), self.in_domain_of(from, to, &argument, right.clone()));
                let value_left = self.apply_element(from, to, &argument, left.clone());
                let value_right = self.apply_element(from, to, &argument, right.clone());
                let same = self.components_equal(to, &value_left, &value_right, Polarity::Asserted);
                Self::quant(true, vars, Term::And(vec![same_domain, implies(inside, same)]))
            }
            // Two values of the union sort are compared part by part only if one is an injection.
            Sort::Record(_) if self.program.module.sorts.is_union(sort) => return plain,
            Sort::Record(id) => self.same_contents(*id, left, right),
            Sort::Bool | Sort::Int | Sort::Str | Sort::Uninterpreted(_) | Sort::Tuple(_) => return plain,
        };
        Term::Or(vec![plain, contents])
    }

    /// The formula that two records have the same shape and equal fields.
    fn same_contents(&mut self, id: RecordId, left: &Term, right: &Term) -> Term {
        let record = &self.program.module.sorts.records[id];
        let (left, right) = (std::slice::from_ref(left), std::slice::from_ref(right));

        let mut cases = Vec::new();
        for (shape, fields) in record.shapes.iter().enumerate() {
            let mut parts = vec![self.has_domain(id, shape, left), self.has_domain(id, shape, right)];
            for field in fields {
                let (of_left, of_right) = (self.field(id, *field, left), self.field(id, *field, right));
                let sort = &record.fields[*field].sort;
                parts.push(self.components_equal(sort, &of_left, &of_right, Polarity::Asserted));
            }
            cases.push(Term::And(parts));
        }
        Term::Or(cases)
    }

    /// Equality of two sets that is both assumed and proved, as in a condition. A quantifier would have to be
    /// instantiated there, so an axiom says that different sets differ at an element, which this equality names.
    ///
    /// Sound: the symbol is interpreted as an element at which they differ, if there is one.
    fn sets_equal(&mut self, inner: &Sort, left: &Term, right: &Term) -> Term {
        let sort = Sort::Set(inner.clone().into());
        let name = format!("{SKOLEM}difference:{}", self.sort_name(inner));
        let sorts = [sort.clone(), sort.clone()];
        let agree = |this: &mut Self, left: &Term, right: &Term| {
            let element = this.apply_symbols(&name, &sorts, &[left.clone(), right.clone()], inner);
            let in_left = this.member(inner, &element, left.clone());
            (equal(in_left, this.member(inner, &element, right.clone())), element)
        };

        let is_new = !self.symbols.has(&name) && !self.symbols.has(&format!("{name}/0"));
        let (same_there, element) = agree(self, left, right);
        if is_new && !element.is_empty() {
            let vars = [self.fresh_vars(&sort), self.fresh_vars(&sort)].concat();
            let (first, second) = (Term::Var(vars[0].0), Term::Var(vars[1].0));
            let (same, mut trigger) = agree(self, &first, &second);
            trigger.truncate(1);
            self.add_constructor_axiom("difference", vars, trigger, implies(same, equal(first, second)));
        }
        Term::Or(vec![equal(left.clone(), right.clone()), same_there])
    }
}
