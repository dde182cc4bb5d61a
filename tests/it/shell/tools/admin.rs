//! `systemctl`, `ufw` and installing Docker.

use super::*;

#[test]
fn systemctl_stops_and_starts_the_daemon() {
    let lab = &mut TestCluster::swarm(1, 1, 0);
    assert_eq!(run(lab, "sudo systemctl enable --now docker; systemctl is-active docker"), "active\n");
    fails(lab, "sudo systemctl stop docker && docker ps", 1, "docker.sock");
    fails(lab, "systemctl status docker", 3, "");
    run(lab, "sudo service docker start && docker ps && systemctl restart docker.service && docker ps");
    for line in ["systemctl disable docker", "systemctl stop ssh", "systemctl"] {
        fails(lab, line, 2, "not modelled");
    }
}

#[test]
fn ufw_rules_block_the_ports_of_the_swarm() {
    let lab = &mut TestCluster::swarm(1, 1, 1);
    let status = "wait 2m; docker node inspect w1 -f '{{.Status.State}}'";
    assert_eq!(run(lab, "ufw allow ssh > /dev/null; ufw allow 2377/udp > /dev/null; ufw status"), "Status: inactive\n");
    run(lab, "sudo ufw --force enable");
    assert_eq!(run(lab, status), "down\n");
    assert!(run(lab, "why w1").contains("2377"));
    run(lab, "for port in 2377/tcp 7946 4789/udp; do ufw allow $port; done");
    assert_eq!(run(lab, status), "ready\n");
    run(lab, "docker service create -q -p 80:80 --constraint node.role==worker nginx; ufw deny 80");
    run(lab, "ssh w1 curl -s m1");
    assert!(assumed(lab, "80"));
    run(lab, "ufw delete allow 2377/tcp");
    assert_eq!(run(lab, status), "down\n");
    run(lab, "ufw default allow incoming");
    assert_eq!(run(lab, status), "ready\n");
    assert!(run(lab, "ufw status numbered").contains("[ 1] 22/tcp "));
    for line in ["ufw allow from 10.0.0.9", "ufw default deny outgoing", "ufw"] {
        fails(lab, line, 2, "not modelled");
    }
    fails(lab, "iptables -L", 127, "block HOST PORT");
}

#[test]
fn a_refused_tool_names_a_command_that_works() {
    let lab = &mut TestCluster::swarm(1, 1, 0);
    run(lab, "docker run -d --name web nginx");
    for (refused, status, named, working) in [
        (&["ss -ltn", "netstat -ltn", "telnet m1 2377"][..], 127, "nc -zv", "nc -zv m1 2377"),
        (&["free -m", "ps aux", "nproc"], 127, "docker stats --no-stream", "docker stats --no-stream"),
        (&["dmesg"], 127, "{{.State.OOMKilled}}", "docker inspect -f '{{.State.OOMKilled}}' web"),
        (&["df -h"], 127, "journalctl -u docker", "journalctl -u docker"),
        (&["timedatectl"], 2, "`date`", "date"),
        (&["ping -M do -c 1 m1"], 2, "ping -s", "ping -s 1400 -c 1 m1"),
    ] {
        for line in refused {
            fails(lab, line, status, named);
        }
        run(lab, working);
    }
}

#[test]
fn installing_docker_succeeds_with_a_note() {
    for line in [
        "curl -fsSL https://get.docker.com -o get-docker.sh && sudo sh get-docker.sh",
        "wget -qO- https://get.docker.com/ | sh",
        "sudo apt-get update && sudo apt-get install -y docker-ce docker-ce-cli containerd.io",
        "set -e; apt update; install -m 0755 -d /etc/apt/keyrings; cd /etc/apt; dpkg --print-architecture > sources.list.d/a; \
         curl -fsSL https://download.docker.com/linux/ubuntu/gpg -o keyrings/docker.asc; chmod a+r keyrings/*; set +e",
        "sudo dnf -y install docker-ce && sudo usermod -aG docker $USER",
    ] {
        let lab = &mut TestCluster::swarm(1, 1, 0);
        run(lab, line);
        assert!(assumed(lab, "already have Docker"), "{line}");
        fails(lab, "apt-get install -y nginx", 100, "nginx");
        fails(lab, "apt-get purge docker-ce", 100, "docker-ce");
    }
}

#[test]
fn typing_errors_get_the_error_of_the_real_program() {
    let lab = &mut TestCluster::swarm(1, 1, 0);
    for rule in ["allow 7946/tpc", "allow 99999", "deny in 0", "allow to any port 99999", "delete allow 80/tpc"] {
        fails(lab, &format!("ufw {rule}"), 1, "ERROR: Bad port");
    }
    fails(lab, "ufw allow to any port 80 proto tpc", 1, "Unsupported protocol 'tpc'");
    fails(lab, "systemctl restart dokcer", 5, "Unit dokcer.service not found.");
    fails(lab, "systemctl status dokcer.service", 4, "Unit dokcer.service could not be found.");
}

#[test]
fn blocking_ssh_is_reported_as_a_lockout() {
    let lab = &mut TestCluster::swarm(1, 1, 0);
    run(lab, "ufw allow ssh; ufw --force enable");
    assert!(!assumed(lab, "port 22"));
    run(lab, "ufw reset; ufw --force enable");
    assert!(assumed(lab, "port 22"));
}

#[test]
fn sudo_resets_the_environment() {
    let lab = &mut TestCluster::swarm(1, 1, 1);
    run(lab, "export DOCKER_HOST=ssh://w1; cd /tmp");
    for (sudo, host) in [("", "w1"), ("sudo", "m1"), ("sudo -E", "w1"), ("sudo DOCKER_HOST=ssh://w1", "w1"), ("", "w1")]
    {
        assert_eq!(run(lab, &format!("{sudo} docker info -f '{{{{.Name}}}}'")).trim(), host, "{sudo}");
    }
    assert_eq!(run(lab, "echo a | sudo tee f > /dev/null; cat /tmp/f; ssh w1 sudo hostname"), "a\nw1\n");
}

#[test]
fn the_steps_of_provisioning_scripts_succeed() {
    let lab = &mut TestCluster::swarm(1, 1, 0);
    assert!(run(lab, include_str!("../../../cases/field/provision-script.lab")).ends_with("bookworm\nprovisioned\n"));
    run(lab, "set -o pipefail; key=https://download.docker.com/linux/debian/gpg");
    for line in [
        "curl -fsSL $key | sudo gpg --batch --yes --dearmor -o /usr/share/keyrings/d.gpg && test -s /usr/share/keyrings/d.gpg",
        "wget -qO- $key | gpg --dearmor | sudo tee /etc/apt/trusted.gpg.d/d.gpg",
        "test $(. /etc/os-release && echo $VERSION_CODENAME) = $(lsb_release --codename --short)",
        "apt remove $(dpkg --get-selections docker.io runc | cut -f1) && apt-get autoremove -y",
        "apt-get -o Acquire::Retries=3 install docker-ce=$(apt-cache madison docker-ce | awk '{print $3}') vim",
        "mkdir -m 0700 -p a/b && install -dm 750 c && test \"$(stat -c %a a/b c | xargs)\" = '700 750'",
        "curl -L https://github.com/docker/compose/releases/download/v2/x -o dc && install dc c && c/dc version",
        "sed -i 's/ no/ yes/' /etc/ssh/sshd_config && service ssh restart && chown vagrant:docker c",
        "echo '10.0.0.1 a' >> /etc/hosts && grep localhost /etc/hosts && sysctl -w vm.max_map_count=262144",
    ] {
        run(lab, line);
    }
    for note in ["vim", "/etc/hosts", "sysctl"] {
        assert!(assumed(lab, note), "{note}");
    }
    fails(lab, "true | apt-key add -", 2, "no valid OpenPGP data");
    fails(lab, "apt-get install docker-cee", 100, "docker-cee");
    fails(lab, "gpg --gen-key", 2, "not modelled");
}

#[test]
fn commands_run_as_other_users() {
    let lab = &mut TestCluster::swarm(1, 1, 1);
    for (line, output) in [
        ("sudo bash -c 'echo $EUID $(whoami) $SUDO_USER'; id -u", "0 root lab\n1000\n"),
        ("sudo sudo -H -u vagrant id -u; sudo -E id -u", "1000\n0\n"),
        ("cd /tmp; sudo su - vagrant -c pwd; su -c pwd", "/home/lab\n/tmp\n"),
        ("echo whoami | sudo -i; echo hostname | newgrp docker; sg docker -c 'echo a'", "root\nm1\na\n"),
        ("sshpass -p secret ssh vagrant@w1 hostname", "w1\n"),
    ] {
        assert_eq!(run(lab, line), output, "{line}");
    }
    fails(lab, "sudo -u", 1, "usage");
    fails(lab, "su -c 'exit 3'", 3, "");
}

#[test]
fn a_vagrant_machine_has_its_address_on_the_second_interface() {
    let script = "docker swarm init --advertise-addr eth1 || mkdir /vagrant; hostname -I; \
        ip -4 -o addr show enp0s8 | awk '{print $2, $4}'; \
        docker swarm init --advertise-addr eth1:2377 > /dev/null; docker info -f '{{.Swarm.NodeAddr}}'";
    let output = run_program(&["shell", "--hosts", "a=192.168.56.10", "-c", script]);
    assert_eq!(output.stdout, "10.0.2.15 192.168.56.10\nenp0s8 192.168.56.10/24\n192.168.56.10\n", "{}", output.stderr);
}
