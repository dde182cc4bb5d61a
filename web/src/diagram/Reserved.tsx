// The shares of a host's CPU, memory and generic resources that its tasks have reserved, and the memory that they use.

import { t } from "../messages";
import { SMALL_TEXT } from "./glyphs";
import type { Card } from "./layout";

/** The widths of a bar's name and of its percentage. A narrow card has room for neither. */
const [NAME, VALUE] = [31, 34];

export function Reserved({ x, y, width, height, cpu, memory, usedMemory, generic }: NonNullable<Card["reserved"]>) {
  const rows = [
    { name: "cpu", label: t("reserved_cpu"), percent: cpu },
    { name: "memory", label: t("reserved_memory"), percent: memory },
    ...(usedMemory === null ? [] : [{ name: "used", label: t("used_memory"), percent: usedMemory }]),
    ...generic.map(([kind, percent]) => ({ name: "generic", label: kind.slice(-3).toUpperCase(), percent })),
  ];
  const hasText = width >= NAME + VALUE && height >= rows.length * SMALL_TEXT;
  const [left, length] = hasText ? [x + NAME, width - NAME - VALUE] : [x, width];
  return (
    <>
      {rows.map(({ name, label, percent }, row) => {
        const middle = y + (height * (row + 0.5)) / rows.length;
        const bar = { x: left, y: middle - 2, height: 4, rx: 2 };
        const text = { y: middle + SMALL_TEXT * 0.35, "font-size": SMALL_TEXT };
        return (
          <g key={`${name} ${label}`} class={`meter reserved reserved-${name}`}>
            <rect {...bar} width={length} />
            <rect {...bar} class="meter-value" width={(length * Math.min(percent, 100)) / 100} />
            {hasText && (
              <>
                <text {...text} x={x}>
                  {label}
                </text>
                <text {...text} x={x + width} text-anchor="end">{`${percent}%`}</text>
              </>
            )}
          </g>
        );
      })}
    </>
  );
}
