//! Lab commands that stand for several plain ones: `link` for many links, `ok`, and `heal all`. Also plain `heal`.
//!
//! Each fault that they inject is traced with the `text` that was typed, so that reports and `why` quote that once.

use crate::engine::Duration;
use crate::i18n::{Text, t};
use crate::net::{HostId, LinkSpec, Net};
use crate::observe::faults::{self, LinkSet, MAX_LINKS};
use crate::session::shell::verb::{LinkChange, LinkSettings, LinkState, parse_command};
use crate::session::{Session, TerminalId};
use crate::swarm::world::Fault;

impl Session {
    /// Changes all links of one host, or those between groups.
    pub(super) fn change_links(
        &mut self,
        id: TerminalId,
        groups: &[Vec<String>],
        change: LinkChange,
        text: &str,
    ) -> Result<Option<Text>, Text> {
        let links = match groups {
            [only] => LinkSet::OfHost(self.host(&only[0])?),
            _ => LinkSet::Between(groups.iter().map(|group| self.hosts(group)).collect::<Result<_, _>>()?),
        };
        let pairs = match (&groups.concat()[..], change) {
            // A single link keeps the order of its ends.
            ([one, other], LinkChange::Settings(_) | LinkChange::State(_)) => {
                vec![(self.host(one)?, self.host(other)?)]
            }
            _ => links.pairs(self.world.hosts().len()),
        };
        if pairs.is_empty() {
            return Err(t!(verb_no_links));
        }
        let net = &self.world.env.net;
        let faults = match change {
            LinkChange::Restore => return self.restore_links(id, &pairs, text),
            _ if pairs.len() > MAX_LINKS => {
                return Err(t!(verb_too_many_links, count = pairs.len(), limit = MAX_LINKS));
            }
            LinkChange::Settings(settings) => pairs.iter().map(|&(a, b)| with_settings(settings, a, b, net)).collect(),
            LinkChange::State(state) => pairs.iter().map(|&(a, b)| with_state(state, a, b)).collect(),
        };
        self.inject_links(id, faults, text);
        Ok(None)
    }

    fn inject_links(&mut self, id: TerminalId, mut faults: Vec<Fault>, text: &str) {
        faults.retain(|fault| !self.omits_fault(id, fault));
        if !faults.is_empty() {
            self.world.inject_links(faults, self.terminals[id].host, text);
            self.note_write(id);
        }
    }

    /// Brings links up, and gives them the cluster's own settings.
    fn restore_links(&mut self, id: TerminalId, pairs: &[(HostId, HostId)], text: &str) -> Result<Option<Text>, Text> {
        let env = &self.world.env;
        let spec = env.net.default_link();
        let mut repairs = Vec::new();
        for &(a, b) in pairs {
            if env.net.is_cut(a, b) || env.net.is_cut(b, a) || env.flaps.includes(a, b) {
                repairs.push(Fault::LinkDown { a, b, down: false });
            }
        }
        if repairs.len() > MAX_LINKS {
            return Err(t!(verb_too_many_links, count = repairs.len(), limit = MAX_LINKS));
        }
        for &(a, b) in pairs.iter().filter(|(a, b)| env.net.link(*a, *b) != spec) {
            repairs.push(Fault::Link { a, b, spec });
        }
        if repairs.is_empty() {
            return Ok(Some(t!(verb_links_are_ok).line()));
        }
        self.inject_links(id, repairs, text);
        Ok(None)
    }

    /// Ends a clock's drift, and moves it to the true time.
    pub(super) fn restore_clock(&mut self, id: TerminalId, name: &str, text: &str) -> Result<Option<Text>, Text> {
        let host = self.host(name)?;
        if self.world.host(host).clock.drift() != 0 {
            self.inject(id, Fault::ClockDrift { host, drift: 0 }, text)?;
        }
        let by = -self.world.host(host).clock_ahead(self.world.now());
        if by != Duration::ZERO {
            self.inject(id, Fault::ClockJump { host, by }, text)?;
        }
        Ok(None)
    }

    /// Says so if a partition will not have exactly these groups as its sides.
    pub(super) fn announce_other_sides(&mut self, id: TerminalId, groups: &[Vec<HostId>]) {
        let net = &self.world.env.net;
        let is_split = groups.iter().any(|group| group.iter().any(|host| net.is_cut(group[0], *host)));
        if is_split {
            self.terminals[id].announce(t!(verb_cuts_remain));
        } else if groups.concat().len() < net.len() {
            self.terminals[id].announce(t!(verb_hosts_unlisted));
        }
    }

    /// Restores the cut links of these hosts, or of all, and names their faults that remain.
    pub(super) fn heal(&mut self, id: TerminalId, names: &[String], text: &str) -> Result<Option<Text>, Text> {
        let hosts = self.hosts(names)?;
        let cuts = self.world.env.net.cuts();
        let is_cut = cuts.iter().any(|(from, to)| hosts.is_empty() || hosts.contains(from) || hosts.contains(to));
        let fault = if is_cut && hosts.is_empty() { Fault::Heal } else { Fault::HealHosts(hosts.clone()) };
        self.inject(id, fault, text)?;
        let mut lines = Vec::new();
        let mut remaining = faults::in_force(&self.world);
        remaining.retain(|fault| hosts.is_empty() || hosts.iter().any(|host| fault.hosts.contains(host)));
        if !is_cut && !names.is_empty() {
            lines.push(t!(verb_nothing_to_heal_for, hosts = names.join(", ")));
        } else if !is_cut && remaining.is_empty() {
            lines.push(t!(verb_nothing_to_heal));
        } else if !is_cut {
            lines.push(t!(verb_nothing_is_cut));
        }
        if remaining.is_empty() {
            return Ok(lines.pop().map(Text::line));
        }
        lines.push(t!(verb_faults_remain, all = faults::has_heal_all(&self.world)));
        lines.push(faults::listing(&remaining));
        Ok(Some(Text::lines(lines)))
    }

    /// Runs the repair of every fault in force. The log gets those commands instead of this one, so a lesson judges them.
    pub(super) fn heal_all(&mut self, id: TerminalId, text: &str) -> Result<Option<Text>, Text> {
        if !faults::has_heal_all(&self.world) {
            return self.heal(id, &["all".into()], text);
        }
        let mut repairs = Vec::from_iter(faults::in_force(&self.world).into_iter().map(|fault| fault.repair));
        repairs.dedup();
        if repairs.is_empty() {
            return Ok(Some(t!(verb_no_faults).line()));
        }
        for (index, repair) in repairs.iter().enumerate() {
            if index > 0 {
                self.terminals[id].status = 0;
                self.log_completion(id);
            }
            self.log_start(id, repair.split(' ').map(str::to_owned).collect());
            self.run_lab_command(id, &parse_command(repair).map_err(|error| error.summary())?, text)?;
        }
        let commands = repairs.iter().map(|repair| Text::from(format!("  {repair}")));
        Ok(Some(Text::lines(std::iter::once(t!(verb_ran_repairs)).chain(commands))))
    }
}

fn with_settings(settings: LinkSettings, a: HostId, b: HostId, net: &Net) -> Fault {
    let old = net.link(a, b);
    let spec = LinkSpec {
        latency: settings.latency.unwrap_or(old.latency),
        jitter: settings.jitter.unwrap_or(old.jitter),
        loss_per_million: settings.loss.map_or(old.loss_per_million, |share| share.0),
        duplicate_per_million: settings.duplicate.map_or(old.duplicate_per_million, |share| share.0),
        mtu: settings.mtu.unwrap_or(old.mtu),
    };
    Fault::Link { a, b, spec }
}

fn with_state(state: LinkState, a: HostId, b: HostId) -> Fault {
    match state {
        LinkState::Up => Fault::LinkDown { a, b, down: false },
        LinkState::Down => Fault::LinkDown { a, b, down: true },
        LinkState::Flaps(every) => Fault::LinkFlaps { a, b, every },
    }
}
