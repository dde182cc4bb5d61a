//! Generates stack files: an application alone, behind nginx or behind Traefik, sound or with one mistake.

use swarmlab::internals::engine::Stream;

/// The `Host` header of every request.
pub const SITE: &str = "shop.example.org";

/// That of a second site, whose service is called `admin`.
pub const OTHER_SITE: &str = "admin.example.org";

pub fn pick<T: Copy>(random: &mut Stream, items: &[T]) -> T {
    items[random.below(items.len() as u64) as usize]
}

/// Each listens on port 80. Some are slow to start, and some ignore SIGTERM.
const SERVERS: [&str; 5] = [
    "image: nginx:1.27",
    "image: nginx:1.27\n    healthcheck: { test: 'curl -f localhost', interval: 3s }",
    "image: nginx:1.27\n    command: sh -c 'sleep 6; exec nginx -g \"daemon off;\"'",
    "image: busybox\n    command: httpd -f",
    "image: python:3.12\n    command: python -m http.server 80\n    stop_grace_period: 4s",
];
const BROKEN_SERVERS: [&str; 3] = [
    "image: python:3.12\n    command: python -m http.server 80 --bind 127.0.0.1",
    "image: python:3.12\n    command: python -m http.server 8000",
    "image: alpine\n    command: sleep infinity",
];

const NGINX: &str = "
  proxy:
    image: nginx:1.27
    ports: ['80:80']
    networks: [edge]
    configs: [{ source: site, target: /etc/nginx/conf.d/default.conf }]
    deploy: { replicas: PROXIES, update_config: { order: start-first, failure_action: rollback } }
configs: { site: { file: site.conf } }";
const PASSES: [&str; 3] = [
    "proxy_pass http://app:80;",
    "proxy_pass http://tasks.app:80;",
    "resolver 127.0.0.11 valid=5s; set $backend app:80; proxy_pass http://$backend;",
];

const TRAEFIK: &str = "
      labels:
        - traefik.enable=true
        - traefik.http.routers.app.rule=RULE
        - traefik.http.routers.app.entrypoints=web
        - traefik.http.services.app.loadbalancer.server.port=80
  proxy:
    image: traefik:v3.6.2
    command: [--providers.swarm=true, --providers.swarm.exposedbydefault=false, '--entrypoints.web.address=:80']
    ports: ['80:80']
    networks: [edge]
    volumes: ['/var/run/docker.sock:/var/run/docker.sock']
    deploy: { replicas: PROXIES, placement: { constraints: [node.role == manager] } }";

const ADMIN: &str = "
  admin:
    image: httpd:2.4
    networks: [edge]
    deploy:
      replicas: 2
      update_config: { order: start-first, failure_action: rollback }
      labels: [traefik.enable=true, 'traefik.http.routers.admin.rule=Host(`admin.example.org`)', traefik.http.services.admin.loadbalancer.server.port=80]";
const CALLER: &str = "image: wordpress:6\n    environment: [WORDPRESS_DB_HOST=db]";
const DATABASE: &str = "
  db:
    image: mariadb:11
    environment: [MARIADB_ROOT_PASSWORD=a]
    networks: [edge]
    volumes: ['data:/var/lib/mysql']
    deploy: { placement: { constraints: [node.hostname == w1] } }";

/// Each replaces the first occurrence of a text, in the stacks that have it.
const MISTAKES: [(&str, &str); 18] = [
    ("listen 80;", "listen 80; return 301 https://$host$request_uri;"),
    (
        "address=:80'",
        "address=:80', '--entrypoints.tls.address=:443', --entrypoints.web.http.redirections.entrypoint.to=tls",
    ),
    ("entrypoints=web", "middlewares=missing"),
    ("'80:80'", "'80:8080'"),
    ("networks: [edge]", "networks: [back]"),
    ("app:80;", "app:8080;"),
    ("app:80;", "ap:80;"),
    ("resolver 127.0.0.11 valid=5s;", ""),
    ("listen 80", "listen 127.0.0.1:80"),
    ("      labels:", "    labels:"),
    ("        - traefik.enable=true\n", ""),
    ("entrypoints=web", "entrypoints=websecure"),
    ("server.port=80", "server.port=8080"),
    ("loadbalancer.server.port", "loadbalancer.port"),
    ("`)", "`"),
    ("--providers.swarm=true, --providers.swarm.", "--providers.docker."),
    ("    volumes: ['/var/run/docker.sock:/var/run/docker.sock']\n", ""),
    ("node.role == manager", "node.role == worker"),
];

pub struct Stack {
    /// The texts of `stack.yml` and `site.conf`.
    pub yaml: String,
    pub site: String,
    /// The service that publishes port 80.
    pub front: &'static str,
}

impl Stack {
    pub fn draw(random: &mut Stream) -> Self {
        let server = pick(random, &SERVERS);
        let replicas = pick(random, &[1, 1, 2, 3]);
        let order = pick(random, &["stop-first", "start-first"]);
        let action = pick(random, &["pause", "rollback"]);
        let parallelism = pick(random, &[0, 1, 1]);
        let front = pick(random, &["\n    ports: ['80:80']", NGINX, TRAEFIK]);
        let yaml = format!(
            "networks: {{ edge: {{ attachable: true }}, back: {{ attachable: true }} }}
services:
  app:
    {server}
    networks: [edge]
    deploy:
      replicas: {replicas}
      update_config: {{ order: {order}, failure_action: {action}, parallelism: {parallelism} }}{front}\n"
        );
        let yaml = yaml
            .replace("PROXIES", pick(random, &["1", "2"]))
            .replace("RULE", pick(random, &["PathPrefix(`/`)", &format!("Host(`{SITE}`)")]));
        let mut stack =
            Self { yaml, site: String::new(), front: if front.contains("proxy:") { "proxy" } else { "app" } };
        if front == NGINX {
            stack.site = format!("server {{ listen 80; location / {{ {} }} }}\n", pick(random, &PASSES));
        }
        match random.below(24) {
            0 => stack.use_fastcgi(server),
            1..8 => stack.make_mistake(random, server),
            _ => {}
        }
        stack
    }

    /// May add a second site, a database behind the application, and a bind mount in place of nginx's config.
    pub fn extend(&mut self, random: &mut Stream) {
        if self.front == "proxy" && random.below(3) > 0 {
            self.yaml = self.yaml.replace("\nservices:", &format!("\nservices:{ADMIN}"));
            self.site += &format!("server {{ server_name {OTHER_SITE}; location / {{ proxy_pass http://admin; }} }}\n");
        }
        let server = SERVERS.iter().rfind(|server| self.yaml.contains(&format!("app:\n    {server}\n    networks")));
        if let Some(server) = server
            && random.below(2) == 0
        {
            self.yaml = self.yaml.replacen(server, CALLER, 1);
            self.yaml = self.yaml.replace("\nservices:", &format!("\nvolumes: {{ data: {{}} }}\nservices:{DATABASE}"));
        }
        if random.below(2) == 0 {
            self.yaml = self
                .yaml
                .replace("configs: [{ source: site, target: ", "volumes: [{ type: bind, source: ./site.conf, target: ");
            self.yaml = self.yaml.replace("configs: { site: { file: site.conf } }", "");
        }
    }

    pub fn redirects(&self) -> bool {
        self.site.contains("return 301") || self.yaml.contains(".redirections.")
    }

    /// Sends HTTP to the port of PHP-FPM.
    fn use_fastcgi(&mut self, server: &str) {
        self.yaml = self.yaml.replacen(server, "image: php:8-fpm", 1).replace("server.port=80", "server.port=9000");
        self.site = self.site.replace("app:80", "app:9000");
        if self.front == "app" {
            self.yaml = self.yaml.replace("'80:80'", "'80:9000'");
        }
    }

    /// Some mistakes are harmless in some stacks. Only requests tell.
    fn make_mistake(&mut self, random: &mut Stream, server: &'static str) {
        let mut mistakes: Vec<_> = MISTAKES.into_iter().chain(BROKEN_SERVERS.map(|broken| (server, broken))).collect();
        mistakes.retain(|(right, _)| self.yaml.contains(right) || self.site.contains(right));
        let (right, wrong) = pick(random, &mistakes);
        self.yaml = self.yaml.replacen(right, wrong, 1);
        self.site = self.site.replacen(right, wrong, 1);
    }
}
