//! The changes of a node's desired role and labels, as the trace records them.

use crate::i18n::verbatim;
use crate::swarm::object::{Node, Role};
use std::fmt;
use std::sync::Arc;

/// What one update of a node has changed. It displays as in the JSON trace: `role manager, label zone=east, no label disk`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeChanges(Arc<[NodeChange]>);

#[derive(Debug, PartialEq, Eq)]
pub(crate) enum NodeChange {
    Role(Role),
    /// A label was set or, without a value, removed.
    Label {
        owner: LabelOwner,
        key: String,
        value: Option<String>,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LabelOwner {
    Node,
    Engine,
}

impl NodeChanges {
    /// `None` if the role and the labels are the same.
    pub(super) fn between(old: &Node, new: &Node) -> Option<Self> {
        let mut changes = Vec::new();
        if old.spec.role != new.spec.role {
            changes.push(NodeChange::Role(new.spec.role));
        }
        let labels = [
            (LabelOwner::Node, &*old.spec.labels, &*new.spec.labels),
            (LabelOwner::Engine, &old.description.engine_labels, &new.description.engine_labels),
        ];
        for (owner, old, new) in labels {
            let set = new.iter().filter(|(key, value)| old.get(*key) != Some(*value));
            changes.extend(set.map(|(key, value)| NodeChange::Label {
                owner,
                key: key.clone(),
                value: Some(value.clone()),
            }));
            let removed = old.keys().filter(|key| !new.contains_key(*key));
            changes.extend(removed.map(|key| NodeChange::Label { owner, key: key.clone(), value: None }));
        }
        (!changes.is_empty()).then(|| Self(changes.into()))
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &NodeChange> {
        self.0.iter()
    }

    pub(crate) fn has_role(&self) -> bool {
        self.iter().any(|change| matches!(change, NodeChange::Role(_)))
    }

    pub(crate) fn has_label(&self) -> bool {
        self.iter().any(|change| matches!(change, NodeChange::Label { .. }))
    }

    /// Whether a constraint with this key, such as `node.labels.zone`, reads something that has changed.
    pub(crate) fn affects_constraint(&self, constraint: &str) -> bool {
        self.iter().any(|change| match change {
            NodeChange::Role(_) => constraint.eq_ignore_ascii_case("node.role"),
            NodeChange::Label { owner, key, .. } => {
                let prefix = match owner {
                    LabelOwner::Node => "node.labels.",
                    LabelOwner::Engine => "engine.labels.",
                };
                // The label's name is case-sensitive, but its prefix is not.
                constraint.strip_suffix(key).is_some_and(|start| start.eq_ignore_ascii_case(prefix))
            }
        })
    }
}

impl fmt::Display for NodeChanges {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&Vec::from_iter(self.iter().map(NodeChange::to_string)).join(", "))
    }
}

verbatim!(NodeChanges);

impl fmt::Display for NodeChange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let noun = |owner| if owner == LabelOwner::Engine { "engine label" } else { "label" };
        match self {
            Self::Role(role) => write!(f, "role {}", role.as_str()),
            Self::Label { owner, key, value: Some(value) } => write!(f, "{} {key}={value}", noun(*owner)),
            Self::Label { owner, key, value: None } => write!(f, "no {} {key}", noun(*owner)),
        }
    }
}
