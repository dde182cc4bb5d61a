//! Arguments of `serve` and `ctl`.

use super::{ClusterArgs, parse_time};
use crate::engine::Duration;
use clap::Args;
use std::ffi::OsString;
use std::path::PathBuf;

/// Arguments of `serve`.
#[derive(Debug, Args)]
#[command(after_help = "Example: swarmlab serve -- ./deploy.sh\nManual: swarmlab docs serve")]
pub struct ServeArgs {
    /// Listen on DIR/HOST.sock for each host [default: a temporary folder, unless --tcp is given].
    #[arg(long, value_name = "DIR")]
    pub sockets: Option<PathBuf>,
    /// Listen on 127.0.0.1, with one port per host starting at PORT (0 picks free ports). Any local user can connect.
    #[arg(long, value_name = "PORT")]
    pub tcp: Option<u16>,
    #[command(flatten)]
    pub cluster: ClusterArgs,
    /// Simulated seconds per real second. With 0, time passes only while a request or `ctl` command is in progress.
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u16).range(0..=1_000))]
    pub speed: u16,
    /// Record the session for `swarmlab play`. It keeps a secret or a config only if the lab reads it.
    #[arg(long, value_name = "F")]
    pub record: Option<PathBuf>,
    /// Run this command with DOCKER_HOST set, then exit with its status.
    #[arg(last = true)]
    pub command: Vec<OsString>,
}

/// Arguments of `ctl`.
#[derive(Debug, Args)]
#[command(after_help = "Example: swarmlab ctl 'kill w1; wait 30s'\nLab commands: swarmlab docs lab")]
pub struct CtlArgs {
    /// The server's socket folder [default: the server that started this script, or $SWARMLAB_SOCKETS].
    #[arg(long, value_name = "DIR")]
    pub sockets: Option<PathBuf>,
    /// The server's TCP port.
    #[arg(long, value_name = "PORT", conflicts_with = "sockets")]
    pub tcp: Option<u16>,
    /// Run at the server's speed instead of skipping ahead, for example to send traffic in the background.
    #[arg(long)]
    pub paced: bool,
    /// Interrupt the commands after this much simulated time.
    #[arg(long, value_name = "TIME", default_value = "1h", value_parser = parse_time)]
    pub timeout: Duration,
    /// Lab commands. Several arguments are joined with spaces.
    #[arg(required = true, trailing_var_arg = true)]
    pub commands: Vec<String>,
}
