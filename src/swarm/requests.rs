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
    /// The method, such as `GET`.
    pub method: &'static str,
    /// The path, such as `/`.
    pub path: String,
    /// The `User-Agent` header.
    pub agent: &'static str,
}

impl Default for HttpRequest {
    fn default() -> Self {
        Self { method: "GET", path: "/".into(), agent: "-" }
    }
}

/// The parts of a request that the released [`HttpRequest`] has no fields for.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct RequestDetails {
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
    pub criterion: Criterion,
}

impl RequestDetails {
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

    /// The request of a load or a probe that has these details.
    pub(crate) fn http_request(&self) -> HttpRequest {
        HttpRequest { path: self.server_path().to_owned(), ..HttpRequest::default() }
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

    pub(crate) fn unsupported(program: &str, option: &str) -> Self {
        Self::notice(2, &t!(container_option_not_modelled, program, option))
    }

    pub(crate) fn after(self, took: Duration) -> Self {
        Self { took, ..self }
    }
}
