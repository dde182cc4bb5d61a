// The overlay networks with their members and virtual IPs, and the path of the last request.

import type { Diagram, Overlay, OverlayMember, Overlays, RequestPath, RequestStop } from "../generated";
import { t } from "../messages";
import { clock } from "../timeline/clock";
import { colourOf } from "./colours";
import { Sign } from "./glyphs";
import "./overlays.css";

/** The containers that are drawn of one service. */
const MAX_CONTAINERS = 6;

interface Context {
  cluster: Diagram;
  request: RequestPath | null;
}

export function OverlaysView({ overlays, cluster }: { overlays: Overlays; cluster: Diagram }) {
  const { networks, detached, request } = overlays;
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it
    <section class="overlays" aria-label={t("overlays")} tabIndex={0}>
      {request && <Path request={request} />}
      {networks.map((network, index) => (
        <Network key={index} network={network} cluster={cluster} request={request} />
      ))}
      {detached.length > 0 && (
        <p class="overlay-detached">
          {t("overlay_detached")}
          {detached.map(({ service, ports }) => (
            <span key={service} class={`overlay-service ${colourClass(service, cluster)}`}>
              <b>{service}</b> {ports.length > 0 && t("overlay_host_ports", { ports: portList(ports) })}
            </span>
          ))}
        </p>
      )}
    </section>
  );
}

const portList = (ports: number[]) => ports.map((port) => `:${port}`).join(" ");

function colourClass(name: string, cluster: Diagram) {
  const service = cluster.services.find((service) => service.name === name);
  return service ? `service-${colourOf(service, cluster)}` : "";
}

function Network({ network, ...context }: { network: Overlay } & Context) {
  const { name, subnets, ingress, members } = network;
  return (
    <div class="overlay">
      <p class="overlay-name">
        <b>{name}</b> {t(ingress ? "overlay_ingress" : "overlay_network")} {subnets.join(", ")}
      </p>
      {members.map((member) => (
        <Member key={member.service} member={member} network={network} {...context} />
      ))}
      {!members.length && <p>{t("overlay_empty")}</p>}
    </div>
  );
}

function Member({ member, network, cluster, request }: { member: OverlayMember; network: Overlay } & Context) {
  const { service, discovery, ports, containers } = member;
  const vip = discovery && discovery !== "dnsrr" ? discovery.vip : undefined;
  const [, target, ...rest] = request?.stops ?? [];
  const address = target?.name.split(":")[0];
  const backend = rest.find(({ kind }) => kind === "backend");
  const isMesh = network.ingress && rest.some(({ kind }) => kind === "mesh");
  const hasBackend = containers.some(({ id }) => id === backend?.task);
  // A task on several networks is marked only on the one that carried the request.
  const isBalanced = hasBackend && (isMesh || (target?.kind === "virtualIp" && address === vip));
  const mark = request?.succeeded ? "on-path" : "on-path on-path-failed";
  const isReached = (container: (typeof containers)[number]) =>
    container.id === backend?.task && (isBalanced || container.address === address);
  const shown = containers.filter((container, index) => index < MAX_CONTAINERS || isReached(container));
  return (
    <div class={`overlay-member ${colourClass(service, cluster)}`}>
      {service && (
        <span class={`overlay-box overlay-service ${isBalanced ? mark : ""}`}>
          <b>
            {service} {portList(ports)}
          </b>
          {discovery && (vip ? t("overlay_vip", { vip }) : t("overlay_dnsrr"))}
        </span>
      )}
      {vip && <Sign name="arrow" />}
      <span class="overlay-containers">
        {shown.map((container) => (
          <span
            key={container.id}
            class={`overlay-box overlay-container ${isReached(container) ? mark : ""}`}
            title={t("overlay_on", { host: container.host })}
          >
            <b>{container.name}</b>
            {container.address}
          </span>
        ))}
        {containers.length > shown.length && `+${containers.length - shown.length}`}
        {!containers.length && t("overlay_no_tasks")}
      </span>
    </div>
  );
}

function Path({ request: { at, stops, succeeded, outcome, reason } }: { request: RequestPath }) {
  return (
    <div class={succeeded ? "request-path" : "request-path request-path-failed"}>
      <p>
        {t("request_at", { time: clock(at) })}{" "}
        <b class="request-outcome">
          <Sign name={succeeded ? "check" : "cross"} /> {outcome}
        </b>
      </p>
      <ol>
        {stops.map((stop, index) => (
          <li key={index}>
            {index > 0 && <Sign name={succeeded || index < stops.length - 1 ? "arrow" : "cross"} />}
            <Stop stop={stop} />
          </li>
        ))}
      </ol>
      {reason && <p class="request-reason">{reason}</p>}
    </div>
  );
}

function Stop({ stop: { kind, name, host } }: { stop: RequestStop }) {
  const isContainer = kind === "client" || kind === "backend";
  return (
    <span class="overlay-box">
      <b>{name}</b>
      {isContainer ? host && t("overlay_on", { host }) : t(`request_stop_${kind}`, { host: host ?? "" })}
    </span>
  );
}
