//! Kills the Raft leader under load, once per seed, and checks that the swarm recovers without losing a request.
//!
//! Run it with `cargo run --example leader_failover`.

use swarmlab::{Lab, LabError};

const STACK: &str = r#"
services:
  web:
    image: nginx
    ports: ["8080:80"]
    deploy:
      replicas: 4
      placement:
        constraints: [node.role == worker]
"#;

fn main() -> Result<(), LabError> {
    for seed in 1..=10 {
        let mut lab = Lab::with_seed(3, 2, seed);
        lab.put_file("stack.yml", STACK);
        lab.run("docker stack deploy --compose-file stack.yml shop")?;
        lab.eventually("services['shop_web'].live == 4", "1m")?;
        lab.run("on m2; wait 5s")?;
        lab.spawn("load http://w1:8080/ rate=10/s for=5m")?;

        lab.check("raft.leader == 'm1'")?;
        lab.run("kill m1")?;
        let election = lab.eventually("raft.leader != ''", "1m")?;

        lab.run("wait 30s; docker service scale shop_web=6")?;
        lab.check("requests.success_rate == 1.0")?;
        assert_eq!(lab.warnings(), [""; 0]);
        println!("seed {seed}: new leader after {election}");
    }
    Ok(())
}
