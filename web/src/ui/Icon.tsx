// The page's icons, as strokes on a 24 by 24 grid.

const PATHS = {
  alert: "M12 3 2 20h20zm0 7v4m0 3v.1",
  chart: "M3 21h18M6 17v-6m6 6V4m6 13V8",
  check: "m5 12.5 4.5 4.5L19 7.5",
  close: "M6 6l12 12M18 6 6 18",
  collapse: "m6 9 6 6 6-6",
  course: "m2 9 10-5 10 5-10 5zm4 2v6c4 3 8 3 12 0v-6m4-2v6",
  diagram: "M9 3h6v5H9zM3 16h6v5H3zm12 0h6v5h-6zM12 8v4m-6 4v-4h12v4",
  download: "M12 4v11m-4-4 4 4 4-4M5 20h14",
  drill: "M12 3 4 6v6c0 5 4 8 8 9 4-1 8-4 8-9V6zm-3 9 2 2 4-4",
  enter: "M20 5v6a3 3 0 0 1-3 3H5m4-4-4 4 4 4",
  expand: "m6 15 6-6 6 6",
  fault: "M13 2 4 14h7l-1 8 10-12h-8z",
  folder: "M3 6h6l2 2h10v11H3z",
  hint: "M9 18h6m-5 3h4M9 15c0-2-3-3-3-6a6 6 0 0 1 12 0c0 3-3 4-3 6z",
  info: "M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18m0 8v5m0-8v.1",
  manual: "M12 6c-2-2-6-2-9-1v14c3-1 7-1 9 1 2-2 6-2 9-1V5c-3-1-7-1-9 1zm0 0v14",
  menu: "M4 7h16M4 12h16M4 17h16",
  moon: "M20 14A8 8 0 1 1 10 4a7 7 0 0 0 10 10",
  pause: "M8 5v14m8-14v14",
  play: "M7 5v14l12-7z",
  present: "M3 4h18v12H3zm9 12v4m-4 0h8",
  reader: "M12 2a2 2 0 1 0 0 4 2 2 0 0 0 0-4M4 9l8 1 8-1m-8 1v5l-4 7m4-7 4 7",
  restart: "M4 4v5h5M4.5 9a8 8 0 1 1 0 6",
  share: "M10 14a4 4 0 0 0 6 0l3-3a4 4 0 0 0-6-6l-1 1m2 4a4 4 0 0 0-6 0l-3 3a4 4 0 0 0 6 6l1-1",
  stop: "M7 7h10v10H7z",
  student: "M12 4a4 4 0 1 0 0 8 4 4 0 0 0 0-8M4 21c1-7 15-7 16 0",
  sun: "M12 8a4 4 0 1 0 0 8 4 4 0 0 0 0-8m0-6v2m0 16v2M2 12h2m16 0h2M5 5l1.5 1.5m11 11L19 19M5 19l1.5-1.5m11-11L19 5",
  terminal: "M3 4h18v16H3zm4 5 3 3-3 3m6 0h4",
};

export type IconName = keyof typeof PATHS;

export const Icon = ({ name }: { name: IconName }) => (
  <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
    <path d={PATHS[name]} />
  </svg>
);
