//! The menus of the diagram and the views. Every entry is a command for the prompt, so the recording is the same as if it were typed.

mod docker;

use super::DiagramSubject;
use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::observe::diagram::Inventory;
use crate::observe::faults::{self, ActiveFault, FaultKind};
use crate::observe::look::quality_text;
use crate::swarm::daemon::image::without_digest;
use crate::swarm::object::Task;
use crate::swarm::world::{DaemonState, Host, HostSpec, World};
use crate::tui::view::{ViewContext, election_summary};
use EntryKind::{Explain, Fault, Manage, Repair};
use serde::Serialize;
use std::collections::BTreeSet;

/// Maximum number of findings that are listed for one swarm.
const MAX_FINDINGS: usize = 4;

#[derive(Default, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct Menu {
    pub title: String,
    details: Vec<String>,
    /// Explanations first, then Docker's operations, then repairs, then faults.
    pub entries: Vec<Entry>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct Entry {
    pub kind: EntryKind,
    pub text: String,
    pub command: String,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub(crate) enum EntryKind {
    Explain,
    Manage,
    Repair,
    Fault,
}

struct Builder<'a> {
    cx: &'a ViewContext<'a>,
    world: &'a World,
    /// The host of the prompt.
    prompt: HostId,
    menu: Menu,
}

/// The menu of a subject. It is empty if the subject no longer exists.
pub(super) fn of(cx: &ViewContext<'_>, subject: &DiagramSubject, prompt: HostId, hides_cause: bool) -> Menu {
    let world = cx.world;
    let mut builder = Builder { cx, world, prompt, menu: Menu::default() };
    let host = |name: &str| world.host_named(name).map(|id| world.host(id));
    match subject {
        DiagramSubject::Host(name) => host(name).into_iter().for_each(|host| builder.host(host)),
        DiagramSubject::Task(id) => builder.task(id),
        DiagramSubject::Service(name) => builder.service(name),
        DiagramSubject::Link(a, b) => host(a).zip(host(b)).into_iter().for_each(|(a, b)| builder.link(a, b)),
        DiagramSubject::Quorum => builder.quorum(),
        DiagramSubject::Network => builder.network(),
        DiagramSubject::Requests => builder.requests(),
        DiagramSubject::Assessment => builder.assessment(hides_cause),
    }
    // In a challenge, the student has to find these commands.
    if !hides_cause {
        builder.docker_commands(subject);
        builder.new_host(subject);
    }
    builder.menu.entries.sort_by_key(|entry| entry.kind);
    builder.menu
}

impl<'a> Builder<'a> {
    fn add(&mut self, kind: EntryKind, text: &Text, command: String) {
        self.menu.entries.push(Entry { kind, text: self.cx.words.render(text), command });
    }

    fn detail(&mut self, text: &Text) {
        self.menu.details.push(self.cx.words.render(text));
    }

    fn why(&mut self, subject: &str) {
        self.add(Explain, &t!(diagram_why), format!("why {subject}"));
    }

    fn repair(&mut self, fault: &ActiveFault) {
        let label = match fault.kind {
            FaultKind::Flap => t!(diagram_stop_flapping),
            FaultKind::Cut | FaultKind::Partition | FaultKind::Interface => t!(diagram_link_up),
            FaultKind::Link => t!(diagram_link_reset),
            FaultKind::Port => t!(diagram_unblock),
            FaultKind::Disk => t!(diagram_repair_disk),
            FaultKind::Clock => t!(diagram_repair_clock),
            FaultKind::Registry => t!(diagram_repair_registry),
            FaultKind::Pause => t!(ui_fault_resume),
            FaultKind::Daemon => t!(diagram_start_daemon),
            FaultKind::Power => t!(ui_fault_boot),
        };
        if self.menu.entries.iter().all(|entry| entry.command != fault.repair) {
            self.add(Repair, &label, fault.repair.clone());
        }
    }

    fn host(&mut self, host: &Host) {
        let (name, net) = (&host.name, &self.world.env.net);
        self.menu.title = name.to_string();
        self.why(name);
        let mut faults = faults::in_force(self.world);
        faults.retain(|fault| fault.hosts.contains(&host.id));
        // Cuts and ports have one entry each, however many there are.
        for fault in faults.iter().rev().filter(|fault| !fault.kind.is_cut() && fault.kind != FaultKind::Port) {
            self.repair(fault);
        }
        let others: Vec<&Host> =
            self.world.hosts().iter().map(|other| &**other).filter(|other| other.id != host.id).collect();
        let is_cut = |other: &&Host| net.is_cut(host.id, other.id) || net.is_cut(other.id, host.id);
        if others.iter().any(is_cut) {
            self.add(Repair, &t!(diagram_heal_host), format!("heal {name}"));
        }
        let is_blocked = faults.iter().any(|fault| fault.kind == FaultKind::Port);
        if is_blocked {
            self.add(Repair, &t!(diagram_unblock), format!("unblock {name}"));
        }
        if host.daemon == DaemonState::Off {
            return;
        }
        self.add(Fault, &t!(ui_fault_kill), format!("kill {name}"));
        if host.daemon == DaemonState::Running && !host.is_paused() {
            self.add(Fault, &t!(ui_fault_stop), format!("stop {name}"));
            self.add(Fault, &t!(ui_fault_kill_daemon), format!("kill {name} daemon"));
            self.add(Fault, &t!(ui_fault_pause), format!("pause {name}"));
        }
        if !others.iter().all(is_cut) {
            let rest: Vec<&str> = others.iter().map(|other| &*other.name).collect();
            self.add(Fault, &t!(diagram_isolate), format!("partition {name} | {}", rest.join(" ")));
            self.add(Fault, &t!(diagram_bad_connection), format!("link {name} loss=30%"));
        }
        if !is_blocked && host.manager.is_some() {
            self.add(Fault, &t!(ui_fault_block), format!("block {name} {}", self.world.env.swarm_port(host.id)));
        }
        if !is_blocked && host.disk.node.is_some() {
            self.add(Fault, &t!(diagram_block_overlay), format!("block {name} 4789"));
        }
        if !faults.iter().any(|fault| fault.kind == FaultKind::Disk) {
            self.add(Fault, &t!(ui_fault_disk_full), format!("disk {name} full"));
            self.add(Fault, &t!(ui_fault_disk_slow), format!("disk {name} slow=200ms"));
        }
        self.add(Fault, &t!(ui_fault_clock), format!("clock {name} +30s"));
    }

    /// Offers another worker, which has the size of the host whose menu it is.
    fn new_host(&mut self, subject: &DiagramSubject) {
        let model = match subject {
            _ if !self.cx.timeline.present().may_add_hosts() => return,
            DiagramSubject::Network => None,
            DiagramSubject::Host(name) => match self.world.host_named(name) {
                Some(host) => Some(&self.world.host(host).description),
                None => return,
            },
            _ => return,
        };
        let prefix = if self.world.swarms().is_empty() { "h" } else { "w" };
        let taken = BTreeSet::from_iter(self.world.hosts().iter().map(|host| &*host.name));
        let mut names = (1..).map(|number| format!("{prefix}{number}"));
        let name = names.find(|name| !taken.contains(name.as_str())).unwrap_or_default();
        let usual = HostSpec::new(&name, None);
        let mut command = format!("host add {name}");
        if let Some(model) = model {
            if model.nano_cpus != usual.nano_cpus {
                command += &format!(" cpus={}", model.nano_cpus as f64 / 1e9);
            }
            if model.memory_bytes != usual.memory_bytes {
                command += &format!(" memory={}m", model.memory_bytes >> 20);
            }
        }
        self.add(Manage, &t!(diagram_add_host), command);
    }

    fn task(&mut self, id: &str) {
        let has_id = |task: &Task| task.id.text() == id;
        let found = self.world.running_containers().find(|(_, container)| match container.task() {
            Some(task) => has_id(task),
            None => container.id.text() == id,
        });
        let assessments = self.cx.assessments();
        let inventory = Inventory::of(self.world, self.cx.diagram_options(&assessments));
        let mut states = inventory.swarms.iter().filter_map(|swarm| swarm.reported);
        let state = states.find(|state| state.tasks.values().any(|task| has_id(task)));
        let reported = state.and_then(|state| state.tasks.values().find(|task| has_id(task)));
        let Some(task) = reported.or_else(|| found?.1.task()) else {
            if let Some((_, container)) = found {
                self.menu.title = container.name.to_string();
                self.detail(&t!(diagram_image, image = without_digest(&container.image)));
                self.why(&container.name);
                self.add(Fault, &t!(diagram_crash_container), format!("crash {} exit 1", container.name));
            }
            return;
        };
        let name = task.name();
        self.menu.title.clone_from(&name);
        self.detail(&t!(diagram_image, image = without_digest(&task.spec.image)));
        if let Some(task) = reported {
            self.detail(&t!(
                diagram_task_reported,
                state = task.status.state.as_str(),
                desired = task.desired.as_str()
            ));
            self.menu.details.extend(task.status.err.as_deref().map(str::to_owned));
        }
        self.detail(&match found {
            Some((host, _)) => t!(diagram_container_runs, host = host.name),
            None => t!(diagram_container_absent),
        });
        // A name means the newest task of a slot.
        let is_newer = |other: &Task| other.key > task.key && other.name() == name;
        let is_replaced = state.is_some_and(|state| state.tasks.values().any(|other| is_newer(other)));
        let has_twin = self
            .world
            .running_containers()
            .filter_map(|(_, container)| container.task())
            .any(|other| other.key != task.key && other.name() == name);
        let reference = if is_replaced || has_twin { id } else { &name };
        self.why(reference);
        if let Some((_, container)) = found {
            self.add(Fault, &t!(ui_fault_crash), format!("crash {reference} exit 1"));
            if container.health.is_some() {
                self.add(Fault, &t!(diagram_fail_health_check), format!("unhealthy {reference}"));
            }
        }
    }

    fn service(&mut self, name: &str) {
        let picture = self.cx.picture;
        let service = picture.services.iter().flat_map(|services| services.iter()).find(|found| *found.name == *name);
        if service.is_none() && !picture.truly.contains_key(name) {
            return;
        }
        self.menu.title = name.to_owned();
        self.why(name);
        if let Some(switch) = self.cx.timeline.session().traffic_switch(name) {
            self.add(Explain, &switch.label(), switch.command);
        }
        let Some(service) = service else { return };
        self.detail(&t!(diagram_image, image = without_digest(&service.image)));
        let port = service.ports.iter().find(|port| &*port.protocol == "tcp" && port.published != 0);
        let host = picture.hosts.iter().find(|host| host.up);
        if let Some((port, host)) = port.zip(host) {
            let url = format!("http://{}:{}/", host.name, port.published);
            self.add(Explain, &t!(diagram_send_request), format!("open {url}"));
        }
    }

    fn link(&mut self, first: &Host, second: &Host) {
        let (net, a, b) = (&self.world.env.net, &first.name, &second.name);
        self.menu.title = self.cx.words.render(&t!(diagram_link, a, b));
        let spec = net.link(first.id, second.id);
        self.detail(&quality_text(&spec));
        self.add(Explain, &t!(diagram_look_net), "look net".into());
        if first.manager.is_some() || second.manager.is_some() {
            self.add(Explain, &t!(diagram_why_leader), "why leader".into());
        }
        let (forward, backward) = (net.is_cut(first.id, second.id), net.is_cut(second.id, first.id));
        if forward || backward || self.world.env.flaps.includes(first.id, second.id) {
            self.add(Repair, &t!(diagram_link_up), format!("link {a} {b} up"));
        }
        if spec != net.default_link() {
            self.add(Repair, &t!(diagram_link_reset), format!("link {a} {b} ok"));
        }
        if !(forward && backward) {
            self.add(Fault, &t!(diagram_link_take_down), format!("link {a} {b} down"));
            for (from, to, _) in [(a, b, forward), (b, a, backward)].into_iter().filter(|(.., is_cut)| !is_cut) {
                self.add(Fault, &t!(ui_fault_cut), format!("cut {from} -> {to}"));
            }
            self.add(Fault, &t!(ui_fault_latency), format!("link {a} {b} latency=200ms"));
            self.add(Fault, &t!(ui_fault_loss), format!("link {a} {b} loss=20%"));
        }
    }

    fn assessment(&mut self, hides_cause: bool) {
        self.menu.title = self.cx.words.render(&t!(picture_assessment));
        for assessment in self.cx.assessments().iter() {
            assessment.verdicts().into_iter().for_each(|verdict| self.detail(&verdict.text()));
            if !hides_cause {
                assessment.findings().take(MAX_FINDINGS).for_each(|finding| self.detail(&finding));
            }
        }
        self.add(Explain, &t!(diagram_why), "why".into());
    }

    fn quorum(&mut self) {
        self.menu.title = self.cx.words.render(&t!(diagram_managers));
        for assessment in self.cx.assessments().iter() {
            self.detail(&assessment.quorum_text());
        }
        self.menu.details.extend(election_summary(self.cx));
        self.add(Explain, &t!(diagram_why_quorum), "why quorum".into());
        self.add(Explain, &t!(diagram_why_leader), "why leader".into());
        self.add(Explain, &t!(diagram_look_raft), "look raft".into());
    }

    fn network(&mut self) {
        self.menu.title = self.cx.words.render(&t!(diagram_network));
        self.add(Explain, &t!(diagram_look_net), "look net".into());
        let faults = faults::in_force(self.world);
        if faults.iter().any(|fault| fault.kind.is_cut()) {
            self.add(Repair, &t!(ui_fault_heal), "heal".into());
        }
        let of_links = faults.iter().filter(|fault| matches!(fault.kind, FaultKind::Flap | FaultKind::Link));
        for fault in of_links.take(MAX_FINDINGS) {
            self.detail(&fault.description);
            self.repair(fault);
        }
        if faults.iter().any(|fault| !fault.kind.is_cut()) && faults::has_heal_all(self.world) {
            self.add(Repair, &t!(diagram_heal_all), "heal all".into());
        }
    }

    fn requests(&mut self) {
        self.menu.title = self.cx.words.requests.to_owned();
        let table = self.world.env.requests();
        if table.recent_traces().next().is_some() {
            self.add(Explain, &t!(diagram_why_request), "why request".into());
        }
        let dropped = table.open.iter().rfind(|(_, open)| !open.connection.unlisted && open.dropped().is_some());
        let failed = table.recent_traces().rfind(|trace| trace.has_failed());
        if let Some(number) = failed.map(|trace| trace.number).or(dropped.map(|(number, _)| *number)) {
            self.add(Explain, &t!(diagram_why_failed), format!("why request {number}"));
        }
        self.add(Explain, &t!(diagram_look_net), "look net".into());
    }
}
