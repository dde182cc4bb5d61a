//! Carries an [`ApiCall`] through `docker::Effect` and `world::event::Event`, which can hold only a [`Request`].
//!
//! A distribution operation becomes JSON in [`Request::ImagePull`], behind a prefix that no image reference can have. The
//! encoding is part of a run's fingerprint.

use crate::swarm::api::Request;
use crate::swarm::api::distribution::ApiCall;

const PREFIX: char = '\0';

impl<'a> ApiCall<'a> {
    pub(crate) fn encode(&self) -> Request {
        match self {
            Self::Engine(request) => Request::clone(request),
            Self::Distribution(operation) => {
                let json = serde_json::to_string(operation).expect("strings are always JSON");
                Request::ImagePull(format!("{PREFIX}{json}"))
            }
        }
    }

    pub(crate) fn decode(request: &'a Request) -> Self {
        let Request::ImagePull(text) = request else { return Self::Engine(request) };
        let operation = text.strip_prefix(PREFIX).and_then(|json| serde_json::from_str(json).ok());
        operation.map_or(Self::Engine(request), Self::Distribution)
    }
}
