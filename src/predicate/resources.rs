//! `capacity()` and `reserved()`.

use super::evaluate::Result;
use super::syntax::Function;
use super::value::Value;
use crate::observe::reservations::{Reservations, Resource};
use crate::observe::{View, WorldView};

/// The capacity or the reservations of a node, or of the cluster. `tracked` must be up to date if it is given.
pub(super) fn amount(
    view: &dyn View,
    tracked: Option<&Reservations>,
    function: Function,
    name: &str,
    node: Option<&str>,
) -> Result<Value> {
    let world = view.reported_world().ok_or("reservations are not available here")?;
    let (_, leader) = WorldView(&world).leader().ok_or("there is no leader")?;
    let mut scanned = Reservations::default();
    let reservations = tracked.unwrap_or_else(|| {
        scanned.update(&leader.state);
        &scanned
    });
    let resource = Resource::named(name);
    if !reservations.is_offered(&resource) {
        return Err(format!("no node has the resource {name:?}; expected \"cpu\", \"memory\" or a generic resource"));
    }
    let account = match node {
        Some(name) => {
            let newest = leader.state.nodes.values().filter(|node| &**world.env.name(node.host) == name).last();
            newest
                .and_then(|node| reservations.of_node(node.key))
                .ok_or_else(|| format!("there is no node {name:?}"))?
        }
        None => &reservations.total,
    };
    Ok(Value::Double(if function == Function::Capacity { &account.capacity } else { &account.reserved }.get(&resource)))
}
