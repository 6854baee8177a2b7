//! The builder that collects the nodes and obligations of the proof tree.
//!
//! A *recheck* is an extra obligation that validates how a formula was split. A *trail* is the recorded
//! derivation of an obligation, and a *move* is one step of it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lang::source::Span;
use lang::typed::Expr;

use super::recheck::SplitFormula;
use super::well_definedness::{DefinedCone, DefinedGuards, VariableTypesCache};
use crate::obligation::{
    Closed, Effort, Hypothesis, Node, NodeId, Obligation, ObligationIdx, ObligationKind, OriginalFormula,
    ProofTree, Source,
};
use crate::program::Program;
use crate::step_limit::{MAX_PARTS, StepLimit, TooLarge};
use crate::trail::{Move, Trail};

/// Builds the proof tree, and gives every node a unique path.
#[derive(Default)]
pub(crate) struct TreeBuilder {
    pub(crate) tree: ProofTree,
    /// The formulas that were split into cases; `None` unless rechecks are requested.
    pub(crate) split_formulas: Option<Vec<SplitFormula>>,
    /// The work budget, which limits the size of each obligation.
    pub(crate) budget: Arc<StepLimit>,
    /// The variable types of each specification.
    pub(super) specifications: VariableTypesCache,
    /// The branches whose guards are proved to be well defined.
    pub(super) defined_guards: Vec<DefinedGuards>,
    /// The inherited theorems that the current plan [restates](crate::obligation::TheoremPlan::restated).
    pub(super) restated: BTreeSet<usize>,
    /// The parts that the current plan has [checked](crate::obligation::TheoremPlan::checked_parts).
    pub(super) checked_parts: BTreeSet<(lang::typed::alpha::Key, crate::obligation::SpecificationPart)>,
    /// The cones of influence within which all steps are proved to be well defined.
    pub(super) defined_cones: Vec<DefinedCone>,
    /// Dependencies that are attached to every obligation added while this is set.
    pub(crate) common_dependencies: Vec<Source>,
    paths: BTreeMap<String, usize>,
}

/// An obligation that has not been inserted into the tree, and so has no id.
pub(crate) struct DraftObligation {
    pub(crate) kind: ObligationKind,
    pub(crate) hypotheses: Vec<Hypothesis>,
    pub(crate) goal: Expr,
    pub(crate) dependencies: Vec<Source>,
    pub(crate) closed: Option<Closed>,
    pub(crate) span: Span,
    pub(crate) action: Option<Span>,
    pub(crate) original: Option<Arc<OriginalFormula>>,
}

impl TreeBuilder {
    /// Returns the limit that an obligation exceeds, if it is too large to split or to encode.
    fn too_large(&self, index: ObligationIdx) -> Option<TooLarge> {
        let obligation = &self.tree.obligations[index];
        if let Some(refused) = self.budget.take_rejection(&obligation.goal) {
            return Some(refused);
        }
        (obligation.n_nodes() > MAX_PARTS).then(|| self.budget.too_large())
    }

    /// Records a formula that was split into cases, if rechecks are requested.
    pub(crate) fn record_split(&mut self, whole: impl FnOnce() -> SplitFormula) {
        if let Some(wholes) = &mut self.split_formulas {
            wholes.push(whole());
        }
    }

    /// Records the trail of an obligation, if trails are requested: the source formula and the moves applied
    /// to it.
    pub(crate) fn record_trail(
        &mut self,
        program: &Program,
        obligation: ObligationIdx,
        written: &Expr,
        moves: [&[Move]; 2],
    ) {
        if program.has_trails() {
            let trail = Trail { written: written.clone(), moves: moves.concat() };
            self.tree.trails.insert(obligation, trail);
        }
    }

    /// Raises the budget of the obligations among `sources` to at least the given level.
    pub(crate) fn raise_effort(&mut self, sources: &[Source], worth: Effort) {
        for source in sources {
            if let Source::Obligation(idx) = source {
                let known = &mut self.tree.obligations[*idx].effort;
                *known = (*known).max(worth);
            }
        }
    }

    /// Lets the next derivation use the paths of earlier ones. Only one derivation of a theorem is reported.
    pub(crate) fn forget_paths(&mut self) {
        self.paths.clear();
    }

    /// Adds a node without a parent.
    pub(crate) fn add_root(&mut self, name: &str, span: Span) -> NodeId {
        self.add_node(None, name.to_owned(), name, span)
    }

    /// Returns the child with the given name, creating it if necessary. A dotted name creates intermediate
    /// nodes.
    pub(crate) fn child(&mut self, parent: NodeId, segment: &str, title: &str, span: Span) -> NodeId {
        let mut node = parent;
        for part in segment.split('.') {
            let path = format!("{}.{part}", self.tree.nodes[node].path);
            let existing = self.tree.nodes[node].children.iter().copied().find(|child| {
                self.tree.nodes[*child].path == path && self.tree.nodes[*child].obligation.is_none()
            });
            node = existing.unwrap_or_else(|| self.add_node(Some(node), path, title, span));
        }
        node
    }

    /// Adds a new child. If the name is taken, a suffix such as `#2` is appended.
    pub(crate) fn fresh_child(&mut self, parent: NodeId, segment: &str, title: &str, span: Span) -> NodeId {
        let path = format!("{}.{segment}", self.tree.nodes[parent].path);
        self.add_node(Some(parent), path, title, span)
    }

    fn add_node(&mut self, parent: Option<NodeId>, path: String, title: &str, span: Span) -> NodeId {
        let count = self.paths.entry(path.clone()).or_default();
        *count += 1;
        let path = if *count > 1 { format!("{path}#{count}") } else { path };
        let node = self.tree.nodes.push(Node {
            path,
            title: title.to_owned(),
            parent,
            children: Vec::new(),
            obligation: None,
            span,
        });
        if let Some(parent) = parent {
            self.tree.nodes[parent].children.push(node);
        }
        node
    }

    /// Adds an obligation below a node.
    pub(crate) fn add_obligation(
        &mut self,
        parent: NodeId,
        segments: &str,
        title: &str,
        draft: DraftObligation,
    ) -> ObligationIdx {
        let (above, last) = match segments.rsplit_once('.') {
            Some((above, last)) => (self.child(parent, above, title, draft.span), last),
            None => (parent, segments),
        };
        let path = format!("{}.{last}", self.tree.nodes[above].path);
        let node = self.add_node(Some(above), path, title, draft.span);
        let id = self.tree.nodes[node].path.clone();
        let DraftObligation {
            kind,
            hypotheses,
            goal,
            dependencies: mut rests_on,
            closed,
            span,
            action,
            original: claim,
        } = draft;
        rests_on.extend(self.common_dependencies.iter().cloned());
        let index = self.tree.obligations.push(Obligation {
            id,
            node,
            kind,
            hypotheses,
            goal,
            dependencies: rests_on,
            closed,
            effort: Effort::Decisive,
            undefined: None,
            span,
            action,
            original: claim,
            conjecture: None,
        });
        self.tree.nodes[node].obligation = Some(index);
        if let Some(too_large) = self.too_large(index) {
            self.tree.too_large.insert(index, too_large);
        }
        index
    }
}
