//! A simulated host as the shell sees it: its disk, its identity and its programs.

use crate::i18n::t;
use crate::net::HostId;
use crate::session::files::USER_ID;
use crate::session::host::{reads_key, selected_machine, system_file};
use crate::session::typing::hint::not_simulated_hint;
use crate::session::{HOME, Session, TerminalId, host_programs};
use crate::shell::{self, Account, Environment, Lookup, Metadata, NOT_FOUND, System};
use crate::swarm::api::time;
use crate::swarm::daemon::tree::{Entry, File, Permissions};
use std::sync::Arc;

pub(in crate::session) const USER: &str = "lab";

/// Users and groups with their IDs. `vagrant` is another name of the lab's user.
const ACCOUNTS: [(&str, u32); 4] = [("root", 0), (USER, USER_ID), ("vagrant", USER_ID), ("docker", 999)];

/// The address that VirtualBox gives the first interface of every machine.
const VAGRANT_NAT_ADDRESS: &str = "10.0.2.15";

/// System files on every host that `Paths` would mistake for directories, because their names have no extension.
const SYSTEM_FILES: &[&str] = &[
    "/etc/environment",
    "/etc/fstab",
    "/etc/group",
    "/etc/hosts",
    "/etc/localtime",
    "/etc/machine-id",
    "/etc/os-release",
    "/etc/passwd",
    "/etc/profile",
    "/etc/shadow",
    "/etc/shells",
    "/etc/timezone",
    "/usr/bin/docker",
    "/var/log/syslog",
];
const NO_CONTENTS: &str = "the contents of this file are not modelled";

const SWARM_DIR: &str = "/var/lib/docker/swarm";
const NO_SWARM_FILES: &str = "swarm state is not modelled as files";
const USE_BACKUP: &str = "use `backup HOST as NAME`, `restore HOST from NAME` or `docker swarm leave`";
/// What a node keeps below [`SWARM_DIR`]. Only a manager has `raft`.
const SWARM_FILES: &[&str] = &[
    "/certificates/swarm-node.crt",
    "/certificates/swarm-node.key",
    "/certificates/swarm-root-ca.crt",
    "/docker-state.json",
    "/raft/snap-v3-encrypted/",
    "/raft/wal-v3-encrypted/0000000000000000-0000000000000000.wal",
    "/state.json",
    "/worker/tasks.db",
];

fn is_system_file(path: &str) -> bool {
    SYSTEM_FILES.contains(&path) || path.starts_with("/proc/") || path.starts_with("/sys/")
}

/// The environment of a login shell.
pub(in crate::session) fn login(host: HostId) -> Environment {
    thread_local! {
        // Copies share the variables until one is set.
        static LOGIN: Environment = {
            let home = HOME.trim_end_matches('/');
            let variables =
                [("HOME", home), ("LOGNAME", USER), ("PATH", shell::DEFAULT_PATH), ("SHELL", "/bin/bash"), ("USER", USER)];
            Environment::new(home, variables.map(|(name, value)| (name.to_owned(), value.to_owned())))
        };
    }
    let mut env = LOGIN.with(Environment::clone);
    env.machine = host.0;
    env
}

/// Whether a docker command reads its input to the end. Others leave it to the next command, as in a `while read` loop.
fn docker_reads_stdin(args: &[String]) -> bool {
    args.iter().any(|arg| {
        let short = arg.strip_prefix('-').filter(|letters| letters.chars().all(|c| c.is_ascii_alphabetic()));
        short.is_some_and(|letters| letters.is_empty() || letters.contains('i'))
            || ["--interactive", "--interactive=true", "-c-", "-f-", "unlock"].contains(&arg.as_str())
            || ["=-", "stdin"].iter().any(|end| arg.ends_with(end))
    })
}

pub(super) struct HostSystem<'a> {
    pub session: &'a mut Session,
    pub terminal: TerminalId,
    pub host: HostId,
    pub is_root: bool,
}

/// A host's files as the shell of a terminal sees them.
pub(in crate::session) fn host_system(session: &mut Session, terminal: TerminalId, host: HostId) -> impl System {
    HostSystem { session, terminal, host, is_root: false }
}

impl HostSystem<'_> {
    /// The rest of each path of the host's swarm state that `path` is a prefix of: empty, or starting with a slash.
    fn swarm_files_at(&self, path: &str) -> impl Iterator<Item = &'static str> {
        let disk = &self.session.world.host(self.host).disk;
        let below = path.trim_end_matches('/').strip_prefix(SWARM_DIR).filter(|_| disk.node.is_some());
        let files = SWARM_FILES.iter().filter(|file| disk.raft.is_some() || !file.starts_with("/raft"));
        files.filter_map(move |file| file.strip_prefix(below?)).filter(|rest| rest.is_empty() || rest.starts_with('/'))
    }

    fn swarm_state_error(&self) -> String {
        if self.session.is_restricted() { NO_SWARM_FILES.into() } else { format!("{NO_SWARM_FILES}; {USE_BACKUP}") }
    }

    fn is_swarm_state(&self, path: &str) -> bool {
        self.swarm_files_at(path).next().is_some()
    }

    /// Changes the mode or owner of a file or directory. The lab's user needs no `sudo` for it.
    fn change_permissions(&mut self, path: &str, change: impl Fn(Permissions) -> Permissions) -> Result<(), String> {
        let Metadata { is_dir, mode, owner, .. } = self.metadata(path).ok_or(NOT_FOUND)?;
        let Permissions { mode, owner } = change(Permissions { mode, owner });
        self.session.note_write(self.terminal);
        let paths = self.session.world.paths_of(self.host);
        match paths.written().file(path).cloned() {
            Some(file) => paths.put(path.to_owned(), File { mode, owner, ..file }),
            None => paths.set_permissions(path, is_dir.then_some(Permissions { mode, owner })),
        }
        Ok(())
    }
}

impl System for HostSystem<'_> {
    fn metadata(&self, path: &str) -> Option<Metadata> {
        let paths = &self.session.world.host(self.host).engine.paths;
        let (is_dir, size, mode, modified) =
            match (paths.written().get(path), self.session.read_host_file(self.host, path)) {
                (Some(Entry::File(file)), _) => (false, file.size(), file.mode, file.at.nanos()),
                (Some(Entry::Folder(at)), _) => (true, 0, 0o755, at.nanos()),
                (_, Some(content)) => (false, content.len(), 0o644, 0),
                _ if self.swarm_files_at(path).any(str::is_empty) => (false, 1, 0o644, 0),
                _ if self.is_swarm_state(path) => (true, 0, 0o755, 0),
                _ if paths.has_folder(path) && !is_system_file(path) => (true, 0, 0o755, 0),
                _ if paths.has(path) => (false, 1, if path.contains("/bin/") { 0o755 } else { 0o644 }, 0),
                _ => return None,
            };
        let known = paths.written().file(path).map(File::permissions).or_else(|| paths.written().permissions(path));
        let Permissions { mode, owner } = known.unwrap_or(Permissions { mode, owner: (USER_ID, USER_ID) });
        Some(Metadata { is_dir, size, mode, owner, modified })
    }

    fn read(&self, path: &str) -> Result<Arc<[u8]>, String> {
        let content = self.session.imports.files.read(&self.read_stored(path)?)?;
        self.session.note_if_stand_in(path, &content);
        Ok(content)
    }

    fn read_stored(&self, path: &str) -> Result<Arc<[u8]>, String> {
        if self.is_swarm_state(path) {
            return Err(self.swarm_state_error());
        }
        self.session
            .read_host_file(self.host, path)
            .or_else(|| system_file(path).map(|text| text.as_bytes().into()))
            .ok_or_else(|| self.metadata(path).map_or(NOT_FOUND, |_| NO_CONTENTS).to_owned())
    }

    fn list(&self, path: &str) -> Vec<String> {
        let mut names: Vec<_> = self.session.list_folder(self.host, path).into_iter().map(|(name, _)| name).collect();
        if self.is_swarm_state(path) {
            let state = self.swarm_files_at(path).filter_map(|rest| rest.split('/').nth(1));
            names.extend(state.filter(|name| !name.is_empty()).map(str::to_owned));
            names.sort();
            names.dedup();
        }
        names
    }

    fn write(&mut self, path: &str, content: &[u8], append: bool) -> Result<(), String> {
        if self.is_swarm_state(path) {
            return Err(self.swarm_state_error());
        }
        if system_file(path).is_some() {
            self.session.world.env.assume(t!(tools_system_file_ignored, path));
            let old = if append { self.read_stored(path)? } else { Arc::default() };
            return self.session.store_file(self.terminal, self.host, path, false, &[&old[..], content].concat());
        }
        if path.starts_with("/etc/profile.d/") {
            self.session.world.env.assume(t!(tools_system_file_ignored, path));
        }
        if is_system_file(path) {
            return Err(NO_CONTENTS.into());
        }
        self.session.store_file(self.terminal, self.host, path, append, content)
    }

    fn create_dir(&mut self, path: &str) -> Result<(), String> {
        let world = &mut self.session.world;
        let at = world.host(self.host).wall(world.now());
        world.paths_of(self.host).put_folder(path, at);
        self.session.note_write(self.terminal);
        Ok(())
    }

    fn remove(&mut self, path: &str) -> Result<(), String> {
        if self.is_swarm_state(path) {
            Err(self.swarm_state_error())
        } else if self.session.remove_path(self.host, path) {
            self.session.note_write(self.terminal);
            Ok(())
        } else {
            Err("removing system files is not modelled".into())
        }
    }

    fn set_mode(&mut self, path: &str, mode: u32) -> Result<(), String> {
        self.change_permissions(path, |old| Permissions { mode, ..old })
    }

    fn set_owner(&mut self, path: &str, owner: (u32, u32)) -> Result<(), String> {
        self.change_permissions(path, |old| Permissions { owner, ..old })
    }

    fn hostname(&self) -> String {
        self.session.world.host(self.host).name.to_string()
    }

    fn addresses(&self) -> String {
        self.session.world.host(self.host).interface.to_string()
    }

    fn user(&self) -> (String, u32) {
        if self.is_root { ("root".into(), 0) } else { (USER.into(), USER_ID) }
    }

    fn select_user(&mut self, is_root: bool) {
        self.is_root = is_root;
    }

    fn account_name(&self, _kind: Account, id: u32) -> Option<String> {
        ACCOUNTS.iter().find(|(_, known)| *known == id).map(|(name, _)| (*name).to_owned())
    }

    fn account_id(&mut self, _kind: Account, name: &str) -> Option<u32> {
        ACCOUNTS.iter().find(|(known, _)| *known == name).map(|(_, id)| *id)
    }

    fn all_addresses(&self) -> String {
        let world = &self.session.world;
        if world.host(self.host).is_vagrant_machine(&world.env) {
            return format!("{VAGRANT_NAT_ADDRESS} {}", self.addresses());
        }
        self.addresses()
    }

    fn now(&self) -> i64 {
        self.session.world.host(self.host).wall(self.session.world.now()).nanos()
    }

    fn format_time(&self, nanos: i64, format: &str) -> String {
        time::date(nanos, format)
    }

    fn random(&mut self) -> u64 {
        let counter = &mut self.session.terminals[self.terminal].rng_counter;
        *counter += 1;
        self.session.world.env.seed.key("shell", &(self.terminal.0 as u64)).at(*counter)
    }

    fn lookup(&self, argv: &[String]) -> Lookup {
        match super::program_name(&argv[0]) {
            "docker" => Lookup::External { reads_stdin: docker_reads_stdin(argv) },
            "nc" => Lookup::External { reads_stdin: !argv.iter().any(|arg| arg.starts_with('-') && arg.contains('z')) },
            "apt-key" | "gpg" => {
                let words: Vec<&str> = argv.iter().map(String::as_str).collect();
                Lookup::External { reads_stdin: reads_key(&words) }
            }
            "date" if argv.len() == 1 => Lookup::External { reads_stdin: false },
            "halt" | "poweroff" if !self.session.world.env.rules.faults_have_plain_names => Lookup::Default,
            name if shell::provides(name) => Lookup::Default,
            name if host_programs().any(|program| program == name) || not_simulated_hint(name, false).is_some() => {
                Lookup::External { reads_stdin: false }
            }
            _ => Lookup::Default,
        }
    }

    fn overrides_builtin(&self, argv: &[String]) -> bool {
        selected_machine(argv).is_some()
    }

    fn select_machine(&mut self, machine: u16) {
        if self.host != HostId(machine) {
            self.session.sync_shared_folders();
        }
        self.host = HostId(machine);
    }

    fn has_perl_patterns(&self) -> bool {
        self.session.world.env.rules.address_commands_run
    }

    fn command_finished(&mut self, argv: &[String], status: i32, output: &str) {
        self.session.log_command(self.terminal, self.host, argv, status, output);
    }

    fn pipeline_started(&mut self, pipeline: &shell::syntax::Pipeline, following: Option<usize>) {
        self.session.trace_pipeline(self.terminal, self.host, pipeline, following);
    }

    fn command_failed(&mut self, failure: shell::Failure<'_>) {
        self.session.log_failure(self.terminal, &failure);
    }
}
