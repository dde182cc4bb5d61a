//! The terminals of a session, and which of them are running something.

use super::{Terminal, TerminalId};
use crate::swarm::world::event::ClientId;
use std::collections::BTreeMap;
use std::ops::{Deref, DerefMut, Index, IndexMut};

/// Dereferences to the terminals in the order in which they were opened, which is that of their IDs.
#[derive(Clone, Debug, Default)]
pub(in crate::session) struct Terminals {
    all: Vec<Terminal>,
    /// For each terminal, the number of model assumptions that it has already displayed or that predate it.
    announced: Vec<usize>,
    /// Those that are not at their prompt, in ascending order. Only these run.
    busy: Vec<TerminalId>,
    /// The terminal that started each client.
    clients: BTreeMap<ClientId, TerminalId>,
    last_client: u32,
}

impl Terminals {
    /// Adds a terminal that will not display the `assumptions` which the model has made so far.
    pub(in crate::session) fn add(&mut self, terminal: Terminal, assumptions: usize) {
        self.all.push(terminal);
        self.announced.push(assumptions);
    }

    /// Notes that a terminal has displayed this many assumptions, and returns how many it had displayed before.
    pub(in crate::session) fn announce(&mut self, id: TerminalId, assumptions: usize) -> usize {
        std::mem::replace(&mut self.announced[id.0], assumptions)
    }

    /// Discards the unread output, and the notices of this many assumptions.
    pub(in crate::session) fn discard_output(&mut self, assumptions: usize) {
        self.all.iter_mut().for_each(|terminal| terminal.output.clear());
        self.announced.fill(assumptions);
    }

    #[inline]
    pub(in crate::session) fn busy(&self) -> &[TerminalId] {
        &self.busy
    }

    pub(in crate::session) fn mark_busy(&mut self, id: TerminalId) {
        if let Err(index) = self.busy.binary_search(&id) {
            self.busy.insert(index, id);
        }
    }

    /// Removes the terminal at this index of [`Self::busy`].
    pub(in crate::session) fn mark_idle(&mut self, index: usize) {
        self.busy.remove(index);
    }

    /// Lets the running commands go no further.
    pub(in crate::session) fn abandon_commands(&mut self) {
        self.busy.clear();
        self.clients.clear();
    }

    /// A client that belongs to no terminal.
    pub(in crate::session) fn allocate_client(&mut self) -> ClientId {
        self.last_client += 1;
        ClientId(self.last_client)
    }

    pub(in crate::session) fn new_client(&mut self, owner: TerminalId) -> ClientId {
        let client = self.allocate_client();
        self.clients.insert(client, owner);
        client
    }

    pub(in crate::session) fn owner_of(&self, client: ClientId) -> Option<TerminalId> {
        self.clients.get(&client).copied()
    }

    pub(in crate::session) fn end_client(&mut self, client: ClientId) {
        self.clients.remove(&client);
    }
}

impl Deref for Terminals {
    type Target = [Terminal];

    #[inline]
    fn deref(&self) -> &[Terminal] {
        &self.all
    }
}

impl DerefMut for Terminals {
    fn deref_mut(&mut self) -> &mut [Terminal] {
        &mut self.all
    }
}

impl Index<TerminalId> for Terminals {
    type Output = Terminal;

    #[inline]
    fn index(&self, id: TerminalId) -> &Terminal {
        &self.all[id.0]
    }
}

impl IndexMut<TerminalId> for Terminals {
    #[inline]
    fn index_mut(&mut self, id: TerminalId) -> &mut Terminal {
        &mut self.all[id.0]
    }
}
