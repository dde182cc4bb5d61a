//! Finds what decides, besides `.gitignore`, which files Git ignores. It does not run Git, which may not be installed.
//!
//! Source: gitignore(5), git-config(1) and gitrepository-layout(5).

use super::read_start;
use crate::command::input::real_path;
use crate::encoding::decode_lossy;
use crate::engine::limits::SCENARIO_FILE_BYTES;
use crate::session::folder::git_config::Variable;
use crate::session::folder::{Repository, git_config};
use etcetera::BaseStrategy as _;
use gix_ignore::glob::wildmatch;
use gix_ignore::glob::wildmatch::Mode;
use std::env::{var, var_os};
use std::path::{MAIN_SEPARATOR, Path, PathBuf};

/// Maximum number of configuration files that are read, since they may include each other.
const MAX_FILES: usize = 100;

/// The settings of the working tree at `top`.
pub(super) fn repository(top: &Path) -> Repository {
    let git_dir = git_dir(top);
    let common_dir = git_dir.join(text_of(&git_dir.join("commondir")).trim());
    let user_dir = etcetera::base_strategy::Xdg::new().ok().map(|user| user.config_dir().join("git"));
    let mut files = Vec::new();
    if var_os("GIT_CONFIG_NOSYSTEM").is_none() {
        files.push(var_os("GIT_CONFIG_SYSTEM").map_or_else(|| "/etc/gitconfig".into(), PathBuf::from));
    }
    match var_os("GIT_CONFIG_GLOBAL") {
        Some(file) => files.push(file.into()),
        None => files.extend(user_dir.iter().map(|dir| dir.join("config")).chain([real_path("~/.gitconfig")])),
    }
    files.extend([common_dir.join("config"), git_dir.join("config.worktree")]);
    let excludes = Vec::from_iter(user_dir.map(|dir| dir.join("ignore")));
    let mut config = Config { git_dir, excludes, ignores_case: None, files_read: 0 };
    for file in files {
        config.read(&file, true);
    }
    config.apply(environment_variables(), top, true);
    config.excludes.push(common_dir.join("info/exclude"));
    let excludes = config.excludes.iter().filter_map(|file| read_start(&top.join(file), SCENARIO_FILE_BYTES));
    Repository { excludes: excludes.collect(), ignores_case: config.ignores_case }
}

/// The settings that `GIT_CONFIG_COUNT` counts. They override those of every file.
#[expect(clippy::disallowed_methods, reason = "it selects files to import, and a recording keeps the result")]
fn environment_variables() -> Vec<Variable> {
    let count = var("GIT_CONFIG_COUNT").ok().and_then(|count| count.parse().ok()).unwrap_or(0);
    (0..count).map_while(environment_variable).collect()
}

#[expect(clippy::disallowed_methods, reason = "it selects files to import, and a recording keeps the result")]
fn environment_variable(index: usize) -> Option<Variable> {
    let full_name = var(format!("GIT_CONFIG_KEY_{index}")).ok()?;
    let value = var(format!("GIT_CONFIG_VALUE_{index}")).ok()?;
    let (section, rest) = full_name.split_once('.')?;
    let (subsection, key) = rest.rsplit_once('.').unwrap_or(("", rest));
    Some(Variable { name: format!("{section}.{key}").to_lowercase(), subsection: subsection.to_owned(), value })
}

/// In a linked worktree or a submodule, `.git` is a file that names the folder.
fn git_dir(top: &Path) -> PathBuf {
    let link = text_of(&top.join(".git"));
    let dir = top.join(link.strip_prefix("gitdir:").map_or(".git", str::trim));
    dir.canonicalize().unwrap_or(dir)
}

fn text_of(file: &Path) -> String {
    decode_lossy(&read_start(file, SCENARIO_FILE_BYTES).unwrap_or_default()).into_owned()
}

struct Config {
    git_dir: PathBuf,
    /// The value of `core.excludesFile`, and those that replace it under a condition that is not evaluated.
    excludes: Vec<PathBuf>,
    ignores_case: Option<bool>,
    files_read: usize,
}

impl Config {
    /// A file that `is_certain` to apply replaces earlier values. Any other adds to them, which errs towards privacy.
    fn read(&mut self, file: &Path, is_certain: bool) {
        self.files_read += 1;
        if self.files_read > MAX_FILES {
            return;
        }
        self.apply(git_config::parse(&text_of(file)), file.parent().unwrap_or(file), is_certain);
    }

    /// Included files are relative to `folder`.
    fn apply(&mut self, variables: Vec<Variable>, folder: &Path, is_certain: bool) {
        for variable in variables {
            if let Some(ignores_case) = variable.as_ignore_case()
                && (is_certain || ignores_case)
            {
                self.ignores_case = Some(ignores_case);
            }
            let subsection = &variable.subsection;
            let path = real_path(&variable.value);
            match variable.name.as_str() {
                "core.excludesfile" if subsection.is_empty() => {
                    if is_certain {
                        self.excludes.clear();
                    }
                    self.excludes.push(path);
                }
                "include.path" => self.read(&folder.join(path), is_certain),
                "includeif.path" => match self.holds(subsection, folder) {
                    Some(true) => self.read(&folder.join(path), is_certain),
                    Some(false) => {}
                    None => self.read(&folder.join(path), false),
                },
                _ => {}
            }
        }
    }

    /// Evaluates the condition of an `includeIf` in a file of `folder`. `None` unless it is about the repository's path.
    fn holds(&self, condition: &str, folder: &Path) -> Option<bool> {
        let (keyword, written) = condition.split_once(':')?;
        let mode = match keyword {
            "gitdir" => Mode::NO_MATCH_SLASH_LITERAL,
            "gitdir/i" => Mode::NO_MATCH_SLASH_LITERAL | Mode::IGNORE_CASE,
            _ => return None,
        };
        let mut pattern = written.strip_prefix("./").map_or_else(|| real_path(written), |rest| folder.join(rest));
        if pattern.is_relative() {
            pattern = Path::new("**").join(pattern);
        }
        pattern = pattern.canonicalize().unwrap_or(pattern);
        if written.ends_with('/') {
            pattern.push("**");
        }
        let [pattern, git_dir] = [&pattern, &self.git_dir].map(|it| it.to_string_lossy().replace(MAIN_SEPARATOR, "/"));
        Some(wildmatch(pattern.as_str().into(), git_dir.as_str().into(), mode))
    }
}
