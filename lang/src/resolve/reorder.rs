//! Sorts definitions topologically after a configuration's overrides have made some of them refer to later
//! ones.
//!
//! Each body is rebuilt with the constructors that the resolver uses, so that levels and primed parameters
//! are those of the replacements.

use indexmap::{IndexMap, IndexSet};

use super::Resolver;
use super::recursion::Recursion;
use crate::diag::{Code, Diagnostic};
use crate::ids::IdVec;
use crate::resolved::{Def, DefId, Expr, ExprKind, Level, Proof};
use crate::stack::with_stack_growth;
use crate::typed::Time;

struct Reordering {
    old: IdVec<DefId, Def>,
    new_ids: IndexMap<DefId, DefId>,
    /// The definitions being visited, outermost first.
    path: IndexSet<DefId>,
}

impl Resolver<'_> {
    /// Restores the invariant that a body mentions only earlier definitions; fails if overrides form a cycle.
    pub(super) fn reorder_definitions(&mut self) -> Result<(), Box<Diagnostic>> {
        self.recursion = Recursion::default();
        let old = std::mem::take(&mut self.out.defs);
        let mut order = Reordering { old, new_ids: IndexMap::new(), path: IndexSet::new() };
        for id in order.old.ids() {
            if let Err(error) = self.move_definition(id, &mut order) {
                self.out.defs = order.old;
                return Err(error);
            }
        }
        let new_ids = &order.new_ids;
        for id in self.out.defs.ids() {
            self.out.defs[id].owner = self.out.defs[id].owner.map(|owner| new_ids[&owner]);
        }
        let mut facts = std::mem::take(&mut self.out.facts);
        for fact in &mut facts {
            fact.statement = self.rebuild(&fact.statement, new_ids);
            if let Proof::By(hints) = &mut fact.proof {
                hints.defs.iter_mut().for_each(|id| *id = new_ids[&*id]);
            }
        }
        self.out.facts = facts;
        self.out.inherited.iter_mut().for_each(|inherited| inherited.def = new_ids[&inherited.def]);
        Ok(())
    }

    fn move_definition(&mut self, id: DefId, order: &mut Reordering) -> Result<(), Box<Diagnostic>> {
        if order.new_ids.contains_key(&id) {
            return Ok(());
        }
        let def = order.old[id].clone();
        if let (start, false) = order.path.insert_full(id) {
            let names: Vec<&str> =
                order.path.iter().skip(start).map(|id| order.old[*id].name.as_str()).collect();
            let message =
                format!("the overrides of the configuration make the definition of `{}` cyclic", def.name);
            let error = Diagnostic::error(Code("invalid-configuration"), message, def.span, "");
            return Err(error.note(format!("the cycle is {} -> {}", names.join(" -> "), def.name)).into());
        }
        let mut waiting = vec![&def.body];
        while let Some(expr) = waiting.pop() {
            if let ExprKind::Apply(callee, ..) = expr.kind
                && !(callee == id && def.recursive)
            {
                with_stack_growth(|| self.move_definition(callee, order))?;
            }
            expr.kind.for_each_child(|child| waiting.push(child));
        }
        order.path.pop();
        let new = self.out.defs.push(def.clone());
        order.new_ids.insert(id, new);
        let body = self.rebuild(&def.body, &order.new_ids);
        self.out.defs[new].primed = self.primed_params(&body, &def.params);
        self.out.defs[new].body = body;
        Ok(())
    }

    fn rebuild(&mut self, expr: &Expr, new_ids: &IndexMap<DefId, DefId>) -> Expr {
        let kind = expr.kind.map_children(|child| self.rebuild(child, new_ids));
        let ExprKind::Apply(id, args, time) = kind else { return self.make(kind, expr.span) };
        let id = new_ids[&id];
        let time = if self.out.defs[id].body.level == Level::Constant { Time::Now } else { time };
        self.apply(id, args, time, expr.span)
    }
}
