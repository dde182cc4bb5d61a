//! Which files of a built image are certain, and the mistakes that this reveals.

use super::{assert_has, case_text, lab_after};
use swarmlab::Lab;

/// A lab whose folder `src` has a start script without the execute permission, and a Dockerfile.
fn project(dockerfile: &str, script: &str) -> Lab {
    let write = format!("mkdir src; cd src; printf '{script}' > start.sh; cat > Dockerfile <<'END'\n{dockerfile}\nEND");
    lab_after(&write, 0, 0)
}

fn runs(lab: &mut Lab) -> bool {
    lab.run("docker build -q -t app .; docker service create -d --name app --restart-condition none app").unwrap();
    lab.run("docker image inspect app; wait 10s").unwrap();
    lab.check(r#"services["app"].live == 1"#).is_ok()
}

const BASH_SCRIPT: &str = r"#!/bin/bash\nexec sleep 1d\n";

#[test]
fn a_run_of_file_commands_hides_no_mistake() {
    let lab = lab_after(&case_text("releases/run-hides-mistakes.sh"), 0, 0);
    lab.check(
        r#"services.size() == 3 && services.all(s, tasks.exists(t, t.service == s.name && t.state == "failed"))"#,
    )
    .unwrap();
}

#[test]
fn what_buildkit_accepts_is_built() {
    let output = Lab::new(1, 0).run(&case_text("releases/valid-builds.sh")).unwrap();
    assert_eq!(output.matches("started").count(), 5, "{output}");
}

#[test]
fn a_skipped_run_makes_uncertain_only_what_it_may_change() {
    for (base, steps, program, starts) in [
        ("debian", "RUN chmod +x start.sh", "./start.sh", true),
        ("debian", "RUN mv start.sh run && chmod 755 run", "/app/run", true),
        ("debian", "RUN mv start.sh run && chmod 755 run", "/app/start.sh", false),
        ("debian", "", "/app/other.sh", false),
        ("debian", "RUN apt-get update && apt-get install -y curl", "./start.sh", false),
        ("debian", "RUN apt-get install -y curl && chmod +x *.sh", "./start.sh", true),
        ("debian", "RUN apt-get install -y curl && chmod +x start.sh", "/start.sh", false),
        ("debian", "RUN make install", "/start.sh", true),
        ("debian", "RUN ln -s /app/start.sh /link.sh", "/link.sh", true),
        ("debian", "RUN cd / && wget https://example.org/tool", "/tool", true),
        ("debian", "RUN chmod +x $SOMEWHERE/start.sh", "./start.sh", true),
        ("debian", "RUN make\nCOPY start.sh /late.sh", "/late.sh", false),
        ("alpine", "RUN adduser -D app && chmod +x start.sh", "./start.sh", false),
        ("alpine", "RUN apk add bash && chmod +x start.sh", "./start.sh", true),
        ("alpine", "RUN sed -i s/bash/sh/ start.sh && chmod +x start.sh", "./start.sh", true),
        ("golang", "RUN go build\nFROM alpine\nCOPY --from=0 /app /srv/app", "/srv/app/server", true),
        ("golang", "RUN go build\nFROM alpine\nCOPY --from=0 /app/server /server", "/app/server", false),
    ] {
        let dockerfile = format!("FROM {base}\nWORKDIR /app\nCOPY start.sh .\n{steps}\nCMD [\"{program}\"]");
        assert_eq!(runs(&mut project(&dockerfile, BASH_SCRIPT)), starts, "{dockerfile}");
    }
}

#[test]
fn a_run_fails_only_on_a_file_that_is_certainly_missing() {
    for (steps, builds) in [
        ("RUN chmod +x /app/start.sh", false),
        ("RUN make\nRUN chmod +x /app/start.sh", true),
        ("RUN rm /etc/motd && chmod 644 /usr/lib/libz.so", true),
        ("RUN --mount=target=/app cp /app/start.sh /copy.sh", true),
    ] {
        let mut lab = project(&format!("FROM alpine\nCOPY start.sh /\n{steps}"), BASH_SCRIPT);
        assert_eq!(lab.run("docker build .").is_ok(), builds, "{steps}");
    }
}

#[test]
fn a_site_from_a_skipped_build_still_has_a_page() {
    let dockerfile = "FROM node AS build\nRUN npm run build\nFROM nginx\nRUN rm -rf /usr/share/nginx/html/*
        COPY --from=build /dist /usr/share/nginx/html";
    project(dockerfile, "").run("docker build -t app . && docker run -d -p 80:80 app && curl -f m1").unwrap();
}

#[test]
fn a_script_with_crlf_fails_in_a_container_unless_the_build_converts_it() {
    for script in [
        r"for i in 1 2; do\r\n  echo $i\r\ndone\r\nexec sleep 1d\r\n",
        r"set -e\r\nexec server\r\n",
        r"exec sleep 1d\r\n",
        r"exec server /start.sh\r\n",
    ] {
        for (step, starts) in [("", false), (r"RUN sed -i 's/\r$//' /start.sh", true), ("RUN dos2unix /start.sh", true)]
        {
            let mut lab = project(&format!("FROM node\nCOPY start.sh /\n{step}\nCMD [\"sh\", \"/start.sh\"]"), script);
            assert_eq!(runs(&mut lab), starts, "{script} {step}");
            assert_eq!(lab.run("why").unwrap().contains("CRLF"), !starts, "{script} {step}");
        }
    }
}

#[test]
#[cfg(unix)]
fn a_shared_script_keeps_its_execute_permission() {
    use std::os::unix::fs::PermissionsExt;
    let sandbox = crate::support::sandbox::Sandbox::empty("shared-modes");
    sandbox.write("app/start.sh", "#!/bin/sh\necho started\n");
    sandbox.write("app/Dockerfile", "FROM alpine\nCOPY start.sh /\nENTRYPOINT [\"/start.sh\"]\n");
    for (mode, starts) in [(0o644, false), (0o755, true)] {
        std::fs::set_permissions(sandbox.0.join("app/start.sh"), PermissionsExt::from_mode(mode)).unwrap();
        let result = sandbox.run("shell --share app", "docker build -q -t app /vagrant; docker run app\n");
        assert_eq!(result.stdout.contains("started"), starts, "{}", result.stderr);
    }
}

#[test]
fn nginx_refuses_misplaced_directives_and_says_that_its_test_is_partial() {
    let script = case_text("releases/nginx-accepts.sh");
    let (setup, mistakes) = script.split_at(script.find("try '").unwrap());
    let mut lab = lab_after(setup, 0, 0);
    for mistake in mistakes.lines() {
        assert_has(&lab.run(mistake).unwrap_err().message, "[emerg]");
    }
    lab.run("try 'upstream a { server 127.0.0.1:81 weight=2 backup; } server { root /a; location / { root /b; } }'")
        .unwrap();
    assert_has(&lab.assumptions().concat(), "nginx -t");
}
