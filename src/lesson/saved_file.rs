//! A saved file as a shell command. Solutions, scripts and command histories express an editor's result as a here-document.

use crate::session::folder::pack::unpack;
use crate::session::{Input, Session};

/// The command that writes `content` to `path`, or `None` if the content is not text.
pub(super) fn command(path: &str, content: &[u8]) -> Option<String> {
    let is_text = |text: &&str| !text.contains(|c: char| c.is_control() && !"\n\t\r".contains(c));
    let text = std::str::from_utf8(content).ok().filter(is_text)?;
    let mut end = "EOF".to_owned();
    while text.lines().any(|line| line == end) {
        end.push('_');
    }
    let path = crate::shell::quote(path);
    let body: String = text.lines().map(|line| format!("{line}\n")).collect();
    Some(format!("cat > {path} <<'{end}'\n{body}{end}"))
}

/// The commands for an imported file, or for the confidential ones that were imported apart and that the lab has read.
pub(super) fn of_import(path: &str, content: &[u8]) -> Vec<String> {
    let Some(members) = unpack(content) else { return Vec::from_iter(command(path, content)) };
    if members.iter().any(|member| member.withheld.is_none()) {
        return Vec::new();
    }
    members.iter().filter_map(|member| command(&member.path_in(path), member.content?)).collect()
}

/// The command for an input of `session`, if an editor saved a file with it.
pub(super) fn of_input(session: &Session, index: usize) -> Option<String> {
    let Input::LocalFile { content: Ok(content), .. } = &session.inputs().get(index)?.input else { return None };
    command(session.saved_file(index)?, content)
}

/// The path and the content that a command in the form of [`command`] writes.
pub(super) fn parse(command: &str) -> Option<(&str, &str)> {
    let (head, rest) = command.trim().split_once('\n')?;
    let (path, end) = head.strip_prefix("cat > ")?.split_once(" <<")?;
    Some((path, rest.strip_suffix(end.trim_matches('\''))?))
}
