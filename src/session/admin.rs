//! Administration of a host: `systemctl` and `service` for the Docker daemon.

mod install;

pub(super) use install::{installer_download, reads_key, system_file};

use super::{Session, TerminalId};
use crate::i18n::t;
use crate::shell::Exec;
use crate::swarm::world::DaemonState;

/// The programs that [`Session::administer`] runs.
pub(super) const PROGRAMS: [&str; 27] = [
    "add-apt-repository",
    "adduser",
    "apt",
    "apt-add-repository",
    "apt-cache",
    "apt-get",
    "apt-key",
    "apt-mark",
    "dnf",
    "dpkg",
    "gpasswd",
    "gpg",
    "groupadd",
    "lsb_release",
    "modprobe",
    "newgrp",
    "service",
    "setenforce",
    "swapoff",
    "sysctl",
    "systemctl",
    "timedatectl",
    "ufw",
    "update-ca-certificates",
    "usermod",
    "yum",
    "yum-config-manager",
];

/// systemctl's exit status and error for a unit that does not exist.
fn unit_not_found(action: &str, unit: &str) -> Option<(i32, String)> {
    let unit = if unit.contains('.') { unit.to_owned() } else { format!("{unit}.service") };
    Some(match action {
        "start" | "restart" | "reload" => (5, format!("Failed to {action} {unit}: Unit {unit} not found.\n")),
        "stop" => (5, format!("Failed to stop {unit}: Unit {unit} not loaded.\n")),
        "status" => (4, format!("Unit {unit} could not be found.\n")),
        "enable" | "disable" => (1, format!("Failed to {action} unit: Unit file {unit} does not exist.\n")),
        _ => return None,
    })
}

impl Session {
    /// Runs one of [`PROGRAMS`], or an [`installer_download`].
    pub(super) fn administer(&mut self, id: TerminalId, exec: &Exec) {
        let argv = &exec.argv;
        let host = self.terminals[id.0].host;
        if self.world.host(host).daemon == DaemonState::Off {
            return self.terminals[id.0].reject(255, t!(session_host_off, name = self.world.env.name(host)));
        }
        let words: Vec<&str> = argv.iter().map(String::as_str).collect();
        let is_modelled = match words[..] {
            ["curl" | "wget", ..] => installer_download(argv).is_some_and(|content| self.download(id, &words, content)),
            ["ufw", ref args @ ..] => self.ufw(id, args),
            ["service", unit, action] => self.systemctl(id, &[action, unit]),
            ["systemctl", ref args @ ..] => self.systemctl(id, args),
            _ => self.install(id, &words, exec.stdin.as_deref().unwrap_or_default()),
        };
        if !is_modelled {
            let terminal = &mut self.terminals[id.0];
            terminal.announce(t!(shell_not_modelled, feature = words.join(" ")));
            terminal.status = 2;
        }
    }

    /// Returns false for an action or a unit that is not modelled.
    fn systemctl(&mut self, id: TerminalId, args: &[&str]) -> bool {
        let (flags, operands): (Vec<&str>, Vec<&str>) = args.iter().partition(|word| word.starts_with('-'));
        let Some((&action, units)) = operands.split_first() else { return false };
        let is_docker = |unit: &&str| matches!(*unit, "docker" | "docker.service");
        let is_companion = |unit: &&str| matches!(*unit, "docker.socket" | "containerd" | "containerd.service");
        let exists = |unit: &&str| {
            is_docker(unit) || is_companion(unit) || matches!(unit.trim_end_matches(".service"), "ssh" | "sshd" | "ufw")
        };
        if matches!((action, units), ("reload" | "restart", ["ssh" | "sshd" | "ssh.service" | "sshd.service"])) {
            self.world.env.assume(t!(shell_setting_ignored, command = format!("systemctl {action} ssh")));
            return true;
        }
        let missing = units.iter().copied().find(|unit| !exists(unit));
        if let Some((status, error)) = missing.and_then(|unit| unit_not_found(action, unit)) {
            let terminal = &mut self.terminals[id.0];
            terminal.fail(&error);
            terminal.reject(status, t!(tools_only_docker_unit));
            return true;
        }
        if !flags.iter().all(|flag| ["--now", "--no-pager", "-l", "--full", "-q", "--quiet"].contains(flag))
            || !units.iter().all(|unit| is_docker(unit) || is_companion(unit))
            || units.is_empty() != (action == "daemon-reload")
        {
            return false;
        }
        let host = self.world.host(self.terminals[id.0].host);
        let (name, state) = (host.name.clone(), host.daemon);
        let has_config = host.engine.paths.has("/etc/docker/daemon.json");
        let (activity, detail) = match state {
            DaemonState::Running => ("active", "running"),
            DaemonState::Starting => ("activating", "start"),
            DaemonState::Killed => ("failed", "Result: signal"),
            DaemonState::Stopped | DaemonState::Off => ("inactive", "dead"),
        };
        let is_up = matches!(state, DaemonState::Running | DaemonState::Starting);
        let stop = if is_up { format!("stop {name} daemon") } else { "true".into() };
        let (boot, wait) =
            (format!("boot {name} daemon"), format!("wait until {}", super::restriction::daemon_is_up(&name)));
        let terminal = &mut self.terminals[id.0];
        let script = match action {
            "daemon-reload" => {
                self.world.env.assume(t!(tools_daemon_config_ignored));
                return true;
            }
            // The daemon always starts with its host.
            "enable" if !flags.contains(&"--now") || !units.iter().any(is_docker) => return true,
            _ if !units.iter().any(is_docker) => return false,
            "is-enabled" | "is-active" | "status" => {
                let text = match action {
                    _ if flags.contains(&"-q") || flags.contains(&"--quiet") => String::new(),
                    "is-enabled" => "enabled\n".into(),
                    "is-active" => format!("{activity}\n"),
                    _ => format!(
                        "{} docker.service - Docker Application Container Engine\n     Loaded: loaded \
                         (/usr/lib/systemd/system/docker.service; enabled; preset: enabled)\n     Active: {activity} ({detail})\n",
                        if is_up { '●' } else { '○' }
                    ),
                };
                terminal.print(&text);
                terminal.status = if state == DaemonState::Running || action == "is-enabled" { 0 } else { 3 };
                return true;
            }
            "start" | "enable" if is_up => wait,
            "start" | "enable" => format!("{boot}\n{wait}"),
            "restart" => format!("{stop}\n{boot}\n{wait}"),
            "stop" => stop,
            _ => return false,
        };
        if action == "stop" && !units.contains(&"docker.socket") {
            self.world.env.assume(t!(tools_socket_activation));
        } else if action != "stop" && has_config {
            self.world.env.assume(t!(tools_daemon_config_ignored));
        }
        self.delegate_script(id, &script, None);
        true
    }
}
