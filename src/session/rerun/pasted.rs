//! Finds the tokens and IDs in an input. Each seed draws its own, so they are translated to those of the same objects.

use crate::net::HostId;
use crate::session::Input;
use crate::swarm::object::Id;
use crate::swarm::store::State;
use crate::swarm::world::World;
use std::collections::BTreeSet;
use std::sync::Arc;

/// The length of an ID in Docker's tables. A file is searched for no shorter prefix.
const SHORT_ID: usize = 12;
/// A shorter word is too likely to begin an ID by coincidence.
const MIN_PREFIX: usize = 4;
/// The same for tasks and containers, of which there are many more.
const MIN_OTHER_PREFIX: usize = 6;

/// Something that every seed has under another token or ID.
#[derive(Clone, Debug)]
enum Object {
    JoinToken {
        manager: bool,
    },
    UnlockKey,
    /// A host that has joined several times has several nodes, which `index` counts.
    Node {
        host: HostId,
        index: usize,
    },
    Service(Arc<str>),
    Network(Arc<str>),
}

impl Object {
    const SECRETS: [Self; 3] = [Self::JoinToken { manager: false }, Self::JoinToken { manager: true }, Self::UnlockKey];

    fn with_id(prefix: &str, state: &State) -> Option<Self> {
        if let Some(node) = state.nodes.values().find(|node| node.id.has_prefix(prefix)) {
            let earlier = state.nodes.values().take_while(|other| other.key != node.key);
            return Some(Self::Node {
                host: node.host,
                index: earlier.filter(|other| other.host == node.host).count(),
            });
        }
        if let Some(service) = state.services.values().find(|service| service.id.has_prefix(prefix)) {
            return Some(Self::Service(service.name().clone()));
        }
        let network = state.networks.values().find(|network| network.id.has_prefix(prefix))?;
        Some(Self::Network(network.name().clone()))
    }

    /// Its token or its whole ID.
    fn text(&self, state: &State) -> Option<String> {
        let id: Id = match self {
            Self::JoinToken { manager } => return Some(state.cluster.as_ref()?.token(*manager)),
            Self::UnlockKey => return Some(state.cluster.as_ref()?.unlock_keys?.to_string()),
            Self::Node { host, index } => state.nodes.values().filter(|node| node.host == *host).nth(*index)?.id,
            Self::Service(name) => state.services.values().find(|service| service.name() == name)?.id,
            Self::Network(name) => state.networks.values().find(|network| network.name() == name)?.id,
        };
        Some(id.text())
    }
}

#[derive(Clone, Debug)]
struct Reference {
    text: String,
    /// The index of its swarm, in the order of their creation.
    swarm: usize,
    object: Object,
}

/// The tokens and IDs in one input.
#[derive(Clone, Debug, Default)]
pub(super) struct Pasted {
    references: Vec<Reference>,
    /// The IDs of tasks, containers and other objects that have no counterpart under another seed.
    pub(super) untranslated: Vec<String>,
}

/// The newest committed store of each swarm, whether or not a manager is running.
fn stores(world: &World) -> impl Iterator<Item = (usize, &State)> {
    world.env.lineages.iter().enumerate().filter_map(|(index, lineage)| Some((index, lineage.latest()?)))
}

fn is_other_id(prefix: &str, world: &World) -> bool {
    let is_stored = stores(world).any(|(_, state)| {
        state.tasks.values().any(|task| task.id.has_prefix(prefix))
            || state.files.values().any(|file| file.id.has_prefix(prefix))
            || state.cluster.as_ref().is_some_and(|cluster| cluster.id.has_prefix(prefix))
    });
    if is_stored || !prefix.bytes().all(|byte| byte.is_ascii_hexdigit()) {
        return is_stored;
    }
    let mut containers = world.hosts().iter().flat_map(|host| host.engine.containers.values());
    containers.any(|container| container.id.text().starts_with(prefix))
}

fn content(input: &Input) -> &[u8] {
    match input {
        Input::Typed { text, .. } => text.as_bytes(),
        Input::Put { content, .. } | Input::LocalFile { content: Ok(content), .. } => content,
        Input::Open { .. } | Input::Resize { .. } | Input::Interrupt { .. } | Input::LocalFile { .. } => &[],
    }
}

/// Replaces `word` wherever it is not part of a longer one.
fn replace_word(text: &str, word: &str, replacement: &str) -> String {
    let is_in_word = |letter: char| letter.is_ascii_alphanumeric();
    let mut result = String::new();
    let mut copied = 0;
    for (start, _) in text.match_indices(word) {
        let end = start + word.len();
        if !text[..start].ends_with(is_in_word) && !text[end..].starts_with(is_in_word) {
            result += &text[copied..start];
            result += replacement;
            copied = end;
        }
    }
    result + &text[copied..]
}

impl Pasted {
    /// Searches an input that is about to be applied to `world`.
    pub(super) fn find(input: &Input, world: &World) -> Self {
        let text = String::from_utf8_lossy(content(input));
        let mut pasted = Self::default();
        if text.contains("SWM") {
            for (swarm, state) in stores(world) {
                for object in Object::SECRETS {
                    let secret = object.text(state).filter(|secret| text.contains(secret));
                    pasted.references.extend(secret.map(|text| Reference { text, swarm, object }));
                }
            }
        }
        let shortest = if matches!(input, Input::Typed { .. }) { MIN_PREFIX } else { SHORT_ID };
        let words = text.split(|letter: char| !letter.is_ascii_alphanumeric());
        for word in BTreeSet::from_iter(words.filter(|word| word.len() >= shortest)) {
            let found = stores(world).find_map(|(swarm, state)| Some((swarm, Object::with_id(word, state)?)));
            if let Some((swarm, object)) = found {
                pasted.references.push(Reference { text: word.to_owned(), swarm, object });
            } else if word.len() >= MIN_OTHER_PREFIX && is_other_id(word, world) {
                pasted.untranslated.push(word.to_owned());
            }
        }
        pasted
    }

    pub(super) fn is_empty(&self) -> bool {
        self.references.is_empty() && self.untranslated.is_empty()
    }

    /// The input with the tokens and IDs of `world`. That of an object which it lacks stays, so that the command fails.
    pub(super) fn translate(&self, input: &Input, world: &World) -> Input {
        let mut input = input.clone();
        match &mut input {
            _ if self.references.is_empty() => {}
            Input::Typed { text, .. } => *text = self.translate_text(text, world),
            Input::Put { content, .. } | Input::LocalFile { content: Ok(content), .. } => {
                let mut bytes = Vec::new();
                for chunk in content.utf8_chunks() {
                    bytes.extend(self.translate_text(chunk.valid(), world).bytes());
                    bytes.extend(chunk.invalid());
                }
                *content = bytes.into();
            }
            Input::Open { .. } | Input::Resize { .. } | Input::Interrupt { .. } | Input::LocalFile { .. } => {}
        }
        input
    }

    fn translate_text(&self, text: &str, world: &World) -> String {
        let mut translated = text.to_owned();
        for Reference { text, swarm, object } in &self.references {
            let state = world.env.lineages.get(*swarm).and_then(|lineage| lineage.latest());
            if let Some(mut own) = state.and_then(|state| object.text(state)) {
                // A packed folder states the lengths of its files, so they must not change.
                own.truncate(text.len().max(SHORT_ID));
                translated = replace_word(&translated, text, &own);
            }
        }
        translated
    }
}
