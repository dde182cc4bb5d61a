//! The limit on calls between services for one request.

use swarmlab::Lab;

/// Sends two requests to a service that calls itself `calls` times for each, down to the maximum depth.
fn after_recursion(calls: usize) -> Lab {
    let mut lab = Lab::new(1, 0);
    lab.run(&format!(
        "image app:1 calls={} answers_after=0s listens_after=0s
        docker network create -d overlay back
        docker service create -d --name app --network back -p 80:80 app:1; wait 10s",
        vec!["http://app/"; calls].join(",")
    ))
    .unwrap();
    lab.spawn("load http://m1/ rate=1/s for=2s").unwrap();
    lab.run("wait 15s").unwrap();
    lab
}

#[test]
fn each_request_has_its_own_budget() {
    // 510 calls each.
    let lab = after_recursion(2);
    lab.check("requests.total == 2 && requests.failed == 0").unwrap();
    assert_eq!(lab.assumptions(), Vec::<String>::new());
}

#[test]
fn a_request_over_the_limit_fails_and_ends() {
    let lab = after_recursion(8);
    lab.check("requests.total == 2 && requests.failed == 2").unwrap();
    assert!(lab.assumptions().iter().any(|note| note.contains("more than 1000 calls")), "{:?}", lab.assumptions());
    assert!(lab.warnings().iter().any(|warning| warning.starts_with("limit_reached")));
    assert!(lab.session().world().env.kernel.handled() < 20_000);
}
