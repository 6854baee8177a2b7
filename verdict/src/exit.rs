//! The exit status of a run. Invariant: the most severe status wins, and success is never a default.

use std::process::ExitCode;

/// How a run, or a part of it, ended; a later variant is more severe.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ExitStatus {
    /// Everything selected is proved.
    Proved,
    /// The selection matched nothing: nothing was checked.
    NothingSelected,
    /// Proved, but costlier than the recorded baseline allows.
    Regressed,
    /// Proved, but from contradictory premises.
    Vacuous,
    /// Something is neither proved nor refuted, or depends on something that is not proved.
    Undecided,
    /// A theorem is false: a counterexample to it was confirmed.
    Refuted,
    /// A command-line, syntax or sort error prevented any proof attempt, or a requested file could not be
    /// written.
    Usage,
    /// An internal error: the program detected a bug in itself.
    Internal,
}

impl ExitStatus {
    /// All statuses, from the least to the most severe.
    pub const ALL: [Self; 8] = [
        Self::Proved,
        Self::NothingSelected,
        Self::Regressed,
        Self::Vacuous,
        Self::Undecided,
        Self::Refuted,
        Self::Usage,
        Self::Internal,
    ];

    /// The exit code of the process.
    pub fn code(self) -> u8 {
        match self {
            Self::Proved => 0,
            Self::NothingSelected => 4,
            Self::Regressed => 6,
            Self::Vacuous => 7,
            Self::Undecided => 3,
            Self::Refuted => 1,
            Self::Usage => 2,
            Self::Internal => 70,
        }
    }

    /// The more severe of two statuses.
    #[must_use]
    pub fn and(self, other: Self) -> Self {
        self.max(other)
    }
}

impl From<ExitStatus> for ExitCode {
    fn from(status: ExitStatus) -> Self {
        Self::from(status.code())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_most_severe_status_wins() {
        let by_severity: Vec<u8> = ExitStatus::ALL.iter().rev().map(|status| status.code()).collect();
        assert_eq!(by_severity, [70, 2, 1, 3, 7, 6, 4, 0]);
        for (index, less) in ExitStatus::ALL.iter().enumerate() {
            for more in &ExitStatus::ALL[index..] {
                assert_eq!(less.and(*more), *more);
                assert_eq!(more.and(*less), *more);
            }
        }
    }
}
