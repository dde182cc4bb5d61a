//! The images on one host. Catalogue images are stored by name only; images built in the lab include their data.

use super::without_digest;
use super::{Catalogue, Contents, ImageBehaviour, ImageNames, canonical, familiar, repository};
use crate::engine::Time;
use crate::i18n::t;
use crate::swarm::daemon::Engine;
use crate::swarm::daemon::registry::digest;
use crate::swarm::rules::Rules;
use std::sync::Arc;

/// Catalogue images were created a day before the simulation starts.
const CATALOGUE_CREATED: i64 = -86_400_000_000_000;

/// An image, independent of its names.
#[derive(Clone, Debug)]
pub(crate) struct Image {
    pub behaviour: Arc<ImageBehaviour>,
    /// Its `id` is always set.
    pub contents: Arc<Contents>,
    pub created: i64,
}

impl Image {
    pub(crate) fn from_catalogue(reference: &str, catalogue: &Catalogue, rules: Rules) -> Self {
        let contents =
            Contents { id: digest(reference), ..Arc::unwrap_or_clone(catalogue.contents_under(reference, rules)) };
        Self { behaviour: catalogue.behaviour(reference), contents: Arc::new(contents), created: CATALOGUE_CREATED }
    }

    pub(crate) fn id(&self) -> &str {
        &self.contents.id
    }
}

/// The digest in a reference, without `sha256:`.
pub(crate) fn pinned_id(reference: &str) -> Option<&str> {
    reference.split_once("@sha256:").map(|(_, id)| id)
}

/// The canonical form of a reference, including its digest.
pub(crate) fn full_name(reference: &str) -> String {
    canonical(reference) + &reference[without_digest(reference).len()..]
}

impl Engine {
    /// Whether a reference names an image on this host. An image that was pulled by digest does not answer to its tag.
    pub fn has_image(&self, reference: &str) -> bool {
        if self.custom_image(reference).is_some() {
            return true;
        }
        self.catalogue_names(reference).is_some_and(|names| names.tagged || reference.contains('@'))
    }

    /// Whether the host has what a reference names, under that name or by its digest.
    pub(crate) fn has_content(&self, reference: &str) -> bool {
        self.custom_image(reference).is_some() || self.catalogue_names(reference).is_some()
    }

    /// Like [`Self::has_image`], for a task or a build. Before model 1.12, they took a digest for its tag.
    pub(crate) fn can_use_image(&self, reference: &str) -> bool {
        if self.rules.pulls_follow_docker { self.has_image(reference) } else { self.has_content(reference) }
    }

    /// The forms under which the host has the catalogue's image of this name.
    fn catalogue_names(&self, reference: &str) -> Option<ImageNames> {
        if self.images.is_empty() {
            return None;
        }
        let name = canonical(reference);
        if self.custom_images.keys().any(|stored| without_digest(stored) == name) {
            return None;
        }
        self.images.get(&name).copied()
    }

    /// The locally built, committed or tagged image that a reference resolves to.
    pub(crate) fn custom_image(&self, reference: &str) -> Option<&Image> {
        if self.custom_images.is_empty() {
            return None;
        }
        let name = canonical(reference);
        let Some(id) = pinned_id(reference) else { return self.custom_images.get(&name) };
        let mut images = self.custom_images.iter();
        images
            .find(|(stored_name, image)| image.id() == id && repository(stored_name) == repository(&name))
            .map(|(_, image)| image)
    }

    pub(crate) fn image(&self, reference: &str, catalogue: &Catalogue) -> Image {
        self.custom_image(reference).cloned().unwrap_or_else(|| Image::from_catalogue(reference, catalogue, self.rules))
    }

    pub(crate) fn image_id(&self, reference: &str) -> String {
        self.custom_image(reference).map_or_else(|| digest(reference), |image| image.id().to_owned())
    }

    /// The behaviour and contents for a new container, whose stack file or command line exposes the ports `exposed`.
    pub(crate) fn resolve_image(
        &mut self,
        reference: &str,
        exposed: &[u16],
        catalogue: &Catalogue,
    ) -> (Arc<ImageBehaviour>, Arc<Contents>) {
        let (behaviour, mut contents) = match self.custom_image(reference) {
            None => (catalogue.behaviour(reference), catalogue.contents_under(reference, self.rules)),
            // A scenario or the `image` command may describe an image that is built later, or was built before.
            Some(image) => match catalogue.described(reference).filter(|entry| !entry.official) {
                Some(entry) => (Arc::new(super::schema::overlay(&image.behaviour, entry)), image.contents.clone()),
                None => (image.behaviour.clone(), image.contents.clone()),
            },
        };
        if let Some(profile) = catalogue.cpu_profile(reference).filter(|profile| **profile != contents.server.cpu) {
            Arc::make_mut(&mut contents).server.cpu = profile.clone();
        }
        if let Some([written, _]) = catalogue.described_contents(reference)
            && self.rules.image_facts_apply
            && written.server.listens_after > contents.server.listens_after
        {
            Arc::make_mut(&mut contents).server.listens_after = written.server.listens_after;
        }
        if catalogue.has_stated_stop(reference) {
            Arc::make_mut(&mut contents).has_stated_stop = true;
        }
        let stated_ports = catalogue.stated_ports(reference, &behaviour, &contents, exposed);
        if self.rules.image_facts_apply && stated_ports != contents.stated_ports {
            Arc::make_mut(&mut contents).stated_ports = stated_ports;
        }
        if contents.stated_ports.is_some() && behaviour.guesses_ports {
            self.assumptions.push(t!(images_exposed_ports));
        }
        let names = [reference, catalogue.name_of(reference)];
        let unknown = contents.name.is_empty() && !contents.built && *behaviour == ImageBehaviour::default();
        if unknown && names.iter().all(|name| catalogue.described(name).is_none()) {
            let image = repository(familiar(reference));
            self.assumptions.push(match contents.stated_ports {
                Some(_) => t!(images_unknown_exposed, image),
                None => t!(images_unknown, image),
            });
        }
        (behaviour, contents)
    }

    /// Points a name at an image, or with `None` at the catalogue's image of that name.
    pub(crate) fn store_image(&mut self, reference: &str, image: Option<Image>, wall: Time) {
        self.image_times.insert(canonical(reference), wall);
        self.keep_image(canonical(reference), ImageNames::of(reference));
        match image {
            Some(image) => self.custom_images.insert(full_name(reference), image),
            None if self.custom_images.is_empty() => None,
            None => self.custom_images.remove(&full_name(reference)),
        };
    }

    /// Stores an untagged image, which is reachable only by its ID and is not listed.
    pub(crate) fn store_untagged(&mut self, image: Image) {
        self.custom_images.insert(full_name(&format!("<none>@sha256:{}", image.id())), image);
    }

    /// The images that have no name, by their keys in the store.
    pub(crate) fn dangling_images(&self) -> impl Iterator<Item = (&String, &Image)> {
        self.custom_images.iter().filter(|(name, _)| name.contains("<none>"))
    }

    /// When a full name was stored on this host, in nanoseconds of its wall clock.
    pub(crate) fn stored_at(&self, name: &str) -> i64 {
        let created = || self.custom_images.get(name).map_or(CATALOGUE_CREATED, |image| image.created);
        let stored = self.image_times.get(without_digest(name));
        stored.map_or_else(created, |time| time.nanos())
    }

    /// The full names of the custom images that were pulled as `name@digest`.
    fn pinned_names(&self, name: &str) -> Vec<String> {
        self.custom_images
            .keys()
            .filter(|stored_name| *stored_name != name && without_digest(stored_name) == name)
            .cloned()
            .collect()
    }

    /// Every full name on this host.
    pub(crate) fn image_names(&self) -> Vec<String> {
        let mut all = Vec::new();
        for (name, names) in &self.images {
            let pinned = self.pinned_names(name);
            all.extend(names.tagged.then(|| name.clone()));
            all.extend((names.pinned && pinned.is_empty()).then(|| format!("{name}@sha256:{}", digest(name))));
            all.extend(pinned);
        }
        all
    }

    /// Removes a full name.
    pub(crate) fn untag(&mut self, full_name: &str) {
        self.custom_images.remove(full_name);
        let name = without_digest(full_name);
        let mut remaining = self.images.remove(name).unwrap_or_default().without(ImageNames::of(full_name));
        remaining.pinned |= !self.pinned_names(name).is_empty();
        if remaining != ImageNames::default() {
            self.images.insert(name.to_owned(), remaining);
        }
    }
}
