//! Finds the paths that a stack file, script or Dockerfile reads, without running it.

mod script;
mod stack;

pub(crate) use script::of_script;
pub(super) use stack::of_stack;

/// How much of a file the project needs, in ascending order.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Need {
    #[default]
    Nothing,
    /// A script overwrites it.
    Output,
    /// It only has to exist.
    Presence,
    /// Its text is read. A stand-in serves for a private key, because the lab models no cryptography.
    Text,
    /// Every byte counts: it is a config, or the user has named it.
    Exact,
    /// The same, for a secret or an env file of a stack.
    Secret,
}

/// What is needed of a path that turns out to be a folder.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum FolderUse {
    Nothing,
    /// A container may write there, so it may hold a real deployment's data.
    Writable,
    /// It is copied, or mounted read-only.
    Input,
}

pub(crate) struct Reference {
    /// As written, perhaps with wildcards.
    pub path: String,
    pub(super) need: Need,
    pub(super) folder_use: FolderUse,
    /// The folder to which a script has last changed.
    pub(super) directory: Option<String>,
}

impl Reference {
    fn file(path: &str, need: Need) -> Self {
        Self { path: path.to_owned(), need, folder_use: FolderUse::Nothing, directory: None }
    }

    fn file_or_folder(path: &str, folder_use: FolderUse) -> Self {
        Self { folder_use, ..Self::file(path, Need::Text) }
    }

    fn mount(source: &str, is_read_only: bool) -> Self {
        Self::file_or_folder(source, if is_read_only { FolderUse::Input } else { FolderUse::Writable })
    }
}

/// The source and the target of a bind mount in the form `SOURCE:TARGET[:OPTIONS]`.
fn short_mount(text: &str) -> Option<(Reference, &str)> {
    let mut fields = text.split(':');
    let source = fields.next().filter(|source| source.starts_with(['.', '/']))?;
    let target = fields.next()?;
    let is_read_only = fields.flat_map(|options| options.split(',')).any(|option| option == "ro");
    Some((Reference::mount(source, is_read_only), target))
}

/// The sources of `COPY` and `ADD` in the build context.
pub(super) fn of_dockerfile(text: &str) -> Vec<Reference> {
    let mut references = vec![Reference::file(".dockerignore", Need::Text)];
    for line in crate::session::shell::join_lines(text).lines() {
        let Some((keyword, arguments)) = line.trim().split_once(char::is_whitespace) else { continue };
        if !super::kinds::is_among(keyword, "ADD COPY") || arguments.contains("--from=") {
            continue;
        }
        let words: Vec<String> =
            arguments.split_whitespace().skip_while(|word| word.starts_with("--")).map(str::to_owned).collect();
        let mut sources = serde_json::from_str(&words.join(" ")).unwrap_or(words);
        sources.pop();
        for source in sources {
            references.push(Reference::file_or_folder(source.trim_start_matches('/'), FolderUse::Input));
        }
    }
    references
}
