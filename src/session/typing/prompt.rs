//! The text of the prompt and the welcome message. Front ends add the colours.

use crate::engine::Time;
use crate::i18n::{Locale, t};
use crate::net::HostId;
use crate::observe::{View, WorldView};
use crate::session::{TerminalId, Timeline};
use crate::swarm::world::{DaemonState, Host, World};
use std::fmt;

/// The prompt of a terminal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Prompt {
    /// The host on which commands run.
    pub host: String,
    /// Virtual time, in whole seconds.
    pub at: String,
    /// Whether a past state is being viewed.
    pub past: bool,
}

impl Timeline {
    /// A terminal's prompt at the viewed time.
    pub fn prompt(&self, id: TerminalId) -> Prompt {
        let (session, host) = self.looked_at(id);
        let prompt = Prompt::of(session.world(), host);
        match self.excerpt_name() {
            Some(name) => Prompt { at: format!("{} ({name})", prompt.at), ..prompt },
            None => Prompt { past: self.is_past() && !self.looks_live, ..prompt },
        }
    }

    /// The prompt at which the user types. It also says if its host is powered off.
    pub(crate) fn prompt_text(&self, id: TerminalId) -> String {
        let (session, host) = self.looked_at(id);
        let prompt = self.prompt(id);
        format!("{} {}", prompt.host, prompt.rest_on(session.world().host(host)))
    }
}

impl Prompt {
    /// The prompt for a host at the world's current time.
    pub(in crate::session) fn of(world: &World, host: HostId) -> Self {
        Self::at(world, host, world.now())
    }

    /// The prompt that a host showed at a time.
    pub(crate) fn at(world: &World, host: HostId, time: Time) -> Self {
        Self { host: world.env.name(host).to_string(), at: seconds(time), past: false }
    }

    /// Like [`Self::rest`], after a mark if the host is powered off.
    pub(crate) fn rest_on(&self, host: &Host) -> String {
        format!("{}{}", if host.daemon == DaemonState::Off { "(off) " } else { "" }, self.rest())
    }

    /// The part of the prompt after the host name.
    pub fn rest(&self) -> String {
        format!("{}{}$ ", self.at, if self.past { " (past)" } else { "" })
    }
}

impl fmt::Display for Prompt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.host, self.rest())
    }
}

fn seconds(at: Time) -> String {
    let text = at.to_string();
    text.split('.').next().unwrap_or(&text).to_owned() + "s"
}

/// The welcome message: three short lines that describe the lab and suggest a first command.
pub fn localized_greeting(world: &World, locale: Locale) -> String {
    let hosts = world.hosts();
    let (first, last) = (&hosts[0].name, &hosts[hosts.len() - 1].name);
    let names = if hosts.len() == 1 { first.to_string().into() } else { t!(greeting_range, first, last) };
    let managers = WorldView(world).hosts().iter().filter(|host| host.manager).count();
    let (lab, command) = match managers {
        0 => (t!(greeting_hosts, hosts = hosts.len(), names), "docker swarm init"),
        _ => (
            t!(greeting_swarm, workers = hosts.len() - managers, managers, names),
            "docker service create --name web --replicas 5 \\\n    -p 8080:80 nginx",
        ),
    };
    t!(greeting_text, lab, command).line().render(locale)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::Duration;
    use crate::session::{EnterOutcome, Session};
    use crate::swarm::world::WorldConfig;

    #[test]
    fn prompt_shows_host_and_time() {
        let mut timeline = Timeline::new(Session::new(&WorldConfig::swarm(1, 1, 1)));
        let id = timeline.open(HostId(0), None);
        assert_eq!(timeline.prompt(id).to_string(), "m1 0s$ ");
        assert!(matches!(timeline.enter(id, "on w1; wait 65s"), Ok(EnterOutcome::Begun)));
        timeline.run_terminal(id, Time::ZERO + Duration::from_minutes(2));
        assert_eq!(timeline.prompt(id).to_string(), "w1 1m05s$ ");
        assert!(matches!(timeline.enter(id, "seek 30s"), Ok(EnterOutcome::Output(_))));
        assert_eq!(timeline.prompt(id).to_string(), "w1 30s (past)$ ");
    }

    #[test]
    fn greeting_suggests_a_first_command() {
        let swarm = localized_greeting(Session::new(&WorldConfig::swarm(0, 3, 3)).world(), Locale::ENGLISH);
        assert_eq!(
            swarm,
            "A swarm: 3 managers, 3 workers (m1 to w3). Try:\n  docker service create --name web --replicas 5 \\\n    \
             -p 8080:80 nginx\nTab completes, `help` lists commands, Ctrl-D exits.\n"
        );
        let bare = localized_greeting(Session::new(&WorldConfig::machines(0, 1)).world(), Locale::ENGLISH);
        assert!(bare.starts_with("1 host (h1), no swarm yet. Try:\n  docker swarm init\n"), "{bare}");
        assert!(swarm.lines().all(|line| line.chars().count() <= 60));
    }
}
