//! Servers on the host's network compete with each other and with published ports.

use super::{assert_fails, assert_has, case_text, lab_after};

#[test]
fn only_the_first_server_gets_the_port() {
    let mut lab = lab_after(&case_text("releases/host-ports.lab"), 0, 0);
    lab.check(r#"services["a"].live == 1 && services["b"].live == 0 && services["c"].live == 0"#).unwrap();
    let in_use = "failed to bind host port 0.0.0.0:80/tcp: address already in use";
    assert_has(&lab.run("docker service ps --no-trunc b").unwrap(), in_use);
    assert_has(&lab.run("docker service ps c").unwrap(), "non-zero exit (1)");
    assert_fails(&mut lab, "docker run -d -p 80:80 nginx", in_use);
    lab.run("docker run -d -p 80:80/udp nginx").unwrap();
    lab.run("docker service rm a; wait 10s; docker run -d -p 80:80 nginx").unwrap();
}

#[test]
fn a_server_exits_if_anything_holds_its_port() {
    for holder in [
        "run -d -p 8080:80 nginx",
        "service create -q -p 8080:80 nginx",
        "run -d --network host busybox nc -lk -p 8080",
    ] {
        let mut lab = lab_after(&format!("docker {holder}"), 0, 0);
        assert_fails(
            &mut lab,
            "docker run --network host busybox httpd -f -p 8080",
            "httpd: bind: Address already in use",
        );
        lab.run("docker run -d --network host busybox httpd -f -p 8081; wait 1s; curl -s m1:8081").unwrap();
        assert_fails(&mut lab, "docker run --network host busybox nc -l -p 8081", "Address in use");
    }
}

#[test]
fn a_guessed_port_fails_nothing() {
    let script = "docker service create -d --name agent --replicas 2 --network host example/agent; wait 20s";
    let mut lab = lab_after(script, 0, 0);
    lab.check(r#"services["agent"].live == 2"#).unwrap();
    lab.run("docker run -d -p 80:80 nginx").unwrap();
}
