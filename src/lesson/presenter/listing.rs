//! Lists commands so that they can be typed as they are shown.

use super::LessonPresenter;
use crate::lesson::saved_file;
use crate::lesson::suggestions::Suggestions;
use crate::session::Timeline;
use unicode_width::UnicodeWidthStr;

impl LessonPresenter {
    /// The suggested commands, or what the student is told in their place, after an empty line.
    pub(super) fn suggestions(&self, timeline: &Timeline) -> String {
        match self.remark_on_help() {
            Some(remark) => format!("\n{}\n", self.message(remark)),
            None if self.guide.flow.step().is_none_or(|step| step.suggested.is_empty()) => String::new(),
            None => format!("\n{}", self.listing(Suggestions::of(&self.guide, timeline).lines)),
        }
    }

    /// Formats suggested commands. Plain mode leaves them unwrapped so that they can be copied.
    pub(super) fn listing(&self, commands: Vec<String>) -> String {
        let format_line = |text: String| match (self.live, saved_file::parse(&text)) {
            // A file is typed into the editor, with its line breaks and indentation.
            (true, Some((path, content))) => {
                content.lines().fold(format!("  nano {path}\n"), |text, line| format!("{text}     {line}\n"))
            }
            (true, None) => text.lines().map(|line| continued(line.trim(), self.width) + "\n").collect(),
            (false, _) => format!("  {text}\n"),
        };
        commands.into_iter().map(format_line).collect()
    }

    /// Lists commands with every space in them, on which a pattern of `sed` may depend. Only a pane needs them broken.
    pub(super) fn exact_commands(&self, commands: &[String]) -> String {
        let mut text = String::new();
        for command in commands {
            if self.live && !self.has_panel() && !command.contains('\n') {
                text += &continued(command, self.width);
            } else {
                text += &format!("  {}", command.trim_end());
            }
            text.push('\n');
        }
        text
    }
}

/// Where the shell is within a word.
#[derive(Clone, Copy, Default)]
struct Quoting {
    quote: Option<char>,
    is_escaped: bool,
}

impl Quoting {
    fn read(&mut self, letter: char) {
        match (self.quote, letter) {
            _ if self.is_escaped => self.is_escaped = false,
            (None | Some('"'), '\\') => self.is_escaped = true,
            (None, '"' | '\'') => self.quote = Some(letter),
            (Some(quote), _) if quote == letter => self.quote = None,
            _ => {}
        }
    }
}

/// Indents a command and breaks it into rows of `width` columns, each but the last with a backslash.
fn continued(command: &str, width: usize) -> String {
    let mut text = String::new();
    let mut row = String::from("  ");
    let mut rest = command;
    let mut quoting = Quoting::default();
    while row.width() + rest.width() > width {
        // The best break is before a flag, then between words, and then within one.
        let mut best = (0, rest.len(), quoting);
        for (at, letter) in rest.char_indices().take_while(|(at, _)| row.width() + rest[..*at].width() + 2 <= width) {
            let is_gap = letter == ' ' && quoting.quote.is_none();
            let is_before_flag = is_gap && rest[at + 1..].starts_with('-') && at > width / 2;
            let quality = u8::from(is_gap) + u8::from(is_before_flag);
            if at > 0 && !quoting.is_escaped && quality >= best.0 {
                best = (quality, at, quoting);
            }
            quoting.read(letter);
        }
        let (quality, at, state) = best;
        // Indentation would split a word, and single quotes would keep the backslash.
        let (end, start) = match state.quote {
            _ if quality > 0 => (" \\\n", "   "),
            Some('\'') => ("'\\\n", "'"),
            _ => ("\\\n", ""),
        };
        text.extend([&row, &rest[..at], end]);
        start.clone_into(&mut row);
        rest = &rest[at..];
        quoting = state;
    }
    text + &row + rest
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::Session;
    use crate::swarm::world::WorldConfig;

    #[test]
    fn a_wrapped_command_fits_and_has_the_same_arguments() {
        let mut session = Session::new(&WorldConfig::machines(0, 1));
        let terminal = session.open(crate::net::HostId(0), None);
        let mut output = |line: &str| -> String {
            session.type_lines(terminal, line).unwrap();
            session.take_output(terminal).into_iter().map(|chunk| chunk.text).collect()
        };
        for arguments in [
            "run -d --name web --publish 8010:80 nginx:1.25",
            r#"--health-cmd "curl -f  localhost || echo \"it is down\"" web"#,
            r"-c 'while true; do echo  a\b; sleep 1; done' a\ b",
            "--secret-add source=redis_pass_2,target=redis_pass $(echo one --two three)",
        ] {
            let command = format!("printf '<%s>' {arguments}");
            for width in 20..60 {
                let shown = continued(&command, width);
                assert!(shown.lines().all(|row| row.width() <= width), "{shown}");
                assert_eq!(output(&shown), output(&command), "{shown}");
            }
        }
    }
}
