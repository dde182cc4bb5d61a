// The lines above and below the diagram: the quorum, the services, the requests and the legend.

import { language, t } from "../messages";
import { Sign } from "./glyphs";
import { STATUS_GLYPHS } from "./HostCard";
import type { Cluster, Picture, Service, Subject } from "./types";

/** A longer row of services would take the room of the diagram. */
const MAX_SERVICES = 12;

const opens = (subject: Subject) =>
  ({ type: "button", "aria-haspopup": "dialog", "data-subject": JSON.stringify(subject) }) as const;

export function Status({ picture: { cluster, election } }: { picture: Picture }) {
  const { quorum } = cluster;
  if (!quorum) return <p class="diagram-status">{t("diagram_no_swarm")}</p>;
  const { reachable, total, needed, text } = quorum;
  const tone = reachable < needed ? "lost" : reachable < total ? "degraded" : "full";
  return (
    <div class={`diagram-status quorum-${tone}`}>
      <button class="quorum" {...opens("quorum")}>
        <span class="pips" aria-hidden="true">
          {Array.from({ length: Math.min(total, 9) }, (_, index) => (
            <i key={index} class={index < reachable ? "pip" : "pip pip-missing"} />
          ))}
        </span>
        <span aria-live="polite">{text}</span>
      </button>
      {cluster.sides.length > 0 && (
        <button class="quorum partitioned" {...opens("network")}>
          <Sign name="bolt" />
          {t("diagram_partitioned")}
        </button>
      )}
      <p title={election ?? ""}>{election}</p>
    </div>
  );
}

export function Legend({ cluster }: { cluster: Cluster }) {
  const { services, traffic } = cluster;
  const statuses = new Set(cluster.hosts.flatMap((host) => host.tasks.map((task) => task.status)));
  const number = (count: number) => count.toLocaleString(language());
  return (
    <div class="diagram-legend">
      {services.slice(0, MAX_SERVICES).map((service) => (
        <ServiceTag key={service.name} service={service} />
      ))}
      {services.length > MAX_SERVICES && <span>+{services.length - MAX_SERVICES}</span>}
      {traffic && (
        <button class="tag" {...opens("requests")}>
          <b>{t("requests")}</b>
          <span class="tag-good">
            <Sign name="check" />
            {t("requests_served", { count: number(traffic.served) })}
          </span>
          {traffic.failed > 0 && (
            <span class="tag-bad">
              <Sign name="cross" />
              {t("requests_failed", { count: number(traffic.failed) })}
            </span>
          )}
          {traffic.waiting > 0 && <span class="tag-warn">{t("requests_waiting", { count: traffic.waiting })}</span>}
        </button>
      )}
      <span class="keys">
        {(["reportedOnly", "actualOnly", "unhealthy"] as const)
          .filter((status) => statuses.has(status))
          .map((status) => (
            <span key={status} class={`key key-${status}`}>
              <Sign name={STATUS_GLYPHS[status] ?? "alert"} />
              {t(`task_${status}`)}
            </span>
          ))}
      </span>
    </div>
  );
}

function ServiceTag({ service }: { service: Service }) {
  const { name, colour, replicas, actual, pending, update } = service;
  const [running, desired] = replicas ?? [0, 0];
  return (
    <button class={`tag service-${colour}`} {...opens({ service: name })}>
      <i class="swatch" />
      <b>{name}</b>
      {replicas && <span class={running < desired ? "tag-warn" : ""}>{`${running}/${desired}`}</span>}
      {(!replicas || actual !== running) && (
        <span class={replicas ? "tag-warn" : ""}>
          {replicas && <Sign name="differs" />}
          {t("service_actual", { count: actual })}
        </span>
      )}
      {pending > 0 && <span class="tag-warn">{t("service_pending", { count: pending })}</span>}
      {update && (
        <span class={update.state.endsWith("paused") ? "tag-bad" : ""}>
          {t(`update_${update.state}`, { tag: update.tag })}
          <span class="rollout" aria-hidden="true">
            <i style={{ width: `${Math.min((100 * update.done) / Math.max(desired, 1), 100)}%` }} />
          </span>
          {t("update_progress", { done: update.done, total: desired })}
        </span>
      )}
    </button>
  );
}
