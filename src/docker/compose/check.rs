//! Finds the first error that `docker stack deploy` would report for a file, as far as that needs no cluster.

use super::syntax::{ROOT, Tree};
use super::yaml::syntax_error_line;
use super::{Content, LoadContext, LoadError, Variables, convert, load, parse};
use crate::encoding;
use crate::swarm::api::{FileKind, Reference};

const SECTIONS: [&str; 5] = ["services", "networks", "volumes", "secrets", "configs"];

/// An error with Docker's message.
pub(crate) struct Problem {
    /// The line, counted from 1, if it is known.
    pub line: Option<usize>,
    pub message: String,
}

/// Checks the file `name` in `directory`. `read` supplies the files that it refers to.
pub(crate) fn check(
    name: &str,
    content: &[u8],
    directory: &str,
    variables: &Variables,
    read: &dyn Fn(&str) -> Content,
) -> Result<(), Problem> {
    let document = parse(name, content).map_err(|message| Problem {
        line: syntax_error_line(content, &message).or_else(|| line_in(&message)),
        message,
    })?;
    let at = |path: Option<String>, message: String| {
        let tree = Tree::parse(&encoding::decode_lossy(content));
        Problem { line: path.map(|path| tree.nearest(ROOT, &path).map_or(1, |(_, line)| line)), message }
    };
    let services = document.config.get("services").and_then(|services| services.as_object());
    let mut context = LoadContext { directory, variables, skip_interpolation: false, read: &mut |path| Ok(read(path)) };
    let project = match load(std::slice::from_ref(&document), &mut context) {
        Ok(loaded) => loaded.project,
        Err(LoadError::Text(message)) => return Err(at(path_in(&message), message)),
        Err(LoadError::Forbidden(keys)) => {
            let (key, advice) = keys.into_iter().next().unwrap_or_default();
            let service = services.into_iter().flatten().find(|(_, service)| service.get(key).is_some());
            let path = service.map(|(service, _)| format!("services.{service}.{key}"));
            return Err(at(path, format!("compose file contains unsupported options: {key}: {advice}")));
        }
        Err(LoadError::Stop(_)) => unreachable!("`read` never stops the command"),
    };
    for (key, service) in &project.services {
        if let Some(reason) = image_error(service.get("image").and_then(|image| image.as_str()).unwrap_or_default()) {
            let message = format!("invalid image reference for service {key}: {reason}");
            return Err(at(Some(format!("services.{key}.image")), message));
        }
    }
    for (key, service) in &project.services {
        let files = |kind| convert::file_references(kind, "STACK", service, &project).map(drop);
        let converted = files(FileKind::Secret)
            .and_then(|()| files(FileKind::Config))
            .and_then(|()| convert::service("STACK", key, service, &project, Vec::new(), Vec::new()));
        if let Err(message) = converted {
            let kind = message.strip_prefix("undefined ").and_then(|rest| rest.split(' ').next()).unwrap_or_default();
            return Err(at(Some(format!("services.{key}.{kind}s")), format!("service {key}: {message}")));
        }
    }
    Ok(())
}

/// Returns the error message for an invalid image reference.
pub(crate) fn image_error(image: &str) -> Option<String> {
    if image.is_empty() {
        return Some("no image specified".into());
    }
    Reference::parse(image).err().map(|error| error.to_string())
}

/// The line that a YAML error names.
fn line_in(message: &str) -> Option<usize> {
    message.split_once("line ")?.1.split(':').next()?.parse().ok()
}

/// The dotted path of the key that a schema or interpolation error names.
fn path_in(message: &str) -> Option<String> {
    let extra = message.split_once("Additional property ").and_then(|(_, rest)| rest.split(' ').next());
    let is_path = |word: &&str| SECTIONS.contains(&word.split('.').next().unwrap_or_default());
    let path = message.split_whitespace().map(|word| word.trim_end_matches([':', '.'])).find(is_path);
    match (path, extra) {
        (_, Some(key)) if message.starts_with("(root)") => Some(key.to_owned()),
        (Some(path), Some(key)) => Some(format!("{path}.{key}")),
        _ if message.contains("version") && path.is_none() => Some("version".to_owned()),
        _ => path.map(str::to_owned),
    }
}
