//! nginx: `proxy_pass`, `upstream`, name resolution and reloads.

use super::{assumes, backend, get, lab, load, prints, run};
use swarmlab::Lab;

const SITE: &str = "--mount type=bind,src=/home/lab/site.conf,dst=/etc/nginx/conf.d/default.conf";
const PROXY: &str = "docker service create -d --name proxy --network net -p 80:80 --constraint node.hostname==m1";
const RELOAD: &str = "docker exec $(docker ps -q -f name=proxy) nginx -s reload";

/// Starts nginx with this site, once the backends run.
fn proxy(lab: &mut Lab, site: &str) {
    lab.put_file("site.conf", site);
    run(lab, &format!("wait 10s; {PROXY} {SITE} nginx; wait 10s"));
}

fn pass_to(url: &str) -> String {
    format!("server {{ location / {{ proxy_pass {url}; }} }}")
}

#[test]
fn it_fails_at_start_until_its_upstream_resolves() {
    let lab = &mut lab(1, 0);
    proxy(lab, "server {\n location / {\n  proxy_pass http://api:80;\n }\n}\n");
    prints(lab, "docker service ps proxy --no-trunc", "task: non-zero exit (1)");
    let error = "nginx: [emerg] host not found in upstream \"api\" in /etc/nginx/conf.d/default.conf:3";
    prints(lab, "docker service logs proxy", error);
    assert!(!run(lab, "docker service logs proxy").contains("start worker"));
    backend(lab, "api", "");
    run(lab, "wait 20s");
    assert_eq!(get(lab, "m1"), "api");
    prints(lab, "why request", "api.1");
    assert_eq!(run(lab, "curl -s m1 m1").matches("whoami from api").count(), 2, "the connection is reused");
    assert_eq!(load(lab, "m1:80"), (20, 0));
    run(lab, "docker service scale -d api=0; wait 20s");
    assert_eq!(load(lab, "m1:80"), (0, 20));
    assert_eq!(get(lab, "m1"), "502");
}

#[test]
fn invalid_configurations_fail_with_the_message_of_nginx() {
    let lab = &mut lab(1, 0);
    for (site, error) in [
        (
            "upstream u {\nserver api:80;\n}\nserver {}",
            "host not found in upstream \"api:80\" in /etc/nginx/conf.d/default.conf:2",
        ),
        ("server { location / { fastcgi_pass php:9000; } }", "host not found in upstream \"php\""),
        ("upstream u { server 127.0.0.1; } server { location / { proxy_pass http://u:80; } }", "may not have port 80"),
        ("upstream u { }", "no servers are inside upstream"),
        (&pass_to("api:80"), "invalid URL prefix"),
        (&pass_to("http://127.0.0.1:"), "invalid port in upstream \"127.0.0.1:\""),
        (&pass_to("http://${API}:80"), "unknown \"api\" variable"),
        ("server { location / { proxy_pass http://127.0.0.1:80 } }", "unexpected \"}\""),
        ("server { location ~ a { proxy_pass http://127.0.0.1/x; } }", "cannot have URI part"),
        ("server { listen 80\n server_name a; }", "invalid parameter \"server_name\""),
        ("server { location / {} location / {} }", "duplicate location \"/\""),
        ("server { proxy_pass http://127.0.0.1; }", "\"proxy_pass\" directive is not allowed here"),
        ("events {} http { server {} }", "\"events\" directive is not allowed here"),
        (
            "server { location / {\nproxy_set_header Host $host\nproxy_pass http://api;\n} }",
            "invalid number of arguments in \"proxy_set_header\" directive in /etc/nginx/conf.d/default.conf:3",
        ),
        (&pass_to(""), "invalid number of arguments in \"proxy_pass\" directive"),
        ("server { server_name a\n location / { root /a; } }", "directive \"server_name\" is not terminated by \";\""),
        ("server {", "unexpected end of file, expecting \"}\""),
    ] {
        lab.put_file("site.conf", site);
        for command in ["", "nginx -t", "sh -c 'nginx -g \"daemon off;\"; exit $?'"] {
            let message = lab.run(&format!("docker run --rm {SITE} nginx {command}")).unwrap_err().message;
            assert!(message.contains(error), "{site}: {message}");
        }
    }
}

#[test]
fn what_is_not_understood_is_assumed_to_work() {
    let endless = format!("server {{ {} }}", "location / {".repeat(10_000));
    for (site, assumption) in [
        ("placeholder", "default.conf"),
        ("include /etc/nginx/conf.d/*.conf; server {}", "default.conf"),
        (&endless, "default.conf"),
        (&pass_to("https://api.example.com"), "api.example.com"),
        (&pass_to("http://192.168.7.7:8080"), "192.168.7.7"),
        (&pass_to("http://unix:/run/app.sock"), "app.sock"),
        ("map $host $to { default a; } server { location / { proxy_pass http://$to; } }", "$to"),
    ] {
        let lab = &mut lab(1, 0);
        proxy(lab, site);
        assert_eq!(get(lab, "m1"), "200", "{assumption}");
        assert!(assumes(lab, assumption), "{assumption}: {:?}", lab.assumptions());
    }
}

#[test]
fn servers_and_locations_are_selected_in_the_order_of_nginx() {
    let lab = &mut lab(1, 0);
    for name in ["a", "b", "c", "d"] {
        backend(lab, name, "");
    }
    proxy(
        lab,
        r"server { server_name *.test; location / { proxy_pass http://a; } }
          server { server_name www.test ~^v\d+\.org$; location / { proxy_pass http://b; } }
          server { listen 80 default_server;
            location / { try_files $uri @app; }
            location @app { proxy_pass http://a; }
            location /api/ { proxy_pass http://b; }
            location ^~ /static/ { proxy_pass http://b; }
            location ~* \.png$ { proxy_pass http://c; }
            location = /api/x.png { proxy_pass http://d; }
            location /old { rewrite ^/old(.*)$ /api$1 last; }
            location /gone { return 410; }
            location /secret { deny all; }
            location /beta { if ($http_x_beta = 1) { proxy_pass http://d; } proxy_pass http://c; }
          }",
    );
    for (request, expected) in [
        ("-H 'Host: x.test' m1/api/", "a"),
        ("-H 'Host: WWW.test:80' m1", "b"),
        ("--resolve v2.org:80:127.0.0.1 v2.org", "b"),
        ("m1/page", "a"),
        ("m1/api/users", "b"),
        ("m1/api", "301"),
        ("-L m1/api", "b"),
        ("m1/api/y.PNG", "c"),
        ("m1/static/y.png", "b"),
        ("m1/api/x.png", "d"),
        ("m1/old/users", "b"),
        ("m1/gone", "410"),
        ("m1/secret", "403"),
        ("m1/beta", "c"),
        ("-H 'X-Beta: 1' m1/beta", "d"),
    ] {
        assert_eq!(get(lab, request), expected, "{request}");
    }
    prints(lab, "open m1 --host www.test", "whoami from b");
    prints(lab, "load m1/api/x.png rate=5/s for=1s", "d.1");
    assert!(lab.assumptions().is_empty(), "{:?}", lab.assumptions());
    prints(lab, "load m1/gone rate=5/s for=1s expect=410", "5 succeeded");
    assert!(assumes(lab, "410"), "a load that reaches no backend is reported");
}

#[test]
fn a_uri_in_proxy_pass_replaces_the_prefix() {
    let lab = &mut lab(1, 0);
    run(lab, "docker service create -d --name web --network net nginx");
    proxy(lab, "server { location /cut/ { proxy_pass http://web/; } location /kept/ { proxy_pass http://web; } }");
    assert_eq!([get(lab, "m1/cut/index.html?a=1"), get(lab, "m1/kept/index.html")], ["200", "404"]);
    prints(lab, "docker service logs web", "GET /index.html?a=1 ");
    prints(lab, "docker service logs proxy", "GET /cut/index.html?a=1 ");
}

#[test]
fn addresses_are_cached_until_a_reload_or_the_end_of_valid() {
    let lab = &mut lab(1, 0);
    backend(lab, "api", "--endpoint-mode dnsrr");
    proxy(
        lab,
        "server { set $api api;
           location /fixed { proxy_pass http://tasks.api; }
           location /fresh { resolver 127.0.0.11 valid=5s; proxy_pass http://$api; }
           location /cached { resolver 127.0.0.11; proxy_pass http://$api:80$request_uri; }
           location /none { set $other api.net; proxy_pass http://$other; } }",
    );
    assert_eq!(["m1/fixed", "m1/fresh", "m1/none"].map(|url| get(lab, url)), ["api", "api", "502"]);
    prints(lab, "docker service logs proxy", "no resolver defined to resolve api.net");
    run(lab, "docker service update -q --force api; wait 1m");
    assert_eq!(["m1/fresh", "m1/fixed"].map(|url| get(lab, url)), ["api", "502"]);
    prints(lab, "why request", "stale");
    run(lab, RELOAD);
    assert_eq!(["m1/fixed", "m1/cached"].map(|url| get(lab, url)), ["api", "api"]);
    run(lab, "docker service update -q --force api; wait 1m");
    assert_eq!(get(lab, "m1/cached"), "502");
    run(lab, "docker kill -s HUP $(docker ps -q -f name=proxy); wait 1s");
    assert_eq!(["m1/fixed", "m1/cached"].map(|url| get(lab, url)), ["api", "api"]);
    assert_eq!(run(lab, "docker service ps -q proxy").lines().count(), 1);
}

#[test]
fn a_failed_reload_keeps_the_old_configuration() {
    let lab = &mut lab(1, 0);
    backend(lab, "api", "");
    proxy(lab, &pass_to("http://api"));
    lab.put_file("site.conf", &pass_to("http://typo"));
    assert!(lab.run(RELOAD).unwrap_err().message.contains("host not found in upstream \"typo\""));
    run(lab, "docker kill -s HUP $(docker ps -q -f name=proxy); wait 1s");
    assert_eq!(get(lab, "m1"), "api");
}

#[test]
fn an_upstream_group_balances_and_fails_over() {
    let lab = &mut lab(1, 0);
    for name in ["a", "b", "spare"] {
        backend(lab, name, "");
    }
    proxy(
        lab,
        &format!("upstream app {{ server a weight=2; server b; server spare backup; }} {}", pass_to("http://app")),
    );
    assert_eq!([(); 6].map(|()| get(lab, "m1")), ["a", "b", "a", "a", "b", "a"]);
    run(lab, "docker service scale -d a=0; wait 10s");
    assert_eq!([(); 3].map(|()| get(lab, "m1")), ["b"; 3]);
    run(lab, "docker service scale -d b=0; wait 10s");
    assert_eq!(get(lab, "m1"), "spare");
    run(lab, "docker service scale -d spare=0; wait 10s");
    assert_eq!([get(lab, "m1"), get(lab, "m1")], ["502"; 2]);
    prints(lab, "docker service logs proxy", "no live upstreams");
}

#[test]
#[ignore = "slow"]
fn timeouts_give_504_and_other_failures_502() {
    let lab = &mut lab(1, 1);
    backend(lab, "far", "--constraint node.hostname==w1");
    run(lab, "image slow:1 answers_after=10s; docker service create -d --name slow --network net slow:1");
    run(lab, "docker service create -d --name db --network net redis");
    run(lab, "docker service create -d --name app --network net example/app");
    proxy(
        lab,
        "server { proxy_connect_timeout 2s;
           location /far { proxy_pass http://far; }
           location /port { proxy_pass http://far:81; }
           location /db { proxy_pass http://db:6379; }
           location /slow { proxy_pass http://slow; }
           location /hasty { proxy_read_timeout 5s; proxy_pass http://slow; }
           location /unknown { proxy_pass http://app:3000; }
           location /loop { proxy_pass http://127.0.0.1; } }",
    );
    let paths = ["far", "port", "db", "slow", "hasty", "unknown", "loop"];
    assert_eq!(paths.map(|path| get(lab, &format!("m1/{path}"))), ["far", "502", "502", "200", "504", "200", "502"]);
    assert!(assumes(lab, "3000"));
    run(lab, "block w1 4789");
    assert_eq!(get(lab, "m1/far"), "504");
    prints(lab, "why request", "4789");
}

#[test]
fn the_configuration_may_come_from_an_image_a_template_or_a_script() {
    let site = pass_to("http://${BACKEND}");
    let template = "--mount type=bind,src=/home/lab/site.in,dst=/etc/nginx/templates/default.conf.template";
    let script = "sh -c 'envsubst \\$BACKEND < /in > /etc/nginx/conf.d/default.conf && exec nginx -g \"daemon off;\"'";
    for arguments in [
        "built".to_owned(),
        "--config src=main,target=/etc/nginx/nginx.conf nginx:alpine".to_owned(),
        format!("-e BACKEND=api {template} nginx"),
        format!("-e BACKEND=api --mount type=bind,src=/home/lab/site.in,dst=/in nginx {script}"),
    ] {
        let lab = &mut lab(1, 0);
        backend(lab, "api", "");
        lab.put_file("site.in", &site);
        lab.put_file("site.conf", &pass_to("http://api"));
        lab.put_file("main.conf", &format!("events {{}} http {{ include mime.types; {} }}", pass_to("http://api")));
        lab.put_file(
            "Dockerfile",
            "FROM nginx\nRUN rm /etc/nginx/conf.d/default.conf\nCOPY site.conf /etc/nginx/conf.d/\n",
        );
        run(
            lab,
            &format!("docker build -t built .; docker config create main main.conf; {PROXY} {arguments}; wait 20s"),
        );
        assert_eq!(get(lab, "m1"), "api", "{arguments}");
    }
}

#[test]
fn a_health_check_through_the_proxy_follows_its_backend() {
    let lab = &mut lab(1, 0);
    backend(lab, "api", "");
    lab.put_file("site.conf", &pass_to("http://api"));
    run(
        lab,
        &format!("wait 10s; {PROXY} {SITE} --health-cmd 'curl -f localhost' --health-interval 2s nginx; wait 20s"),
    );
    prints(lab, "docker ps -f name=proxy", "(healthy)");
    run(lab, "docker service scale -d api=0; wait 40s");
    prints(lab, "docker service ps --no-trunc proxy", "proxy.1");
    assert!(!run(lab, "docker ps -f name=proxy").contains("(healthy)"));
}

#[test]
fn unknown_directives_and_variables_are_reported() {
    let valid = r"map $http_upgrade $mode { default upgrade; '' close; ~(?<tail>.*) $tail; } types { text/html html; }
        server { set $to a; gzip on; location ~ ^/(?P<page>.*)\.php$ { add_header X $mode$to${page}$1$arg_q always; } }";
    for (site, name) in [
        ("server { location / { proxypass http://api; } }", Some("`proxypass`")),
        ("server { location / { proxy_set_header Host $hots; } }", Some("`$hots`")),
        (valid, None),
    ] {
        let lab = &mut lab(1, 0);
        proxy(lab, site);
        prints(lab, "docker service ls", "1/1");
        assert!(
            name.map_or(lab.assumptions().is_empty(), |name| assumes(lab, name)),
            "{site}: {:?}",
            lab.assumptions()
        );
    }
}
