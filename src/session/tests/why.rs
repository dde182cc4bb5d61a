//! Tests of the checkpoint from which `why` replays. Its explanations are tested in `tests/it/why`.

use super::*;

#[test]
#[ignore = "slow"]
fn replay_from_a_checkpoint_gives_the_same_answer() {
    let mut timeline = Timeline::new(Session::new(&WorldConfig::swarm(5, 1, 2)));
    let terminal = timeline.open(HostId(0), None);
    let enter = |timeline: &mut Timeline, line: &str| {
        assert!(matches!(timeline.enter(terminal, line), Ok(EnterOutcome::Begun)), "{line}");
        let until = timeline.now() + Duration::from_minutes(10);
        if timeline.run_terminal(terminal, until) != Stop::Idle {
            timeline.interrupt(terminal);
        }
        timeline.take_output(terminal).into_iter().map(|chunk| chunk.text).collect::<String>()
    };
    enter(&mut timeline, "heartbeats all");
    enter(&mut timeline, "docker service create --name never --constraint node.labels.x==1 nginx");
    enter(&mut timeline, "docker service create -d --name web nginx");
    enter(&mut timeline, "wait 30s");
    let explanation = enter(&mut timeline, "why web.1 --events");
    let checkpoint = timeline.session().nearby_checkpoint.clone().expect("a copy is kept");
    assert!(
        checkpoint.position() > timeline.session().position() / 2,
        "{:?} of {:?}",
        checkpoint.moment(),
        timeline.now()
    );
    let mut without_checkpoint = timeline.session().clone();
    without_checkpoint.nearby_checkpoint = None;
    assert_eq!(without_checkpoint.why("web.1").as_deref(), Ok(&*explanation));
    let facts = without_checkpoint.explain("web.1").expect("the task exists").facts();
    assert!(facts.iter().flat_map(|line| &line.parts).any(|fact| fact.kind == "decision"), "{explanation}");
}
