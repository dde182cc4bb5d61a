//! The commands that install Docker and prepare a host. A lab host has Docker already, so most of them only leave a note.

use super::Context;
use crate::docker::VERSION;
use crate::i18n::t;

/// Docker's packages, what its installation guides ask for first, and the packages of the shell's tools.
const PACKAGES: &str = "apt-transport-https ca-certificates containerd containerd.io curl device-mapper-persistent-data \
    dnf-plugins-core docker docker-buildx docker-buildx-plugin docker-ce docker-ce-cli docker-ce-rootless-extras \
    docker-compose docker-compose-plugin docker-compose-v2 docker-engine docker.io gnupg gnupg-agent gnupg2 gpg jq \
    lsb-release lvm2 openssl software-properties-common sshpass ufw wget yum-utils";

/// Packages that a swarm does not depend on, so that a script can go on without them. `*` ends a prefix.
const UTILITIES: &str = "ansible apache2-utils apt-utils bash-completion bind-utils bridge-utils build-essential chrony \
    conntrack default-j* dirmngr dnsutils dos2unix epel-release gcc git htop httpie iproute2 iptables iputils-ping ipvsadm \
    less lib* linux-* lsof make maven mc nano net-tools netcat* nfs-common nmap nodejs npm ntp* openjdk-* openssh-* \
    postgresql-client* python* rsync screen socat sudo tar tcpdump telnet tmux traceroute tree unzip vim* zip zsh";

const INSTALL_SCRIPT: &str =
    "#!/bin/sh\n# swarmlab stand-in for Docker's installation script\napt-get install -y docker-ce\n";
const COMPOSE_PROGRAM: &str = "#!/bin/sh\n# swarmlab stand-in for Docker Compose\nexec docker compose \"$@\"\n";
const REPOSITORY_FILE: &str = "# swarmlab stand-in for a file of Docker's package repository\n";

/// The directory of Docker's CLI plugins. The first installation step creates it.
const PLUGINS: &str = "/usr/libexec/docker/cli-plugins";

/// The distribution that `docker info` reports, as the options, labels and values of `lsb_release`.
const RELEASE: [(&str, &str, &str); 4] = [
    ("id", "Distributor ID", "Debian"),
    ("description", "Description", "Debian GNU/Linux 12 (bookworm)"),
    ("release", "Release", "12"),
    ("codename", "Codename", "bookworm"),
];

/// The initial content of a system file that provisioning scripts read or edit.
pub(in crate::session) fn system_file(path: &str) -> Option<&'static str> {
    match path {
        "/etc/os-release" | "/usr/lib/os-release" => Some(
            "PRETTY_NAME=\"Debian GNU/Linux 12 (bookworm)\"\nNAME=\"Debian GNU/Linux\"\nVERSION_ID=\"12\"\n\
             VERSION=\"12 (bookworm)\"\nVERSION_CODENAME=bookworm\nID=debian\n",
        ),
        "/etc/hosts" => Some("127.0.0.1\tlocalhost\n"),
        "/etc/ssh/sshd_config" => Some("PasswordAuthentication no\n"),
        "/etc/apt/sources.list" | "/etc/environment" | "/etc/fstab" | "/etc/profile" | "/etc/sysctl.conf" => Some(""),
        _ => None,
    }
}

/// The stand-in for a part of Docker's installation, if a `curl` or `wget` command downloads one.
pub(super) fn installer_download(argv: &[String]) -> Option<&'static str> {
    if !matches!(argv[0].as_str(), "curl" | "wget") {
        return None;
    }
    argv.iter().filter_map(|url| url.rsplit("://").next()).find_map(|url| match url.trim_end_matches('/') {
        "get.docker.com" | "test.docker.com" => Some(INSTALL_SCRIPT),
        url if url.starts_with("github.com/docker/compose/releases/") && url.contains("/download/") => {
            Some(COMPOSE_PROGRAM)
        }
        url if url.starts_with("download.docker.com/linux/") && (url.ends_with("/gpg") || url.ends_with(".repo")) => {
            Some(REPOSITORY_FILE)
        }
        _ => None,
    })
}

/// Whether a command reads a signing key from its standard input.
pub(in crate::session) fn reads_key(words: &[&str]) -> bool {
    match words[0] {
        "apt-key" => operands(words) == ["add"],
        "gpg" => words.contains(&"--dearmor") && operands(words).is_empty(),
        _ => false,
    }
}

/// The arguments that are neither options nor their values.
fn operands<'a>(words: &[&'a str]) -> Vec<&'a str> {
    let is_operand = |pair: &&[&str]| !pair[1].starts_with('-') && !["-o", "--output", "--keyring"].contains(&pair[0]);
    words.windows(2).filter(is_operand).map(|pair| pair[1]).collect()
}

/// Whether a list has a package, which may be written with a version: `NAME=1.2` for apt, or `NAME-1.2` for dnf.
fn is_listed(list: &str, package: &str) -> bool {
    let is_version = |rest: &str| matches!(rest.as_bytes(), [] | [b'=', ..] | [b'-', b'0'..=b'9', ..]);
    list.split_whitespace().any(|known| match known.strip_suffix('*') {
        Some(prefix) => package.starts_with(prefix),
        None => package.strip_prefix(known).is_some_and(is_version),
    })
}

/// The output of `lsb_release`, or `None` for an option that is not modelled.
fn lsb_release(args: &[&str]) -> Option<String> {
    let mut letters = String::new();
    for arg in args {
        match arg.strip_prefix("--") {
            Some(long) if ["all", "short"].contains(&long) || RELEASE.iter().any(|row| row.0 == long) => {
                letters += &long[..1]
            }
            _ => letters += arg.strip_prefix('-')?,
        }
    }
    if letters.contains(|letter: char| !"acdirs".contains(letter)) {
        return None;
    }
    let mut output = String::new();
    for (option, label, value) in RELEASE {
        if letters.contains('a') || letters.contains(&option[..1]) {
            output += &if letters.contains('s') { format!("{value}\n") } else { format!("{label}:\t{value}\n") };
        }
    }
    Some(output)
}

/// The output of a command that asks about the distribution or Docker's packages.
fn query(words: &[&str]) -> Option<String> {
    let version = format!("5:{VERSION}-1~debian.12~bookworm");
    match words {
        ["lsb_release", args @ ..] => lsb_release(args),
        ["dpkg", "--print-architecture"] => Some("amd64\n".into()),
        ["dpkg", "--get-selections", packages @ ..] if !packages.is_empty() => {
            let installed = packages.iter().filter(|package| is_engine_package(package));
            Some(installed.map(|package| format!("{package}\t\t\t\t\tinstall\n")).collect())
        }
        ["apt-cache", "policy", "docker-ce"] => {
            Some(format!("docker-ce:\n  Installed: {version}\n  Candidate: {version}\n"))
        }
        ["apt-cache", "madison", "docker-ce"] => Some(format!(
            " docker-ce | {version} | https://download.docker.com/linux/debian bookworm/stable amd64 Packages\n"
        )),
        _ => None,
    }
}

fn is_engine_package(package: &str) -> bool {
    package.starts_with("docker-ce") || package == "containerd.io"
}

/// Whether a command changes a setting of the operating system that the lab does not have.
fn changes_setting(words: &[&str]) -> bool {
    match words {
        ["sysctl", args @ ..] => args.iter().any(|arg| arg.contains('=') || ["-p", "--system"].contains(arg)),
        ["timedatectl", "set-timezone" | "set-ntp", _] => true,
        ["modprobe" | "setenforce" | "swapoff", _, ..] | ["update-ca-certificates", ..] => true,
        _ => false,
    }
}

/// Writes `content` to where the options of `curl`, `wget` or `gpg` send the output.
pub(super) fn download(context: &mut Context, words: &[&str], content: &str) -> bool {
    if content == COMPOSE_PROGRAM {
        add_plugins(context);
    }
    let is_wget = words[0] == "wget";
    let letter = if is_wget { 'O' } else { 'o' };
    let long = if is_wget { "--output-document" } else { "--output" };
    let named = words.iter().enumerate().find_map(|(index, word)| {
        let attached = match word.strip_prefix(long) {
            Some(rest) => rest.trim_start_matches('='),
            None => word.strip_prefix('-').filter(|letters| !letters.starts_with('-'))?.split_once(letter)?.1,
        };
        if attached.is_empty() { words.get(index + 1).copied() } else { Some(attached) }
    });
    let remote_name = words.iter().find_map(|word| Some(word.split_once("://")?.1.rsplit_once('/')?.1));
    let default = if is_wget { remote_name.filter(|name| !name.is_empty()).unwrap_or("index.html") } else { "-" };
    match named.unwrap_or(default) {
        "-" => context.terminal().print(content),
        file => {
            let path = context.absolute_path(file);
            if let Err(error) = context.write_file(&path, content) {
                context.terminal().fail(&error.replacen("bash", words[0], 1));
            }
        }
    }
    true
}

/// Package managers and the other steps of Docker's installation guides. Returns false for any other use.
pub(super) fn run(context: &mut Context, words: &[&str], stdin: &[u8]) -> bool {
    if let Some(output) = query(words) {
        context.terminal().print(&output);
        return true;
    }
    if changes_setting(words) && context.rules().project_commands_run {
        context.assume(t!(shell_setting_ignored, command = words[0]));
        return true;
    }
    if reads_key(words) && stdin.is_empty() {
        context.terminal().fail("gpg: no valid OpenPGP data found.\n");
        context.terminal().status = 2;
        return true;
    }
    let operands = operands(words);
    let is_about_docker = operands.iter().any(|word| word.contains("docker"));
    match (words[0], &operands[..]) {
        ("gpg", _) if reads_key(words) => return download(context, words, REPOSITORY_FILE),
        ("apt-key", ["add", ..]) => context.terminal().print("OK\n"),
        ("apt-key", ["adv" | "fingerprint", ..]) | ("apt-mark", ["hold" | "unhold", _, ..]) => {}
        ("add-apt-repository" | "apt-add-repository", [_, ..]) => {}
        ("dnf", ["config-manager", ..]) if is_about_docker => {}
        ("adduser" | "gpasswd" | "groupadd" | "newgrp" | "usermod" | "yum-config-manager", _) if is_about_docker => {}
        ("apt" | "apt-get" | "dnf" | "yum", [action, packages @ ..]) => match *action {
            "autoclean" | "autoremove" | "check-update" | "clean" | "dist-upgrade" | "full-upgrade" | "makecache"
            | "update" | "upgrade" => {}
            "install" if !packages.is_empty() => install_packages(context, packages),
            "remove" | "purge" => remove_packages(context, packages),
            _ => return false,
        },
        _ => return false,
    }
    if context.terminal().status == 0 {
        context.assume(t!(tools_install_assumed, version = VERSION));
        add_plugins(context);
    }
    true
}

fn add_plugins(context: &mut Context) {
    let host = context.host();
    let at = context.world().host(host).wall(context.world().now());
    context.world_mut().paths_of(host).put_folder(PLUGINS, at);
    context.note_write();
}

/// Answers the version checks with which installation scripts end. Returns whether `argv` is one.
pub(super) fn print_plugin_version(context: &mut Context, argv: &[String]) -> bool {
    let [program, plugin, action] = argv else { return false };
    let text = match (program.as_str(), plugin.as_str(), action.as_str()) {
        ("docker", "compose", "version" | "--version" | "-v") => "Docker Compose version (swarmlab stand-in)\n",
        ("docker", "buildx", "version") => "github.com/docker/buildx (swarmlab stand-in)\n",
        _ => return false,
    };
    let is_installed = context.world().host(context.host()).engine.paths.has(PLUGINS);
    if is_installed {
        context.terminal().print(text);
    }
    is_installed
}

fn install_packages(context: &mut Context, packages: &[&str]) {
    let others: Vec<&str> = packages.iter().copied().filter(|package| !is_listed(PACKAGES, package)).collect();
    let skips_utilities = context.rules().project_commands_run;
    if let Some(package) = others.iter().find(|package| !skips_utilities || !is_listed(UTILITIES, package)) {
        context.terminal().reject(100, t!(tools_package_missing, package));
    } else if !others.is_empty() {
        context.assume(t!(tools_packages_skipped, packages = others.join(", ")));
    }
}

/// The guides first remove older packages, which a lab host does not have.
fn remove_packages(context: &mut Context, packages: &[&str]) {
    if let Some(package) = packages.iter().find(|package| is_engine_package(package) || crate::shell::provides(package))
    {
        context.terminal().reject(100, t!(tools_package_missing, package));
    }
}
