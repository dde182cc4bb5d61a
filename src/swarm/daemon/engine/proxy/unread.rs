//! Stops a server whose settings the opened recording has only by name. Nothing tells how it would behave, so it must not
//! pass for a working one.

use super::{Container, Engine, EngineContext, EngineOutbox, ProxyFiles};
use crate::swarm::daemon::image::tag;
use crate::swarm::filesystem::HostFileSystem;
use crate::swarm::filesystem::withheld::UNAVAILABLE;
use crate::swarm::object::ContainerId;
use crate::swarm::proxy::{Files, Report, nginx, traefik};
use crate::swarm::rules::Rules;

/// Reads every file that a starting server takes its settings from. Only the reads matter, so the results are dropped.
fn read_settings(container: &Container, argv: &[String], disk: &HostFileSystem, rules: Rules) {
    container.clone().configure_ports(argv, disk, rules);
    let files = ProxyFiles::of(container, disk);
    let mut report = Report::default();
    if container.serves_as("nginx") {
        files.render_templates();
        let _ = nginx::load(&nginx::main_file(argv), &files, rules, &mut report);
    } else if container.serves_as("traefik") {
        let tag = container.contents.id.is_empty().then(|| tag(&container.image));
        let env = [container.contents.env.clone(), container.env()].concat();
        let _ = traefik::load(argv, &env, tag, &files, rules, &mut report);
    }
}

impl Engine {
    /// Ends a server that has just started, if it cannot read its settings. Returns whether it did.
    pub(super) fn fail_without_settings(
        &mut self,
        id: ContainerId,
        argv: &[String],
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) -> bool {
        let Some(path) = self.unavailable_settings(id, argv) else { return false };
        self.end_server(id, 1, cx, out);
        self.log_errors(id, &[format!("swarmlab: {path}: {UNAVAILABLE}")], cx.now, out);
        true
    }

    /// The path in the container of the first such file.
    fn unavailable_settings(&self, id: ContainerId, argv: &[String]) -> Option<String> {
        if !self.paths.withheld().requires_settings() {
            return None;
        }
        let container = self.containers.get(&id).filter(|container| container.program.own)?;
        let missed = self.paths.withheld().missed_by(|files| {
            let mut disk = self.paths.clone();
            disk.set_withheld(files);
            read_settings(container, argv, &disk, self.rules);
        });
        let first = *missed.first()?;
        ProxyFiles::of(container, &self.paths).under("/").into_iter().find(|path| {
            let file = container.file(&container.layer, &self.paths, path);
            file.is_some_and(|file| file.withheld_id() == Some(first))
        })
    }
}
