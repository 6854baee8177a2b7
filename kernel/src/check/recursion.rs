//! The checker's steps about recursive definitions. Each finds a definition, translates it and the step's
//! formulas, and applies a rule of [`crate::rules`].

use indexmap::IndexSet;
use lang::ids::Id;
use lang::resolved::DefId;

use super::{Checker, formula};
use crate::certificate::{Rule, Step};
use crate::load::Loaded;
use crate::logic::{as_formula, as_value};
use crate::rules::{self, Clause, Goal, Induction, Signature, Statement};
use crate::term::Term;
use crate::translate::is_mutually_recursive;

/// A recursive definition `call == body`.
#[derive(Debug)]
pub struct Definition {
    /// Its name in a step with the rule `signature`.
    pub subject: String,
    /// Its operator, applied to `params` and then to the state variables that it reads.
    pub call: Term,
    /// A fresh constant for each parameter. Those of a local definition start with the variables that it
    /// captures.
    pub params: Vec<Term>,
    /// Its body as a value, in terms of `params`. That of a function is `[x \in S |-> e]`.
    pub body: Term,
    /// Whether it is written `f[x \in S] == e`.
    pub is_function: bool,
}

impl<'a> Checker<'a> {
    /// The definition of a [`crate::term::Symbol::Recursive`].
    pub fn unfolded(&mut self, index: usize) -> Result<Definition, String> {
        self.definition(DefId::from_index(index))
    }

    /// The subjects by which the rule `signature` knows the recursive definitions with a name.
    pub fn recursive_subjects(&self, name: &str) -> Vec<String> {
        self.recursive_definitions(name).map(|id| self.subject_of(id)).collect()
    }

    /// The names of all recursive definitions, with those that the formulas of a certificate bring in.
    pub fn recursive_names(&self) -> IndexSet<String> {
        self.loaded.module.defs.iter().filter(|it| it.recursive).map(|it| it.name.clone()).collect()
    }

    /// The goals of a step with the rule `signature`, as those of the only conjunct of an induction.
    pub fn signature_goals(&mut self, step: &Step) -> Result<Induction, String> {
        self.signature(step).map(|(goals, _)| goals)
    }

    /// Reduces a step with the rule `signature` to its goals, and the laws that are valid if they are.
    /// [`rules::signature()`] states the rule.
    pub(super) fn signature(&mut self, step: &Step) -> Result<(Induction, Vec<Statement>), String> {
        let mut namesakes = self.recursive_definitions(step.subject.split('#').next().unwrap_or_default());
        let id =
            namesakes.find(|id| self.subject_of(*id) == step.subject).ok_or("there is no such definition")?;
        let Definition { call, params, body, is_function, .. } = self.definition(id)?;

        let translate = &mut |clause: Clause, args: &[Term]| {
            let (id, args) = clause_definition(self.loaded, step, clause, args)?;
            self.translator.body(id, args)
        };
        let Signature { goal, law, equation, continuity } =
            rules::signature(&call, &params, &body, is_function, translate)?;

        let mut laws = vec![
            Statement::new(&format!("signature of {}", step.subject), &law)?,
            Statement::new(&format!("equation of {}", step.subject), &equation)?,
        ];
        if let Some(continuity) = continuity {
            laws.push(Statement::unconditional(&format!("continuity of {}", step.subject), continuity));
        }
        Ok((Induction::of_formula(&goal, &self.known)?, laws))
    }

    /// Reduces a step with the rule `recursion` to the goals that the definition `name` terminates, and its
    /// equation. [`rules::recursion()`] states the rule.
    pub(super) fn recursion(&mut self, name: &str, measure: &str) -> Result<(Vec<Goal>, Statement), String> {
        let id =
            self.recursive_definitions(name).next().ok_or_else(|| format!("`{name}` is not recursive"))?;
        let Definition { call, params, body, is_function, .. } = self.definition(id)?;
        let measure = &mut |scope: &[Term]| formula(self.loaded, &mut self.translator, measure, scope);
        let [termination, equation] = rules::recursion(&call, &params, &body, is_function, measure)?;
        Ok((rules::deduction(&termination, &self.known), equation))
    }

    /// Reduces a step with the rule `postcondition` to the goals of its induction, and its claim.
    ///
    /// This is [`rules::well_founded()`] for a formula of the certificate. The definition only lends its `name`:
    /// the goals know of it what earlier steps have established.
    pub(super) fn postcondition(
        &mut self,
        name: &str,
        formulas: &[String],
    ) -> Result<(Vec<Goal>, Vec<Statement>), String> {
        let [claim, measure] = formulas else { return Err("the rule takes two formulas".to_owned()) };
        let claim = as_formula(formula(self.loaded, &mut self.translator, claim, &[])?);
        let measure = &mut |scope: &[Term]| formula(self.loaded, &mut self.translator, measure, scope);

        // The number tells several postconditions of one definition apart.
        let name = format!("postcondition {} of {name}", self.known.len());
        let goals = rules::deduction(&rules::well_founded(&name, &claim, measure)?, &self.known);
        Ok((goals, vec![Statement::new(&name, &claim)?]))
    }

    /// The laws of a step with the rule `sum` or `replay`, for all definitions with this name. [`rules::fold_laws`] and
    /// [`rules::replay_laws`] state the rules.
    pub(super) fn folds(&mut self, name: &str, rule: Rule) -> Result<Vec<Statement>, String> {
        let (mut laws, mut symbols) = (Vec::new(), IndexSet::new());
        for id in self.recursive_definitions(name) {
            let Definition { call, params, body, is_function, .. } = self.definition(id)?;
            // Equal copies of a definition share their symbol, and so their laws.
            if !symbols.insert(call.op.clone()) {
                continue;
            }
            if rule == Rule::Sum {
                laws.extend(rules::fold_laws(&call, &params, &body, is_function));
            } else if !is_function {
                laws.extend(rules::replay_laws(&call, &params, &body));
            }
        }
        let lack = if rule == Rule::Sum { "neither a sum nor a selection" } else { "no replay" };
        if laws.is_empty() { Err(format!("`{name}` is {lack}")) } else { Ok(laws) }
    }

    /// The recursive definitions with a name, in order. Local definitions and instances can repeat a name.
    fn recursive_definitions<'n>(&self, name: &'n str) -> impl Iterator<Item = DefId> + use<'a, 'n> {
        let defs = &self.loaded.module.defs;
        defs.ids().filter(move |id| defs[*id].recursive && defs[*id].name == name)
    }

    /// `F#n`, for the recursive definition that is number `n` among those with the name `F`.
    fn subject_of(&self, id: DefId) -> String {
        let name = &self.loaded.module.defs[id].name;
        format!("{name}#{}", self.recursive_definitions(name).filter(|other| *other <= id).count())
    }

    /// Translates a recursive definition.
    fn definition(&mut self, id: DefId) -> Result<Definition, String> {
        let Loaded { module, sources, .. } = self.loaded;
        // This is a side condition of all rules about recursion. They treat other operators
        // as given, so none of those may depend on this one.
        if is_mutually_recursive(module, id) {
            return Err("there is no rule for mutual recursion".to_owned());
        }

        // Resolution gives `f[x \in S] == e` the same body as `f == [x \in S |-> e]`. Only the first means
        // `CHOOSE f : f = [x \in S |-> e]`, so the source text has to tell them apart.
        let span = module.defs[id].span;
        let after_name = sources.files[span.file].text.get(span.end as usize..).unwrap_or_default();
        let is_function = after_name.trim_start().starts_with('[');

        let params = self.translator.parameters(id);
        let call = self.translator.call(id, params.clone())?;
        let body = as_value(self.translator.body(id, &params)?);
        Ok(Definition { subject: self.subject_of(id), call, params, body, is_function })
    }
}

/// The definition that holds a clause of a step with the rule `signature`, and the arguments that it takes: all, or for a
/// postcondition perhaps only the value.
fn clause_definition<'t>(
    loaded: &Loaded,
    step: &Step,
    clause: Clause,
    args: &'t [Term],
) -> Result<(DefId, &'t [Term]), String> {
    const MISFIT: &str = "the formulas do not fit the definition";
    let id = *step.formulas.get(clause as usize).and_then(|text| loaded.formulas.get(text)).ok_or(MISFIT)?;
    let args = match (clause, loaded.module.defs[id].params.len()) {
        (_, n_params) if n_params == args.len() => args,
        (Clause::Postcondition, 1) => &args[args.len() - 1..],
        _ => return Err(MISFIT.to_owned()),
    };
    // This is side condition 7 of the rule. Under `ENABLED`, a prime does not raise the level of the result.
    if loaded.module.defs[id].primed.contains(&true) {
        return Err("a signature primes one of its parameters".to_owned());
    }
    Ok((id, args))
}
