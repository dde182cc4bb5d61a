//! "Did you mean" hints, shown after Docker's own error when a command fails.
//!
//! A hint is derived from the error text, by comparing the unknown word with the valid ones. It is never part of the
//! command's output: the front end decides whether to show it. See docs/internals/architecture.md §4.

use crate::docker::{self, Objects};
use crate::i18n::{Text, t};
use crate::observe::nearest;
use crate::session::Session;
use crate::session::terminal::TerminalId;

/// "Not found" errors, as (prefix, suffix, kinds of object).
const NOT_FOUND_ERRORS: [(&str, &str, &[Objects]); 12] = [
    ("no such service: ", "", &[Objects::Services]),
    ("no such task or service: ", "", &[Objects::Services]),
    ("Error response from daemon: service ", " not found", &[Objects::Services]),
    ("Error response from daemon: node ", " not found", &[Objects::Nodes]),
    ("Error response from daemon: network ", " not found", &[Objects::Networks]),
    ("Error response from daemon: No such container: ", "", &[Objects::Containers]),
    ("error: no such object: ", "", INSPECTABLE),
    ("secret not found: ", "", &[Objects::Secrets]),
    ("config not found: ", "", &[Objects::Configs]),
    ("Error response from daemon: secret ", " not found", &[Objects::Secrets]),
    ("Error response from daemon: config ", " not found", &[Objects::Configs]),
    ("nothing found in stack: ", "", &[Objects::Stacks]),
];

/// The kinds of object that `docker inspect` accepts.
const INSPECTABLE: &[Objects] = &[
    Objects::Containers,
    Objects::Nodes,
    Objects::Services,
    Objects::Networks,
    Objects::Volumes,
    Objects::Secrets,
    Objects::Configs,
];

/// Programs that a real host may have, for which "command not found" would be misleading.
pub(super) const NOT_SIMULATED: &str = "\
    addgroup adduser ansible apk arp bc brctl bzip2 chgrp chown cmp column comm conntrack containerd crontab ctr dd df \
    diff dig dmesg dockerd du emacs envsubst ethtool expand file find free gcc git go gpg groups gunzip \
    gzip helm hexdump host hostnamectl htop htpasswd ifconfig ipcalc iperf3 ipvsadm join \
    killall kubectl locate logger lsblk lscpu lsof make man md5sum mkfifo mount ncat netcat netstat nl node \
    nproc nsenter od passwd paste perl pgrep pidof pip pkill podman ps pstree python python3 rc-service rc-update \
    readlink realpath \
    rename route rpm rsync ruby runc scp screen sha1sum sha512sum shuf snap socat split ss ssh-copy-id ssh-keygen \
    stat strace stress stty su sync sysctl tc tcpdump telnet terraform tmux tput traceroute tree truncate tty \
    umount unzip uptime useradd uuidgen vagrant vmstat w whereis who xxd xz yq zcat zip";

/// Explains that a common program is not simulated, and names the lab's equivalent if there is one. A restricted session
/// gets only the advice that it can follow.
pub(in crate::session) fn not_simulated_hint(program: &str, is_restricted: bool) -> Option<Text> {
    let advice = match program {
        "docker-compose" => t!(shell_use_stack),
        _ if crate::session::EDITORS.contains(&program) => t!(shell_use_cat),
        "reboot" => t!(shell_use_reboot),
        "swarmlab" => t!(shell_use_own_terminal),
        "firewall-cmd" | "iptables" | "nft" if is_restricted => t!(restricted_use_ufw),
        "shutdown" if is_restricted => t!(restricted_use_stop),
        "tar" if is_restricted => t!(restricted_use_cp),
        "top" if is_restricted => t!(restricted_use_ps),
        "firewall-cmd" | "iptables" | "nft" => t!(tools_use_block),
        "tc" if !is_restricted => t!(tools_use_link),
        "shutdown" => t!(shell_use_stop),
        "tar" => t!(shell_use_backup),
        "top" => t!(shell_use_ps),
        "netstat" | "ss" | "telnet" => t!(tools_use_nc),
        "free" | "nproc" | "ps" => t!(tools_use_stats),
        "dmesg" => t!(tools_use_inspect),
        "df" => t!(tools_use_journal),
        _ => {
            let is_common = NOT_SIMULATED.split_whitespace().any(|name| name == program);
            return is_common.then(|| t!(shell_not_simulated, program));
        }
    };
    Some(t!(shell_use_instead, program, advice))
}

impl Session {
    /// A hint in English for a terminal's last Docker command, if it failed on an unknown word.
    #[cfg(test)]
    pub fn hint(&self, id: TerminalId) -> Option<String> {
        self.docker_hint(id).map(|hint| hint.to_string())
    }

    pub(super) fn docker_hint(&self, id: TerminalId) -> Option<Text> {
        let terminal = self.terminal(id);
        let failed = terminal.failed.as_ref()?;
        hint(&failed.args, &failed.stderr, &|kinds| {
            let named = kinds.iter().flat_map(|objects| self.names(terminal.host, *objects));
            named.map(|found| found.word).collect()
        })
    }
}

fn hint(args: &[String], stderr: &str, names: &dyn Fn(&[Objects]) -> Vec<String>) -> Option<Text> {
    stderr.lines().find_map(|line| {
        command_hint(args, line)
            .or_else(|| flag_hint(args, line))
            .or_else(|| missing_dashes_hint(args, line))
            .or_else(|| name_hint(args, line, names))
    })
}

pub(super) fn candidates(before: &[&str], last: &str) -> Vec<String> {
    let words: Vec<String> = before.iter().chain([&last]).map(|&word| word.to_owned()).collect();
    docker::complete(&words).words.into_iter().map(|completion| completion.word).collect()
}

/// Suggests the command line with one word replaced.
fn suggest_replacement(args: &[String], wrong: &str, right: &str) -> Text {
    let words = args.iter().map(|word| match word {
        word if word == wrong => right.to_owned(),
        word if word.is_empty() || word.contains([' ', '"', '$', '|', ';']) => format!("'{word}'"),
        word => word.clone(),
    });
    t!(suggest_command, command = format!("docker {}", words.collect::<Vec<_>>().join(" ")))
}

/// What to use instead of a command that users expect but that does not exist.
fn alternative(command: &str) -> Option<Text> {
    Some(match command {
        "compose" => t!(suggest_no_compose),
        "node info" => t!(suggest_no_node_info),
        "service start" => t!(suggest_no_service_start),
        "service stop" => t!(suggest_no_service_stop),
        "service restart" => t!(suggest_no_service_restart),
        _ => return None,
    })
}

fn command_hint(args: &[String], line: &str) -> Option<Text> {
    let unknown = line.strip_prefix("docker: unknown command: docker ")?;
    if let Some(text) = alternative(unknown) {
        return Some(text);
    }
    let (before, wrong) = unknown.rsplit_once(' ').map_or((None, unknown), |(group, word)| (Some(group), word));
    let commands = candidates(before.as_slice(), "");
    if let Some(near) = nearest(wrong, commands.iter().map(String::as_str)) {
        return Some(suggest_replacement(args, wrong, near));
    }
    // Try the word as a subcommand: `docker deploy`, `docker scale`.
    let groups = ["service", "stack", "swarm", "node", "network", "secret", "config"];
    let group = groups.into_iter().find(|group| candidates(&[group], "").iter().any(|word| word == wrong))?;
    Some(t!(suggest_command, command = format!("docker {group} {wrong}")))
}

/// The subcommand words, without their arguments.
fn command_path(args: &[String]) -> Vec<&str> {
    let words: Vec<&str> = args.iter().take(2).map(String::as_str).take_while(|word| !word.starts_with('-')).collect();
    match words.as_slice() {
        [first, _] if candidates(&[first], "").iter().any(|word| word.starts_with("--")) => vec![first],
        _ => words,
    }
}

fn flag_hint(args: &[String], line: &str) -> Option<Text> {
    let wrong = match line.strip_prefix("unknown flag: ") {
        Some(flag) => flag,
        // A long flag with one dash, such as `-replicas 3`.
        None => line.strip_prefix("unknown shorthand flag: ")?.split_once(" in ")?.1.split('=').next()?,
    };
    let flags = candidates(&command_path(args), "--");
    let long = format!("--{}", wrong.trim_start_matches('-'));
    let near = nearest(&long, flags.iter().map(String::as_str))?;
    let typed = args.iter().find(|word| word.split('=').next() == Some(wrong))?;
    Some(suggest_replacement(args, typed, &typed.replacen(wrong, near, 1)))
}

/// Suggests the missing dashes of flags, as in `docker network create driver overlay web`.
fn missing_dashes_hint(args: &[String], line: &str) -> Option<Text> {
    if !line.starts_with("docker: '") || !line.contains("' requires ") {
        return None;
    }
    let path = command_path(args);
    let flags = candidates(&path, "--");
    let bare = |word: &String| flags.iter().any(|flag| flag.strip_prefix("--") == Some(word));
    let rest = &args[path.len()..];
    let words = rest.iter().map(|word| if bare(word) { format!("--{word}") } else { word.clone() });
    let line = path.iter().map(|&word| word.to_owned()).chain(words).collect::<Vec<_>>().join(" ");
    rest.iter().any(bare).then(|| t!(suggest_command, command = format!("docker {line}")))
}

fn name_hint(args: &[String], line: &str, names: &dyn Fn(&[Objects]) -> Vec<String>) -> Option<Text> {
    let (wrong, kind) = NOT_FOUND_ERRORS.iter().find_map(|(begin, end, kind)| {
        let name = line.strip_prefix(begin)?.strip_suffix(end)?;
        (!name.contains(' ')).then_some((name, *kind))
    })?;
    let existing = names(kind);
    let near = nearest(wrong, existing.iter().map(String::as_str).filter(|name| *name != wrong))?;
    Some(suggest_replacement(args, wrong, near))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hint_for(line: &str, stderr: &str) -> Option<String> {
        let args: Vec<String> = line.split(' ').map(str::to_owned).collect();
        hint(&args, stderr, &|kinds| match kinds {
            [Objects::Services] => vec!["timecheck".into(), "web".into()],
            _ => Vec::new(),
        })
        .map(|hint| hint.to_string())
    }

    #[test]
    fn suggests_the_nearest_command_flag_and_name() {
        for (line, stderr, suggestion) in [
            ("serivce ls", "docker: unknown command: docker serivce", "docker service ls"),
            ("service lss", "docker: unknown command: docker service lss", "docker service ls"),
            ("scale web=3", "docker: unknown command: docker scale", "docker service scale"),
            ("service create --replica 3 nginx", "unknown flag: --replica", "docker service create --replicas 3 nginx"),
            (
                "service create -replicas=3 nginx",
                "unknown shorthand flag: 'r' in -replicas=3",
                "docker service create --replicas=3 nginx",
            ),
            (
                "network create driver overlay net",
                "docker: 'docker network create' requires 1 argument",
                "docker network create --driver overlay net",
            ),
            ("service ps timechek", "no such service: timechek", "docker service ps timecheck"),
        ] {
            assert_eq!(hint_for(line, stderr), Some(format!("did you mean `{suggestion}`?")), "{line}");
        }
        assert!(
            hint_for("node info", "docker: unknown command: docker node info")
                .is_some_and(|text| text.contains("node ls"))
        );
        assert_eq!(hint_for("service ps zzzzzz", "no such service: zzzzzz"), None);
        assert_eq!(hint_for("service ls", "Error response from daemon: whatever"), None);
    }
}
