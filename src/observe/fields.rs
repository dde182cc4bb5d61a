//! The schema of conditions: the root names, and their fields, types and descriptions.
//!
//! Conditions are type-checked against it, and [`documentation`] renders it as the reference page. A test checks that
//! it matches [`Thing::get`](super::Thing::get). See docs/internals/architecture.md §5.

use super::Root;

/// The type of a field.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Kind {
    /// A boolean.
    Bool,
    /// An integer.
    Int,
    /// A floating-point number.
    Double,
    /// A string.
    Text,
    /// An integer or null.
    IntOrNull,
    /// A map from strings to strings.
    Labels,
    /// An object.
    Object(&'static Object),
    /// A list of objects.
    List(&'static Object),
    /// A list of objects that can also be indexed by name.
    Named(&'static Object),
}

impl Kind {
    /// Its name in the documentation.
    pub fn name(self) -> String {
        match self {
            Self::Bool => "bool".into(),
            Self::Int => "int".into(),
            Self::Double => "double".into(),
            Self::Text => "string".into(),
            Self::IntOrNull => "int or null".into(),
            Self::Labels => "map of strings".into(),
            Self::Object(object) => object.name.into(),
            Self::List(object) => format!("list of {}s", object.name),
            Self::Named(object) => format!("{}s by name", object.name),
        }
    }
}

/// A field of an object.
#[derive(Debug, PartialEq)]
pub struct Field {
    /// Its name.
    pub name: &'static str,
    /// Its type.
    pub kind: Kind,
    /// Its description.
    pub about: &'static str,
}

/// An object type.
#[derive(Debug, PartialEq)]
pub struct Object {
    /// Its name in the documentation.
    pub name: &'static str,
    /// Its fields, in the order of the documentation.
    pub fields: &'static [Field],
}

impl Object {
    /// Finds a field by name.
    pub fn field(&self, name: &str) -> Option<&'static Field> {
        self.fields.iter().find(|field| field.name == name)
    }
}

/// A name that a condition may begin with.
#[derive(Debug, PartialEq)]
pub struct RootDoc {
    /// The name: `services`, or `truth.hosts`.
    pub name: &'static str,
    /// The part of the view that it reads.
    pub root: Root,
    /// Its type.
    pub kind: Kind,
    /// Its description.
    pub about: &'static str,
}

const fn field(name: &'static str, kind: Kind, about: &'static str) -> Field {
    Field { name, kind, about }
}

const UPDATE: Object = Object {
    name: "update",
    fields: &[
        field(
            "state",
            Kind::Text,
            "`updating`, `paused`, `completed`, `rollback_started`, `rollback_paused` or `rollback_completed`; empty if never updated",
        ),
        field("message", Kind::Text, "update status message"),
    ],
};

const PORT: Object = Object {
    name: "port",
    fields: &[
        field("published", Kind::Int, "published port"),
        field("target", Kind::Int, "container port"),
        field("protocol", Kind::Text, "`tcp`, `udp` or `sctp`"),
    ],
};

/// A field of a service that is read from all hosts, so conditions compute it only when they need it.
pub(crate) const LIVE: &str = "live";
/// The other field that conditions compute.
pub(crate) const RELEASE: &str = "release";

const SERVICE: Object = Object {
    name: "service",
    fields: &[
        field("name", Kind::Text, "name"),
        field("id", Kind::Text, "ID"),
        field("image", Kind::Text, "image in the service spec, with the digest if Swarm has pinned one"),
        field("image_name", Kind::Text, "name and tag of the image without a digest, such as nginx:1.27"),
        field("mode", Kind::Text, "`replicated`, `global`, `replicated-job` or `global-job`"),
        field("replicas", Kind::Int, "desired number of replicas"),
        field(
            LIVE,
            Kind::Int,
            "number of replicas whose container really runs and is not starting or unhealthy; two containers of one replica count once; known without a leader",
        ),
        field("running", Kind::Int, "number of tasks reported as running, including those on hosts that are off"),
        field("desired", Kind::Int, "desired number of running tasks"),
        field("constraints", Kind::Text, "comma-separated placement constraints, such as `node.role==worker`"),
        field(
            RELEASE,
            Kind::Text,
            "what became of the last spec that a user or the autoscaler gave it: `arrived` once every replica has run it, `under_way` until then, even if it is stuck, `paused`, or `rolled_back` by Swarm, even after a scaling",
        ),
        field(
            "update",
            Kind::Object(&UPDATE),
            "Docker's status of the latest update, which can be `completed` after a rollback",
        ),
        field("ports", Kind::List(&PORT), "published ports"),
        field("vip", Kind::Text, "virtual IP (VIP) on the first network; empty if there is none"),
        field("vips", Kind::Labels, "virtual IPs by network, including `ingress`"),
    ],
};

const NODE: Object = Object {
    name: "node",
    fields: &[
        field("name", Kind::Text, "host name"),
        field("id", Kind::Text, "ID"),
        field("role", Kind::Text, "`manager` or `worker`"),
        field("status", Kind::Text, "`ready`, `down` or `unknown`"),
        field("availability", Kind::Text, "`active`, `pause` or `drain`"),
        field("leader", Kind::Bool, "whether the node is the Raft leader"),
        field("reachability", Kind::Text, "`reachable`, `unreachable` or `unknown` for a manager; empty for a worker"),
        field("labels", Kind::Labels, "node labels"),
        field("address", Kind::Text, "IP address"),
    ],
};

const TASK: Object = Object {
    name: "task",
    fields: &[
        field("id", Kind::Text, "ID"),
        field("service", Kind::Text, "service name"),
        field("slot", Kind::Int, "slot number; 0 for a task of a global service"),
        field("name", Kind::Text, "task name without the ID, such as `web.1`"),
        field("node", Kind::Text, "node name; empty until the task is assigned"),
        field("desired", Kind::Text, "desired state: `ready`, `running`, `complete`, `shutdown` or `remove`"),
        field(
            "state",
            Kind::Text,
            "last reported state: `pending`, `preparing`, `starting`, `running`, `complete`, `failed`, `rejected`, `shutdown`, ...",
        ),
        field("message", Kind::Text, "task status message"),
        field("error", Kind::Text, "error message; empty if there is none"),
        field("image", Kind::Text, "image reference, with the digest if Swarm has pinned one"),
        field("image_name", Kind::Text, "name and tag of the image without a digest, such as nginx:1.27"),
        field("version", Kind::Int, "version of the service spec"),
        field("addresses", Kind::Labels, "IP addresses by network"),
    ],
};

const NETWORK: Object = Object {
    name: "network",
    fields: &[
        field("name", Kind::Text, "name"),
        field("id", Kind::Text, "ID"),
        field("driver", Kind::Text, "network driver; empty until the network is allocated"),
        field("subnet", Kind::Text, "first subnet, such as `10.0.1.0/24`; empty if there is none"),
        field("gateway", Kind::Text, "gateway of the first subnet"),
        field("vxlan", Kind::Int, "VXLAN ID of the first subnet; 0 if there is none"),
        field("ingress", Kind::Bool, "whether this is the ingress network of the routing mesh"),
        field("balancers", Kind::Labels, "load balancer IP addresses by node"),
    ],
};

const MEMBER: Object = Object {
    name: "member",
    fields: &[
        field("name", Kind::Text, "host name"),
        field("role", Kind::Text, "`leader`, `candidate`, `follower` or `down`"),
        field("term", Kind::Int, "current term"),
        field("commit", Kind::Int, "commit index"),
        field("applied", Kind::Int, "index of the last applied entry"),
        field("last_index", Kind::Int, "index of the last entry in its log, committed or not"),
        field("vote", Kind::Text, "the member for which it has voted in its term; empty if there is none"),
        field("up", Kind::Bool, "whether the manager is running"),
    ],
};

const RAFT: Object = Object {
    name: "consensus",
    fields: &[
        field("leader", Kind::Text, "the leader of the highest term; empty if there is none"),
        field("term", Kind::Int, "the highest term"),
        field(
            "quorum",
            Kind::Bool,
            "whether a majority of the members is up or joining, and mutually reachable; a slow or lossy link counts until its connections stall for longer than a write waits",
        ),
        field("commit", Kind::Int, "the highest index known to be committed"),
        field("members", Kind::Named(&MEMBER), "Raft members"),
    ],
};

const HOST: Object = Object {
    name: "host",
    fields: &[
        field("name", Kind::Text, "name"),
        field("up", Kind::Bool, "whether the host is powered on and booted"),
        field("daemon", Kind::Bool, "whether the Docker daemon is running"),
        field("paused", Kind::Bool, "whether the Docker daemon is paused"),
        field("manager", Kind::Bool, "whether the host is running a manager of any swarm"),
    ],
};

const CONTAINER: Object = Object {
    name: "container",
    fields: &[
        field("id", Kind::Text, "ID"),
        field("service", Kind::Text, "service name; empty for a standalone container"),
        field("task", Kind::Text, "task name, such as `web.1`"),
        field("node", Kind::Text, "host name"),
        field("image", Kind::Text, "image reference, with the digest if Swarm has pinned one"),
        field("image_name", Kind::Text, "name and tag of the image without a digest, such as nginx:1.27"),
        field("running", Kind::Bool, "whether the container is running"),
        field("exit_code", Kind::IntOrNull, "exit code; null until the container exits"),
        field("state", Kind::Text, "`created`, `running`, `paused`, `exited`"),
        field("health", Kind::Text, "`starting`, `healthy` or `unhealthy`; empty without a health check"),
        field("oom_killed", Kind::Bool, "whether the container was OOM-killed"),
        field(
            "files",
            Kind::Labels,
            "contents of its secrets, its configs and the files written in it and its mounts, by path",
        ),
    ],
};

/// The type of `requests` and `load(STEP)`.
pub(crate) const REQUESTS: Object = Object {
    name: "request summary",
    fields: &[
        field("total", Kind::Int, "number of requests sent by `load` whose result is known"),
        field(
            "failed",
            Kind::Int,
            "number of requests with no response in time, or a status of 400 or above (with `expect=`, any other status)",
        ),
        field("success_rate", Kind::Double, "share of successful requests, from 0 to 1; unknown without requests"),
        field("latency_p50", Kind::Double, "median latency of successful requests, in seconds"),
        field("latency_p90", Kind::Double, "90th percentile of that latency"),
        field("latency_p95", Kind::Double, "95th percentile"),
        field("latency_p99", Kind::Double, "99th percentile"),
        field("latency_max", Kind::Double, "highest latency"),
        field("latency_mean", Kind::Double, "mean latency"),
        field("retries", Kind::Int, "number of attempts after the first of each request"),
        field(
            "longest_outage",
            Kind::Double,
            "longest time from a failed request until requests succeed for 2 s, in seconds; to see one failing backend, send at least one request a second for each backend",
        ),
    ],
};

/// The type of `usage(NAME)`.
pub(crate) const USAGE: Object = Object {
    name: "usage summary",
    fields: &[
        field("cpu", Kind::Double, "cores used during the last whole second"),
        field("in_progress", Kind::Int, "number of requests that are being served"),
        field("queued", Kind::Int, "number of requests that wait for a worker"),
    ],
};

const ROOTS: &[RootDoc] = &[
    RootDoc {
        name: "services",
        root: Root::Services,
        kind: Kind::Named(&SERVICE),
        about: "services as reported by the leader; without one, only `name`, `id`, `mode` and `live` are known",
    },
    RootDoc {
        name: "nodes",
        root: Root::Nodes,
        kind: Kind::Named(&NODE),
        about: "nodes as reported by the leader; unknown without a leader",
    },
    RootDoc {
        name: "tasks",
        root: Root::Tasks,
        kind: Kind::List(&TASK),
        about: "tasks, including task history, as reported by the leader; unknown without a leader",
    },
    RootDoc {
        name: "networks",
        root: Root::Networks,
        kind: Kind::Named(&NETWORK),
        about: "swarm networks as reported by the leader; unknown without a leader",
    },
    RootDoc { name: "raft", root: Root::Raft, kind: Kind::Object(&RAFT), about: "actual state of the Raft cluster" },
    RootDoc {
        name: "truth.hosts",
        root: Root::Hosts,
        kind: Kind::Named(&HOST),
        about: "actual state of the hosts, regardless of what the managers report",
    },
    RootDoc {
        name: "truth.containers",
        root: Root::Containers,
        kind: Kind::List(&CONTAINER),
        about: "actual state of all containers, including those unknown to the managers",
    },
    RootDoc { name: "time", root: Root::Time, kind: Kind::Double, about: "seconds since the start" },
];

/// Every name that a condition may begin with except `requests`, in the order of the documentation.
pub fn roots() -> &'static [RootDoc] {
    ROOTS
}

/// The reference page of the view, in Markdown.
pub fn documentation() -> String {
    let mut out = String::from("| name | type | meaning |\n| --- | --- | --- |\n");
    for root in ROOTS {
        out += &format!("| `{}` | {} | {} |\n", root.name, root.kind.name(), root.about);
        let (object, path) = match root.kind {
            Kind::Named(object) => (object, format!("{}[NAME]", root.name)),
            Kind::List(object) => (object, format!("{}[I]", root.name)),
            Kind::Object(object) => (object, root.name.to_string()),
            _ => continue,
        };
        rows(object, &path, &mut out);
    }
    rows(&REQUESTS, "requests", &mut out);
    rows(&USAGE, "usage(NAME)", &mut out);
    out
}

fn rows(object: &Object, path: &str, out: &mut String) {
    for field in object.fields {
        let path = format!("{path}.{}", field.name);
        *out += &format!("| `{path}` | {} | {} |\n", field.kind.name(), field.about);
        match field.kind {
            Kind::Object(object) => rows(object, &path, out),
            Kind::List(object) => rows(object, &format!("{path}[I]"), out),
            Kind::Named(object) => rows(object, &format!("{path}[NAME]"), out),
            _ => {}
        }
    }
}
