//! `jq`. The expected results follow the jq manual.

use super::*;

#[test]
fn filters_give_the_results_of_jq() {
    let lab = &mut TestCluster::swarm(1, 1, 0);
    run(lab, r#"echo '{"b": [3, 1, 2], "a": {"x": null}, "s": "web.1"}' > f; export WHO=me"#);
    for (arguments, expected) in [
        (".a", "{\n  \"x\": null\n}"),
        ("-cS .", r#"{"a":{"x":null},"b":[3,1,2],"s":"web.1"}"#),
        ("-c 'del(.b, .no.such)'", r#"{"a":{"x":null},"s":"web.1"}"#),
        ("-c '.b | del(.[0, 1]), sort, map(. / 2), .[1:], add, max'", "[2]\n[1,2,3]\n[1.5,0.5,1]\n[1,2]\n6\n3"),
        ("-c '.a.y.z[1] = 1 | .a'", r#"{"x":null,"y":{"z":[null,1]}}"#),
        (r#"-r '[.s, .a.x, 1] | join("-"), @tsv, @csv'"#, "web.1--1\nweb.1\t\t1\n\"web.1\",,1"),
        (r#"-r --arg n web '.s | select(startswith($n)) | "\(.) \(env.WHO) \(@base64 | @base64d)"'"#, "web.1 me web.1"),
        (
            r#"-c '.s | test("^W"; "i"), sub("\\d"; "N"), capture("(?<n>\\d)"), split(".")'"#,
            "true\n\"web.N\"\n{\"n\":\"1\"}\n[\"web\",\"1\"]",
        ),
        (
            r#"-c '.s as $n | {s, $n, "b"} | with_entries(select(.key != "b")), keys'"#,
            "{\"s\":\"web.1\",\"n\":\"web.1\"}\n[\"b\",\"n\",\"s\"]",
        ),
        ("-sc 'length, (.[0].no // 4e9), [.. | numbers]'", "1\n4000000000\n[3,1,2]"),
        ("-n 'def f: if . > 1 then . * (. - 1 | f) end; 10 | f'", "3628800"),
    ] {
        assert_eq!(run(lab, &format!("jq {arguments} f")), format!("{expected}\n"), "{arguments}");
    }
    assert_eq!(run(lab, "jq -j '.b[]' f; seq 2 | jq -R ."), "312\"1\"\n\"2\"\n");
}

#[test]
fn errors_have_the_statuses_of_jq() {
    let lab = &mut TestCluster::swarm(1, 1, 0);
    for (line, status, error) in [
        ("jq -ne false", 1, ""),
        ("jq -ne empty", 4, ""),
        ("echo [] | jq .a", 5, "Cannot index array with \"a\""),
        ("jq -n '.[]'", 5, "Cannot iterate over null"),
        ("echo '{' | jq .", 5, "parse error"),
        ("jq -n '.['", 3, "syntax error"),
        ("jq -n nosuch", 3, "nosuch/0 is not defined"),
        ("jq . missing", 2, "No such file"),
        ("jq -n now", 2, "not modelled"),
        ("jq --stream .", 2, "not modelled"),
    ] {
        fails(lab, line, status, error);
    }
}

#[test]
#[ignore = "slow"]
fn no_filter_hangs_or_exhausts_the_stack_or_memory() {
    let lab = &mut TestCluster::swarm(1, 1, 0);
    let filters = [
        "def f: try f catch f; f",
        "def f: 1 + f; f",
        "reduce range(0; 1; 0) as $x (0; .)",
        "[1] | combinations(1e18)",
        "last(recurse([.]))",
        "1 | last(recurse([., .]))",
        r#""x" | last(recurse(. + .))"#,
        r#""x" * 1e15"#,
        ".[1e15] = 1",
        r#"setpath([range(5000) | "a"]; 1)"#,
    ];
    for filter in crate::support::sample(filters, 3) {
        fails(lab, &format!("sleep 1; jq -n '{filter}'"), 5, "exceeded a limit");
    }
    fails(lab, &format!("jq -n '{}'", "[".repeat(4096)), 3, "syntax error");
    fails(lab, &format!("jq -n '{}1{}'", "[".repeat(2000), "]".repeat(2000)), 5, "exceeded a limit");
    assert_eq!(run(lab, "jq -n '[range(1000)] | add'"), "499500\n");
}
