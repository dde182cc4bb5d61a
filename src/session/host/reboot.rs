//! Powers a rebooting host on again. No terminal waits for that, so Ctrl-C cannot leave the host off.

use crate::engine::Duration;
use crate::net::HostId;
use crate::session::Session;
use crate::swarm::world::Fault;
use crate::swarm::world::event::ClientId;

/// How long a rebooting host is off.
pub(crate) const REBOOT_OUTAGE: Duration = Duration::from_secs(30);

impl Session {
    pub(super) fn schedule_boot(&mut self, host: HostId) {
        let timer = self.terminals.allocate_client();
        self.world.client_timer(timer, 0, REBOOT_OUTAGE);
        self.reboots.insert(host, timer);
    }

    /// Boots the host that waits for this timer. Returns whether there is one.
    pub(in crate::session) fn end_reboot(&mut self, timer: ClientId) -> bool {
        let Some((&host, _)) = self.reboots.iter().find(|(_, own)| **own == timer) else { return false };
        self.reboots.remove(&host);
        let command = format!("boot {}", self.world.env.name(host));
        if self.world.inject(Fault::Boot(host), &command).is_ok() {
            let event = self.world.env.kernel.current();
            self.world.env.remark_command(event, host, command.into());
        }
        true
    }
}
