//! The gate: the one rule that says whether a proof counts.
//!
//! Invariant: a theorem passes as proved only if the kernel has checked it, or if the user has waived that check. A
//! missing result of the kernel is no confirmation.

use crate::confirmation::Confirmation;
use crate::exit::ExitStatus;
use crate::theorem::Prover;

/// The reason of a theorem on which the kernel has no result.
pub const NOT_ATTEMPTED: &str = "the kernel has not attempted it";

/// What the user asks of the kernel.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Demand {
    /// A proof counts without it (`--no-kernel`).
    Waived,
    /// It must check each proof. A complete search of a model without parameters counts as a check.
    #[default]
    Usual,
    /// It must check each theorem, and has no limit (`--kernel`).
    Strict,
}

/// How a theorem with a proof passes the gate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Passage {
    /// The kernel has checked the proof.
    Confirmed,
    /// A complete search has checked the only model.
    Searched,
    /// The proof counts without the kernel.
    Waived,
    /// It does not count, for this reason.
    Refused(String),
}

/// Decides whether the proof of a theorem counts.
pub fn pass(theorem: &str, prover: Prover, kernel: Option<&Confirmation>, demand: Demand) -> Passage {
    if kernel.is_some_and(|it| it.confirms(theorem)) {
        return Passage::Confirmed;
    }

    let failure = kernel.and_then(|it| it.named(theorem).find(|it| it.outcome.is_err()));
    let is_searched = prover == Prover::Search || failure.is_some_and(|it| it.is_searched);
    match demand {
        Demand::Waived | Demand::Usual if is_searched => Passage::Searched,
        Demand::Waived => Passage::Waived,
        Demand::Usual | Demand::Strict => {
            let reason = failure.and_then(|it| it.outcome.clone().err());
            Passage::Refused(reason.unwrap_or_else(|| NOT_ATTEMPTED.to_owned()))
        }
    }
}

/// The exit status of a certificate that is checked alone: success only if it has theorems, and all pass.
pub fn status_of_certificate(kernel: &Confirmation) -> ExitStatus {
    let passages =
        kernel.theorems.iter().map(|it| pass(&it.name, Prover::Kernel, Some(kernel), Demand::Strict));
    passages.map(|it| it.status()).reduce(ExitStatus::and).unwrap_or(ExitStatus::NothingSelected)
}

impl Passage {
    /// The contribution to the exit code.
    pub fn status(&self) -> ExitStatus {
        match self {
            Self::Confirmed | Self::Searched | Self::Waived => ExitStatus::Proved,
            Self::Refused(_) => ExitStatus::Undecided,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::confirmation::TheoremConfirmation;

    fn kernel(outcomes: &[(&str, bool)]) -> Confirmation {
        let result = |(name, is_confirmed): &(&str, bool)| {
            TheoremConfirmation::new(
                name,
                if *is_confirmed { Ok(Vec::new()) } else { Err("open".to_owned()) },
            )
        };
        Confirmation { theorems: outcomes.iter().map(result).collect(), ..Confirmation::default() }
    }

    #[test]
    fn a_proof_without_a_result_of_the_kernel_is_refused() {
        let refused = Passage::Refused(NOT_ATTEMPTED.to_owned());
        for prover in [Prover::Sorted, Prover::Kernel] {
            assert_eq!(pass("A", prover, None, Demand::default()), refused);
            assert_eq!(pass("A", prover, Some(&kernel(&[("B", true)])), Demand::default()), refused);
            assert_eq!(pass("A", prover, None, Demand::Waived), Passage::Waived);
        }
    }

    #[test]
    fn a_theorem_does_not_pass_by_its_namesake() {
        let kernel = kernel(&[("A", true), ("A", false), ("B", true)]);

        assert_eq!(
            pass("A", Prover::Sorted, Some(&kernel), Demand::Usual),
            Passage::Refused("open".to_owned())
        );
        assert_eq!(pass("B", Prover::Sorted, Some(&kernel), Demand::Usual), Passage::Confirmed);
        assert_eq!(status_of_certificate(&kernel), ExitStatus::Undecided);
    }

    #[test]
    fn a_complete_search_is_a_check_unless_the_kernel_is_required() {
        assert_eq!(pass("A", Prover::Search, None, Demand::Usual), Passage::Searched);
        assert_eq!(pass("A", Prover::Search, None, Demand::Strict).status(), ExitStatus::Undecided);
    }

    #[test]
    fn a_certificate_without_theorems_is_no_success() {
        assert_eq!(status_of_certificate(&kernel(&[])), ExitStatus::NothingSelected);
    }
}
