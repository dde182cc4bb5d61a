//! Validates the addresses, address pools and ports of `swarm init` and `swarm join`, in the same order as Docker
//! Engine (raft-and-security.md §5.1-§5.3).
//!
//! A host has exactly one address, on `eth0`, so Docker's errors about multiple addresses cannot occur.

use crate::swarm::api::{ApiError, SwarmInitRequest, SwarmJoinRequest};
use crate::swarm::rpc::SWARM_PORT;
use std::net::{IpAddr, Ipv4Addr};

const BAD_LISTEN: &str = "listen address must be an IP address or network interface (with optional port number)";
const BAD_ADVERTISE: &str =
    "advertise address must be a non-zero IP address or network interface (with optional port number)";
const BAD_DATA_PATH: &str =
    "data path address must be a non-zero IP address or network interface (without a port number)";

fn invalid(text: impl Into<String>) -> ApiError {
    ApiError::new(400, text)
}

/// Validates an init request and returns the advertise address.
pub fn init(init: &SwarmInitRequest, host_addr: Ipv4Addr) -> Result<Ipv4Addr, ApiError> {
    listen(&init.listen_addr, host_addr)?;
    let advertised = match init.advertise_addr.as_str() {
        "" => host_addr,
        text => advertise(text, host_addr)?,
    };
    data_path(&init.data_path_addr, host_addr)?;
    check_pools(&init.default_addr_pool, init.subnet_size)?;
    match init.data_path_port {
        0 | 1024..=49151 => Ok(advertised),
        port => Err(invalid(format!("Datapath port number is not in valid range (1024-49151) : {port}"))),
    }
}

/// Validates a join request and returns the advertise address. As in Docker Engine, an invalid advertise address is
/// silently ignored.
pub fn join(join: &SwarmJoinRequest, host_addr: Ipv4Addr) -> Result<Ipv4Addr, ApiError> {
    listen(&join.listen_addr, host_addr)?;
    if join.remote_addr.is_empty() {
        return Err(invalid("invalid remoteAddr \"\": invalid empty address"));
    }
    data_path(&join.data_path_addr, host_addr)?;
    Ok(match join.advertise_addr.as_str() {
        "" => host_addr,
        text => match advertise(text, host_addr) {
            Err(error) if error.status != 400 => return Err(error),
            addr => addr.unwrap_or(host_addr),
        },
    })
}

/// Returns the listen port and the advertised port, which defaults to the listen port.
pub fn ports(listen: &str, advertise: &str) -> (u16, u16) {
    let port = |text: &str| split(text).and_then(|(_, port)| port.parse().ok()).filter(|port| *port > 0);
    let listen_port = port(listen).unwrap_or(SWARM_PORT);
    (listen_port, port(advertise).unwrap_or(listen_port))
}

/// The error for advertising an address that belongs to another host.
pub fn address_in_use(addr: Ipv4Addr, owner: &str) -> ApiError {
    ApiError::new(
        501,
        format!("swarmlab: {addr} is the address of {owner}: to advertise it for another host is not modelled"),
    )
}

/// Resolves an interface name or parses an IP address.
pub fn resolve(text: &str, host_addr: Ipv4Addr) -> Option<IpAddr> {
    match text {
        "eth0" => Some(IpAddr::V4(host_addr)),
        "lo" => Some(IpAddr::V4(Ipv4Addr::LOCALHOST)),
        "docker0" => Some(IpAddr::V4(Ipv4Addr::new(172, 17, 0, 1))),
        _ => text.parse().ok(),
    }
}

/// Splits `host:port`. Returns `None` if there is no port, or more than one colon outside brackets.
fn split(text: &str) -> Option<(&str, &str)> {
    let (host, port) = text.rsplit_once(':')?;
    match host.strip_prefix('[').and_then(|host| host.strip_suffix(']')) {
        Some(host) => Some((host, port)),
        None => (!host.contains(':')).then_some((host, port)),
    }
}

fn listen(text: &str, host_addr: Ipv4Addr) -> Result<(), ApiError> {
    if text.is_empty() {
        return Err(invalid("invalid ListenAddr \"\": invalid empty address"));
    }
    // Docker Engine adds the default port before validating, so the port is optional.
    let host = split(text).map_or(text, |(host, _)| host);
    match resolve(host, host_addr) {
        Some(_) => Ok(()),
        None => Err(invalid(BAD_LISTEN)),
    }
}

fn advertise(text: &str, host_addr: Ipv4Addr) -> Result<Ipv4Addr, ApiError> {
    let host = split(text).map_or(text, |(host, _)| host);
    match resolve(host, host_addr) {
        Some(IpAddr::V4(addr)) if !addr.is_unspecified() => Ok(addr),
        // Nodes have only IPv4 addresses.
        Some(IpAddr::V6(addr)) if !addr.is_unspecified() => {
            Err(ApiError::new(501, "swarmlab: addresses of IP version 6 are not modelled yet"))
        }
        _ => Err(invalid(BAD_ADVERTISE)),
    }
}

fn data_path(text: &str, host_addr: Ipv4Addr) -> Result<(), ApiError> {
    match resolve(text, host_addr) {
        _ if text.is_empty() => Ok(()),
        Some(addr) if !addr.is_unspecified() => Ok(()),
        _ => Err(invalid(BAD_DATA_PATH)),
    }
}

fn check_pools(networks: &[String], size: u32) -> Result<(), ApiError> {
    let size = if size == 0 { 24 } else { size };
    if size > 29 {
        return Err(invalid(format!("subnet size is out of range: {size}")));
    }
    for network in networks {
        let length = network.split_once('/').and_then(|(addr, length)| {
            addr.parse::<IpAddr>().ok()?;
            length.parse::<u32>().ok()
        });
        match length {
            None => return Err(invalid(format!("invalid base pool {network}: invalid CIDR address: {network}"))),
            Some(length) if size < length => {
                let text = format!("invalid CIDR: {network:?}. Subnet size is too small for pool: {size}");
                return Err(invalid(text));
            }
            Some(_) => {}
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOST_ADDR: Ipv4Addr = Ipv4Addr::new(192, 168, 65, 3);

    #[test]
    fn advertised_port_defaults_to_listen_port() {
        assert_eq!(ports("0.0.0.0:2377", ""), (2377, 2377));
        assert_eq!((ports("0.0.0.0:7000", "eth0"), ports("eth0", "10.0.0.1:7000")), ((7000, 7000), (2377, 7000)));
    }

    fn request() -> SwarmInitRequest {
        SwarmInitRequest { listen_addr: "0.0.0.0:2377".into(), subnet_size: 24, ..SwarmInitRequest::default() }
    }

    fn init_result(request: SwarmInitRequest) -> String {
        init(&request, HOST_ADDR).map_or_else(|error| error.message, |addr| addr.to_string())
    }

    #[test]
    fn parses_addresses_like_docker_engine() {
        let advertise = |text: &str| init_result(SwarmInitRequest { advertise_addr: text.into(), ..request() });
        assert_eq!(advertise(""), "192.168.65.3");
        assert_eq!((advertise("eth0"), advertise("eth0:2377")), ("192.168.65.3".into(), "192.168.65.3".into()));
        assert_eq!((advertise("1.2.3.4"), advertise("1.2.3.4:99")), ("1.2.3.4".into(), "1.2.3.4".into()));
        assert_eq!((advertise("0.0.0.0"), advertise("eth7")), (BAD_ADVERTISE.into(), BAD_ADVERTISE.into()));
        let listen = |text: &str| init_result(SwarmInitRequest { listen_addr: text.into(), ..request() });
        assert_eq!(listen(""), "invalid ListenAddr \"\": invalid empty address");
        assert_eq!((listen("eth0:2377"), listen("[::]:2377")), ("192.168.65.3".into(), "192.168.65.3".into()));
        assert_eq!(listen("eth7:2377"), BAD_LISTEN);
        let data_path = |text: &str| init_result(SwarmInitRequest { data_path_addr: text.into(), ..request() });
        assert_eq!((data_path("10.1.2.3"), data_path("0.0.0.0")), ("192.168.65.3".into(), BAD_DATA_PATH.into()));
    }

    #[test]
    fn reports_errors_in_docker_engine_order() {
        let mut wrong = SwarmInitRequest {
            listen_addr: "nowhere:2377".into(),
            advertise_addr: "nowhere".into(),
            data_path_addr: "nowhere".into(),
            data_path_port: 80,
            default_addr_pool: vec!["10.0.0.0/26".into()],
            subnet_size: 33,
            ..request()
        };
        assert_eq!(init_result(wrong.clone()), BAD_LISTEN);
        wrong.listen_addr = "0.0.0.0:2377".into();
        assert_eq!(init_result(wrong.clone()), BAD_ADVERTISE);
        wrong.advertise_addr.clear();
        assert_eq!(init_result(wrong.clone()), BAD_DATA_PATH);
        wrong.data_path_addr.clear();
        assert_eq!(init_result(wrong.clone()), "subnet size is out of range: 33");
        wrong.subnet_size = 24;
        assert_eq!(init_result(wrong.clone()), "invalid CIDR: \"10.0.0.0/26\". Subnet size is too small for pool: 24");
        wrong.default_addr_pool.clear();
        assert_eq!(init_result(wrong), "Datapath port number is not in valid range (1024-49151) : 80");
    }

    #[test]
    fn join_requires_a_remote_address() {
        let request = SwarmJoinRequest { listen_addr: "0.0.0.0:2377".into(), ..SwarmJoinRequest::default() };
        let error = join(&request, HOST_ADDR).expect_err("no address");
        assert_eq!(error.message, "invalid remoteAddr \"\": invalid empty address");
        let request =
            SwarmJoinRequest { remote_addr: "192.168.65.4".into(), advertise_addr: "nonsense".into(), ..request };
        assert_eq!(join(&request, HOST_ADDR), Ok(HOST_ADDR));
        let explicit = SwarmJoinRequest { advertise_addr: "1.2.3.4:99".into(), ..request.clone() };
        assert_eq!(join(&explicit, HOST_ADDR), Ok(Ipv4Addr::new(1, 2, 3, 4)));
        let ipv6 = SwarmJoinRequest { advertise_addr: "::1".into(), ..request };
        assert_eq!(join(&ipv6, HOST_ADDR).map_err(|error| error.status), Err(501));
    }
}
