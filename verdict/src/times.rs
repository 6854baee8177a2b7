//! How long the stages of a run have taken.

use std::time::Duration;

/// Wall time of each stage of one module.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct StageTimes {
    /// Reading and parsing, extended modules included.
    pub parse: Duration,
    /// Resolving names.
    pub resolve: Duration,
    /// Inferring sorts.
    pub check: Duration,
    /// Splitting into obligations.
    pub decompose: Duration,
    /// Lowering to verification conditions.
    pub lower: Duration,
    /// Solving, vacuity checks included.
    pub solve: Duration,
    /// Searching for counterexamples and replaying them.
    pub search: Duration,
    /// All stages of the modules whose theorems are imported.
    pub imported: Duration,
}

impl StageTimes {
    /// All stages together.
    pub fn total(&self) -> Duration {
        let pipeline = self.parse + self.resolve + self.check + self.decompose + self.lower + self.solve;
        pipeline + self.search + self.imported
    }
}
