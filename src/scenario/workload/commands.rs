//! The `docker` commands of one arrival.

use super::{Arrival, GPU, Kind, Section};
use crate::docker::ServiceValues;
use crate::session::PreparedLine;
use crate::swarm::api::{GenericResource, Resources, ServiceMode};

impl Arrival {
    /// The line that creates the service.
    pub(super) fn creation(&self, section: &Section) -> String {
        let mut line = format!("docker service create -d --name {} --replicas {}", self.name, self.replicas);
        if self.millicores > 0 {
            line += &format!(" --reserve-cpu {}", self.millicores as f64 / 1e3);
        }
        if self.mebibytes > 0 {
            line += &format!(" --reserve-memory {}m", self.mebibytes);
        }
        if self.gpus > 0 {
            line += &format!(" --generic-resource {GPU}={}", self.gpus);
        }
        line += &section.flags.quoted;
        let values = self.values(section);
        if matches!(values.mode, ServiceMode::ReplicatedJob { .. }) {
            line += " --mode replicated-job";
        }
        line.extend([" ", values.image]);
        for argument in &values.args {
            line.extend([" ", argument.as_str()]);
        }
        line
    }

    /// The typed form of `line`, its [`Self::creation`], if the section's flags allow one.
    pub(super) fn prepared(&self, section: &Section, line: &str) -> Option<PreparedLine> {
        let command = section.flags.template.as_ref()?.create(self.values(section));
        // Only the flags are quoted.
        let (before, after) = line.split_once(section.flags.quoted.as_str())?;
        let flags = section.flags.words.iter().map(String::as_str);
        let words = before.split_ascii_whitespace().chain(flags).chain(after.split_ascii_whitespace());
        Some(PreparedLine { words: words.map(str::to_owned).collect(), command })
    }

    fn values<'a>(&'a self, section: &'a Section) -> ServiceValues<'a> {
        let mut reservations = Resources {
            nano_cpus: self.millicores * 1_000_000,
            memory_bytes: self.mebibytes << 20,
            ..Resources::default()
        };
        if self.gpus > 0 {
            reservations.generic_resources.push(GenericResource::discrete(GPU, self.gpus));
        }
        let image = self.image.as_deref().or(section.image.as_deref());
        let replicas = Some(self.replicas.unsigned_abs());
        match (self.kind, self.lifetime) {
            (Kind::Job, Some(lifetime)) => ServiceValues {
                name: &self.name,
                image: image.unwrap_or("alpine"),
                args: vec!["sleep".to_owned(), (lifetime as f64 / 1e3).to_string()],
                mode: ServiceMode::ReplicatedJob { max_concurrent: replicas, total_completions: replicas },
                reservations,
            },
            _ => ServiceValues {
                name: &self.name,
                image: image.unwrap_or("nginx"),
                args: Vec::new(),
                mode: ServiceMode::Replicated { replicas },
                reservations,
            },
        }
    }

    /// The lines that scale and remove the service, with their times.
    pub(super) fn changes(&self) -> impl Iterator<Item = (i64, String)> {
        let name = &self.name;
        let scalings =
            self.scalings.iter().map(move |(at, size)| (*at, format!("docker service scale -d {name}={size}")));
        scalings.chain(self.removal().map(|at| (at, format!("docker service rm {name}"))))
    }
}
