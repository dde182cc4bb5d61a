//! Requests between programs: the clients that send them, and the table that tracks them.
//!
//! [`programs`] has `curl`, `wget`, `nc`, `ping` and the DNS tools. They run on hosts and in containers alike, and see the
//! cluster only through [`client::Network`]. [`table`] and [`load`] hold the requests in flight, which `world` advances.

pub(crate) mod activity;
pub mod client;
pub(crate) mod criterion;
mod curl;
pub mod load;
pub mod nc;
pub mod options;
pub mod ping;
pub mod programs;
pub(crate) mod servers;
pub mod table;
pub mod trace;

use crate::engine::Duration;
use crate::i18n::{Text, t};
use criterion::Criterion;

/// An HTTP request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HttpRequest {
    pub method: &'static str,
    pub path: String,
    /// The `User-Agent` header.
    pub agent: &'static str,
    /// The `Host` header. The default is the server's address.
    pub host: Option<String>,
    /// Other headers, with lowercase names.
    pub headers: Vec<(String, String)>,
    /// Whether the client uses TLS. `None` if it speaks whatever the port expects.
    pub tls: Option<bool>,
    /// The client uses the server's own protocol, so that a database responds too, except on a port for browsers.
    pub native: bool,
    /// The path of a `load`, a probe or a call. A proxy routes by it, and other servers see [`Self::server_path`].
    pub proxy_path: Option<String>,
    /// The client sends no TCP keepalives, although its program usually does.
    pub no_keepalive: bool,
    pub(crate) criterion: Criterion,
}

impl Default for HttpRequest {
    fn default() -> Self {
        let (host, headers, tls, native, proxy_path, no_keepalive, criterion) = Default::default();
        Self {
            method: "GET",
            path: "/".into(),
            agent: "-",
            host,
            headers,
            tls,
            native,
            proxy_path,
            no_keepalive,
            criterion,
        }
    }
}

impl HttpRequest {
    /// A request for a URL's host and port.
    pub(crate) fn for_host(host: &str, port: u16, tls: Option<bool>) -> Self {
        let default_port = if tls == Some(true) { 443 } else { 80 };
        let host = if port == default_port { host.to_owned() } else { format!("{host}:{port}") };
        Self { host: Some(host), tls, ..Self::default() }
    }

    /// The path that a server other than a proxy looks up. A sender that accepts a 404 needs none but `/`.
    pub(crate) fn server_path(&self) -> &str {
        match &self.proxy_path {
            Some(path) if self.criterion != Criterion::ServiceWorks => path,
            _ => "/",
        }
    }

    /// This request as a load or a probe sends it.
    pub(crate) fn as_probe(&self) -> Self {
        Self { method: "GET", path: self.server_path().to_owned(), agent: "-", ..self.clone() }
    }

    /// Adds a header that is given as `Name: value`.
    pub(crate) fn add_header(&mut self, header: &str) {
        match header.split_once(':').map(|(name, value)| (name.to_lowercase(), value.trim().to_owned())) {
            Some((name, value)) if name == "host" => self.host = Some(value),
            header => self.headers.extend(header),
        }
    }
}

/// Prefix of every line that comes from the simulator rather than from a simulated program.
pub(crate) const NOTICE: &str = "swarmlab: ";

/// The result of a program.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CommandOutput {
    /// Standard output.
    pub out: String,
    /// Standard error.
    pub err: String,
    /// Its exit status.
    pub status: i32,
    /// How long it ran.
    pub took: Duration,
    /// Downloads, as file name and content.
    pub saved: Vec<(String, String)>,
    /// The program was asked for something that is not modelled.
    pub is_unmodelled: bool,
}

impl CommandOutput {
    pub(crate) fn success(out: impl Into<String>) -> Self {
        Self { out: out.into(), ..Self::default() }
    }

    pub(crate) fn failed(status: i32, err: impl Into<String>) -> Self {
        Self { err: err.into(), status, ..Self::default() }
    }

    pub(crate) fn notice(status: i32, text: &Text) -> Self {
        Self::failed(status, format!("{NOTICE}{text}\n"))
    }

    pub(crate) fn unmodelled(status: i32, text: &Text) -> Self {
        Self { is_unmodelled: true, ..Self::notice(status, text) }
    }

    pub(crate) fn unsupported(program: &str, option: &str) -> Self {
        Self::unmodelled(2, &t!(container_option_not_modelled, program, option))
    }

    pub(crate) fn after(self, took: Duration) -> Self {
        Self { took, ..self }
    }
}
