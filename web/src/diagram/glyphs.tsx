// The symbols of the diagram and the timeline, and fitting text to a width.

/** Strokes on a 24 by 24 grid. */
const PATHS = {
  crown: "M4 18 3 7l5 4 4-6 4 6 5-4-1 11z",
  heart: "M12 19C4 13 3 10 4.5 7.5S10 5 12 8.5C14 5 18 5 19.5 7.5S20 13 12 19z",
  server: "M4 5h16v6H4zm0 8h16v6H4zm3.5-5h.1m-.1 8h.1",
  power: "M12 3v8M7 6.5a8 8 0 1 0 10 0",
  pause: "M9 6v12m6-12v12",
  lock: "M6 11h12v9H6zm2.5 0V8a3.5 3.5 0 0 1 7 0v3",
  alert: "M12 5v9m0 4.5v.1",
  check: "m5 12.5 4.5 4.5L19 7.5",
  cross: "M6.5 6.5l11 11m0-11-11 11",
  question: "M8.5 9a3.5 3.5 0 1 1 5 3.2c-1 .6-1.5 1-1.5 2.3m0 4v.1",
  differs: "M5 9h14M5 15h14M15 4 9 20",
  wait: "M12 4a8 8 0 1 0 8 8",
  stop: "M7 7h10v10H7z",
  block: "M12 4a8 8 0 1 0 0 16 8 8 0 0 0 0-16M6.5 6.5l11 11",
  bolt: "M13 3 5 14h6l-1 7 9-11h-7z",
  client: "M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18M3 12h18M12 3c-5 5-5 13 0 18 5-5 5-13 0-18",
  up: "M12 19V6m-6 5 6-6 6 6",
  undo: "M9 5 4 10l5 5M4 10h10a5 5 0 0 1 0 10h-3",
  volume: "M5 6c0-4 14-4 14 0s-14 4-14 0v12c0 4 14 4 14 0V6M5 12c0 4 14 4 14 0",
  arrow: "M5 12h13m-5-6 6 6-6 6",
  slow: "M3 12c3-8 6-8 9 0s6 8 9 0",
  bookmark: "M7 4h10v16l-5-4-5 4z",
  previous: "M6 6v12M18 6l-8 6 8 6z",
  next: "M18 6v12M6 6l8 6-8 6z",
  minus: "M6 12h12",
  plus: "M6 12h12m-6-6v12",
};

export type GlyphName = keyof typeof PATHS;

/** A symbol inside the diagram, centred on a point. */
export const Glyph = ({ name, x, y, size }: { name: GlyphName; x: number; y: number; size: number }) => (
  <path
    class={`glyph glyph-${name}`}
    d={PATHS[name]}
    transform={`translate(${x - size / 2} ${y - size / 2}) scale(${size / 24})`}
  />
);

/** A symbol in a line of text. */
export const Sign = ({ name }: { name: GlyphName }) => (
  <svg class="sign" viewBox="0 0 24 24" aria-hidden="true">
    <path class={`glyph glyph-${name}`} d={PATHS[name]} />
  </svg>
);

/** The size of the smallest text in the diagram. A label that does not fit at this size is shortened or left out. */
export const SMALL_TEXT = 11;

/** An upper estimate of the width of text, which does not depend on whether the fonts have loaded. */
export const textWidth = (text: string, size: number) =>
  (text.length - (text.match(/[ .,:;·ilrtf1]/g)?.length ?? 0) * 0.4) * size * 0.62;

/** The first variant that fits, or the empty string. */
export const fitting = (variants: string[], width: number, size: number) =>
  variants.find((text) => textWidth(text, size) <= width) ?? "";

/** Shortens a name from its start, because names such as worker1 and worker2 differ at the end. */
export function shortened(name: string, width: number, size: number) {
  const endings = Array.from(name, (_, start) => (start ? `…${name.slice(start)}` : name));
  return fitting(endings, width, size) || name.slice(-1);
}
