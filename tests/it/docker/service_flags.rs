//! The effect of service flags in a running swarm: generic resources, logging drivers and container settings.
//!
//! Follows cli.md §5.2, §5.3, §5.8 and §7.5, and control-plane.md §3.4.

use crate::support::cluster::TestCluster;
use swarmlab::internals::engine::Duration;
use swarmlab::internals::scenario::Scenario;
use swarmlab::internals::scenario::run::RunOptions;
use swarmlab::internals::swarm::api::Driver;
use swarmlab::internals::swarm::object::{Generic, Role};
use swarmlab::internals::swarm::world::{HostSpec, WorldConfig};

fn ok(lab: &mut TestCluster, line: &str) -> String {
    let result = lab.run("m1", line);
    assert_eq!((result.stderr.as_str(), result.status), ("", 0), "{line}\n{}", result.stdout);
    result.stdout
}

/// A swarm in which w1 has two named GPUs and w2 has five units of `ssd`.
fn with_resources() -> TestCluster {
    let worker = |name: &str, terms: &[&str]| {
        let mut host = HostSpec::new(name, Some(Role::Worker));
        host.generic = Generic::parse(terms.iter().copied()).expect("valid resources");
        host
    };
    let hosts = vec![
        HostSpec::new("m1", Some(Role::Manager)),
        worker("w1", &["gpu=uuid-b", "gpu=uuid-a"]),
        worker("w2", &["ssd=5"]),
    ];
    TestCluster::of(WorldConfig::of(1, hosts))
}

#[test]
fn generic_resources_are_listed_reserved_and_passed_to_containers() {
    let mut lab = with_resources();
    assert_eq!(
        ok(&mut lab, "docker node inspect w1 w2 --format '{{json .Description.Resources.GenericResources}}'"),
        "[{\"NamedResourceSpec\":{\"Kind\":\"gpu\",\"Value\":\"uuid-b\"}},{\"NamedResourceSpec\":{\"Kind\":\"gpu\",\
         \"Value\":\"uuid-a\"}}]\n[{\"DiscreteResourceSpec\":{\"Kind\":\"ssd\",\"Value\":5}}]\n"
    );
    let none = ok(&mut lab, "docker node inspect m1 --format '{{json .Description.Resources}}'");
    assert_eq!(none, "{\"NanoCPUs\":4000000000,\"MemoryBytes\":8331333632}\n");
    let pretty = ok(&mut lab, "docker node inspect --pretty w1");
    assert!(pretty.contains("Resources:\n CPUs:\t\t\t4\n Memory:\t\t7.759GiB\nPlugins:\n"), "{pretty}");
    ok(&mut lab, "docker service create -d --name ai --replicas 3 --generic-resource gpu=1 nginx:1.25");
    ok(&mut lab, "docker service create -d --name db --replicas 3 --generic-resource ssd=2 nginx:1.25");
    lab.pass(Duration::from_secs(30));
    for (service, node) in [("ai", "w1"), ("db", "w2")] {
        let running = format!(
            "docker service ps {service} --filter desired-state=running --format '{{{{.Node}}}} {{{{.Error}}}}'"
        );
        let mut rows: Vec<String> = ok(&mut lab, &running).lines().map(str::to_owned).collect();
        rows.sort();
        let expected_error = " \"no suitable node (insufficient resources on 3 nodes)\"";
        let pending_row: String = rows[0].clone();
        assert!(expected_error.starts_with(pending_row.trim_end_matches(['…', '"'])), "{pending_row}");
        assert_eq!(rows[1..], [format!("{node} "), format!("{node} ")]);
    }
    let error = ok(&mut lab, "docker service ps ai --no-trunc --format '{{.Error}}' | grep suitable");
    assert_eq!(error, "\"no suitable node (insufficient resources on 3 nodes)\"\n");
    // Each task's assignment appears in `inspect` and in its container's environment.
    let ids = ok(&mut lab, "docker service ps ai --filter node=w1 -q");
    let mut assigned: Vec<String> = Vec::new();
    for id in ids.lines() {
        assigned
            .push(ok(&mut lab, &format!("docker inspect --type task --format '{{{{json .GenericResources}}}}' {id}")));
    }
    assigned.sort();
    let gpu = |name: &str| format!("[{{\"NamedResourceSpec\":{{\"Kind\":\"gpu\",\"Value\":\"{name}\"}}}}]\n");
    assert_eq!(assigned, [gpu("uuid-a"), gpu("uuid-b")]);
    let env = |lab: &mut TestCluster, host: &str| {
        let result = lab
            .run(host, "docker inspect --format '{{json .Config.Env}}' $(docker ps -q) | sed 's/,\"PATH=.*/]/' | sort");
        assert_eq!(result.status, 0, "{}", result.stderr);
        result.stdout
    };
    assert_eq!(env(&mut lab, "w1"), "[\"DOCKER_RESOURCE_GPU=uuid-a\"]\n[\"DOCKER_RESOURCE_GPU=uuid-b\"]\n");
    assert_eq!(env(&mut lab, "w2"), "[\"DOCKER_RESOURCE_SSD=2\"]\n[\"DOCKER_RESOURCE_SSD=2\"]\n");
    // A smaller reservation lets the pending task run.
    ok(&mut lab, "docker service update -d --generic-resource-add ssd=1 db");
    lab.pass(Duration::from_minutes(2));
    let running = "docker service ls --filter name=db --format '{{.Replicas}}'";
    assert_eq!(ok(&mut lab, running), "3/3\n");
    ok(&mut lab, "docker service update -d --generic-resource-rm gpu ai");
    lab.pass(Duration::from_minutes(2));
    assert_eq!(ok(&mut lab, &running.replace("db", "ai")), "3/3\n");
}

#[test]
fn a_log_driver_must_exist_on_the_node_and_reaches_the_container() {
    let mut config = WorldConfig::swarm(2, 1, 0);
    config.settings.task_log_driver = Some(Driver { name: "local".into(), ..Driver::default() });
    let mut lab = TestCluster::of(config);
    ok(&mut lab, "docker service create -d --name odd --log-driver loki nginx:1.25");
    ok(&mut lab, "docker service create -d --name own --log-driver syslog --log-opt tag=x nginx:1.25");
    ok(&mut lab, "docker service create -d --name usual nginx:1.25");
    ok(&mut lab, "docker service create -d --name mute --log-driver none nginx:1.25");
    lab.pass(Duration::from_secs(20));
    assert_eq!(
        ok(&mut lab, "docker service ps odd --no-trunc --format '{{.CurrentState}} {{.Error}}' | cut -d' ' -f1,5-"),
        "Pending \"no suitable node (missing plugin on 1 node)\"\n"
    );
    let config = |lab: &mut TestCluster, name: &str| {
        let line = "docker inspect --format '{{json .HostConfig.LogConfig}}' $(docker ps -q --filter name=";
        ok(lab, &format!("{line}{name})"))
    };
    assert_eq!(config(&mut lab, "own"), "{\"Type\":\"syslog\",\"Config\":{\"tag\":\"x\"}}\n");
    assert_eq!(config(&mut lab, "usual"), "{\"Type\":\"local\",\"Config\":{}}\n", "the cluster default");
    assert_eq!(config(&mut lab, "mute"), "{\"Type\":\"none\",\"Config\":{}}\n");
    let logs = lab.run("m1", "docker logs $(docker ps -q --filter name=mute)");
    assert_eq!(logs.stderr, "Error response from daemon: configured logging driver does not support reading\n");
    // The Engine API does not expose the cluster's default log driver.
    let info = ok(&mut lab, "docker info --format '{{json .Swarm.Cluster.Spec.TaskDefaults}}'");
    assert_eq!(info, "{}\n");
}

#[test]
fn container_settings_of_a_service_reach_its_containers() {
    let mut lab = TestCluster::swarm(3, 1, 0);
    ok(
        &mut lab,
        "docker service create -d --name web --group 7 --tty --read-only --host db:10.0.0.9 --dns 1.1.1.1 --sysctl net.core.somaxconn=9 \
         --ulimit nofile=5:6 --cap-add kill --with-registry-auth nginx:1.25 sleep 1d",
    );
    lab.pass(Duration::from_secs(20));
    let host_config = ok(&mut lab, "docker inspect --format '{{json .HostConfig}}' $(docker ps -q)");
    for part in [
        r#""LogConfig":{"Type":"json-file","Config":{}}"#,
        r#""CapAdd":["CAP_KILL"],"CapDrop":null,"CgroupnsMode":"private","Dns":["1.1.1.1"],"DnsOptions":null"#,
        r#""ExtraHosts":["db:10.0.0.9"],"GroupAdd":["7"]"#,
        r#""ReadonlyRootfs":true,"SecurityOpt":null"#,
        r#""ShmSize":67108864,"Sysctls":{"net.core.somaxconn":"9"},"Runtime":"runc""#,
        r#""Ulimits":[{"Name":"nofile","Hard":6,"Soft":5}]"#,
    ] {
        assert!(host_config.contains(part), "{part} is not in {host_config}");
    }
    assert_eq!(ok(&mut lab, "docker inspect --format '{{.Config.Tty}}' $(docker ps -q)"), "true\n");
    // Only the node's engine validates capabilities.
    ok(&mut lab, "docker service create -d --name odd --restart-condition none --cap-add levitate nginx:1.25");
    lab.pass(Duration::from_secs(20));
    let error = "docker service ps odd --no-trunc --format '{{.Error}}'";
    assert_eq!(ok(&mut lab, error), "\"invalid CapAdd: unknown capability: \"CAP_LEVITATE\"\"\n");
    assert!(ok(&mut lab, &error.replace("Error", "CurrentState")).starts_with("Rejected "));
}

#[test]
fn a_scenario_configures_generic_resources_and_the_log_driver() {
    let text = |daemon: &str, host: &str| {
        format!(
            "format = 1\nname = \"x\"\nduration = \"1m\"\n[cluster]\nmanagers = 1\n[cluster.daemon]\n{daemon}\n\
             [[cluster.host]]\nname = \"g1\"\n{host}\n"
        )
    };
    let good = text("task_log_driver = \"syslog\"", "generic_resources = [\"ssd=2\", \"gpu=b\", \"gpu=a\"]");
    let scenario = Scenario::parse("x.toml", &good).unwrap_or_else(|errors| panic!("{}", errors.render()));
    let config = scenario.config_with(&RunOptions::default());
    let terms: Vec<String> = config.hosts[1].generic.iter().map(Generic::term).collect();
    assert_eq!(terms, ["gpu=b", "gpu=a", "ssd=2"]);
    assert_eq!(config.settings.task_log_driver.map(|driver| driver.name).as_deref(), Some("syslog"));
    for (daemon, host, error) in [
        ("", "generic_resources = [\"gpu=a,b\"]", "\"gpu=a,b\" lists several resources in one string"),
        ("", "generic_resources = [\"gpu\"]", "incorrect term gpu, missing '=' or malformed expression"),
        (
            "",
            "generic_resources = [\"gpu=1\", \"gpu=a\"]",
            "mixed discrete and named resources in expression 'gpu=[1 a]'",
        ),
        ("task_log_driver = \"loki\"", "", "unknown logging driver \"loki\""),
    ] {
        let errors = Scenario::parse("x.toml", &text(daemon, host)).expect_err(error);
        assert!(errors.render().contains(error), "{}", errors.render());
    }
}
