//! The objects of a swarm as Docker's `inspect` commands find and print them.

use super::WorldView;
use super::live::NO_LEADER;
use crate::swarm::api::FileKind;
use crate::swarm::controlapi::{files, networks, nodes, present, services};
use crate::swarm::store::State;
use crate::swarm::world::World;
use serde_json::{Value, json};

/// The kinds of object that [`object`] knows.
pub(crate) const KINDS: [&str; 4] = ["service", "network", "secret", "config"];

fn store(world: &World) -> Result<&State, String> {
    let (_, leader) = WorldView(world).leader().ok_or(NO_LEADER)?;
    Ok(&leader.state)
}

/// A verdict may depend on the data, so a recording needs it.
fn note_read(world: &World, data: &[u8]) {
    if let Some(host) = world.hosts().first() {
        host.engine.paths.withheld().note_read(data);
    }
}

/// What `docker KIND inspect NAME` prints for one object.
pub(crate) fn object(world: &World, kind: &str, name: &str) -> Result<Value, String> {
    let state = store(world)?;
    let found = match kind {
        "service" => services::find(state, name).map(|service| json!(present::service(&service, true))),
        "network" => networks::inspect(name, state).map(|network| json!(network)),
        "secret" => files::find(FileKind::Secret, state, name).map(|file| json!(files::present(&file))),
        "config" => files::find(FileKind::Config, state, name).map(|file| {
            note_read(world, &file.spec.data);
            json!(files::present(&file))
        }),
        _ => return Err(format!("cannot inspect a {kind:?}")),
    };
    found.map_err(|_| format!("there is no {kind} {name:?}"))
}

/// The swarm's settings and join tokens, as the Engine API returns them.
pub(crate) fn swarm(world: &World) -> Result<Value, String> {
    let swarm = present::swarm(store(world)?, &world.env.settings).ok_or(NO_LEADER)?;
    Ok(json!(swarm))
}

/// The value of a secret, which Docker never prints.
pub(crate) fn secret(world: &World, name: &str) -> Result<String, String> {
    let file =
        files::find(FileKind::Secret, store(world)?, name).map_err(|_| format!("there is no secret {name:?}"))?;
    note_read(world, &file.spec.data);
    Ok(String::from_utf8_lossy(&file.spec.data).into_owned())
}

/// The name and the ID of the node, or the object of one of the [`KINDS`], that a name or an ID prefix selects.
pub(crate) fn identify(world: &World, kind: &str, reference: &str) -> Option<(String, String)> {
    let state = store(world).ok()?;
    let found = match kind {
        "node" => nodes::find(state, reference).map(|it| (world.host(it.host).name.to_string(), it.id)),
        "service" => services::find(state, reference).map(|it| (it.spec.name.to_string(), it.id)),
        "network" => networks::find(state, reference).map(|it| (it.name().to_string(), it.id)),
        "secret" => files::find(FileKind::Secret, state, reference).map(|it| (it.name().to_string(), it.id)),
        "config" => files::find(FileKind::Config, state, reference).map(|it| (it.name().to_string(), it.id)),
        _ => return None,
    };
    found.ok().map(|(name, id)| (name, id.text()))
}
