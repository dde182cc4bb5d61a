//! Recognises a spreadsheet's row of totals, which would otherwise count as one more host or job.

use super::sheet::{Row, Sheet};

const LABELS: [&str; 11] =
    ["total", "totals", "subtotal", "grand total", "grand-total", "итого", "Итого", "ИТОГО", "всего", "Всего", "ВСЕГО"];
/// A host or a job may have such a name too, so the numbers decide.
const AMBIGUOUS_LABELS: [&str; 6] = ["sum", "sums", "all", "overall", "summe", "gesamt"];
const AMOUNTS: [&str; 4] = ["cpus", "memory", "gpus", "replicas"];

fn is_one_of(labels: &[&str], cell: &str) -> bool {
    let cell = cell.trim().trim_end_matches(':');
    labels.iter().any(|label| label.eq_ignore_ascii_case(cell))
}

pub(crate) fn is_label_of_total(cell: &str) -> bool {
    is_one_of(&LABELS, cell)
}

/// The line of the first row that is labelled as a total, or else of a last row that holds the sums of the others.
pub(super) fn find(sheet: &Sheet, is_skipped: &dyn Fn(usize) -> bool) -> Option<usize> {
    let mut last = None;
    for row in sheet.rows().filter(|row| !is_skipped(row.line)) {
        if row.cells().any(is_label_of_total) {
            return Some(row.line);
        }
        last = Some(row);
    }
    let last = last?;
    let is_labelled = last.cells().any(|cell| is_one_of(&AMBIGUOUS_LABELS, cell));
    (is_labelled && holds_sums(&last)).then_some(last.line)
}

/// Whether one of the row's amounts is the sum of several above it.
fn holds_sums(last: &Row) -> bool {
    AMOUNTS.iter().any(|column| {
        let amount = |row: &Row| row.sheet.number(row.cell(column)?).ok().flatten();
        let above = last.sheet.rows().take_while(|row| row.line < last.line);
        let terms: Vec<f64> = above.filter_map(|row| amount(&row)).collect();
        let sum: f64 = terms.iter().sum();
        terms.len() > 1 && amount(last).is_some_and(|total| (total - sum).abs() < total * 1e-6)
    })
}
