//! The deepest input that each parser accepts fits the 2 MB of stack that a test thread has.

use swarmlab::Lab;
use swarmlab::internals::observe::WorldView;
use swarmlab::internals::predicate::{Condition, Verdict};

fn nested(open: &str, inner: &str, close: &str, depth: usize) -> String {
    format!("{}{inner}{}", open.repeat(depth), close.repeat(depth))
}

/// This covers parsing, interpolation, merging and printing.
#[test]
fn the_deepest_stack_files_fit_a_thread_stack() {
    let mut lab = Lab::new(1, 0);
    for (open, close) in [("[", "]"), ("{a: ", "}")] {
        let deep = nested(open, "$SET", close, 97);
        lab.put_file("deep.yml", &format!("x-deep: {deep}\nservices:\n  web:\n    image: nginx\n    x-deep: {deep}\n"));
        assert!(lab.run("SET=yes docker stack config -c deep.yml -c deep.yml").unwrap().contains("image: nginx"));
    }
    let defaults = nested("${A:-", "x", "}", 10_000);
    lab.put_file("defaults.yml", &format!("services:\n  web:\n    image: '{defaults}'\n"));
    assert!(lab.run("docker stack config -c defaults.yml").unwrap().contains("image:"));
}

#[test]
fn the_deepest_conditions_fit_a_thread_stack() {
    let lab = Lab::new(1, 0);
    let view = WorldView(lab.session().world());
    for source in [
        nested("(", "true", ")", 58),
        nested("[", "1", "]", 58) + " == []",
        nested("{1: ", "1", "}", 58) + " == {}",
        nested("int(", "1", ")", 58) + " == 2",
        format!("[1].all(x, x{} == 0)", "+1".repeat(390)),
        format!("{{}}{} == 1", ".a".repeat(395)),
        format!("[1]{} == []", format!(".map(x, {})", nested("[", "x", "]", 58)).repeat(6)),
    ] {
        let condition = Condition::parse(&source).unwrap_or_else(|error| panic!("{source}: {error}"));
        assert_eq!(condition.lacks(&view, false).is_empty(), condition.judge(&view) == Verdict::True);
        assert!(!condition.explain(&view).is_empty());
    }
    for source in ["(".repeat(400), "true ? true : ".repeat(199) + "true", "size(".repeat(400), "{1:".repeat(200)] {
        assert!(Condition::parse(&source).is_err(), "{source}");
    }
}

#[test]
fn the_deepest_templates_fit_a_thread_stack() {
    let mut lab = Lab::new(1, 0);
    lab.run("docker node update --label-add k=v m1").unwrap();
    for (depth, accepted) in [(99, true), (101, false)] {
        for template in [
            nested("{{range $.Spec.Labels}}", "x", "{{end}}", depth),
            format!("{{{{{}}}}}", nested("(print ", "1", ")", depth)),
            format!("{{{{if 0}}}}{}{{{{end}}}}", "{{else if 0}}".repeat(depth)),
        ] {
            let result = lab.run(&format!("docker node inspect m1 --format '{template}'"));
            assert_eq!(result.is_ok(), accepted, "{template}");
        }
    }
}
