//! Loads the Compose files of `stack deploy` and `stack config`, and reports warnings.
//!
//! cli.md §10.1, §10.2.

use crate::docker::compose::{self, Document, LoadContext, LoadError, Loaded, Project};
use crate::docker::format::quote;
use crate::docker::script::{Context, Stop};
use crate::swarm::api::time::rfc3339;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Parses the files in `--compose-file`. Also returns the base directory for relative paths.
pub fn documents(context: &mut Context) -> Result<(Vec<Document>, String), Stop> {
    let paths = context.flags.strings("compose-file");
    let Some(first) = paths.first() else {
        return Err(Stop::Failed("specify a Compose file (with --compose-file)".into()));
    };
    let cwd = &context.environment.directory;
    let directory = match paths.as_slice() {
        [only] if only == "-" => compose::absolute(cwd, ""),
        _ => compose::absolute(&compose::absolute(cwd, first), ".."),
    };
    let mut documents = Vec::new();
    for path in &paths {
        let content = match context.file(path)? {
            Ok(content) => content,
            // Without piped input, stdin is at EOF.
            Err(_) if path == "-" => Default::default(),
            Err(error) => return Err(Stop::Failed(format!("open {path}: {error}"))),
        };
        let mut document = compose::parse(if path == "-" { "stdin" } else { path }, &content)?;
        if context.relaxes_stack_files {
            compose::relax(&mut document);
        }
        documents.push(document);
    }
    Ok((documents, directory))
}

/// Loads the documents and prints any warnings.
pub fn load(
    context: &mut Context,
    documents: &[Document],
    directory: &str,
    skip_interpolation: bool,
) -> Result<Loaded, LoadError> {
    let variables = context.environment.variables.clone();
    // Each read reruns the loader, and many services may name the same `env_file`.
    let mut files = BTreeMap::new();
    let mut load_context = LoadContext {
        directory,
        variables: &variables,
        skip_interpolation,
        read: &mut |path| {
            if !files.contains_key(path) {
                files.insert(path.to_owned(), context.file(path)?);
            }
            Ok(files[path].clone())
        },
    };
    let loaded = compose::load(documents, &mut load_context)?;
    let timestamp = rfc3339(context.clock());
    let whole_seconds = timestamp.split(['.', 'Z']).next().unwrap_or_default().to_owned();
    for warning in &loaded.warnings {
        context.err(format!("time=\"{whole_seconds}Z\" level=warning msg={}\n", quote(warning)));
    }
    Ok(loaded)
}

/// Loads the project to deploy. Warns about ignored options and rejects forbidden ones.
pub fn project(context: &mut Context) -> Result<Arc<Project>, Stop> {
    let parsed = context.once(documents)?;
    let (documents, directory) = &*parsed;
    context.once(|context| checked_project(context, documents, directory))
}

fn checked_project(context: &mut Context, documents: &[Document], directory: &str) -> Result<Project, Stop> {
    let loaded = load(context, documents, directory, false).map_err(|error| match error {
        LoadError::Stop(stop) => stop,
        LoadError::Forbidden(keys) => {
            Stop::Failed(format!("compose file contains unsupported options:\n\n{}\n", reasons(&keys)))
        }
        LoadError::Text(text) => Stop::Failed(text),
    })?;
    let unsupported = compose::unsupported(documents);
    if !unsupported.is_empty() {
        context.err(format!("Ignoring unsupported options: {}\n\n", unsupported.join(", ")));
    }
    let deprecated = compose::deprecated(documents);
    if !deprecated.is_empty() {
        context.err(format!("Ignoring deprecated options:\n\n{}\n\n", reasons(&deprecated)));
    }
    for (name, service) in &loaded.project.services {
        let image = service.get("image").and_then(|image| image.as_str()).unwrap_or_default();
        if let Some(reason) = compose::image_error(image) {
            return Err(Stop::Failed(format!("invalid image reference for service {name}: {reason}")));
        }
    }
    loaded.project.assumptions().into_iter().for_each(|message| context.assume(message));
    Ok(loaded.project)
}

fn reasons(keys: &BTreeMap<&str, &str>) -> String {
    keys.iter().map(|(key, reason)| format!("{key}: {reason}")).collect::<Vec<_>>().join("\n\n")
}
