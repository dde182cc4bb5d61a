//! Tests of command-line completion.

use super::*;

fn complete_line(line: &str) -> CompletionSet {
    let line: Vec<String> = line.split(' ').map(str::to_owned).collect();
    complete(&line)
}

fn words(line: &str) -> Vec<String> {
    complete_line(line).words.into_iter().map(|completion| completion.word).collect()
}

#[test]
fn commands_flags_and_values() {
    assert_eq!(words("se"), ["secret", "service"]);
    assert_eq!(words("service c"), ["create"]);
    assert_eq!(words("service create --repl"), ["--replicas", "--replicas-max-per-node"]);
    assert_eq!(words("service create --mode g"), ["global", "global-job"]);
    assert_eq!(words("service create --mode=g"), ["--mode=global", "--mode=global-job"]);
    assert_eq!(words("swarm join-token "), ["manager", "worker"]);
    assert_eq!(words("node ls --filter ro"), ["role="]);
    assert_eq!(words("node ls --filter role="), ["role=manager", "role=worker"]);
    assert!(words("nosuch ").is_empty());
}

#[test]
fn object_names_are_deferred_to_the_daemon() {
    let objects = |line: &str| complete_line(line).objects;
    assert_eq!(objects("service update --replicas 3 "), [Objects::Services]);
    assert_eq!(objects("service ps web "), [Objects::Services]);
    assert_eq!(objects("service create --network "), [Objects::Networks]);
    assert_eq!(objects("exec -it "), [Objects::Running]);
    assert_eq!(objects("start "), [Objects::Ended]);
    assert_eq!(objects("stack deploy -c "), [Objects::Files]);
    assert_eq!(objects("node update --availability drain "), [Objects::Nodes]);
    assert_eq!(objects("network create "), []);
    let by_flag = complete_line("service create --network=b");
    assert_eq!((by_flag.objects, by_flag.before.as_str()), (vec![Objects::Networks], "--network="));
    assert_eq!(complete_line("service scale w").behind, "=");
}

#[test]
fn no_flags_are_offered_after_the_image() {
    assert_eq!(complete_line("run nginx --"), CompletionSet::default());
    assert!(words("exec web.1 ns").contains(&"nslookup".to_owned()));
}

#[test]
fn a_flag_is_offered_once_unless_it_may_be_repeated() {
    assert!(!words("service create --name web --na").contains(&"--name".to_owned()));
    assert!(words("service create --label a=b --la").contains(&"--label".to_owned()));
}

#[test]
fn every_command_offers_help_and_describes_its_flags() {
    for command in COMMANDS {
        let completions = complete_line(&format!("{} -", command.path));
        assert!(completions.words.iter().any(|c| c.word == "--help"), "docker {}", command.path);
        let undescribed = completions.words.iter().find(|completion| completion.description.is_empty());
        assert_eq!(undescribed, None, "docker {}", command.path);
    }
}
