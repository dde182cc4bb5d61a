//! The database that an application of the catalogue needs, and the password that a server asks its clients for.

use super::{Container, Engine};
use crate::i18n::t;
use crate::swarm::daemon::image::facts::data::Settings;
use crate::swarm::daemon::image::record::{DatabaseVariable, Record, scheme_and_address};
use crate::swarm::daemon::image::{familiar, without_digest};
use crate::swarm::object::ContainerId;
use std::sync::Arc;

impl DatabaseVariable {
    /// The value of the variable, if this entry applies.
    fn value<'a>(&self, settings: &'a Settings) -> Option<&'a str> {
        if self.when.as_ref().is_some_and(|assignment| !settings.env.contains(assignment)) {
            return None;
        }
        settings.get(&format!("${}", self.variable))
    }

    /// The host and the port of an address. `None` for a socket, or if the port is unknown.
    fn endpoint<'a>(&self, address: &'a str, settings: &Settings) -> Option<(&'a str, u16)> {
        let address = scheme_and_address(address).map_or(address, |(_, address)| address);
        if address.contains(['/', ',']) {
            return None;
        }
        match address.split_once(':').or_else(|| Some((address, settings.get(self.port_setting.as_ref()?)?))) {
            Some((host, port)) => Some((host, port.parse().ok()?)),
            None => Some((address, self.port?)),
        }
    }
}

impl Container {
    /// Whether a host name may stand for a machine that the lab does not have.
    pub(crate) fn may_be_external(&self, host: &str) -> bool {
        (host.contains('.') && !host.starts_with("tasks.") && !host.starts_with("127."))
            || self.extra_hosts().iter().any(|(name, _)| name.eq_ignore_ascii_case(host))
            || !self.dns().search.is_empty()
    }
}

impl Engine {
    /// Makes a starting server ask for its password, and call its database for each request. The user's own `calls` take
    /// precedence.
    pub(super) fn configure_connections(&mut self, id: ContainerId, server: &'static Record, settings: &Settings) {
        let Some(container) = self.containers.get_mut(&id) else { return };
        container.runtime.password = settings.get("--requirepass").map(Arc::from);
        if server.database.is_empty() {
            return;
        }
        let image = familiar(without_digest(&container.image));
        let chosen = server.database.iter().find_map(|it| Some((it, it.value(settings)?)));
        let endpoint = chosen.and_then(|(database, address)| database.endpoint(address, settings));
        let (Some((database, _)), Some((host, port))) = (chosen, endpoint) else {
            return self.assumptions.push(t!(images_database_unknown, image));
        };
        if container.may_be_external(host) {
            return self.assumptions.push(t!(images_database_outside, image, variable = database.variable));
        }
        let calls = vec![Arc::from(format!("tcp://{host}:{port}"))];
        // A container that restarts has the call already.
        if container.behaviour.calls.is_empty() || container.behaviour.calls == calls {
            Arc::make_mut(&mut container.behaviour).calls = calls;
            container.runtime.database = Some(database);
            self.assumptions.push(t!(images_login_assumed, image));
        }
    }
}
