//! Counts an audience's votes on a prediction.

use crate::lesson::letter;

/// One key press of the presenter.
#[derive(Clone, Copy, Debug)]
pub(super) enum Vote {
    /// Adds one vote to an option.
    Option(usize),
    /// A digit of the total for the option that was chosen last.
    Digit(usize),
}

/// The number of votes for each option.
pub(super) fn tally(votes: &[Vote], options: usize) -> Vec<usize> {
    const MAX_TOTAL: usize = 9_999;
    let (mut counts, mut option, mut total) = (vec![0; options], 0, 0);
    for vote in votes {
        match *vote {
            Vote::Option(chosen) => (option, total) = (chosen, 0),
            Vote::Digit(digit) => total = (total * 10 + digit).min(MAX_TOTAL),
        }
        if let Some(count) = counts.get_mut(option) {
            *count = if matches!(vote, Vote::Option(_)) { *count + 1 } else { total };
        }
    }
    counts
}

/// Formats a tally as `a 3   b 12   c 1`.
pub(super) fn histogram(counts: &[usize]) -> String {
    let parts = counts.iter().enumerate().map(|(index, count)| format!("{} {count}", letter(index)));
    parts.collect::<Vec<_>>().join("   ")
}
