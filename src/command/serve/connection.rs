//! Runs one HTTP connection, within the limits on connections and idle time.

use super::handler::Peer;
use super::reply::HttpError;
use hyper_util::rt::{TokioIo, TokioTimer};
use std::io;
use std::pin::Pin;
use std::task::{Context, Poll, ready};
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::sync::{Semaphore, SemaphorePermit};
use tokio::time::Sleep;

const MAX_CONNECTIONS: usize = 512;
const MAX_HEADER_BYTES: usize = 64 << 10;

/// How long a client may take to send a request, or to accept more of a response.
pub const IDLE_TIMEOUT: Duration = Duration::from_secs(30);
/// How long a connection over the limit is kept open to receive its error.
const REFUSAL_TIMEOUT: Duration = Duration::from_secs(1);

static CONNECTIONS: Semaphore = Semaphore::const_new(MAX_CONNECTIONS);

/// A Unix or TCP stream. Boxing it compiles the HTTP server only once.
pub trait Stream: AsyncRead + AsyncWrite + Unpin + Send {}
impl<T: AsyncRead + AsyncWrite + Unpin + Send> Stream for T {}

pub fn spawn(stream: Box<dyn Stream>, peer: Peer) {
    let connection = Connection { stream, stalled: None, permit: CONNECTIONS.try_acquire().ok() };
    let admitted = connection.permit.is_some();
    let service = hyper::service::service_fn(move |request| {
        let peer = peer.clone();
        async move {
            let response = match admitted {
                true => peer.handle(request).await,
                false => Err(HttpError(503, format!("swarmlab: too many connections; the limit is {MAX_CONNECTIONS}"))),
            };
            Ok::<_, std::convert::Infallible>(response.unwrap_or_else(HttpError::response))
        }
    });
    let served = hyper::server::conn::http1::Builder::new()
        .timer(TokioTimer::new())
        .header_read_timeout(if admitted { IDLE_TIMEOUT } else { REFUSAL_TIMEOUT })
        .keep_alive(admitted)
        .max_buf_size(MAX_HEADER_BYTES)
        .title_case_headers(true)
        .serve_connection(TokioIo::new(connection), service);
    tokio::spawn(served.with_upgrades());
}

/// A stream whose writes time out, which hyper does not provide.
struct Connection {
    stream: Box<dyn Stream>,
    stalled: Option<Pin<Box<Sleep>>>,
    permit: Option<SemaphorePermit<'static>>,
}

impl AsyncRead for Connection {
    fn poll_read(mut self: Pin<&mut Self>, context: &mut Context, buffer: &mut ReadBuf) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_read(context, buffer)
    }
}

impl AsyncWrite for Connection {
    fn poll_write(mut self: Pin<&mut Self>, context: &mut Context, bytes: &[u8]) -> Poll<io::Result<usize>> {
        let written = Pin::new(&mut self.stream).poll_write(context, bytes);
        if written.is_ready() {
            self.stalled = None;
            return written;
        }
        ready!(self.stalled.get_or_insert_with(|| Box::pin(tokio::time::sleep(IDLE_TIMEOUT))).as_mut().poll(context));
        Poll::Ready(Err(io::ErrorKind::TimedOut.into()))
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(context)
    }
}
