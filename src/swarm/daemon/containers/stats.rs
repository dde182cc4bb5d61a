//! `GET /containers/{id}/stats` and `POST /containers/{id}/update` (moby `daemon/stats.go` and `daemon/update.go`).
//!
//! CPU time and memory come from the image's keys. Network and block I/O are not modelled.

use crate::engine::{Duration, Time};
use crate::swarm::api::ApiError;
use crate::swarm::api::query::{StatsQuery, insert_before};
use crate::swarm::api::time::rfc3339;
use crate::swarm::cpu::{CORE, HostCpu};
use crate::swarm::daemon::Daemon;
use crate::swarm::daemon::engine::Container;
use crate::swarm::daemon::validate::resources;
use serde_json::{Value, json};

/// Go's zero time.
const NEVER: &str = "0001-01-01T00:00:00Z";
/// The kernel's count of CPU time starts at boot, which is taken to be this long before the simulation.
const UPTIME: Duration = Duration::from_hours(1);

fn cpu_stats(used: Duration, system: Option<(i64, i64)>) -> Value {
    // The cgroup counts microseconds.
    let used = used.as_nanos() / 1_000 * 1_000;
    let mut stats =
        json!({ "cpu_usage": { "total_usage": used, "usage_in_kernelmode": 0, "usage_in_usermode": used } });
    if let Some((total, cores)) = system {
        (stats["system_cpu_usage"], stats["online_cpus"]) = (total.into(), cores.into());
    }
    stats["throttling_data"] = json!({ "periods": 0, "throttled_periods": 0, "throttled_time": 0 });
    stats
}

impl Daemon<'_> {
    /// One document for each selected container.
    pub(in crate::swarm) fn stats(&self, query: &StatsQuery, cpu: Option<&HostCpu>) -> Result<Value, ApiError> {
        let mut containers: Vec<&Container> =
            query.names.iter().map(|name| self.find_container(name)).collect::<Result<_, _>>()?;
        if query.names.is_empty() {
            containers.extend(self.engine.containers.values().filter(|container| query.all || container.runs()));
            containers.sort_by_key(|container| std::cmp::Reverse(container.created_at));
        }
        Ok(containers.into_iter().map(|container| self.stats_document(container, cpu, query.with_previous)).collect())
    }

    fn stats_document(&self, container: &Container, cpu: Option<&HostCpu>, with_previous: bool) -> Value {
        let (now, cores) = (self.cx.now, (self.description.nano_cpus / CORE).max(1));
        let meter = cpu.and_then(|cpu| cpu.server(container.id)).map(|server| server.meter);
        let sample = |at: Time, used: Option<Duration>, is_taken: bool| match is_taken {
            true => {
                let system = (at + UPTIME).nanos().saturating_mul(cores);
                (
                    rfc3339((self.wall() - (now - at)).nanos()),
                    cpu_stats(used.unwrap_or_default(), Some((system, cores))),
                )
            }
            false => (NEVER.to_owned(), cpu_stats(Duration::ZERO, None)),
        };
        let runs = container.runs();
        let earlier = Time::ZERO + Duration::from_secs((now - Time::ZERO).as_secs() - 1);
        let (read, current) = sample(now, meter.map(|meter| meter.time(now)), runs);
        let (preread, previous) = sample(earlier, meter.map(|meter| meter.last_second(now)[0]), runs && with_previous);
        let limit = container.memory_limit().unwrap_or(i64::MAX).min(self.description.memory_bytes);
        let usage = container.memory_in_use(now);
        let memory =
            json!({ "usage": usage, "stats": { "anon": usage, "file": 0, "inactive_file": 0 }, "limit": limit });
        let lists = "io_service_bytes io_serviced io_queue io_service_time io_wait_time io_merged io_time sectors";
        let block_io: Value = lists.split(' ').map(|list| (format!("{list}_recursive"), json!([]))).collect();
        let mut document = json!({
            "id": container.id.text(),
            "name": format!("/{}", container.name),
            "os_type": "linux",
            "read": read,
            "cpu_stats": current,
            "memory_stats": if runs { memory } else { json!({}) },
            "pids_stats": if runs { json!({ "current": 1 }) } else { json!({}) },
            "blkio_stats": block_io,
            "num_procs": 0,
            "storage_stats": {},
            "preread": preread,
            "precpu_stats": previous,
        });
        let counters = "rx_bytes rx_packets rx_errors rx_dropped tx_bytes tx_packets tx_errors tx_dropped";
        let counters: Value = counters.split(' ').map(|counter| (counter, 0)).collect();
        let interfaces = if runs { self.engine.interfaces(container) } else { Vec::new() };
        if !interfaces.is_empty() {
            let networks: Value = interfaces.iter().map(|it| (format!("eth{}", it.number), counters.clone())).collect();
            insert_before(&mut document, "pids_stats", json!({ "networks": networks }));
        }
        document
    }

    /// Changes a container's CPU limit. Zero leaves it as it is.
    pub(in crate::swarm) fn update_cpus(&mut self, name: &str, nano_cpus: i64) -> Result<(), ApiError> {
        resources::verify_cpus(nano_cpus, &Default::default(), self.description.nano_cpus / CORE)
            .map_err(|reason| ApiError::new(400, reason))?;
        let container = self.find_container(name)?;
        let (id, options) = (container.id, container.own().map(|standalone| &standalone.order.host));
        let mut settings =
            options.into_iter().flat_map(|host| [("Period", host.cpu_period), ("Quota", host.cpu_quota)]);
        if let Some((setting, _)) = settings.find(|(_, value)| nano_cpus > 0 && *value > 0) {
            let reason =
                format!("Conflicting options: Nano CPUs cannot be updated as CPU {setting} has already been set");
            return Err(ApiError::new(409, format!("Cannot update container {}: {reason}", id.text())));
        }
        self.run_engine(|engine, cx, out| engine.limit_cpus(id, nano_cpus, cx, out));
        Ok(())
    }
}
