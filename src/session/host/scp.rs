//! `scp [OPTIONS] SOURCE... TARGET` between the lab's hosts. It connects as [`ssh`] does, and takes no time.
//!
//! Source: scp(1) of OpenSSH 9. The errors about files are simplified.

use super::Context;
use super::ssh::{self, FAILURE};
use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::session::terminal::notice;
use crate::shell::{NOT_FOUND, System};
use crate::swarm::daemon::build::context::pattern;
use crate::swarm::filesystem::tree::{dir_prefix, parent_dir};

const USAGE: &str = "usage: scp [-346ABCOpqRrsTv] [-i identity_file] [-o ssh_option] [-P port] source ... target\n";
const FLAGS: &str = "346ABCOpqRrsTv";
const VALUE_OPTIONS: &str = "cFiJloPX";

#[derive(Default)]
struct Arguments<'a> {
    recursive: bool,
    /// The arguments that make ssh connect in the same way.
    ssh_options: Vec<&'a str>,
    operands: Vec<&'a str>,
}

impl<'a> Arguments<'a> {
    fn parse(args: &'a [String]) -> Result<Self, Text> {
        let mut parsed = Self::default();
        let mut words = args.iter().map(String::as_str).peekable();
        while let Some(word) = words.next_if(|word| word.starts_with('-')) {
            if word == "--" {
                break;
            }
            for (at, letter) in word.char_indices().skip(1) {
                if FLAGS.contains(letter) {
                    parsed.recursive |= letter == 'r';
                    continue;
                }
                if !VALUE_OPTIONS.contains(letter) {
                    return Err(notice(t!(shell_not_modelled, feature = format!("scp -{letter}"))));
                }
                let attached = &word[at + 1..];
                let value = if attached.is_empty() { words.next().ok_or(USAGE)? } else { attached };
                match letter {
                    'P' => parsed.ssh_options.extend(["-p", value]),
                    'o' => parsed.ssh_options.extend(["-o", value]),
                    _ => {}
                }
                break;
            }
        }
        parsed.operands = words.collect();
        if parsed.operands.iter().any(|word| word.starts_with("scp://")) {
            return Err(notice(t!(shell_not_modelled, feature = "scp://")));
        }
        if parsed.operands.len() < 2 {
            return Err(USAGE.into());
        }
        Ok(parsed)
    }
}

/// An absolute path on a host.
#[derive(Clone)]
struct Location {
    host: HostId,
    path: String,
}

impl Location {
    fn join(&self, name: &str) -> Self {
        Self { host: self.host, path: dir_prefix(&self.path) + name }
    }

    fn error(&self, reason: impl std::fmt::Display) -> String {
        format!("scp: {}: {reason}\n", self.path)
    }
}

/// Splits `[USER@]HOST:PATH`. `None` for a local path.
fn split_remote(operand: &str) -> Option<(&str, &str)> {
    operand.split_once(':').filter(|(host, _)| !host.is_empty() && !host.contains('/'))
}

/// Runs `scp` with the words after its name.
pub(super) fn run(context: &mut Context, args: &[String]) {
    let arguments = match Arguments::parse(args) {
        Ok(arguments) => arguments,
        Err(error) => return context.terminal().fail_with(error),
    };
    if let Err(error) = transfer(context, &arguments) {
        let terminal = context.terminal();
        terminal.fail_with(error);
        terminal.print_err("scp: Connection closed\n");
        terminal.status = FAILURE;
    }
}

/// Fails if a host cannot be reached. An error about one source is printed, and the others are still copied.
fn transfer(context: &mut Context, arguments: &Arguments<'_>) -> Result<(), Text> {
    let (last, operands) = arguments.operands.split_last().ok_or(USAGE)?;
    let target = locate_operand(context, last, arguments)?;
    let mut sources = Vec::new();
    for operand in operands {
        let source = locate_operand(context, operand, arguments)?;
        let mut paths = Vec::new();
        if split_remote(operand).is_some() {
            paths = expand_wildcards(context, &source);
        }
        if paths.is_empty() {
            paths.push(source.path);
        }
        sources.extend(paths.into_iter().map(|path| (*operand, Location { host: source.host, path })));
    }
    let into_folder = is_folder_at(context, &target);
    for (operand, source) in &sources {
        let is_folder = is_folder_at(context, source);
        let copies_content = operand.rsplit(['/', ':']).next() == Some(".");
        let copied = if is_folder && !arguments.recursive {
            Err(source.error("not a regular file"))
        } else if into_folder && !copies_content {
            copy_between(context, source, &target.join(source.path.rsplit('/').next().unwrap_or_default()))
        } else if !into_folder && (sources.len() > 1 || (last.ends_with('/') && !is_folder)) {
            Err(target.error(NOT_FOUND))
        } else {
            copy_between(context, source, &target)
        };
        if let Err(error) = copied {
            context.terminal().fail(&error);
        }
    }
    Ok(())
}

fn locate_operand(context: &mut Context, operand: &str, arguments: &Arguments<'_>) -> Result<Location, Text> {
    let Some((destination, path)) = split_remote(operand) else {
        return Ok(Location { host: context.host(), path: context.absolute_path(operand) });
    };
    let ssh_args = [&arguments.ssh_options[..], &["--", destination]].concat();
    Ok(Location { host: ssh::target_host(context, &ssh_args)?, path: context.path_from_home(path) })
}

/// The paths that match a remote source. As in a shell, a wildcard does not match a hidden file.
fn expand_wildcards(context: &Context, source: &Location) -> Vec<String> {
    let Ok(pattern) = pattern(&source.path) else { return Vec::new() };
    let hidden_parts = |path: &str| path.matches("/.").count();
    let files = context.world().host(source.host).engine.paths.written().within("/");
    let mut paths: Vec<String> = files.filter_map(|(path, _)| Some(pattern.captures(path)?[1].to_owned())).collect();
    paths.retain(|path| hidden_parts(path) == hidden_parts(&source.path));
    paths.sort();
    paths.dedup();
    paths
}

fn is_folder_at(context: &mut Context, location: &Location) -> bool {
    context.files_of(location.host).metadata(&location.path).is_some_and(|entry| entry.is_dir)
}

/// Copies a file, or a folder with its content.
fn copy_between(context: &mut Context, source: &Location, target: &Location) -> Result<(), String> {
    if source.host == target.host && dir_prefix(&target.path).starts_with(&dir_prefix(&source.path)) {
        return Err(source.error("cannot be copied into itself"));
    }
    let mut pending = vec![(source.clone(), target.clone())];
    while let Some((source, target)) = pending.pop() {
        let from = context.files_of(source.host);
        let entry = from.metadata(&source.path).ok_or_else(|| source.error(NOT_FOUND))?;
        let content = if entry.is_dir {
            pending.extend(from.list(&source.path).iter().map(|name| (source.join(name), target.join(name))));
            None
        } else {
            Some(from.read_stored(&source.path).map_err(|reason| source.error(reason))?)
        };
        drop(from);
        let written = write(&mut context.files_of(target.host), &target.path, content.as_deref(), entry.mode);
        written.map_err(|reason| target.error(reason))?;
    }
    Ok(())
}

/// Writes a file, or creates a folder if there is no content. A file that exists keeps its mode.
fn write(system: &mut impl System, path: &str, content: Option<&[u8]>, mode: u32) -> Result<(), String> {
    if !system.metadata(parent_dir(path)).is_some_and(|parent| parent.is_dir) {
        return Err(NOT_FOUND.into());
    }
    match (content, system.metadata(path)) {
        (None, None) => system.create_dir(path),
        (None, Some(old)) if old.is_dir => Ok(()),
        (None, Some(_)) => Err("Not a directory".into()),
        (Some(_), Some(old)) if old.is_dir => Err("Is a directory".into()),
        (Some(content), Some(_)) => system.write(path, content, false),
        (Some(content), None) => {
            system.write(path, content, false)?;
            system.set_mode(path, mode)
        }
    }
}
