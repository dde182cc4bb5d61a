//! `docker service scale`. cli.md §3.2, §5.3.

use crate::docker::script::{Context, Finish, Stop, Wait};
use crate::docker::value;
use crate::swarm::api::{Request, ServiceMode};

/// Sets the replica count of each service, then waits for each to converge.
pub fn scale(context: &mut Context) -> Result<Finish, Stop> {
    let targets = context.map(context.arguments(), |context, argument, _| match argument.split_once('=') {
        Some((name, number)) if !name.is_empty() && !number.is_empty() => Ok((name.to_owned(), number.to_owned())),
        _ => Err(Stop::Failed(format!(
            "invalid scale specifier '{argument}'.\nSee 'docker service scale --help'.\n\nUsage:  {}\n\n{SUMMARY}",
            context.command.usage_line()
        ))),
    })?;
    let results = context.map(targets.as_slice(), |context, (name, number), _| scale_service(context, name, number))?;
    let mut finish = Finish::default();
    for ((name, _), result) in targets.iter().zip(results.iter()) {
        match result {
            Ok(()) if context.flags.is_set("detach") => {}
            Ok(()) => finish.waits.push_back(Wait::Service { service: name.clone(), quiet: false, named: true }),
            Err(error) => finish.errors.push(format!("{name}: {error}")),
        }
    }
    Ok(finish)
}

/// Docker's command summary, quoted in the usage error.
const SUMMARY: &str = "Scale one or multiple replicated services";

fn scale_service(context: &mut Context, name: &str, number: &str) -> Result<Result<(), String>, Stop> {
    let count = match value::unsigned(number, 64) {
        Ok(count) => count,
        Err(error) => return Ok(Err(format!("invalid replicas value {number}: {error}"))),
    };
    let service = match context.service(name, false)? {
        Ok(service) => service,
        Err(error) => return Ok(Err(error.text)),
    };
    let mut spec = service.spec.clone();
    match &mut spec.mode {
        ServiceMode::Replicated { replicas } => *replicas = Some(count),
        ServiceMode::ReplicatedJob { total_completions, .. } => *total_completions = Some(count),
        _ => return Ok(Err("scale can only be used with replicated or replicated-job mode".into())),
    }
    let request = Request::ServiceUpdate {
        id: service.id.clone(),
        version: service.version.index,
        spec: Box::new(spec),
        rollback: false,
        query_registry: false,
    };
    match super::service_update::send(context, &request) {
        Ok(()) => {}
        Err(Stop::Failed(error)) => return Ok(Err(error)),
        Err(stop) => return Err(stop),
    }
    context.out(format!("{name} scaled to {count}\n"));
    Ok(Ok(()))
}
