//! Creating, updating, rolling back and removing services (control-plane.md §1.4, §1.5).

use super::{references, spec};
use crate::engine::Seed;
use crate::engine::limits::{MAX_SERVICES, MAX_STORED_JOBS, MAX_TASKS};
use crate::swarm::api::{self, ApiError, Code, Response};
use crate::swarm::component::Ids;
use crate::swarm::object::{Endpoint, JobStatus, Mode, PortConfig, Service, ServiceKey, UpdateState, UpdateStatus};
use crate::swarm::store::{ChangeReason, ServiceTotals, State, Transaction};
use std::sync::Arc;

/// Looks up a service by ID, then name, then unique ID prefix.
///
/// # Errors
///
/// The engine's "not found" or "ambiguous" error.
pub fn find(state: &State, name: &str) -> Result<Arc<Service>, ApiError> {
    let by_id = state.services_called(name).find(|service| service.id.has_text(name));
    let by_name = || state.services_called(name).find(|service| &**service.name() == name);
    if let Some(service) = by_id.or_else(by_name) {
        return Ok(service.clone());
    }
    let mut by_prefix =
        state.services.values().filter(|service| !name.is_empty() && service.id.text().starts_with(name));
    match (by_prefix.next(), by_prefix.count()) {
        (Some(service), 0) => Ok(service.clone()),
        (Some(_), more) => Err(ApiError::new(400, format!("service {name} is ambiguous ({} matches found)", more + 1))),
        (None, _) => Err(ApiError::new(404, format!("service {name} not found"))),
    }
}

/// Creates a service.
pub fn create(spec: &api::ServiceSpec, tx: &mut Transaction, ids: &mut Ids, seed: Seed) -> Result<Response, ApiError> {
    let mut spec = spec.clone();
    if spec.name.is_empty() {
        spec.name = random_name(tx.state(), seed);
    }
    references::resolve_network_names(&mut spec, tx.state())?;
    let mut spec = spec::service(spec)?;
    references::check_networks(&spec, tx.state())?;
    check_ports(&spec.task.ports, None, tx.state())?;
    references::check_ingress(&spec, tx.state())?;
    references::resolve(&mut spec, tx.state())?;
    if tx.state().services_called(&spec.name).any(|service| service.name().eq_ignore_ascii_case(&spec.name)) {
        return Err(ApiError::grpc(
            Code::AlreadyExists,
            format!("name conflicts with an existing object: service {} already exists", spec.name),
        ));
    }
    check_limits(spec.mode, None, tx.state())?;
    let id = ids.service(&spec.name);
    let key = tx.state().services.next_key();
    let job_status = spec.mode.is_job().then(|| JobStatus { iteration: 0, last_execution: tx.wall() });
    tx.put_service(
        Service {
            key,
            id,
            meta: Default::default(),
            spec: Arc::new(spec),
            spec_version: 0,
            previous_spec: None,
            previous_spec_version: 0,
            endpoint: Endpoint::default(),
            update_status: None,
            job_status,
        },
        ChangeReason::Request,
    );
    Ok(Response::ServiceCreated { id: id.text(), warnings: Vec::new() })
}

/// What a request to update a service asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum UpdateKind {
    /// The previous spec. The request's own is only validated.
    Rollback,
    /// This spec as a whole, as a stack file gives it.
    Deployment,
    /// A change of the present spec, which may be only a scaling.
    Edit,
}

/// Updates a service, or restores its previous spec.
pub(crate) fn update(
    id: &str,
    version: u64,
    spec: &api::ServiceSpec,
    kind: UpdateKind,
    tx: &mut Transaction,
) -> Result<Response, ApiError> {
    let service = find(tx.state(), id)?;
    let mut spec = spec.clone();
    references::resolve_network_names(&mut spec, tx.state())?;
    let mut spec = spec::service(spec)?;
    references::check_networks(&spec, tx.state())?;
    if spec.task.ports != service.spec.task.ports {
        check_ports(&spec.task.ports, Some(service.key), tx.state())?;
    }
    if !spec.mode.is_same_kind(service.spec.mode) {
        return Err(ApiError::grpc(Code::Unimplemented, "service mode change is not allowed"));
    }
    references::check_ingress(&spec, tx.state())?;
    references::resolve(&mut spec, tx.state())?;
    if spec.name != *service.name() {
        return Err(ApiError::grpc(Code::Unimplemented, "renaming services is not supported"));
    }
    if kind == UpdateKind::Rollback {
        return roll_back(&service, version, tx);
    }
    check_version(&service, version)?;
    check_limits(spec.mode, Some(&service), tx.state())?;
    if kind == UpdateKind::Edit && is_scaling(&service.spec.api, &spec.api) {
        // The store's record of releases recognises a scaling by this.
        spec.task = service.spec.task.clone();
    }
    let mut updated = (*service).clone();
    updated.previous_spec = Some(service.spec.clone());
    updated.previous_spec_version = service.spec_version;
    updated.spec = Arc::new(spec);
    updated.spec_version = version;
    updated.update_status = None;
    next_job_iteration(&mut updated, tx);
    tx.put_service(updated, ChangeReason::Request);
    Ok(Response::ServiceUpdated { warnings: Vec::new() })
}

/// Whether at most the replica count changes. A stack's service that does not change at all was deployed again.
fn is_scaling(old: &api::ServiceSpec, new: &api::ServiceSpec) -> bool {
    if old.mode == new.mode {
        return old == new && !new.labels.contains_key("com.docker.stack.namespace");
    }
    *old == api::ServiceSpec { mode: old.mode.clone(), ..new.clone() }
}

/// Starts a new iteration if the service is a job. Every update of a job reruns it.
fn next_job_iteration(service: &mut Service, tx: &Transaction) {
    if let Some(status) = &mut service.job_status {
        *status = JobStatus { iteration: status.iteration + 1, last_execution: tx.wall() };
    }
}

/// Rejects a new or grown service that would exceed the simulator's limits. Shrinking is always allowed.
fn check_limits(mode: Mode, replaces: Option<&Service>, state: &State) -> Result<(), ApiError> {
    let tasks = |mode: Mode| ServiceTotals::of(mode).tasks(state.nodes.len());
    let added = tasks(mode).saturating_sub(replaces.map_or(0, |service| tasks(service.spec.mode)));
    let stored = state.service_totals();
    let total = added + stored.tasks(state.nodes.len()).saturating_sub(stored.completions);
    let is_new = replaces.is_none();
    let exceeded = if is_new && !mode.is_job() && state.services.len() - stored.jobs as usize >= MAX_SERVICES {
        format!("the simulator's limit is {MAX_SERVICES} services; remove a service first")
    } else if is_new && mode.is_job() && stored.jobs.max(stored.completions) >= MAX_STORED_JOBS {
        format!("the simulator keeps at most {MAX_STORED_JOBS} jobs, and as many completed tasks; remove a job first")
    } else if added > 0 && total > MAX_TASKS {
        format!("{total} tasks in total exceed the simulator's limit of {MAX_TASKS}; use fewer replicas")
    } else {
        return Ok(());
    };
    Err(ApiError::new(400, format!("swarmlab: {exceeded}")))
}

fn check_version(service: &Service, version: u64) -> Result<(), ApiError> {
    if service.meta.version == version { Ok(()) } else { Err(ApiError::out_of_sequence()) }
}

fn roll_back(service: &Service, version: u64, tx: &mut Transaction) -> Result<Response, ApiError> {
    let Some(previous) = service.previous_spec.clone() else {
        return Err(ApiError::grpc(
            Code::FailedPrecondition,
            format!("service {} does not have a previous spec", service.id),
        ));
    };
    check_version(service, version)?;
    check_limits(previous.mode, Some(service), tx.state())?;
    let mut rolled_back = service.clone();
    rolled_back.previous_spec = Some(service.spec.clone());
    rolled_back.spec = previous;
    std::mem::swap(&mut rolled_back.spec_version, &mut rolled_back.previous_spec_version);
    rolled_back.update_status = Some(UpdateStatus {
        state: UpdateState::RollbackStarted,
        started_at: tx.wall(),
        completed_at: None,
        message: "manually requested rollback".into(),
        failures: None,
    });
    next_job_iteration(&mut rolled_back, tx);
    tx.put_service(rolled_back, ChangeReason::Request);
    Ok(Response::ServiceUpdated { warnings: Vec::new() })
}

/// Removes a service. The orchestrator removes its tasks afterwards.
pub fn remove(id: &str, tx: &mut Transaction) -> Result<Response, ApiError> {
    let service = find(tx.state(), id)?;
    tx.remove_service(service.key, ChangeReason::Request);
    Ok(Response::Done)
}

/// Rejects a port conflict with another service if either port is in ingress mode. The scheduler handles host-mode
/// conflicts.
fn check_ports(ports: &[PortConfig], exclude: Option<ServiceKey>, state: &State) -> Result<(), ApiError> {
    for port in ports.iter().filter(|port| port.published != 0) {
        for other in state.services_publishing(port.published).filter(|service| Some(service.key) != exclude) {
            let taken = other.spec.task.ports.iter().chain(other.endpoint.ports.iter().flat_map(|ports| ports.iter()));
            for taken in taken {
                let clash = taken.published == port.published
                    && taken.protocol == port.protocol
                    && (taken.ingress || port.ingress);
                if clash {
                    let port_kind = if taken.ingress { "an ingress port" } else { "a host-published port" };
                    return Err(ApiError::grpc(
                        Code::InvalidArgument,
                        format!(
                            "port '{}' is already in use by service '{}' ({}) as {port_kind}",
                            port.published,
                            other.name(),
                            other.id
                        ),
                    ));
                }
            }
        }
    }
    Ok(())
}

/// Generates an unused `adjective_noun` name for a service.
fn random_name(state: &State, seed: Seed) -> String {
    const FIRST: [&str; 16] = [
        "brave", "calm", "clever", "eager", "fair", "gentle", "happy", "keen", "kind", "lively", "modest", "nimble",
        "patient", "quiet", "steady", "witty",
    ];
    const SECOND: [&str; 16] = [
        "anchor", "beacon", "bridge", "compass", "dolphin", "harbor", "island", "lantern", "mast", "otter", "pelican",
        "raft", "reef", "sailor", "tide", "whale",
    ];
    let key = seed.key("service.name", &0u8);
    (0u64..)
        .map(|attempt| {
            let first = FIRST[key.below(attempt * 2, 16) as usize];
            let second = SECOND[key.below(attempt * 2 + 1, 16) as usize];
            if attempt < 256 { format!("{first}_{second}") } else { format!("{first}_{second}{attempt}") }
        })
        .find(|name| !state.services.values().any(|service| **service.name() == **name))
        .expect("numbers never run out")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::swarm::store::{Change, State};

    fn spec(mode: api::ServiceMode) -> api::ServiceSpec {
        let container_spec = api::ContainerSpec { image: "app:v1".into(), ..api::ContainerSpec::default() };
        let task_template = Arc::new(api::TaskSpec { container_spec, ..api::TaskSpec::default() });
        api::ServiceSpec { name: "web".into(), task_template, mode, ..api::ServiceSpec::default() }
    }

    fn job(max_concurrent: Option<u64>, total_completions: Option<u64>) -> api::ServiceMode {
        api::ServiceMode::ReplicatedJob { max_concurrent, total_completions }
    }

    /// Runs a request and commits its changes if it succeeds.
    fn write(
        state: &mut State,
        handler: impl FnOnce(&mut Transaction, &mut Ids) -> Result<Response, ApiError>,
    ) -> Result<(), String> {
        let mut tx = Transaction::new(state, crate::engine::Time::ZERO);
        let result = handler(&mut tx, &mut Ids::new(Seed(1)));
        let changes: Vec<(Change, ChangeReason)> = tx.into_changes();
        let result = result.map(|_| ()).map_err(|error| error.message);
        if result.is_ok() {
            state.index += 1;
            changes.iter().for_each(|(change, _)| drop(state.apply(change)));
        }
        result
    }

    fn state_with_service(mode: api::ServiceMode) -> Result<State, String> {
        let mut state = State::default();
        write(&mut state, |tx, ids| create(&spec(mode), tx, ids, Seed(1)))?;
        Ok(state)
    }

    fn only_service(state: &State) -> Arc<Service> {
        state.services.values().next().expect("it was made").clone()
    }

    #[test]
    fn a_service_is_found_by_name_and_id_until_it_is_removed() {
        let mut state = state_with_service(job(None, None)).expect("a job");
        let service = only_service(&state);
        let (name, id) = (service.name().to_string(), service.id.text());
        assert!([&*name, &*id, &id[..4]].iter().all(|text| find(&state, text).is_ok()));
        assert!(find(&state, &name.to_uppercase()).is_err());
        let shouted = api::ServiceSpec { name: name.to_uppercase(), ..spec(job(None, None)) };
        assert!(write(&mut state, |tx, ids| create(&shouted, tx, ids, Seed(1))).is_err());
        assert_eq!((state.service_totals().jobs, state.service_totals().tasks(3)), (1, 1));
        write(&mut state, |tx, _| remove(&id, tx)).expect("it exists");
        assert!(find(&state, &name).is_err() && find(&state, &id).is_err());
        assert_eq!(state.service_totals(), ServiceTotals::default());
    }

    #[test]
    fn job_counts_get_defaults() {
        for (requested, filled) in
            [((None, None), (1, 1)), ((Some(3), None), (3, 3)), ((None, Some(5)), (1, 5)), ((Some(2), Some(7)), (2, 7))]
        {
            let state = state_with_service(job(requested.0, requested.1)).expect("a job");
            assert_eq!(only_service(&state).spec.api.mode, job(Some(filled.0), Some(filled.1)));
            assert_eq!(only_service(&state).job_status.map(|status| status.iteration), Some(0));
        }
        assert!(
            only_service(&state_with_service(api::ServiceMode::Global {}).expect("a service")).job_status.is_none()
        );
    }

    #[test]
    fn invalid_modes_are_rejected_with_swarmkit_errors() {
        let refused = |mode| state_with_service(mode).map(|_| ()).unwrap_err();
        let invalid = |text: &str| format!("rpc error: code = InvalidArgument desc = {text}");
        assert_eq!(refused(job(Some(1 << 63), Some(1))), invalid("Maximum concurrent jobs must not be negative"));
        assert_eq!(refused(job(Some(1), Some(1 << 63))), invalid("Total completed jobs must not be negative"));
        let replicas = Some(1 << 63);
        let text = invalid("Number of replicas must be non-negative");
        assert_eq!(refused(api::ServiceMode::Replicated { replicas }), text);
        let mut with_update = spec(api::ServiceMode::GlobalJob {});
        with_update.update_config = Some(api::UpdateConfig {
            parallelism: 1,
            delay: 0,
            failure_action: "pause".into(),
            monitor: 0,
            max_failure_ratio: 0.0,
            order: "stop-first".into(),
        });
        let result = write(&mut State::default(), |tx, ids| create(&with_update, tx, ids, Seed(1)));
        assert_eq!(result, Err(invalid("Jobs may not have an update config")));
    }

    #[test]
    fn a_mode_never_changes() {
        let mut state = state_with_service(api::ServiceMode::Replicated { replicas: Some(2) }).expect("a service");
        let text = "rpc error: code = Unimplemented desc = service mode change is not allowed";
        for mode in [api::ServiceMode::Global {}, job(None, None), api::ServiceMode::GlobalJob {}] {
            // The mode is checked before the name and the version.
            let mut changed = spec(mode);
            changed.name = "other".into();
            assert_eq!(
                write(&mut state, |tx, _| update("web", 99, &changed, UpdateKind::Edit, tx)),
                Err(text.to_owned())
            );
        }
    }

    /// §1.4: every update of a job, including a rollback, starts a new iteration.
    #[test]
    fn updating_a_job_increments_its_iteration() {
        let mut state = state_with_service(job(Some(1), Some(1))).expect("a job");
        for (iteration, total) in [(1, 2), (2, 3)] {
            let version = only_service(&state).meta.version;
            let next = spec(job(Some(1), Some(total)));
            assert_eq!(write(&mut state, |tx, _| update("web", version, &next, UpdateKind::Edit, tx)), Ok(()));
            assert_eq!(only_service(&state).job_status.map(|status| status.iteration), Some(iteration));
        }
        let version = only_service(&state).meta.version;
        let same = spec(job(None, None));
        assert_eq!(write(&mut state, |tx, _| update("web", version, &same, UpdateKind::Rollback, tx)), Ok(()));
        assert_eq!(only_service(&state).spec.api.mode, job(Some(1), Some(2)));
        assert_eq!(only_service(&state).job_status.map(|status| status.iteration), Some(3));
    }
}
