//! Expands the templates of a task on its node: those in its spec, and its templated secrets and configs.

use super::Provision;
use crate::swarm::api::template::expand;
use crate::swarm::api::{ApiError, ContainerSpec, FileFailure, FileTarget, Labels};
use crate::swarm::filesystem::withheld::WithheldFiles;
use crate::swarm::object::{FileKey, FileKind, NodeDescription, StoredFile, Task};
use serde_json::{Value, json};
use std::sync::Arc;

/// The result of expanding a task's templates.
#[derive(Clone, Debug, Default)]
pub(super) struct Expansion {
    pub spec: Option<Arc<ContainerSpec>>,
    pub files: Vec<(FileKey, Arc<[u8]>)>,
    /// Why the container cannot start.
    pub error: Option<ApiError>,
}

/// The kind, the ID and the target of each secret and config of a container.
pub(super) fn references(spec: &ContainerSpec) -> impl Iterator<Item = (FileKind, &str, &FileTarget)> {
    let secrets = spec.secrets.iter().map(|secret| (FileKind::Secret, secret.id.as_str(), &secret.file));
    secrets.chain(spec.configs.iter().map(|config| (FileKind::Config, config.id.as_str(), &config.file)))
}

fn context(task: &Task, node: &NodeDescription, service_labels: Option<&Labels>) -> Value {
    let node_id = task.node_id.map(|id| id.text()).unwrap_or_default();
    let slot = if task.slot == 0 { node_id.clone() } else { task.slot.to_string() };
    let platform = json!({"Architecture": &*node.architecture, "OS": &*node.os});
    json!({
        "Service": {"ID": task.service_id.text(), "Name": &*task.service_name, "Labels": service_labels},
        "Node": {"ID": node_id, "Hostname": &*node.hostname, "Platform": platform},
        "Task": {"ID": task.id.text(), "Name": format!("{}.{}", task.name(), task.id), "Slot": slot},
    })
}

impl Provision {
    /// Expands the templates of a task whose container is about to be created.
    pub(in crate::swarm::daemon) fn expand(
        &mut self,
        task: &Task,
        node: &NodeDescription,
        service_labels: Option<&Labels>,
        reads: &WithheldFiles,
    ) {
        let spec = &task.spec.api.container_spec;
        let is_templated = |kind, id| self.file(kind, id).is_some_and(|file| !file.spec.templating.is_empty());
        if expand::has_templates(spec) || references(spec).any(|(kind, id, _)| is_templated(kind, id)) {
            let expansion = self.expansion(spec, &context(task, node, service_labels), reads);
            let expansion = expansion.unwrap_or_else(|error| Expansion { error: Some(error), ..Expansion::default() });
            self.expansions.insert(task.key, expansion);
        }
    }

    /// A task's spec after expansion; `None` if the task has no templates.
    pub(in crate::swarm::daemon) fn expanded_spec(&self, task: &Task) -> Option<Arc<ContainerSpec>> {
        self.expansions.get(&task.key)?.spec.clone()
    }

    fn expansion(&self, spec: &ContainerSpec, context: &Value, reads: &WithheldFiles) -> Result<Expansion, ApiError> {
        let text_of = |file: &StoredFile| {
            reads.note_read(&file.spec.data);
            String::from_utf8_lossy(&file.spec.data).into_owned()
        };
        // As in SwarmKit, these functions return variables, secrets and configs without expanding them.
        let lookup = |function: &str, name: &str| -> Result<String, String> {
            if function == "env" {
                let value = spec.env.iter().find_map(|variable| variable.strip_prefix(name)?.strip_prefix('='));
                return Ok(value.unwrap_or_default().to_owned());
            }
            let found = references(spec).find(|(kind, _, target)| kind.noun() == function && target.name == name);
            let file = found.and_then(|(kind, id, _)| self.file(kind, id));
            let file = file.ok_or_else(|| format!("{function} target {name} not found"))?;
            Ok(text_of(file))
        };
        // The agent does not pass the node's description to the templates of secrets and configs.
        let mut payload_context = context.clone();
        payload_context["Node"]["Hostname"] = json!("");
        payload_context["Node"]["Platform"] = json!({"Architecture": "", "OS": ""});
        let mut files = Vec::new();
        for file in references(spec).filter_map(|(kind, id, _)| self.file(kind, id)) {
            let text = match &*file.spec.templating {
                "" => continue,
                "golang" => expand::text(&text_of(file), &payload_context, Some(&lookup))
                    .map_err(|error| error.replace("*template.Context", "*template.PayloadContext")),
                _ => Err("unrecognized template type".into()),
            };
            let (noun, id) = (file.kind.noun(), file.id);
            let text = text.map_err(|error| {
                let failure = FileFailure { kind: file.kind, removed: None };
                super::store_error(failure, &format!("failed to expand templated {noun} {id}: {error}"))
            })?;
            files.push((file.key, Arc::<[u8]>::from(text.into_bytes())));
        }
        let spec = expand::container_spec(spec, context).map_err(|error| ApiError::new(500, error))?;
        Ok(Expansion { spec: Some(spec.into()), files, error: None })
    }
}
