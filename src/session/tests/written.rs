//! Tests of files that containers write to their own layer, to volumes and to bind mounts.

use super::*;

/// Starts the container `box` with a volume and a bind mount, then runs `lines`.
fn with_box(lines: &str) -> TestShell {
    let mut lab = TestShell::new();
    lab.out("docker pull -q alpine");
    lab.out("mkdir shared; docker run -d --name box -v notes:/notes -v /home/lab/shared:/shared alpine sleep 1d");
    lab.out(lines);
    lab
}

#[test]
fn volumes_outlive_the_container_layer() {
    let mut lab = with_box("docker exec box sh -c 'echo mine > /tmp/a; echo kept > /notes/a; echo both >> /shared/a'");
    assert_eq!(lab.out("docker exec box cat /tmp/a /notes/a /shared/a; cat shared/a"), "mine\nkept\nboth\nboth\n");
    lab.out("docker restart --timeout 0 box");
    assert_eq!(lab.out("docker exec box cat /tmp/a"), "mine\n");
    lab.out("docker rm -f box; docker run -d --name box --mount src=notes,dst=/notes,readonly alpine sleep 1d");
    let (out, err, status) = lab.run("docker exec box sh -c 'ls /tmp /notes; cat /tmp/a; echo x > /notes/b'");
    assert_eq!(out, "/notes:\na\n\n/tmp:\n");
    assert_eq!(
        (err.as_str(), status),
        ("cat: can't open '/tmp/a': No such file or directory\nsh: can't create /notes/b: Read-only file system\n", 1)
    );
    assert_eq!(lab.out("cat $(docker volume inspect notes -f '{{.Mountpoint}}')/a"), "kept\n");
    lab.out("docker rm -f box; docker volume rm notes; docker volume create notes");
    assert_eq!(lab.out("docker run --rm -v notes:/n alpine ls /n"), "");
}

#[test]
fn file_utilities_work_in_containers() {
    let mut lab = with_box("");
    let exec = |lab: &mut TestShell, script: &str| {
        let (out, err, status) = lab.run(&format!("docker exec box sh -c '{script}'"));
        format!("{out}{err}{status}")
    };
    for (script, expected) in [
        ("mkdir -p /srv/a/b && touch /srv/a/b/c.txt /srv/a/d.txt && ls /srv/a", "b\nd.txt\n0"),
        ("cd /srv/a; echo one >d.txt; echo two >>d.txt; cat < d.txt; wc -l d.txt", "one\ntwo\n2 d.txt\n0"),
        ("cp -r /srv/a /srv/z; mv /srv/z/d.txt /srv/z/e.txt; ls /srv/z; cat /srv/z/*.txt", "b\ne.txt\none\ntwo\n0"),
        ("rm /srv/a", "rm: '/srv/a' is a directory\n1"),
        ("rm -r /srv/a; test -e /srv/a || echo gone", "gone\n0"),
        ("echo x > /no/such/y", "sh: can't create /no/such/y: nonexistent directory\n1"),
        (
            "rm /etc/hosts; rmdir /srv/z; mkdir /srv",
            "rm: can't remove '/etc/hosts': Resource busy\nrmdir: '/srv/z': Directory not empty\nmkdir: can't create directory '/srv': File exists\n1",
        ),
        (
            "ls /nope 2>/dev/null; echo $?; ls /nope > /tmp/all 2>&1; cat /tmp/all",
            "1\nls: /nope: No such file or directory\n0",
        ),
        ("echo a | tee /tmp/t; [ -f /tmp/t ] && [ ! -d /tmp/t ] && cat /tmp/t; rm -f /tmp/*; ls /tmp", "a\na\n0"),
        ("echo echo inside > /s.sh; sh /s.sh; A=1; echo $A", "inside\n1\n0"),
        // The redirection creates `f` before `cat` opens it.
        ("cat f f > f; echo 127.0.0.9 old >> /etc/hosts; grep -c old /etc/hosts", "1\n0"),
    ] {
        assert_eq!(exec(&mut lab, script), expected, "{script}");
    }
}

/// A script sees the files that other processes wrote while it slept.
#[test]
fn a_script_sees_concurrent_writes() {
    let mut lab = with_box("docker exec -d box sh -c 'sleep 2; echo late > /notes/l; sleep 9; echo never > /notes/n'");
    let out = lab.out("docker exec box sh -c 'ls /notes; sleep 5; ls /notes'");
    assert_eq!(out, "l\n");
    lab.out("docker kill box; wait 10s; docker start box");
    assert_eq!(lab.out("docker exec box ls /notes"), "l\n");
}

#[test]
fn continuous_writes_are_visible_to_another_container() {
    let mut lab = with_box("");
    lab.out("docker run -d --name clock -v notes:/n alpine sh -c 'touch /n/ready; while true; do date +%S >> /n/log; sleep 1; done'");
    lab.advance_secs(3);
    let lines = lab.out("docker exec box cat /notes/log").lines().count();
    lab.advance_secs(5);
    assert_eq!(lab.out("docker exec box cat /notes/log").lines().count(), lines + 5);
    lab.out("docker pause clock");
    let before = lab.out("docker exec box cat /notes/log");
    lab.advance_secs(5);
    assert_eq!(lab.out("docker exec box cat /notes/log"), before);
    assert_eq!(lab.out("docker exec box ls /notes"), "log\nready\n");
}

#[test]
fn nginx_serves_files_from_its_document_root() {
    let mut lab = TestShell::new();
    lab.out("docker pull -q alpine; docker pull -q nginx");
    lab.out("mkdir site; docker run -d --name own -p 8080:80 nginx; docker run -d --name bound -p 8081:80 -v /home/lab/site:/usr/share/nginx/html nginx");
    let default_page = lab.out("curl -s localhost:8080");
    assert!(default_page.starts_with("<html><body>nginx from "), "{default_page}");
    assert_eq!(lab.out("docker exec own cat /usr/share/nginx/html/index.html"), default_page);
    lab.out("docker exec own sh -c 'echo hello > /usr/share/nginx/html/index.html'; echo '<p>from the host</p>' > site/index.html");
    assert_eq!(lab.out("curl -s localhost:8080; curl -s localhost:8081"), "hello\n<p>from the host</p>\n");
    lab.out("rm site/index.html");
    assert_eq!(lab.out("curl -s -o page -w '%{http_code}\\n' localhost:8081"), "403\n");
    assert_eq!(
        lab.out("curl -s -o /dev/null -w '%{http_code}' localhost:8081/none; cat page"),
        "404<html><body>403 Forbidden</body></html>\n"
    );
    // A new volume is populated from the image's directory at the mount point.
    lab.out("docker run -d --name first -v pages:/usr/share/nginx/html nginx");
    assert_eq!(lab.out("docker run --rm -v pages:/p alpine ls /p"), "50x.html\nindex.html\n");
}

/// Database images declare a `VOLUME`, so they get an anonymous volume unless one is mounted there.
#[test]
fn database_images_get_an_anonymous_volume() {
    let mut lab = TestShell::new();
    lab.out("docker pull -q redis; docker run -d --name one redis; docker run -d --name two -v own:/data redis");
    let names = lab.out("docker volume ls -q");
    assert_eq!(names.lines().map(str::len).collect::<Vec<_>>(), [64, 3], "{names}");
    lab.out("docker rm -f -v one two");
    assert_eq!(lab.out("docker volume ls -q"), "own\n");
}
