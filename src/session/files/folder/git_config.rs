//! The syntax of Git's configuration files. Source: git-config(1).

pub(crate) const CONFIG_FILE: &str = ".git/config";

pub(crate) struct Variable {
    /// The section and the key in lower case, such as `core.ignorecase`.
    pub name: String,
    pub subsection: String,
    pub value: String,
}

impl Variable {
    /// The value, if this is `core.ignoreCase`.
    pub(crate) fn as_ignore_case(&self) -> Option<bool> {
        if self.name != "core.ignorecase" || !self.subsection.is_empty() {
            return None;
        }
        match self.value.to_lowercase().as_str() {
            "true" | "yes" | "on" => Some(true),
            "false" | "no" | "off" | "" => Some(false),
            number => Some(number.parse::<i64>().ok()? != 0),
        }
    }
}

/// The variables of one file, in order. Includes are not followed.
pub(crate) fn parse(text: &str) -> Vec<Variable> {
    let text = text.replace("\r\n", "\n").replace("\\\n", "");
    let mut variables = Vec::new();
    let mut header = "";
    for mut line in text.lines().map(str::trim) {
        if let Some(rest) = line.strip_prefix('[') {
            (header, line) = rest.split_once("\"]").or(rest.split_once(']')).unwrap_or_default();
        }
        let line = unquote(line);
        if line.is_empty() {
            continue;
        }
        let (key, value) = line.split_once('=').unwrap_or((&line, "true"));
        let (section, subsection) = header.split_once('"').unwrap_or((header, ""));
        let name = format!("{}.{}", section.trim(), key.trim()).to_lowercase();
        variables.push(Variable { name, subsection: subsection.to_owned(), value: value.trim().to_owned() });
    }
    variables
}

/// A line without its quotes, backslashes and comment.
fn unquote(written: &str) -> String {
    let mut value = String::new();
    let mut is_quoted = false;
    let mut letters = written.chars();
    while let Some(letter) = letters.next() {
        match letter {
            '"' => is_quoted = !is_quoted,
            '\\' => value.extend(letters.next()),
            '#' | ';' if !is_quoted => break,
            _ => value.push(letter),
        }
    }
    value.trim().to_owned()
}
