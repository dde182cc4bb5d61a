//! What a host's program may use of the session.

use super::firewall::Firewall;
use super::lookup::Destination;
use crate::i18n::Text;
use crate::net::HostId;
use crate::session::interpreter::host_system;
use crate::session::{Session, Terminal, TerminalId};
use crate::shell::{Environment, System};
use crate::swarm::rules::Rules;
use crate::swarm::world::{DaemonState, Fault, HostSpec, World};
use std::sync::Arc;

/// The world, the hosts' files and the terminal that runs a program. Other terminals and the recording are out of reach.
pub(in crate::session) struct Context<'a> {
    session: &'a mut Session,
    terminal: TerminalId,
}

impl<'a> Context<'a> {
    pub(in crate::session) fn new(session: &'a mut Session, terminal: TerminalId) -> Self {
        Self { session, terminal }
    }

    pub(super) fn terminal(&mut self) -> &mut Terminal {
        &mut self.session.terminals[self.terminal]
    }

    /// The host on which the program runs.
    pub(super) fn host(&self) -> HostId {
        self.session.terminal(self.terminal).host
    }

    /// Fails the program if its host is powered off. Returns whether it did.
    pub(super) fn refuse_if_off(&mut self) -> bool {
        let host = self.world().host(self.host());
        if host.daemon != DaemonState::Off {
            return false;
        }
        let name = host.name.clone();
        self.terminal().reject_for_host_off(&name);
        true
    }

    pub(super) fn is_restricted(&self) -> bool {
        self.session.is_restricted()
    }

    pub(super) fn world(&self) -> &World {
        &self.session.world
    }

    /// A change must be followed by [`Self::note_write`].
    pub(super) fn world_mut(&mut self) -> &mut World {
        &mut self.session.world
    }

    /// The firewall of the program's host. A change must be followed by [`Self::note_write`].
    pub(super) fn firewall(&mut self) -> &mut Firewall {
        let host = self.host();
        self.session.firewalls.entry(host).or_default()
    }

    /// Makes the running line the one that `undo` reverts.
    pub(super) fn note_write(&mut self) {
        self.session.note_write(self.terminal);
    }

    pub(super) fn rules(&self) -> &Rules {
        &self.world().env.rules
    }

    /// Records an assumption, which the user sees once.
    pub(super) fn assume(&mut self, note: Text) {
        self.session.world.env.assume(note);
    }

    /// False in a rerun of `why` that leaves out this terminal's faults.
    pub(super) fn may_inject(&self) -> bool {
        self.session.pinned.fault_terminal.is_none_or(|only| only == self.terminal)
    }

    /// Whether this is a rerun that leaves out the fault.
    pub(super) fn omits(&self, fault: &Fault) -> bool {
        self.session.omits_fault(self.terminal, fault)
    }

    /// Injects a fault as if the lab command `text` had been typed.
    pub(super) fn inject(&mut self, fault: Fault, text: &str) -> Result<(), Text> {
        self.session.inject(self.terminal, fault, text)?;
        Ok(())
    }

    /// Creates a standalone host.
    pub(super) fn create_host(&mut self, spec: HostSpec, text: &str) -> Result<(), Text> {
        self.session.create_hosts(self.terminal, &[spec], text)
    }

    /// Powers the program's host on after the time that a reboot takes.
    pub(super) fn schedule_boot(&mut self) {
        self.session.schedule_boot(self.host());
    }

    /// See [`Session::resolve_leader`].
    pub(super) fn resolve_leader(&mut self) -> Result<Option<HostId>, Text> {
        self.session.resolve_leader(self.terminal)
    }

    /// Finds a host by its current or original name.
    pub(super) fn find_host(&self, name: &str) -> Result<HostId, Text> {
        self.session.host(name)
    }

    /// Resolves a name or an address on the program's host.
    pub(super) fn destination(&self, name: &str) -> Destination {
        self.session.destination(self.host(), name)
    }

    /// Resolves a path relative to the working directory.
    pub(super) fn absolute_path(&self, path: &str) -> String {
        self.session.path_at(self.terminal, path)
    }

    /// Resolves a path relative to the home directory, which is the same on every host.
    pub(super) fn path_from_home(&self, path: &str) -> String {
        self.session.resolve_path(self.session.home(), path)
    }

    pub(super) fn files_of(&mut self, host: HostId) -> impl System {
        host_system(self.session, self.terminal, host)
    }

    /// Replaces a file on the program's host as a redirection would, and fails with bash's message.
    pub(super) fn write_file(&mut self, path: &str, text: &str) -> Result<(), String> {
        self.session.write_file(self.terminal, self.host(), path, false, text)
    }

    /// The environment of a login shell on a host.
    pub(super) fn login_on(&self, host: HostId) -> Environment {
        self.session.login_on(host)
    }

    /// Lets the shell run a command in place of the program. Its status becomes the program's.
    pub(super) fn delegate(&mut self, argv: &[String], text: Arc<str>, env: Option<Environment>) {
        self.session.delegate(self.terminal, argv, text, env);
    }

    /// Like [`Self::delegate`], for a script.
    pub(super) fn delegate_script(&mut self, script: &str, env: Option<Environment>) {
        self.session.delegate_script(self.terminal, script, env);
    }
}
