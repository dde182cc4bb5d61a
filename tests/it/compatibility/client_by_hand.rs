//! A program can still connect a `Client` to a `World` itself, also for the calls that the released types cannot express.

use swarmlab::Lab;
use swarmlab::docker::{Client, Effect, Environment, Input};
use swarmlab::net::HostId;
use swarmlab::swarm::world::event::ClientId;
use swarmlab::swarm::world::{ClientEvent, World};

/// Runs a command that must succeed, and returns its standard output.
fn docker(world: &mut World, id: u32, line: &str) -> String {
    let args: Vec<String> = line.split(' ').map(str::to_owned).collect();
    let (mut client, mut effects) = Client::start(&args, Environment::default(), world.now().nanos());
    let mut stdout = String::new();
    loop {
        for effect in effects {
            match effect {
                Effect::Request { request, body } => world.request(ClientId(id), request, HostId(0), body),
                Effect::Stdout(text) => stdout += &text,
                Effect::Exit(0) => return stdout,
                Effect::Stderr(_) => {}
                other => panic!("{line}: {other:?}"),
            }
        }
        let input = loop {
            match world.take_told().pop() {
                Some(ClientEvent::Answer { number, answer, .. }) => {
                    break Input::Answer { request: number, answer: (*answer).clone() };
                }
                _ => assert!(world.step(), "{line} gets no response"),
            }
        };
        effects = client.step(input, world.now().nanos());
    }
}

#[test]
fn operations_queries_and_tmpfs_options_reach_the_daemon() {
    let mut world = Lab::new(1, 0).session().world().clone();
    docker(&mut world, 1001, "pull alpine");
    docker(&mut world, 1002, "tag alpine mine:1");
    docker(&mut world, 1003, "create --name box --label a=b --tmpfs /t:exec mine:1");
    let inspect = |world: &mut World, id, field| docker(world, id, &format!("inspect -f {{{{{field}}}}} box"));
    assert_eq!(inspect(&mut world, 1004, ".HostConfig.Tmpfs"), "map[/t:exec]\n");
    assert_eq!(inspect(&mut world, 1005, ".Config.Labels"), "map[a:b]\n");
    assert!(docker(&mut world, 1006, "system df").contains("Containers"));
}
