//! Which programs a container has, and which of them the lab can run.

use crate::i18n::t;
use crate::shell::{self};
use crate::swarm::daemon::engine::Container;
use crate::swarm::daemon::image::{Contents, ImageBehaviour};
use crate::swarm::daemon::mounts::HostFileSystem;
use crate::swarm::daemon::official::PATH;
use crate::swarm::daemon::tree::{Tree, normalize_path};

/// Programs that look up names and open connections.
pub(super) const CLIENTS: [&str; 6] = ["curl", "getent", "nc", "nslookup", "wget", shell::socket::CONNECT];
/// The remaining programs that this module provides in addition to the shell's built-ins.
const OTHERS: [&str; 6] = ["envsubst", "ip", "pgrep", "pidof", "ping", "ps"];

/// The result of looking for a program.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ProgramLookup {
    /// A shell script that was mounted, copied or written into the container.
    Script,
    Present,
    /// Unknown; the program is assumed to exist.
    Unknown,
    Missing,
}

impl ProgramLookup {
    pub fn in_image(behaviour: &ImageBehaviour, contents: &Contents, name: &str) -> Self {
        if name.is_empty() || behaviour.lacks.iter().any(|missing| [name, basename(name)].contains(&&**missing)) {
            return Self::Missing;
        }
        match contents.has_program(name) {
            Some(true) => Self::Present,
            _ if contents
                .entrypoint_and_cmd(behaviour)
                .1
                .first()
                .is_some_and(|listed| listed == name && !contents.built) =>
            {
                Self::Present
            }
            Some(false) => Self::Missing,
            None if contents.complete && !contents.skipped_run && name.starts_with('.') => Self::Missing,
            None => Self::Unknown,
        }
    }
}

impl Container {
    /// Whether its C library is glibc rather than musl.
    pub(crate) fn has_glibc(&self) -> bool {
        matches!(&*self.contents.base, "busybox" | "debian" | "buildpack")
    }

    /// Looks for a program by name or path. A relative path matches in any directory; the shell then resolves it exactly.
    pub(crate) fn find_program(&self, layer: &Tree, disk: &HostFileSystem, name: &str) -> ProgramLookup {
        let in_image = match ProgramLookup::in_image(&self.behaviour, &self.contents, name) {
            ProgramLookup::Present if self.mounts_hide(disk, name) => ProgramLookup::Missing,
            found => found,
        };
        if in_image == ProgramLookup::Present && !name.contains('/') && is_modelled(name) {
            return in_image;
        }
        let file = |path: &str| self.file(layer, disk, path);
        let anywhere = || {
            let (supplied, suffix) = (self.supplied_paths(disk), normalize_path(name));
            let paths = layer.within("/").map(|(path, _)| path).chain(supplied.iter().map(String::as_str));
            paths.filter(|path| path.ends_with(&suffix)).find_map(file)
        };
        let found = match name.find('/') {
            Some(0) => file(&normalize_path(name)),
            Some(_) => anywhere(),
            // The script may have changed `PATH`.
            None => PATH.split(':').find_map(|dir| file(&format!("{dir}/{name}"))).or_else(|| {
                anywhere().filter(|file| {
                    in_image != ProgramLookup::Present && (file.mode & 0o111 != 0 || file.content.starts_with(b"#!"))
                })
            }),
        };
        match found {
            Some(file) if disk.content_of(&file).is_none_or(|content| is_shell_script(&content)) => {
                ProgramLookup::Script
            }
            Some(_) => ProgramLookup::Present,
            None => in_image,
        }
    }

    /// Whether mounts cover every place in which the image may have a program.
    fn mounts_hide(&self, disk: &HostFileSystem, name: &str) -> bool {
        let is_covered = |path: &str| {
            // A volume starts with the image's files.
            self.mount_at(path).is_some_and(|mount| match mount.kind.as_str() {
                "bind" => disk.knows_content(&normalize_path(&mount.source)),
                kind => kind == "tmpfs",
            })
        };
        match name.find('/') {
            _ if self.mounts.is_empty() => false,
            Some(0) => is_covered(&normalize_path(name)),
            Some(_) => false,
            None if self.contents.base == "busybox" && !self.contents.built => is_covered(&format!("/bin/{name}")),
            None => PATH.split(':').all(|dir| is_covered(&format!("{dir}/{name}"))),
        }
    }
}

fn is_shell_script(content: &[u8]) -> bool {
    let first = String::from_utf8_lossy(content.split(|byte| *byte == b'\n').next().unwrap_or_default());
    match first.strip_prefix("#!") {
        Some(interpreter) => interpreter.split_whitespace().any(is_shell),
        None => !content.is_empty() && !content.contains(&0),
    }
}

pub(crate) fn basename(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

/// Whether the lab can run a program of this name.
pub(crate) fn is_modelled(name: &str) -> bool {
    shell::provides(name) || CLIENTS.contains(&name) || OTHERS.contains(&name)
}

/// Whether a program is a standard utility, modelled or not.
pub fn is_standard_utility(name: &str) -> bool {
    is_modelled(name)
        || ["dig", "dnf", "host", "netcat", "yum"].contains(&name)
        || ["alpine", "debian"].into_iter().any(|base| Contents::of(base).has_program(name) == Some(true))
}

/// Whether a program is expected to finish: a standard utility, or a tool that comes with a database or a queue.
pub(crate) fn is_tool(contents: &Contents, name: &str) -> bool {
    let starts_server = name.ends_with(".sh") || matches!(name, "gosu" | "su-exec");
    let database = !contents.speaks_http() && contents.protocol != "fastcgi";
    is_standard_utility(name) || (database && !starts_server && contents.programs.iter().any(|listed| listed == name))
}

fn has_flag(args: &[impl AsRef<str>], letters: &[char]) -> bool {
    args.iter().map(AsRef::as_ref).any(|arg| arg.starts_with('-') && !arg.starts_with("--") && arg.contains(letters))
}

/// Whether a standard utility stays in the foreground until it is stopped.
pub(crate) fn is_daemon(words: &[String]) -> bool {
    match basename(&words[0]) {
        "cron" | "crond" | "httpd" | "inetd" | "telnetd" => has_flag(words, &['f', 'F']),
        "klogd" | "ntpd" | "syslogd" => has_flag(words, &['n']),
        "top" => !has_flag(words, &['n']),
        name => matches!(name, "init" | "watch"),
    }
}

/// Whether a command is a `tail` that never reaches the end of its file: `tail -f` on a real one, or `tail /dev/zero`.
pub(crate) fn follows_file(name: &str, args: &[impl AsRef<str>]) -> bool {
    let names = |path: &str| args.iter().any(|arg| arg.as_ref() == path);
    name == "tail" && (names("/dev/zero") || (has_flag(args, &['f', 'F']) && !names("/dev/null")))
}

/// Whether a command installs packages or updates the package index.
pub(super) fn installs(words: &[String]) -> bool {
    matches!(basename(&words[0]), "apk" | "apt" | "apt-get" | "dnf" | "yum")
        && words.iter().any(|word| matches!(word.as_str(), "add" | "install" | "update"))
}

/// The error for a command that consists of a standard utility which the lab cannot run.
pub fn not_modelled(words: &[String]) -> Option<String> {
    let program = basename(words.first()?);
    let unsupported = is_standard_utility(program) && !is_modelled(program) && !is_daemon(words);
    unsupported.then(|| format!("{}{}", super::NOTICE, t!(container_program_not_modelled, program)))
}

/// Whether a program is a shell.
pub fn is_shell(name: &str) -> bool {
    matches!(basename(name), "sh" | "bash" | "ash" | "dash")
}
