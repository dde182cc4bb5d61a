//! Going back, a backup and a wrong folder change no file of a project without a word.

use super::{CONTINUE, LOOK, SERVICES, START, assert_has, project};

#[test]
#[ignore = "slow"]
fn the_bare_command_records_a_project() {
    let sandbox = project("bare");
    sandbox.ok("--share app --record app/week.rec", "docker service create -q --name monday nginx\n");
    assert_eq!(sandbox.ok(CONTINUE, SERVICES), "monday 1/1\n");
    assert_eq!(sandbox.run("--record other.rec shell", "").status, Some(2));
}

#[test]
#[ignore = "slow"]
fn a_fork_names_the_files_that_it_reverts() {
    let sandbox = project("fork");
    sandbox.ok(START, "mark clean\nwait 10s\n");
    sandbox.write("app/stack.yml", "today\n");
    std::fs::remove_file(sandbox.0.join("app/notes/old.txt")).unwrap();
    let output = sandbox.ok(CONTINUE, "seek clean\nfork\n");
    let counts = ["stack.yml", "old.txt", "--share", "Dockerfile"].map(|name| output.matches(name).count());
    assert_eq!(counts, [1, 1, 1, 0], "{output}");
    assert_eq!(sandbox.ok(CONTINUE, "cat /vagrant/stack.yml\n"), "today\n");
}

#[test]
#[ignore = "slow"]
fn undo_takes_back_the_users_command_and_keeps_todays_files() {
    for (name, start) in [("undo", START), ("undo-late", "shell --managers 1 --workers 1 --record app/week.rec")] {
        let sandbox = project(name);
        sandbox.ok(start, "docker service create -q --name monday nginx\n");
        sandbox.write("app/stack.yml", "today\n");
        assert_has(&sandbox.ok(CONTINUE, "undo\n"), "--name monday");
        assert_ne!(sandbox.run(CONTINUE, "undo\n").status, Some(0));
        let lines = format!("{SERVICES}echo shared >> /vagrant/stack.yml\nssh w1 cat /vagrant/stack.yml\n");
        assert_eq!(sandbox.ok(LOOK, &lines), "today\nshared\n");
        assert!(!sandbox.read("app/week.rec").contains("DUMMY"));
    }
}

#[test]
#[ignore = "slow"]
fn a_backup_is_as_private_as_its_original() {
    let sandbox = project("backup");
    for file in ["local.conf", "redis.conf~2", "redis.conf~~", "id_rsa~"] {
        sandbox.write(&format!("app/{file}"), "DUMMY_real\n");
    }
    sandbox.ok(START, "echo other > a\nsave a as app/local.conf\n");
    assert_eq!(sandbox.read("app/local.conf~"), "DUMMY_real\n");
    sandbox.ok(CONTINUE, "true\n");
    assert!(!sandbox.read("app/week.rec").contains("DUMMY"));
    let errors = sandbox.run(CONTINUE, "true\ncat /vagrant/local.conf~\n").stderr;
    assert!(errors.lines().any(|line| line.contains("week.rec") && line.contains("local.conf~")), "{errors}");
}

#[test]
#[cfg(unix)]
#[ignore = "slow"]
fn confidential_files_are_named_after_the_screen_has_closed() {
    let sandbox = project("closing-warning");
    let args = ["--share", "app", "--record", "week.rec"];
    let terminal = crate::support::terminal::Pty::spawn(true, &sandbox.0, &sandbox.0, &args);
    terminal.wait_for_text("s$");
    terminal.send("cat /vagrant/.env.production\r");
    terminal.wait_for_text("confidential");
    terminal.send("exit\r");
    terminal.wait_for_main_screen();
    terminal.wait_for_text("confidential");
    assert_has(&terminal.text().replace('\n', ""), ".env.production");
}

#[test]
#[ignore = "slow"]
fn another_folder_is_refused_unless_the_user_insists() {
    let sandbox = project("wrong-folder");
    sandbox.ok(START, "true\n");
    let first_day = sandbox.read("app/week.rec");
    sandbox.write("other/letter.txt", "DUMMY_letter\n");
    sandbox.write("other/.gitignore", "*.bak\n");
    let command = CONTINUE.replace("--share app", "--share other");
    let refused = sandbox.run(&command, "");
    assert_eq!((refused.status, sandbox.read("app/week.rec")), (Some(2), first_day));
    assert_has(&refused.stderr, "--replace-share");
    assert_eq!(sandbox.ok(&format!("{command} --replace-share"), "cat /vagrant/letter.txt\n"), "DUMMY_letter\n");
}

#[test]
#[ignore = "slow"]
fn an_advised_command_keeps_the_folder() {
    let sandbox = project("advised-share");
    sandbox.ok(START, "touch a\n");
    assert_has(&sandbox.run(&format!("{LOOK} --share app"), "touch b\n").stderr, "--share app");
    assert_has(&sandbox.run(START, "touch c\n").stderr, "--share app");
}

#[test]
#[ignore = "slow"]
fn the_backup_of_a_recording_is_named_if_it_holds_a_password() {
    let sandbox = project("backup-warning");
    sandbox.ok(START, "mark clean\nwait 10s\ncat /vagrant/.env.production\n");
    let errors = sandbox.run(CONTINUE, "seek clean\nfork\n").stderr;
    assert!(errors.lines().any(|line| line.contains("week.rec~") && line.contains(".env.production")), "{errors}");
}
