//! The binary: embeds the manual, lessons and scenarios, and runs the library's command line.

use include_dir::{Dir, include_dir};
use std::process::ExitCode;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// Cargo notices edits to these files, but not added files. After adding one, run `touch src/main.rs`.
static FOLDERS: [(&str, Dir); 3] = [
    ("docs", include_dir!("$CARGO_MANIFEST_DIR/docs")),
    ("lessons", include_dir!("$CARGO_MANIFEST_DIR/lessons")),
    ("scenarios", include_dir!("$CARGO_MANIFEST_DIR/scenarios")),
];

fn main() -> ExitCode {
    swarmlab::command_line(FOLDERS.iter().flat_map(|(name, folder)| files(name, folder)).collect())
}

/// The text files in `folder` and below, with `prefix` before their paths.
fn files(prefix: &str, folder: &'static Dir) -> Vec<(String, &'static str)> {
    let here =
        folder.files().filter_map(|file| Some((format!("{prefix}/{}", file.path().to_str()?), file.contents_utf8()?)));
    here.chain(folder.dirs().flat_map(|folder| files(prefix, folder))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::path::Path;

    fn assert_complete(root: &Path, folder: &Dir) {
        for entry in std::fs::read_dir(root.join(folder.path())).unwrap().map(Result::unwrap) {
            let is_hidden = entry.file_name().as_encoded_bytes().starts_with(b".");
            let is_embedded = folder.contains(folder.path().join(entry.file_name()));
            assert!(is_hidden || is_embedded, "{} is not embedded; run `touch src/main.rs`", entry.path().display());
        }
        folder.dirs().for_each(|folder| assert_complete(root, folder));
    }

    #[test]
    fn every_page_lesson_and_scenario_is_embedded() {
        for (name, folder) in &FOLDERS {
            assert_complete(&Path::new(env!("CARGO_MANIFEST_DIR")).join(name), folder);
        }
    }
}
