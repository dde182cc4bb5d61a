//! Reads the bind-mounted configuration of nginx and Traefik, and names the proxies whose routes stay unknown.

use super::baseline::Profile;
use super::clients::flatten;
use super::data::last_name;
use super::findings::Finding;
use super::routes::running_container;
use super::source::Source;
use super::stack::{Loader, Service, Stack, may_hold_key, simulated_path};
use super::stand_in::Part;
use super::untested::{Reason, Untested};
use crate::docker::compose::{Project, absolute};
use crate::i18n::{Text, id};
use crate::session::folder::kinds::Role;
use crate::swarm::daemon::Container;
use crate::swarm::daemon::engine::filesystem::is_within;
use crate::swarm::daemon::engine::proxy::{is_proxy_name, is_web_server_name};
use crate::swarm::daemon::image::facts::{has_word, is_listed};
use crate::swarm::daemon::image::{familiar, repository};
use crate::swarm::daemon::tree::{dir_prefix, normalize_path};
use crate::swarm::world::World;
use serde_json::{Map, Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// A folder with more files of settings is not read.
const MAX_FILES: usize = 100;
/// Docker's limit for a config is just above this.
const MAX_FILE_BYTES: usize = 500_000;
const NGINX_EXTENSIONS: &str = "conf inc template tmpl types";
const TRAEFIK_FILES: &str = "traefik.toml traefik.yaml traefik.yml";
/// Words in the paths of a web server's files that define no route.
const NOT_ROUTING: &str =
    "acme cache cert certificates certs crt dhparam htdocs html htpasswd key letsencrypt log logs pem ssl tls www";

/// Finds the files in a folder of the project, which [`ReadFile`](super::ReadFile) cannot.
#[derive(Clone, Debug, Default)]
pub(crate) enum Listing {
    #[default]
    Unavailable,
    /// The absolute paths of all files.
    Known(Vec<String>),
    /// Returns the paths of the files below a folder, relative to it.
    #[cfg(feature = "native")]
    Disk(fn(&str) -> Vec<String>),
}

impl Listing {
    fn files_in(&self, folder: &str) -> Vec<String> {
        match self {
            Self::Unavailable => Vec::new(),
            Self::Known(paths) => {
                paths.iter().filter_map(|it| it.strip_prefix(&dir_prefix(folder))).map(String::from).collect()
            }
            #[cfg(feature = "native")]
            Self::Disk(list) => list(folder),
        }
    }
}

/// A proxy whose configuration is simulated, with its command.
enum Proxy {
    Nginx(String),
    Traefik(String),
}

impl Proxy {
    fn may_use_mount(&self, target: &str) -> bool {
        match self {
            Self::Nginx(command) => is_within(target, "/etc/nginx") || command.contains(target),
            // It serves no files.
            Self::Traefik(_) => true,
        }
    }

    /// Whether the simulation may read a file of the container. No other is copied, because exports include the copies.
    fn may_read(&self, path: &str) -> bool {
        let name = last_name(path);
        let extension = name.rsplit_once('.').map_or("", |(_, extension)| extension);
        match self {
            Self::Nginx(_) if name.starts_with('.') => false,
            Self::Nginx(_) => {
                is_listed(extension, NGINX_EXTENSIONS) || path.ends_with("_params") || path.contains("/sites-")
            }
            Self::Traefik(command) => {
                let mut words = command.split([' ', '=']).skip_while(|word| !word.eq_ignore_ascii_case("--configfile"));
                words.nth(1).is_some_and(|file| absolute("/", file) == path) || is_listed(name, TRAEFIK_FILES)
            }
        }
    }
}

/// The sources of a service's mounts, as they are written.
fn written_sources<'s>(source: &'s Source, service: &str) -> impl Iterator<Item = &'s str> + use<'s> {
    let mounts = source.settings(service, "volumes").into_iter().filter_map(Value::as_array).flatten();
    mounts.filter_map(|mount| mount.as_str().or(mount["source"].as_str())?.split(':').next())
}

/// Those that lie in or near the folder from which the stack is deployed.
pub(super) fn relative_sources<'s>(source: &'s Source, service: &str) -> impl Iterator<Item = &'s str> + use<'s> {
    written_sources(source, service).filter(|text| [".", "$PWD", "${PWD}"].iter().any(|start| text.starts_with(start)))
}

/// Whether the source of a bind mount belongs to the project. An absolute path means a file of the nodes.
fn is_relative(source: &Source, service: &str, path: &str) -> bool {
    written_sources(source, service).any(|text| {
        let starts_with_variable = text.starts_with('$') && source.directory != "/";
        (starts_with_variable && is_within(path, &source.directory))
            || (!text.starts_with('/') && absolute(&source.directory, text) == path)
    })
}

impl Loader<'_> {
    /// Supplies the settings in relative bind mounts as configs. Returns the targets of those mounts, by service.
    pub fn read_proxy_mounts(&mut self, project: &mut Project, source: &Source) -> BTreeMap<String, Vec<String>> {
        let mut targets: BTreeMap<String, Vec<String>> = BTreeMap::new();
        for (name, service) in &mut project.services {
            let contents = self.catalogue.contents(&service.get("image").map(flatten).unwrap_or_default());
            let command =
                ["entrypoint", "command"].map(|key| service.get(key).map(flatten).unwrap_or_default()).join(" ");
            let proxy = match &*contents.name {
                "nginx" => Proxy::Nginx(command),
                "traefik" => Proxy::Traefik(command),
                _ => continue,
            };
            let Some(Value::Array(mounts)) = service.get_mut("volumes") else { continue };
            let mut files = BTreeMap::new();
            // An inner mount hides the files of an outer one.
            let mut binds: Vec<_> = mounts.iter_mut().filter(|mount| mount["type"] == "bind").collect();
            binds.sort_by_key(|mount| flatten(&mount["target"]).len());
            for mount in binds {
                let path = normalize_path(&flatten(&mount["source"]));
                let target = normalize_path(&flatten(&mount["target"]));
                if !proxy.may_use_mount(&target) || !is_relative(source, name, &path) {
                    continue;
                }
                let Some(found) = self.settings_in(&proxy, &path, &target) else { continue };
                let shown = simulated_path(&path, &source.directory);
                self.assume(format!("bind mount source {shown} is on every node, with the content that it has here"));
                if found.contains_key(&target) {
                    *mount = Value::Null;
                } else {
                    // The empty folder still hides the image's files, and the configs need mount points in it.
                    mount["read_only"] = false.into();
                }
                files.extend(found);
                targets.entry(name.clone()).or_default().push(target);
            }
            mounts.retain(|mount| !mount.is_null());
            for (target, (key, path)) in files {
                if let Value::Array(configs) = service.entry("configs").or_insert(json!([]))
                    && configs.iter().all(|config| config["target"] != *target)
                {
                    configs.push(json!({ "source": key, "target": target }));
                    project.configs.insert(key, Map::from_iter([("file".to_owned(), path.into())]));
                }
            }
        }
        targets
    }

    /// A name and the real path for each file of settings in a mount, by its path in the container. `None` if there is none
    /// or one cannot be copied, because a part of a configuration would be judged wrongly.
    fn settings_in(&mut self, proxy: &Proxy, source: &str, target: &str) -> Option<BTreeMap<String, (String, String)>> {
        let inside = self.options.listing.files_in(source);
        let mut paths: Vec<_> =
            inside.iter().map(|name| (format!("{target}/{name}"), format!("{source}/{name}"))).collect();
        if paths.is_empty() {
            paths.push((target.to_owned(), source.to_owned()));
        }
        paths.retain(|(target, _)| proxy.may_read(target));
        if paths.is_empty() || paths.len() > MAX_FILES {
            return None;
        }
        let mut files = BTreeMap::new();
        for (target, path) in paths {
            let content =
                (self.read)(&path).ok().filter(|it| it.len() <= MAX_FILE_BYTES && !may_hold_key(&path, it))?;
            // A stack file may be called `traefik.yml`, and only its redacted form may be exported.
            if Role::of(&path, &content) == Some(Role::Stack) {
                return None;
            }
            // Docker rejects an empty config, and a change to the content of a config.
            if !content.is_empty() {
                files.insert(
                    target,
                    (self.redactor.placeholder("mounted-file", &content.escape_ascii().to_string()), path),
                );
            }
        }
        (!files.is_empty()).then_some(files)
    }
}

/// Whether a web server mounts something that may define routes, and whose content the drill lacks.
pub(super) fn has_unread_settings(service: &Service) -> bool {
    let mounts = service.spec.task_template.container_spec.mounts.iter().map(|mount| normalize_path(&mount.target));
    mounts.chain(service.unknown_paths.iter().cloned()).any(|path| {
        let may_route = has_word(&path, "caddy caddyfile conf nginx") && !has_word(&path, NOT_ROUTING);
        may_route && !path.starts_with("/var/") && !service.read_mounts.contains(&path)
    })
}

/// Whether the name or the tag of a public service's image, or its own name, suggests a proxy.
fn looks_like_proxy(service: &Service) -> bool {
    let mut names = last_name(&service.image).split(':').chain([service.name.as_str()]);
    service.has_port() && names.any(|name| has_word(name, "caddy haproxy httpd nginx proxy traefik"))
}

/// Whether its image is one of Docker's, and so has no files of the user.
fn is_official(service: &Service) -> bool {
    !repository(familiar(&service.image)).contains('/') && !service.is_built
}

/// A certificate that the lab takes for granted, although nothing could supply it to this container.
pub(super) fn missing_certificate(service: &Service, container: &Container, world: &World) -> Option<Finding> {
    if !container.serves_as("nginx")
        || container.script
        || !is_official(service)
        || service.unknown_paths.iter().any(|it| it.contains("entrypoint"))
    {
        return None;
    }
    let mut paths = world.env.assumptions.iter().filter_map(|assumption| match assumption {
        Text::Message(id::proxy_certificate_assumed, arguments) => Some(arguments.first()?.1.to_string()),
        _ => None,
    });
    let path = paths.find(|path| {
        let is_named = container.files.iter().any(|file| String::from_utf8_lossy(&file.content).contains(path));
        is_named && container.mount_at(path).is_none() && container.files.iter().all(|file| file.path != *path)
    })?;
    let message = format!("would fail every request: real nginx does not start without {path}, which is not mounted");
    Some(
        Finding::new("not-serving", service, message)
            .with_hint("secrets", "mount that file, or correct its path".into()),
    )
}

/// A Traefik has the Docker provider in place of the Swarm provider, and so ignores the routers in `deploy.labels`.
/// Without a file provider, its requests already show that.
pub(super) fn unread_labels(stack: &Stack, service: &Service, container: &Container) -> Option<Finding> {
    let proxy = container.proxy().filter(|proxy| proxy.has_other_provider("file") && proxy.watches_containers())?;
    let has_router =
        |labels: &BTreeMap<String, String>| labels.keys().any(|key| key.starts_with("traefik.http.routers."));
    let unread = stack.services.iter().find(|it| {
        it.clients.has_proxy_labels
            && has_router(&it.spec.labels)
            && !has_router(&it.spec.task_template.container_spec.labels)
    });
    if !proxy.lacks_swarm_provider() {
        return None;
    }
    let name = &unread?.name;
    let message = format!(
        "is misconfigured: Traefik's Swarm provider is not enabled, so it does not read the `deploy.labels` of {name}"
    );
    Some(Finding::new("misconfigured", service, message).with_hint("command", "enable the Swarm provider".into()))
}

/// What to add to `known` if a service is, or may be, a proxy with routes that got no requests.
pub(super) fn unfollowed(profile: &Profile, world: &World, known: &BTreeSet<Untested>) -> Option<Untested> {
    let service = &profile.service;
    let container = running_container(world, service)?;
    if !service.needs.is_empty() || known.iter().any(|it| it.service == service.name && it.reason.is_about_routes()) {
        return None;
    }
    let name = last_name(repository(&service.image));
    let is_followed = profile.checks.iter().any(|check| check.reaches_backend() || check.fails());
    let has_file_routes = container.proxy().is_some_and(|proxy| proxy.has_other_provider("file"));
    let reason = if has_file_routes || (is_web_server_name(name) && has_unread_settings(service)) {
        Reason::Configuration
    } else if is_followed {
        return None;
    } else if !container.proxy_routes().is_empty() {
        if profile.checks.is_empty() { Reason::Unpublished } else { Reason::Rule }
    } else if is_web_server_name(name) && is_official(service) && !service.replaced.contains(&Part::Program) {
        return None;
    } else if is_proxy_name(name) || looks_like_proxy(service) {
        if container.proxy().is_some() { Reason::NoRoutes } else { Reason::Configuration }
    } else {
        return None;
    };
    Some(Untested { reason, service: service.name.clone(), route: None })
}
