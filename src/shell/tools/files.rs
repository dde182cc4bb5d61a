//! Tools that list and change files: `ls`, `mkdir`, `rmdir`, `rm`, `cp`, `mv`, `ln`, `touch`, `chmod`, `mktemp` and `tee`.

use super::owners::name_or_id;
use super::{BYTES, Context, Outcome, check_parent, fail, is_device, not_modelled, read_file};
use crate::i18n::t;
use crate::shell::system::Effect;
use crate::shell::text::{decode, file_name};
use crate::shell::{Account, Flavor, Metadata, NOT_FOUND, absolute};

/// The work charged for each copied entry. It is high because a loop can double a directory tree in every iteration.
const COPY_WORK: usize = 64 << 10;

pub(super) fn tee(context: &mut Context<'_>, args: &[&str]) -> Outcome {
    let options = context.options(args, "a=append i")?;
    let text = context.stdin(BYTES)?;
    for name in &options.operands {
        if let Err(why) = context.write(name, text, options.has('a') || context.resumed) {
            context.warn(1, &format!("{name}: {why}"));
        }
    }
    context.print(text)
}

pub(super) fn touch(context: &mut Context<'_>, args: &[&str]) -> Outcome {
    let options = context.options(args, "a m c=no-create")?;
    for name in options.required()? {
        if !context.metadata(name).map_or(options.has('c'), |file| file.is_dir)
            && let Err(why) = context.write(name, "", true)
        {
            context.warn(1, &context.flavor.pick(format!("cannot touch '{name}': {why}"), format!("{name}: {why}")));
        }
    }
    Ok(())
}

fn create_dir(context: &mut Context<'_>, name: &str, may_exist: bool) -> Result<(), String> {
    let path = context.path(name);
    context.spend(1024 + 16 * path.len()).map_err(|_| "No space left on device")?;
    match context.system.metadata(&path) {
        _ if name.is_empty() => Err(NOT_FOUND.into()),
        Some(file) if file.is_dir && may_exist => Ok(()),
        Some(_) => Err("File exists".into()),
        None => check_parent(context.system, &path).and_then(|()| context.system.create_dir(&path)),
    }
}

pub(super) fn mkdir(context: &mut Context<'_>, args: &[&str]) -> Outcome {
    let options = context.options(args, "p=parents v=verbose m:mode")?;
    let mode = options.value('m').map(parse_mode).transpose()?;
    for name in options.required()? {
        let is_new = !context.is_dir(name);
        let parents = name.match_indices('/').filter(|(at, _)| options.has('p') && *at > 0).map(|(at, _)| &name[..at]);
        let result = parents.chain([*name]).try_for_each(|dir| {
            let announce = options.has('v') && !context.is_dir(dir);
            create_dir(context, dir, options.has('p'))?;
            context.out.extend(announce.then(|| format!("mkdir: created directory '{dir}'\n")));
            Ok(())
        });
        context.check("create directory", name, result);
        if is_new && let Some(mode) = mode {
            set_mode(context, name, mode);
        }
    }
    Ok(())
}

fn parse_mode(text: &str) -> Result<u32, super::Failure> {
    changed_mode(text, 0o777).map_or_else(|| fail(1, format!("invalid mode '{text}'")), Ok)
}

/// Sets the mode of a file, unless its creation has failed.
fn set_mode(context: &mut Context<'_>, name: &str, mode: u32) {
    if context.metadata(name).is_some_and(|file| file.mode != mode) {
        let path = context.path(name);
        let result = context.system.set_mode(&path, mode);
        context.check("change permissions of", name, result);
    }
}

pub(super) fn install(context: &mut Context<'_>, args: &[&str]) -> Outcome {
    let options = context.options(args, "d=directory m:mode")?;
    let mode = parse_mode(options.value('m').unwrap_or("755"))?;
    let operands = options.required()?;
    if options.has('d') {
        for name in operands {
            mkdir(context, &["-p", "--", name])?;
            set_mode(context, name, mode);
        }
        return Ok(());
    }
    let [sources @ .., target] = operands else { return Ok(()) };
    copy(context, &[&["--"][..], operands].concat())?;
    for source in sources {
        let name = if context.is_dir(target) { file_name(source) } else { "" };
        let path = absolute(&context.path(target), name);
        set_mode(context, &path, mode);
    }
    Ok(())
}

/// `realpath` and `readlink -f`. There are no symbolic links, so both only normalise a path.
pub(super) fn realpath(context: &mut Context<'_>, args: &[&str]) -> Outcome {
    let is_readlink = context.name == "readlink";
    let options = context.options(args, if is_readlink { "f=canonicalize e m" } else { "e m s" })?;
    if is_readlink && !options.any("fem") {
        return not_modelled("readlink");
    }
    for name in options.required()? {
        let path = context.path(name);
        let parent = absolute(&path, "..");
        // Programs are not modelled as files.
        let is_program = crate::shell::DEFAULT_PATH.split(':').any(|dir| dir == parent);
        let needed = if options.has('e') { &path } else { &parent };
        if !name.is_empty() && (options.has('m') || is_program || context.metadata(needed).is_some()) {
            context.line(&path)?;
        } else if is_readlink {
            context.status = 1;
        } else {
            context.warn(1, &format!("{name}: {NOT_FOUND}"));
        }
    }
    Ok(())
}

pub(super) fn rmdir(context: &mut Context<'_>, args: &[&str]) -> Outcome {
    for name in context.options(args, "")?.required()? {
        let path = context.path(name);
        let result = match context.metadata(name) {
            None => Err(NOT_FOUND.into()),
            Some(file) if !file.is_dir => Err("Not a directory".into()),
            Some(_) if !context.system.list(&path).is_empty() => Err("Directory not empty".into()),
            Some(_) => context.system.remove(&path),
        };
        if let Err(why) = result {
            context.warn(1, &format!("{}'{name}': {why}", context.flavor.pick("failed to remove ", "")));
        }
    }
    Ok(())
}

pub(super) fn rm(context: &mut Context<'_>, args: &[&str]) -> Outcome {
    let options = context.options(args, "r=recursive R f=force")?;
    for name in if options.has('f') { &options.operands } else { options.required()? } {
        let result = match context.metadata(name) {
            None if options.has('f') => Ok(()),
            None => Err(NOT_FOUND.into()),
            Some(file) if file.is_dir && !options.any("rR") => {
                let gnu = format!("cannot remove '{name}': Is a directory");
                context.warn(1, &context.flavor.pick(gnu, format!("'{name}' is a directory")));
                continue;
            }
            Some(_) if matches!(file_name(name), "" | "." | "..") => Err("Invalid argument".into()),
            Some(_) => context.system.remove(&context.path(name)),
        };
        context.check("remove", name, result);
    }
    Ok(())
}

/// A path and everything below it, parents first.
pub(super) fn walk(context: &Context<'_>, root: &str) -> Vec<String> {
    let (mut paths, mut next) = (vec![root.to_owned()], 0);
    while let Some(path) = paths.get(next).cloned() {
        if context.is_dir(&path) {
            paths.extend(context.system.list(&path).iter().map(|name| absolute(&path, name)));
        }
        next += 1;
    }
    paths
}

/// `preserve` keeps the modes of directories and, for root, the owners.
fn copy_tree(context: &mut Context<'_>, from: &str, to: &str, preserve: bool) -> Result<(), String> {
    for source in walk(context, from) {
        context.spend(COPY_WORK).map_err(|_| "No space left on device")?;
        let (target, file) = (format!("{to}{}", &source[from.len()..]), context.metadata(&source));
        let takes_mode = !is_device(&target) && (preserve || context.metadata(&target).is_none());
        if context.is_dir(&source) {
            create_dir(context, &target, true)?;
        } else if is_device(&source) || is_device(&target) {
            context.write(&target, &read_file(context.system, "/", &source)?, false)?;
        } else {
            context.write(&target, &decode(&context.system.read_stored(&source)?), false)?;
        }
        let Some((file, copy)) = file.zip(context.metadata(&target)).filter(|_| takes_mode) else { continue };
        if file.mode != copy.mode && (preserve || !file.is_dir) {
            context.system.set_mode(&target, file.mode)?;
        }
        if preserve && file.owner != copy.owner && context.system.user().1 == 0 {
            context.system.set_owner(&target, file.owner)?;
        }
    }
    if context.name == "mv" { context.system.remove(from) } else { Ok(()) }
}

/// `cp` and `mv`.
pub(super) fn copy(context: &mut Context<'_>, args: &[&str]) -> Outcome {
    let moves = context.name == "mv";
    let options = context.options(args, if moves { "f=force n" } else { "f=force n r=recursive R a=archive p" })?;
    let Some((target, sources @ [_, ..])) = options.operands.split_last() else {
        return fail(1, "missing file operand");
    };
    let into = context.is_dir(target);
    if !into && (sources.len() > 1 || (target.ends_with('/') && !context.is_dir(sources[0]))) {
        return fail(1, format!("target '{target}': Not a directory"));
    }
    for source in sources {
        let (from, to) =
            (context.path(source), absolute(&context.path(target), if into { file_name(source) } else { "" }));
        if context.metadata(source).is_none() && from != "/dev/null" {
            context.check(
                context.flavor.pick("stat", if moves { "rename" } else { "stat" }),
                source,
                Err(NOT_FOUND.into()),
            );
        } else if from == to {
            context.warn(1, &format!("'{source}' and '{target}' are the same file"));
        } else if context.is_dir(source) && !moves && !options.any("rRa") {
            context.warn(1, &format!("{}omitting directory '{source}'", context.flavor.pick("-r not specified; ", "")));
        } else if from == "/" || to.starts_with(&format!("{from}/")) {
            context.warn(1, &format!("cannot copy '{source}' into itself"));
        } else if moves && context.is_dir(&to) && !context.system.list(&to).is_empty() {
            context.check("move", source, Err("Directory not empty".into()));
        } else if !options.has('n') || context.metadata(&to).is_none() {
            let result = copy_tree(context, &from, &to, moves || options.any("ap"));
            context.check("create", &to, result);
        }
    }
    Ok(())
}

/// `ln`. The file systems have no links, so it copies and says so.
pub(super) fn ln(context: &mut Context<'_>, args: &[&str]) -> Outcome {
    let options = context.options(args, "s=symbolic f=force n=no-dereference T=no-target-directory")?;
    let (name, targets) = match options.required()? {
        [targets @ .., name] if !targets.is_empty() => (*name, targets),
        targets => (".", targets),
    };
    if context.is_dir(name) && options.any("nT") && name != "." {
        // The directory may be the copy that stands for an earlier link.
        return not_modelled("ln -n DIRECTORY");
    } else if targets.len() > 1 && !context.is_dir(name) {
        return fail(1, format!("target '{name}': Not a directory"));
    }
    let (symbolic, action) = if options.has('s') { (true, "symbolic") } else { (false, "hard") };
    for target in targets {
        let to = absolute(&context.path(name), if context.is_dir(name) { file_name(target) } else { "" });
        let from = if symbolic { absolute(&absolute(&to, ".."), target) } else { context.path(target) };
        let exists = context.metadata(&from).is_some() && !is_device(&from) && from != "/";
        let result = match context.metadata(&to) {
            Some(old) if old.is_dir || !options.has('f') || from == to => Err("File exists".into()),
            _ if !symbolic && !exists => Err(NOT_FOUND.into()),
            _ if !symbolic && context.is_dir(&from) => Err("Operation not permitted".into()),
            _ if !exists => {
                context.note = Some(Effect::Unmodelled(t!(tools_link_dangling, name = to, target)));
                Ok(())
            }
            _ => copy_tree(context, &from, &to, true)
                .map(|()| context.note = Some(Effect::Unmodelled(t!(tools_link_copied)))),
        };
        if let Err(why) = result {
            let gnu = format!("failed to create {action} link '{name}': {why}");
            context.warn(1, &context.flavor.pick(gnu, format!("{name}: {why}")));
        }
    }
    Ok(())
}

/// Applies `755` or `u+x,go-w` to a mode, with the umask 022.
pub(crate) fn changed_mode(change: &str, mode: u32) -> Option<u32> {
    if change.starts_with(|c: char| c.is_ascii_digit()) {
        return u32::from_str_radix(change, 8).ok().filter(|mode| *mode <= 0o7777);
    }
    let bits = |text: &str, letters: &str, values: &[u32]| {
        text.chars().try_fold(0, |bits, c| Some(bits | values[letters.find(c)?]))
    };
    change.split(',').try_fold(mode, |mode, clause| {
        let (who, what) = clause.split_once(['+', '-', '='])?;
        let mask = if who.is_empty() { 0o755 } else { bits(who, "ugoa", &[0o700, 0o70, 0o7, 0o777])? };
        let bits = mask & bits(what, "rwx", &[0o444, 0o222, 0o111])?;
        Some(match clause.as_bytes()[who.len()] {
            b'+' => mode | bits,
            b'-' => mode & !bits,
            _ => (mode & !mask) | bits,
        })
    })
}

pub(super) fn chmod(context: &mut Context<'_>, args: &[&str]) -> Outcome {
    let operands: Vec<&str> = args.iter().copied().filter(|arg| *arg != "-R").collect();
    let Some((change, names @ [_, ..])) = operands.split_first() else { return fail(1, "missing operand") };
    for name in names {
        let root = context.path(name);
        for path in if args.contains(&"-R") { walk(context, &root) } else { vec![root] } {
            context.spend(1024)?;
            let file = context.metadata(&path);
            let Some(mode) = changed_mode(change, file.unwrap_or_default().mode) else {
                return not_modelled(format!("chmod {change}"));
            };
            let result = file.ok_or_else(|| NOT_FOUND.to_owned()).and_then(|_| context.system.set_mode(&path, mode));
            if let Err(why) = result {
                context
                    .warn(1, &context.flavor.pick(format!("cannot access '{name}': {why}"), format!("{name}: {why}")));
            }
        }
    }
    Ok(())
}

pub(super) fn mktemp(context: &mut Context<'_>, args: &[&str]) -> Outcome {
    let options = context.options(args, "d=directory")?;
    let default = format!("{}/tmp.XXXXXXXXXX", context.env.get("TMPDIR").unwrap_or("/tmp"));
    let template = options.operands.first().copied().unwrap_or(&default);
    if !template.ends_with("XXX") {
        return not_modelled(format!("mktemp {template}"));
    }
    let mut name = template.trim_end_matches('X').to_owned();
    name.extend(
        (name.len()..template.len()).filter_map(|_| char::from_digit((context.system.random() % 36) as u32, 36)),
    );
    let created = match options.has('d') {
        true => create_dir(context, &name, false),
        false => context.write(&name, "", false).and_then(|()| context.system.set_mode(&context.path(&name), 0o600)),
    };
    created.or_else(|why| fail(1, format!("failed to create '{template}': {why}")))?;
    context.line(&name)
}

pub(super) fn ls(context: &mut Context<'_>, args: &[&str]) -> Outcome {
    let options = context.options(args, "l n a=all A 1 h d r")?;
    let ordered = |mut names: Vec<String>| {
        names.sort();
        if options.has('r') {
            names.reverse();
        }
        names
    };
    let (mut files, mut dirs) = (Vec::new(), Vec::new());
    for &name in if options.operands.is_empty() { &["."] } else { &options.operands[..] } {
        match (context.metadata(name), context.flavor) {
            (Some(file), _) if file.is_dir && !options.has('d') => dirs.push(name.to_owned()),
            (Some(_), _) => files.push(name.to_owned()),
            (None, _) if is_device(name) => files.push(name.to_owned()),
            (None, Flavor::Bash) => context.warn(2, &format!("cannot access '{name}': {NOT_FOUND}")),
            (None, Flavor::Busybox) => context.warn(1, &format!("{name}: {NOT_FOUND}")),
        }
    }
    list(context, None, &ordered(files), &options)?;
    for dir in ordered(dirs) {
        if options.operands.len() > 1 {
            context.line(&format!("{}{dir}:", if context.out.is_empty() { "" } else { "\n" }))?;
        }
        let mut names = context.system.list(&context.path(&dir));
        names.retain(|name| options.any("aA") || !name.starts_with('.'));
        if options.has('a') {
            names.extend([".".into(), "..".into()]);
        }
        list(context, Some(&dir), &ordered(names), &options)?;
    }
    Ok(())
}

/// Prints the entries of a directory, or the files that were operands.
fn list(context: &mut Context<'_>, dir: Option<&str>, names: &[String], options: &super::Options<'_>) -> Outcome {
    context.spend(256 * names.len())?;
    if !options.any("ln") {
        return names.iter().try_for_each(|name| context.line(name));
    }
    let base = context.path(dir.unwrap_or("."));
    let mut files: Vec<_> =
        names.iter().map(|name| context.metadata(&absolute(&base, name)).unwrap_or_default()).collect();
    files.iter_mut().filter(|file| file.is_dir).for_each(|file| file.size = 4096);
    let size = |bytes: usize| if options.has('h') { human_size(bytes) } else { bytes.to_string() };
    if dir.is_some() {
        let total: usize = files.iter().map(|file| file.size.next_multiple_of(4096)).sum();
        context.line(&format!("total {}", size(if options.has('h') { total } else { total / 1024 })))?;
    }
    let width = files.iter().map(|file| size(file.size).len()).max().unwrap_or(0);
    let has_group_names = context.flavor == Flavor::Bash || context.metadata("/etc/group").is_some();
    for (name, file) in names.iter().zip(files) {
        let owner = |kind: Account, id: u32| match options.has('n') || (kind == Account::Group && !has_group_names) {
            true => id.to_string(),
            false => name_or_id(context, kind, id),
        };
        let (user, group) = (owner(Account::User, file.owner.0), owner(Account::Group, file.owner.1));
        let (mode, links, size) = (mode_string(&file), if file.is_dir { 2 } else { 1 }, size(file.size));
        let columns = match context.flavor {
            Flavor::Bash => format!("{links} {user} {group} {size:>width$}"),
            Flavor::Busybox => format!("{links:>4} {user:<8} {group:<8} {size:>9}"),
        };
        context.line(&format!("{mode} {columns} {} {name}", context.system.format_time(file.modified, "%b %e %R")))?;
    }
    Ok(())
}

/// The type and mode of an entry, such as `drwxr-xr-x`.
pub(super) fn mode_string(entry: &Metadata) -> String {
    let letter = |bit: usize| match ((entry.mode >> bit) & 1 == 1, bit == 0 && entry.mode & 0o1000 != 0) {
        (true, true) => 't',
        (false, true) => 'T',
        (true, false) => ['x', 'w', 'r'][bit % 3],
        (false, false) => '-',
    };
    std::iter::once(if entry.is_dir { 'd' } else { '-' }).chain((0..9).rev().map(letter)).collect()
}

fn human_size(bytes: usize) -> String {
    let (unit, letter) = if bytes < 1 << 20 { (1 << 10, 'K') } else { (1 << 20, 'M') };
    match (bytes * 10).div_ceil(unit) {
        _ if bytes < unit => bytes.to_string(),
        tenths @ ..100 => format!("{}.{}{letter}", tenths / 10, tenths % 10),
        _ => format!("{}{letter}", bytes.div_ceil(unit)),
    }
}
