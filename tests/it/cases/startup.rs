//! Containers that do not start on Docker, and similar ones that do.

use super::{assert_has, case_text, field, lab_after};
use crate::support::compiled;
use swarmlab::Lab;

#[test]
#[ignore = "slow"]
fn the_reported_cases_end_as_on_docker() {
    for name in [
        "address-with-grep",
        "database-start-first",
        "health-localhost",
        "mesh-localhost",
        "misspelt-image",
        "postgres-old-path",
        "secret-not-granted",
    ] {
        let script = case_text(&format!("field/{name}.lab"));
        let expected = compiled(script.lines().find_map(|line| line.strip_prefix("# expect: ")).unwrap());
        let result = field(name);
        let output = result.stdout + &result.stderr;
        assert!(output.lines().any(|line| expected.is_match(line)), "{name}:\n{output}");
    }
}

fn live(lab: &Lab, count: usize) -> bool {
    lab.check(&format!(r#"services["db"].live == {count}"#)).is_ok()
}

fn database(flags: &str) -> Lab {
    let create = "docker service create -d --name db --restart-condition none";
    lab_after(&format!("echo x | docker secret create pw -; {create} {flags}; wait 30s"), 0, 0)
}

#[test]
fn a_database_exits_only_for_a_certain_reason() {
    let old_path = "-e POSTGRES_PASSWORD=x --mount src=data,dst=/var/lib/postgresql/data";
    for (flags, running) in [
        ("--secret pw -e POSTGRES_PASSWORD_FILE=/run/secrets/pw postgres:16", 1),
        ("--secret pw -e POSTGRES_PASSWORD_FILE=/var/run/secrets/pw postgres:16", 1),
        ("--secret pw -e POSTGRES_PASSWORD_FILE=pw postgres:16", 0),
        ("--secret src=pw,target=other -e MYSQL_ROOT_PASSWORD_FILE=/run/secrets/pw mysql:8", 0),
        ("--secret pw -e MARIADB_ROOT_PASSWORD=x -e MARIADB_ROOT_PASSWORD_FILE=/run/secrets/pw mariadb", 0),
        ("-e MONGO_INITDB_ROOT_PASSWORD_FILE=/run/secrets/pw mongo:7", 0),
        ("-e POSTGRES_PASSWORD=x -e BACKUP_KEY_FILE=/run/secrets/key postgres:16", 1),
        ("--mount src=keys,dst=/keys -e POSTGRES_PASSWORD_FILE=/keys/pw postgres:16", 1),
        (&format!("{old_path} postgres:18-alpine"), 0),
        (&format!("{old_path} postgres:17"), 1),
        (&format!("{old_path} postgres:bullseye"), 1),
        (&format!("{old_path} -e PGDATA=/var/lib/postgresql/data/pg postgres"), 1),
        ("--replicas 2 --mount src=data,dst=/data/db mongo:7", 1),
        ("--replicas 2 --mount src=data,dst=/prometheus prom/prometheus", 1),
        ("--replicas 2 --mount 'src=data{{.Task.Slot}},dst=/data/db' mongo:7", 2),
        ("--replicas 2 --mount src=data,dst=/backup mongo:7", 2),
    ] {
        let lab = database(flags);
        assert!(live(&lab, running), "{flags}");
        lab.check(r#"tasks.all(t, t.state == "running" || t.error.contains("non-zero exit"))"#).expect(flags);
    }
}

#[test]
fn a_refusal_is_in_the_log_and_in_the_diagnosis() {
    let mut lab = database("-e POSTGRES_PASSWORD_FILE=/run/secrets/pw postgres:16");
    assert_has(&lab.run("docker service logs db 2>&1").unwrap(), "/run/secrets/pw");
    assert_has(&lab.run("why").unwrap(), "/run/secrets/pw");
    let lab = database("--replicas 2 --mount src=data,dst=/data/db mongo:7");
    lab.check(r#"tasks.exists(t, t.error.contains("(100)"))"#).unwrap();
}

#[test]
fn two_servers_without_a_modelled_lock_get_a_note() {
    let lab = database("--replicas 2 --mount src=data,dst=/data redis:8");
    assert_has(&lab.assumptions().concat(), "/data");
}

#[test]
fn a_near_miss_cannot_be_pulled_unless_it_is_built_or_declared() {
    let mut lab = Lab::new(1, 0);
    for name in ["ngnix:1.27", "ngix", "redsi", "postgress:16", "postgresql", "apline", "grafana/grafna"] {
        assert!(lab.run(&format!("docker pull {name}")).is_err(), "{name}");
    }
    for name in ["app", "note", "redis2", "mono", "me/ngnix", "portainer/portainer-ee", "registry.example/ngnix"] {
        lab.run(&format!("docker pull {name}")).unwrap();
    }
    lab.run("image ngnix:1.27 ok; docker pull ngnix:1.27").unwrap();
    lab.run("echo 'FROM nginx' | docker build -t redsi -; docker service create -q --name db redsi").unwrap();
    assert!(live(&lab, 1));
}

#[test]
fn one_note_covers_all_images_with_the_same_assumption() {
    let lab = lab_after("for name in cart auth shop; do docker run -d me/$name; done", 0, 0);
    let [note] = &lab.assumptions()[..] else { panic!("{:?}", lab.assumptions()) };
    ["me/auth", "me/cart", "me/shop"].iter().for_each(|image| assert_has(note, image));
}

#[test]
fn the_usual_commands_read_the_address_of_a_host() {
    let mut lab = Lab::new(1, 0);
    let address = lab.run("hostname -i").unwrap();
    for line in [
        r"ip -4 addr show eth0 | grep -oP '(?<=inet\s)\d+(\.\d+){3}'",
        r"ip addr show eth0 | grep -Po 'inet \K[\d.]+(?=/)'",
        r"ip route get 8.8.8.8 | grep -oP 'src \K\S+'",
        "ip route get 1 | head -1 | awk '{print $7}'",
        "ip route | grep default | cut -d' ' -f9",
    ] {
        assert_eq!(lab.run(line).unwrap(), address, "{line}");
    }
    assert_eq!(lab.run("echo aaa | grep -oP '(?<=a)a'").unwrap(), "a\na\n");
    assert_has(&lab.run("echo ab | grep -P 'a(?!c)'").unwrap_err().message, "not modelled");
}
