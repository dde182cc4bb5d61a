//! `grep`.

use super::files::walk;
use super::regexp::{Regexp, Syntax, translate};
use super::{Context, Failure, LINES, Options, Outcome, Take, fail, not_modelled, perl, whole_lines};

const OPTIONS: &str = "i=ignore-case v=invert-match c=count n=line-number E=extended-regexp F=fixed-strings G a=text \
    w=word-regexp x=line-regexp o=only-matching q=quiet q=silent h=no-filename H=with-filename l=files-with-matches \
    s=no-messages e:regexp A:after-context B:before-context C:context m:max-count r=recursive R=dereference-recursive \
    P=perl-regexp";

/// What a `grep` looks for.
pub(crate) struct GrepSearch {
    pub pattern: String,
    pub ignores_case: bool,
}

impl GrepSearch {
    /// `None` unless its success means that it has found this one pattern.
    pub(crate) fn of(args: &[String]) -> Option<Self> {
        let options = Options::anywhere("grep", &significant(args.iter().map(String::as_str)), OPTIONS).ok()?;
        let pattern = match Vec::from_iter(options.values('e'))[..] {
            [] => options.operands.first()?,
            [only] => only,
            _ => return None,
        };
        (!options.has('v')).then(|| Self { pattern: pattern.to_owned(), ignores_case: options.has('i') })
    }
}

fn significant<'a>(args: impl Iterator<Item = &'a str>) -> Vec<&'a str> {
    args.filter(|arg| !["--color", "--color=auto", "--color=never", "--line-buffered"].contains(arg)).collect()
}

pub(super) fn grep(context: &mut Context<'_>, args: &[&str]) -> Outcome {
    let args = significant(args.iter().copied());
    let mut options = context.options(&args, OPTIONS)?;
    let regexp = compile(context, &mut options)?;
    let around = options.number('C')?;
    let (before, after) = (options.number('B')?.or(around).unwrap_or(0), options.number('A')?.or(around).unwrap_or(0));
    let most = options.number('m')?.unwrap_or(if options.any("ql") { 1 } else { usize::MAX });
    let (invert, only_matching) = (options.has('v'), options.has('o'));
    let selects = |line: &str| regexp.is_match(line) != invert;
    let enough =
        |text: &str| text[..whole_lines(text)].split_terminator('\n').filter(|line| selects(line)).count() >= most;
    let take = match (options.any("qlm") && after == 0, options.any("cnABC")) {
        (true, _) => Take::Until(&enough),
        (_, true) => Take::All,
        _ => LINES,
    };
    let recursive = options.any("rR");
    let has_directory = recursive && options.operands.first().is_none_or(|name| context.is_dir(name));
    let labelled = options.has('H') || ((options.operands.len() > 1 || has_directory) && !options.has('h'));
    let files = if recursive { files_below(context, &options.operands)? } else { Vec::new() };
    let names = if recursive { files.iter().map(String::as_str).collect() } else { options.operands.clone() };
    let inputs = if recursive && names.is_empty() { Vec::new() } else { context.inputs(&names, take)? };
    let mut matched = false;
    for (name, text) in inputs {
        context.spend(text.len().saturating_mul(8 + args.concat().len() / 8))?;
        let name = if name == "-" { "(standard input)" } else { name };
        let lines: Vec<&str> = text.split_terminator('\n').collect();
        let hits: Vec<usize> = (0..lines.len()).filter(|index| selects(lines[*index])).take(most).collect();
        matched |= !hits.is_empty();
        let label = |mark: char| if labelled { format!("{name}{mark}") } else { String::new() };
        if options.has('q') || (options.has('l') && hits.is_empty()) {
            continue;
        } else if options.any("lc") {
            context.line(&if options.has('l') { name.to_owned() } else { format!("{}{}", label(':'), hits.len()) })?;
            continue;
        }
        let mut printed = 0;
        for hit in &hits {
            let from = hit.saturating_sub(before).max(printed);
            if options.any("ABC") && !context.out.is_empty() && (from > printed || printed == 0) {
                context.line("--")?;
            }
            printed = (hit + 1).saturating_add(after).min(lines.len());
            for (index, line) in (from..).zip(&lines[from..printed]) {
                let mark = if hits.binary_search(&index).is_ok() { ':' } else { '-' };
                let prefix = if options.has('n') { format!("{}{}{mark}", label(mark), index + 1) } else { label(mark) };
                if !only_matching {
                    context.line(&(prefix + line))?;
                    continue;
                }
                if options.has('P') {
                    for part in perl::matches(regexp.regex(), line) {
                        context.line(&format!("{prefix}{part}"))?;
                    }
                    continue;
                }
                for found in regexp.regex().find_iter(line).filter(|found| !found.is_empty()) {
                    regexp.check_longest(line, found)?;
                    context.line(&format!("{prefix}{}", found.as_str()))?;
                }
            }
        }
    }
    if options.has('s') {
        context.err.clear();
    }
    if context.status == 0 || (matched && options.has('q')) {
        context.status = (!matched).into();
    }
    Ok(())
}

/// The operands, with each directory replaced by the files below it. The default is the working directory.
fn files_below(context: &mut Context<'_>, operands: &[&str]) -> Result<Vec<String>, Failure> {
    let mut files = Vec::new();
    for &name in if operands.is_empty() { &[""] } else { operands } {
        let root = context.path(name);
        if !context.is_dir(&root) {
            files.push(name.to_owned());
            continue;
        }
        let mut paths = walk(context, &root);
        context.spend(1024 * paths.len())?;
        paths.sort();
        let separator = if name.is_empty() || name.ends_with('/') { "" } else { "/" };
        for path in paths.iter().filter(|path| !context.is_dir(path)) {
            files.push(format!("{name}{separator}{}", path[root.len()..].trim_start_matches('/')));
        }
    }
    Ok(files)
}

/// Compiles the patterns of `-e`, or else removes the first operand and compiles that.
fn compile(context: &mut Context<'_>, options: &mut Options<'_>) -> Result<Regexp, Failure> {
    let patterns = match options.operands[..] {
        _ if options.has('e') => options.values('e').collect::<Vec<_>>().join("\n"),
        [] => return fail(2, "usage: grep [OPTION]... PATTERNS [FILE]..."),
        _ => options.operands.remove(0).to_owned(),
    };
    let syntax = match context.name {
        _ if options.has('P') && (!context.system.has_perl_patterns() || options.any("wx")) => {
            return not_modelled("grep -P");
        }
        _ if "EFP".chars().filter(|matcher| options.has(*matcher)).count() > 1 => {
            return fail(2, "conflicting matchers specified");
        }
        _ if options.has('P') => Syntax::Perl,
        name if name == "fgrep" || options.has('F') => Syntax::Fixed,
        name if name == "egrep" || options.has('E') => Syntax::Extended,
        _ => Syntax::Basic,
    };
    let mut text =
        patterns.split('\n').map(|pattern| translate(pattern, syntax)).collect::<Result<Vec<_>, _>>()?.join("|");
    if options.has('x') {
        text = format!("^(?:{text})$");
    } else if options.has('w') {
        text = format!(r"\b{{start-half}}(?:{text})\b{{end-half}}");
    }
    Regexp::compile(&patterns, &text, options.has('i'), &mut context.work)
}
