//! The fault menu. Each entry is shown as a shell command, so that students learn the syntax.

use super::canvas::Subject;
use super::lab::Lab;
use crate::observe::Container;

/// Command templates, in the same order as their descriptions in `Messages::fault_about`.
pub const FAULTS: [&str; 16] = [
    "kill HOST",
    "boot HOST",
    "kill HOST daemon",
    "stop HOST",
    "pause HOST",
    "resume HOST",
    "partition HOST | OTHERS",
    "cut HOST -> OTHER",
    "heal",
    "link HOST OTHER latency=200ms",
    "link HOST OTHER loss=20%",
    "block HOST 2377",
    "clock HOST +30s",
    "disk HOST full",
    "disk HOST slow=200ms",
    "crash TASK exit 1",
];

/// Fills in the templates for the selection, or else for the leader. An entry is `None` if it needs a task or another
/// host and there is none.
pub fn lines(lab: &Lab) -> Vec<Option<String>> {
    let (snapshot, hosts) = (&lab.snapshot, &lab.snapshot.hosts);
    let selected = lab.views.selected();
    let tasks = snapshot.tasks.as_deref();
    let task_named = |id: &str| tasks.and_then(|tasks| tasks.iter().find(|task| &*task.id == id));
    let host = match selected {
        Some(Subject::Node(name) | Subject::Member(name)) => Some(name.clone()),
        Some(Subject::Task(id, _)) => {
            let container = || snapshot.containers.iter().find(|container| container.id == *id);
            task_named(id).map(|task| &task.node).or_else(|| Some(&container()?.node)).cloned()
        }
        _ => None,
    };
    let leader = Some(&snapshot.raft.leader).filter(|leader| !leader.is_empty());
    let host =
        host.or_else(|| leader.cloned()).or_else(|| hosts.first().map(|host| host.name.clone())).unwrap_or_default();
    let others: Vec<&str> = hosts.iter().map(|host| &*host.name).filter(|name| *name != &*host).collect();
    let task = match selected {
        Some(Subject::Task(_, name)) => Some(name.to_string()),
        _ => tasks.and_then(|tasks| {
            tasks.iter().find(|task| task.node == host && &*task.state == "running").map(|task| task.name.to_string())
        }),
    };
    // Without a leader there is no task list, so fall back to running containers.
    let is_running_task = |item: &&Container| item.running && !item.task.is_empty();
    let local = snapshot.containers.iter().filter(is_running_task).find(|item| item.node == host);
    let task = task.or_else(|| {
        local.or_else(|| snapshot.containers.iter().find(is_running_task)).map(|item| item.task.to_string())
    });
    // `boot` and `resume` target a host that is off or paused.
    let inactive_host = |template: &str| match template.split(' ').next() {
        Some("boot") => hosts.iter().find(|item| !item.up),
        Some("resume") => hosts.iter().find(|item| item.paused),
        _ => None,
    };
    let line = |template: &&str| {
        let host = inactive_host(template).map_or(&*host, |item| &*item.name);
        let needs_other = template.contains("OTHER") && others.is_empty();
        if needs_other || (template.contains("TASK") && task.is_none()) {
            return None;
        }
        let line = template.replace("OTHERS", &others.join(" ")).replace("OTHER", others.first().unwrap_or(&""));
        Some(line.replace("HOST", host).replace("TASK", task.as_deref().unwrap_or_default()))
    };
    FAULTS.iter().map(line).collect()
}
