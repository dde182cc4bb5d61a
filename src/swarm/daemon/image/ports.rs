//! Finds ports in commands, variables and configuration files: those that a server opens and those that a probe tests.

use super::Contents;
use super::built_in::{self, text};
use super::contents::basename;
use super::facts::{has_word, is_listed};
use crate::swarm::daemon::Container;
use crate::swarm::daemon::mounts::HostFileSystem;
use crate::swarm::daemon::tree::{Tree, normalize_path};
use crate::swarm::requests::programs::Probe;
use crate::swarm::rules::Rules;

/// The extensions of servers' configuration files, and the names of those that have none.
const SETTINGS_FILES: &str = "Caddyfile cfg cnf conf config hcl ini json properties template toml xml yaml yml";

/// Whether a file is a server's first argument, or the value of a flag such as `--config`.
fn names_as_settings(words: &[String], path: &str) -> bool {
    let parts: Vec<&str> = words.iter().flat_map(|word| word.split('=')).collect();
    let Some(index @ 1..) = parts.iter().position(|part| *part == path) else { return false };
    let previous = parts[index - 1];
    let is_first_argument = index == 1 && !previous.starts_with('-');
    is_first_argument || matches!(previous, "-c" | "-f") || previous.contains("conf") || previous.contains("defaults")
}

/// The values of a flag, or of a variable if `option` starts with `$`. A leading `*` matches any prefix.
pub(crate) fn values<'a>(option: &str, words: &'a [String], env: &'a [String]) -> Vec<&'a str> {
    let (option, words) = option.strip_prefix('$').map_or((option, words), |name| (name, env));
    let mut found = Vec::new();
    for (index, word) in words.iter().enumerate() {
        let next = words.get(index + 1).map_or("", String::as_str);
        let (name, value) = word.split_once('=').unwrap_or((word, next));
        let matches = match option.strip_prefix('*') {
            Some(suffix) => name.to_ascii_lowercase().ends_with(&suffix.to_ascii_lowercase()),
            None => name == option || (option.starts_with("--") && name.eq_ignore_ascii_case(option)),
        };
        if matches {
            found.push(value);
        } else if option.len() == 2 && option.starts_with('-') {
            found.extend(word.strip_prefix(option));
        }
    }
    found
}

/// The ports in a list of ports, addresses or URLs.
pub(super) fn ports_in(text: &str) -> Vec<u16> {
    let port =
        |item: &str| item.trim_matches(['"', '\'']).trim_end_matches("/tcp").rsplit(':').next()?.parse::<u16>().ok();
    text.split([',', ' ', '\t', '=']).filter_map(port).filter(|port| *port != 0).collect()
}

/// Whether a host name or an address, with or without a scheme and a port, is a loopback address.
fn is_loopback(text: &str) -> bool {
    let text = text.trim_matches(['"', '\'', '-']);
    let host = text.split_once("://").map_or(text, |(_, rest)| rest);
    ["127.", "localhost:", "[::1]"].iter().any(|prefix| host.starts_with(prefix)) || matches!(host, "localhost" | "::1")
}

/// The ports in a list of addresses that are bound only to loopback addresses.
fn loopback_ports<'a>(lists: impl IntoIterator<Item = &'a str>) -> Vec<u16> {
    let items = lists.into_iter().flat_map(|list| list.split([',', ' ', '\t', '=']));
    let (private, public): (Vec<&str>, Vec<&str>) = items.partition(|item| is_loopback(item));
    let public: Vec<u16> = public.into_iter().flat_map(ports_in).collect();
    private.into_iter().flat_map(ports_in).filter(|port| !public.contains(port)).collect()
}

/// The values of the directives with these names in a configuration file.
fn directives(file: &str, is_wanted: impl Fn(&str) -> bool) -> impl Iterator<Item = &str> {
    let statements =
        file.lines().filter_map(|line| line.split('#').next()).flat_map(|line| line.split([';', '{', '}']));
    let pairs = statements.filter_map(|statement| statement.trim().split_once([' ', '\t', '=', ':']));
    pairs.filter(move |(name, _)| is_wanted(name)).map(|(_, value)| value)
}

/// Whether a server's flags, or else its configuration, bind all of its ports to loopback addresses.
fn binds_loopback(servers: &[String], words: &[String], config: &str) -> bool {
    let programs = words.iter().take(3).chain(servers).map(|word| basename(word));
    let Some(server) = programs.flat_map(|program| built_in::commands("bind", program)).next() else { return false };
    let mut addresses = Vec::new();
    for option in text(server, "options").split_whitespace() {
        addresses.extend(values(option, words, &[]));
        // A flag may take several addresses.
        let rest = words.iter().skip_while(|word| *word != option).skip(2);
        addresses.extend(rest.map(String::as_str).take_while(|word| word.parse::<std::net::IpAddr>().is_ok()));
    }
    if addresses.is_empty() {
        addresses
            .extend(directives(config, |name| text(server, "directives").split(' ').any(|known| known == name)).last());
    }
    let mut items =
        addresses.iter().flat_map(|list| list.split([',', ' ', '\t', '='])).filter(|item| !item.is_empty()).peekable();
    items.peek().is_some() && items.all(is_loopback)
}

/// The part of a database's URL that has the credentials, the host and the port.
fn database_authority(word: &str) -> Option<&str> {
    let (scheme, rest) = word.split_once("://")?;
    if !has_word(scheme, "mongodb postgres postgresql redis rediss valkey") {
        return None;
    }
    rest.split(['/', '?']).next()
}

/// The connection that a command makes, according to its `[[probe]]` or `[[client]]` table.
fn connection(
    probe: &'static toml::Value,
    words: &[String],
    env: &[String],
    server_port: Option<u16>,
) -> Option<Probe> {
    let (program, arguments) = words.split_first()?;
    let option = |key| text(probe, key).split_whitespace().find_map(|name| values(name, arguments, env).pop());
    let url = arguments.iter().find_map(|word| database_authority(word));
    let credentials = url.and_then(|url| url.rsplit_once('@'));
    let password = option("password_options").or_else(|| credentials?.0.rsplit(':').next());
    let url = credentials.map(|(_, address)| address).or(url);
    let address = option("host_options").or(url).unwrap_or(text(probe, "default_host"));
    let (given_host, port) = address.split_once(':').map_or((address, None), |(host, port)| (host, Some(port)));
    let host = if given_host.is_empty() || given_host.starts_with('/') { "localhost" } else { given_host };
    let uses_socket = host == "localhost" && probe.get("socket").is_some();
    let port = match (option("port_options").or(port), server_port) {
        (Some(port), _) => port.parse().ok()?,
        (None, Some(port)) if uses_socket => port,
        (None, _) => probe["port"].as_integer()?.try_into().ok()?,
    };
    let output = |key| match text(probe, key) {
        line if line.is_empty() || option("quiet").is_some() => String::new(),
        line => {
            let line = line.replace("{port}", &port.to_string()).replace("{program}", basename(program));
            line.replace("{host}", if given_host.is_empty() { host } else { given_host }) + "\n"
        }
    };
    let status = probe["status"].as_integer()?.try_into().ok()?;
    Some(Probe {
        host: host.to_owned(),
        port,
        success: output("success"),
        failure: output("failure"),
        unknown_host: output("unknown_host"),
        password: password.map(str::to_owned),
        status,
    })
}

impl Contents {
    /// Recognises a readiness probe command. `server_port` is the port of the container's server, if it is not the
    /// default.
    pub(crate) fn probe(&self, words: &[String], env: &[String], server_port: Option<u16>) -> Option<Probe> {
        let (program, arguments) = words.split_first()?;
        let program = Some(basename(program)).filter(|name| self.lists_program(name))?;
        let probe = *built_in::commands("probe", program).first()?;
        let required = text(probe, "arguments");
        let mut tokens = arguments.iter().flat_map(|word| word.split(['(', ')', '{', ':', ' ', '"', '\'']));
        if !required.is_empty() && !tokens.any(|token| token.eq_ignore_ascii_case(required)) {
            return None;
        }
        connection(probe, words, env, server_port)
    }

    /// The values of the directives that name ports in a configuration file.
    fn port_values<'a>(&self, file: &'a str) -> Vec<&'a str> {
        directives(file, |name| self.port_directives.iter().any(|directive| directive == name)).collect()
    }
}

impl Container {
    /// Recognises a probe that runs in this container with the variables `env`.
    pub(crate) fn probe(&self, words: &[String], env: &[String]) -> Option<Probe> {
        self.contents.probe(words, env, self.ports.as_ref().and_then(|ports| ports.first().copied()))
    }

    /// The connection that a database's client makes before its query.
    pub(crate) fn query_connection(&self, words: &[String], env: &[String]) -> Option<Probe> {
        let client = *built_in::commands("client", basename(words.first()?)).first()?;
        let parts = words.iter().flat_map(|word| word.split(' ')).filter(|part| part.contains(['=', '-']));
        let mut options = parts.filter_map(|part| part.split('=').next());
        if options.any(|option| text(client, "unless").split(' ').any(|listed| listed == option)) {
            return None;
        }
        connection(client, words, env, self.ports.as_ref().and_then(|ports| ports.first().copied()))
    }

    /// Whether its server accepts connections to a port only from inside its network namespace.
    pub(crate) fn is_loopback_only(&self, port: u16) -> bool {
        self.loopback_ports.contains(&port) && !self.runtime.has_socket((port, false))
    }

    /// The text of a file that is searched for the settings of the server that `words` start. The search is wider than
    /// what a server reads, so it skips a withheld file, such as a key, unless the command, or its name and place, mark
    /// it as settings.
    pub(crate) fn settings_in(&self, layer: &Tree, disk: &HostFileSystem, path: &str, words: &[String]) -> String {
        let Some(file) = self.file(layer, disk, path) else { return String::new() };
        if file.is_withheld() && !names_as_settings(words, path) && !self.contents.config.iter().any(|it| it == path) {
            let is_in_place = self.contents.config.iter().any(|config| path.starts_with(config.as_str()))
                || words.iter().any(|word| word.ends_with(path));
            let extension = path.rsplit(['.', '/']).next().unwrap_or_default();
            if !is_in_place || !is_listed(extension, SETTINGS_FILES) {
                return String::new();
            }
        }
        disk.text_of(&file).unwrap_or_default()
    }

    /// Decides where the server listens, given the command that starts it.
    pub(crate) fn configure_ports(&mut self, words: &[String], disk: &HostFileSystem, rules: Rules) {
        let image = &self.contents;
        self.loopback_ports = Vec::new();
        if image.port_options.is_empty() && image.port_directives.is_empty() && image.protocol.is_empty() {
            return;
        }
        let reads_env = image.port_options.iter().any(|option| option.contains('$'));
        let env = if reads_env { [image.env.clone(), self.env()].concat() } else { Vec::new() };
        // `main` replaces the image's first port, and `extra` is opened as well.
        let (mut main, mut extra, mut implied) = (Vec::new(), Vec::new(), Vec::new());
        let (mut addresses, mut config) = (Vec::new(), String::new());
        for option in &image.port_options {
            if let Some((flag, port)) = option.split_once('=') {
                implied.extend(ports_in(port).into_iter().filter(|_| words.iter().any(|word| word == flag)));
                continue;
            }
            let target = if option.starts_with('+') { &mut extra } else { &mut main };
            let found = values(option.trim_start_matches('+'), words, &env);
            target.extend(found.iter().copied().flat_map(ports_in));
            // An additional port may be one that is only advertised.
            addresses.extend(found.into_iter().filter(|_| !option.starts_with('+')));
        }
        let chosen_by_option = !main.is_empty();
        let mut has_opaque_config = false;
        for path in self.supplied_paths(disk) {
            let is_main = image.config.contains(&path) || words.iter().any(|word| word.ends_with(&path));
            let folder = format!("{path}/");
            let related = |config_path: &String| {
                config_path.starts_with(&folder) || (config_path.ends_with('/') && path.starts_with(config_path))
            };
            if !is_main && !image.config.iter().any(related) {
                continue;
            }
            let content = self.settings_in(&self.layer, disk, &path, words);
            let ports: Vec<u16> =
                image.port_values(&content).into_iter().filter_map(|value| ports_in(value).first().copied()).collect();
            config += &format!("{content}\n");
            has_opaque_config |= ports.is_empty() && self.written(disk).all(|(other, _)| !other.starts_with(&folder));
            let includes_default = content.contains("conf.d/*");
            if is_main && !includes_default && !chosen_by_option { &mut main } else { &mut extra }.extend(ports);
        }
        if main.is_empty() {
            main = implied;
        }
        self.loopback_ports = match binds_loopback(&image.servers, words, &config) {
            true if !main.is_empty() => main.clone(),
            true => self.behaviour.listen.iter().chain(&extra).copied().chain(self.published_target_ports()).collect(),
            false => loopback_ports(addresses.into_iter().chain(image.port_values(&config))),
        };
        let guesses_ports = self.behaviour.guesses_ports;
        if main.is_empty() && extra.is_empty() && (!has_opaque_config || guesses_ports) {
            self.ports = None;
            return;
        }
        // A flag states the port, whereas an application may ignore a variable such as PORT.
        let has_flag = chosen_by_option && image.port_options.iter().any(|it| !values(it, words, &[]).is_empty());
        let is_stated = self.has_fixed_ports() || (has_flag && rules.guesses_yield_to_facts);
        // A configuration that the lab cannot interpret may open any of the published ports.
        if (guesses_ports && !is_stated) || (main.is_empty() && extra.is_empty()) {
            extra.extend(self.published_target_ports());
        }
        let defaults = self.behaviour.listen.iter().skip(usize::from(!main.is_empty()));
        self.ports = Some(main.iter().chain(defaults).chain(&extra).copied().collect());
    }

    /// The paths that were mounted, written or copied into the container.
    pub(crate) fn supplied_paths(&self, disk: &HostFileSystem) -> Vec<String> {
        let mut paths: Vec<String> = self.files.iter().map(|file| normalize_path(&file.path)).collect();
        paths.extend(self.mounts.iter().map(|mount| normalize_path(&mount.target)));
        paths.extend(self.written(disk).map(|(path, _)| path));
        if !self.contents.id.is_empty() {
            paths.extend(self.contents.files.within("/").map(|(path, _)| path.to_owned()));
        }
        paths
    }
}
