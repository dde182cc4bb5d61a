//! Fixes as structured edits of the stack files: how they are chosen, written and verified.

pub(super) mod advice;
mod draft;
mod exposure;
mod pin;
mod splice;
pub(super) mod verify;
mod yaml;

pub(super) use draft::Draft;
pub(super) use pin::is_eligible;
pub use verify::RunAll;

use super::source::Source;
use crate::docker::compose::{self, Document, LoadContext};
use serde_json::{Value, json};

/// The newest minor number of the file format.
const LATEST_VERSION: u32 = 13;

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Change {
    Set(Value),
    /// Adds an item to a list, unless it is there.
    Append(String),
}

/// A change to one value of a file.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Edit {
    /// The keys from the top level down.
    pub path: Vec<String>,
    pub change: Change,
}

impl Edit {
    /// `key` is a dotted path below the service.
    pub fn new(service: &str, key: &str, change: Change) -> Self {
        let path = ["services", service].into_iter().chain(key.split('.')).map(String::from).collect();
        Self { path, change }
    }

    /// The dotted path below the service.
    pub fn key(&self) -> String {
        self.path.get(2..).unwrap_or_default().join(".")
    }

    /// Whether deploying it replaces the service's tasks. Swarm keeps a task whose node satisfies a new placement.
    pub fn restarts_tasks(&self) -> bool {
        let key = self.key();
        !is_for_updates(&key) && key != "deploy.replicas" && !key.starts_with("deploy.placement.")
    }

    /// Whether it makes an update stop the old task before it starts the new one.
    pub fn stops_first(&self) -> bool {
        self.key() == "deploy.update_config.order" && self.change == Change::Set(json!("stop-first"))
    }

    fn get<'a>(&self, config: &'a Value) -> &'a Value {
        self.path.iter().fold(config, |value, key| &value[key])
    }

    /// What the value becomes.
    fn result(&self, old: &Value) -> Value {
        match &self.change {
            Change::Set(value) => value.clone(),
            Change::Append(item) => {
                let mut items = old.as_array().cloned().unwrap_or_default();
                items.extend(Some(json!(item)).filter(|item| !items.contains(item)));
                items.into()
            }
        }
    }

    fn apply(&self, config: &mut Value) {
        let value = self.path.iter().fold(config, |value, key| {
            if !value.is_object() {
                *value = json!({});
            }
            &mut value[key]
        });
        *value = self.result(value);
    }

    /// Whether it replaces a value that the user has chosen. More replicas and more restarts only extend one.
    fn reverses_setting(&self, source: &Source) -> bool {
        let (Change::Set(new), key) = (&self.change, self.key()) else { return false };
        source.settings(&self.path[1], &key).last().is_some_and(|old| match key.as_str() {
            "deploy.replicas" => old.as_u64() > new.as_u64(),
            "deploy.restart_policy.condition" => *old == "none",
            _ => *old != new,
        })
    }

    fn conflicts_with(&self, other: &Self) -> bool {
        self.path == other.path && self.change != other.change && matches!(self.change, Change::Set(_))
    }
}

/// Whether a setting affects only later updates, so that changing it starts no task.
fn is_for_updates(key: &str) -> bool {
    key.starts_with("deploy.update_config.") || key.starts_with("deploy.rollback_config.")
}

/// Edits that together remove a finding.
#[derive(Clone, Debug, Default)]
pub(super) struct Fix {
    /// What the edits do.
    pub summary: String,
    /// What the drill cannot check, as a clause that starts with "if".
    pub condition: Option<&'static str>,
    pub edits: Vec<Edit>,
    /// The minor file version that the edits need, if the files have an older one.
    pub version: Option<u32>,
    /// Why the user has to review and apply it, in which case the patch leaves it out.
    pub manual: Option<String>,
    /// A node label that the edits rely on.
    pub label: Option<NodeLabel>,
    pub pin: Option<Pin>,
}

/// Keeps services on the node of one of them.
#[derive(Clone, Debug)]
pub(super) struct Pin {
    /// The service that has the data, and stays where it is.
    pub anchor: String,
    pub moved: Vec<String>,
}

/// A label that the user puts on the node that holds some data.
#[derive(Clone, Debug)]
pub(super) struct NodeLabel {
    pub name: String,
    /// The simulated node that has it during verification.
    pub host: String,
    /// The service whose node gets it, and the command that prints that node.
    pub service: String,
    pub lookup: String,
}

impl NodeLabel {
    fn constraint(&self) -> String {
        format!("node.labels.{} == true", self.name)
    }

    /// A comment and two commands.
    pub fn steps(&self) -> [String; 3] {
        let comment = format!("# NODE is the node of {}, which the first command prints.", self.service);
        [comment, self.lookup.clone(), self.command()]
    }

    /// What the user runs before deploying.
    pub fn command(&self) -> String {
        format!("docker node update --label-add {}=true NODE", self.name)
    }
}

impl Fix {
    fn new(source: &Source, summary: String, edits: Vec<Edit>) -> Self {
        let has_variable = |edit: &&Edit| {
            let values = source.settings(&edit.path[1], &edit.key());
            values.last().and_then(|value| value.as_str()).is_some_and(|text| text.contains('$'))
        };
        let manual = edits.iter().find(has_variable).map(|edit| format!("{} comes from a variable", edit.key()));
        let reversed = edits.iter().find(|edit| edit.reverses_setting(source));
        let manual = manual.or_else(|| Some(format!("it reverses your setting of {}", reversed?.key())));
        Self {
            summary,
            condition: None,
            version: required_version(source, &edits),
            edits,
            manual,
            label: None,
            pin: None,
        }
    }

    /// The fix in words.
    pub fn text(&self) -> String {
        let version = self.version.map(|minor| format!("; this needs file version 3.{minor}"));
        let label = self
            .label
            .as_ref()
            .map(|it| format!("; first label the node of {}, which has the data: {}", it.service, it.command()));
        let condition = self.condition.map(|clause| format!(", {clause}"));
        [Some(self.summary.clone()), condition, version, label].into_iter().flatten().collect()
    }

    /// The same without the steps of a pin, which the patch and the full report have.
    pub fn brief_text(&self) -> String {
        let (Some(Pin { anchor, moved }), Some(_)) = (&self.pin, &self.label) else { return self.text() };
        let mut text = format!("pin {anchor} to its node with a label");
        if !moved.is_empty() {
            text += &format!(", and move {} there", moved.join(" and "));
        }
        if self.edits.iter().any(|edit| is_for_updates(&edit.key())) {
            text += ", and update it stop-first";
        }
        text
    }

    fn settings(&self) -> Value {
        let mut config = json!({});
        self.version.map(version_edit).iter().chain(&self.edits).for_each(|edit| edit.apply(&mut config));
        config
    }

    /// The settings to merge into the stack file.
    pub fn to_yaml(&self) -> String {
        yaml::block(&self.settings(), 0, yaml::DEFAULT_INDENT).iter().map(|line| format!("{line}\n")).collect()
    }
}

fn version_edit(minor: u32) -> Edit {
    Edit { path: vec!["version".into()], change: Change::Set(format!("3.{minor}").into()) }
}

/// Asks the schema for the first version that has the edited keys.
fn required_version(source: &Source, edits: &[Edit]) -> Option<u32> {
    let current: u32 = source.project.version.strip_prefix("3.")?.parse().ok()?;
    let accepts = |minor: &u32| {
        let mut config = json!({});
        edits.iter().chain([&version_edit(*minor)]).for_each(|edit| edit.apply(&mut config));
        let document = Document { config: config.as_object().cloned().unwrap_or_default(), has_non_string_key: false };
        let (variables, read) = (&Default::default(), &mut |_: &str| Ok(Err(String::new())));
        compose::load(&[document], &mut LoadContext { directory: "/", variables, skip_interpolation: true, read })
            .is_ok()
    };
    (current..=LATEST_VERSION).find(accepts).filter(|minor| *minor > current)
}

/// Applies fixes to copies of the files. A patch must not reveal confidential lines, but a trial may change them.
///
/// The error has the index of each fix that cannot be written, and the reason.
pub(super) fn rewrite<'a>(
    source: &'a Source,
    fixes: &[&Fix],
    is_patch: bool,
) -> Result<Vec<Draft<'a>>, Vec<(usize, &'static str)>> {
    // A file that is given twice is edited once.
    let is_last = |index: &usize| source.files[index + 1..].iter().all(|it| it.path != source.files[*index].path);
    let mut drafts: Vec<Draft> =
        (0..source.files.len()).filter(is_last).map(|it| Draft::new(&source.files[it])).collect();
    let mut failures = Vec::new();
    if let Some(minor) = fixes.iter().filter_map(|fix| fix.version).max() {
        let edit = version_edit(minor);
        // Docker requires the same version in all files.
        if let Err(reason) = drafts.iter_mut().try_for_each(|draft| draft.apply(&edit, &[&edit], is_patch)) {
            failures.extend((0..fixes.len()).filter(|it| fixes[*it].version == Some(minor)).map(|it| (it, reason)));
        }
    }
    // The last file that has the most of its path gets an edit, so no later file overrides it.
    let file_of = |edit: &Edit| (0..drafts.len()).max_by_key(|it| drafts[*it].depth_of(edit)).unwrap_or_default();
    let edits = fixes.iter().enumerate().flat_map(|(index, fix)| fix.edits.iter().map(move |edit| (index, edit)));
    let edits: Vec<(usize, &Edit, usize)> = edits.map(|(index, edit)| (index, edit, file_of(edit))).collect();
    for (index, edit, file) in &edits {
        let is_alike = |other: &Edit| other.change == edit.change && other.key() == edit.key();
        let alike: Vec<&Edit> = edits.iter().filter(|it| it.2 == *file && is_alike(it.1)).map(|it| it.1).collect();
        failures.extend(drafts[*file].apply(edit, &alike, is_patch).err().map(|reason| (*index, reason)));
    }
    if failures.is_empty() { Ok(drafts) } else { Err(failures) }
}
