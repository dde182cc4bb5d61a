//! Ties between the scores of a user's policy.

use swarmlab::Lab;

#[test]
fn equal_scores_share_the_tasks_and_a_lower_score_gets_none() {
    for score in ["has(node.labels.disk) ? 1 : 0", "[1, node.cpu, has(node.labels.disk) ? 1 : 0]"] {
        let mut lab = Lab::new(1, 4);
        lab.run("for node in w{1..4}; do docker node update --label-add disk=ssd $node; done").unwrap();
        lab.run(&format!("policy ssd = {score}")).unwrap();
        lab.run("docker service create -q --name web --replicas 12 nginx").unwrap();
        lab.check(r#"["w1", "w2", "w3", "w4"].all(name, tasks.filter(t, t.node == name).size() == 3)"#).unwrap();
        // All workers are empty for the first task, and only one for the fourth.
        for (task, by_tasks) in [("web.1", false), ("web.4", true)] {
            let answer = lab.run(&format!("why {task} --events")).unwrap();
            assert_eq!(answer.contains("fewest tasks"), by_tasks, "{answer}");
            assert_eq!(answer.contains("node name"), !by_tasks, "{answer}");
        }
    }
}
