//! Whether an image runs a data store, and where it keeps its data.

use super::{Fact, Source, command, has_word, is_listed};
use crate::i18n::{Text, t};
use crate::swarm::daemon::Container;
use crate::swarm::daemon::engine::filesystem::is_within;
use crate::swarm::daemon::image::built_in::data_records;
use crate::swarm::daemon::image::contents::basename;
use crate::swarm::daemon::image::record::Signs;
use crate::swarm::daemon::image::{Contents, ports, repository};
use crate::swarm::daemon::tree::normalize_path;
use std::sync::LazyLock;

/// An image that has no record is guessed to keep data if it has one of these names.
const DATA_STORES: &str = "cassandra clickhouse cockroach couchdb elasticsearch etcd gitlab grafana influxdb jenkins kafka \
    loki mariadb meilisearch minio mongo mongodb mysql neo4j nexus3 opensearch percona portainer postgis postgres \
    postgresql prometheus qdrant solr sonarqube timescaledb zookeeper";
/// Those whose data is often meant to be lost.
const CACHES: &str = "dragonfly keydb memcached mosquitto nats rabbitmq redis valkey";
/// Words in the name of an image that say only who has built the server, or how.
const EDITIONS: &str = "alpine apache ce cp custom docker eclipse ee enterprise ha oss rpi server stack";
/// Programs that have the variables, the port or the folder of a database without being one.
const COMPANIONS: &str =
    "backup backups exporter haproxy maxscale pgbouncer pgcat pgpool proxy proxysql restore router socat tunnel";
const CONFIG_EXTENSIONS: &str = "cfg cnf conf config crt css d env hcl htaccess html htpasswd ini jar js json key log lua \
    pem php properties py rb rules sh sock sql template tmpl toml ts txt vcl xml yaml yml";
const CONFIG_FOLDERS: [&str; 7] =
    ["/bin", "/docker-entrypoint-initdb.d", "/etc", "/sbin", "/usr/bin", "/usr/local/bin", "/usr/local/etc"];

static SIGNS: LazyLock<Vec<&Signs>> = LazyLock::new(|| data_records().flat_map(|record| &record.signs).collect());

/// Whether a path in a container is a configuration file or folder. A dot is not enough to tell, because
/// `/srv/shop.example.org` may well be a folder.
pub(crate) fn is_config(target: &str, contents: &Contents) -> bool {
    let name = basename(target);
    let extension = name.rsplit_once('.').map_or("", |(_, extension)| extension);
    // A Caddyfile is a file, but /vault/file is a folder.
    let is_file = (name.ends_with("file") && name != "file")
        || CONFIG_EXTENSIONS.split_whitespace().any(|known| known == extension);
    let folders = CONFIG_FOLDERS.into_iter().chain(contents.config.iter().map(|path| path.trim_end_matches('/')));
    is_file || folders.into_iter().any(|folder| is_within(target, folder))
}

/// Whether the command-line client of a database uses this port by default.
pub(crate) fn is_database_port(port: u16) -> bool {
    matches!(port, 3306 | 5432 | 6379 | 27017)
}

pub(crate) fn is_database_file(path: &str) -> bool {
    [".db", ".sqlite", ".sqlite3"].iter().any(|extension| path.ends_with(extension))
}

/// Whether a template gives each replacement of a task another value.
pub(crate) fn varies_by_task(template: &str) -> bool {
    [".Task.ID", ".Task.Name"].iter().any(|key| template.contains(key))
}

/// The program that an image is named after: `redis-server` is Redis, but `redis-exporter` and `flask-redis` are not.
fn server_name(image: &str) -> &str {
    let words = basename(repository(image)).split(['-', '_', '.']);
    match words.filter(|word| !is_listed(word, EDITIONS) && word.parse::<u32>().is_err()).collect::<Vec<_>>()[..] {
        [name] => name,
        _ => "",
    }
}

/// How a service or a container uses its image. The values may be confidential.
pub(crate) struct Settings {
    /// The name by which others reach it.
    pub name: String,
    /// The entrypoint and the command that replace the image's, as [`command::words`] reads them.
    pub words: Vec<String>,
    pub env: Vec<String>,
    /// The container ports to which clients connect.
    pub ports: Vec<u16>,
    /// The targets of its writable mounts.
    pub writable: Vec<String>,
    /// As the service states it, with any template. Empty for the default.
    pub hostname: String,
}

/// An SQLite database that a variable selects.
#[derive(Clone, Debug)]
pub(crate) struct SqliteFile {
    pub variable: String,
    /// `None` unless the value is certainly an absolute path.
    pub path: Option<String>,
}

impl SqliteFile {
    fn of(variable: &str, value: &str) -> Option<Self> {
        let is_disposable = |text| has_word(text, "cache geo geoip memory temp test tmp");
        if is_disposable(variable) || is_disposable(value) {
            return None;
        }
        let location = value.split(['?', ';']).next()?;
        let path = location.rsplit([':', '=']).next()?;
        let scheme = &location[..location.len() - path.len()];
        let is_url = has_word(scheme, "sqlite sqlite3");
        let is_file = is_database_file(path) && path.contains('/') && !path.starts_with("//") && !scheme.contains("//");
        let is_setting = has_word(variable, "connectionstrings database db sqlite");
        if !(is_url || (is_setting && (is_file || is_listed(value, "sqlite sqlite3")))) {
            return None;
        }
        // Libraries disagree on whether `sqlite:///a.db` is relative.
        let slashes = path.len() - path.trim_start_matches('/').len();
        Some(Self { variable: variable.to_owned(), path: matches!(slashes, 1 | 4).then(|| normalize_path(path)) })
    }
}

impl Settings {
    fn variables(&self) -> impl Iterator<Item = (&str, &str)> {
        self.env.iter().filter_map(|variable| variable.split_once('='))
    }

    pub fn sqlite_files(&self) -> Vec<SqliteFile> {
        self.variables().filter_map(|(name, value)| SqliteFile::of(name, value)).collect()
    }

    /// Whether they have two of a database server's variable, port and name, and no address of another server.
    /// Applications often get the same variables.
    fn configure_database(&self, image: &str) -> bool {
        let names_server = |(name, value): (&str, &str)| {
            let is_address = ["HOST", "HOSTS", "SERVER", "URL", "URI", "DSN"].iter().any(|end| name.ends_with(end));
            let mut words = value.split(['/', ':', '@']);
            is_address && !words.any(|word| word == self.name || is_listed(word, "% localhost 127.0.0.1 0.0.0.0"))
        };
        let is_named = [self.name.as_str(), server_name(image)]
            .iter()
            .any(|name| is_listed(name, "database db mariadb mongo mongodb mysql postgres postgresql"));
        // A name is weak evidence, which another port or a volume at another folder outweighs.
        let has_other_data = self.writable.iter().any(|target| !is_within(target, "/docker-entrypoint-initdb.d"));
        let is_server = |Signs { variables, port, .. }: &Signs| {
            let has_variable = self.variables().any(|(name, _)| is_listed(name.trim_end_matches("_FILE"), variables));
            if self.ports.contains(port) {
                has_variable || (is_named && self.words.is_empty())
            } else {
                has_variable && is_named && self.ports.is_empty() && !has_other_data
            }
        };
        SIGNS.iter().copied().any(is_server) && !self.variables().any(names_server)
    }

    /// The value of a flag, or of a variable if `name` starts with `$`.
    pub fn get(&self, name: &str) -> Option<&str> {
        ports::values(name, &self.words, &self.env).pop().filter(|value| !value.is_empty())
    }

    /// Whether Redis reads its append-only file instead of its snapshot. See <https://github.com/redis/redis/issues/12484>.
    pub fn is_append_only(&self) -> bool {
        self.get("--appendonly") == Some("yes")
    }

    /// Whether the flags of Redis disable persistence.
    pub fn is_memory_only(&self) -> bool {
        let Some(flag) = self.words.iter().rposition(|word| word == "--save") else { return false };
        let has_rule = self.words.get(flag + 1).is_some_and(|rule| !rule.is_empty() && !rule.starts_with("--"));
        !has_rule && !self.is_append_only()
    }

    /// Whether the command starts a router or a monitor, which has no data of its own.
    pub fn runs_other_server(&self) -> bool {
        self.words.iter().any(|word| is_listed(basename(word), "--sentinel mongos redis-sentinel"))
    }

    pub fn names_backend(&self) -> bool {
        let names = data_records().flat_map(|record| record.backend_settings.split_whitespace());
        names.filter_map(|name| self.get(name)).any(|value| value != "filesystem")
    }

    /// Whether a flag or a variable names a place in a writable mount.
    fn names_mount(&self) -> bool {
        let values = self.env.iter().chain(&self.words).filter_map(|setting| setting.rsplit('=').next());
        let mut paths = values.filter(|value| value.starts_with('/') && !basename(value).contains('.'));
        paths.any(|path| self.writable.iter().any(|target| is_within(path, target)))
    }

    /// Whether they, or else the name, show that an image without a record runs a data store.
    fn suggest_store(&self, image: &str) -> Fact<bool> {
        let has_folder = self.writable.iter().any(|target| {
            SIGNS.iter().flat_map(|signs| signs.folders.split_whitespace()).any(|folder| is_within(target, folder))
        });
        if (has_folder || self.configure_database(image)) && !has_word(basename(image), COMPANIONS) {
            return Source::StackFile.states(true);
        }
        let name = server_name(image);
        Source::Guess.states(is_listed(name, DATA_STORES) || is_listed(name, CACHES))
    }

    /// Whether they name an SQLite database in this folder, or one without a folder.
    pub fn names_database_in(&self, folder: &str) -> bool {
        let values = self.env.iter().filter_map(|variable| Some(variable.split_once('=')?.1));
        values.chain(self.words.iter().map(String::as_str)).any(|value| {
            let value = value.split('?').next().unwrap_or_default();
            let is_file = is_database_file(value);
            is_listed(value, "sqlite sqlite3")
                || ((is_file || value.starts_with("sqlite")) && value.contains(&format!("{folder}/")))
        })
    }
}

impl Contents {
    /// Whether the server of `image`, which has these contents, keeps data.
    pub(crate) fn keeps_data(&self, image: &str, settings: &Settings) -> Fact<bool> {
        if self.is_catalogued() {
            Source::Catalogue.states(self.server.stateful)
        } else if self.server.stateful {
            Source::Declaration.states(true)
        } else {
            settings.suggest_store(image)
        }
    }

    /// Whether it is an application that also keeps files, rather than a database or a queue.
    fn is_application(&self) -> bool {
        self.server.replicable || !self.record.database.is_empty()
    }

    /// Where its server keeps its data unless a setting moves it.
    pub(crate) fn default_folder(&self) -> Option<String> {
        let has_declared_volume = self.is_declared && !self.volumes.is_empty();
        match &self.record.data_folder {
            Some(folder) if !has_declared_volume => {
                let major = self.major_version().or_else(|| self.record.latest.clone());
                Some(folder.replace("{major}", &major.unwrap_or_default()))
            }
            _ => self.volumes.last().cloned(),
        }
    }

    /// The name and the value of the setting that moves the data folder.
    fn folder_setting<'a>(&'a self, settings: &'a Settings) -> Option<(&'a str, &'a str)> {
        let mut names: Vec<&str> = self.record.folder_settings.split_whitespace().collect();
        if !self.is_catalogued() {
            // It may be built from any known server. A plain word, such as MinIO's `server`, would be weak evidence.
            names.extend(data_records().flat_map(|record| record.folder_settings.split_whitespace()));
            names.retain(|name| name.starts_with(['$', '-']));
        }
        names.into_iter().find_map(|name| Some((name.trim_start_matches('$'), settings.get(name)?)))
    }

    fn data_obstacle(&self, settings: &Settings) -> Option<Obstacle> {
        if self.protocol == "redis" && settings.is_memory_only() {
            return Some(Obstacle::PersistenceOff);
        }
        let names = &self.record.node_name_settings;
        if names.is_empty() || names.split_whitespace().any(|name| settings.get(name).is_some()) {
            return None;
        }
        (settings.hostname.is_empty() || varies_by_task(&settings.hostname)).then_some(Obstacle::NewHostname)
    }

    /// Where its server keeps its data. `None` if that is unknown.
    fn data_folder(&self, settings: &Settings) -> Option<DataFolder> {
        if let Some((name, path)) = self.folder_setting(settings) {
            let is_one_path = path.starts_with('/') && !path.contains([',', '{']);
            let is_argument = name.starts_with(char::is_lowercase);
            let place = format!("the folder that {} names", if is_argument { "its command" } else { name });
            return is_one_path.then(|| DataFolder { path: normalize_path(path), place });
        }
        let mut path = self.default_folder()?;
        let place = self.volumes.iter().find(|volume| is_within(&path, volume)).unwrap_or(&path).clone();
        let targets: Vec<String> = settings.writable.iter().map(|target| normalize_path(target)).collect();
        if !targets.iter().any(|target| is_within(&path, target)) {
            let may_be_moved = !self.is_declared && self.record.folder_settings.is_empty() && settings.names_mount();
            if may_be_moved || targets.iter().any(|it| is_database_file(it) || *it == self.record.possible_folder) {
                return None;
            }
            // An application keeps what matters in some subfolders, but a database needs all of its folder.
            if self.is_application() {
                path = targets.into_iter().find(|it| is_within(it, &path) && !is_config(it, self)).unwrap_or(path);
            }
        }
        Some(DataFolder { path, place })
    }
}

impl Container {
    /// Whether its image is that of a data store.
    pub(crate) fn keeps_data(&self) -> bool {
        self.contents.keeps_data(&self.image, &self.settings()).value
    }

    /// Whether it is a database or a queue, rather than an application that also keeps files.
    pub(crate) fn is_data_store(&self) -> bool {
        self.keeps_data() && !self.contents.is_application()
    }

    /// The folder in which its server keeps its data, if that is known.
    pub(crate) fn data_folder(&self) -> Option<String> {
        Some(self.contents.data_folder(&self.settings())?.path)
    }

    /// Whether the user has mounted something that its server could keep data in.
    pub(crate) fn has_data_mount(&self) -> bool {
        let mut lasting = self.spec().mounts.iter().filter(|mount| !mount.read_only && mount.kind != "tmpfs");
        lasting.any(|mount| !is_config(&mount.target, &self.contents) && !has_word(&mount.target, "log logs run"))
    }

    pub(crate) fn settings(&self) -> Settings {
        let spec = self.spec();
        let service = self.task().and_then(|task| task.service_name.rsplit('_').next());
        Settings {
            name: service.unwrap_or(&self.name).to_owned(),
            hostname: self.task().map(|task| task.spec.api.container_spec.hostname.clone()).unwrap_or_default(),
            words: command::words(self.program.words.iter().map(String::as_str)),
            env: [self.contents.env.clone(), self.env()].concat(),
            ports: self.published_target_ports().collect(),
            writable: spec.mounts.iter().filter(|mount| !mount.read_only).map(|mount| mount.target.clone()).collect(),
        }
    }
}

/// The folder in which a server keeps its data.
#[derive(Clone, Debug)]
pub(crate) struct DataFolder {
    pub path: String,
    /// Where to mount a volume, in words that quote no setting's value.
    pub place: String,
}

/// Why a new task starts empty even if it has the same volume.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Obstacle {
    PersistenceOff,
    NewHostname,
}

impl Obstacle {
    /// A clause with the reason, and one with the remedy.
    pub fn explain(self) -> (Text, Text) {
        match self {
            Self::PersistenceOff => (t!(loss_persistence_off), t!(loss_fix_persistence)),
            Self::NewHostname => (t!(loss_new_hostname), t!(loss_fix_hostname)),
        }
    }
}

/// What a data store needs from its mounts.
#[derive(Clone, Debug)]
pub(crate) struct Store {
    /// What shows that it is a data store.
    pub source: Source,
    /// `None` if it is unknown.
    pub folder: Option<DataFolder>,
    /// It is a cache or a broker, and no flag asks it to persist anything.
    pub may_be_volatile: bool,
    /// Only a declaration says that it has state, so that state may be in memory.
    pub may_be_in_memory: bool,
    pub is_append_only: bool,
    pub obstacle: Option<Obstacle>,
}

impl Store {
    /// `None` unless the container runs a server whose data is meant to last.
    pub fn of_container(container: &Container) -> Option<Self> {
        let Container { contents, image, program, .. } = container;
        // A known image may run another program than its server.
        let is_other_program = contents.is_catalogued()
            && (!contents.server.stateful || (container.runtime.assumed_server && !contents.servers.is_empty()));
        if !program.own || is_other_program {
            return None;
        }
        let settings = container.settings();
        if !contents.keeps_data(image, &settings).value || settings.names_backend() || settings.runs_other_server() {
            return None;
        }
        let store = Self::of(image, contents, &settings);
        (!store.may_be_volatile || container.has_data_mount()).then_some(store)
    }

    pub fn of(image: &str, contents: &Contents, settings: &Settings) -> Self {
        let is_append_only = settings.is_append_only();
        let persists =
            is_append_only || settings.get("--save").is_some_and(|rule| rule.starts_with(|c: char| c.is_ascii_digit()));
        let is_cache =
            if contents.is_catalogued() { contents.record.is_cache } else { is_listed(server_name(image), CACHES) };
        let source = contents.keeps_data(image, settings).source;
        Self {
            source,
            folder: contents.data_folder(settings),
            may_be_volatile: is_cache && !persists,
            may_be_in_memory: source == Source::Declaration
                && !contents.is_declared
                && !settings.suggest_store(image).value,
            is_append_only,
            obstacle: contents.data_obstacle(settings),
        }
    }
}
