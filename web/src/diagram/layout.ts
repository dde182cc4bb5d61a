// Places the hosts and their tasks.
//
// Managers take the first row and workers the rows below. A network band runs between each pair of rows, and a trunk
// joins the bands, so that requests never cross a card. Groups stand next to each other: the swarms, the hosts outside
// them, and the sides of a partition. Each has bands of its own.

import type { Diagram, Group, HostCard, Reservation, TaskChip } from "../generated";

export interface Point {
  x: number;
  y: number;
}

export interface Box extends Point {
  width: number;
  height: number;
}

export interface Card extends Box {
  host: HostCard;
  row: number;
  /** The height of the card's band. */
  band: number;
  /** The part of the card for tasks and notes. */
  body: Box;
  chips: Chip[];
  /** The row of notes, if the host has any. It also holds the volumes unless they have a row of their own. */
  notes?: Box;
  volumes?: Box;
  /** The place of the reservation bars, and their percentages. */
  reserved?: Box & Reservation;
}

export interface Chip extends Box {
  task: TaskChip;
}

/** The place of a group. */
export interface Area extends Box {
  group: Group;
  /** The heights of the bands. */
  bands: number[];
  /** Where the trunk runs, and where the client stands. */
  trunk: number;
  client: number;
}

export interface Layout {
  width: number;
  height: number;
  areas: Area[];
  cards: Map<string, Card>;
  /** The height available to the arcs between managers. */
  arcs: number;
  band: number;
}

const MAX_CARD = { width: 250, height: 156 };
const MIN_CARD = { width: 52, height: 50 };
/** Hosts without a list of tasks need less room. */
const MIN_TILE = { width: 40, height: 26 };
/** The height of a card with only a header and a row of notes. */
const IDLE_CARD = 46;
/** From this height of a row, idle managers keep their two-line header. */
const SPACIOUS_CARD = 100;
const GROUP_TITLE = 22;
const WALL = 26;
const NOTE_ROW = 20;
/** Below this width, a card has a one-line header without its role. */
const WIDE_CARD = 112;
/** So does a card below this height. Reservation bars matter more than the role. */
const TALL_CARD = { plain: 78, reserved: 140 };
/** The preferred ratio of a card's width to its height. */
const CARD_RATIO = 1.3;
/** A manager's card widens to this if its row has room, so that its term and votes fit. */
const MANAGER_WIDTH = 190;
/** The most that the bands of a group extend beyond its cards. */
const MAX_SPARE = 220;
/** Below this width, and above this number of hosts, the gaps shrink. */
const [NARROW, SOME_HOSTS] = [520, 12];
/** Above this number, hosts without listed tasks become tiles. */
const MANY_HOSTS = 48;
/** The sizes of a chip: the tallest, the smallest with full-sized text, and the smallest that is drawn. */
const CHIP = { tallest: 24, readable: 18, smallest: 5 };
/** The smallest chip that holds a short name. */
const NAMED_CHIP = { width: 36, height: 13 };
/** The height of a reservation bar, with and without its text. */
const RESERVED_ROW = { labelled: 12.5, plain: 6 };

export const isRoomy = ({ width, height, reserved }: Box & { reserved?: Reservation }) =>
  width >= WIDE_CARD && height >= (reserved ? TALL_CARD.reserved : TALL_CARD.plain);
export const centre = ({ x, y, width, height }: Box): Point => ({ x: x + width / 2, y: y + height / 2 });
export const clamp = (value: number, min: number, max: number) => Math.max(min, Math.min(value, max));
const sum = (values: number[]) => values.reduce((total, value) => total + value, 0);

export function layOut(cluster: Diagram, width: number, height: number, reservations: Reservation[] = []): Layout {
  const isNarrow = width < NARROW;
  const isSplit = cluster.groups.length > 1;
  const groups = cluster.groups.map((group, index) => {
    const hosts = cluster.hosts.filter((host) => host.group === index);
    const managers = hosts.filter((host) => host.role === "manager");
    return { group, managers, others: hosts.filter((host) => host.role !== "manager") };
  });
  const isGrid = cluster.hosts.every((host) => !host.tasks.length) && cluster.hosts.length > MANY_HOSTS;
  const min = isGrid ? MIN_TILE : MIN_CARD;
  const managers = sum(groups.map((group) => group.managers.length));
  const isDense = isNarrow || cluster.hosts.length > SOME_HOSTS;
  const gap = isDense ? 5 : clamp(width / 60, 8, 16);
  const [margin, padding] = [isNarrow ? 4 : 14, isSplit ? (isNarrow ? 4 : 10) : 0];
  const wall = isNarrow ? 12 : WALL;
  const hasArcs = cluster.raftLinks.length > 0 || groups.some((group) => group.managers.length > 1);
  const arcs = hasArcs ? clamp(height * 0.13, 30, 64) : 0;
  const top = arcs + (isSplit ? GROUP_TITLE - (isNarrow || !hasArcs ? 0 : 8) : 0) + 6;
  const channel = clamp(height * (cluster.hosts.length > SOME_HOSTS ? 0.1 : 0.17), 28, 64);
  const band = clamp(channel - 22, 18, 28);
  const firstRow = managers ? 1 : 0;
  /** Hosts outside a swarm need not keep the managers' row free. */
  const firstRowOf = (group: Group) => (group.swarm === null ? 0 : firstRow);

  /** The sizes that result from giving the workers this many rows. */
  const attempt = (workerRows: number) => {
    const rows = Math.max(firstRow + workerRows, 1);
    const columns = groups.map(({ group, managers, others }) =>
      Math.max(managers.length, Math.ceil(others.length / Math.max(rows - firstRowOf(group), 1)), 1),
    );
    const trunk = rows > 2 ? band * 0.6 + gap : 0;
    const frame = 2 * margin + (groups.length - 1) * wall + groups.length * (2 * padding + trunk - gap);
    const between = Math.ceil(rows / 2) * channel + (Math.ceil(rows / 2) - 1) * gap;
    const cardWidth = Math.min((width - frame) / sum(columns) - gap, MAX_CARD.width);
    const cardHeight = Math.min((height - top - between - 8 - padding) / rows, MAX_CARD.height);
    // Scrolling down is better than scrolling sideways.
    const score = cardWidth < min.width ? cardWidth - 1000 : Math.min(cardWidth / CARD_RATIO, cardHeight);
    return { rows, workerRows, columns, trunk, frame, between, cardWidth, cardHeight, score };
  };
  const most = Math.max(...groups.map((group) => group.others.length));
  const attempts = most ? Array.from({ length: most }, (_, index) => attempt(index + 1)) : [attempt(0)];
  const best = attempts.reduce((best, next) => (next.score > best.score + 0.5 ? next : best));
  const cardWidth = Math.max(best.cardWidth, min.width);
  const evenHeight = Math.max(best.cardHeight, min.height);
  // If only workers have tasks, the managers give them the height that they can use.
  const busy = cluster.hosts.filter((host) => host.tasks.length > 0 || host.volumes.length > 0);
  const hasServices = busy.some((host) => host.tasks.some((task) => task.service !== ""));
  const areManagersIdle = managers > 0 && hasServices && busy.every((host) => host.role === "worker");
  const canYield = areManagersIdle && groups.every(({ group }) => group.swarm !== null);
  const idleHeight = evenHeight >= SPACIOUS_CARD ? TALL_CARD.plain : IDLE_CARD;
  const firstHeight = canYield ? Math.min(idleHeight, evenHeight) : evenHeight;
  const yielded = evenHeight - firstHeight;
  const cardHeight = Math.min(evenHeight + yielded / Math.max(best.workerRows, 1), MAX_CARD.height);
  const heightOf = (row: number) => (row === 0 ? firstHeight : cardHeight);
  const heightAbove = (row: number) => (row === 0 ? 0 : firstHeight + (row - 1) * cardHeight);

  const contentWidth = best.frame + sum(best.columns) * (cardWidth + gap);
  const contentHeight = top + best.between + heightAbove(best.rows) + 8 + padding;
  const size = {
    width: Math.max(width, Math.floor(contentWidth)),
    height: Math.max(height, Math.floor(contentHeight)),
  };
  const offset = (size.height - contentHeight) / 2;
  const rowTop = (row: number) =>
    offset + top + heightAbove(row) + Math.ceil(row / 2) * channel + Math.floor(row / 2) * gap;
  const bandOf = (row: number) => rowTop(row - (row % 2)) + heightOf(row - (row % 2)) + channel / 2;
  // Spare width goes to the bands, which then have room for the client and their label.
  const spare = Math.min((size.width - contentWidth) / groups.length, MAX_SPARE);

  const cards = new Map<string, Card>();
  let left = (size.width - contentWidth - spare * groups.length) / 2 + margin;
  const areas = groups.map(({ group, managers, others }, index): Area => {
    const columns = best.columns[index] ?? 1;
    const inner = columns * (cardWidth + gap) - gap;
    const box = { x: left, y: offset + 2, width: inner + 2 * padding + best.trunk + spare, height: contentHeight - 4 };
    left += box.width + wall;
    // Clients stand at the outer edges, and trunks at the other end.
    const isMirrored = index > 0 && index === groups.length - 1;
    const start = box.x + padding + spare / 2 + (isMirrored ? best.trunk : 0);
    const place = (hosts: HostCard[], row: number, widest: number) => {
      const width = Math.min((inner + gap) / hosts.length - gap, widest);
      const indent = (inner + gap - hosts.length * (width + gap)) / 2;
      hosts.forEach((host, column) => {
        const box = { x: start + indent + column * (width + gap), y: rowTop(row), width, height: heightOf(row) };
        const hasBars = host.fault !== "off" && (row > 0 || yielded === 0);
        const reservation = hasBars ? reservations.find(({ node }) => node === host.name) : undefined;
        cards.set(host.name, { ...box, host, row, band: bandOf(row), ...fill(host, box, reservation) });
      });
    };
    place(managers, 0, isSplit ? cardWidth : Math.max(cardWidth, MANAGER_WIDTH));
    const [first, used] = [firstRowOf(group), Math.ceil(others.length / columns)];
    const perRow = Math.ceil(others.length / Math.max(used, 1));
    for (let row = 0; row < used; row++) {
      place(others.slice(row * perRow, (row + 1) * perRow), first + row, cardWidth);
    }
    const bands = Array.from({ length: Math.max(Math.ceil((first + used) / 2), 1) }, (_, pair) => bandOf(2 * pair));
    const ends = (inset: number) => [box.x + padding + inset, box.x + box.width - padding - inset] as const;
    return {
      ...box,
      group,
      bands,
      trunk: ends(band * 0.3)[isMirrored ? 0 : 1],
      client: ends(band / 2)[isMirrored ? 1 : 0],
    };
  });
  return { ...size, areas, cards, arcs, band };
}

/** Divides a card among its tasks. */
function fill(
  host: HostCard,
  card: Box,
  reservation?: Reservation,
): Pick<Card, "body" | "chips" | "notes" | "volumes" | "reserved"> {
  const roomy = isRoomy({ ...card, reserved: reservation });
  const [inset, header] = roomy ? [8, 42] : [4, 23];
  const body = {
    x: card.x + inset,
    y: card.y + header,
    width: card.width - 2 * inset,
    height: card.height - header - inset,
  };
  const rows = reservation ? 2 + Number(reservation.usedMemory !== null) + reservation.generic.length : 0;
  const isLabelled = body.height >= rows * RESERVED_ROW.labelled + NAMED_CHIP.height;
  const bars = Math.min(rows * (isLabelled ? RESERVED_ROW.labelled : RESERVED_ROW.plain), Math.max(body.height, 0));
  if (reservation) body.height -= bars;
  const reserved = reservation && { ...body, ...reservation, y: body.y + body.height + 2, height: bars };
  const takeRow = (): Box | undefined => {
    if (body.height < (host.tasks.length ? NOTE_ROW + 14 : NOTE_ROW - 3)) return undefined;
    body.height -= NOTE_ROW;
    return { ...body, y: body.y + body.height + 3, height: NOTE_ROW - 3 };
  };
  // A card without a second header line shows the host's fault among its notes.
  const hasNotes = host.notes.length > 0 || host.meter !== null || (host.fault !== null && !roomy);
  const notes = hasNotes || host.volumes.length ? takeRow() : undefined;
  const volumes = hasNotes && host.volumes.length ? takeRow() : undefined;
  const gap = body.width > 100 && host.tasks.length <= 4 ? 4 : 2;
  const grid = (columns: number) => {
    const rows = Math.ceil(host.tasks.length / columns);
    const width = (body.width + gap) / columns - gap;
    const height = Math.min((body.height + gap) / rows - gap, CHIP.tallest);
    return { columns, width, height };
  };
  const grids = host.tasks.map((_, index) => grid(index + 1));
  // The widest chips that are tall enough for text, or else the largest squares.
  const side = ({ width, height }: ReturnType<typeof grid>) => Math.min(width, height);
  const named = grids.filter(({ width, height }) => width >= NAMED_CHIP.width && height >= NAMED_CHIP.height);
  const best =
    named.find(({ height }) => height >= CHIP.readable) ??
    named.findLast(({ height }, index) => height > (named[index - 1]?.height ?? 0)) ??
    grids.reduce((best, next) => (side(next) > side(best) ? next : best), grid(1));
  if (!host.tasks.length || side(best) < CHIP.smallest) return { body, notes, volumes, reserved, chips: [] };
  const chips = host.tasks.map((task, index) => ({
    task,
    x: body.x + (index % best.columns) * (best.width + gap),
    y: body.y + Math.floor(index / best.columns) * (best.height + gap),
    width: best.width,
    height: best.height,
  }));
  return { body, notes, volumes, reserved, chips };
}
