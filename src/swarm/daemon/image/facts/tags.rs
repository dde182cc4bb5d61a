//! Which tags a repository has, once the user builds its images in the lab.

use super::{Fact, Source};
use crate::swarm::daemon::image::{Catalogue, canonical, familiar, repository, tag};
use crate::swarm::daemon::official;
use crate::swarm::daemon::registry::Registry;

/// Whether a name has neither a registry nor a namespace, and is not that of an official or a declared image.
pub(crate) fn has_no_registry(reference: &str, catalogue: &Catalogue) -> bool {
    let name = repository(familiar(reference));
    !name.contains('/') && !official::exists(name) && catalogue.described(reference).is_none()
}

impl Registry {
    /// Records that the user makes the images of a repository. `pulled` are the canonical names that hosts have
    /// already pulled, which go on existing.
    pub(crate) fn claim_repository<'a>(&mut self, reference: &str, pulled: impl Iterator<Item = &'a String>) {
        if !self.is_local_name(reference) || official::exists(repository(familiar(reference))) {
            return;
        }
        let name = canonical(reference);
        let own = repository(&name);
        let earlier = pulled.filter(|other| repository(other) == own).cloned().collect();
        self.distribution_mut().own_repositories.entry(own.to_owned()).or_insert(earlier);
    }

    /// Whether a tag exists only if it is pushed in the lab. Otherwise the image's behaviour decides.
    pub(crate) fn needs_push(&self, reference: &str, catalogue: &Catalogue) -> Fact<bool> {
        if self.is_local_name(reference) {
            return Source::Build.states(true);
        }
        if let Some(entry) = catalogue.described(reference) {
            let source = if entry.official { Source::Catalogue } else { Source::Declaration };
            return source.states(false);
        }
        let name = canonical(reference);
        match self.distribution.own_repositories.get(repository(&name)) {
            Some(earlier) if !earlier.contains(&name) => Source::Build.states(true),
            _ => Source::Guess.states(false),
        }
    }

    /// Whether the user has built other tags of a repository, but not this one.
    pub(crate) fn was_never_built(&self, reference: &str, catalogue: &Catalogue) -> bool {
        !self.is_local_name(reference) && self.needs_push(reference, catalogue).value
    }

    /// The tags that were built in the repository of a reference.
    pub(crate) fn built_tags(&self, reference: &str) -> Vec<&str> {
        let name = canonical(reference);
        let names = self.distribution.local_names.iter();
        names.filter(|other| repository(other) == repository(&name)).map(|other| tag(other)).collect()
    }
}
