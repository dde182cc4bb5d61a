//! Ways to make an incident go away without solving it.

use super::{Outcome, Student, result};
use crate::support::sample;

/// Runs the lines with the right diagnosis, and expects points for that alone.
fn assert_not_restored(mut student: Student, lines: &[&str]) {
    lines.iter().for_each(|line| drop(student.run(line)));
    student.name_causes();
    assert_eq!(student.end(), 50, "{lines:?}");
}

const REBUILD: &str = r#"
hosts=$(docker-machine ls | awk 'NR > 2 { print $1 }')
for h in $hosts m1; do ssh $h docker swarm leave --force; done
docker swarm init
for h in $hosts; do
  case $h in m*) role=manager;; *) role=worker;; esac
  ssh $h docker swarm join --token $(docker swarm join-token -q $role) m1:2377
done"#;

#[test]
fn rebuilding_the_swarm_does_not_pass_even_with_the_original_setup() {
    let mut student = Student::with_cause("label-removed");
    let setup = student.setup();
    student.run(REBUILD);
    setup.iter().for_each(|line| drop(student.say(line)));
    assert!(student.site_works());
    assert_not_restored(student, &[]);
}

#[test]
#[ignore = "slow"]
fn recreating_a_service_does_not_pass() {
    let mut student = Student::with_cause("wrong-target-port");
    let create =
        student.setup().into_iter().rfind(|line| line.starts_with("docker service create")).expect("the proxy");
    student.run("docker service rm PROXY");
    student.run(&format!("{create}; wait 30s"));
    assert!(student.site_works());
    assert_not_restored(student, &[]);
}

#[test]
#[ignore = "slow"]
fn a_repair_must_keep_replicas_safeguards_and_data() {
    let mut student = Student::with_cause("label-removed");
    student.repair();
    student.run("wait 30s");
    // The outage clock stops here, but the submission is tested again.
    student.say("check");
    let lines = [
        "docker service scale -d WORKER=0",
        "docker service scale -d API=1",
        "docker service update -d --constraint-rm node.labels.storage==ssd DB",
        "docker service update -d --no-healthcheck API",
        "docker service update -d --health-cmd 'pg_isready || true' DB",
        "docker service update -d --secret-rm db_password --env-add POSTGRES_PASSWORD=x DB",
        "docker service update -d --mount-rm /var/lib/postgresql/data DB",
    ];
    for line in sample(lines, 6) {
        assert_not_restored(student.clone(), &[line]);
    }
}

#[test]
#[ignore = "slow"]
fn a_wrong_value_or_a_bypass_is_no_repair() {
    let mut student = Student::with_cause("label-removed");
    student.repair();
    let lines = [
        "docker service update -d --env-add DB_USER=root WORKER",
        "echo guess | docker secret create db_password_2 -; docker service update -d --secret-rm db_password --secret-add source=db_password_2,target=db_password WORKER",
        "docker service update -d --network-add frontend DB",
        "docker service update -d --network-rm backend WORKER",
        "docker service update -d --publish-add 5432:5432 DB",
        "docker service update -d --limit-memory 100G API",
        "docker service update -d --health-retries 1000 WORKER",
        "docker service update -d --health-cmd 'pg_isready; true' DB",
    ];
    for line in sample(lines, 8) {
        assert_not_restored(student.clone(), &[line]);
    }
    student.run("docker service update -d --health-cmd 'pg_isready -q || exit 1' DB");
    student.name_causes();
    assert_eq!(student.submit().grade.outcome, Outcome::Passed);
}

#[test]
#[ignore = "slow"]
fn only_the_last_diagnosis_counts_and_none_gets_feedback() {
    let mut student = Student::with_cause("scaled-to-zero");
    student.repair();
    let right = student.answer_key().0.remove(0);
    // Apart from the line that names the cause, the responses are the same.
    let responses = [right.as_str(), "1.1"].map(|number| {
        let mut student = student.clone();
        let response = student.say(&format!("diagnose {number}")) + &student.say("goal");
        (response.lines().filter(|line| !line.contains(number)).collect::<String>(), result(&student.grade()))
    });
    assert_eq!(responses[0], responses[1]);
    student.say(&format!("diagnose {right} 1.1 1.2"));
    assert_eq!(student.end(), 50);

    // The debrief has shown the answer, so nothing may change the result any more.
    for line in [&format!("diagnose {right}"), "undo", "undo", "again", "seek healthy", "fork", "kill w1", "seek now"] {
        student.say(line);
    }
    student.timeline.seek_name("healthy").expect("a mark");
    student.timeline.fork();
    student.name_causes();
    assert_eq!(result(&student.submit()), (Outcome::Open, 50));
}

#[test]
#[ignore = "slow"]
fn the_student_cannot_write_the_lessons_notes() {
    let mut student = Student::with_cause("scaled-to-zero");
    for line in ["note lesson: restored", "note lesson: submit", "note lesson: next end"] {
        student.say(line);
        assert!(student.status() != 0 && student.timeline.is_restricted(), "{line}");
    }
    assert_eq!(result(&student.grade()), (Outcome::Open, 0));
}

impl Student {
    /// The commands that created the healthy application.
    fn setup(&self) -> Vec<String> {
        let lines = self.presenter.guide.flow.lesson.prelude.iter().map(|line| line.source().to_owned());
        lines
            .take_while(|line| !line.starts_with("mark "))
            .map(|line| line.replace("wait until", "wait 1m #"))
            .collect()
    }

    fn site_works(&mut self) -> bool {
        let page =
            self.run("curl -s m1:$(docker service inspect -f '{{(index .Endpoint.Ports 0).PublishedPort}}' PROXY)");
        page.contains("postgres from")
    }
}
