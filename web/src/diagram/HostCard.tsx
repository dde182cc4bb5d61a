// One host: its role and state, its tasks, and what the leader reports about it.

import { t } from "../messages";
import { fitting, Glyph, type GlyphName, shortened, textWidth } from "./glyphs";
import { type Box, type Card, type Chip, centre, isRoomy } from "./layout";
import { target } from "./target";
import type { Host, TaskStatus } from "./types";

export const STATUS_GLYPHS: Record<TaskStatus, GlyphName | null> = {
  running: null,
  starting: "wait",
  unhealthy: "alert",
  paused: "pause",
  stopping: "stop",
  reportedOnly: "cross",
  actualOnly: "differs",
};

const FAULT_GLYPHS = { off: "power", daemonDown: "cross", starting: "wait", paused: "pause", locked: "lock" } as const;
const NOTE_GLYPHS = { differs: "differs", fault: "block", status: null, down: null } as const;

interface Props {
  card: Card;
  colours: Map<string, number>;
  /** The votes that win an election. */
  needed: number;
}

/** The state of a host, from the longest description to the shortest. */
function describe({ fault, raft, role }: Host, needed: number): string[] {
  if (fault) return [t(`host_${fault}`), t(`host_${fault}_short`)];
  if (!raft || role === "removed") return [t(`host_${role}`)];
  const name = t(`raft_${raft.role}`);
  const term = `${name} · ${t("raft_term", { term: raft.term })}`;
  if (raft.role !== "candidate") return [term, name];
  const votes = t("raft_votes", { votes: raft.votes, needed });
  return [`${term} · ${votes}`, `${name} · ${votes}`, `${name} ${raft.votes}/${needed}`, name];
}

export function HostCard({ card, colours, needed }: Props) {
  const { host, x, y, width, height } = card;
  const state = describe(host, needed);
  const roomy = isRoomy(card);
  const isTile = height < 44;
  const [radius, iconX, iconY] = roomy ? [13, x + 22, y + 22] : [7.5, x + 12, y + (isTile ? height / 2 : 12.5)];
  const hasIcon = roomy || host.role === "manager" || host.fault !== null || width >= 80;
  const nameX = hasIcon ? iconX + radius + (roomy ? 8 : 4) : x + 6;
  const room = x + width - nameX - 4;
  const name = shortened(host.name, room, roomy ? 14 : 12);
  const unlisted = host.taskCount - card.chips.length;
  const remarks = [...host.notes.map((note) => note.text), ...(host.cpu === null ? [] : [`CPU ${host.cpu}%`])];
  const label = [host.name, state[0], ...remarks, t("host_tasks", { count: host.taskCount })].join(", ");
  const kind = host.fault ?? (host.role === "manager" && host.raft ? host.raft.role : host.role);
  const isDoubted = host.differing > 0 || host.notes.some((note) => note.kind !== "status");
  return (
    <g class={`host host-${kind}${host.fault ? " host-faulty" : ""}${isDoubted && !card.notes ? " host-doubted" : ""}`}>
      <g {...target({ host: host.name }, label)}>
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
            <text class="host-state" x={x + width - 6} y={iconY + 4} font-size={10.5} text-anchor="end">
              {fitting(state, room - textWidth(name, 12) - 8, 10.5)}
            </text>
          )
        )}
        {unlisted > 0 && room - textWidth(name, 12) > 14 && (
          <text class="host-state" x={x + width - 5} y={iconY + 4} font-size={10.5} text-anchor="end">
            {card.chips.length ? `+${unlisted}` : unlisted}
          </text>
        )}
        {host.fault === "off" && roomy && !card.chips.length && card.body.height >= 36 && (
          <Glyph name="power" {...centre(card.body)} size={Math.min(card.body.height - 8, 40)} />
        )}
        {card.notes && <Notes host={host} box={card.notes} fault={roomy ? [] : host.fault ? state : []} />}
      </g>
      {card.chips.map((chip) => (
        <TaskChip key={chip.task.id} chip={chip} host={host.name} colour={colours.get(chip.task.service)} />
      ))}
    </g>
  );
}

/** A crown for the leader, the election timer for the other managers, or the symbol of a fault. */
function Emblem({ host, x, y, radius }: { host: Host; x: number; y: number; radius: number }) {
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
        <text x={x} y={y + 3.7} font-size={10.5} text-anchor="middle">
          {left}
        </text>
      )}
    </g>
  );
}

/** As many notes as fit in a row, followed by the CPU meter. */
function Notes({ host, box, fault }: { host: Host; box: Box; fault: string[] }) {
  const size = 10.5;
  const notes = [
    ...(fault.length ? [{ kind: "down" as const, variants: fault }] : []),
    ...host.notes.map(({ kind, text, short }) => ({ kind, variants: [text, short] })),
  ];
  let x = box.x;
  const room = () => box.x + box.width - x;
  const tags = notes.map(({ kind, variants }, index) => {
    const glyph = NOTE_GLYPHS[kind];
    const indent = glyph ? 17 : 4;
    const reserved = index < notes.length - 1 && room() > 110 ? 50 : 0;
    const text = fitting(variants, room() - indent - 3 - reserved, size);
    if (!text && (!glyph || room() < indent)) return null;
    const [start, width] = [x, text ? indent + textWidth(text, size) + 4 : indent + 1];
    x += width + 3;
    return (
      <g key={variants[0]} class={`note note-${kind}`}>
        <rect x={start} y={box.y} width={Math.min(width, box.width)} height={box.height} rx={4} />
        {glyph && <Glyph name={glyph} x={start + 9} y={box.y + box.height / 2} size={11} />}
        <text x={start + indent} y={box.y + 12.2} font-size={size}>
          {text}
        </text>
      </g>
    );
  });
  const cpu = fitting([`CPU ${host.cpu}%`, `${host.cpu}%`], room() - 24, size);
  const bar = { x, y: box.y + box.height / 2 - 2.5, height: 5, rx: 2.5 };
  const barWidth = room() - (cpu ? textWidth(cpu.replace(/\d+/, "000"), size) + 2 : 0);
  return (
    <>
      {tags}
      {host.cpu !== null && barWidth >= 12 && (
        <g class={host.cpu >= 90 ? "meter meter-full" : "meter"}>
          <rect {...bar} width={barWidth} />
          <rect {...bar} class="meter-value" width={(barWidth * Math.min(host.cpu, 100)) / 100} />
          <text x={box.x + box.width} y={box.y + 12.2} font-size={size} text-anchor="end">
            {cpu}
          </text>
        </g>
      )}
    </>
  );
}

const compact = (count: number) => (count < 10_000 ? String(count) : `${Math.floor(count / 1000)}k`);

function TaskChip({ chip, host, colour }: { chip: Chip; host: string; colour?: number }) {
  const { task, x, y, width, height } = chip;
  const { version } = task;
  const size = height >= 20 ? 12 : Math.min(height - 1, 10.5);
  const glyph = STATUS_GLYPHS[task.status] ?? (version?.current ? "up" : null);
  const inset = width > 60 ? 7 : 2;
  const glyphSize = Math.min(height - 2, width - 2, 13);
  const indent = inset + (glyph ? glyphSize + 2 : 0);
  // The monospace font is 0.602 em wide.
  const letters = height < 9 ? 0 : Math.floor((width - indent - inset) / (size * 0.602));
  const local = task.name.replace(/^[^_]*_/, "");
  const service = local.replace(/\.\d+$/, "");
  const names = [task.name, local, service, ...(letters >= 5 ? [`${service.slice(0, letters - 1)}…`] : [])];
  const tagged = version ? [...names.slice(0, 2).map((name) => `${name} :${version.tag}`), version.tag] : [];
  const text = [...tagged, ...names, local.slice(0, 1)].find((text) => text.length <= letters) ?? "";
  const isCentred = width <= 60;
  const queued = letters > 24 ? t("task_queued", { count: task.queued }) : `…${compact(task.queued)}`;
  const counts = [
    { kind: "failed", text: task.failed ? `✗${compact(task.failed)}` : "" },
    { kind: "queued", text: task.queued ? queued : "" },
    { kind: "cpu", text: task.cpu ? `${task.cpu}%` : "" },
    { kind: "served", text: task.served ? `✓${compact(task.served)}` : "" },
  ].filter((count) => count.text);
  while (counts.length && text.length + counts.map((count) => ` ${count.text}`).join("").length > letters) counts.pop();
  const label = [
    t("task_on", { task: task.name, host }),
    t(`task_${task.status}`),
    version && t(version.current ? "task_new_version" : "task_old_version", { tag: version.tag }),
    task.queued > 0 && t("task_queued", { count: task.queued }),
    task.cpu > 0 && `CPU ${task.cpu}%`,
  ]
    .filter(Boolean)
    .join(", ");
  const age = version ? (version.current ? " task-new" : " task-old") : "";
  const baseline = y + height / 2 + size * 0.35;
  return (
    <g class={`task task-${task.status}${age} service-${colour ?? "none"}`} {...target({ task: task.id }, label)}>
      <title>{label}</title>
      <rect x={x} y={y} width={width} height={height} rx={Math.min(height / 4, 5)} />
      {glyph && glyphSize >= 7 && (
        <Glyph name={glyph} x={text ? x + inset + glyphSize / 2 : x + width / 2} y={y + height / 2} size={glyphSize} />
      )}
      {text && (
        <text
          x={isCentred ? x + (indent + width - inset) / 2 : x + indent}
          y={baseline}
          font-size={size}
          text-anchor={isCentred ? "middle" : "start"}
        >
          {text}
        </text>
      )}
      {counts.length > 0 && (
        <text x={x + width - inset} y={baseline} font-size={size} text-anchor="end">
          {counts.toReversed().map(({ kind, text }) => (
            <tspan key={kind} class={`count-${kind}`}>{` ${text}`}</tspan>
          ))}
        </text>
      )}
    </g>
  );
}
