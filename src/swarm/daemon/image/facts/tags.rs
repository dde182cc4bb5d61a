//! Which repositories and tags exist, given their spelling and the images that the user builds in the lab.

use super::{Fact, Source};
use crate::swarm::daemon::image::{Catalogue, built_in, canonical, familiar, repository, tag};
use crate::swarm::daemon::official;
use crate::swarm::daemon::registry::Registry;

/// Many ordinary words are one letter away from a name of at most this length.
const SHORT_NAME: usize = 4;

/// The well-known repository of which an unknown name is a near miss.
pub(crate) fn intended_repository(reference: &str, catalogue: &Catalogue) -> Option<&'static str> {
    let name = repository(familiar(reference));
    if catalogue.described(reference).is_some() || catalogue.has_repository(name) || official::exists(name) {
        return None;
    }
    if let Some(image) = built_in::repositories().values().find(|image| image.record.product.as_deref() == Some(name)) {
        return Some(&image.name);
    }
    let known = built_in::catalogue().entries().filter(|(_, image)| image.official);
    known.map(|(known, _)| repository(known)).find(|known| is_typo(name, known))
}

/// Whether one slip of the fingers turns `known` into `name`. `redis2` and `xmongo` are taken to be meant.
fn is_typo(name: &str, known: &str) -> bool {
    if name.len().abs_diff(known.len()) > 1 || strsim::osa_distance(name, known) != 1 {
        return false;
    }
    match strsim::hamming(name, known) {
        // Two neighbouring letters are swapped.
        Ok(2) => true,
        // Editions differ in one letter, as portainer-ee and portainer-ce do.
        Ok(_) if known.contains('/') => false,
        _ => {
            known.len() > SHORT_NAME
                && name.bytes().next() == known.bytes().next()
                && !name.ends_with(|c: char| c.is_ascii_digit())
        }
    }
}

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

    /// Like [`intended_repository`], unless the user builds images of this name.
    pub(crate) fn misspelt(&self, reference: &str, catalogue: &Catalogue) -> Option<&'static str> {
        let intended = intended_repository(reference, catalogue)?;
        self.built_tags(reference).is_empty().then_some(intended)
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
