//! The journal that lets a killed sweep resume: one line per finished seed, deleted when the sweep ends.
//!
//! A line starts with a checksum over its result, the scenario and the program version. A line that is torn, damaged or
//! from other inputs is therefore ignored, and its seed runs again.

use crate::args::SweepArgs;
use crate::command::masking::mask_with;
use crate::command::results::{Destinations, is_stdout};
use crate::scenario::sweep::{Trial, digest};
use crate::session::Usage;
use crate::session::path::is_stream;
use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::path::{Path, PathBuf};

const HEADER: &str = "swarmlab sweep journal 1";

#[derive(Default)]
pub struct Journal {
    file: Option<(PathBuf, File)>,
    /// By the scenario's digest and the seed.
    finished: BTreeMap<(String, u64), Trial>,
}

fn checksum(entry: &str) -> String {
    digest(&[env!("CARGO_PKG_VERSION"), entry])
}

/// Beside the first report file, or else in `--out`. A sweep that writes no files has no journal.
fn location(args: &SweepArgs) -> Option<PathBuf> {
    let report =
        Destinations::from(&args.test).paths().find(|path| !is_stdout(path) && !is_stream(path)).map(Path::to_owned);
    let shard = args.shard.map(|shard| format!("-{}", shard.index)).unwrap_or_default();
    let mut path = report.or_else(|| Some(args.test.out.as_ref()?.join(format!("sweep{shard}"))))?.into_os_string();
    path.push(".partial");
    Some(path.into())
}

fn parse(line: &[u8]) -> Option<((String, u64), Trial)> {
    let (_, entry) =
        str::from_utf8(line).ok()?.trim_end().split_once(' ').filter(|(sum, entry)| *sum == checksum(entry))?;
    let (scenario, json) = entry.split_once(' ')?;
    let trial = Trial::decode(&serde_json::from_str(json).ok()?)?;
    Some(((scenario.to_owned(), trial.seed), trial))
}

fn warn(path: &Path, error: &io::Error) {
    errln!("warning: {}: {error}; progress is not being saved", path.display());
}

impl Journal {
    /// If the journal cannot be used, this prints a warning and the sweep runs without it.
    pub fn open(args: &SweepArgs) -> Self {
        location(args)
            .and_then(|path| Self::read(&path).inspect_err(|error| warn(&path, error)).ok())
            .unwrap_or_default()
    }

    fn read(path: &Path) -> io::Result<Self> {
        let foreign = || io::Error::other("exists and is not a sweep journal");
        if path.symlink_metadata().is_ok_and(|existing| !existing.is_file()) {
            return Err(foreign());
        }
        let mut file = File::options().read(true).append(true).create(true).open(path)?;
        let mut header = Vec::new();
        (&file).take(HEADER.len() as u64).read_to_end(&mut header)?;
        if header.is_empty() {
            file.write_all(HEADER.as_bytes())?;
        } else if header != HEADER.as_bytes() {
            return Err(foreign());
        }
        let finished =
            BufReader::new(&file).split(b'\n').map_while(Result::ok).filter_map(|line| parse(&line)).collect();
        // Terminate the header, or a line truncated by a kill.
        file.write_all(b"\n")?;
        Ok(Self { file: Some((path.to_owned(), file)), finished })
    }

    pub fn is_open(&self) -> bool {
        self.file.is_some()
    }

    pub fn take(&mut self, scenario: &str, seed: u64) -> Option<Trial> {
        self.finished.remove(&(scenario.to_owned(), seed))
    }

    /// `usage` has the values that only this seed has revealed.
    pub fn append(&mut self, scenario: &str, trial: &Trial, usage: &Usage) {
        let Some((path, file)) = &mut self.file else { return };
        let entry = format!("{scenario} {}", mask_with(usage, &trial.encode().to_string()));
        if let Err(error) = file.write_all(format!("{} {entry}\n", checksum(&entry)).as_bytes()) {
            warn(path, &error);
            self.file = None;
        }
    }

    pub fn remove(self) {
        if let Some((path, file)) = self.file {
            drop(file);
            // A leftover journal is harmless.
            let _ = std::fs::remove_file(path);
        }
    }
}
