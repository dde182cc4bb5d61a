//! Redirections to `/dev/tcp/HOST/PORT`. The connection is modelled, and the data on it is not.

use super::expand::{Error, Expander};
use super::syntax::{Command, List, Mode, PieceKind, Redirect, Word};

pub(super) const TCP_PREFIX: &str = "/dev/tcp/";

/// The program that the owner runs to open a connection, with a host and a port as its arguments. It prints nothing if
/// it connects, and otherwise the C library's text for the error.
pub(crate) const CONNECT: &str = "connect()";

/// What [`CONNECT`] prints for a name that does not resolve.
pub(crate) const UNKNOWN_HOST: &str = "Name or service not known";

/// What a redirection opens.
pub(super) enum Target {
    /// A file name, a descriptor number or the text of a here-document.
    Word(String),
    Socket,
    /// A connection that failed, with bash's diagnostics.
    Failed([String; 2]),
}

impl Target {
    /// Expands a redirection. Connecting takes time, so it suspends the expansion as a command substitution does.
    pub(super) fn of(redirect: &Redirect, expander: &mut Expander<'_>) -> Result<Self, Error> {
        let path = expander.target(redirect)?;
        let address = path.strip_prefix(TCP_PREFIX).and_then(|address| address.split_once('/'));
        let Some((host, port)) = address else { return Ok(Self::Word(path)) };
        if redirect.mode == Mode::Here || expander.is_plain_sh() {
            return Ok(Self::Word(path));
        }
        // A name from /etc/services.
        if port.starts_with(char::is_alphabetic) {
            return Err(Error::NotModelled(path));
        }
        let words = [CONNECT, host, port].map(|text| Word::of(PieceKind::Text(text.into()), redirect.span));
        let command = Command { words: words.into(), text: path.as_str().into(), ..Command::default() };
        let error = expander.output_of(&List::of(vec![command], redirect.span))?;
        Ok(match &*error {
            "" => Self::Socket,
            UNKNOWN_HOST => Self::Failed([format!("{host}: {error}"), format!("{path}: Invalid argument")]),
            _ => Self::Failed([format!("connect: {error}"), format!("{path}: {error}")]),
        })
    }
}
