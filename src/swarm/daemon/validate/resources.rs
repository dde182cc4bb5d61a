//! Checks a container's memory, CPU and block I/O settings (moby's `verifyPlatformContainerResources`).

use super::{Check, reject_if};
use crate::swarm::api::{HostOptions, Resources};
use crate::swarm::object::NodeDescription;

const MIN_MEMORY: i64 = 6 << 20;

pub(super) fn verify(limits: Option<&Resources>, host: &HostOptions, node: &NodeDescription) -> Check {
    verify_memory(limits.map_or(0, |limits| limits.memory_bytes), host)?;
    verify_cpus(limits.map_or(0, |limits| limits.nano_cpus), host, node.nano_cpus / 1_000_000_000)?;
    reject_if(host.blkio_weight != 0 && !(10..=1000).contains(&host.blkio_weight), || {
        "Range of blkio weight is from 10 to 1000".into()
    })
}

fn verify_memory(limit: i64, host: &HostOptions) -> Check {
    let (swap, reservation) = (host.memory_swap, host.memory_reservation);
    reject_if(limit != 0 && limit < MIN_MEMORY, || "Minimum memory limit allowed is 6MB".into())?;
    reject_if(swap > 0 && swap < limit, || {
        "Minimum memoryswap limit should be larger than memory limit, see usage".into()
    })?;
    reject_if(swap > 0 && limit == 0, || {
        "You should always set the Memory limit when using Memoryswap limit, see usage".into()
    })?;
    // -1 selects the host's setting.
    if let Some(swappiness) = host.memory_swappiness.filter(|value| !(-1..=100).contains(value)) {
        return Err(format!("Invalid value: {swappiness}, valid memory swappiness range is 0-100"));
    }
    reject_if((1..MIN_MEMORY).contains(&reservation), || "Minimum memory reservation allowed is 6MB".into())?;
    reject_if(limit > 0 && reservation > limit, || {
        "Minimum memory limit can not be less than memory reservation limit, see usage".into()
    })
}

pub(in crate::swarm::daemon) fn verify_cpus(nano_cpus: i64, host: &HostOptions, cpus: i64) -> Check {
    for (name, value) in [("Period", host.cpu_period), ("Quota", host.cpu_quota)] {
        reject_if(nano_cpus > 0 && value > 0, || {
            format!("Conflicting options: Nano CPUs and CPU {name} cannot both be set")
        })?;
    }
    reject_if(nano_cpus < 0 || nano_cpus > cpus * 1_000_000_000, || {
        format!("range of CPUs is from 0.01 to {cpus}.00, as there are only {cpus} CPUs available")
    })?;
    reject_if(host.cpu_period != 0 && !(1000..=1_000_000).contains(&host.cpu_period), || {
        "CPU cfs period can not be less than 1ms (i.e. 1000) or larger than 1s (i.e. 1000000)".into()
    })?;
    reject_if((1..1000).contains(&host.cpu_quota), || "CPU cfs quota can not be less than 1ms (i.e. 1000)".into())?;
    verify_cpuset(&host.cpuset_cpus, ("cpus", "CPUs"), cpus)?;
    verify_cpuset(&host.cpuset_mems, ("mems", "memory nodes"), 1)
}

/// Checks a list such as `0-2,4` against the number of units that the host has.
fn verify_cpuset(list: &str, (option, units): (&str, &str), count: i64) -> Check {
    if list.is_empty() {
        return Ok(());
    }
    let last_of = |range: &str| {
        let (first, last) = range.split_once('-').unwrap_or((range, range));
        let (first, last) = (first.parse::<u32>().ok()?, last.parse::<u32>().ok()?);
        (first <= last).then_some(i64::from(last))
    };
    let ends: Option<Vec<i64>> = list.split(',').map(last_of).collect();
    let ends = ends.ok_or_else(|| format!("Invalid value {list} for cpuset {option}: invalid format: {list}"))?;
    reject_if(ends.iter().any(|last| *last >= count), || {
        let available = if count > 1 { format!("0-{}", count - 1) } else { "0".into() };
        format!("Requested {units} are not available - requested {list}, available: {available}")
    })
}
