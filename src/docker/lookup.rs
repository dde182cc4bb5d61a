//! Client-side name resolution: the `self` node, node filters, and names for node and service IDs.
//!
//! cli.md §5.2, §9. As in Docker, results are cached for the duration of a command.

use super::script::{ApiResult, Context, RequestError, Stop};
use crate::swarm::api::Filters;
use std::collections::BTreeMap;

/// Resolves `self` to the local node's ID. Other references are returned unchanged.
pub fn node_reference(context: &mut Context, reference: &str) -> ApiResult<String> {
    if reference != "self" {
        return Ok(Ok(reference.to_owned()));
    }
    let info = match context.info()? {
        Ok(info) => info,
        Err(error) => return Ok(Err(error)),
    };
    if !info.swarm.node_id.is_empty() {
        return Ok(Ok(info.swarm.node_id.clone()));
    }
    // Outside a swarm, listing nodes gives a more helpful error.
    if let Err(error) = context.nodes(Filters::default())? {
        return Ok(Err(error));
    }
    Ok(Err(RequestError { text: "node ID not found in /info".into(), status: 0 }))
}

/// The `--filter` values, with `node=self` resolved to an ID.
pub fn task_filters(context: &mut Context) -> Result<Filters, Stop> {
    let mut filters = context.flags.filters();
    if let Some(nodes) = filters.0.remove("node") {
        for node in nodes {
            let id = node_reference(context, &node)??;
            filters.add("node", &id);
        }
    }
    Ok(filters)
}

/// A caching resolver from IDs to names.
pub struct NameResolver {
    no_resolve: bool,
    nodes: BTreeMap<String, String>,
    services: BTreeMap<String, String>,
}

impl NameResolver {
    /// Creates a resolver. With `--no-resolve`, it returns IDs unchanged.
    pub fn new(no_resolve: bool) -> NameResolver {
        NameResolver { no_resolve, nodes: BTreeMap::new(), services: BTreeMap::new() }
    }

    /// A node's name, falling back to its hostname and then its ID.
    pub fn node(&mut self, context: &mut Context, id: &str) -> Result<String, Stop> {
        if self.no_resolve || id.is_empty() {
            return Ok(id.to_owned());
        }
        if let Some(name) = self.nodes.get(id) {
            return Ok(name.clone());
        }
        let name = match context.node(id)? {
            Ok(node) => {
                let names = [&node.spec.name, &node.description.hostname];
                names.into_iter().find(|name| !name.is_empty()).cloned().unwrap_or_else(|| id.to_owned())
            }
            Err(_) => id.to_owned(),
        };
        self.nodes.insert(id.to_owned(), name.clone());
        Ok(name)
    }

    /// A service's name, or its ID if the lookup fails.
    pub fn service(&mut self, context: &mut Context, id: &str) -> Result<String, Stop> {
        if self.no_resolve || id.is_empty() {
            return Ok(id.to_owned());
        }
        if let Some(name) = self.services.get(id) {
            return Ok(name.clone());
        }
        let name = match context.service(id, false)? {
            Ok(service) => service.spec.name.clone(),
            Err(_) => id.to_owned(),
        };
        self.services.insert(id.to_owned(), name.clone());
        Ok(name)
    }
}
