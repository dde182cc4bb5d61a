// What lies between the hosts: the network, partitions, Raft messages, faulty links and the routes of requests.

import { t } from "../messages";
import { fitting, Glyph, type GlyphName, textWidth } from "./glyphs";
import { centre, clamp, type Layout, type Point } from "./layout";
import { arc, bow, middle, polyline, port, type Route, upTo, wallAfter } from "./paths";
import { target } from "./target";
import type { Cluster, RaftLink } from "./types";

interface Props {
  cluster: Cluster;
  layout: Layout;
}

/** The sides of a partition, and the walls between them. */
export function Sides({ cluster, layout }: Props) {
  const total = cluster.quorum?.total ?? 0;
  return cluster.sides.map(({ name, managers, majority }, index) => {
    const side = layout.sides[index];
    if (!side) return null;
    const verdict = t(majority ? "side_majority" : "side_minority");
    const count = t("side_managers", { managers, total });
    const titles = managers
      ? [`${verdict}: ${count}`, `${verdict}: ${managers}/${total}`, verdict, `${managers}/${total}`]
      : total
        ? [t("side_no_manager"), `0/${total}`]
        : [t("side_name", { name }), name];
    const x = wallAfter(layout, index);
    const teeth = Math.round(side.height / 14);
    const amplitude = (x - side.x - side.width) * 0.36;
    const wall = Array.from({ length: teeth + 1 }, (_, tooth) => ({
      x: x + (tooth % 2 ? amplitude : -amplitude),
      y: side.y + (side.height * tooth) / teeth,
    }));
    return (
      <g key={name} class={majority ? "side side-majority" : "side"}>
        <rect x={side.x} y={side.y} width={side.width} height={side.height} rx={12} />
        <Glyph name={majority ? "check" : "cross"} x={side.x + 14} y={side.y + 14} size={13} />
        <text x={side.x + 24} y={side.y + 18} font-size={12}>
          {fitting(titles, side.width - 26, 12)}
        </text>
        {x > 0 && <path class="wall" d={polyline(wall)} />}
      </g>
    );
  });
}

/** The bands and trunks, and each host's wire to them. */
export function Bands({ cluster, layout, routes }: Props & { routes: Route[] }) {
  const ports = cluster.services.flatMap((service) => service.ports).map((port) => `:${port}`);
  const name = t(cluster.quorum || ports.length ? "diagram_mesh" : "diagram_network");
  const cards = [...layout.cards.values()];
  const wires = cards.map((card) => polyline([port(card), { x: centre(card).x, y: card.band }]));
  return (
    <g class="bands" {...target("network", t(cluster.sides.length ? "diagram_partitioned" : "diagram_network"))}>
      <path class="wires" d={wires.join("")} />
      {layout.sides.map((side, index) => {
        const [first = 0, last = first] = [side.bands[0], side.bands.at(-1)];
        const isMirrored = side.trunk < side.client;
        const end = side.trunk + (isMirrored ? -1 : 1) * layout.band * 0.3;
        const start = side.client + ((isMirrored ? 1 : -1) * layout.band) / 2;
        const near = cards.filter((card) => card.host.side === index && card.band === first);
        // The label goes into the widest stretch of the band that no wire and no route crosses.
        const stops = [start, end, ...near.map((card) => centre(card).x)].sort((a, b) => a - b);
        const used = routes.flatMap(({ outer, inner }) => [outer, inner]).map((points) => points.map(({ x }) => x));
        const stretches = stops.slice(1).map((right, index) => ({ left: (stops[index] ?? 0) + 14, right: right - 14 }));
        const [free] = stretches
          .filter(({ left, right }) => !used.some((xs) => Math.min(...xs) < right && Math.max(...xs) > left))
          .sort((a, b) => Math.round(b.right - b.left) - Math.round(a.right - a.left) || b.left - a.left);
        return (
          <g key={side.x}>
            {side.bands.map((y) => (
              <rect
                key={y}
                class={y === first && !index ? "band anchor" : "band"}
                x={Math.min(start, end)}
                y={y - layout.band / 2}
                width={Math.abs(end - start)}
                height={layout.band}
                rx={layout.band / 2}
              />
            ))}
            {last > first && (
              <rect
                class="band"
                x={side.trunk - layout.band * 0.3}
                y={first}
                width={layout.band * 0.6}
                height={last - first}
              />
            )}
            {free && (
              <text x={(free.left + free.right) / 2} y={first + 3.8} font-size={11} text-anchor="middle">
                {fitting([[name, ...ports].join(" "), name], free.right - free.left, 11)}
              </text>
            )}
          </g>
        );
      })}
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
export function raftArcs(cluster: Cluster, layout: Layout) {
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
  const width = text ? textWidth(text, 10.5) + 26 : 17;
  const x = clamp(at.x - width / 2, 2, (within ?? Number.POSITIVE_INFINITY) - width - 2);
  return (
    <g class="badge">
      <rect class="anchor" x={x} y={at.y - 8.5} width={width} height={17} rx={8.5} />
      <Glyph name={glyph} x={x + (text ? 10.5 : 8.5)} y={at.y} size={11.5} />
      {text && (
        <text x={x + 19} y={at.y + 3.7} font-size={10.5}>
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
    .map(({ link: { from, to, message }, points, reached, span, wall, badge }) => {
      const glyph = MESSAGE_GLYPHS[message];
      const label = `${t("link_between", { from, to })}: ${t(`raft_${message}`)}`;
      const hasRoom = span > 170 && arcs.length <= 3;
      const text = hasRoom && message !== "lost" ? t(`raft_${message}`) : undefined;
      return (
        <g key={[from, to].sort().join(" ")} class={`link link-${message}`} {...target({ link: [from, to] }, label)}>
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
    const shown = cluster.faultyLinks.length > 1 ? undefined : fitting([text, label], layout.width * 0.45, 10.5);
    return (
      <g key={`${from} ${to}`} class={`link link-${fault}`} {...target({ link: [from, to] }, text)}>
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
  const entries = new Set(outside.map(({ flow }) => layout.cards.get(flow.entry ?? flow.to?.host ?? "")?.host.side));
  return (
    <g class="routes">
      <path class="route route-failed" d={lines(failed, "outer") + lines(failed, "inner")} />
      <path class="route route-outer" d={lines(served, "outer")} />
      <path class="route route-inner" d={lines(served, "inner")} />
      {layout.sides.map((side, index) => {
        if (!entries.has(index)) return null;
        const near = [...layout.cards.values()].filter((card) => card.host.side === index && card.row < 2);
        const room = Math.min(...near.map((card) => Math.abs(centre(card).x - side.client))) - 32;
        const text = fitting([t("diagram_client")], room, 11);
        const width = layout.band + (text ? textWidth(text, 11) + 8 : 0);
        const x = side.client < side.trunk ? side.client - layout.band / 2 : side.client + layout.band / 2 - width;
        const y = side.bands[0] ?? 0;
        return (
          <g key={side.x} class="client" {...target("requests", t("diagram_client"))}>
            <rect x={x} y={y - layout.band / 2} width={width} height={layout.band} rx={layout.band / 2} />
            <Glyph name="client" x={x + layout.band / 2} y={y} size={layout.band * 0.62} />
            <text x={x + layout.band - 1} y={y + 3.8} font-size={11}>
              {text}
            </text>
          </g>
        );
      })}
      {[...failures].map(([key, { at, flow }]) => (
        <g
          key={key}
          class="request-failure"
          {...target("requests", t("requests_fail_here", { outcome: flow.outcome }))}
        >
          <title>{t("requests_fail_here", { outcome: flow.outcome })}</title>
          <Badge at={at} glyph="cross" within={layout.width} />
        </g>
      ))}
    </g>
  );
}
