//! Fits one of Docker's tables into a narrow pane by leaving out whole columns.

/// Spaces between the columns. Docker prints at least three.
const GAP: usize = 2;

/// The columns that may be left out, least useful first.
const OPTIONAL: [&str; 9] =
    ["COMMAND", "CREATED", "ENGINE VERSION", "CONTAINER ID", "ID", "MODE", "PORTS", "DESIRED STATE", "IMAGE"];

/// The columns of a table.
#[derive(Debug)]
pub(in crate::tui) struct WideTable {
    columns: Vec<Column>,
}

#[derive(Debug)]
struct Column {
    heading: String,
    /// Including the gap.
    width: usize,
    /// Leaving it out hides nothing: it is empty, or its cells are shown below their rows.
    is_redundant: bool,
}

impl WideTable {
    /// Measures the cells, of which the first row holds the headings.
    pub fn of(cells: &[Vec<String>]) -> Self {
        let column = |(index, heading): (usize, &String)| Column {
            heading: heading.clone(),
            width: cells.iter().map(|row| row[index].chars().count()).max().unwrap_or(0) + GAP,
            is_redundant: heading == "ERROR" || (cells.len() > 1 && cells[1..].iter().all(|row| row[index].is_empty())),
        };
        Self { columns: cells[0].iter().enumerate().map(column).collect() }
    }

    pub fn width(&self) -> usize {
        self.columns.iter().map(|column| column.width).sum::<usize>() - GAP
    }

    /// A row with all its columns.
    pub fn format(&self, cells: &[String]) -> String {
        let padded = cells.iter().zip(&self.columns).map(|(cell, column)| format!("{cell:0$}", column.width));
        padded.collect::<String>().trim_end().to_owned()
    }

    /// Leaves out columns of a [formatted](Self::format) row until it fits, except those headed by one of `kept`. Also
    /// returns the headings of the columns whose content is hidden.
    pub fn fit(&self, row: &str, width: usize, kept: &[String]) -> (String, Vec<&str>) {
        let redundant = self.columns.iter().rev().filter(|column| column.is_redundant);
        let named = |heading: &&str| self.columns.iter().find(|it| it.heading == *heading && !it.is_redundant);
        let mut excess = self.width().saturating_sub(width);
        let mut omitted: Vec<&str> = Vec::new();
        for column in redundant.chain(OPTIONAL.iter().filter_map(named)) {
            if column.heading == "ERROR" || (excess > 0 && !kept.contains(&column.heading)) {
                excess = excess.saturating_sub(column.width);
                omitted.push(&column.heading);
            }
        }
        let mut letters = row.chars();
        let mut text = String::new();
        let mut hidden = Vec::new();
        for column in &self.columns {
            let cell: String = letters.by_ref().take(column.width).collect();
            if !omitted.contains(&column.heading.as_str()) {
                text += &cell;
            } else if !column.is_redundant {
                hidden.push(column.heading.as_str());
            }
        }
        (text.trim_end().to_owned(), hidden)
    }
}
