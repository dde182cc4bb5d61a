//! Whether the user's code handles its stop signal is a guess, and no drill may fail on that alone. A run that stops such
//! code is therefore repeated with the opposite guess, and only the findings of both count.

use super::measure::Measurement;
use crate::i18n::{Text, id};
use crate::swarm::daemon::image::{familiar, repository, tag};
use crate::swarm::world::World;
use std::collections::BTreeSet;

/// The result of a run if the code in `images` handles its stop signal.
#[derive(Debug)]
pub(super) struct WithHandlers {
    pub images: BTreeSet<String>,
    pub measurement: Measurement,
}

/// The images about whose code a run has made that guess.
pub(super) fn guessed_images(world: &World) -> BTreeSet<String> {
    let mut images = BTreeSet::new();
    for assumption in world.env.assumptions.iter() {
        if let Text::Message(id::images_no_signal_handler, arguments) = assumption {
            let names = arguments.iter().map(|(_, image)| image.to_string());
            images.extend(names.map(|name| format!("{}:{}", repository(familiar(&name)), tag(&name))));
        }
    }
    images
}
