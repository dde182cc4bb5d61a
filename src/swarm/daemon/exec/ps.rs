//! BusyBox's `ps`, `pgrep` and `pidof`. An image's server counts as one process.

use super::CommandOutput;
use super::programs::basename;
use crate::swarm::requests::options::Options;

/// A row of the process table.
pub(super) struct Entry {
    pub pid: u32,
    pub user: String,
    pub command: String,
}

impl Entry {
    pub fn name(&self) -> &str {
        basename(self.command.split(' ').next().unwrap_or_default())
    }
}

pub(super) fn ps(table: &[Entry], args: &[&str]) -> Result<CommandOutput, CommandOutput> {
    // BusyBox accepts `aux` and `-ef`, and prints the same table for them.
    let options = Options::parse("ps", args, "o:aAdeflw", &[])?;
    let mut columns: Vec<&str> = options.values('o').flat_map(|list| list.split(',')).collect();
    if columns.is_empty() {
        columns = vec!["pid", "user", "time", "args"];
    }
    let mut rows = vec![String::new(); table.len() + 1];
    for column in columns {
        let (name, title) = column.split_once('=').map_or((column, None), |(name, title)| (name, Some(title)));
        let (default_title, width, cell): (&str, usize, fn(&Entry) -> String) = match name {
            "pid" => ("PID", 5, |entry| format!("{:>5}", entry.pid)),
            "user" => ("USER", 8, |entry| entry.user.clone()),
            "time" => ("TIME", 5, |_| " 0:00".to_owned()),
            "comm" => ("COMMAND", 16, |entry| entry.name().to_owned()),
            "args" => ("COMMAND", 0, |entry| entry.command.clone()),
            _ => return Err(CommandOutput::unsupported("ps", &format!("-o {name}"))),
        };
        let cells = std::iter::once(title.unwrap_or(default_title).to_owned()).chain(table.iter().map(cell));
        for (row, cell) in rows.iter_mut().zip(cells) {
            *row += &format!("{cell:<width$} ");
        }
    }
    let rows = rows.iter().map(|row| row.trim_end()).filter(|row| !row.is_empty());
    Ok(CommandOutput::success(rows.flat_map(|row| [row, "\n"]).collect::<String>()))
}

/// `pgrep` or `pidof`.
pub(super) fn find(table: &[Entry], program: &str, args: &[&str]) -> Result<CommandOutput, CommandOutput> {
    let pidof = program == "pidof";
    let options = Options::parse(program, args, if pidof { "" } else { "fx" }, &[])?;
    let pattern = match options.operands[..] {
        [pattern] if !pattern.contains(['*', '[', '^', '$', '|', '\\', '(', '+', '?']) => pattern,
        _ => return Err(CommandOutput::unsupported(program, &format!("'{}'", options.operands.join(" ")))),
    };
    let matches = |entry: &&Entry| {
        let text = if options.has('f') { &entry.command } else { entry.name() };
        if pidof || options.has('x') { text == pattern } else { text.contains(pattern) }
    };
    let found: Vec<String> = table.iter().filter(matches).map(|entry| entry.pid.to_string()).collect();
    match found.is_empty() {
        true => Ok(CommandOutput::failed(1, "")),
        false => Ok(CommandOutput::success(found.join(if pidof { " " } else { "\n" }) + "\n")),
    }
}
