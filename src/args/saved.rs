//! The arguments with which `learn` and `incident` reach saved attempts.

use clap::Args;
use std::num::NonZeroU16;
use std::path::PathBuf;

/// Lists, opens or exports saved attempts.
#[derive(Clone, Debug, Default, Args)]
pub struct SavedArgs {
    /// List the saved attempts, newest first.
    #[arg(long, conflicts_with_all = ["attempt", "export", "anew", "record"])]
    pub list: bool,
    /// Open or export the attempt with this number in --list.
    #[arg(long, value_name = "N", conflicts_with = "anew")]
    pub attempt: Option<NonZeroU16>,
    /// Write the best saved attempt, or that of --attempt, to a file that you can submit for grading.
    #[arg(long, value_name = "F", conflicts_with_all = ["anew", "record"])]
    pub export: Option<PathBuf>,
}

impl SavedArgs {
    pub fn is_given(&self) -> bool {
        self.list || self.attempt.is_some() || self.export.is_some()
    }
}
