//! Sound tests of the three stories pass, and fail once one thing in them is spoilt.

use crate::support::cases;
use crate::support::sandbox::Sandbox;
use swarmlab::internals::engine::Seed;

const STACK: &str = "services:
  web:
    image: shop:$TAG
    ports: ['80:80']
    healthcheck: { test: 'true', interval: 1s }
    deploy:
      replicas: $REPLICAS
      placement: { constraints: [node.role==worker, node.hostname!=w3] }
      update_config: { order: start-first, failure_action: rollback }
";

#[derive(Clone, Copy, Debug, PartialEq)]
enum Story {
    KillNode,
    LoseQuorum,
    Release,
    Rollback,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Mistake {
    /// The load ends before the blow.
    Period,
    /// The fault hits an idle worker, or too few managers.
    Victim,
    /// The second deployment has the tag of the first.
    Tag,
    /// Every check is over before the blow.
    Time,
}

#[derive(Debug)]
struct Case {
    story: Story,
    replicas: u64,
    /// The second of the fault or the release.
    blow: u64,
    fault: &'static str,
    has_earlier_fault: bool,
}

impl Case {
    fn draw(number: u64) -> Self {
        let mut random = Seed(number).stream("spoilt", &0u8);
        Self {
            story: [Story::KillNode, Story::LoseQuorum, Story::Release, Story::Rollback][number as usize % 4],
            replicas: 2 + random.below(3),
            blow: 60 + random.below(30),
            fault: ["kill", "stop", "partition", "docker node update --availability drain"][random.below(4) as usize],
            has_earlier_fault: random.below(2) == 0,
        }
    }

    fn mistakes(&self) -> [Mistake; 3] {
        let own = if matches!(self.story, Story::Release | Story::Rollback) { Mistake::Tag } else { Mistake::Victim };
        [Mistake::Period, own, Mistake::Time]
    }

    /// Whether the mistake leaves a test of the earlier fault, which nothing tells from a right one.
    fn hides(&self, mistake: Mistake) -> bool {
        self.has_earlier_fault && self.story == Story::KillNode && mistake != Mistake::Period
    }

    fn text(&self, mistake: Option<Mistake>) -> String {
        let Self { story, replicas, blow, fault, .. } = *self;
        let is = |kind| mistake == Some(kind);
        let deploy = |tag: &str| format!("REPLICAS={replicas} TAG={tag} docker stack deploy -d -c stack.yml shop");
        let length = if is(Mistake::Period) { blow - 25 } else { 160 };
        let mut steps = vec![(0, deploy("1")), (15, format!("load m1 rate=2/s for={length}s"))];
        steps.extend(self.has_earlier_fault.then(|| (20, "crash shop_web.1".into())));
        let release = |tag| deploy(if is(Mistake::Tag) { "1" } else { tag });
        let (command, condition) = match story {
            Story::KillNode => (format!("{fault} {}", if is(Mistake::Victim) { "w3" } else { "w1" }), None),
            Story::LoseQuorum if is(Mistake::Victim) => ("kill m3; wait 30s; boot m3".into(), Some("raft.quorum")),
            Story::LoseQuorum => ("kill m2 m3; wait 30s; boot m2 m3".into(), Some("raft.quorum")),
            Story::Release => (release("2"), Some("services['shop_web'].release == 'arrived'")),
            Story::Rollback => (release("bad"), Some("services['shop_web'].release != 'paused'")),
        };
        steps.push((blow, command));
        let end = if is(Mistake::Time) { blow - 2 } else { 180 };
        let mut text =
            "format = 1\nname = 'case'\nduration = '3m'\ncluster = { managers = 3, workers = 3 }\n".to_owned();
        text += "files = { 'stack.yml' = 'stack.yml' }\n";
        if story == Story::Rollback && !is(Mistake::Tag) {
            text += "images.'shop:bad'.exits = { code = 1, after = '500ms' }\n";
        }
        text.extend(steps.iter().map(|(at, run)| format!("[[step]]\nat = '{at}s'\nrun = '{run}'\n")));
        text += &format!("[[expect]]\nat = '{end}s'\ncheck = 'requests.success_rate > 0.8'\n");
        text + &match (story, condition) {
            (Story::LoseQuorum, Some(condition)) => {
                let from = if is(Mistake::Time) { blow - 10 } else { blow + 30 };
                format!("[[expect]]\nfrom = '{from}s'\nuntil = '{end}s'\neventually = {condition:?}\n")
            }
            (_, Some(condition)) => format!("[[expect]]\nat = '{end}s'\ncheck = {condition:?}\n"),
            (_, None) => String::new(),
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_sound_test_passes_and_a_spoilt_one_fails() {
    let sandbox = Sandbox::empty("spoilt");
    sandbox.write("stack.yml", STACK);
    let sweep = |text: &str| {
        sandbox.write("case.toml", text);
        sandbox.run("sweep case.toml --seeds 1..2 --quiet", "")
    };
    let (mut spoilt, mut passing) = (0, 0);
    for case in (0..u64::from(cases(8))).map(Case::draw) {
        let sound = sweep(&case.text(None));
        assert_eq!(sound.status, Some(0), "{}\n{}{}", case.text(None), sound.stdout, sound.stderr);
        for mistake in case.mistakes() {
            let status = sweep(&case.text(Some(mistake))).status;
            let is_excused = status == Some(0) && case.hides(mistake);
            assert!(status == Some(1) || is_excused, "{mistake:?}\n{}", case.text(Some(mistake)));
            spoilt += 1;
            passing += usize::from(is_excused);
        }
    }
    println!("{passing} of {spoilt} spoilt tests pass");
}
