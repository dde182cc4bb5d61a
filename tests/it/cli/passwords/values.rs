//! A value is private unless it is known to be public, and what is public stays legible.

use super::{failures, files_in, job, leaks};
use crate::support::root;
use crate::support::sandbox::Sandbox;
use serde_json::Value;
use std::collections::BTreeSet;

/// Of `deploy/prod.env` and `--set`, at least 8 characters each.
const VALUES: [&str; 6] = ["one-7Kq", "example2Kq9x", "example3Kq9x", "four-7Kq", "aaaaaaaa", "six-7Kq"];

fn cases(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("private-values-{name}"));
    sandbox.copy_in(&root().join("tests/cases/private-values"), ".");
    sandbox
}

/// A scenario that runs `deploy/deploy.sh` with this text, and then fails.
fn with_script(name: &str, env: &str, script: &str) -> Sandbox {
    let sandbox = cases(name);
    sandbox.write("deploy/prod.env", env);
    sandbox.write("deploy/deploy.sh", &format!("set -a; . deploy/prod.env; set +a\n{script}\n"));
    sandbox
}

#[test]
fn no_name_or_shape_makes_a_value_public() {
    let sandbox = cases("sweep");
    let set = "--set pat=example-six-7Kq";
    job(&sandbox, &format!("sweep leak.toml --seeds 1..2 {set} --report r.html --shrink --out failures"), &[]);
    job(&sandbox, &format!("run leak.toml {set} --verbose --trace t.jsonl"), &[]);
    assert!(
        sandbox.read("r.html").contains("PASSWORD_DB=***")
            && sandbox.read("job.log").contains("redis://***@cache:6379")
    );
    assert_eq!(leaks(&sandbox, &VALUES), BTreeSet::new());
    assert_eq!(failures(&sandbox, "failures/leak.min.toml"), failures(&sandbox, "leak.toml --seed 1"));
}

#[test]
fn a_picture_hides_a_value_that_it_wraps() {
    let sandbox = cases("shot");
    sandbox.edit("deploy/prod.env", "example-five-aaaa", "example-five-zzzz");
    for width in [80, 83, 100] {
        let screen = sandbox.ok(&format!("shot leak.toml --size {width}x120"), "");
        assert!(screen.contains("API_TOKEN=*"), "{screen}");
        assert!(["aaa", "│a", "zz", "7Kq", "Kq9"].iter().all(|piece| !screen.contains(piece)), "{screen}");
    }
}

#[test]
fn a_report_shows_what_describes_the_deployment() {
    let env = "TAG=3f9a2c1b7\nSTACK=shop-eu1\nSITE=shop.eu1.example\nTIER=frontline7\nDATA=/srv/eu1/uploads\nMEMORY=1024MB\n\
               REPLICAS=3\nMIRROR=mirror7.example\nMAILER=q8Zr4kLm0Xw2Tt9v\nDB_PASSWORD=shop-eu1\n";
    let script = "docker login -u ci -p $MAILER $MIRROR\ndocker node update --label-add tier=$TIER m1\n\
                  docker service create -d --name ${STACK}x --replicas $REPLICAS --limit-memory $MEMORY -e M=$MAILER \
                  --constraint node.labels.tier==$TIER --label \"rule=Host(\\`$SITE\\`)\" --mount dst=$DATA nginx:$TAG";
    let sandbox = with_script("uses", &env.replace("DB_PASSWORD=shop-eu1\n", ""), script);
    for command in ["run leak.toml --verbose --report r.html", "sweep leak.toml --seeds 2..3 --report r.html"] {
        job(&sandbox, command, &[]);
        let report = sandbox.read("r.html");
        for shown in ["nginx:3f9a2c1b7", "shop-eu1x", "shop.eu1.example", "==frontline7", "/srv/eu1/uploads", "1024MB"]
        {
            assert!(report.contains(shown), "{command}: {shown}");
        }
        assert!(report.contains("--replicas 3") && report.contains("mirror7.example"));
    }
    job(&sandbox, "new copy/other --from leak.toml", &[]);
    assert!(sandbox.read("copy/deploy/prod.env").contains("TAG=3f9a2c1b7\n"));
    assert_eq!(leaks(&sandbox, &["q8Zr4kLm"]), BTreeSet::new());

    sandbox.write("deploy/prod.env", env);
    assert!(!sandbox.run("run leak.toml --verbose", "").stdout.contains("shop-eu1"), "a credential outranks a name");
}

#[test]
fn a_value_never_changes_our_own_wording() {
    let sandbox =
        with_script("wording", "UNUSED=1\n", "docker service create -d --name web -p 80:80 nginx; load m1 for=1s");
    let outputs = |sandbox: &Sandbox| {
        sandbox.run("sweep leak.toml --seeds 1..1 --shard 1/1 --json shard.json", "");
        let merged = sandbox.run("merge shard.json", "");
        let mut shard: Value = sandbox.read("shard.json").parse().unwrap();
        shard["digest"].take();
        shard["merge"]["subject"]["digest"].take();
        (merged.status, merged.stdout, shard, sandbox.run("run leak.toml --verbose", "").stdout)
    };
    let expected = outputs(&sandbox);
    let values = [
        "completed",
        "expectations",
        "shuffled_ties",
        "model invariants",
        "fingerprint",
        "xfingerprint7",
        "60000000000",
    ];
    let lines =
        values.iter().enumerate().map(|(index, value)| format!("V{index}='{value}'\nTOKEN_{index}='{value}'\n"));
    sandbox.write("deploy/prod.env", &lines.collect::<String>());
    assert_eq!(outputs(&sandbox), expected);
}

#[test]
fn a_file_that_a_command_uses_as_a_secret_is_confidential_whatever_it_looks_like() {
    let script = "docker secret create s deploy/notes.txt; cat deploy/notes.txt\n\
                  docker service create -d --name web --env-file deploy/list --secret s nginx; docker service inspect web";
    let sandbox = with_script("by-use", "A=1\n", script);
    sandbox.write("deploy/notes.txt", "first line\nadmin signs with qzwxecrvtb\n");
    sandbox.write("deploy/list", "mailer=q8Zr4kLm0Xw2Tt9v\n");
    job(&sandbox, "sweep leak.toml --seeds 1..1 --report r.html --out failures --shrink", &[]);
    assert!(sandbox.read("r.html").contains("mailer=***"));
    assert_eq!(leaks(&sandbox, &["qzwxecrvtb", "q8Zr4kLm"]), BTreeSet::new());
}

/// Only some seeds log in, and `--set` gives the password under a harmless name.
fn with_rare_login(name: &str) -> Sandbox {
    let sandbox =
        with_script(name, "A=1\n", "echo given $1\n[ $((RANDOM % 3)) = 0 ] && docker login -u ci -p $1 r.example");
    sandbox.edit(
        "leak.toml",
        "echo $pat | docker login -u ci --password-stdin other.example; bash deploy/deploy.sh",
        "bash deploy/deploy.sh $pat",
    );
    sandbox
}

#[test]
#[ignore = "slow"]
fn a_credential_of_some_seeds_is_hidden_whatever_their_order() {
    let sandbox = with_rare_login("order");
    let logs_in =
        |seed: &u64| sandbox.run(&format!("run leak.toml --seed {seed} --verbose"), "").stdout.contains("Login");
    let first = (1..20).find(|seed| !logs_in(seed)).unwrap();
    let last = (first..40).find(logs_in).unwrap();
    let reports = [1, 4].map(|jobs| {
        let options = format!("--seeds {first}..{last} --jobs {jobs} --set pat=example-six-7Kq");
        job(&sandbox, &format!("sweep leak.toml {options} --json r.json --report r.html"), &[]);
        (sandbox.read("r.json"), sandbox.read("r.html"))
    });
    assert_eq!(reports[0], reports[1]);
    assert_eq!(leaks(&sandbox, &VALUES), BTreeSet::new());

    #[cfg(target_os = "linux")]
    {
        let sweep = format!("sweep leak.toml --seeds {first}..{last} --set pat=example-six-7Kq --json r.json");
        assert_eq!(sandbox.run(&format!("{sweep} --junit /dev/full"), "").status, Some(2));
        assert!(sandbox.run(&sweep, "").stderr.contains("resuming"));
        assert_eq!(sandbox.read("r.json"), reports[0].0);
    }
}

#[test]
fn a_replay_command_works_once_its_masked_value_is_filled_in() {
    let sandbox = cases("replay");
    for password in ["example-six-7Kq", "hunter"] {
        let sweep = sandbox.run(&format!("sweep leak.toml --seeds 2..2 --set pat={password} --json -"), "").stdout;
        assert!(!sweep.contains(password), "{sweep}");
        let sweep: Value = sweep.parse().unwrap();
        let replay = sweep["first_failing"]["replay"].as_str().unwrap().replace("***", password);
        let run = sandbox.run(&format!("{} --json -", replay.strip_prefix("swarmlab ").unwrap()), "").stdout;
        assert_eq!(run.parse::<Value>().unwrap()["fingerprint"], sweep["seeds"][0][2]);
    }
}

#[test]
fn a_drill_exports_only_the_configs_that_the_model_reads() {
    let sandbox = cases("drill");
    let site = "server { listen 80; location / { return 200 'hello'; } }\n";
    sandbox.write("configs/site.conf", site);
    sandbox.edit(
        "configs/stack.yml",
        "[users, settings]",
        "[users, settings, { source: site, target: /etc/nginx/conf.d/default.conf }]",
    );
    sandbox.edit("configs/stack.yml", "\nconfigs:", "\nconfigs:\n  site: { file: site.conf }");
    // No rule knows this format.
    sandbox.write("configs/users.xml", "<user name='app' opens-with='example-xml-7Kq'/>\n");
    let drill = job(&sandbox, "drill configs/stack.yml --seeds 1..1 --only update --out out --report r.html", &[]);
    assert_ne!(drill.status, Some(2), "{}", drill.stderr);
    let shown = leaks(&sandbox, &["xml-7Kq", "php-7Kq", "key-7Kq"]);
    assert!(shown.iter().all(|name| name.starts_with("configs/")), "{shown:?}");
    assert!(files_in(&sandbox.0.join("out"), "").values().any(|text| text == site));
    assert_ne!(sandbox.run("run out/update.toml", "").status, Some(2));
}

#[test]
fn a_shrunk_scenario_has_only_the_configs_that_the_model_reads() {
    let script = "docker config create users deploy/users.xml; docker config create site deploy/site.conf\n\
                  docker service create -d --name web --config users --config src=site,target=/etc/nginx/conf.d/a.conf nginx";
    let sandbox = with_script("shrunk-configs", "A=1\n", script);
    let site = "server { listen 81; }\n";
    sandbox.write("deploy/site.conf", site);
    sandbox.write("deploy/users.xml", "<user name='app' opens-with='qzwxecrvtb'/>\n");
    job(&sandbox, "run leak.toml --out failures --shrink", &[]);
    assert_eq!(leaks(&sandbox, &["qzwxecrvtb"]), BTreeSet::new());
    assert!(files_in(&sandbox.0.join("failures"), "").values().any(|text| text == site));
    assert_eq!(failures(&sandbox, "failures/leak.min.toml"), failures(&sandbox, "leak.toml"));
}

#[test]
#[ignore = "slow"]
#[cfg(target_os = "linux")]
fn the_longest_secret_is_masked_in_little_memory() {
    use rand::SeedableRng as _;
    use rand::distr::{Alphanumeric, SampleString as _};

    let sandbox =
        with_script("long", "A=1\n", "docker secret create s deploy/store.txt; tail -c 3000 deploy/store.txt | base64");
    let secret = Alphanumeric.sample_string(&mut rand_chacha::ChaCha8Rng::seed_from_u64(1), 480_000);
    sandbox.write("deploy/store.txt", &secret);
    sandbox.write("secret.yml", &sandbox.read("secret.yml").replace("store.txt", "deploy/store.txt"));
    let program = env!("CARGO_BIN_EXE_swarmlab");
    for line in ["run leak.toml --verbose", "drill secret.yml --seeds 1..1 --only node-loss --jobs 1"] {
        let script = format!("ulimit -v 2000000; '{program}' {line} > log 2>&1");
        let status = std::process::Command::new("sh").args(["-c", &script]).current_dir(&sandbox.0).status().unwrap();
        assert!(matches!(status.code(), Some(0 | 1)), "{line}: {status}");
        assert_eq!(leaks(&sandbox, &[&secret[478_000..478_020]]), BTreeSet::new());
    }
}
