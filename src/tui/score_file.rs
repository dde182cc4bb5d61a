//! Reads the `.cel` file that a side of a comparison names. The side keeps the score, so its recording needs no file.

use super::lab::Lab;
use crate::i18n::t;
use crate::session::scheduling::score_line;
use crate::session::shell::{ShellError, Span};

const EXTENSION: &str = ".cel";

/// Returns the text of a real file or the reason why it cannot be read, or `None` if there is no such file.
pub(crate) type ReadScore = fn(&str) -> Option<Result<String, String>>;

impl Lab {
    /// Lets the policy dialog read real files. Without that, it finds only those on the prompt's host.
    pub(crate) fn read_scores_with(&mut self, read: ReadScore) {
        self.read_score = read;
    }

    /// Replaces `FILE.cel` or `policy FILE.cel` at the start of a line with the command that defines the file's score.
    pub(super) fn with_score_file(&self, line: &str) -> Result<String, ShellError> {
        let (first, rest) = line.split_at(line.find(';').unwrap_or(line.len()));
        let path = first.trim().trim_start_matches("policy ").trim();
        let Some(stem) = path.strip_suffix(EXTENSION).filter(|stem| !stem.contains('=')) else {
            return Ok(line.to_owned());
        };
        let refuse = |problem: String| ShellError::new(Span::default(), format!("{path}: {problem}"));
        let source = (self.read_score)(path).or_else(|| self.timeline.present().text_file(self.terminal, path).map(Ok));
        let source =
            source.unwrap_or_else(|| Err(self.labels.render(&t!(comparison_no_score_file)))).map_err(refuse)?;
        let name = stem.rsplit(['/', '\\']).next().unwrap_or(stem);
        match score_line(name, &source) {
            Ok(command) => Ok(command + rest),
            Err(error) => {
                let number = 1 + source.bytes().take(error.span.0).filter(|byte| *byte == b'\n').count();
                let problem = [error.message].into_iter().chain(error.help).collect::<Vec<_>>().join("; ");
                Err(ShellError::new(Span::default(), format!("{path}:{number}: {problem}")))
            }
        }
    }
}
