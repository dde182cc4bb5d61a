//! Administration of a host: `systemctl` and `service` for the Docker daemon, and the commands that install Docker.

use super::{Session, TerminalId};
use crate::i18n::t;
use crate::swarm::world::DaemonState;

/// The programs that [`Session::administer`] runs.
pub(super) const PROGRAMS: [&str; 14] = [
    "add-apt-repository",
    "apt",
    "apt-get",
    "dnf",
    "dpkg",
    "groupadd",
    "install",
    "newgrp",
    "service",
    "systemctl",
    "ufw",
    "usermod",
    "yum",
    "yum-config-manager",
];

/// Docker's packages, what its installation guides ask for first, and the packages of the shell's tools.
const PACKAGES: &str = "apt-transport-https ca-certificates containerd containerd.io curl device-mapper-persistent-data \
    dnf-plugins-core docker docker-buildx-plugin docker-ce docker-ce-cli docker-ce-rootless-extras docker-compose-plugin \
    docker-compose-v2 docker.io gnupg gnupg-agent gnupg2 jq lsb-release lvm2 openssl software-properties-common ufw wget \
    yum-utils";

const INSTALL_SCRIPT: &str =
    "#!/bin/sh\n# swarmlab stand-in for Docker's installation script\napt-get install -y docker-ce\n";

const REPOSITORY_FILE: &str = "# swarmlab stand-in for a file of Docker's package repository\n";

/// The stand-in for Docker's installation script or signing key, if a `curl` or `wget` command downloads one.
pub(super) fn installer_download(argv: &[String]) -> Option<&'static str> {
    let urls = argv.iter().filter(|_| matches!(argv[0].as_str(), "curl" | "wget"));
    urls.filter_map(|url| url.rsplit("://").next()).find_map(|url| match url.trim_end_matches('/') {
        "get.docker.com" => Some(INSTALL_SCRIPT),
        url if url.starts_with("download.docker.com/linux/") && url.ends_with("/gpg") => Some(REPOSITORY_FILE),
        _ => None,
    })
}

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
    pub(super) fn administer(&mut self, id: TerminalId, argv: &[String]) {
        let host = self.terminals[id.0].host;
        if self.world.host(host).daemon == DaemonState::Off {
            return self.terminals[id.0].reject(255, t!(session_host_off, name = self.world.env.name(host)));
        }
        let words: Vec<&str> = argv.iter().map(String::as_str).collect();
        let is_modelled = match words[..] {
            ["curl" | "wget", ..] => installer_download(argv).is_some_and(|content| self.download(id, &words, content)),
            ["install", "-m", "0755" | "755", "-d", folder] => {
                self.delegate_script(id, &format!("mkdir -p -- {}", crate::shell::quote(folder)), None);
                true
            }
            ["dpkg", "--print-architecture"] => {
                self.terminals[id.0].print("amd64\n");
                true
            }
            ["ufw", ref args @ ..] => self.ufw(id, args),
            ["service", unit, action] => self.systemctl(id, &[action, unit]),
            ["systemctl", ref args @ ..] => self.systemctl(id, args),
            _ => self.install(id, &words),
        };
        if !is_modelled {
            let terminal = &mut self.terminals[id.0];
            terminal.announce(t!(shell_not_modelled, feature = words.join(" ")));
            terminal.status = 2;
        }
    }

    fn download(&mut self, id: TerminalId, words: &[&str], content: &str) -> bool {
        let (letter, long, default) =
            if words[0] == "curl" { ('o', "--output", "-") } else { ('O', "--output-document", "index.html") };
        let named = words.iter().enumerate().find_map(|(index, word)| {
            let attached = match word.strip_prefix(long) {
                Some(rest) => rest.trim_start_matches('='),
                None => word.strip_prefix('-').filter(|letters| !letters.starts_with('-'))?.split_once(letter)?.1,
            };
            if attached.is_empty() { words.get(index + 1).copied() } else { Some(attached) }
        });
        match named.unwrap_or(default) {
            "-" => self.terminals[id.0].print(content),
            file => {
                let path = self.path_at(id, file);
                if let Err(error) = self.write_file(id, self.terminals[id.0].host, &path, false, content) {
                    self.terminals[id.0].fail(&error.replacen("bash", words[0], 1));
                }
            }
        }
        true
    }

    /// Package managers and the other steps of Docker's installation guides. Returns false for any other use.
    fn install(&mut self, id: TerminalId, words: &[&str]) -> bool {
        let operands: Vec<&str> = words[1..].iter().copied().filter(|word| !word.starts_with('-')).collect();
        let is_about_docker = operands.iter().any(|word| word.contains("docker"));
        let (packages, removes) = match (words[0], &operands[..]) {
            ("apt" | "apt-get" | "dnf" | "yum", ["update" | "upgrade" | "makecache"]) => (&[][..], false),
            ("apt" | "apt-get" | "dnf" | "yum", ["install", packages @ ..]) if !packages.is_empty() => {
                (packages, false)
            }
            ("apt" | "apt-get" | "dnf" | "yum", ["remove" | "purge", packages @ ..]) => (packages, true),
            ("dnf", ["config-manager", ..])
            | ("add-apt-repository" | "groupadd" | "newgrp" | "usermod" | "yum-config-manager", _)
                if is_about_docker =>
            {
                (&[][..], false)
            }
            _ => return false,
        };
        if words[0].starts_with("apt") && operands == ["update"] {
            // The guides write Docker's repository to this directory, which a real host already has.
            let host = self.terminals[id.0].host;
            let at = self.world.host(host).wall(self.world.now());
            self.world.paths_of(host).put_folder("/etc/apt/sources.list.d", at);
            self.note_write(id);
        }
        // The guides first remove older packages, which a lab host does not have.
        let is_possible = |package: &str| match removes {
            true => !package.starts_with("docker-ce") && package != "containerd.io" && !crate::shell::provides(package),
            false => PACKAGES.split_whitespace().any(|known| package.split('=').next() == Some(known)),
        };
        match packages.iter().find(|package| !is_possible(package)) {
            Some(package) => self.terminals[id.0].reject(100, t!(tools_package_missing, package)),
            None => self.world.env.assume(t!(tools_install_assumed, version = crate::docker::VERSION)),
        }
        true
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
