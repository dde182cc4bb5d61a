//! The programs that run a command as another user: `sudo`, `su`, `sg`, `newgrp` and `sshpass`.
//!
//! The lab's user already has full privileges, so they change only the environment and the reported identity.

use super::Context;
use crate::i18n::t;
use crate::session::interpreter::{USER, login};
use crate::shell::{Environment, Exec};

pub(super) fn sudo(context: &mut Context, exec: &Exec) {
    let has_users = context.rules().project_commands_run;
    let words: Vec<&str> = exec.argv[1..].iter().map(String::as_str).collect();
    let mut command = words.as_slice();
    let mut user = "root";
    let mut keeps_environment = false;
    let mut opens_shell = false;
    while let [option, rest @ ..] = command
        && option.starts_with('-')
    {
        command = rest;
        match *option {
            "-E" | "--preserve-env" => keeps_environment = true,
            "--" if has_users => break,
            "-H" | "-n" if has_users => {}
            "-i" | "-s" if has_users => opens_shell = true,
            "-u" | "--user" if has_users => user = command.split_off_first().copied().unwrap_or(user),
            _ => return context.terminal().reject(2, t!(shell_not_modelled, feature = format!("sudo {option}"))),
        }
    }
    if command.is_empty() && !opens_shell {
        return context.terminal().fail("usage: sudo [-E] [NAME=VALUE...] COMMAND\n");
    }
    let env = environment_for(context, exec, user, keeps_environment);
    run_command_or_input(context, exec, command, Some(env));
}

/// `su`, `sg`, `newgrp` and `sshpass`.
pub(super) fn run_as(context: &mut Context, exec: &Exec) {
    let words: Vec<&str> = exec.argv.iter().map(String::as_str).collect();
    match words[..] {
        ["sshpass", "-p" | "-f", _, _, ..] => run_command_or_input(context, exec, &words[3..], None),
        ["sshpass", option, _, ..] if option == "-e" || (option.starts_with("-p") && option != "-p") => {
            run_command_or_input(context, exec, &words[2..], None);
        }
        ["sg", "docker", "-c", script] | ["sg", "docker", script] => context.delegate_script(script, None),
        ["newgrp", "docker"] => run_command_or_input(context, exec, &[], None),
        ["su", ..] => su(context, exec, &words[1..]),
        _ => context.terminal().reject(2, t!(shell_not_modelled, feature = words.join(" "))),
    }
}

fn su(context: &mut Context, exec: &Exec, args: &[&str]) {
    let mut user = "root";
    let mut is_login = false;
    let mut command = Vec::new();
    let mut words = args.iter().copied();
    while let Some(word) = words.next() {
        match word {
            "-" | "-l" | "--login" => is_login = true,
            "-c" | "--command" => command = ["bash", "-c"].into_iter().chain(words.next()).collect(),
            _ if word.starts_with('-') => {
                return context.terminal().reject(2, t!(shell_not_modelled, feature = format!("su {word}")));
            }
            _ => user = word,
        }
    }
    let mut env = environment_for(context, exec, user, !is_login);
    if is_login && let Some(home) = exec.env.get("HOME") {
        env.change_dir(home);
    }
    run_command_or_input(context, exec, &command, Some(env));
}

fn environment_for(context: &mut Context, exec: &Exec, user: &str, keeps_variables: bool) -> Environment {
    let terminal = context.terminal();
    let mut env = if keeps_variables { terminal.shell.environment_of(exec.pid).clone() } else { login(terminal.host) };
    env.change_dir(&exec.dir);
    if context.rules().project_commands_run {
        env.is_root = user == "root";
        env.export("SUDO_USER", USER);
        if let Some(home) = exec.env.get("HOME") {
            env.export("HOME", home);
        }
    }
    if user != "root" && user != USER {
        context.assume(t!(hosts_user_assumed, user, account = USER));
    }
    env
}

/// Without a command, piped input is the script, and a terminal stays in its shell.
fn run_command_or_input(context: &mut Context, exec: &Exec, command: &[&str], env: Option<Environment>) {
    let prefix = match command.first() {
        Some(first) => first.contains('=').then_some("env"),
        None if exec.stdin.is_some() => Some("bash"),
        None => return context.terminal().announce(t!(tools_no_user_shell)),
    };
    let argv: Vec<String> = prefix.iter().chain(command).map(|word| (*word).to_owned()).collect();
    context.delegate(&argv, exec.text.clone(), env);
}
