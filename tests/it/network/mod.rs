//! Overlay networks, the routing mesh, service discovery and gossip.

mod acceptance;
mod bad_links;
mod call_limit;
mod convergence;
mod engine;
mod faults;
mod gossip;
mod proxies;
mod requests;
mod routing;
