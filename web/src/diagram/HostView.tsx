// One host: its role and state, its tasks, and what the leader reports about it.

import type { Diagram, HostCard } from "../generated";
import { t } from "../messages";
import { colourOf } from "./colours";
import { fitting, Glyph, SMALL_TEXT, shortened, textWidth } from "./glyphs";
import { type Box, type Card, centre, isRoomy } from "./layout";
import { Reserved } from "./Reserved";
import { TaskView } from "./TaskView";
import { target } from "./target";

const FAULT_GLYPHS = { off: "power", daemonDown: "cross", starting: "wait", paused: "pause", locked: "lock" } as const;
const NOTE_GLYPHS = {
  differs: "differs",
  fault: "block",
  status: null,
  down: null,
  leftBehind: "volume",
  replacement: "volume",
  inUse: "volume",
  remote: "volume",
  unused: "volume",
} as const;

interface Note {
  kind: keyof typeof NOTE_GLYPHS;
  /** From the longest wording to the shortest. */
  variants: string[];
}

/** The state of a host, from the longest description to the shortest. */
function describe({ fault, raft, role }: HostCard, needed: number): string[] {
  if (fault) return [t(`host_${fault}`), t(`host_${fault}_short`)];
  if (role === "standalone") return [t("host_standalone"), t("host_standalone_short")];
  if (!raft || role === "removed") return [t(`host_${role}`)];
  const name = t(`raft_${raft.role}`);
  const term = `${name} · ${t("raft_term", { term: raft.term })}`;
  if (raft.role !== "candidate") return [term, name];
  const votes = t("raft_votes", { votes: raft.votes, needed });
  return [`${term} · ${votes}`, `${name} · ${votes}`, `${name} ${raft.votes}/${needed}`, name];
}

/** A card's notes and its volumes. If they share a row, a volume that is left behind comes first. */
function rowsOf(card: Card, state: string[]): [notes: Note[], volumes: Note[]] {
  const { host } = card;
  const fault: Note[] = host.fault && !isRoomy(card) ? [{ kind: "down", variants: state }] : [];
  const notes = [...fault, ...host.notes.map(({ kind, text, short }) => ({ kind, variants: [text, short] }))];
  const volumes = host.volumes.map(({ name, state, text, short }) => ({
    kind: state,
    variants: [t("host_volume", { text }), text, state === "leftBehind" ? short : name],
  }));
  if (card.volumes) return [notes, volumes];
  const urgent = volumes.filter(({ kind }) => kind === "leftBehind");
  // The CPU meter needs the room more than a volume that is where it should be.
  return [[...urgent, ...notes, ...(host.meter ? [] : volumes.slice(urgent.length))], []];
}

export function HostView({ card, cluster }: { card: Card; cluster: Diagram }) {
  const { host, x, y, width, height } = card;
  const swarm = cluster.groups[host.group]?.swarm ?? null;
  const state = describe(host, cluster.swarms[swarm ?? -1]?.quorum?.needed ?? 0);
  const [notes, volumes] = rowsOf(card, state);
  const serviceOf = (name: string) => {
    const named = cluster.services.filter((service) => service.name === name);
    const service = named.find((service) => service.swarm === swarm) ?? named[0];
    return { service, colour: service && colourOf(service, cluster) };
  };
  const roomy = isRoomy(card);
  const isTile = height < 44;
  const [radius, iconX, iconY] = roomy ? [13, x + 22, y + 22] : [7.5, x + 12, y + (isTile ? height / 2 : 12.5)];
  // The frame also shows a fault or a role, so the name has the first claim to a small card.
  const fitsIcon = x + width - 4 - (iconX + radius + 4) >= Math.min(textWidth(host.name, 12), 28);
  const hasIcon = roomy || width >= 80 || ((host.role === "manager" || host.fault !== null) && fitsIcon);
  const nameX = hasIcon ? iconX + radius + (roomy ? 8 : 4) : x + 6;
  const room = x + width - nameX - 4;
  const name = shortened(host.name, room, roomy ? 14 : 12);
  const unlisted = host.taskCount - card.chips.filter(({ task }) => task.status !== "failed").length;
  const usedMemory = card.reserved?.usedMemory ?? null;
  const remarks = [
    ...host.notes.map((note) => note.text),
    ...(host.meter ? [`CPU ${host.meter.text}`] : []),
    ...(card.reserved ? [t("host_reserved", { cpu: card.reserved.cpu, memory: card.reserved.memory })] : []),
    ...(card.reserved?.generic.map(([kind, percent]) => `${kind} ${percent}%`) ?? []),
    ...(usedMemory === null ? [] : [t("host_used_memory", { memory: usedMemory })]),
    ...host.volumes.map(({ text }) => t("host_volume", { text })),
    ...(host.failedCount ? [t("host_failed_tasks", { count: host.failedCount })] : []),
  ];
  const label = [host.name, state[0], ...remarks, t("host_tasks", { count: host.taskCount })].join(", ");
  const kind = host.fault ?? (host.role === "manager" && host.raft ? host.raft.role : host.role);
  const isDoubted =
    host.differing > 0 ||
    host.notes.some((note) => note.kind !== "status") ||
    host.meter?.saturated ||
    host.volumes[0]?.state === "leftBehind" ||
    (host.failedCount > 0 && !card.chips.length);
  return (
    <g class={`host host-${kind}${host.fault ? " host-faulty" : ""}${isDoubted && !card.notes ? " host-doubted" : ""}`}>
      <g {...target({ host: host.name })}>
        <title>{label}</title>
        <rect class="host-frame" x={x} y={y} width={width} height={height} rx={roomy ? 10 : 6} />
        <rect class="anchor" x={x} y={y} width={width} height={Math.min(roomy ? 40 : 22, height)} />
        {hasIcon && <Emblem host={host} x={iconX} y={iconY} radius={radius} />}
        <text class="host-name" x={nameX} y={roomy ? y + 19 : iconY + 4} font-size={roomy ? 14 : 12}>
          {name}
        </text>
        {roomy ? (
          <text class="host-state" x={nameX} y={y + 34} font-size={11.5}>
            {fitting(state, room, 11.5)}
          </text>
        ) : (
          !unlisted &&
          !(host.fault && card.notes) &&
          (host.role !== "worker" || host.fault) && (
            <text class="host-state" x={x + width - 6} y={iconY + 4} font-size={SMALL_TEXT} text-anchor="end">
              {fitting(state, room - textWidth(name, 12) - 8, SMALL_TEXT)}
            </text>
          )
        )}
        {unlisted > 0 && room - textWidth(name, 12) > 14 && (
          <text class="host-state" x={x + width - 5} y={iconY + 4} font-size={SMALL_TEXT} text-anchor="end">
            {card.chips.length ? `+${unlisted}` : unlisted}
          </text>
        )}
        {host.fault === "off" && roomy && !card.chips.length && card.body.height >= 36 && (
          <Glyph name="power" {...centre(card.body)} size={Math.min(card.body.height - 8, 40)} />
        )}
        {card.reserved && <Reserved {...card.reserved} />}
        {card.volumes && <Notes notes={volumes} meter={null} box={card.volumes} />}
        {card.notes && <Notes notes={notes} meter={host.meter} box={card.notes} />}
      </g>
      {card.chips.map((chip) => (
        <TaskView
          key={chip.task.id}
          chip={chip}
          host={host.name}
          {...serviceOf(chip.task.service)}
          since={cluster.traffic?.since ?? 0}
        />
      ))}
    </g>
  );
}

/** A crown for the leader, the election timer for the other managers, or the symbol of a fault. */
function Emblem({ host, x, y, radius }: { host: HostCard; x: number; y: number; radius: number }) {
  const timer = host.fault || host.role !== "manager" ? null : host.raft?.timer;
  if (!timer) {
    const name = host.fault ? FAULT_GLYPHS[host.fault] : host.raft?.role === "leader" ? "crown" : "server";
    return (
      <g class="emblem">
        <circle cx={x} cy={y} r={radius} />
        <Glyph name={name} x={x} y={y} size={radius * 1.35} />
      </g>
    );
  }
  const [elapsed, timeout] = timer;
  const left = Math.max(timeout - elapsed, 0);
  const ring = { cx: x, cy: y, r: radius - 1.5, "stroke-width": radius > 10 ? 3 : 2.5 };
  return (
    // A heartbeat resets the timer every tick.
    <g class={elapsed > 1 ? "timer timer-late" : "timer"}>
      <title>{t("raft_timer", { seconds: left })}</title>
      <circle {...ring} />
      <circle
        {...ring}
        class="timer-left"
        pathLength={1}
        stroke-dasharray={`${left / Math.max(timeout, 1)} 1`}
        transform={`rotate(-90 ${x} ${y})`}
      />
      {radius > 10 && (
        <text x={x} y={y + 3.7} font-size={SMALL_TEXT} text-anchor="middle">
          {left}
        </text>
      )}
    </g>
  );
}

/** As many notes as fit in a row, followed by the CPU meter. */
function Notes({ notes, meter, box }: { notes: Note[]; meter: HostCard["meter"]; box: Box }) {
  let x = box.x;
  const room = () => box.x + box.width - x;
  const tags = notes.map(({ kind, variants }, index) => {
    const glyph = NOTE_GLYPHS[kind];
    const indent = glyph ? 17 : 4;
    const reserved = index < notes.length - 1 && room() > 110 ? 50 : 0;
    const text = fitting(variants, room() - indent - 3 - reserved, SMALL_TEXT);
    if (!text && (!glyph || room() < indent)) return null;
    const [start, width] = [x, text ? indent + textWidth(text, SMALL_TEXT) + 4 : indent + 1];
    x += width + 3;
    return (
      <g key={variants[0]} class={`note note-${kind}`}>
        <rect x={start} y={box.y} width={Math.min(width, box.width)} height={box.height} rx={4} />
        {glyph && <Glyph name={glyph} x={start + 9} y={box.y + box.height / 2} size={11} />}
        <text x={start + indent} y={box.y + 12.2} font-size={SMALL_TEXT}>
          {text}
        </text>
      </g>
    );
  });
  const cpu = meter
    ? fitting([`CPU ${meter.text}`, `CPU ${meter.percent}%`, `${meter.percent}%`], room() - 24, SMALL_TEXT)
    : "";
  const bar = { x, y: box.y + box.height / 2 - 2.5, height: 5, rx: 2.5 };
  const barWidth = room() - (cpu ? textWidth(cpu.replace(/\d+/, "000"), SMALL_TEXT) + 8 : 0);
  return (
    <>
      {tags}
      {meter && barWidth >= 12 && (
        <g class={meter.saturated ? "meter meter-full" : "meter"}>
          <rect {...bar} width={barWidth} />
          <rect {...bar} class="meter-value" width={(barWidth * Math.min(meter.percent, 100)) / 100} />
          <text x={box.x + box.width} y={box.y + 12.2} font-size={SMALL_TEXT} text-anchor="end">
            {cpu}
          </text>
        </g>
      )}
    </>
  );
}
