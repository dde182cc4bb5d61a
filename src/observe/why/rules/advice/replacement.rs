//! What a service loses when its tasks are replaced.

use super::data;
use crate::i18n::{Text, t};
use crate::observe::storage::{DataMount, Scope};
use crate::observe::why::base::advice::Effect;
use crate::observe::why::base::context::Context;
use crate::swarm::api::ContainerSpec;
use crate::swarm::daemon::image::{familiar, without_digest};
use crate::swarm::object::constraint::Constraint;
use crate::swarm::object::{Service, ServiceSpec};

/// A step that replaces the tasks of a service.
pub(super) struct Replacement<'a> {
    pub(super) service: &'a Service,
    /// The spec of the new tasks, as far as their mounts are concerned, and their image.
    spec: &'a ContainerSpec,
    image: String,
    pub(super) constraints: Vec<Constraint>,
    /// The user writes the new spec, so the present one stands in for it.
    by_hand: bool,
}

impl<'a> Replacement<'a> {
    fn new(service: &'a Service, spec: &'a ServiceSpec) -> Self {
        let task = &spec.task;
        Self {
            service,
            spec: &task.api.container_spec,
            image: task.image.to_string(),
            constraints: task.constraints.to_vec(),
            by_hand: false,
        }
    }

    /// `None` unless the effect gives a service another spec.
    pub(super) fn of(cx: &Context<'a>, effect: &Effect) -> Option<Self> {
        let service = cx.service(effect.respecified()?)?;
        let mut replacement = Self::new(service, &service.spec);
        match effect {
            Effect::RollsBack(_) => replacement = Self::new(service, service.previous_spec.as_ref()?),
            Effect::Updates(_, flags) => flags.iter().for_each(|(flag, value)| replacement.apply(flag, value)),
            _ => replacement.by_hand = true,
        }
        Some(replacement)
    }

    fn apply(&mut self, flag: &str, value: &str) {
        match (flag, Constraint::parse(value)) {
            ("--image", _) => value.clone_into(&mut self.image),
            ("--constraint-add", Ok(constraint)) => self.constraints.push(constraint),
            ("--constraint-rm", Ok(constraint)) => self.constraints.retain(|own| *own != constraint),
            _ => {}
        }
    }

    pub(super) fn warnings(&self, cx: &Context<'_>) -> Vec<Text> {
        let mut mounts = data::mounts(cx, self.service);
        if self.by_hand {
            // Most edits repair a service that has never run, and so has nothing to lose.
            let serves = cx.running(self.service).iter().any(|(_, container)| container.is_in_service(cx.world.now()));
            mounts.retain(|mount| (serves && mount.scope == Scope::Task) || mount.home(data::hosts(cx)).is_some());
        }
        if data::has_database_in_named_volume(cx, self.service) {
            mounts.retain(|mount| mount.scope == Scope::Node || self.declares(mount) || self.has_content(cx, mount));
        }
        let Some(first) = mounts.first() else { return Vec::new() };
        let (service, by_hand) = (self.service.name(), self.by_hand);
        if mounts.iter().all(|mount| self.came_with_wrong_image(cx, mount)) {
            let image = self.image_with(cx, first);
            return Vec::from_iter((!by_hand).then(|| t!(caution_added_volume, service, image, path = first.target)));
        }
        let mut warnings = Vec::new();
        if first.scope == Scope::Task {
            warnings.push(t!(caution_new_volume, service, by_hand, path = first.target));
        }
        if let Some(local) = mounts.iter().find(|mount| mount.scope != Scope::Task) {
            warnings.extend(self.separation(cx, local));
        }
        warnings
    }

    /// The image of a task that has this mount. During an update, other tasks run another one.
    fn image_with(&self, cx: &Context<'_>, mount: &DataMount) -> String {
        let mut running = cx.running(self.service).into_iter().map(|(_, container)| container);
        let owner = running.find(|container| container.mounts.iter().any(|own| own.target == mount.target));
        let image = owner.map_or(&*self.service.spec.task.image, |container| &container.image);
        familiar(without_digest(image)).to_owned()
    }

    fn declares(&self, mount: &DataMount) -> bool {
        self.spec.mounts.iter().any(|own| own.target == mount.target)
    }

    /// The warning that the new tasks may run on another node than their data.
    fn separation(&self, cx: &Context<'_>, local: &DataMount) -> Option<Text> {
        let service = self.service.name();
        let may_move = !self.service.spec.mode.is_by_node() && data::may_move(cx, &self.constraints);
        if let Some((mount, home)) = data::home(cx, self.service) {
            let mut others = cx.members().filter(|host| !mount.copy_on(host).has_data_of(&home));
            if !data::can_run_on(cx, home.host, &self.constraints)
                && others.any(|host| data::can_run_on(cx, host, &self.constraints))
                && !self.by_hand
            {
                return Some(t!(caution_starts_empty, service, source = mount.source, node = home.host.name));
            }
            let away = cx.running(self.service).into_iter().find(|(host, container)| {
                container.is_in_service(cx.world.now()) && !mount.copy_on(host).has_data_of(&home)
            });
            if let Some((host, _)) = away
                && !may_move
                && !self.by_hand
            {
                return Some(t!(caution_later_data_stays, service, node = host.name));
            }
        }
        // An edit may be what lets a waiting service start, on any node.
        let is_waiting = self.by_hand && !cx.nodes().any(|node| self.constraints.iter().all(|own| own.matches(node)));
        (may_move || is_waiting || self.evicts_task(cx))
            .then(|| t!(caution_data_stays, service, by_hand = self.by_hand, source = local.source))
    }

    /// Whether the new constraints exclude a node on which a task runs. That task moves even if they allow only one node.
    fn evicts_task(&self, cx: &Context<'_>) -> bool {
        let mut nodes = cx.running(self.service).into_iter().filter_map(|(host, _)| cx.node_of(host));
        nodes.any(|node| !self.constraints.iter().all(|constraint| constraint.matches(node)))
    }

    fn has_content(&self, cx: &Context<'_>, mount: &DataMount) -> bool {
        cx.running(self.service).into_iter().any(|(host, _)| data::has_content(mount, host))
    }

    /// Whether a task's volume has none of the user's files, and the new tasks have no volume there. It is then not worth
    /// copying.
    fn came_with_wrong_image(&self, cx: &Context<'_>, mount: &DataMount) -> bool {
        let contents = cx.world.env.catalogue.contents(&self.image);
        let mut targets = self.spec.mounts.iter().map(|own| &own.target).chain(&contents.volumes);
        mount.scope == Scope::Task
            && targets.all(|target| *target != mount.target)
            && !cx.running(self.service).iter().any(|(host, _)| mount.copy_on(host).has_files)
    }
}
