//! The Engine API endpoints for building and distributing images and plugins.
//!
//! The response to an [`Operation`] is a `Response::Executed` with the daemon's progress output, unless it names a
//! [`Response`](super::Response) of their own.

pub(crate) mod usage;

use std::collections::BTreeMap;

/// What an API client's `AuthConfig` amounts to. The model accepts any password, so it never sees one.
#[derive(Clone, Debug, PartialEq, Hash)]
pub enum Credentials {
    Anonymous,
    /// Without a `registry`, they apply to that of the request's image.
    Sent {
        registry: Option<String>,
    },
}

#[derive(Clone, Debug, PartialEq, Hash)]
pub enum Operation {
    Build(Build),
    /// Source and target.
    Tag(String, String),
    /// Container, optional name, and Dockerfile instructions.
    Commit(String, Option<String>, Vec<String>),
    Push(String),
    /// A failure that the client itself would report is in the output, with status 1.
    Copy(FileCopy),
    /// The registry's domain.
    Login(String),
    Logout(String),
    /// Attaches the host's credentials to this client's service requests, as `X-Registry-Auth` does.
    ForwardCredentials,
    /// Uses an API client's own credentials for the request that follows, in place of the host's.
    Present(Credentials),
    /// Checks a login to a registry's domain. Unlike [`Self::Login`], it stores nothing on the host.
    Authenticate(String),
    /// Reference and local name. The plugin starts disabled.
    PluginInstall(String, String),
    /// Name, new state (`None` removes the plugin), and whether to force it.
    PluginChange(String, Option<bool>, bool),
    /// Returns `Response::Plugins`.
    PluginList,
    /// The filters. Returns `Response::ImagesPruned`.
    ImagePrune(BTreeMap<String, Vec<String>>),
    /// Returns `Response::DiskUsage`.
    DiskUsage,
    /// A container, and its new limit in nanocores.
    UpdateCpus(String, i64),
}

#[derive(Clone, Debug, Default, PartialEq, Hash)]
pub struct Build {
    /// The absolute path of the build context on the daemon's host, or empty for none.
    pub context: String,
    pub dockerfile: String,
    /// The absolute path from which `dockerfile` was read, if any.
    pub dockerfile_path: String,
    pub tags: Vec<String>,
    /// `NAME=VALUE` pairs.
    pub arguments: Vec<String>,
    pub target: String,
}

/// The arguments of `docker cp`. The paths are absolute, but keep a final `/` or `/.`.
#[derive(Clone, Debug, PartialEq, Hash)]
pub struct FileCopy {
    pub container: String,
    pub source: String,
    pub target: String,
    pub to_container: bool,
}

impl Operation {
    /// The path of the real endpoint, for error messages.
    pub(crate) fn path(&self) -> String {
        match self {
            Self::Build(_) => "/build".into(),
            Self::Tag(image, _) => format!("/images/{image}/tag"),
            Self::Commit(..) => "/commit".into(),
            Self::Copy(copy) => format!("/containers/{}/archive", copy.container),
            Self::Push(image) => format!("/images/{image}/push"),
            Self::Login(_) | Self::Logout(_) | Self::ForwardCredentials | Self::Present(_) | Self::Authenticate(_) => {
                "/auth".into()
            }
            Self::PluginInstall(..) | Self::PluginChange(..) | Self::PluginList => "/plugins".into(),
            Self::ImagePrune(_) => "/images/prune".into(),
            Self::UpdateCpus(container, _) => format!("/containers/{container}/update"),
            Self::DiskUsage => "/system/df".into(),
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct PluginSummary {
    pub id: String,
    pub name: String,
    pub enabled: bool,
}
