//! The stages of a goal: which hypotheses each attempt selects, and with which settings it queries the solver.

use std::collections::BTreeSet;

use indexmap::IndexSet;
use kernel::certificate::{Attempt, Rule, Triggers};
use kernel::term::{Op, SetOp, Symbol, Term};
use kernel::{Case, CaseKind, GoalId, Hypothesis, Induction, Role};

use crate::candidates::{Candidate, Candidates};
use crate::proposals::Class;
use crate::symbols::{
    CONTINUITY, EQUATION, LISTING, ORDER, PARTS, PRODUCT, REPLAY, SELECTION, SIGNATURE, SUM,
    is_idle_product_law, symbols, variables,
};
use crate::table::Reach;
use crate::thresholds::is_intersection_law;

/// The most clauses in one query.
const MAX_CLAUSES: usize = 100;
/// The largest budget of a [quick](Reach::Quick) stage, and that of a [short](Reach::Short) one.
const QUICK: u32 = 150_000;
const SHORT: u32 = 700_000;

/// A pass over all theorems. Each gives a goal the stages of those before it, and its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Effort {
    /// The properties, the types and the caller's conjectures.
    Stated,
    /// Also clauses and counts.
    Proposed,
    /// Also the module's other predicates, and the preconditions of open goals.
    Strengthened,
    /// Also larger budgets.
    Thorough,
}

/// The candidates that an attempt selects, besides the goal's own conjunct and the types of its variables.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Selection {
    Types,
    /// The properties and conjectures that share a variable with the goal or its guards.
    Stated,
    /// Those that evaluation shows it to need.
    Support,
    /// The clauses that mention nothing else than the goal and its guards do.
    Clauses,
    /// Both, and the module's other predicates.
    All,
    /// The goal's own preconditions, and the stated candidates.
    Preconditions,
    /// The lemmas about steps, and the candidates that they assume.
    Lemmas,
}

/// What an attempt knows of the definitions that read variables.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Definitions {
    /// Their bodies.
    Expanded,
    /// Also how the step changes them.
    Named,
    /// Only that, as far as the hypotheses are concerned.
    Folded,
}

/// One attempt at a goal.
#[derive(Clone, Copy, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "the settings are independent")]
pub(crate) struct Stage {
    effort: Effort,
    selection: Selection,
    triggers: Triggers,
    simplifies: bool,
    /// Whether hard arithmetic is hidden: thresholds have their laws in place of the axioms about sizes, and products of
    /// unknowns are not computed.
    hides_arithmetic: bool,
    /// Whether quantifiers over the indices of a sequence get the last one as an instance.
    has_ends: bool,
    /// Whether the known members of a set are counted one by one, in place of the axioms that compare sets.
    counts_members: bool,
    /// Whether a size is only bounded by those of its supersets, which the predecessors of the known numbers may give.
    compares_levels: bool,
    /// Whether models select the instances. That costs more for an easy goal, and far less for one with many quantifiers.
    is_guided: bool,
    /// Whether they prefer shallow terms, and so follow a long argument through many hypotheses.
    is_shallow: bool,
    /// Whether it has only the assumptions and axioms that neighboring goals have used. Each idle one gives further terms.
    is_lean: bool,
    definitions: Definitions,
    depth: [u32; 2],
    rlimit: u32,
}

const fn usual(effort: Effort, selection: Selection, rlimit: u32) -> Stage {
    Stage {
        effort,
        selection,
        triggers: Triggers::Members,
        simplifies: true,
        hides_arithmetic: false,
        has_ends: false,
        counts_members: false,
        compares_levels: false,
        is_guided: false,
        is_shallow: false,
        is_lean: false,
        definitions: Definitions::Expanded,
        depth: [12, 24],
        rlimit,
    }
}

const TYPES: Stage = usual(Effort::Stated, Selection::Types, 60_000);
const STATED: Stage = usual(Effort::Stated, Selection::Stated, 150_000);
const CLAUSES: Stage = usual(Effort::Proposed, Selection::Clauses, 200_000);
const ALL: Stage =
    Stage { triggers: Triggers::Bounds, ..usual(Effort::Strengthened, Selection::All, 300_000) };
const PRECONDITIONS: Stage = usual(Effort::Strengthened, Selection::Preconditions, 200_000);
/// More hypotheses do not help a goal that has only lacked budget.
const LONGER: Stage = usual(Effort::Strengthened, Selection::Types, 600_000);
const DEEP: Stage = Stage {
    triggers: Triggers::Bounds,
    depth: [8, 40],
    ..usual(Effort::Thorough, Selection::Types, 1_000_000)
};
const UNSIMPLIFIED: Stage = Stage { simplifies: false, ..usual(Effort::Thorough, Selection::All, 1_000_000) };

/// The first stages of a cell prove the difference that its step makes.
const FOLDED_TYPES: Stage = Stage { definitions: Definitions::Folded, ..TYPES };
const FOLDED: Stage = Stage { definitions: Definitions::Folded, ..STATED };
const NAMED: Stage = Stage { definitions: Definitions::Named, ..STATED };

const LEMMAS: Stage = Stage { simplifies: false, ..usual(Effort::Stated, Selection::Lemmas, 300_000) };

/// The stated candidates with the laws of thresholds, if there are any.
const THRESHOLDS: Stage = Stage { hides_arithmetic: true, depth: [5, 12], ..STATED };

/// For an action that picks distinct members, if a property is about sizes.
const MEMBERS: Stage = Stage { counts_members: true, triggers: Triggers::Members, ..ALL };

/// The guided stages. The first has few hypotheses, and so can afford the laws of all its symbols.
const GUIDED_TYPES: Stage = Stage {
    is_guided: true,
    has_ends: true,
    triggers: Triggers::Bounds,
    ..usual(Effort::Thorough, Selection::Types, 600_000)
};
const GUIDED_STATED: Stage =
    Stage { selection: Selection::Stated, hides_arithmetic: true, rlimit: 1_500_000, ..GUIDED_TYPES };
const GUIDED_SUPPORT: Stage = Stage { selection: Selection::Support, rlimit: 1_500_000, ..GUIDED_TYPES };
const GUIDED_FEW: Stage = Stage { hides_arithmetic: true, rlimit: 600_000, ..GUIDED_SUPPORT };
const GUIDED_LEAN: Stage = Stage { is_lean: true, rlimit: 1_500_000, ..GUIDED_FEW };
const GUIDED_ALL: Stage = Stage { selection: Selection::All, rlimit: 1_500_000, ..GUIDED_TYPES };
const GUIDED_LONGER: Stage = Stage { rlimit: 10_000_000, ..GUIDED_STATED };

/// The stages that prefer shallow terms. Idle hypotheses cost them little, so they have all.
const SHALLOW: Stage = Stage {
    is_shallow: true,
    triggers: Triggers::Members,
    hides_arithmetic: true,
    rlimit: SHORT,
    ..GUIDED_ALL
};
const SHALLOW_LONGER: Stage = Stage { rlimit: 6_000_000, ..SHALLOW };

/// For a bound on a size for each number of a range, where a member that moves up has been counted one level below.
/// Every two sizes are compared, so it has no axiom that would add a set.
const LEVELS: Stage =
    Stage { compares_levels: true, hides_arithmetic: false, rlimit: 3_000_000, ..GUIDED_STATED };

/// For a goal that may need a formula about a quorum. Each of those adds witnesses, so a query can afford only a few.
const QUORUMS: Stage = Stage { effort: Effort::Proposed, ..GUIDED_FEW };

const OF_STATED: &[Stage] =
    &[TYPES, STATED, CLAUSES, ALL, PRECONDITIONS, LONGER, GUIDED_STATED, DEEP, UNSIMPLIFIED];
const OF_COMPLETE: &[Stage] = &[
    FOLDED_TYPES,
    NAMED,
    GUIDED_FEW,
    SHALLOW,
    GUIDED_TYPES,
    ALL,
    GUIDED_LEAN,
    GUIDED_STATED,
    GUIDED_SUPPORT,
    SHALLOW_LONGER,
    GUIDED_ALL,
    DEEP,
    UNSIMPLIFIED,
    GUIDED_LONGER,
];
const OF_IMPLIED: &[Stage] = &[STATED, ALL, GUIDED_STATED, GUIDED_ALL, UNSIMPLIFIED];
const OF_IMPLIED_IF_COMPLETE: &[Stage] = &[NAMED, ALL, SHALLOW, GUIDED_STATED, SHALLOW_LONGER, UNSIMPLIFIED];
const OF_TYPES: &[Stage] = &[TYPES, CLAUSES, ALL, PRECONDITIONS, GUIDED_STATED, DEEP];
const OF_PRECONDITIONS: &[Stage] = &[TYPES, STATED, PRECONDITIONS, CLAUSES];
const OF_CLAUSES: &[Stage] = &[
    usual(Effort::Proposed, Selection::Types, 50_000),
    usual(Effort::Proposed, Selection::Clauses, 150_000),
    // A clause may be inductive only together with the properties that need it.
    usual(Effort::Proposed, Selection::All, 150_000),
];

impl Stage {
    /// One of the stages of a goal.
    pub(crate) fn at(
        wanted: usize,
        class: Class,
        case: &Case,
        candidates: &Candidates,
        is_complete: bool,
    ) -> Option<Self> {
        let stages = match class {
            _ if case.kind == CaseKind::State && is_complete => OF_IMPLIED_IF_COMPLETE,
            _ if case.kind == CaseKind::State => OF_IMPLIED,
            Class::Property if is_complete => OF_COMPLETE,
            Class::Property | Class::Conjecture | Class::Predicate | Class::Count | Class::Bound => OF_STATED,
            Class::Type(_) | Class::Component(_) | Class::Finiteness => OF_TYPES,
            Class::Precondition(_) => OF_PRECONDITIONS,
            Class::Clause => OF_CLAUSES,
            Class::Quorum => &[TYPES, QUORUMS],
        };
        let has_lemma =
            class == Class::Property && case.hypotheses.iter().any(|it| it.role == Role::ConditionalLemma);
        let mut all = stages.to_vec();
        if has_lemma {
            all.insert(1, LEMMAS);
        }
        if let Some(position) = all.iter().position(|it| it.definitions == Definitions::Named)
            && candidates.all.iter().any(|it| it.class == Class::Property && it.has_definition)
        {
            all.insert(position, FOLDED);
        }
        if let Some(position) = all.iter().position(|it| it.selection == Selection::Stated)
            && has_thresholds(&case.hypotheses)
        {
            all.insert(position, THRESHOLDS);
        }
        if let Some(position) = all.iter().position(|it| it.selection == Selection::Clauses)
            && class == Class::Property
            && candidates.all.iter().any(|it| it.class == Class::Quorum)
        {
            all.insert(position, QUORUMS);
        }
        if let Some(position) = all.iter().position(|it| it.selection == Selection::All)
            && wanted > position
            && class == Class::Property
            && case.hypotheses.iter().any(|it| it.role == Role::Premise && separates_witnesses(&it.formula))
            && candidates.all.iter().any(|it| it.class == Class::Property && has_count(&it.formula))
        {
            all.insert(position + 1, MEMBERS);
        }
        if let Some(position) = all.iter().position(|it| it.is_guided && it.selection == Selection::Stated)
            && wanted > position
            && class == Class::Property
            && candidates.all.iter().any(|it| it.class == Class::Property && counts_levels(&it.formula))
        {
            all.insert(position + 1, LEVELS);
        }
        if is_complete && class == Class::Property {
            all.sort_by_key(|it| it.reach());
        }
        all.get(wanted).copied()
    }

    pub(crate) fn is_in_pass(self, effort: Effort) -> bool {
        self.effort <= effort
    }

    /// How far a table must be filled for a cell to get this stage.
    pub(crate) fn reach(self) -> Reach {
        match self.rlimit {
            rlimit if rlimit <= QUICK => Reach::Quick,
            rlimit if rlimit <= SHORT => Reach::Short,
            _ => Reach::Long,
        }
    }

    pub(crate) fn is_lean(self) -> bool {
        self.is_lean
    }

    pub(crate) fn needs_support(self) -> bool {
        self.selection == Selection::Support
    }

    pub(crate) fn needs_preconditions(self) -> bool {
        self.selection == Selection::Preconditions
    }
}

fn has_thresholds(context: &[Hypothesis]) -> bool {
    context.iter().any(|it| is_intersection_law(&it.name))
}

/// Everything that an attempt chooses from.
pub(crate) struct Selector<'a> {
    pub(crate) induction: &'a Induction,
    pub(crate) candidates: &'a Candidates,
    pub(crate) axioms: &'a [Hypothesis],
    /// The names of the assumptions that no proof may use.
    pub(crate) withheld: &'a BTreeSet<String>,
    /// The support of the goal, if its stage needs one.
    pub(crate) needed: &'a BTreeSet<usize>,
}

impl Selector<'_> {
    pub(crate) fn attempt(&self, goal: GoalId, stage: Stage) -> Attempt {
        let context = &self.induction.cases()[goal.case].hypotheses;
        if stage.selection == Selection::Lemmas {
            return self.with_lemmas(goal, stage);
        }

        let guards = context.iter().filter(|it| it.role == Role::Premise).map(|it| &it.formula);
        let own: Vec<_> = guards.chain([self.induction.formula(goal)]).collect();
        let read: BTreeSet<usize> = own.iter().flat_map(|it| variables(it)).collect();

        let mut conjuncts = self.conjuncts(goal, &read, stage.selection);
        if matches!(stage.selection, Selection::Clauses | Selection::All) {
            conjuncts.extend(self.clauses(goal, &read, &own));
        }
        conjuncts.extend(self.already_used(goal, &read, stage.selection));

        let formulas: Vec<&Term> =
            own.iter().copied().chain(conjuncts.iter().map(|it| &it.formula)).collect();
        let mentioned = self.interpreted(goal, stage, &own, &formulas);
        let hides_thresholds = stage.hides_arithmetic && has_thresholds(context);
        if hides_thresholds || mentioned.iter().any(|it| is_count(it) || it == "Choose") {
            let finite = self
                .offered(goal)
                .filter(|(_, it)| it.class == Class::Finiteness && it.variables.is_subset(&read));
            conjuncts.extend(finite.map(|(_, it)| it));
        }

        let mut attempt = with_facts(stage, mentioned, context, self.axioms, self.withheld);
        attempt.using.retain(|it| !is_idle_product_law(it, self.induction.formula(goal)));
        attempt.using.extend(conjuncts.iter().map(|it| it.name.clone()));

        // A step preserves an equation between sums by their laws of equality, which those of order only crowd out.
        if self.is_step(goal)
            && stage.selection != Selection::All
            && self.induction.formula(goal).op == Op::Equal
        {
            attempt.using.retain(|it| !it.starts_with(ORDER));
        }

        // Each length that this axiom meets gets a further index.
        if stage.selection == Selection::Support
            && !formulas.iter().any(|it| compares_with_empty_sequence(it))
        {
            attempt.using.retain(|it| it != "axiom EmptySequence");
        }

        // The sizes of constants need only be numbers. For other sets, even that law is costly.
        let has_size = formulas.iter().any(|it| symbols(it).contains("Cardinality"));
        if has_size && !hides_thresholds && (stage.is_guided || !formulas.iter().any(|it| has_count(it))) {
            attempt.using.push("axiom Size".to_owned());
        }
        attempt
    }

    fn is_step(&self, goal: GoalId) -> bool {
        self.induction.cases()[goal.case].kind == CaseKind::Step
    }

    /// The symbols of `all` formulas of a query that get their laws. Those of counts and sums are costly, so the first stages
    /// leave them out unless the goal or its guards, which are its `own` formulas, need them.
    fn interpreted(&self, goal: GoalId, stage: Stage, own: &[&Term], all: &[&Term]) -> BTreeSet<String> {
        let is_counting = if self.is_step(goal) { own } else { all }.iter().any(|it| has_count(it));
        let in_goal = symbols(self.induction.formula(goal));

        let mut mentioned: BTreeSet<String> =
            all.iter().flat_map(|it| BTreeSet::clone(&symbols(it))).collect();
        mentioned.retain(|it| match stage.selection {
            _ if it == "Choose" => all.iter().any(|it| has_finite_choice(it)),
            Selection::All | Selection::Lemmas | Selection::Support => true,
            _ if stage.effort == Effort::Thorough && stage.selection != Selection::Stated => true,
            _ if it == "Cardinality" && !is_counting => false,
            _ if in_goal.contains(it) => true,
            _ if stage.is_guided && own.iter().any(|formula| symbols(formula).contains(it)) => true,
            Selection::Types | Selection::Clauses => !is_count(it),
            Selection::Stated | Selection::Preconditions => !it.starts_with("recursive "),
        });
        mentioned
    }

    /// The conjuncts about the variables of a goal that must be proved anyway: at first those that the other goals of its
    /// conjunct have used, and then those that any needed conjunct has.
    fn already_used(&self, goal: GoalId, read: &BTreeSet<usize>, selection: Selection) -> Vec<&Candidate> {
        let mut users = BTreeSet::from([goal.conjunct]);
        if selection != Selection::Types {
            users.extend(self.candidates.still_needed());
        }
        let used: BTreeSet<&usize> = users.iter().flat_map(|at| &self.candidates.all[*at].used).collect();

        let offered = self.offered(goal).filter(|(at, _)| used.contains(at)).map(|(_, it)| it);
        let is_wanted = |it: &Candidate| match it.class {
            Class::Clause | Class::Precondition(_) | Class::Bound => true,
            Class::Property | Class::Conjecture | Class::Predicate => selection == Selection::Clauses,
            Class::Type(_) | Class::Component(_) | Class::Finiteness | Class::Count | Class::Quorum => false,
        };
        offered
            .filter(|it| is_wanted(it) && it.variables.is_subset(read) && !has_count(&it.formula))
            .collect()
    }

    /// An attempt with the lemmas that conclude the goal, or else with all.
    fn with_lemmas(&self, goal: GoalId, stage: Stage) -> Attempt {
        let context = &self.induction.cases()[goal.case].hypotheses;
        let usable = context
            .iter()
            .filter(|it| it.role == Role::ConditionalLemma && !self.withheld.contains(&it.name));
        let (exact, others): (Vec<_>, Vec<_>) =
            usable.partition(|it| it.formula.subterms().contains(self.induction.formula(goal)));
        let lemmas = if exact.is_empty() { others } else { exact };

        let read: BTreeSet<usize> = lemmas.iter().flat_map(|it| variables(&it.formula)).collect();
        let mut conjuncts = self.conjuncts(goal, &read, Selection::Stated);
        // The lemma of a skeleton assumes all properties and types, even those that are only about constants.
        let parts: IndexSet<Term> = lemmas.iter().flat_map(|it| it.formula.subterms()).collect();
        let is_assumed = |it: &&Candidate| {
            parts.contains(&it.formula) || (it.class == Class::Property && it.variables.is_empty())
        };
        conjuncts.extend(self.offered(goal).map(|(_, it)| it).filter(is_assumed));

        let mut attempt = with_facts(stage, BTreeSet::new(), context, self.axioms, self.withheld);
        attempt
            .using
            .extend(lemmas.iter().map(|it| &it.name).chain(conjuncts.iter().map(|it| &it.name)).cloned());
        Attempt { names: true, unfold: true, ..attempt }
    }

    /// The simplest clauses that mention nothing but what the goal and its guards do. Whatever follows from a chain of
    /// clauses is itself among them.
    fn clauses(&self, goal: GoalId, read: &BTreeSet<usize>, own: &[&Term]) -> Vec<&Candidate> {
        let mentioned: Vec<_> = own.iter().map(|it| symbols(it)).collect();
        let mut words: BTreeSet<String> = mentioned
            .iter()
            .flat_map(|it| it.iter())
            .filter_map(|it| it.strip_prefix("string "))
            .map(str::to_owned)
            .collect();
        for term in self.induction.formula(goal).subterms() {
            if let Op::Set(SetOp::Records(keys)) = &term.op {
                words.extend(
                    keys.iter().filter_map(|it| {
                        if let Op::Str(name) = &it.op { Some(name.to_string()) } else { None }
                    }),
                );
            }
        }

        let is_relevant = |it: &&Candidate| {
            it.class == Class::Clause
                && it.variables.is_subset(read)
                && it.clause.as_ref().is_some_and(|clause| clause.is_about(&words))
        };
        let mut clauses: Vec<&Candidate> = self.offered(goal).map(|(_, it)| it).filter(is_relevant).collect();

        let in_goal = variables(self.induction.formula(goal));
        clauses.sort_by_key(|it| it.variables.is_disjoint(&in_goal));
        clauses.truncate(MAX_CLAUSES);
        clauses
    }

    fn offered(&self, goal: GoalId) -> impl Iterator<Item = (usize, &Candidate)> {
        let all = self.candidates.all.iter().enumerate();
        all.filter(move |(at, it)| {
            // Without itself as a hypothesis, a false conjunct would also fail at steps that preserve it.
            (!it.is_false || *at == goal.conjunct)
                && self.candidates.is_offered(*at)
                && self.induction.may_assume(goal.case, *at)
        })
    }

    fn conjuncts(&self, goal: GoalId, read: &BTreeSet<usize>, selection: Selection) -> Vec<&Candidate> {
        if let Some(support) =
            self.candidates.all[goal.conjunct].support.as_ref().filter(|_| selection != Selection::Support)
        {
            let is_used = |at: &usize, it: &Candidate| {
                *at == goal.conjunct
                    || support.contains(at) && (it.is_typing || selection != Selection::Types)
            };
            return self.offered(goal).filter(|(at, it)| is_used(at, it)).map(|(_, it)| it).collect();
        }

        // The types of components are many, and each in a core must be proved. So those that the author states go first.
        let is_early = matches!(selection, Selection::Types | Selection::Stated)
            && self.candidates.all[goal.conjunct].class == Class::Property;
        let described = self
            .offered(goal)
            .map(|(_, it)| it)
            .filter(|it| is_early && it.class == Class::Property && it.is_typing && it.variables.len() == 1);
        let described: Vec<Class> =
            described.flat_map(|it| &it.variables).map(|it| Class::Component(*it)).collect();
        let offered = || self.offered(goal).filter(|(_, it)| !described.contains(&it.class));

        // The other conjuncts of its theorem must be proved anyway.
        let own = &self.candidates.all[goal.conjunct];
        let is_cheap_sibling = |it: &Candidate| {
            it.origin == own.origin && it.variables == own.variables && is_ground(&it.formula)
        };

        let is_related = |candidate: &Candidate| {
            if selection == Selection::Support {
                return self.needed.iter().any(|it| self.candidates.all[*it].name == candidate.name);
            }
            let is_selected = match candidate.class {
                Class::Property | Class::Conjecture => {
                    !matches!(selection, Selection::Types | Selection::Clauses) || is_cheap_sibling(candidate)
                }
                Class::Precondition(_) => {
                    selection == Selection::Stated && candidate.variables.is_subset(read)
                }
                Class::Type(_) | Class::Component(_) => selection != Selection::Types,
                Class::Predicate => selection == Selection::All,
                Class::Bound => selection != Selection::Types && candidate.variables.is_subset(read),
                Class::Count => {
                    selection == Selection::All || self.candidates.all[goal.conjunct].class == Class::Bound
                }
                Class::Clause | Class::Finiteness | Class::Quorum => false,
            };
            is_selected && !candidate.variables.is_disjoint(read)
        };

        let mut typed = read.clone();
        typed.extend(offered().filter(|(_, it)| is_related(it)).flat_map(|(_, it)| &it.variables));
        let stated = offered().filter(|(_, it)| it.class == Class::Property && is_whole_type(&it.formula));
        let stated: BTreeSet<usize> = stated.flat_map(|(_, it)| &it.variables).copied().collect();

        let is_type = |candidate: &Candidate| match candidate.class {
            Class::Type(variable) | Class::Component(variable) => {
                typed.contains(&variable) && !stated.contains(&variable)
            }
            class => {
                class <= Class::Conjecture
                    && candidate.is_typing
                    && candidate.variables.is_subset(&typed)
                    && (is_whole_type(&candidate.formula)
                        || !symbols(&candidate.formula).iter().any(|it| is_count(it)))
            }
        };
        let lacked = self.candidates.preconditions.get(&goal).map_or(&[][..], |(_, last)| last);
        offered()
            .filter(|(at, it)| *at == goal.conjunct || lacked.contains(at) || is_related(it) || is_type(it))
            .map(|(_, it)| it)
            .collect()
    }
}

/// The attempts at a goal of a law or a signature.
pub(crate) fn law_attempts(
    rule: Rule,
    induction: &Induction,
    goal: GoalId,
    axioms: &[Hypothesis],
    withheld: &BTreeSet<String>,
) -> Vec<Attempt> {
    let context = &induction.cases()[goal.case].hypotheses;
    let own = context
        .iter()
        .filter(|it| it.role == Role::Premise)
        .map(|it| &it.formula)
        .chain([induction.formula(goal)]);
    let mentioned: BTreeSet<String> = own.flat_map(|it| BTreeSet::clone(&symbols(it))).collect();
    let stages: &[Stage] = if rule == Rule::Law { &[STATED] } else { &[CLAUSES, ALL, GUIDED_ALL] };
    let attempt = |stage: &Stage| {
        let mut attempt = with_facts(*stage, mentioned.clone(), context, axioms, withheld);
        // A law of thresholds is about whole sets. The axioms that count single members would only make further ones.
        let counts_members = |name: &str| matches!(name, "axiom OneMore" | "axiom AtMostOne");
        attempt.using.retain(|it| !(it.starts_with(PRODUCT) || rule == Rule::Law && counts_members(it)));
        attempt
    };
    stages.iter().map(attempt).collect()
}

/// An attempt with the facts and axioms about some symbols.
fn with_facts(
    stage: Stage,
    mut mentioned: BTreeSet<String>,
    context: &[Hypothesis],
    axioms: &[Hypothesis],
    withheld: &BTreeSet<String>,
) -> Attempt {
    let hides_thresholds = stage.hides_arithmetic && has_thresholds(context);
    // The laws of one recursion may mention another.
    for law in context.iter().rev() {
        if subject_of_law(law).is_some_and(|subject| mentioned.contains(&format!("recursive {subject}"))) {
            mentioned.extend(symbols(&law.formula).iter().filter(|it| it.starts_with("recursive ")).cloned());
        }
    }
    let is_folded = stage.definitions == Definitions::Folded && stage.selection == Selection::Stated;
    let is_relevant = |fact: &&Hypothesis| {
        let own = symbols(&fact.formula);
        let mut recursive = own.iter().filter(|it| it.starts_with("recursive "));
        !matches!(fact.role, Role::Premise | Role::ConditionalLemma)
            && !withheld.contains(&fact.name)
            && (hides_thresholds || !fact.name.starts_with("law "))
            && (stage.is_guided || !(fact.name.starts_with(EQUATION) || fact.name.starts_with(CONTINUITY)))
            && !fact.name.starts_with(PARTS)
            && !(is_folded && describes_recursion(fact))
            && recursive.all(|it| mentioned.contains(it))
    };
    let mut facts: Vec<&Hypothesis> = context.iter().filter(is_relevant).collect();

    // The laws of a replay say exactly what an item adds, and those of a sum only crowd them out.
    if stage.selection == Selection::Stated && !stage.is_guided {
        retain_laws(&mut facts, REPLAY);
    }

    // The first stage needs only the signature of a recursion that has one, and the assumptions about its own constants.
    let is_first = stage.selection == Selection::Types && stage.effort < Effort::Thorough;
    if is_first {
        retain_laws(&mut facts, SIGNATURE);
    }

    let laws = facts.iter().filter(|it| it.name.starts_with(SIGNATURE) || it.name.starts_with(SUM));
    mentioned.extend(laws.flat_map(|it| BTreeSet::clone(&symbols(&it.formula))));
    facts.retain(|it| !is_first || it.role != Role::Constant || shares_name(&it.formula, &mentioned));

    let mentions = |names: &[&str]| names.iter().any(|name| mentioned.contains(*name));
    let is_needed = |axiom: &&Hypothesis| match axiom.name.as_str() {
        "axiom Greatest" | "axiom Least" | "axiom PigeonholeOutside" | "axiom TailSize" => false,
        name if stage.compares_levels && symbols(&axiom.formula).iter().any(|it| is_count(it)) => {
            matches!(name, "axiom Size" | "axiom SubsetSize")
        }
        "axiom Removal" => stage.counts_members,
        "axiom Pigeonhole" | "axiom OneMore" | "axiom SubsetSize" if stage.counts_members => false,
        "axiom Listing" | "axiom CompleteListing" => mentions(&[LISTING]),
        "axiom Length" if mentions(&[LISTING]) => true,
        "axiom FarRemainder" if is_first => false,
        _ if hides_thresholds && symbols(&axiom.formula).iter().any(|it| is_count(it)) => false,
        // It compares each sequence with each range. Simplification has already computed most lengths.
        "axiom Length" if stage.simplifies && stage.triggers != Triggers::Bounds => false,
        "axiom Pigeonhole" | "axiom OneMore" | "axiom SubsetSize"
            if !matches!(stage.selection, Selection::Stated | Selection::Support | Selection::All) =>
        {
            false
        }
        _ => !symbols(&axiom.formula).is_disjoint(&mentioned),
    };
    let facts = facts.into_iter().chain(axioms.iter().filter(is_needed));

    Attempt {
        using: facts.map(|it| &it.name).cloned().collect(),
        finiteness: hides_thresholds || mentions(&["IsFinite", "Cardinality", "Choose"]),
        operands: (stage.is_guided || stage.definitions != Definitions::Expanded)
            && mentioned.iter().any(|it| it.starts_with("recursive ")),
        fold: stage.definitions != Definitions::Expanded,
        unfold: stage.definitions == Definitions::Named,
        thresholds: hides_thresholds,
        linear: stage.hides_arithmetic,
        ends: stage.has_ends,
        guided: stage.is_guided,
        shallow: stage.is_shallow,
        predecessors: stage.compares_levels,
        laws: mentions(&["Choose", "%"]),
        simplify: stage.simplifies,
        focus: is_first,
        triggers: stage.triggers,
        depth: stage.depth,
        rlimit: stage.rlimit,
        ..Attempt::default()
    }
}

/// For each recursion that has a law whose name starts in this way, leaves out its other laws.
fn retain_laws(facts: &mut Vec<&Hypothesis>, start: &str) {
    let subjects: Vec<&str> =
        facts.iter().filter_map(|it| it.name.strip_prefix(start)?.split('#').next()).collect();
    facts.retain(|it| {
        it.name.starts_with(start) || !it.name.split_once(' ').is_some_and(|(_, it)| subjects.contains(&it))
    });
}

/// The name of the recursion that a fact is the equation or a law of.
fn subject_of_law(fact: &Hypothesis) -> Option<&str> {
    let subject =
        [SUM, SELECTION, REPLAY, EQUATION].iter().find_map(|start| fact.name.strip_prefix(start))?;
    subject.split('#').next()
}

/// Whether a fact says more of a recursion than its type.
fn describes_recursion(fact: &Hypothesis) -> bool {
    !fact.name.starts_with(SIGNATURE) && symbols(&fact.formula).iter().any(|it| it.starts_with("recursive "))
}

fn shares_name(formula: &Term, mentioned: &BTreeSet<String>) -> bool {
    symbols(formula)
        .intersection(mentioned)
        .any(|it| it.starts_with("constant ") || it.starts_with("recursive "))
}

fn is_count(symbol: &str) -> bool {
    matches!(symbol, "Cardinality" | "IsFinite") || symbol.starts_with("recursive ")
}

/// Whether a formula has the size of a set other than a declared constant.
fn has_count(formula: &Term) -> bool {
    let is_count =
        |it: &Term| it.op == Op::Cardinality && !matches!(it.args[0].op, Op::Symbol(Symbol::Constant(_), _));
    symbols(formula).contains("Cardinality") && formula.subterms().iter().any(is_count)
}

/// Whether a formula is about the size of a set for each number of a range.
fn counts_levels(formula: &Term) -> bool {
    let is_of_range =
        |it: &Term| it.op == Op::Forall && matches!(it.args[0].op, Op::Set(SetOp::Range | SetOp::Nat));
    has_count(formula) && formula.subterms().iter().any(|it| is_of_range(it) && has_count(&it.args[1]))
}

/// Whether a formula may choose a greatest or least member, or a subset of some size, for which a set must be finite.
fn has_finite_choice(formula: &Term) -> bool {
    let compares = |test: &Term| {
        test.subterms().iter().any(|it| match it.op {
            Op::Less | Op::LessEqual => it.n_loose > 1,
            Op::Cardinality => it.args[0].op == Op::Bound(0),
            _ => false,
        })
    };
    symbols(formula).contains("Choose")
        && formula
            .subterms()
            .iter()
            .any(|it| it.op == Op::Choose && it.args[0].op != Op::Anything && compares(&it.args[1]))
}

/// Whether a guard says that two variables of the action differ.
fn separates_witnesses(guard: &Term) -> bool {
    let is_witness = |side: &Term| matches!(side.op, Op::Symbol(Symbol::Fresh(_), _));
    guard.op == Op::Not && guard.args[0].op == Op::Equal && guard.args[0].args.iter().all(is_witness)
}

fn compares_with_empty_sequence(formula: &Term) -> bool {
    let is_empty = |side: &Term| matches!(side.op, Op::Record(_)) && side.args.is_empty();
    formula.subterms().iter().any(|it| it.op == Op::Equal && it.args.iter().any(is_empty))
}

fn is_ground(formula: &Term) -> bool {
    !formula
        .subterms()
        .iter()
        .any(|it| matches!(it.op, Op::Bind(_) | Op::Cardinality | Op::Symbol(Symbol::Recursive(_), _)))
}

fn is_whole_type(formula: &Term) -> bool {
    matches!(formula.op, Op::In | Op::Subset) && matches!(formula.args[0].op, Op::Variable(..))
}
