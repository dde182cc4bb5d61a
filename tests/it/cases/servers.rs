//! How real servers stop, keep data and depend on each other (`tests/cases/servers`).

use super::{assert_fails, assert_has, case_text, lab_after};
use crate::support::{compiled, root};
use swarmlab::Lab;

const FUNCTIONS: &str = r#"
launch() { docker run -d --name "$@" > /dev/null; sleep 20; }
state() { docker inspect -f '{{.State.Status}} {{.State.ExitCode}}' $1; docker logs $1; }
tasks() { docker service ps --no-trunc --format '{{.CurrentState}} {{.Error}}|' $1; }
stopped() { launch one "$@"; t=$(date +%s); docker stop one; echo "$(state one | head -n 1) after $(($(date +%s) - t)) s"; }
"#;
const POSTGRES: &str = "-e POSTGRES_PASSWORD=a --mount src=data,dst=/var/lib/postgresql/data";

fn one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// What the last line of a script prints, on one host.
fn result(script: &str) -> String {
    let (before, last) = script.rsplit_once('\n').unwrap_or(("", script));
    let mut lab = lab_after(&format!("{FUNCTIONS}{before}"), 0, 1);
    one_line(&lab.run(&format!("{{ {last}; }} 2>&1; true")).unwrap())
}

#[test]
#[ignore = "slow"]
fn recorded_facts_hold_unless_they_are_known_to_differ() {
    let mut wrong = Vec::new();
    for fact in case_text("servers/recorded.facts").split("\n== ").skip(1) {
        let (name, rest) = fact.trim().split_once('\n').unwrap();
        let (script, expected) = rest.rsplit_once('\n').unwrap();
        let actual = result(script);
        if compiled(&expected[3..]).is_match(&actual) != expected.starts_with("->") {
            wrong.push(format!("{name} {expected}: {actual}"));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
#[ignore = "slow"]
fn scripts_print_what_their_comments_expect() {
    let paths = std::fs::read_dir(root().join("tests/cases/servers")).unwrap().map(|entry| entry.unwrap().path());
    for path in paths.filter(|path| path.extension().unwrap() == "lab") {
        let script = std::fs::read_to_string(&path).unwrap();
        let (before, check) = script.split_once("echo --- check").unwrap();
        let output = one_line(&lab_after(before, 2, 1).run(check).unwrap());
        for (prefix, is_wanted) in [("# expect: ", true), ("# never: ", false)] {
            for pattern in script.lines().filter_map(|line| line.strip_prefix(prefix)) {
                assert_eq!(compiled(pattern).is_match(&output), is_wanted, "{}: {output}", path.display());
            }
        }
    }
}

#[test]
fn keys_signals_and_init_processes_change_how_a_program_stops() {
    for (script, expected) in [
        ("image node:20 stop=3s\nstopped node:20 node a.js", "exited 0 after 3 s"),
        ("image node stop_code=0\nstopped node:20 sh -c 'node a.js'", "exited 0"),
        ("image node stop_code=0; image node ok\nstopped node:20 node a.js", "exited 137"),
        ("image node:20 ignores_sigterm\nstopped node:20 npm start", "exited 137"),
        ("stopped --stop-signal SIGINT python:3.13 python3 a.py", "exited 0"),
        ("stopped python:3.13 python -m uvicorn a:app", "exited 0"),
        ("stopped node:20 dumb-init node a.js", "exited 143"),
        ("stopped redis:8-alpine sh -c redis-server", "exited 0"),
        ("stopped redis:8 sh -c 'exec redis-server'", "exited 0"),
    ] {
        assert_has(&result(script), expected);
    }
}

#[test]
fn the_guess_about_a_handler_is_stated_once() {
    for (command, count) in [("python a.py", 1), ("python -m http.server", 0)] {
        let create = format!("docker service create -q --name one --replicas 2 python:3.13 {command}");
        let lab = lab_after(&format!("{create}; docker service update -q --force one"), 1, 1);
        assert_eq!(lab.assumptions().iter().filter(|note| note.contains("handler")).count(), count);
    }
}

#[test]
fn sound_settings_are_not_taken_for_mistakes() {
    for arguments in [
        "-e MYSQL_ROOT_PASSWORD=a mysql:8.0 --default-authentication-plugin=mysql_native_password",
        "-e MONGO_INITDB_ROOT_USERNAME=a -e MONGO_INITDB_ROOT_PASSWORD=b mongo:8",
        "-v /etc/hosts:/etc/redis.conf redis:8 redis-server /etc/redis.conf",
        "redis:8 --requirepass ''",
        "nginx sh -c 'nginx; sleep 100'",
        "postgres:9.4.20",
    ] {
        assert!(result(&format!("launch one {arguments}\nstate one")).starts_with("running"), "{arguments}");
    }
}

#[test]
fn a_moved_database_starts_empty_and_finds_its_data_when_it_returns() {
    let mut lab = lab_after(
        &format!("docker service create -q --name db {POSTGRES} --constraint node.hostname==m1 postgres:16"),
        1,
        1,
    );
    let mut seen = Vec::new();
    for (from, to) in [("m1", "w1"), ("w1", "m1"), ("m1", "w1")] {
        let log = lab.run(&format!("ssh {from} 'docker logs $(docker ps -q)'")).unwrap();
        let found = compiled(r"(Created|Found) .* database (\w+) in").captures(&log).unwrap();
        assert_has(
            &lab.run(&format!("ssh {from} 'docker exec $(docker ps -q) cat /var/lib/postgresql/data/database.id'"))
                .unwrap(),
            &found[2],
        );
        seen.push((found[1] == *"Created", found[2].to_owned()));
        lab.run(&format!(
            "docker service update -q --constraint-rm node.hostname=={from} --constraint-add node.hostname=={to} db"
        ))
        .unwrap();
    }
    assert!(seen[0].0 && seen[1].0 && seen[0] != seen[1], "{seen:?}");
    assert_eq!(seen[2], (false, seen[0].1.clone()));
}

#[test]
fn a_waiting_server_takes_over_when_the_first_stops() {
    let both = "for name in one two; do launch $name -e MYSQL_ROOT_PASSWORD=a -v data:/var/lib/mysql mysql:9; done";
    assert_has(&result(&format!("{both}; docker stop one; sleep 200\ndocker exec two mysqladmin ping")), "is alive");
}

fn blog(host: &str, image: &str) -> Lab {
    let script = format!(
        "docker network create -d overlay --attachable net
         docker service create -q --name db --network net -e MYSQL_ROOT_PASSWORD=a {image}
         docker service create -q --name blog --network net -p 80:80 -e WORDPRESS_DB_HOST={host} wordpress"
    );
    lab_after(&script, 1, 1)
}

#[test]
fn wordpress_serves_only_while_it_reaches_its_database() {
    for (host, image) in [("db", "mysql:8"), ("db:3306", "percona")] {
        let mut lab = blog(host, image);
        lab.run("curl -f m1 && docker run --network net mysql:8 mysql -h db -e 'select 1'").unwrap();
        lab.run("docker service scale -d db=0; wait 10s").unwrap();
        assert_fails(&mut lab, "curl -f m1", "500");
        assert_fails(&mut lab, "docker run --network net mysql:8 mysql -h db -e 'select 1'", "ERROR 2005");
        assert_has(&lab.run("why").unwrap(), "not serving");
    }
    for host in ["localhost", "db:3307"] {
        assert_fails(&mut blog(host, "mysql:8"), "curl -f m1", "500");
    }
    let mut lab = blog("db.example.com", "mysql:8");
    lab.run("curl -f m1").unwrap();
    assert_has(&lab.assumptions().concat(), "WORDPRESS_DB_HOST");
}

#[test]
fn a_loop_waits_until_its_client_connects() {
    for (client, image) in [("psql postgres://u:p@db/app -c ''", "postgres:17"), ("redis-cli -h db get a", "redis:8")] {
        let waiting = format!(
            "docker network create net; launch one --network net {image} sh -c \"until {client}; do sleep 1; done\""
        );
        let output = result(&format!("{waiting}\nstate one; launch db --network net {POSTGRES} {image}; state one"));
        assert!(compiled("^running.*exited 0").is_match(&output), "{output}");
    }
}

#[test]
fn the_address_of_a_dead_container_times_out_before_it_has_no_route() {
    let script =
        "docker network create -d overlay --attachable net; launch one --network net nginx; launch two --network net nginx
        ip=$(docker exec two hostname -i | cut -d ' ' -f 1); docker rm -f two
        for pause in 3 60; do sleep $pause; docker exec one curl -s -m 5 $ip; echo $?; done";
    assert_eq!(result(script), "28 7");
}

#[test]
fn why_agrees_with_the_drill_on_which_volumes_are_at_risk() {
    for (name, is_healthy) in [("cache", true), ("ceph", true), ("two-writers", false)] {
        let mut lab = Lab::new(1, 2);
        lab.put_file("stack.yml", &case_text(&format!("servers/volume-{name}.yml")));
        let answer = lab.run("docker stack deploy -c stack.yml app; wait 1m; why").unwrap();
        assert_eq!(answer.contains("Nothing is failing"), is_healthy, "{answer}");
    }
}

#[test]
fn copy_knows_home_folders_and_the_files_of_other_stages() {
    let mut lab = lab_after("echo true > a.sh", 0, 1);
    lab.put_file("Dockerfile", "FROM alpine\nRUN adduser -D -h /app app\nCOPY a.sh /app\nRUN chmod +x /app/a.sh\n");
    lab.run("docker build -q .").unwrap();
    let stages = "FROM alpine AS first\nCOPY a.sh /app/\nFROM alpine\nCOPY --from=first /app/b.sh /\n";
    lab.put_file("Dockerfile", stages);
    assert_fails(&mut lab, "docker build -q .", "not found");
    lab.put_file("Dockerfile", &stages.replace("COPY a.sh /app/", "RUN make"));
    lab.run("docker build -q .").unwrap();
}

#[test]
fn an_application_finds_its_database_by_a_url_or_a_default_port() {
    for (database, application) in [
        ("mongo:7", "-p 80:8081 -e ME_CONFIG_MONGODB_URL=mongodb://root:a@db/?tls=false mongo-express"),
        ("postgres:17", "-p 80:3000 -e GITEA__database__DB_TYPE=postgres -e GITEA__database__HOST=db gitea/gitea"),
    ] {
        let script = format!(
            "docker network create -d overlay net
             docker service create -q --name db --network net -e POSTGRES_PASSWORD=a {database}
             docker service create -q --name app --network net {application}"
        );
        let mut lab = lab_after(&script, 1, 0);
        lab.run("curl -f m1 && docker service rm db && wait 10s").unwrap();
        assert_fails(&mut lab, "curl -f m1", "500");
    }
    assert_has(&lab_after("docker run -d ghost:5", 1, 0).assumptions().concat(), "which database");
}

#[test]
fn only_a_switch_to_append_only_mode_gets_a_note() {
    for (before, is_switch) in [("no", true), ("yes", false)] {
        let script = format!(
            "docker service create -q --name db --mount src=data,dst=/data redis:7 redis-server --appendonly {before}
             docker service update -q --force --args 'redis-server --appendonly yes' db"
        );
        assert_eq!(lab_after(&script, 1, 0).assumptions().concat().contains("CONFIG SET"), is_switch);
    }
}

#[test]
fn why_names_the_volume_that_a_database_has_given_up() {
    let script = "docker service create -q --name db --mount src=original,dst=/data/db mongo:7
                  docker service update -q --mount-add src=other,dst=/data/db db";
    assert_has(&lab_after(script, 1, 0).run("why db").unwrap(), "`original`");
}

#[test]
fn a_certificate_that_nginx_lacks_is_an_assumption() {
    for (name, is_missing) in
        [("/run/secrets/pem", false), ("tls/pem", false), ("/run/secrets/other", true), ("tls/other", true)]
    {
        let script = format!(
            "echo 'server {{ listen 443 ssl; ssl_certificate {name}; }}' | docker config create site -
             echo dummy | docker secret create pem -; echo dummy | docker config create pem -
             docker service create -q --secret pem --config src=pem,target=/etc/nginx/tls/pem \
               --config src=site,target=/etc/nginx/conf.d/default.conf nginx"
        );
        let notes = lab_after(&script, 1, 1).assumptions();
        assert_eq!(notes.iter().any(|note| note.contains(name)), is_missing, "{name}: {notes:?}");
    }
}
