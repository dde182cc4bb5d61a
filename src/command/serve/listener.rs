//! Opens the Unix sockets and loopback ports, and removes the socket files afterwards.

use super::handler::{Peer, Server};
use super::{PORT_VARIABLE, connection};
use crate::args::ServeArgs;
use crate::net::HostId;
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

/// The pause after a failed `accept`, which usually means that no file descriptor is free.
const ACCEPT_RETRY: Duration = Duration::from_millis(50);

/// Where the server listens.
#[derive(Default)]
pub struct Endpoints {
    /// Host names with their `DOCKER_HOST` values.
    pub addresses: Vec<(String, String)>,
    /// The environment that directs clients to this server.
    pub variables: Vec<(&'static str, String)>,
    socket_files: Vec<PathBuf>,
    temporary_folder: Option<tempfile::TempDir>,
}

impl Endpoints {
    pub async fn open(args: &ServeArgs, hosts: &[&str], server: Arc<Server>) -> Result<Self, String> {
        let mut endpoints = Self::default();
        if args.sockets.is_none() && args.tcp.is_none() {
            let folder = tempfile::TempDir::with_prefix("swarmlab-");
            endpoints.temporary_folder = Some(folder.map_err(|error| format!("{error}; use --sockets DIR"))?);
        }
        let temporary = endpoints.temporary_folder.as_ref().map(|folder| folder.path().to_owned());
        if let Some(folder) = args.sockets.clone().or(temporary) {
            endpoints.open_sockets(&folder, hosts, &server)?;
        }
        if let Some(first) = args.tcp {
            endpoints.open_ports(first, hosts, &server).await?;
        }
        endpoints.variables.insert(0, ("DOCKER_HOST", endpoints.addresses[0].1.clone()));
        Ok(endpoints)
    }

    async fn open_ports(&mut self, first: u16, hosts: &[&str], server: &Arc<Server>) -> Result<(), String> {
        for (index, name) in (0..).zip(hosts) {
            let port = if first == 0 { Some(0) } else { first.checked_add(index) };
            let port = port.ok_or("each host needs a port below 65536; choose a lower --tcp")?;
            let failed = |error| format!("cannot listen on 127.0.0.1:{port}: {error}; --tcp 0 picks free ports");
            let listener = tokio::net::TcpListener::bind((Ipv4Addr::LOCALHOST, port)).await.map_err(failed)?;
            let address = listener.local_addr().map_err(failed)?;
            self.addresses.push((name.to_string(), format!("tcp://{address}")));
            if index == 0 {
                self.variables.push((PORT_VARIABLE, address.port().to_string()));
            }
            let peer = Peer { server: server.clone(), host: HostId(index), tcp: true };
            tokio::spawn(async move {
                loop {
                    match listener.accept().await {
                        Ok((stream, _)) => {
                            let _ = stream.set_nodelay(true);
                            connection::spawn(Box::new(stream), peer.clone());
                        }
                        Err(_) => tokio::time::sleep(ACCEPT_RETRY).await,
                    }
                }
            });
        }
        Ok(())
    }

    #[cfg(not(unix))]
    fn open_sockets(&mut self, _: &Path, _: &[&str], _: &Arc<Server>) -> Result<(), String> {
        Err("Unix sockets are not available on this system; use --tcp 0".into())
    }

    #[cfg(unix)]
    fn open_sockets(&mut self, folder: &Path, hosts: &[&str], server: &Arc<Server>) -> Result<(), String> {
        use std::os::unix::fs::{DirBuilderExt, FileTypeExt, MetadataExt, PermissionsExt};

        let created = std::fs::DirBuilder::new().recursive(true).mode(0o700).create(folder);
        let absolute = created.and_then(|()| std::path::absolute(folder));
        let folder = absolute.map_err(|error| format!("cannot create {}: {error}", folder.display()))?;
        self.variables.push((super::SOCKETS_VARIABLE, folder.display().to_string()));
        let [alias, defaults @ ..] = super::CTL_SOCKETS;
        let mut sockets: Vec<(u16, &str)> = (0..).zip(hosts.iter().copied()).collect();
        if defaults.iter().find(|name| hosts.contains(*name)) != hosts.first() {
            sockets.push((0, alias));
        }
        for (index, name) in sockets {
            let path = folder.join(format!("{name}.sock"));
            let failed = |error| format!("cannot listen on {}: {error}; choose another --sockets", path.display());
            let is_stale = path.symlink_metadata().is_ok_and(|file| file.file_type().is_socket())
                && std::os::unix::net::UnixStream::connect(&path)
                    .is_err_and(|error| error.kind() == std::io::ErrorKind::ConnectionRefused);
            if is_stale {
                std::fs::remove_file(&path).map_err(failed)?;
            }
            let listener = tokio::net::UnixListener::bind(&path).map_err(failed)?;
            self.socket_files.push(path.clone());
            std::fs::set_permissions(&path, std::fs::Permissions::from_mode(0o600)).map_err(failed)?;
            let owner = path.metadata().map_err(failed)?.uid();
            if name != alias {
                self.addresses.push((name.to_string(), format!("unix://{}", path.display())));
            }
            let peer = Peer { server: server.clone(), host: HostId(index), tcp: false };
            tokio::spawn(async move {
                loop {
                    match listener.accept().await {
                        // Another user may have connected before the permissions were set.
                        Ok((stream, _)) if stream.peer_cred().is_ok_and(|user| ![owner, 0].contains(&user.uid())) => {}
                        Ok((stream, _)) => connection::spawn(Box::new(stream), peer.clone()),
                        Err(_) => tokio::time::sleep(ACCEPT_RETRY).await,
                    }
                }
            });
        }
        Ok(())
    }
}

impl Drop for Endpoints {
    fn drop(&mut self) {
        for path in &self.socket_files {
            let _ = std::fs::remove_file(path);
        }
    }
}
