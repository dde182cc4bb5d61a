//! Decides whether a repair lasts. The containers that happen to run may hide a broken spec, and a spec may hide a broken file.

use super::Incident;
use super::assess::{POLL_INTERVAL, Recovery, Unmet, none_of, run_repair, wait};
use super::generate::HOME_HOST;
use crate::engine::Time;
use crate::net::HostId;
use crate::observe::WorldView;
use crate::session::Session;
use crate::shell::quote;

/// The first revision of the built-in causes in which a repair must last.
const FIRST_REVISION: u32 = 3;

/// Replaces all tasks at once. An old task that kept running, or a rollback, would hide that the new ones fail.
const REPLACE_TASKS: &str = "docker service update --detach --force --update-parallelism 0 --update-order stop-first \
                             --update-failure-action continue";

impl Incident {
    pub(crate) fn requires_lasting_repair(&self) -> bool {
        self.revision.built_in >= FIRST_REVISION
    }

    /// Passes a `recovery` on if it survives new tasks, and a deployment of each file that a cause has edited.
    /// Each is tried on its own copy, so neither counts as the student's damage. `start` is the session at the report.
    pub(crate) fn if_lasting(&self, recovery: Recovery, start: &Session) -> Result<Recovery, Vec<Unmet>> {
        if !self.requires_lasting_repair() {
            return Ok(recovery);
        }
        let reported = start.world().now();
        let mut unmet = Vec::from_iter(self.try_deployments(&recovery, reported));
        if let Some(undone) = self.try_new_tasks(&recovery, reported)
            && self.can_survive_new_tasks(start)
        {
            unmet.push(undone);
        }
        none_of(unmet).map(|()| recovery)
    }

    /// A course may have been written before this test, with a solution that fails it. Its students cannot do better.
    fn can_survive_new_tasks(&self, start: &Session) -> bool {
        self.revision.local == 0
            || self.solve(start).is_ok_and(|solved| self.try_new_tasks(&solved, start.world().now()).is_none())
    }

    fn try_deployments(&self, recovery: &Recovery, reported: Time) -> Option<Unmet> {
        let home = recovery.session.world().host_named(HOME_HOST)?;
        self.causes.iter().filter(|cause| !cause.redeploy.is_empty()).find_map(|cause| {
            let result = self.first_unmet_after(&cause.redeploy, home, recovery, reported)?;
            Some(Unmet::Deployment(cause.redeploy.join("; "), Box::new(result)))
        })
    }

    fn try_new_tasks(&self, recovery: &Recovery, reported: Time) -> Option<Unmet> {
        let (leader, _) = WorldView(recovery.session.world()).leader()?;
        let lines = Vec::from_iter(self.services.iter().map(|name| format!("{REPLACE_TASKS} {}", quote(name))));
        Some(Unmet::NewTasks(Box::new(self.first_unmet_after(&lines, leader, recovery, reported)?)))
    }

    fn first_unmet_after(&self, lines: &[String], host: HostId, recovery: &Recovery, reported: Time) -> Option<Unmet> {
        let mut copy = recovery.session.clone();
        let terminal = copy.open(host, None);
        for line in lines {
            if let (false, output) = run_repair(&mut copy, terminal, line) {
                return Some(Unmet::Error(output.lines().last().unwrap_or_default().to_owned()));
            }
        }
        // An update that has not begun would look finished.
        wait(&mut copy, POLL_INTERVAL);
        self.assess_patiently(&copy, reported).err()?.into_iter().next()
    }
}
