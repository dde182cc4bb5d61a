//! Word wrapping by terminal columns.

use unicode_width::UnicodeWidthStr;

/// Breaks a line at spaces into lines of `width` columns, and indents all but the first. A longer word is not split.
pub(crate) fn fill(line: &str, width: usize, indent: usize) -> Vec<String> {
    let mut lines = vec![String::new()];
    for word in line.split_inclusive(' ') {
        let last = lines.last_mut().expect("there is one");
        if !last.trim().is_empty() && last.width() + word.trim_end().width() > width {
            lines.push(" ".repeat(indent) + word);
        } else {
            last.push_str(word);
        }
    }
    lines.iter().map(|piece| piece.trim_end().to_owned()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wide_characters_count_as_two_columns() {
        assert_eq!(fill("ab cd ef", 5, 1), ["ab cd", " ef"]);
        assert_eq!(fill("服务 节点", 5, 0), ["服务", "节点"]);
    }
}
