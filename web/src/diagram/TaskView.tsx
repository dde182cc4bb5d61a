// One task: its state and the reason for it, its part in an update, its requests and its CPU use.

import type { ServiceSummary, TaskChip, TaskStatus } from "../generated";
import { t } from "../messages";
import { clock } from "../timeline/clock";
import { Glyph, type GlyphName, SMALL_TEXT } from "./glyphs";
import type { Chip } from "./layout";
import { target } from "./target";

export const STATUS_GLYPHS: Record<TaskStatus, GlyphName | null> = {
  running: null,
  pending: "question",
  starting: "wait",
  unhealthy: "alert",
  paused: "pause",
  stopping: "stop",
  failed: "cross",
  reportedOnly: "cross",
  actualOnly: "differs",
};

/** The width of the monospace font, in em. */
const LETTER = 0.602;

interface Props {
  chip: Chip;
  host: string;
  service?: ServiceSummary;
  colour?: number;
  /** When the counts of requests began. */
  since: number;
}

const compact = (count: number) => (count < 10_000 ? String(count) : `${Math.floor(count / 1000)}k`);

/** The longest title that has at most this many letters. A reason or a tag matters more than the name. */
function title({ name, reasons, version }: TaskChip, letters: number) {
  const local = name.replace(/^[^_]*_/, "");
  const service = local.replace(/\.\d+$/, "");
  const names = [name, local, service, ...(letters >= 4 ? [`${service.slice(0, letters - 1)}…`] : [])];
  const remarks = reasons.length
    ? reasons
    : version?.tag
      ? [version.tag.includes(":") ? version.tag : `:${version.tag}`]
      : [];
  const remarked = remarks.flatMap((remark) => [`${name} ${remark}`, `${local} ${remark}`]);
  const alone = remarks.map((remark) => remark.replace(/^:/, ""));
  return [...remarked, ...alone, ...names].find((text) => text.length <= letters) ?? "";
}

/** The figures that fit in this many letters, most important first. */
function figures({ failed, queued, served }: TaskChip, letters: number) {
  const queue = letters > 18 ? t("task_queued", { count: queued }) : `…${compact(queued)}`;
  const all = [
    { kind: "failed", text: failed ? `✗${compact(failed)}` : "" },
    { kind: "queued", text: queued ? queue : "" },
    { kind: "served", text: served ? `✓${compact(served)}` : "" },
  ].filter(({ text }) => text);
  const fits = () => all.map(({ text }) => ` ${text}`).join("").length <= Math.max(letters, 0);
  if (!fits() && failed && served) {
    // The failures alone would look as if nothing was served.
    all.pop();
    all[0] = { kind: "failed", text: `✗${Math.min(Math.ceil((100 * failed) / (served + failed)), 99)}%` };
  }
  while (!fits()) all.pop();
  return all;
}

function describe(task: TaskChip, host: string, isRollback: boolean, since: number) {
  const { version, served, failed } = task;
  const age =
    version &&
    t(`task_${version.current ? (isRollback ? "restored" : "new") : isRollback ? "reverting" : "old"}_version`);
  return [
    t("task_on", { task: task.name, host }),
    t(`task_${task.status}`),
    task.reasons[0],
    age && [age, version?.tag].filter(Boolean).join(" "),
    task.queued > 0 && t("task_queued", { count: task.queued }),
    task.cpu > 0 &&
      `CPU ${task.cpuOfLimit === null ? `${task.cpu}%` : t("task_of_limit", { percent: task.cpuOfLimit })}`,
    served + failed > 0 && t("task_requests", { time: clock(since), served, failed }),
  ]
    .filter(Boolean)
    .join(", ");
}

export function TaskView({ chip, host, service, colour, since }: Props) {
  const { task, x, y, width, height } = chip;
  const { version } = task;
  const isRollback = service?.update?.state.startsWith("rollback") ?? false;
  const size = height >= 20 && width > 60 ? 12 : SMALL_TEXT;
  const glyph = STATUS_GLYPHS[task.status] ?? (version?.current ? (isRollback ? "undo" : "up") : null);
  const inset = width > 60 ? 7 : 2;
  const glyphSize = Math.min(height - 2, width - 2, 13);
  const indent = inset + (glyph ? glyphSize + 2 : 0);
  const letters = height < SMALL_TEXT ? 0 : Math.floor((width - indent - inset) / (size * LETTER));
  const text = title(task, letters);
  const counts = figures(task, letters - text.length);
  const isCentred = width <= 60;
  const label = describe(task, host, isRollback, since);
  const age = version ? (version.current ? " task-new" : " task-old") : "";
  const baseline = y + height / 2 + size * 0.35;
  return (
    <g class={`task task-${task.status}${age} service-${colour ?? "none"}`} {...target({ task: task.id })}>
      <title>{label}</title>
      <rect x={x} y={y} width={width} height={height} rx={Math.min(height / 4, 5)} />
      {!!task.cpuOfLimit && width > 12 && (
        <path
          class="task-cpu"
          d={`M${x + 4} ${y + height - 2}h${((width - 8) * Math.min(task.cpuOfLimit, 100)) / 100}`}
        />
      )}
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
