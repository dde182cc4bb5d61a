//! `swarmlab::Lab`.

use swarmlab::internals::engine::Duration;
use swarmlab::{Lab, LabError};

#[test]
fn a_clone_continues_independently_and_deterministically() -> Result<(), LabError> {
    let mut lab = Lab::new(1, 1);
    lab.run("docker service create --name web --replicas 2 -p 80:80 nginx")?;
    lab.spawn("load m1 rate=5/s for=1m")?;
    let fail_over = |mut lab: Lab| {
        lab.run("kill w1")?;
        lab.eventually("nodes['w1'].status == 'down'\n&& requests.failed > 0", "1m")
    };
    let took = fail_over(lab.clone())?;
    assert!((8..17).contains(&took.as_secs()), "{took}");
    assert_eq!(fail_over(lab.clone())?, took);
    assert_eq!(lab.eventually("requests.total == 11", "1m")?, Duration::from_secs(2));
    lab.check("requests.failed == 0")
}

#[test]
fn errors_say_what_happened_and_leave_the_lab_usable() -> Result<(), LabError> {
    let mut lab = Lab::with_seed(1, 0, 7);
    lab.set_timeout("5s")?;
    let error = lab.run("docker service ps web").unwrap_err();
    assert_eq!((error.status, error.seed), (Some(1), 7));
    for (error, expected) in [
        (error, "no such service: web"),
        (lab.check("nodes.size() == 2").unwrap_err(), "false (1)"),
        (lab.check("requests.faild == 0").unwrap_err(), "`failed`"),
        (lab.eventually("nodes.size() == 2", "10s").unwrap_err(), "false (1)"),
        (lab.eventually("true", "soon").unwrap_err(), "`soon`"),
        (lab.spawn("load w9 rate=1/s for=1s").unwrap_err(), "status 1"),
        (lab.run("docker service create swarmlab/missing").unwrap_err(), "within 5s"),
        (lab.run("put a as b").unwrap_err(), "put_file"),
        (lab.run("exit 3").unwrap_err(), "status 3"),
    ] {
        assert!(error.message.contains(expected), "{error}");
    }
    lab.put_file("a", "text");
    assert_eq!(lab.run("cat a")?, "text");
    Ok(())
}
