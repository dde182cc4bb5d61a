//! A user's own machines and files: `--hosts`, `--share`, `scp`, `vagrant` and `hostnamectl`.

use super::{assert_fails, assert_has, field, lab_after};
use crate::support::sandbox::Sandbox;
use swarmlab::internals::session::{Recording, Session};

const FLAGS: &str = "--hosts boss=192.168.56.10,left=192.168.56.11,right --share app";

fn project(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(name);
    sandbox.write("app/conf/a.txt", "one\n");
    sandbox
}

#[test]
fn a_renamed_host_forms_a_swarm_with_a_copied_token() {
    let result = field("course-hosts");
    assert_has(&result.stdout, "joined a swarm as a worker");
    assert!(result.stdout.ends_with("h2\nmanager01\n"), "{}{}", result.stdout, result.stderr);
}

#[test]
fn a_renamed_host_keeps_its_machine_name_and_a_node_cannot_be_renamed() {
    let script = "ssh h2 hostnamectl set-hostname db\nvagrant ssh h2 -c hostname\nssh db hostname\n\
        hostnamectl set-hostname db || echo taken\ndocker swarm init >/dev/null\nhostnamectl set-hostname x || hostname\n";
    assert_eq!(project("project-rename").ok("shell --hosts 2", script), "db\ndb\ntaken\nh1\n");
}

#[test]
fn each_way_to_start_a_lab_has_the_hosts_and_the_folder() {
    let sandbox = project("project-start");
    for start in ["shell", "--plain", ""] {
        let script = "hostname\nssh left hostname -i\nssh right cat /vagrant/conf/a.txt\n";
        assert_has(&sandbox.ok(&format!("{start} {FLAGS}"), script), "boss\n192.168.56.11\none\n");
    }
}

#[cfg(unix)]
#[test]
fn ctl_finds_a_first_host_with_any_name() {
    let ctl = env!("CARGO_BIN_EXE_swarmlab");
    let result = crate::support::run_program(&["serve", "--hosts", "one.example.com,m1", "--", ctl, "ctl", "hostname"]);
    assert_eq!(result.stdout, "one.example.com\n", "{}", result.stderr);
}

#[test]
fn a_vagrant_project_has_one_home_directory() {
    let script = "pwd\necho 1 > ~/a\nscp a left:\nvagrant ssh left -c 'cat a ~/a /home/vagrant/a'\non right\npwd\n";
    assert_eq!(
        project("project-home").ok(&format!("shell {FLAGS}"), script),
        "/home/vagrant\n1\n1\n1\n/home/vagrant\n"
    );
}

#[test]
fn the_folder_is_a_copy_that_the_recording_holds() {
    let sandbox = project("project-copy");
    let script = "undo\nssh left 'echo two >> /vagrant/conf/a.txt'\nrm -r /vagrant/conf\nundo\n";
    sandbox.ok(&format!("shell {FLAGS} --record lab.rec"), script);
    assert_eq!(sandbox.read("app/conf/a.txt"), "one\n");
    std::fs::remove_dir_all(sandbox.0.join("app")).unwrap();
    let session = Session::replay(&Recording::parse(&sandbox.read("lab.rec")).unwrap()).unwrap().session;
    for host in session.world().hosts() {
        assert_eq!(&*host.engine.paths.written().file("/vagrant/conf/a.txt").unwrap().content, b"one\ntwo\n");
    }
}

#[test]
fn large_and_binary_files_get_stand_ins_and_a_note() {
    let sandbox = project("project-stand-ins");
    sandbox.write("app/app.jar", "PK\0\0");
    sandbox.write("app/dump.sql", &"x".repeat(2 << 20));
    sandbox.write("app/node_modules/a/index.js", "");
    std::fs::write(sandbox.0.join("app/cp1251.txt"), b"\xcf\xf0\n").unwrap();
    let script = "cd /vagrant\ngrep -l stand-in app.jar cp1251.txt dump.sql\nls node_modules\n";
    let result = sandbox.run(&format!("shell {FLAGS} --record lab.rec"), script);
    assert_eq!(result.stdout, "app.jar\ndump.sql\n");
    for name in ["app.jar", "dump.sql", "node_modules"] {
        assert_has(&result.stderr, name);
    }
    assert!(sandbox.read("lab.rec").len() < 100_000);
}

#[cfg(unix)]
#[test]
fn a_link_does_not_bring_in_a_file_from_outside() {
    let sandbox = project("project-links");
    sandbox.write("outside.txt", "private");
    std::os::unix::fs::symlink("../outside.txt", sandbox.0.join("app/shortcut")).unwrap();
    let result = sandbox.run(&format!("shell {FLAGS}"), "ls /vagrant\n");
    assert_eq!(result.stdout, "conf\n");
    assert_has(&result.stderr, "shortcut");
}

#[test]
fn invalid_hosts_and_folders_are_refused() {
    let sandbox = project("project-invalid");
    let hosts = [
        "0",
        "a,a",
        "a,",
        "a_b",
        "1,2",
        "10.0.0.1",
        "web.1",
        "a=1.2.3",
        "a=127.0.0.1",
        "a=10.0.0.1,b=10.0.0.1",
        "101 --share app",
    ];
    let shares = ["missing", "app/conf/a.txt", "app:relative", "app:/", "app:/var/lib", "app:/etc/hosts"];
    let hosts = hosts.map(|value| format!("shell --hosts {value}"));
    let shares = shares.map(|value| format!("shell --share {value}"));
    for line in hosts.into_iter().chain(shares).chain(["--share app shell".to_owned()]) {
        assert_eq!(sandbox.run(&line, "").status, Some(2), "{line}");
    }
}

#[test]
fn every_change_to_a_shared_folder_reaches_every_host() {
    let mut lab = lab_after("ssh w2 'mkdir /data; echo kept > /data/old'\nshare /data", 2, 1);
    for (line, expected) in [
        ("cat /data/old", "kept"),
        ("ssh w1 'echo a > /data/f'; echo b >> /data/f; ssh w2 cat /data/f", "a\nb"),
        ("ssh w1 'chmod 700 /data /data/f'; stat -c %a /data /data/f", "700\n700"),
        ("ssh w1 'mv /data/f /data/g; rm /data/old'; ls /data", "g"),
        ("touch /data2; ssh w1 test -e /data2 || echo local", "local"),
    ] {
        assert_eq!(lab.run(line).unwrap().trim(), expected, "{line}");
    }
    lab.run("docker run -d -v /data:/d alpine sh -c 'until [ -f /d/go ]; do sleep 1; done; echo seen > /d/g'").unwrap();
    lab.run("kill w2\nwait 1m\nssh w1 docker run -v /data:/d alpine touch /d/go\nwait 5s\nboot w2").unwrap();
    assert_eq!(lab.run("ssh w2 cat /data/g").unwrap().trim(), "seen");
}

#[test]
fn scp_copies_files_and_folders_between_hosts() {
    let mut lab = lab_after("mkdir -p d/e; echo 1 > d/a.txt; echo 2 > d/e/b; chmod 700 d/e/b", 2, 1);
    for (line, expected) in [
        ("scp -q -i key -o StrictHostKeyChecking=no d/a.txt lab@w1:; ssh w1 cat a.txt", "1"),
        ("scp -r d w1:/tmp; ssh w1 stat -c %a /tmp/d/e/b", "700"),
        ("scp -rP22 w1:/tmp/d w2:~/new; ssh w2 cat new/e/b", "2"),
        ("scp -r d/. w2:/srv; ssh w2 ls /srv", "a.txt\ne"),
        ("scp 'w1:/tmp/d/*.txt' /opt/; ls /opt", "a.txt"),
        ("scp nothing d/a.txt w2:/opt 2>/dev/null || ssh w2 ls /opt", "a.txt"),
    ] {
        assert_eq!(lab.run(line).unwrap().trim(), expected, "{line}");
    }
    lab.run("kill w2").unwrap();
    assert_fails(&mut lab, "scp d w1:", "not a regular file");
    assert_fails(&mut lab, "scp d/a.txt w1:/missing/", "No such file");
    assert_fails(&mut lab, "scp -r d d/e", "into itself");
    assert_fails(&mut lab, "scp d/a.txt w2:", "No route to host");
    assert_fails(&mut lab, "scp -P 2222 d/a.txt w1:", "Connection refused");
}

#[test]
fn vagrant_reaches_stops_and_starts_hosts() {
    let mut lab = lab_after("", 1, 1);
    for line in ["vagrant ssh w1 -c hostname", "vagrant ssh -c hostname w1", "vagrant ssh w1 -- -t hostname"] {
        assert_eq!(lab.run(line).unwrap().trim(), "w1");
    }
    assert_eq!(lab.run("vagrant ssh w1\nhostname\nexit\nhostname").unwrap().trim(), "w1\nm1");
    assert_has(&lab.run("vagrant halt w1; vagrant status w1").unwrap(), "poweroff");
    assert_fails(&mut lab, "vagrant ssh w1 -c true", "No route to host");
    lab.run("vagrant up && vagrant reload w1 && vagrant ssh w1 -c 'docker ps'").unwrap();
    for line in ["vagrant ssh", "vagrant ssh w9", "vagrant provision", "vagrant up --provision", "vagrant destroy"] {
        assert!(lab.run(line).is_err(), "{line}");
    }
}

#[test]
fn a_script_can_wait_for_the_ports_of_a_host() {
    let probe = "for port in 22 2377 7946; do ssh left nc -z -w 1 boss $port && echo $port; done; echo -\n";
    let script = format!("{probe}docker swarm init >/dev/null\n{probe}block boss 2377\n{probe}");
    let output = project("project-ports").ok(&format!("shell {FLAGS}"), &script);
    assert_eq!(
        output.split_whitespace().collect::<Vec<_>>(),
        ["22", "-", "22", "2377", "7946", "-", "22", "7946", "-"]
    );
}

#[test]
fn a_build_finds_a_dockerfile_in_lower_case() {
    let mut lab = lab_after("mkdir app; echo 'FROM nginx' > app/dockerfile; docker build -q -t own app", 0, 1);
    assert_has(&lab.run("docker images --format '{{.Repository}}'").unwrap(), "own");
    assert_fails(&mut lab, "docker build -f app/My.Dockerfile app", "My.Dockerfile");
}

#[test]
fn wait_n_ends_with_the_first_job() {
    let script = "sleep 9 & (sleep 1; exit 3) & wait -n; echo $?; wait -n; echo $?; wait -n; echo $?";
    let output = project("project-wait").ok("shell", &format!("docker run --rm -q debian bash -c '{script}'\n"));
    assert_eq!(output, "3\n0\n127\n");
}

#[test]
fn a_program_under_wait_n_is_taken_for_the_server() {
    let script = "printf '{ node a.js; } &\\ncrond -f &\\nwait -n\\npkill -P $$\\necho bye\\n' > s.sh
        printf 'FROM node:20-alpine\\nCOPY s.sh .\\nEXPOSE 8080\\nCMD [\"sh\", \"s.sh\"]\\n' > Dockerfile
        docker build -q -t own .; docker run -d -p 80:8080 own; wait 1m";
    lab_after(script, 0, 1).run("curl -fsS http://m1/").unwrap();
}

#[test]
fn a_download_fails_with_a_note() {
    let result = crate::support::run_program(&["shell", "-c", "curl -s https://downloads.example.com/stack.yml"]);
    assert_has(&result.stderr, "swarmlab: note: downloads.example.com");
}
