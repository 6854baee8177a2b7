//! Flow control for a node that sends its log to another.

use std::collections::VecDeque;
use std::ops::Range;

use anyhow::Result;

use super::TRANSFER_BYTES;

/// What a message of its own adds to the size of an entry. It is this large so that at most 512 such messages
/// are on their way, half of what a link repeats.
pub const MESSAGE_BYTES: usize = TRANSFER_BYTES / 512;

/// What a sender knows of a receiver's log. If the receiver stops short of what was sent, sending resumes
/// from there.
#[derive(Clone, Default)]
pub struct Progress {
    /// The length that the receiver has reported.
    reported: i64,
    /// The length up to which entries were sent; `None` before the first report.
    sent: Option<i64>,
    /// The positions and sizes of the entries that were sent and not reported.
    in_flight: VecDeque<(i64, usize)>,
    in_flight_bytes: usize,
    /// The number of reports in a row that were equal and short.
    n_stalled: u32,
}

impl Progress {
    pub fn report(&mut self, length: i64) {
        let is_stalled = length == self.reported && self.sent.is_some_and(|sent| length < sent);
        self.n_stalled = if is_stalled { self.n_stalled + 1 } else { 0 };
        self.reported = length;

        // The pauses double, so that a slow receiver does not get ever more copies.
        let is_lost =
            self.n_stalled >= 4 && (self.n_stalled.is_power_of_two() || self.n_stalled.is_multiple_of(64));
        self.sent = Some(self.sent.filter(|_| !is_lost).map_or(length, |sent| sent.max(length)));
        while let Some(&(position, size)) = self.in_flight.front()
            && (is_lost || position <= length)
        {
            self.in_flight.pop_front();
            self.in_flight_bytes -= size;
        }
    }

    /// The positions to send next from a log of this length, until [`TRANSFER_BYTES`] are on their way.
    pub fn next_positions(&mut self, length: i64, size: impl Fn(i64) -> Result<usize>) -> Result<Range<i64>> {
        let Some(sent) = &mut self.sent else { return Ok(0..0) };
        let first = *sent + 1;
        while *sent < length && self.in_flight_bytes < TRANSFER_BYTES {
            *sent += 1;
            let size = size(*sent)?;
            self.in_flight.push_back((*sent, size));
            self.in_flight_bytes += size;
        }
        Ok(first..*sent + 1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The next positions of a long log, four of whose entries fill the window.
    fn next(progress: &mut Progress) -> Range<i64> {
        progress.next_positions(100, |_| Ok(TRANSFER_BYTES / 4)).unwrap()
    }

    #[test]
    fn reports_move_the_window_and_a_stall_sends_it_again() {
        let mut progress = Progress::default();
        assert!(next(&mut progress).is_empty());
        progress.report(10);
        assert_eq!(next(&mut progress), 11..15);
        progress.report(12);
        assert_eq!(next(&mut progress), 15..17);

        for _ in 0..4 {
            assert!(next(&mut progress).is_empty());
            progress.report(12);
        }
        assert_eq!(next(&mut progress), 13..17);
    }
}
