//! Word wrapping by terminal columns.

use textwrap::{Options, WordSeparator, WordSplitter};

/// Breaks only at spaces, so that a flag or a path stays whole if it fits in a line.
fn at_spaces<'a>(width: usize) -> Options<'a> {
    Options::new(width).word_separator(WordSeparator::AsciiSpace).word_splitter(WordSplitter::NoHyphenation)
}

/// Breaks a line into lines of `width` columns, and indents all but the first. A longer word is not split.
pub(crate) fn fill(line: &str, width: usize, indent: usize) -> Vec<String> {
    let text = line.trim_start_matches(' ');
    let hanging = " ".repeat(indent);
    let options = at_spaces(width).initial_indent(&line[..line.len() - text.len()]).subsequent_indent(&hanging);
    textwrap::wrap(text, options.break_words(false)).iter().map(|piece| piece.trim_end().to_owned()).collect()
}

/// Refills paragraphs, which blank lines separate. A word that is wider than `width` is split.
pub fn paragraphs(text: &str, width: usize) -> Vec<String> {
    let on_one_line = |paragraph: &str| Vec::from_iter(paragraph.split_whitespace()).join(" ");
    let text = Vec::from_iter(text.trim().split("\n\n").map(on_one_line)).join("\n\n");
    textwrap::wrap(&text, at_spaces(width)).into_iter().map(String::from).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wide_characters_count_as_two_columns() {
        assert_eq!(fill("ab cd ef", 5, 1), ["ab cd", " ef"]);
        assert_eq!(fill("服务 节点", 5, 0), ["服务", "节点"]);
    }

    #[test]
    fn only_paragraphs_split_a_long_word() {
        assert_eq!(fill("  --update-delay 5s", 8, 1), ["  --update-delay", " 5s"]);
        assert_eq!(paragraphs("a\nb --update-delay\n\nc", 8), ["a b", "--update", "-delay", "", "c"]);
    }
}
