//! How long a container's server needs to open its ports.

use crate::engine::{Duration, Time};
use crate::swarm::daemon::Container;
use crate::swarm::daemon::engine::DataPhase;
use crate::swarm::daemon::image::{Contents, built_in};

/// The time of an unknown application. A framework often takes longer, and a server of a few lines less.
pub(crate) const GUESSED_TIME_TO_LISTEN: Duration = Duration::from_secs(2);

/// Whether the catalogue does not know the server of an image, whichever keys the user has set.
pub(crate) fn is_unknown_application(image: &str) -> bool {
    let catalogue = built_in::catalogue();
    // An official image without a server is a runtime for the user's code. The other entries describe an application.
    let is_described = catalogue.described(catalogue.name_of(image)).is_some_and(|entry| !entry.official);
    !is_described && catalogue.behaviour(image).guesses_ports && Contents::of(image).servers.is_empty()
}

impl Container {
    /// The time from the start of its server until it accepts connections.
    pub(crate) fn time_to_listen(&self) -> Duration {
        let guess = || self.has_guessed_start().then_some(GUESSED_TIME_TO_LISTEN);
        self.contents.server.listens_after.or_else(guess).unwrap_or_default()
    }

    /// Whether that time is a guess. A health check already keeps early requests away, and must not fail on a guess.
    pub(crate) fn has_guessed_start(&self) -> bool {
        // An image that is built or tagged in the lab has another name than the server in it.
        let has_known_server = !self.contents.is_declared && !self.contents.servers.is_empty();
        self.runtime.may_listen_late
            && self.program.own
            && self.health.is_none()
            && self.contents.server.listens_after.is_none()
            && !has_known_server
            && self.has_server_ports()
            && is_unknown_application(&self.image)
    }

    /// Whether its server has started, but has not yet opened the ports that [`Self::listens`] reports.
    pub(crate) fn is_warming_up(&self, now: Time) -> bool {
        // Every request asks, and only a young container is worth a look at the catalogue.
        let longest = self.contents.server.listens_after.unwrap_or(GUESSED_TIME_TO_LISTEN);
        let age = self.runtime.serving_since.or(self.started_at).map(|started| now - started);
        let is_early = age.is_some_and(|age| age < longest && age < self.time_to_listen());
        self.program.own && (is_early || self.runtime.data.as_ref().is_some_and(|data| data.phase != DataPhase::Open))
    }
}
