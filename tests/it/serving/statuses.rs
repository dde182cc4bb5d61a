//! Which HTTP statuses fail a load or `answer`, and what the verdict says about a path that it has only guessed.

use super::checks::cases;
use rand::{RngExt, SeedableRng, seq::IndexedRandom};
use swarmlab::Lab;

/// A sound site that has no page at `/`.
const API_ONLY: &str = "location /api/ { return 200; } location / { return 404; }";

fn nginx(locations: &str) -> Lab {
    let mut lab = Lab::new(1, 1);
    lab.put_file("site.conf", &format!("server {{ listen 80; {locations} }}"));
    lab.run("docker config create site site.conf").unwrap();
    let config = "--config source=site,target=/etc/nginx/conf.d/default.conf";
    lab.run(&format!("docker service create -q --name web -p 80:80 {config} nginx")).unwrap();
    lab
}

/// How many of a load's ten requests fail.
fn failures(lab: &mut Lab, arguments: &str) -> u32 {
    let output = lab.run(&format!("load {arguments} rate=10/s for=1s; echo $?")).unwrap();
    let words: Vec<&str> = output.split_whitespace().collect();
    assert_eq!(words[0], "10", "{output}");
    assert_eq!(words[4] == "0", words.last() == Some(&"0"), "{output}");
    words[4].parse().unwrap()
}

/// The verdict on the services.
fn verdict(lab: &mut Lab) -> String {
    let answer = lab.run("why").unwrap();
    answer.lines().find(|line| line.contains("Services:")).expect(&answer).to_owned()
}

#[test]
fn a_site_that_answers_only_404_fails_its_scenario() {
    let sandbox = cases("not-found");
    let result = sandbox.run("run not-found.toml", "");
    assert_eq!(result.status, Some(1), "{}", result.stdout);
    assert!(!result.stdout.contains("Services: serving"), "{}", result.stdout);
    let cause = result.stdout.split_once("Cause:").expect(&result.stdout).1;
    assert!(cause.contains("404"), "{}", result.stdout);
    sandbox.edit("not-found.toml", "rate=2/s", "rate=2/s expect=404");
    sandbox.ok("run not-found.toml", "");
}

#[test]
#[ignore = "slow"]
fn a_status_of_400_or_more_fails_unless_the_load_expects_it() {
    for status in [200, 204, 399, 400, 401, 403, 404, 429, 499, 500, 503] {
        let mut lab = nginx(&format!("location / {{ return {status}; }}"));
        let (failed, answer) = if status < 400 { (0, "ok") } else { (10, "error") };
        assert_eq!(failures(&mut lab, "m1"), failed, "{status}");
        lab.check(&format!("answer('m1', 80) == '{answer}'")).unwrap();
        assert_eq!(failures(&mut lab, &format!("m1 expect={status}")), 0, "{status}");
        assert_eq!(failures(&mut lab, "m1 expect=418"), 10, "{status}");
    }
}

#[test]
fn a_load_that_expects_an_error_fails_on_a_page_and_on_an_outage() {
    let mut lab = Lab::new(1, 0);
    lab.run("docker service create -q --name web -p 80:80 nginx").unwrap();
    assert_eq!(failures(&mut lab, "m1 expect=401"), 10);
    let answer = lab.run("why request").unwrap();
    assert!(answer.contains("200") && answer.contains("401"), "{answer}");
    lab.run("docker service rm web; wait 10s").unwrap();
    assert_eq!(failures(&mut lab, "m1 expect=401"), 10);
}

#[test]
fn invalid_statuses_and_paths_are_refused() {
    let mut lab = nginx(API_ONLY);
    for value in ["", "4xx", "199", "600", "-404", "404,200"] {
        assert!(lab.run(&format!("load m1 rate=1/s for=1s expect={value}")).is_err(), "{value}");
    }
    lab.check("requests.total == 0").unwrap();
    for arguments in ["'api/'", "404", "'/api/', '/'"] {
        for operator in ["==", "!="] {
            assert!(lab.check(&format!("answer('m1', 80, {arguments}) {operator} 'ok'")).is_err(), "{arguments}");
        }
    }
}

#[test]
fn a_site_without_a_front_page_is_neither_serving_nor_down_and_passes_at_its_own_path() {
    let mut lab = nginx(API_ONLY);
    let shown = verdict(&mut lab);
    assert!(shown.contains("404") && !shown.contains("serving") && !shown.contains("down"), "{shown}");
    assert!(lab.run("why web").unwrap().contains("404"));
    assert!(!lab.run("why").unwrap().contains("Healthy"));
    lab.check("answer('m1', 80, '/api/') == 'ok' && answer('m1', 80, '/apj/') == 'error'").unwrap();
    assert_eq!(failures(&mut lab, "m1/api/"), 0);

    lab.run("docker service scale -d web=0; wait 20s").unwrap();
    assert!(verdict(&mut lab).contains("not serving"));
    lab.check("answer('m1', 80, '/api/') == 'refused'").unwrap();
}

#[test]
fn a_failed_answer_is_explained_at_its_own_path() {
    let sandbox = cases("answer-path");
    sandbox.edit(
        "not-found.toml",
        "location / { return 404; }",
        "location / { return 200; } location /a { return 429; }",
    );
    sandbox.edit("not-found.toml", "requests.success_rate == 1.0", "answer('m1', 80, '/a') == 'ok'");
    let result = sandbox.run("run not-found.toml", "");
    assert_eq!(result.status, Some(1), "{}", result.stdout);
    assert!(result.stdout.split_once("Cause:").expect(&result.stdout).1.contains("429"), "{}", result.stdout);
}

#[test]
#[ignore = "slow"]
fn the_404_of_traefik_itself_is_an_outage_even_if_a_load_expects_404() {
    let mut lab = Lab::new(1, 1);
    lab.put_file("stack.yml", include_str!("../../cases/serving/sound-traefik.yml"));
    lab.run("docker stack deploy -d -c stack.yml app; wait 1m").unwrap();
    lab.check("answer('m1', 80, '/') == 'ok' && answer('m1', 80, '/missing') == 'error'").unwrap();
    let missing = "m1/missing expect=404";
    assert_eq!(failures(&mut lab, missing), 0);
    lab.run("docker service scale -d app_site=0; wait 1m").unwrap();
    assert_eq!(failures(&mut lab, missing), 10);
    lab.check("answer('m1', 80) == 'error' && answer('m1', 80, '/') == 'error'").unwrap();
    assert!(verdict(&mut lab).contains("not serving"));
}

#[test]
fn a_running_load_and_a_watched_answer_notice_a_page_that_disappears() {
    for removal in ["docker exec $(docker ps -q) rm /usr/share/nginx/html/a.html", "rm /srv/site/a.html"] {
        let mut lab = Lab::new(1, 0);
        lab.run("mkdir -p /srv/site; echo a > /srv/site/a.html; echo index > /srv/site/index.html").unwrap();
        let mount = "--mount type=bind,src=/srv/site,dst=/usr/share/nginx/html";
        lab.run(&format!("docker service create -q --name web -p 80:80 {mount} nginx")).unwrap();
        lab.run("load m1/a.html rate=10/s &").unwrap();
        lab.spawn(&format!("wait 5s; {removal}")).unwrap();
        lab.eventually("answer('m1', 80, '/a.html') == 'error'", "6s").unwrap();
        lab.run("wait 2s").unwrap();
        lab.check("requests.failed >= 18 && requests.total - requests.failed >= 50").unwrap();
        assert!(verdict(&mut lab).contains("404"), "{removal}");
    }
}

#[test]
#[ignore = "slow"]
fn load_and_answer_agree_with_curl_on_generated_sites() {
    let paths = ["/", "/a.html", "/docs/", "/docs/b.html", "/missing"];
    let mut seen = [0, 0];
    for seed in 0..u64::from(crate::support::cases(12)) {
        let mut random = rand_chacha::ChaCha8Rng::seed_from_u64(seed);
        let mut lab = Lab::with_seed(1, 0, seed);
        lab.run("mkdir -p /srv/site/docs").unwrap();
        for file in ["index.html", "a.html", "docs/index.html", "docs/b.html"] {
            if random.random_bool(0.5) {
                lab.run(&format!("echo page > /srv/site/{file}")).unwrap();
            }
        }
        let servers = [("nginx", "/usr/share/nginx/html"), ("httpd", "/usr/local/apache2/htdocs")];
        let (image, folder) = servers.choose(&mut random).unwrap();
        let mount = format!("--mount type=bind,src=/srv/site,dst={folder}");
        lab.run(&format!("docker service create -q --name web --replicas 2 -p 80:80 {mount} {image}")).unwrap();
        for path in paths {
            let is_served = lab.run(&format!("curl -fs m1{path}")).is_ok();
            seen[usize::from(is_served)] += 1;
            assert_eq!(failures(&mut lab, &format!("m1{path}")), if is_served { 0 } else { 10 }, "{seed}: {path}");
            lab.check(&format!("(answer('m1', 80, '{path}') == 'ok') == {is_served}")).unwrap();
            if path == "/" {
                assert_eq!(verdict(&mut lab).contains("serving"), is_served, "{seed}");
            }
        }
    }
    assert!(seen.iter().all(|count| *count > 0), "{seen:?}");
}
