// What lies between the hosts: the network, partitions, Raft messages, faulty links and the routes of requests.

import type { Diagram, Group, RaftLink, ServiceSummary } from "../generated";
import { t } from "../messages";
import { fitting, Glyph, type GlyphName, textWidth } from "./glyphs";
import { type Area, centre, clamp, type Layout, type Point } from "./layout";
import { arc, bow, middle, polyline, port, type Route, upTo, wallAfter } from "./paths";
import { target } from "./target";

/** The thickness of a network that is not a routing mesh. */
const CABLE = 3;

interface Props {
  cluster: Diagram;
  layout: Layout;
}

/** What a side of a partition says about its managers, from the longest wording to the shortest. */
function verdicts({ side, swarm, managers, majority }: Group, cluster: Diagram) {
  const total = cluster.swarms[swarm ?? -1]?.quorum?.total;
  const name = cluster.sides[side]?.name ?? "";
  if (!total) return [t("side_name", { name }), name];
  if (!managers) return [`${name} · ${t("side_no_manager")}`, `${name} 0/${total}`, name];
  const verdict = t(majority ? "side_majority" : "side_minority");
  const count = t("side_managers", { managers, total });
  const share = `${managers}/${total}`;
  const named = [`${verdict}: ${count}`, `${verdict}: ${share}`, verdict].map((title) => `${name} · ${title}`);
  return [...named, `${name} ${share}`, share];
}

/** The outline and the title of each swarm and of each side of a partition. */
export function Outlines({ cluster, layout }: Props) {
  if (layout.areas.length < 2) return null;
  const isPartitioned = cluster.sides.length > 1;
  return layout.areas.map(({ group, x, y, width, height }) => {
    const swarm = cluster.swarms[group.swarm ?? -1];
    const name = swarm?.title ?? t("host_standalone");
    const isOutside = !swarm && (cluster.swarms.length > 0 || !isPartitioned);
    const isSide = isPartitioned && !isOutside;
    const titles = isSide ? verdicts(group, cluster) : [name];
    const named = isSide && cluster.swarms.length > 1 ? titles.map((title) => `${name} · ${title}`) : [];
    const kind = isOutside ? "outside" : !isSide ? "swarm" : group.majority ? "side side-majority" : "side";
    const indent = isSide ? 24 : 12;
    return (
      <g key={`${group.side} ${group.swarm}`} class={`outline ${kind}`}>
        {!isOutside && <rect x={x} y={y} width={width} height={height} rx={12} />}
        {isSide && <Glyph name={group.majority ? "check" : "cross"} x={x + 14} y={y + 14} size={13} />}
        <text x={x + indent} y={y + 16} font-size={12}>
          {fitting([...named, ...titles], width - indent - 2, 12)}
        </text>
      </g>
    );
  });
}

/** The walls between the sides of a partition. */
export function Walls({ cluster, layout }: Props) {
  const { y = 0, height = 0 } = layout.areas[0] ?? {};
  const teeth = Math.round(height / 14);
  return cluster.sides.slice(0, -1).map(({ name }, side) => {
    const x = wallAfter(layout, side);
    const amplitude = Math.min(...layout.areas.map((area) => Math.abs(x - area.x))) * 0.36;
    const wall = Array.from({ length: teeth + 1 }, (_, tooth) => ({
      x: x + (tooth % 2 ? amplitude : -amplitude),
      y: y + (height * tooth) / teeth,
    }));
    return <path key={name} class="wall" d={polyline(wall)} />;
  });
}

/** Without a leader, the ports of a service are unknown. */
const mayUseMesh = ({ ports, replicas }: ServiceSummary) => ports.length > 0 || replicas === null;

/** Each swarm's routing mesh, and the plain network of the hosts outside. */
export function Bands({ cluster, layout, routes }: Props & { routes: Route[] }) {
  const names = [cluster.services.some(mayUseMesh) ? "diagram_mesh" : "diagram_network"];
  if (cluster.sides.length) names.push("diagram_partitioned");
  return (
    <g class="bands" {...target("network")}>
      <title>{names.map((name) => t(name)).join(", ")}</title>
      {layout.areas.map((area, index) => (
        <Band key={area.x} cluster={cluster} layout={layout} routes={routes} area={area} index={index} />
      ))}
    </g>
  );
}

/** The bands and the trunk of one group, and each host's wire to them. */
function Band({ cluster, layout, routes, area, index }: Props & { routes: Route[]; area: Area; index: number }) {
  const { swarm } = area.group;
  const isMesh = swarm !== null;
  const services = cluster.services.filter((service) => service.swarm === swarm);
  const name = t(isMesh && services.some(mayUseMesh) ? "diagram_mesh" : "diagram_network");
  const ports = services.flatMap((service) => service.ports);
  const cards = [...layout.cards.values()].filter((card) => card.host.group === index);
  const wires = cards.map((card) => polyline([port(card), { x: centre(card).x, y: card.band }]));
  const [first = 0, last = first] = [area.bands[0], area.bands.at(-1)];
  const isMirrored = area.trunk < area.client;
  const end = area.trunk + (isMirrored ? -1 : 1) * layout.band * 0.3;
  const start = area.client + ((isMirrored ? 1 : -1) * layout.band) / 2;
  // The label goes into the widest stretch of the band that no wire, route or faulty link crosses.
  const near = cards.filter((card) => card.band === first);
  const stops = [start, end, ...near.map((card) => centre(card).x)].sort((a, b) => a - b);
  const links = cluster.faultyLinks.map(({ from, to }) =>
    cards.filter(({ host }) => host.name === from || host.name === to).map(centre),
  );
  const used = [...routes.flatMap(({ outer, inner }) => [outer, inner]), ...links].map((points) =>
    points.map(({ x }) => x),
  );
  const stretches = stops.slice(1).map((right, index) => ({ left: (stops[index] ?? 0) + 14, right: right - 14 }));
  const [free] = stretches
    .filter(({ left, right }) => !used.some((xs) => Math.min(...xs) < right && Math.max(...xs) > left))
    .sort((a, b) => Math.round(b.right - b.left) - Math.round(a.right - a.left) || b.left - a.left);
  const [thickness, trunk] = isMesh ? [layout.band, layout.band * 0.6] : [CABLE, CABLE];
  const published = ports.map((port) => `:${port}`);
  const labels = [[name, ...published].join(" "), name, published.join(" ")];
  return (
    <g class={isMesh ? "mesh" : "cable"}>
      <path class="wires" d={wires.join("")} />
      {area.bands.map((y) => (
        <rect
          key={y}
          class={y === first && !index ? "band anchor" : "band"}
          x={Math.min(start, end)}
          y={y - thickness / 2}
          width={Math.abs(end - start)}
          height={thickness}
          rx={thickness / 2}
        />
      ))}
      {last > first && <rect class="band" x={area.trunk - trunk / 2} y={first} width={trunk} height={last - first} />}
      {free && (
        <text x={(free.left + free.right) / 2} y={first + (isMesh ? 3.8 : -6)} font-size={11} text-anchor="middle">
          {fitting(labels, free.right - free.left, 11)}
        </text>
      )}
    </g>
  );
}

const MESSAGE_GLYPHS: Record<RaftLink["message"], GlyphName | null> = {
  idle: null,
  heartbeat: "heart",
  voteRequested: "question",
  voteGranted: "check",
  voteDenied: "block",
  lost: "cross",
};

/** The arcs of the Raft links, longest first. Of a sender's links across a wall, only the shortest is drawn. */
export function raftArcs(cluster: Diagram, layout: Layout) {
  const arcs = cluster.raftLinks.flatMap((link) => {
    const [from, to] = [layout.cards.get(link.from), layout.cards.get(link.to)];
    if (from?.host.role !== "manager" || to?.host.role !== "manager") return [];
    const points = arc(layout, from, to);
    const [a, b] = [from.host.side, to.host.side];
    const wall = a === b ? undefined : wallAfter(layout, a < b ? a : a - 1);
    // The badge stands nearer to the receiver, where the arcs of one sender have parted.
    const span = Math.abs(from.x - to.x);
    const beforeBadge = points.slice(0, Math.ceil(points.length * (span > from.width * 1.5 ? 0.66 : 0.56)));
    const toBadge = wall === undefined ? beforeBadge : upTo(points, wall);
    return [{ link, points, span, wall, badge: toBadge.at(-1), reached: link.message === "lost" ? toBadge : points }];
  });
  const isCovered = ({ link, wall, span }: (typeof arcs)[number]) =>
    wall !== undefined &&
    arcs.some((other) => other.link.from === link.from && other.wall === wall && other.span < span);
  return arcs.filter((arc) => !isCovered(arc)).sort((a, b) => b.span - a.span);
}

type RaftArc = ReturnType<typeof raftArcs>[number];

/** A symbol, with text if there is any, on a rounded plate. */
function Badge({ at, glyph, text, within }: { at: Point; glyph: GlyphName; text?: string; within?: number }) {
  const width = text ? textWidth(text, 11) + 26 : 17;
  const x = clamp(at.x - width / 2, 2, (within ?? Number.POSITIVE_INFINITY) - width - 2);
  return (
    <g class="badge">
      <rect class="anchor" x={x} y={at.y - 8.5} width={width} height={17} rx={8.5} />
      <Glyph name={glyph} x={x + (text ? 10.5 : 8.5)} y={at.y} size={11.5} />
      {text && (
        <text x={x + 19} y={at.y + 3.7} font-size={11}>
          {text}
        </text>
      )}
    </g>
  );
}

export function RaftLinks({ arcs }: { arcs: RaftArc[] }) {
  const order = (arc: RaftArc) => Number(arc.link.message !== "idle");
  return arcs
    .toSorted((a, b) => order(a) - order(b))
    .map(({ link: { from, to, message, refusal }, points, reached, span, wall, badge }) => {
      const glyph = MESSAGE_GLYPHS[message];
      const name = refusal ? t("raft_voteRefused", { refusal }) : t(`raft_${message}`);
      const label = `${t("link_between", { from, to })}: ${name}`;
      const hasRoom = span > 170 && arcs.length <= 3;
      const text = hasRoom && message !== "lost" ? (refusal ?? name) : undefined;
      return (
        <g key={[from, to].sort().join(" ")} class={`link link-${message}`} {...target({ link: [from, to] })}>
          <title>{label}</title>
          <path class="link-reach" d={polyline(reached)} />
          {message === "lost" && wall === undefined && <path class="link-rest" d={polyline(points)} />}
          <path class="link-line" d={polyline(reached)} />
          {glyph && badge && <Badge at={badge} glyph={glyph} text={text} />}
        </g>
      );
    });
}

export function FaultyLinks({ cluster, layout }: Props) {
  return cluster.faultyLinks.map(({ from, to, fault, label }) => {
    const [a, b] = [layout.cards.get(from), layout.cards.get(to)];
    if (!a || !b) return null;
    const points = bow(a, b);
    const text = `${from} ${fault === "oneWay" ? "→" : "↔"} ${to}: ${label}`;
    const shown = cluster.faultyLinks.length > 1 ? undefined : fitting([text, label], layout.width * 0.45, 11);
    return (
      <g key={`${from} ${to}`} class={`link link-${fault}`} {...target({ link: [from, to] })}>
        <title>{text}</title>
        <path class="link-reach" d={polyline(points)} />
        <path class="link-line" d={polyline(points)} />
        <Badge at={middle(points)} glyph={fault === "degraded" ? "slow" : "cross"} text={shown} within={layout.width} />
      </g>
    );
  });
}

/** The ways of the latest requests, their clients, and the places where they fail. */
export function Routes({ routes, layout }: { routes: Route[]; layout: Layout }) {
  // Sorted, so that the browser need not repaint when the same routes arrive in another order.
  const lines = (list: Route[], part: "outer" | "inner") =>
    [...new Set(list.map((route) => polyline(route[part])))].sort().join("");
  const served = routes.filter((route) => route.flow.end === "served");
  const failed = routes.filter((route) => route.flow.end !== "served");
  const failures = new Map(
    failed.flatMap(({ points, flow }) => points.slice(-1).map((at) => [polyline([at]), { at, flow }] as const)),
  );
  const outside = routes.filter((route) => !route.flow.from);
  const entries = new Set(outside.map(({ flow }) => layout.cards.get(flow.entry ?? flow.to?.host ?? "")?.host.group));
  return (
    <g class="routes">
      <path class="route route-failed" d={lines(failed, "outer") + lines(failed, "inner")} />
      <path class="route route-outer" d={lines(served, "outer")} />
      <path class="route route-inner" d={lines(served, "inner")} />
      {layout.areas.map((area, index) => {
        if (!entries.has(index)) return null;
        const near = [...layout.cards.values()].filter((card) => card.host.group === index && card.row < 2);
        const room = Math.min(...near.map((card) => Math.abs(centre(card).x - area.client))) - 32;
        const text = fitting([t("diagram_client")], room, 11);
        const width = layout.band + (text ? textWidth(text, 11) + 8 : 0);
        const x = area.client < area.trunk ? area.client - layout.band / 2 : area.client + layout.band / 2 - width;
        const y = area.bands[0] ?? 0;
        return (
          <g key={area.x} class="client" {...target("requests")}>
            <title>{t("diagram_client")}</title>
            <rect x={x} y={y - layout.band / 2} width={width} height={layout.band} rx={layout.band / 2} />
            <Glyph name="client" x={x + layout.band / 2} y={y} size={layout.band * 0.62} />
            <text x={x + layout.band - 1} y={y + 3.8} font-size={11}>
              {text}
            </text>
          </g>
        );
      })}
      {[...failures].map(([key, { at, flow }]) => (
        <g key={key} class="request-failure" {...target("requests")}>
          <title>{t("requests_fail_here", { outcome: flow.outcome })}</title>
          <Badge at={at} glyph="cross" within={layout.width} />
        </g>
      ))}
    </g>
  );
}
