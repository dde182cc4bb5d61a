//! Rules about stacks. They compare the services with the last `docker stack deploy` and the files that it read.

use super::update::is_same_spec;
use crate::docker::compose::syntax::Tree;
use crate::engine::Time;
use crate::i18n::t;
use crate::observe::why::base::advice::{Advice, Effect};
use crate::observe::why::base::context::{Command, Context};
use crate::observe::why::base::context::{Settings, StackSettings};
use crate::observe::why::base::finding::{Finding, between, some_of};
use crate::shell::{absolute, quote};
use crate::swarm::daemon::tree::File;
use crate::swarm::object::{Mode, Service};
use crate::swarm::world::record::TraceEvent;
use std::sync::Arc;

/// The label that names a service's stack.
const NAMESPACE: &str = "com.docker.stack.namespace";

pub(in crate::observe::why) fn of(service: &Service) -> Option<&str> {
    service.spec.api.labels.get(NAMESPACE).map(String::as_str)
}

/// The stack that a name such as `shop_db` would belong to.
pub(in crate::observe::why) fn prefix(name: &str) -> &str {
    name.split_once('_').map_or(name, |(stack, _)| stack)
}

/// The service that its stack file calls `name`.
pub(in crate::observe::why) fn full_name<'a>(cx: &Context<'a>, name: &str) -> Option<&'a str> {
    cx.services().find(|service| short_name(service) == Some(name)).map(|service| &**service.name())
}

fn short_name(service: &Service) -> Option<&str> {
    service.name().strip_prefix(of(service)?)?.strip_prefix('_')
}

/// A `docker stack deploy`, with the files on its host as they are now.
pub(in crate::observe::why::rules) struct Deploy<'a> {
    cx: &'a Context<'a>,
    command: &'a Command<'a>,
}

impl<'a> Deploy<'a> {
    pub(in crate::observe::why::rules) fn new(cx: &'a Context<'a>, command: &'a Command<'a>) -> Option<Self> {
        (command.docker == "stack deploy").then_some(Self { cx, command })
    }

    /// The last successful deploy of a service's stack.
    fn of(cx: &'a Context<'a>, service: &Service) -> Option<Self> {
        let stack = of(service)?;
        let deploys =
            |command: &Command<'_>| command.docker == "stack deploy" && command.changed && command.mentions(stack);
        let index = cx.last_deploys.get(stack.to_owned(), || cx.commands.iter().rposition(deploys))?;
        Some(Self { cx, command: &cx.commands[index] })
    }

    fn file(&self, path: &str) -> Option<&'a File> {
        self.cx.world.host(self.command.host).engine.paths.written().file(&absolute(self.command.dir, path))
    }

    fn read(&self, path: &str) -> Option<String> {
        self.cx.world.host(self.command.host).engine.paths.text_of(self.file(path)?)
    }

    fn paths(&self) -> Vec<&'a str> {
        self.command.values(&["-c", "--compose-file"])
    }

    fn text(&self) -> String {
        self.paths().into_iter().filter_map(|path| self.read(path)).collect::<Vec<_>>().join("\n")
    }

    /// The settings of each service in one of the files. `None` if it has been removed or made invalid since.
    fn services_in(&self, path: &str) -> Option<Arc<StackSettings>> {
        self.cx.stack_files.get((self.command.host, absolute(self.command.dir, path)), || {
            let text = self.read(path)?;
            let tree = Tree::of_valid(&text)?;
            let mut services = StackSettings::new();
            tree.for_each_value(&mut |path, value| {
                if let ["services", name, keys @ ..] = path {
                    let keys = keys.iter().map(|&key| key.to_owned()).collect();
                    let value = tree.nodes[value].text().unwrap_or_default().to_owned();
                    services.entry((*name).to_owned()).or_default().push((keys, value));
                }
            });
            Some(services.into())
        })
    }

    /// What all the files say about a service.
    fn section(&self, service: &Service) -> Settings {
        let Some(name) = short_name(service) else { return Settings::new() };
        let files = self.paths().into_iter().filter_map(|path| self.services_in(path));
        files.flat_map(|services| services.get(name).cloned().unwrap_or_default()).collect()
    }

    /// Whether a service belongs to the stack, but is not in its files.
    pub(in crate::observe::why::rules) fn omits(&self, service: &Service) -> bool {
        let is_readable = self.paths().iter().all(|path| self.services_in(path).is_some());
        of(service).is_some_and(|stack| self.command.mentions(stack)) && is_readable && self.section(service).is_empty()
    }

    fn omitted(&self) -> Vec<Arc<str>> {
        self.cx.services().filter(|service| self.omits(service)).map(|service| service.name().clone()).collect()
    }

    /// The deployed services whose settings have a variable.
    fn users_of(&self, variable: &str) -> Vec<&'a Service> {
        let own = self.cx.services().filter(|service| of(service).is_some_and(|stack| self.command.mentions(stack)));
        own.filter(|service| self.section(service).iter().any(|(_, value)| value.contains(variable))).collect()
    }

    /// Advises removing a service that the files no longer have.
    pub(in crate::observe::why::rules) fn prune(&self, service: &Service) -> Finding {
        let finding = Finding::note(t!(cause_not_pruned, service = service.name()))
            .advise(Advice::change(t!(next_prune), [Effect::Prunes(self.omitted())]));
        finding.run(self.again("", " --prune"))
    }

    /// The line that repeats the deploy after `before`.
    fn again(&self, before: &str, flags: &str) -> Option<String> {
        let host = self.cx.world.host(self.command.host);
        let line = format!("(cd {} && {before}{}{flags})", quote(self.command.dir), self.command.line());
        let is_repeatable =
            self.cx.is_working_manager(host) && self.paths().iter().all(|path| self.file(path).is_some());
        self.cx.on(host, &line).filter(|_| is_repeatable)
    }

    /// Explains that the first variable in a line of the file was replaced with nothing.
    pub(in crate::observe::why::rules) fn unset_in(&self, line: &str) -> Option<Finding> {
        let rest = line.replace("$$", "").split_once('$')?.1.trim_start_matches('{').to_owned();
        let variable =
            rest.split(|c: char| !c.is_ascii_alphanumeric() && c != '_').next().filter(|name| !name.is_empty())?;
        let defines = |path: &str| {
            let is_definition = |line: &str| {
                line.trim_start_matches("export ")
                    .split_once('=')
                    .is_some_and(|(name, value)| name == variable && !value.is_empty())
            };
            self.read(path).is_some_and(|text| text.lines().any(is_definition))
        };
        let finding = match defines(".env") {
            true => Finding::warning(t!(cause_dotenv_not_read, variable))
                .advise(Advice::edit(t!(next_export_dotenv), self.users_of(variable)))
                .run(self.again("set -a && . ./.env && ", "")),
            false if self.used_sudo() => Finding::warning(t!(cause_sudo_drops_variable, variable))
                .advise(Advice::edit(t!(next_sudo_keep), self.users_of(variable)))
                .run(self.show()),
            false => Finding::warning(t!(cause_variable_not_exported, variable))
                .advise(Advice::edit(t!(next_export, variable), self.users_of(variable)))
                .run(self.show()),
        };
        Some(finding.quote(t!(evidence_stack_file), [line]))
    }

    /// Whether the newest deploy was typed with a `sudo` that resets the environment.
    fn used_sudo(&self) -> bool {
        let mut typed = self.cx.world.env.trace.iter().rev().filter_map(|record| match &record.what {
            TraceEvent::Typed { line, .. } => Some(line.split_once("docker stack deploy")?.0),
            _ => None,
        });
        typed.next().is_some_and(|before| before.split_whitespace().next_back() == Some("sudo"))
    }

    /// The line that prints the file.
    pub(in crate::observe::why::rules) fn show(&self) -> Option<String> {
        let path = absolute(self.command.dir, self.paths().into_iter().find(|path| self.file(path).is_some())?);
        self.cx.on(self.cx.world.host(self.command.host), &format!("cat {}", quote(&path)))
    }

    /// The first line with this key whose value has a variable without a default.
    pub(in crate::observe::why::rules) fn line_with_variable(&self, key: &str) -> Option<String> {
        self.text()
            .lines()
            .map(str::trim)
            .find(|line| line.starts_with(key) && line.contains('$') && !line.contains(":-"))
            .map(str::to_owned)
    }
}

/// A variable of a service is empty because the stack file takes it from the shell.
pub(in crate::observe::why::rules) fn unset_variable(
    cx: &Context<'_>,
    service: &Service,
    variable: &str,
) -> Option<Finding> {
    let deploy = Deploy::of(cx, service)?;
    let section = deploy.section(service);
    let value = section.iter().rev().find_map(|(keys, value)| match &keys[..] {
        [key] if key == "environment" => value.strip_prefix(variable)?.strip_prefix('='),
        [key, name] if key == "environment" && name == variable => Some(value),
        _ => None,
    })?;
    deploy.unset_in(value).filter(|_| !value.contains(":-"))
}

pub(super) fn empty_variable(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let variables = service.spec.task.api.container_spec.env.iter();
    variables.filter_map(|entry| entry.strip_suffix('=').filter(|name| !name.contains('='))).find_map(|variable| {
        Some(unset_variable(cx, service, variable)?.after(t!(cause_is_empty, service = service.name(), variable)))
    })
}

/// The `container_name` in a service's stack file.
pub(in crate::observe::why::rules) fn container_name(cx: &Context<'_>, service: &Service) -> Option<String> {
    let section = Deploy::of(cx, service)?.section(service);
    section.into_iter().rfind(|(keys, _)| *keys == ["container_name"]).map(|(_, name)| name)
}

/// The stack file has keys that only Compose applies.
pub(super) fn ignored_options(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let deploy = Deploy::of(cx, service)?;
    let (section, output, name) = (deploy.section(service), deploy.command.output, service.name());
    let has = |key: &&str| {
        section.iter().any(|(keys, _)| match &keys[..] {
            [networks, _, setting] if networks == "networks" => setting == key,
            keys => keys.first().is_some_and(|first| first == key),
        })
    };
    if let Some(port) = between(output, "ignoring IP-address (", ")")
        && section.iter().any(|(_, value)| value.contains(port.split('/').next().unwrap_or(port)))
    {
        return Some(
            Finding::note(t!(cause_ignored_address, service = name, port))
                .advise(Advice::edit(t!(next_do_not_publish), [service]))
                .run(cx.inspect(service)),
        );
    }
    let reported = between(output, "Ignoring unsupported options: ", "\n").unwrap_or_default().split(", ");
    let silent = ["depends_on", "container_name", "ipv4_address"];
    let mut keys: Vec<&str> = reported.filter(|key| !key.is_empty()).chain(silent).filter(has).collect();
    // Docker calls `restart` unsupported, but applies it unless a restart policy overrides it.
    if !section.iter().any(|(path, _)| path.iter().any(|key| key == "restart_policy")) {
        keys.retain(|key| *key != "restart");
    }
    let mut finding = Finding::note(t!(cause_ignored_options, service = name, keys = some_of(&keys)));
    for key in &keys {
        finding = finding.fact(match *key {
            "depends_on" => Some(t!(evidence_depends_on)),
            "restart" => Some(t!(evidence_restart_key)),
            "build" => Some(t!(evidence_build_key)),
            "network_mode" => Some(t!(evidence_network_mode)),
            _ => None,
        });
    }
    (!keys.is_empty()).then(|| finding.run(cx.inspect(service)))
}

/// A stack file has changed since it was deployed.
pub(super) fn edited_since_deploy(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let deploy = Deploy::of(cx, service)?;
    let started = cx.world.host(deploy.command.host).wall(deploy.command.started);
    let path = deploy.paths().into_iter().find(|path| deploy.file(path).is_some_and(|file| file.at > started))?;
    Some(Finding::note(t!(cause_edited_since_deploy, path, stack = of(service)?)).run(deploy.again("", "")))
}

/// Whether the last deploy of a service's stack left it out.
pub(in crate::observe::why::rules) fn is_dropped(cx: &Context<'_>, service: &Service) -> bool {
    let refused = cx.commands.iter().rfind(|command| command.docker == "stack deploy").filter(|last| last.failed);
    if refused.is_some_and(|command| Deploy { cx, command }.omits(service)) {
        return true;
    }
    let Some(deploy) = Deploy::of(cx, service).filter(|deploy| !deploy.command.failed) else { return false };
    // The log keeps only the end of a large stack's output.
    if !deploy.section(service).is_empty() {
        return false;
    }
    let lines = deploy.command.output.lines();
    let mut deployed = lines
        .filter_map(|line| between(line, "Creating service ", " ").or(between(line, "Updating service ", " ")))
        .peekable();
    deployed.peek().is_some() && deployed.all(|name| *name != **service.name())
}

/// A service was dropped from the stack file, but the deploy left it running.
pub(super) fn not_pruned(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let deploy = Deploy::of(cx, service)?;
    is_dropped(cx, service).then(|| deploy.prune(service))
}

/// The last deploy undid what `docker service scale` or `docker service update` had changed.
pub(super) fn overridden(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let (deploy, name, stack) = (Deploy::of(cx, service)?, service.name(), of(service)?);
    let is_manual =
        |command: &&Command<'_>| matches!(command.docker, "service scale" | "service update") && command.mentions(name);
    let changes = cx.commands.iter().rev().filter(|command| command.changed);
    let mut changes = changes.filter(|each| is_manual(each) || (each.docker == "stack deploy" && each.mentions(stack)));
    changes.next().filter(|last| last.docker == "stack deploy")?;
    let first = changes.take_while(is_manual).last()?;
    let spec_at = |at: Time| {
        let mut records = cx.history.records.iter().rev().skip_while(|record| record.at > at);
        records.find_map(|record| match &record.what {
            TraceEvent::Service { name: other, mode, task, .. } if other == name => Some((*mode, task)),
            _ => None,
        })
    };
    let ((first_mode, original), (mode, changed)) = (spec_at(first.started)?, spec_at(deploy.command.started)?);
    let cause = match (mode, service.spec.mode) {
        (Mode::Replicated { replicas: scaled }, Mode::Replicated { replicas })
            if scaled != replicas && mode != first_mode =>
        {
            t!(cause_deploy_reset_scale, service = name, scaled, replicas)
        }
        _ if !is_same_spec(original, changed) && is_same_spec(original, &service.spec.task.api) => {
            t!(cause_deploy_undid_update, service = name)
        }
        _ => return None,
    };
    Some(
        Finding::note(cause)
            .advise(Advice::edit(t!(next_change_stack_file), [service]))
            .run(deploy.show().or_else(|| cx.inspect(service))),
    )
}
