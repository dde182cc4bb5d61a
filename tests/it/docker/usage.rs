//! Less common uses of the client: templates over whole objects, help topics and invalid values.
//!
//! Sources: docker/cli and moby's `api/types` at version 29; cli.md §3.2, §4.3 and §7.3.

use crate::support::cluster::TestCluster;

/// A swarm with one service, `web`.
fn lab() -> TestCluster {
    let mut lab = TestCluster::swarm(1, 1, 1);
    let result = lab.run("m1", "docker service create -d --name web --label tier=front -p 8080:80 nginx:1.25");
    assert_eq!(result.status, 0, "{}", result.stderr);
    lab
}

#[test]
fn inspect_templates_format_values_as_go_does() {
    let mut lab = lab();
    for (line, out) in [
        ("docker service inspect -f '{{.Version}}' web", "{9}"),
        ("docker service inspect -f '{{.Spec.Labels}} {{.Spec.Labels.nope}}' web", "map[tier:front] <no value>"),
        ("docker service inspect -f '{{index .Spec.Labels \"nope\"}}.' web", "."),
        ("docker service inspect -f '{{.Spec.EndpointSpec.Ports}}' web", "[{ tcp 80 8080 ingress}]"),
        ("docker service inspect -f '{{json .PreviousSpec}} {{json .UpdateStatus}}' web", "null null"),
        ("docker service inspect -f '{{.Spec.UpdateConfig.Monitor}}' web", "5s"),
        ("docker inspect web -f '{{.Spec.Mode.Replicated.Replicas}}'", "1"),
        ("docker node inspect -f '{{.Spec}} {{.Status}}' m1", "{{ map[]} manager active} {ready  10.90.0.11}"),
        (
            "docker network inspect -f '{{.IPAM}}' ingress",
            "{default map[] [{10.0.0.0/24 invalid Prefix 10.0.0.1 map[]}]}",
        ),
        ("docker info -f '{{.Swarm.LocalNodeState}} {{.Swarm.Nodes}}'", "active 2"),
    ] {
        let result = lab.run("m1", line);
        assert_eq!((result.stdout.as_str(), result.stderr.as_str()), (format!("{out}\n").as_str(), ""), "{line}");
    }
    let created = lab.run("m1", "docker service inspect -f '{{.CreatedAt}}' web").stdout;
    assert!(created.starts_with("2026-01-05 09:00:00.") && created.ends_with(" +0000 UTC\n"), "{created}");
}

#[test]
fn common_container_inspect_templates_work() {
    let mut lab = lab();
    assert_eq!(lab.run("m1", "docker run -d --name box -p 8081:80 nginx").status, 0);
    for (template, out) in [
        ("{{(index (index .NetworkSettings.Ports \"80/tcp\") 0).HostPort}}", "8081"),
        ("{{.HostConfig.PortBindings}}", "map[80/tcp:[{invalid IP 8081}]]"),
        ("{{range .NetworkSettings.Networks}}{{.IPAddress}} {{.GlobalIPv6Address}}{{end}}", "172.17.0.2 invalid IP"),
        ("{{.Config.ExposedPorts}} {{.Name}} {{.State.Status}}", "map[80/tcp:{}] /box running"),
        ("{{.State.StartedAt.Foo}}", ""),
    ] {
        let result = lab.run("m1", &format!("docker inspect box -f '{template}'"));
        assert_eq!(result.stdout.trim_end_matches('\n'), out, "{template}");
        assert_eq!(result.status, i32::from(out.is_empty()), "{template}");
    }
    assert_eq!(lab.run("m1", "docker image inspect nginx -f '{{.Config.ExposedPorts}}'").stdout, "map[80/tcp:{}]\n");
}

#[test]
fn invalid_templates_and_arguments_give_docker_errors() {
    let mut lab = lab();
    let at = |field: &str, rest: &str| format!("template: :1:2: executing \"\" at <{field}>: {rest}");
    for (line, err, status) in [
        (
            "docker service inspect -f '{{.Foo}}' web",
            format!("template parsing error: {}", at(".Foo", "map has no entry for key \"Foo\"")),
            1,
        ),
        (
            "docker ps --format '{{.Foo}}'",
            format!(
                "failed to execute template: {}",
                at(".Foo", "can't evaluate field Foo in type *formatter.ContainerContext")
            ),
            1,
        ),
        ("docker info -f '{{.Foo}}'", at(".Foo", "can't evaluate field Foo in type system.dockerInfo"), 1),
        (
            "docker events --format '{{.Foo}}'",
            format!("Error parsing format: {}", at(".Foo", "can't evaluate field Foo in type *events.Message")),
            64,
        ),
        ("docker help foo", "unknown help topic: foo".into(), 1),
        ("docker help service foo", "unknown help topic: foo".into(), 1),
        ("docker inspect --type service nope", "Error response from daemon: service nope not found".into(), 1),
        (
            "docker run --restart on-failure:x nginx",
            "docker: invalid restart policy format: maximum retry count must be an integer\n\nRun 'docker run --help' \
             for more information"
                .into(),
            125,
        ),
    ] {
        let result = lab.run("m1", line);
        assert_eq!((result.stderr.trim_end(), result.status), (err.as_str(), status), "{line}");
    }
}

#[test]
fn a_mount_without_a_target_is_rejected_by_the_node() {
    // Since version 29, the client does not validate the target, so the node rejects the task.
    let mut lab = lab();
    assert_eq!(lab.run("m1", "docker service create -d --name bad --mount type=bind,source=/x nginx").status, 0);
    lab.control("wait 10s");
    let errors = lab.run("m1", "docker service ps bad --no-trunc --format '{{.Error}}'").stdout;
    assert!(errors.contains("invalid mount target, must be an absolute path"), "{errors}");
}

#[test]
fn logs_until_filters_by_time() {
    let mut lab = lab();
    lab.run("m1", "docker run -d --name old nginx");
    lab.control("wait 30s");
    let all = lab.run("m1", "docker logs old 2>&1").stdout;
    assert_eq!(lab.run("m1", "docker logs --until 1s old 2>&1").stdout, all);
    assert_eq!(lab.run("m1", "docker logs --until 1h old 2>&1").stdout, "");
}

/// Fields that the client omitted stay absent (moby `daemon/cluster/convert`).
#[test]
fn inspect_shows_only_the_fields_that_were_sent() {
    let mut lab = lab();
    let file =
        "services: {a: {image: nginx}, b: {image: nginx, init: true, deploy: {resources: {limits: {memory: 64M}}}}}";
    let result =
        lab.run("m1", &format!("echo 'version: \"3.8\"\n{file}' > s.yml; docker stack deploy -c s.yml s; wait 5s"));
    assert_eq!(result.status, 0, "{}", result.stderr);
    let format = "{{json .Spec.TaskTemplate.Resources}} {{json .Spec.TaskTemplate.ContainerSpec.Init}}";
    for (service, expected) in [
        ("web", r#"{"Limits":{},"Reservations":{}} false"#),
        ("s_a", "{} null"),
        ("s_b", r#"{"Limits":{"MemoryBytes":67108864}} true"#),
    ] {
        assert_eq!(
            lab.run("m1", &format!("docker service inspect -f '{format}' {service}")).stdout,
            format!("{expected}\n")
        );
    }
    assert!(!lab.run("m1", "docker service inspect --pretty s_a").stdout.contains("Init:"));
    let task = lab.run("m1", "docker inspect $(docker service ps -q web) -f '{{json .Spec.ContainerSpec}}'").stdout;
    assert!(task.ends_with("\",\"Init\":false,\"DNSConfig\":{},\"Isolation\":\"default\"}\n"), "{task}");
}

#[test]
fn enum_values_are_case_insensitive_and_validated() {
    let mut lab = lab();
    lab.run("m1", "wait 5s");
    for (line, out) in [
        ("docker service ps -q -f desired-state=ready web", ""),
        ("docker service ps -f desired-state=RUNNING --format '{{.Name}}' web", "web.1\n"),
        ("docker node update --availability Drain w1", "w1\n"),
        ("docker node update --role Worker w1", "w1\n"),
        ("docker node ls -f role=Worker --format '{{.Hostname}} {{.Availability}}'", "w1 Drain\n"),
    ] {
        let result = lab.run("m1", line);
        assert_eq!((result.stdout.as_str(), result.stderr.as_str()), (out, ""), "{line}");
    }
    let error = lab.run("m1", "docker service ps -f desired-state=soon web").stderr;
    assert_eq!(error, "Error response from daemon: Invalid desired-state filter: 'soon'\n");
}

#[test]
fn nodes_with_the_same_hostname_are_sorted_by_id() {
    let mut lab = TestCluster::swarm(1, 1, 1);
    let token = lab.run("m1", "docker swarm join-token -q worker").stdout;
    for _ in 0..4 {
        lab.run("w1", &format!("docker swarm leave; docker swarm join --token {} m1", token.trim()));
    }
    let ids = lab.run("m1", "docker node ls -q -f name=w1").stdout;
    assert!(ids.lines().count() == 5 && ids.lines().is_sorted(), "{ids}");
}

/// `--pretty` prints nothing if any of the objects is missing.
#[test]
fn inspect_handles_missing_objects_and_bad_templates() {
    let mut lab = lab();
    let result = lab.run("m1", "docker service inspect --pretty web nosuch");
    assert_eq!((result.stdout.as_str(), result.stderr.as_str()), ("", "no such service: nosuch\n"));
    assert!(lab.run("m1", "docker node inspect --pretty -f x w1").stdout.starts_with("ID:"));
    for (kind, status) in [("service", 1), ("node", 1), ("network", 64), ("volume", 64)] {
        assert_eq!(lab.run("m1", &format!("docker {kind} inspect -f '{{{{' web")).status, status, "{kind}");
    }
}
