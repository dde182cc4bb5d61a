//! The checks between the set-up of a container's networks and the start of its process (moby's `containerStart`).

use super::mount_points::RootFs;
use super::{Settings, logging, runtime};
use crate::swarm::api::{ApiError, ErrorCause};
use crate::swarm::daemon::engine::Engine;
use crate::swarm::daemon::tmpfs::Tmpfs;
use crate::swarm::object::ContainerId;

impl Engine {
    /// Prepares a container's secrets, volumes, user, logging and command. Returns the first error.
    pub(in crate::swarm::daemon) fn check_start(
        &mut self,
        id: ContainerId,
        now: crate::engine::Time,
    ) -> Result<(), ApiError> {
        let internal = |message: String| ApiError::new(500, message);
        let Some(container) = self.containers.get(&id) else { return Ok(()) };
        if let Some(error) = container.task().and_then(|task| self.provision.files_error(task)) {
            return Err(error);
        }
        self.mount_volumes(container)?;
        self.resolve_user(id)?;
        let container = &self.containers[&id];
        let settings = Settings::of_container(container);
        if let Some(device) = settings.host.devices.iter().find(|device| !self.paths.has(&device.path_on_host)) {
            let path = &device.path_on_host;
            return Err(internal(format!(
                "error gathering device information while adding custom device \"{path}\": no such file or directory"
            )));
        }
        container.tmpfs_options.values().try_for_each(|options| Tmpfs::parse(options).map(drop)).map_err(internal)?;
        logging::initialize(&settings.host.log)
            .map_err(|error| runtime::task_error(&format!("failed to initialize logging driver: {error}")))?;
        runtime::verify(container, &settings)?;
        RootFs::assemble(container, &mut self.paths, &mut self.assumptions, now + self.ahead)?;
        self.resolve_command(id, now);
        match &self.containers[&id].program.missing {
            Some(failure) => Err(runtime::init_error(&failure.to_string()).because(ErrorCause::Exec(failure.clone()))),
            None => Ok(()),
        }
    }
}
