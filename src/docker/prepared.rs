//! Builds many `docker service create --detach` requests from flags that are parsed once.

use super::command::service_create::build_spec;
use super::invocation::{self, Invocation, Resolved};
use super::script::Context;
use super::{Environment, format};
use crate::swarm::api::{Resources, ServiceMode, ServiceSpec};
use std::collections::VecDeque;
use std::sync::Arc;

/// The prefixes of the flags that need no daemon, file or variable, and do not interact with [`ServiceValues`].
const INDEPENDENT_FLAGS: [&str; 8] =
    ["constraint", "container-label", "detach", "label", "limit-", "placement-pref", "restart-", "stop-"];

/// What differs between the services of a template.
pub(crate) struct ServiceValues<'a> {
    pub name: &'a str,
    pub image: &'a str,
    pub args: Vec<String>,
    pub mode: ServiceMode,
    pub reservations: Resources,
}

#[derive(Clone, Debug)]
pub(crate) struct ServiceTemplate {
    invocation: Arc<Invocation>,
    spec: ServiceSpec,
}

/// A `docker service create` that a client can run without parsing its arguments.
#[derive(Clone, Debug)]
pub struct PreparedCommand(pub(super) Arc<Invocation>);

impl ServiceTemplate {
    /// Returns `None` if the flags must be parsed with each command.
    pub(crate) fn new(flags: &[String]) -> Option<Self> {
        let mut words = ["service", "create", "-d"].map(str::to_owned).to_vec();
        words.extend_from_slice(flags);
        words.push("image".to_owned());
        let Resolved::Run(invocation) = invocation::resolve(&words) else { return None };
        let is_independent = |flag: &str| INDEPENDENT_FLAGS.iter().any(|prefix| flag.starts_with(prefix));
        if flags.iter().any(|flag| flag == "--") || !invocation.flags.given().all(is_independent) {
            return None;
        }
        let spec = build_spec(&mut Context::new(&Environment::default(), &invocation, &[], 0, VecDeque::new())).ok()?;
        Some(Self { invocation, spec })
    }

    pub(crate) fn create(&self, values: ServiceValues<'_>) -> PreparedCommand {
        let mut spec = Box::new(self.spec.clone());
        spec.name = values.name.to_owned();
        spec.mode = values.mode;
        let template = spec.task_template_mut();
        template.container_spec.image = format::with_default_tag(values.image);
        template.container_spec.args = values.args;
        template.resources.get_or_insert_default().reservations = Some(values.reservations);
        PreparedCommand(Arc::new(Invocation { service: Some(spec), ..Invocation::clone(&self.invocation) }))
    }
}
