//! The roles of symbols, by which the heuristics of lowering choose triggers, premises and axioms.
//!
//! The name of a symbol encodes its roles, and only this module decodes them.

use super::clauses::{PART, SKOLEM};
use super::terms::{DOMAIN, NAME};
use crate::vc::{AUXILIARY, Symbol};

/// A class of symbols. A symbol may be in several.
#[derive(Clone, Copy)]
pub(super) enum Role {
    /// A defined operator.
    Operator,
    /// One of the goal's own constants.
    GoalConstant,
    /// The name of a description.
    Description,
    /// A Skolem symbol.
    Skolem,
    /// A predicate that names a quantified disjunct.
    Part,
    /// The domain predicate of a variable, a constant or a sort of functions.
    Domain,
    /// A symbol that a model need not show.
    Auxiliary,
    /// A state function or a record field, and not a symbol that lowering introduces.
    Projection,
    /// A symbol that belongs to a single hypothesis.
    Local,
    /// A symbol that encodes values.
    Structure,
    /// An accessor of contents, or a symbol that lowering introduces.
    Contents,
}

impl Symbol {
    /// Whether the symbol has this role.
    pub(super) fn is(&self, role: Role) -> bool {
        let name = &self.name;
        let has_prefix = |prefixes: &[&str]| prefixes.iter().any(|prefix| name.starts_with(prefix));
        match role {
            Role::Operator => name.contains('@'),
            Role::GoalConstant => name.contains('#'),
            Role::Description => name.starts_with(NAME),
            Role::Skolem => name.starts_with(SKOLEM),
            Role::Part => name.starts_with(PART),
            Role::Domain => name.starts_with(DOMAIN),
            Role::Auxiliary => name.starts_with(AUXILIARY),
            Role::Projection => !name.contains(['!', '#', '@', ':']) || name.starts_with('.'),
            Role::Local => has_prefix(&[SKOLEM, PART, "difference!", "unspecified!"]),
            Role::Structure => {
                has_prefix(&[".", DOMAIN, "record!", "string:", "in:", "apply:", "domain:", "shape:"])
                    || has_prefix(&["Len ", "Len:", "sequence ", "sequence:"])
            }
            Role::Contents => {
                has_prefix(&[DOMAIN, "in:", "Len:", "sequence:", "finite:", "cardinality:"])
                    || has_prefix(&[NAME, SKOLEM, PART, AUXILIARY, "unspecified!"])
            }
        }
    }
}
