//! Loads the Compose files of `stack deploy` and `stack config`, and reports warnings.
//!
//! cli.md §10.1, §10.2.

use crate::docker::compose::{self, Document, Loaded, Place, Project, Trouble};
use crate::docker::format::quote;
use crate::docker::script::{Context, Stop};
use crate::swarm::api::{Reference, time::rfc3339};
use std::collections::BTreeMap;

/// Parses the files in `--compose-file`. Also returns the base directory for relative paths.
pub fn documents(context: &mut Context) -> Result<(Vec<Document>, String), Stop> {
    let paths = context.flags.strings("compose-file");
    let Some(first) = paths.first() else {
        return Err(Stop::Failed("specify a Compose file (with --compose-file)".into()));
    };
    let here = &context.environment.directory;
    let directory = match paths.as_slice() {
        [only] if only == "-" => compose::absolute(here, ""),
        _ => compose::absolute(&compose::absolute(here, first), ".."),
    };
    let mut documents = Vec::new();
    for path in &paths {
        let content = match context.file(path)? {
            Ok(content) => content,
            // Without piped input, stdin is at EOF.
            Err(_) if path == "-" => Default::default(),
            Err(error) => return Err(Stop::Failed(format!("open {path}: {error}"))),
        };
        documents.push(compose::parse(if path == "-" { "stdin" } else { path }, &content)?);
    }
    Ok((documents, directory))
}

/// Loads the documents and prints any warnings.
pub fn load(
    context: &mut Context,
    documents: &[Document],
    directory: &str,
    skip_interpolation: bool,
) -> Result<Loaded, Trouble> {
    let variables = context.environment.variables.clone();
    let mut place =
        Place { directory, variables: &variables, skip_interpolation, read: &mut |path| context.file(path) };
    let loaded = compose::load(documents, &mut place)?;
    let moment = rfc3339(context.clock());
    let second = moment.split(['.', 'Z']).next().unwrap_or_default().to_owned();
    for warning in &loaded.warnings {
        context.err(format!("time=\"{second}Z\" level=warning msg={}\n", quote(warning)));
    }
    Ok(loaded)
}

/// Loads the project to deploy. Warns about ignored options and rejects forbidden ones.
pub fn project(context: &mut Context) -> Result<Project, Stop> {
    let (documents, directory) = documents(context)?;
    let loaded = load(context, &documents, &directory, false).map_err(|trouble| match trouble {
        Trouble::Stop(stop) => stop,
        Trouble::Forbidden(keys) => {
            Stop::Failed(format!("compose file contains unsupported options:\n\n{}\n", reasons(&keys)))
        }
        Trouble::Text(text) => Stop::Failed(text),
    })?;
    let unsupported = compose::unsupported(&documents);
    if !unsupported.is_empty() {
        context.err(format!("Ignoring unsupported options: {}\n\n", unsupported.join(", ")));
    }
    let deprecated = compose::deprecated(&documents);
    if !deprecated.is_empty() {
        context.err(format!("Ignoring deprecated options:\n\n{}\n\n", reasons(&deprecated)));
    }
    for (name, service) in &loaded.project.services {
        let image = service.get("image").and_then(|image| image.as_str()).unwrap_or_default();
        if let Some(why) = bad_image(image) {
            return Err(Stop::Failed(format!("invalid image reference for service {name}: {why}")));
        }
    }
    loaded.project.assumptions().into_iter().for_each(|message| context.assume(message));
    Ok(loaded.project)
}

fn reasons(keys: &BTreeMap<&str, &str>) -> String {
    keys.iter().map(|(key, why)| format!("{key}: {why}")).collect::<Vec<_>>().join("\n\n")
}

/// Returns the error message for an invalid image reference.
fn bad_image(image: &str) -> Option<String> {
    if image.is_empty() {
        return Some("no image specified".into());
    }
    Reference::parse(image).err().map(|error| error.to_string())
}
