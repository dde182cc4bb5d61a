//! CSV files for spreadsheets.

/// Formats rows of equal length.
pub(crate) fn to_csv(rows: impl IntoIterator<Item = Vec<String>>) -> String {
    const IN_MEMORY: &str = "rows of equal length are written to memory";
    let mut writer = csv::Writer::from_writer(Vec::new());
    rows.into_iter().for_each(|row| writer.write_record(row).expect(IN_MEMORY));
    String::from_utf8_lossy(&writer.into_inner().expect(IN_MEMORY)).into_owned()
}

/// Keeps a spreadsheet from treating text as a formula.
pub(crate) fn defused(text: &str) -> String {
    if text.starts_with(['=', '+', '-', '@', '\t', '\r']) { format!("'{text}") } else { text.to_owned() }
}
