//! The checker's steps about recursive definitions.

use lang::ids::Id;
use lang::resolved::DefId;

use super::{Checker, formula};
use crate::certificate::Step;
use crate::load::Loaded;
use crate::logic::{as_formula, as_value};
use crate::rules::{self, Clause, Goal, Induction, Statement};
use crate::term::Term;
use crate::translate::reach;

/// A recursive definition `call == body`.
#[derive(Debug)]
#[expect(missing_docs, reason = "the names say it all")]
pub struct Definition {
    /// Its name in a step with the rule `signature`.
    pub subject: String,
    pub call: Term,
    pub params: Vec<Term>,
    pub body: Term,
    /// Whether it is written `f[x \in S] == e`.
    pub is_function: bool,
}

impl<'a> Checker<'a> {
    /// The definition of a [`crate::term::Symbol::Recursive`].
    pub fn unfolded(&mut self, index: usize) -> Result<Definition, String> {
        self.definition(DefId::from_index(index))
    }

    /// The goals of a step with the rule `signature`, as those of the only conjunct of an induction.
    pub fn signature_goals(&mut self, step: &Step) -> Result<Induction, String> {
        self.signature(step).map(|(goals, _)| goals)
    }

    pub(super) fn signature(&mut self, step: &Step) -> Result<(Induction, Statement), String> {
        let mut namesakes = self.recursive_definitions(step.subject.split('#').next().unwrap_or_default());
        let id =
            namesakes.find(|it| self.subject_of(*it) == step.subject).ok_or("there is no such definition")?;
        let Definition { call, params, body, is_function, .. } = self.definition(id)?;

        let Self { loaded, translator, .. } = self;
        let [goal, law] =
            rules::signature(&call, &params, &body, is_function, &mut |clause: Clause, args| {
                let id = step.formulas.get(clause as usize).and_then(|text| loaded.formulas.get(text));
                let id = id.filter(|it| loaded.module.defs[**it].params.len() == args.len());
                translator.body(*id.ok_or("the formulas do not fit the definition")?, args)
            })?;

        let name = format!("signature of {}", step.subject);
        Ok((Induction::of_formula(&goal, &self.known)?, Statement::new(&name, &law)?))
    }

    fn subject_of(&self, id: DefId) -> String {
        let name = &self.loaded.module.defs[id].name;
        format!("{name}#{}", self.recursive_definitions(name).filter(|it| *it <= id).count())
    }

    /// Reduces a step with the rule `recursion` to the goals that the definition `name` terminates, and its
    /// equation.
    pub(super) fn recursion(&mut self, name: &str, measure: &str) -> Result<(Vec<Goal>, Statement), String> {
        let id =
            self.recursive_definitions(name).next().ok_or_else(|| format!("`{name}` is not recursive"))?;
        let Definition { call, params, body, is_function, .. } = self.definition(id)?;
        let measure = &mut |scope: &[Term]| formula(self.loaded, &mut self.translator, measure, scope);
        let [termination, equation] = rules::recursion(&call, &params, &body, is_function, measure)?;
        Ok((rules::deduction(&termination, &self.known), equation))
    }

    /// Reduces a step with the rule `postcondition` to the goals of its induction.
    pub(super) fn postcondition(
        &mut self,
        name: &str,
        formulas: &[String],
    ) -> Result<(Vec<Goal>, Vec<Statement>), String> {
        let [claim, measure] = formulas else { return Err("the rule takes two formulas".to_owned()) };
        let claim = as_formula(formula(self.loaded, &mut self.translator, claim, &[])?);
        let measure = &mut |scope: &[Term]| formula(self.loaded, &mut self.translator, measure, scope);

        let name = format!("postcondition {} of {name}", self.known.len());
        let goals = rules::deduction(&rules::well_founded(&name, &claim, measure)?, &self.known);
        Ok((goals, vec![Statement::new(&name, &claim)?]))
    }

    /// The laws of a step with the rule `sum`.
    pub(super) fn folds(&mut self, name: &str) -> Result<Vec<Statement>, String> {
        let mut laws = Vec::new();
        for id in self.recursive_definitions(name) {
            let Definition { call, params, body, is_function, .. } = self.definition(id)?;
            laws.extend(rules::fold_laws(&call, &params, &body, is_function));
        }
        if laws.is_empty() { Err(format!("`{name}` is neither a sum nor a selection")) } else { Ok(laws) }
    }

    fn recursive_definitions<'n>(&self, name: &'n str) -> impl Iterator<Item = DefId> + use<'a, 'n> {
        let defs = &self.loaded.module.defs;
        defs.ids().filter(move |id| defs[*id].recursive && defs[*id].name == name)
    }

    /// Translates a recursive definition.
    fn definition(&mut self, id: DefId) -> Result<Definition, String> {
        let Loaded { module, sources, .. } = self.loaded;
        // The rules treat other operators as given, so none of them may depend on this one.
        let is_mutual = |it| it != id && module.defs[it].recursive && reach(module, it).0.contains(&id);
        if reach(module, id).0.into_iter().any(is_mutual) {
            return Err("there is no rule for mutual recursion".to_owned());
        }

        let span = module.defs[id].span;
        let after_name = sources.files[span.file].text.get(span.end as usize..).unwrap_or_default();
        let params = self.translator.parameters(id);
        let (call, body) =
            (self.translator.call(id, params.clone())?, as_value(self.translator.body(id, &params)?));
        Ok(Definition {
            subject: self.subject_of(id),
            call,
            params,
            body,
            is_function: after_name.trim_start().starts_with('['),
        })
    }
}
