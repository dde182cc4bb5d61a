//! Deploying and removing stacks from Compose files.
//!
//! Follows cli.md §10. The transcript can be compared with the recordings of a real swarm.

use crate::support::cluster::TestCluster;
use crate::support::transcript::Transcript;
use crate::support::{TIMECHECK, root};

/// Copies a file from `scenarios/compose` to the current host.
fn put(lab: &mut Transcript, name: &str) {
    let text = std::fs::read_to_string(root().join("scenarios/compose").join(name)).expect("readable");
    let (status, _, printed) = lab.line(&format!("cat > {name} <<'EOF'\n{text}EOF"));
    assert_eq!((status, printed.as_str()), (0, ""));
}

#[test]
fn stack_lifecycle() {
    let mut lab = Transcript::swarm(1, 2);
    for file in ["shop.yml", "shop.more.yml", "password.txt", "site.conf"] {
        put(&mut lab, file);
    }
    lab.lines(
        "docker stack deploy -c shop.yml shop
         docker stack ls
         wait 30s
         docker stack services shop
         docker stack services --filter name=shop_web --format '{{.Name}}: {{.Replicas}}' shop
         docker stack services -q shop
         docker stack ps shop
         docker stack ps --filter desired-state=running --format '{{.Name}} {{.Image}}' shop
         docker service inspect --pretty shop_store
         docker service inspect --format '{{json .Spec.TaskTemplate.ContainerSpec}}' shop_store
         docker service inspect --format '{{json .Spec.Labels}}' shop_web
         docker network ls -f label=com.docker.stack.namespace=shop
         docker secret ls
         docker config ls
         docker stack deploy -c shop.yml shop
         wait 10s
         docker stack ps shop
         docker stack deploy --detach=false --quiet -c shop.yml -c shop.more.yml shop
         docker stack services shop
         docker stack deploy --prune -c shop.yml shop
         docker stack services shop
         echo other | cat > password.txt
         docker stack deploy -c shop.yml shop
         docker stack rm shop nosuch
         docker stack ls
         docker stack ps shop
         wait 30s
         docker stack rm shop
         docker stack ps shop
         docker stack services shop
         docker network ls",
    );
    lab.assert_snapshot("stack_life");
}

#[test]
fn variables_come_from_the_shell() {
    let mut lab = Transcript::swarm(1, 0);
    let (_, _, printed) = lab.line("export TAG=1.26; REPLICAS=2 docker stack config -c - <<'EOF'\nservices:\n  web:\n    image: nginx:${TAG}\n    deploy: {replicas: \"${REPLICAS}\"}\n    volumes: [\"~/site:/site:ro\", \"./x:/y\"]\nEOF");
    assert_eq!(
        printed,
        "version: \"3.13\"\nservices:\n  web:\n    deploy:\n      replicas: 2\n    image: nginx:1.26\n    volumes:\n      \
         - type: bind\n        source: /home/lab/site\n        target: /site\n        read_only: true\n      - type: bind\n        \
         source: /home/lab/x\n        target: /y\n"
    );
    let (_, _, printed) = lab.line(
        "LOCAL=1; TAG=2; docker stack config -c - <<'EOF'\nservices:\n  web:\n    image: nginx:${TAG}${LOCAL}\nEOF",
    );
    assert!(printed.contains("image: nginx:2\n"), "{printed}");
    assert_eq!(lab.line("export 1=2").2, "2> bash: export: `1=2': not a valid identifier\n");
    assert_eq!(lab.line("export | grep -e TAG -e LOCAL").2, "declare -x TAG=\"2\"\n");
}

#[test]
fn a_worker_cannot_deploy_a_stack() {
    let mut lab = Transcript::swarm(1, 1);
    lab.line("on w1");
    let (status, _, printed) = lab.line("docker stack deploy -c nosuch.yml shop");
    assert_eq!((status, printed.as_str()), (1, "2> open nosuch.yml: no such file or directory\n"));
    let (status, _, printed) =
        lab.line("docker stack deploy -d -c - shop <<'EOF'\nservices:\n  web: {image: nginx}\nEOF");
    let text = "2> this node is not a swarm manager. Use \"docker swarm init\" or \"docker swarm join\" to connect this node to \
                swarm and try again\n";
    assert_eq!((status, printed.as_str()), (1, text));
}

#[test]
fn mounts_are_stored_and_validated() {
    let mut lab = Transcript::swarm(1, 0);
    let mount = "type=bind,source=/nosuch,target=/data";
    lab.line(&format!("docker service create -d --name web --mount {mount} --mount src=v,dst=/v nginx"));
    lab.line("wait 5s");
    let (_, _, printed) = lab.line("docker service ps --no-trunc --format '{{.Error}}' web");
    let text = "invalid mount config for type \"bind\": bind source path does not exist: /nosuch";
    assert!(printed.contains(text), "{printed}");
    lab.line("docker service update -d --mount-rm /data --mount-add type=tmpfs,dst=/t,tmpfs-size=1m web");
    let (_, _, printed) =
        lab.line("docker service inspect --format '{{json .Spec.TaskTemplate.ContainerSpec.Mounts}}' web");
    assert_eq!(
        printed,
        "[{\"Type\":\"tmpfs\",\"Target\":\"/t\",\"TmpfsOptions\":{\"SizeBytes\":1048576}},\
         {\"Type\":\"volume\",\"Source\":\"v\",\"Target\":\"/v\"}]\n"
    );
    let (status, _, printed) = lab.line("docker service create -d --mount dst=/a --mount dst=/a nginx");
    let text = "2> Error response from daemon: rpc error: code = InvalidArgument desc = ContainerSpec: duplicate mount point: /a\n";
    assert_eq!((status, printed.as_str()), (1, text));
}

#[test]
fn tasks_and_networks_outlive_stack_rm_briefly() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    let file = format!(
        "services:\n  web:\n    image: {TIMECHECK}\n    deploy:\n      update_config: {{delay: 2s, failure_action: rollback}}\n"
    );
    lab.ok("m1", &format!("cat > shop.yml <<'EOF'\n{file}EOF"));
    lab.run("m1", "docker stack deploy -d=false -c shop.yml shop");
    // Update settings that the file omits are shown with the engine's defaults.
    let output = lab.ok("m1", "docker service inspect --pretty shop_web");
    let settings = "UpdateConfig:\n Parallelism:\t1\n Delay:\t\t2s\n On failure:\trollback\n Monitoring Period: 5s\n Max failure ratio: 0\n Update order:      stop-first\n";
    assert!(output.contains(settings), "{output}");
    let id = lab.ok("m1", "docker service inspect --format '{{.ID}}' shop_web");
    lab.ok("m1", "docker stack rm shop");
    assert_eq!(lab.ok("m1", "docker stack ps --format '{{.Name}}' shop"), format!("{}.1\n", id.trim()));
    assert_eq!(lab.ok("m1", "docker network ls --format '{{.Name}}' | grep shop"), "shop_default\n");
    lab.ok("m1", "wait 30s");
    assert_eq!(lab.stderr_of_failure("m1", "docker stack ps shop"), "nothing found in stack: shop\n");
    assert_eq!(lab.run("m1", "docker stack rm shop").status, 0);
}
