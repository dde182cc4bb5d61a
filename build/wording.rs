//! Collects the phrases of swarmlab's own wording, which `src/confidential/wording.rs` includes.

#[path = "../src/confidential/wording/phrases.rs"]
mod phrases;

use std::path::Path;

/// A shorter word is too common to be masked in any case.
const MIN_WORD_BYTES: usize = 6;

/// The sorted hashes of the words and the pairs of words in the messages and in the library's sources.
pub(crate) fn phrases() -> Vec<u8> {
    let mut texts = vec![env!("CARGO_PKG_VERSION").to_owned()];
    for folder in ["locales", "src"] {
        add_folder(Path::new(folder), &mut texts);
    }
    // The whole table would add 600 kB to the page. It gets only the English words, and so masks a little more.
    let is_whole = std::env::var_os("CARGO_CFG_TARGET_FAMILY").is_none_or(|family| family != "wasm");
    let mut hashes = Vec::new();
    for text in &texts {
        let mut previous = None;
        for word in phrases::words(text) {
            if word.len() >= MIN_WORD_BYTES && (is_whole || text[word.clone()].is_ascii()) {
                hashes.push(phrases::hash(&text[word.clone()]));
            }
            if is_whole && let Some(previous) = previous {
                hashes.extend(phrases::pair(text, &previous, &word).map(phrases::hash));
            }
            previous = Some(word);
        }
    }
    hashes.sort_unstable();
    hashes.dedup();
    hashes.into_iter().flat_map(u64::to_le_bytes).collect()
}

/// Tests are left out, because they have passwords. A new file is noticed through the file that declares it.
fn add_folder(folder: &Path, texts: &mut Vec<String>) {
    for path in super::entries(folder) {
        let name = path.file_stem().unwrap_or_default().to_string_lossy();
        if name.starts_with("test") || name.starts_with('.') || path == Path::new("src/main.rs") {
            continue;
        }
        if path.is_dir() {
            add_folder(&path, texts);
            continue;
        }
        println!("cargo::rerun-if-changed={}", path.display());
        let text = std::fs::read_to_string(&path).unwrap_or_default().replace("\r\n", "\n");
        if path.extension().is_some_and(|extension| extension == "rs") {
            add_literals(text.split("#[cfg(test)]\nmod tests {").next().unwrap_or_default(), texts);
        } else {
            texts.extend(text.lines().filter(|line| !line.starts_with('#')).map(str::to_owned));
        }
    }
}

/// Adds the string literals of Rust source. A tokeniser would add ten seconds to each build.
fn add_literals(mut rest: &str, texts: &mut Vec<String>) {
    while let Some((code, after)) = rest.split_once('"') {
        let line = code.rsplit_once('\n').map_or(code, |(_, line)| line);
        if line.contains("//") {
            rest = after.split_once('\n').map_or("", |(_, next)| next);
        } else if after.starts_with('\'') && (line.ends_with('\'') || line.ends_with("'\\")) {
            rest = after;
        } else {
            let (literal, next) = split_literal(line, after);
            texts.push(literal.replace("\\n", "\n"));
            rest = next;
        }
    }
}

/// The content of the literal that starts between `before` and `after`, and what follows it.
fn split_literal<'a>(before: &str, after: &'a str) -> (&'a str, &'a str) {
    let prefix = before.trim_end_matches('#');
    if prefix.ends_with('r') {
        return after.split_once(&format!("\"{}", &before[prefix.len()..])).unwrap_or((after, ""));
    }
    let is_escaped = |at: usize| (at - after[..at].trim_end_matches('\\').len()) % 2 == 1;
    let end = after.match_indices('"').map(|(at, _)| at).find(|at| !is_escaped(*at));
    end.map_or((after, ""), |end| (&after[..end], &after[end + 1..]))
}
