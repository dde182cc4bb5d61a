//! Tells from a service's image, name and settings what kind of program it runs, which decides what is worth reporting.
//!
//! These are guesses from the stack file and the catalogue, because the drill does not read Dockerfiles.

use super::clients::{Clients, flatten};
use super::extension::Facts;
use crate::swarm::daemon::engine::filesystem::is_within;
use crate::swarm::daemon::image::facts::command::{self, Runs};
use crate::swarm::daemon::image::facts::data::Settings;
use crate::swarm::daemon::image::facts::has_word;
use crate::swarm::daemon::image::{Contents, repository};
use serde_json::{Map, Value};

/// Dashboards and monitoring agents for operators.
const TOOLS: &str = "adminer alertmanager cadvisor dozzle exporter karma kthxbye netdata pgadmin pgadmin4 phpmyadmin portainer \
    promtail pushgateway swarmpit unsee visualizer watchtower";
/// Programs that take no requests, unless the stack says otherwise.
const BACKGROUND: &str =
    "agent backup beat celery consumer cron cronjob gc listener prune queue scheduler sidekiq sync worker";
/// Programs that prepare something and exit.
const SETUP: &str =
    "bootstrap collectstatic createbuckets init launcher migrate migration migrations migrator seed seeder setup";
/// Images of command-line clients.
const CLIENTS: &str = "cli curl flyway liquibase mc";

/// What a service is for.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Role {
    /// It is a server whose state only one process can own, such as a database or a queue.
    pub exclusive: bool,
    /// No user of the application waits for it, so a short outage does no harm.
    pub auxiliary: bool,
    /// It prepares something and exits, even if the simulator takes its program for a server.
    pub setup: bool,
}

/// How a service in a stack file uses its image.
pub(super) fn settings(name: &str, service: &Map<String, Value>, clients: &Clients) -> Settings {
    let list = |key: &str| service.get(key).and_then(Value::as_array).into_iter().flatten();
    let arguments = Vec::from_iter(list("entrypoint").chain(list("command")).map(flatten));
    let env = service.get("environment").and_then(Value::as_object).into_iter().flatten();
    let published = list("ports").filter_map(|port| u16::try_from(port["target"].as_u64()?).ok());
    let writable = list("volumes").filter(|mount| mount["read_only"] != true);
    Settings {
        name: name.to_owned(),
        hostname: service.get("hostname").map(flatten).unwrap_or_default(),
        words: command::words(arguments.iter().map(String::as_str)),
        env: env.map(|(name, value)| format!("{name}={}", flatten(value))).collect(),
        ports: published.chain(clients.named.iter().chain(&clients.routed).copied()).collect(),
        writable: writable.map(|mount| flatten(&mount["target"])).collect(),
    }
}

impl Role {
    /// `service` is the definition in the stack file, before any value is replaced.
    pub fn of(
        service: &Map<String, Value>,
        settings: &Settings,
        contents: &Contents,
        clients: &Clients,
        facts: &Facts,
    ) -> Self {
        let name = settings.name.as_str();
        let text = |key: &str| service.get(key).map(flatten).unwrap_or_default();
        let deploy = |pointer: &str| service.get("deploy").and_then(|it| it.pointer(pointer)).map(flatten);
        let (image, command) = (text("image"), format!("{} {}", text("entrypoint"), text("command")));
        let program = repository(&image).rsplit('/').next().unwrap_or_default();

        let is_store = contents.keeps_data(&image, settings).value && !contents.server.replicable;
        let has_no_data = facts.data.as_ref().map_or_else(|| settings.names_backend(), Vec::is_empty);

        let is_public = !text("ports").is_empty() || !clients.routed.is_empty();
        let has_clients = is_public || clients.exist;
        let may_exit = matches!(deploy("/restart_policy/condition").as_deref(), Some("none" | "on-failure"));
        let is_one_command = !command.contains(['&', ';', '\n']);
        let is_called = |list| has_word(name, list) || has_word(program, list);
        // The image of a database also serves to run its client, for backups and migrations.
        let runs_client = match contents.runs(&settings.words) {
            Runs::Server => false,
            Runs::Client => true,
            Runs::Unknown => {
                let is_data_folder = |target: &String| contents.volumes.iter().any(|folder| is_within(target, folder));
                let is_used_as_server = has_clients || settings.writable.iter().any(is_data_folder);
                let lacks_password = contents.startup_error(&[], &settings.env).is_some();
                // A backup script mounts the data folder in order to copy it.
                let is_backup = !has_clients && has_word(name, "backup backups cron dump dumps restore");
                is_backup || (!is_used_as_server && (lacks_password || has_word(name, SETUP)))
            }
        };
        let exclusive = is_store && !runs_client && !settings.runs_other_server() && !has_no_data;
        Self {
            exclusive,
            auxiliary: is_called(TOOLS)
                || program == "mongo-express"
                || repository(&image).ends_with("portainer/agent")
                || (!has_clients && !exclusive && is_called(BACKGROUND))
                || (!is_public && !exclusive && text("volumes").contains("docker.sock")),
            setup: may_exit
                && !is_public
                && (has_word(name, SETUP)
                    || has_word(program, CLIENTS)
                    || (is_one_command && has_word(&text("command"), SETUP))),
        }
    }
}
