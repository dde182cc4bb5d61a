//! `swarmlab ctl`: runs lab commands in a running server and relays their output and exit status.

use super::{PORT_VARIABLE, SOCKETS_VARIABLE};
use crate::args::CtlArgs;
use serde_json::{Value, json};
use std::io::{self, BufRead, BufReader, IsTerminal, Read, Write};
use std::net::{Ipv4Addr, TcpStream};
use std::path::{Path, PathBuf};

trait Stream: Read + Write {}
impl<T: Read + Write> Stream for T {}

pub fn ctl(args: &CtlArgs) -> u8 {
    let status = connect(args).and_then(|stream| relay(args, stream).map_err(|error| error.to_string()));
    status.unwrap_or_else(|problem| {
        errln!("swarmlab ctl: {problem}");
        2
    })
}

fn connect(args: &CtlArgs) -> Result<Box<dyn Stream>, String> {
    let variable = |name| std::env::var(name).ok().filter(|value| !value.is_empty());
    let address = match (&args.sockets, args.tcp) {
        (None, None) => {
            (variable(SOCKETS_VARIABLE).map(PathBuf::from), variable(PORT_VARIABLE).and_then(|port| port.parse().ok()))
        }
        (folder, port) => (folder.clone(), port),
    };
    let (name, stream) = match address {
        (Some(folder), _) => (folder.display().to_string(), connect_socket(&folder)),
        (None, Some(port)) => {
            let stream = TcpStream::connect((Ipv4Addr::LOCALHOST, port));
            (format!("127.0.0.1:{port}"), stream.map(|stream| Box::new(stream) as Box<dyn Stream>))
        }
        (None, None) => {
            return Err("no server given; use --sockets DIR or --tcp PORT, or run under `swarmlab serve --`".into());
        }
    };
    stream.map_err(|error| format!("cannot connect to {name}: {error}; is `swarmlab serve` running?"))
}

/// Connects to the first host. Its socket stays open even when the simulated host is down.
#[cfg(unix)]
fn connect_socket(folder: &Path) -> io::Result<Box<dyn Stream>> {
    let connect = |name: &str| std::os::unix::net::UnixStream::connect(folder.join(format!("{name}.sock")));
    let [alias, manager, host] = super::CTL_SOCKETS;
    Ok(Box::new(connect(alias).or_else(|_| connect(manager)).or_else(|error| connect(host).map_err(|_| error))?))
}

#[cfg(not(unix))]
fn connect_socket(_: &Path) -> io::Result<Box<dyn Stream>> {
    Err(io::Error::other("Unix sockets are not available on this system; use --tcp"))
}

fn relay(args: &CtlArgs, mut stream: Box<dyn Stream>) -> io::Result<u8> {
    let (commands, timeout) = (args.commands.join(" "), args.timeout);
    let body = json!({ "commands": commands, "paced": args.paced, "timeout_ns": timeout.as_nanos() }).to_string();
    // An HTTP/1.0 response is not chunked, so it can be read line by line.
    write!(stream, "POST /swarmlab/ctl HTTP/1.0\r\nHost: localhost\r\nContent-Length: {}\r\n\r\n{body}", body.len())?;
    let lines = BufReader::new(stream).lines();
    for line in lines.skip_while(|line| line.as_ref().is_ok_and(|line| !line.is_empty())).skip(1) {
        let record: Value = line?.parse().map_err(|_| io::Error::other("the server is not `swarmlab serve`"))?;
        if let Some(message) = record["message"].as_str() {
            return Err(io::Error::other(message));
        }
        let output = record["stdout"].as_str().unwrap_or_default();
        match io::stdout().is_terminal() {
            true => out!("{}", output.replace("\r\n", "\n")),
            false => out_styled!("{output}"),
        }
        err!("{}", record["stderr"].as_str().unwrap_or_default());
        if record["timed_out"] == true {
            errln!("swarmlab ctl: interrupted after {timeout} of simulated time; --timeout raises the limit");
        }
        if let Some(status) = record["exit"].as_i64() {
            return Ok(u8::try_from(status).unwrap_or(1));
        }
    }
    Err(io::Error::other("the server closed the connection before the commands finished"))
}
