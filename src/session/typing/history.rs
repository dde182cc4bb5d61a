//! The prompt's command history, which persists across sessions.
//!
//! This module handles only the text format; [`path`](crate::session::path) locates the file. The history is not part of a
//! session or a recording.

/// Maximum number of entries. The oldest are dropped first.
pub const MAX_ENTRIES: usize = 1_000;

/// Maximum size of an entry, in bytes.
const MAX_ENTRY_BYTES: usize = 16 << 10;

/// Whether an entry is saved. Empty and oversized entries are not, nor are those with a leading space, which marks them
/// as private.
pub fn is_kept(entry: &str) -> bool {
    !entry.starts_with(char::is_whitespace) && !entry.trim().is_empty() && entry.len() <= MAX_ENTRY_BYTES
}

/// Encodes an entry as one line of the file, escaping newlines.
pub fn to_line(entry: &str) -> String {
    entry.trim_end().replace('\\', "\\\\").replace('\n', "\\n") + "\n"
}

/// Parses the file into entries, oldest first. Drops consecutive duplicates, entries over the limit and an unterminated
/// last line.
pub fn read(text: &str) -> Vec<String> {
    let complete_lines = text.split_inclusive('\n').filter_map(|line| line.strip_suffix('\n'));
    let mut entries: Vec<String> = complete_lines.map(from_line).filter(|entry| is_kept(entry)).collect();
    entries.dedup();
    entries.split_off(entries.len().saturating_sub(MAX_ENTRIES))
}

fn from_line(line: &str) -> String {
    let mut entry = String::new();
    let mut letters = line.chars();
    while let Some(letter) = letters.next() {
        match letter {
            '\\' => match letters.next() {
                Some('n') => entry.push('\n'),
                Some(other) => entry.push(other),
                None => {}
            },
            letter => entry.push(letter),
        }
    }
    entry
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entries_round_trip() {
        let entries = ["docker ps", "cat > f <<EOF\na\\nb\nEOF", "docker ps \\\n  -a", "echo 'привет'"];
        let text: String = entries.iter().map(|entry| to_line(entry)).collect();
        assert_eq!(text.lines().count(), entries.len());
        assert_eq!(read(&text), entries);
    }

    #[test]
    fn read_drops_excess_duplicate_and_truncated_entries() {
        let text: String = (0..MAX_ENTRIES + 5).map(|n| format!("wait {n}s\nwait {n}s\n")).collect();
        let entries = read(&format!("{text}docker serv"));
        assert_eq!((entries.len(), entries[0].as_str()), (MAX_ENTRIES, "wait 5s"));
        assert_eq!(entries.last().map(String::as_str), Some("wait 1004s"));
    }

    #[test]
    fn private_lines_are_not_kept() {
        assert!(is_kept("docker ps"));
        assert!(!is_kept(" docker swarm unlock"));
        assert!(!is_kept(""));
        assert!(!is_kept(&"x".repeat(MAX_ENTRY_BYTES + 1)));
    }
}
