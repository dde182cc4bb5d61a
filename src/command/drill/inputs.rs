//! Reads the files of a drill. Each is read once, so a pipe works and verification sees what the experiments saw.

use crate::args::DrillArgs;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::io::{IsTerminal as _, Read as _};
use std::path::PathBuf;

/// Large enough for the `docker node inspect` of a big cluster. Stack files have a lower limit of their own.
const MAX_FILE_BYTES: u64 = 4 << 20;

/// A larger folder is no configuration. The limit also ends a cycle of links.
const MAX_LISTED: usize = 2_000;

const STDIN: &str = "-";

pub struct Inputs {
    contents: RefCell<BTreeMap<PathBuf, Result<Vec<u8>, String>>>,
}

impl Inputs {
    pub fn new(args: &DrillArgs) -> Result<Self, String> {
        let names = args.files.iter().chain(&args.from).chain(&args.cluster);
        match names.filter(|name| *name == STDIN).count() {
            2.. => Err("only one file can come from standard input (`-`)".into()),
            1 if std::io::stdin().is_terminal() => Err("`-` reads standard input; pipe a file into the command".into()),
            _ if args.patch.is_some() && args.files.iter().any(|name| name == STDIN) => {
                Err("--patch needs the stack as a file, because standard input cannot be patched".into())
            }
            _ => Ok(Self { contents: RefCell::default() }),
        }
    }

    pub fn read(&self, path: &str) -> Result<Vec<u8>, String> {
        let read =
            |file: &PathBuf| if path == STDIN { read_stdin() } else { crate::real_files::read(file, MAX_FILE_BYTES) };
        self.contents.borrow_mut().entry(local_path(path)).or_insert_with_key(read).clone()
    }

    /// The files that were read, which no output may replace.
    pub fn paths(&self) -> Vec<PathBuf> {
        let path = |path: &PathBuf| if path.as_os_str() == STDIN { "/dev/stdin".into() } else { path.clone() };
        self.contents.borrow().keys().map(path).collect()
    }
}

/// The compose reader makes Unix paths, so a Windows drive ends up in the middle: `/C:/app/stack.yml`.
fn local_path(path: &str) -> PathBuf {
    let colon = if cfg!(windows) { path.rfind(":/") } else { None };
    colon.and_then(|colon| path.get(colon.checked_sub(1)?..)).unwrap_or(path).into()
}

/// The sorted paths of the files below a folder, relative to it. There are none if it is too large, or no folder.
pub fn files_below(folder: &str) -> Vec<String> {
    let mut files = Vec::new();
    let mut pending = vec![String::new()];
    let mut count = 0;
    while let Some(prefix) = pending.pop() {
        for entry in std::fs::read_dir(local_path(folder).join(&prefix)).into_iter().flatten().flatten() {
            count += 1;
            if count > MAX_LISTED {
                return Vec::new();
            }
            let name = format!("{prefix}{}", entry.file_name().display());
            if entry.path().is_dir() {
                pending.push(name + "/");
            } else {
                files.push(name);
            }
        }
    }
    files.sort();
    files
}

fn read_stdin() -> Result<Vec<u8>, String> {
    let mut bytes = Vec::new();
    match std::io::stdin().take(MAX_FILE_BYTES + 1).read_to_end(&mut bytes) {
        Ok(0) => Err("standard input is empty".into()),
        Ok(length) if length as u64 > MAX_FILE_BYTES => {
            Err(format!("standard input is too large: the limit is {MAX_FILE_BYTES} bytes"))
        }
        Ok(_) => Ok(bytes),
        Err(error) => Err(format!("standard input cannot be read: {error}")),
    }
}
