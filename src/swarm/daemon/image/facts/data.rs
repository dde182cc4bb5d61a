//! Whether an image runs a data store, and where it keeps its data.

use super::version::LATEST_POSTGRES;
use super::{Fact, Source, has_word, is_listed};
use crate::swarm::daemon::Container;
use crate::swarm::daemon::engine::filesystem::is_within;
use crate::swarm::daemon::image::contents::basename;
use crate::swarm::daemon::image::servers::Server;
use crate::swarm::daemon::image::{Contents, ports, repository};
use crate::swarm::daemon::tree::normalize_path;

/// Servers with data of their own, by the name of their images.
const DATA_STORES: &str = "cassandra clickhouse cockroach couchdb elasticsearch etcd gitlab grafana influxdb jenkins kafka \
    loki mariadb meilisearch minio mongo mongodb mysql neo4j nexus3 opensearch percona portainer postgis postgres \
    postgresql prometheus qdrant solr sonarqube timescaledb zookeeper";
/// Those whose data is often meant to be lost.
const CACHES: &str = "dragonfly keydb memcached mosquitto nats rabbitmq redis valkey";
/// Words in the name of an image that say only who has built the server, or how.
const EDITIONS: &str = "alpine apache ce cp custom docker eclipse ee enterprise ha oss rpi server stack";
/// An image that keeps a volume in one of these folders runs a database.
const DATABASE_FOLDERS: [&str; 4] = ["/var/lib/mysql", "/var/lib/postgresql", "/data/db", "/bitnami/postgresql"];

/// The variables and flags that move the data folder of a server.
const FOLDER_SETTINGS: [&str; 9] = [
    "$PGDATA",
    "--datadir",
    "--dbpath",
    "--dir",
    "--storage.tsdb.path",
    "$GF_PATHS_DATA",
    "$RABBITMQ_MNESIA_DIR",
    "$RABBITMQ_MNESIA_BASE",
    "$REGISTRY_STORAGE_FILESYSTEM_ROOTDIRECTORY",
];
/// The variables that make Grafana or a registry keep its data in another service.
const BACKEND_SETTINGS: [&str; 6] = [
    "$GF_DATABASE_HOST",
    "$GF_DATABASE_URL",
    "$REGISTRY_STORAGE",
    "$REGISTRY_STORAGE_AZURE_CONTAINER",
    "$REGISTRY_STORAGE_GCS_BUCKET",
    "$REGISTRY_STORAGE_S3_BUCKET",
];

/// The variables with which a database's entrypoint creates the superuser, each with the server's port.
const SERVER_VARIABLES: [(&str, u16); 6] = [
    ("POSTGRES_PASSWORD", 5432),
    ("POSTGRES_HOST_AUTH_METHOD", 5432),
    ("MYSQL_ROOT_PASSWORD", 3306),
    ("MYSQL_ALLOW_EMPTY_PASSWORD", 3306),
    ("MARIADB_ROOT_PASSWORD", 3306),
    ("MONGO_INITDB_ROOT_PASSWORD", 27017),
];
/// Programs that have the variables, the port or the folder of a database without being one.
const COMPANIONS: &str =
    "backup backups exporter haproxy maxscale pgbouncer pgcat pgpool proxy proxysql restore router socat tunnel";

/// Whether the command-line client of a database uses this port by default.
pub(crate) fn is_database_port(port: u16) -> bool {
    matches!(port, 3306 | 5432 | 6379 | 27017)
}

pub(crate) fn is_database_file(path: &str) -> bool {
    [".db", ".sqlite", ".sqlite3"].iter().any(|extension| path.ends_with(extension))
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
    /// The entrypoint and the command that replace the image's.
    pub words: Vec<String>,
    pub env: Vec<String>,
    /// The container ports to which clients connect.
    pub ports: Vec<u16>,
    /// The targets of its writable mounts.
    pub writable: Vec<String>,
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
        let is_server = |(variable, port): &(&str, u16)| {
            let has_variable = self.variables().any(|(name, _)| name.trim_end_matches("_FILE") == *variable);
            if self.ports.contains(port) {
                has_variable || (is_named && self.words.is_empty())
            } else {
                has_variable && is_named && self.ports.is_empty() && !has_other_data
            }
        };
        SERVER_VARIABLES.iter().any(is_server) && !self.variables().any(names_server)
    }

    /// The value of a flag, or of a variable if `name` starts with `$`.
    pub fn get(&self, name: &str) -> Option<&str> {
        ports::values(name, &self.words, &self.env).pop().filter(|value| !value.is_empty())
    }

    /// Whether Redis reads its append-only file instead of its snapshot. See <https://github.com/redis/redis/issues/12484>.
    pub fn is_append_only(&self) -> bool {
        self.get("--appendonly") == Some("yes")
    }

    pub fn names_backend(&self) -> bool {
        BACKEND_SETTINGS.iter().filter_map(|name| self.get(name)).any(|value| value != "filesystem")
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
        if self.server.stateful && self.name.is_empty() {
            return Source::Declaration.states(true);
        }
        if !self.name.is_empty() {
            return Source::Catalogue.states(self.server.stateful);
        }
        let is_database_folder = |target: &String| DATABASE_FOLDERS.iter().any(|folder| is_within(target, folder));
        let is_database = settings.writable.iter().any(is_database_folder) || settings.configure_database(image);
        if is_database && !has_word(basename(image), COMPANIONS) {
            return Source::StackFile.states(true);
        }
        let name = server_name(image);
        Source::Guess.states(is_listed(name, DATA_STORES) || is_listed(name, CACHES))
    }
}

impl Container {
    /// Whether its image is that of a data store.
    pub(crate) fn keeps_data(&self) -> bool {
        self.contents.keeps_data(&self.image, &self.settings()).value
    }

    /// Whether it is a database or a queue, rather than an application that also keeps files.
    pub(crate) fn is_data_store(&self) -> bool {
        let is_application = self.contents.server.replicable
            || Server::of(&self.contents).is_some_and(|server| !server.database.is_empty());
        self.keeps_data() && !is_application
    }

    /// The folder in which its server keeps its data, if that is known.
    pub(crate) fn data_folder(&self) -> Option<String> {
        Some(Store::of(&self.image, &self.contents, &self.settings()).folder?.path)
    }

    pub(crate) fn settings(&self) -> Settings {
        let spec = self.spec();
        let service = self.task().and_then(|task| task.service_name.rsplit('_').next());
        Settings {
            name: service.unwrap_or(&self.name).to_owned(),
            words: self.program.words.to_vec(),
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

/// What a data store needs from its mounts.
#[derive(Clone, Debug)]
pub(crate) struct Store {
    /// What shows that it is a data store.
    pub source: Source,
    /// `None` if it is unknown.
    pub folder: Option<DataFolder>,
    /// It is a cache or a broker, and no flag asks it to persist anything.
    pub may_be_volatile: bool,
    pub is_append_only: bool,
}

impl Store {
    /// `None` unless the container runs a data store.
    pub fn of_container(container: &Container) -> Option<Self> {
        container.keeps_data().then(|| Self::of(&container.image, &container.contents, &container.settings()))
    }

    pub fn of(image: &str, contents: &Contents, settings: &Settings) -> Self {
        let is_append_only = settings.is_append_only();
        let persists = is_append_only || settings.get("--save").is_some_and(|rule| rule.parse::<u32>().is_ok());
        let may_be_volatile = is_listed(server_name(image), CACHES) && !persists;
        let moved = FOLDER_SETTINGS.iter().find_map(|name| Some((name.trim_start_matches('$'), settings.get(name)?)));
        let folder = match moved {
            Some((name, path)) => path
                .starts_with('/')
                .then(|| DataFolder { path: normalize_path(path), place: format!("the folder that {name} names") }),
            None => contents.volumes.last().map(|volume| {
                let path = match volume.as_str() {
                    // From version 18, which is also `latest`.
                    "/var/lib/postgresql" => {
                        let major = contents.major_version().unwrap_or_else(|| LATEST_POSTGRES.to_string());
                        format!("{volume}/{major}/docker")
                    }
                    "/var/lib/rabbitmq" => format!("{volume}/mnesia"),
                    _ => volume.clone(),
                };
                DataFolder { path, place: volume.clone() }
            }),
        };
        Self { source: contents.keeps_data(image, settings).source, folder, may_be_volatile, is_append_only }
    }
}
