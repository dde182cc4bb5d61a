//! Dynamic access to the view's objects, fields and lists by name.
//!
//! Values share their data through `Arc`. The field names match the schema in `fields`, which a test checks.

use crate::swarm::daemon::image::tagged;
use std::collections::BTreeMap;
use std::sync::Arc;

use super::{Container, Host, Member, Network, Node, Port, Raft, Service, Task, Text};

/// The value of a field.
#[derive(Clone, Debug)]
pub enum FieldValue {
    /// A boolean.
    Bool(bool),
    /// An integer.
    Int(i64),
    /// A string.
    Text(Text),
    /// No value.
    Null,
    /// A map from strings to strings.
    Labels(Arc<BTreeMap<Text, Text>>),
    /// An object.
    Thing(ObjectRef),
    /// A list of objects.
    Things(ObjectList),
}

/// A reference to one object: its list and its index.
#[derive(Clone, Debug)]
pub enum ObjectRef {
    /// A service.
    Service(Arc<Vec<Service>>, usize),
    /// The update of a service.
    Update(Arc<Vec<Service>>, usize),
    /// A port of a service.
    Port(Arc<Vec<Service>>, usize, usize),
    /// A node.
    Node(Arc<Vec<Node>>, usize),
    /// A task.
    Task(Arc<Vec<Task>>, usize),
    /// A network.
    Network(Arc<Vec<Network>>, usize),
    /// The Raft cluster.
    Raft(Arc<Raft>),
    /// A Raft member.
    Member(Arc<Raft>, usize),
    /// A host.
    Host(Arc<Vec<Host>>, usize),
    /// A container.
    Container(Arc<Vec<Container>>, usize),
}

/// A list of objects.
#[derive(Clone, Debug)]
pub enum ObjectList {
    /// Services.
    Services(Arc<Vec<Service>>),
    /// The ports of a service.
    Ports(Arc<Vec<Service>>, usize),
    /// Nodes.
    Nodes(Arc<Vec<Node>>),
    /// Tasks.
    Tasks(Arc<Vec<Task>>),
    /// Networks.
    Networks(Arc<Vec<Network>>),
    /// The Raft members.
    Members(Arc<Raft>),
    /// Hosts.
    Hosts(Arc<Vec<Host>>),
    /// Containers.
    Containers(Arc<Vec<Container>>),
}

fn int(number: u64) -> FieldValue {
    FieldValue::Int(i64::try_from(number).unwrap_or(i64::MAX))
}

fn text(text: &Text) -> FieldValue {
    FieldValue::Text(Arc::clone(text))
}

impl ObjectRef {
    /// The value of a field, or `None` if there is no such field.
    pub fn get(&self, field: &str) -> Option<FieldValue> {
        match self {
            Self::Service(list, at) => {
                let service = list.get(*at)?;
                Some(match field {
                    "name" => text(&service.name),
                    "id" => text(&service.id),
                    "image" => text(&service.image),
                    "image_name" => FieldValue::Text(tagged(&service.image).into()),
                    "mode" => text(&service.mode),
                    "replicas" => int(service.replicas),
                    "running" => int(service.running),
                    "desired" => int(service.desired),
                    "constraints" => text(&service.constraints),
                    "update" => FieldValue::Thing(Self::Update(Arc::clone(list), *at)),
                    "ports" => FieldValue::Things(ObjectList::Ports(Arc::clone(list), *at)),
                    "vip" => text(&service.vip),
                    "vips" => FieldValue::Labels(Arc::clone(&service.vips)),
                    _ => return None,
                })
            }
            Self::Update(list, at) => match (field, &list.get(*at)?.update) {
                ("state", update) => Some(text(&update.state)),
                ("message", update) => Some(text(&update.message)),
                _ => None,
            },
            Self::Port(list, at, port) => port_field(list.get(*at)?.ports.get(*port)?, field),
            Self::Node(list, at) => node_field(list.get(*at)?, field),
            Self::Task(list, at) => task_field(list.get(*at)?, field),
            Self::Network(list, at) => network_field(list.get(*at)?, field),
            Self::Raft(raft) => Some(match field {
                "leader" => text(&raft.leader),
                "term" => int(raft.term),
                "quorum" => FieldValue::Bool(raft.quorum),
                "commit" => int(raft.commit),
                "members" => FieldValue::Things(ObjectList::Members(Arc::clone(raft))),
                _ => return None,
            }),
            Self::Member(raft, at) => member_field(raft.members.get(*at)?, field),
            Self::Host(list, at) => host_field(list.get(*at)?, field),
            Self::Container(list, at) => container_field(list.get(*at)?, field),
        }
    }

    /// Its name in explanations, such as `service web` or `task web.1`.
    pub fn title(&self) -> String {
        let (kind, field) = match self {
            Self::Service(..) => ("service", "name"),
            Self::Update(..) => ("update", "state"),
            Self::Port(..) => ("port", "published"),
            Self::Node(..) => ("node", "name"),
            Self::Task(..) => ("task", "name"),
            Self::Network(..) => ("network", "name"),
            Self::Raft(..) => ("consensus of term", "term"),
            Self::Member(..) => ("member", "name"),
            Self::Host(..) => ("host", "name"),
            Self::Container(..) => ("container of", "task"),
        };
        match self.get(field) {
            Some(FieldValue::Text(name)) => format!("{kind} {name}"),
            Some(FieldValue::Int(number)) => format!("{kind} {number}"),
            _ => kind.to_string(),
        }
    }
}

fn port_field(port: &Port, field: &str) -> Option<FieldValue> {
    Some(match field {
        "published" => int(port.published.into()),
        "target" => int(port.target.into()),
        "protocol" => text(&port.protocol),
        _ => return None,
    })
}

fn node_field(node: &Node, field: &str) -> Option<FieldValue> {
    Some(match field {
        "name" => text(&node.name),
        "id" => text(&node.id),
        "role" => text(&node.role),
        "status" => text(&node.status),
        "availability" => text(&node.availability),
        "leader" => FieldValue::Bool(node.leader),
        "reachability" => text(&node.reachability),
        "labels" => FieldValue::Labels(Arc::clone(&node.labels)),
        "address" => text(&node.address),
        _ => return None,
    })
}

fn task_field(task: &Task, field: &str) -> Option<FieldValue> {
    Some(match field {
        "id" => text(&task.id),
        "service" => text(&task.service),
        "slot" => int(task.slot),
        "name" => text(&task.name),
        "node" => text(&task.node),
        "desired" => text(&task.desired),
        "state" => text(&task.state),
        "message" => text(&task.message),
        "error" => text(&task.error),
        "image" => text(&task.image),
        "image_name" => FieldValue::Text(tagged(&task.image).into()),
        "version" => int(task.version),
        "addresses" => FieldValue::Labels(Arc::clone(&task.addresses)),
        _ => return None,
    })
}

fn network_field(network: &Network, field: &str) -> Option<FieldValue> {
    Some(match field {
        "name" => text(&network.name),
        "id" => text(&network.id),
        "driver" => text(&network.driver),
        "subnet" => text(&network.subnet),
        "gateway" => text(&network.gateway),
        "vxlan" => int(network.vxlan),
        "ingress" => FieldValue::Bool(network.ingress),
        "balancers" => FieldValue::Labels(Arc::clone(&network.balancers)),
        _ => return None,
    })
}

fn member_field(member: &Member, field: &str) -> Option<FieldValue> {
    Some(match field {
        "name" => text(&member.name),
        "role" => text(&member.role),
        "term" => int(member.term),
        "commit" => int(member.commit),
        "applied" => int(member.applied),
        "last_index" => int(member.last_index),
        "vote" => text(&member.vote),
        "up" => FieldValue::Bool(member.up),
        _ => return None,
    })
}

fn host_field(host: &Host, field: &str) -> Option<FieldValue> {
    Some(match field {
        "name" => text(&host.name),
        "up" => FieldValue::Bool(host.up),
        "daemon" => FieldValue::Bool(host.daemon),
        "paused" => FieldValue::Bool(host.paused),
        "manager" => FieldValue::Bool(host.manager),
        _ => return None,
    })
}

fn container_field(container: &Container, field: &str) -> Option<FieldValue> {
    Some(match field {
        "id" => text(&container.id),
        "service" => text(&container.service),
        "task" => text(&container.task),
        "node" => text(&container.node),
        "image" => text(&container.image),
        "image_name" => FieldValue::Text(tagged(&container.image).into()),
        "running" => FieldValue::Bool(container.running),
        "exit_code" => container.exit_code.map_or(FieldValue::Null, FieldValue::Int),
        "state" => text(&container.state),
        "health" => text(&container.health),
        "oom_killed" => FieldValue::Bool(container.oom_killed),
        "files" => FieldValue::Labels(Arc::clone(&container.files)),
        _ => return None,
    })
}

impl ObjectList {
    /// Number of objects.
    pub fn len(&self) -> usize {
        match self {
            Self::Services(list) => list.len(),
            Self::Ports(list, at) => list.get(*at).map_or(0, |service| service.ports.len()),
            Self::Nodes(list) => list.len(),
            Self::Tasks(list) => list.len(),
            Self::Networks(list) => list.len(),
            Self::Members(raft) => raft.members.len(),
            Self::Hosts(list) => list.len(),
            Self::Containers(list) => list.len(),
        }
    }

    /// The object at an index.
    pub fn at(&self, index: usize) -> Option<ObjectRef> {
        if index >= self.len() {
            return None;
        }
        Some(match self {
            Self::Services(list) => ObjectRef::Service(Arc::clone(list), index),
            Self::Ports(list, at) => ObjectRef::Port(Arc::clone(list), *at, index),
            Self::Nodes(list) => ObjectRef::Node(Arc::clone(list), index),
            Self::Tasks(list) => ObjectRef::Task(Arc::clone(list), index),
            Self::Networks(list) => ObjectRef::Network(Arc::clone(list), index),
            Self::Members(raft) => ObjectRef::Member(Arc::clone(raft), index),
            Self::Hosts(list) => ObjectRef::Host(Arc::clone(list), index),
            Self::Containers(list) => ObjectRef::Container(Arc::clone(list), index),
        })
    }

    /// Finds an object by name. Ports, tasks and containers have no unique names and are never found.
    pub fn named(&self, name: &str) -> Option<ObjectRef> {
        let index = match self {
            Self::Services(list) => list.iter().position(|service| &*service.name == name),
            Self::Nodes(list) => list.iter().position(|node| &*node.name == name),
            Self::Networks(list) => list.iter().position(|network| &*network.name == name),
            Self::Members(raft) => raft.members.iter().position(|member| &*member.name == name),
            Self::Hosts(list) => list.iter().position(|host| &*host.name == name),
            Self::Ports(..) | Self::Tasks(_) | Self::Containers(_) => None,
        };
        self.at(index?)
    }

    /// The name of the element type, such as `service`.
    pub fn noun(&self) -> &'static str {
        match self {
            Self::Services(_) => "service",
            Self::Ports(..) => "port",
            Self::Nodes(_) => "node",
            Self::Tasks(_) => "task",
            Self::Networks(_) => "network",
            Self::Members(_) => "Raft member",
            Self::Hosts(_) => "host",
            Self::Containers(_) => "container",
        }
    }
}
