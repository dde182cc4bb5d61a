// The placement of hosts and tasks, without a browser.

import { expect, test } from "@playwright/test";
import { type Box, layOut } from "../src/diagram/layout";
import type { Diagram, HostCard, Reservation } from "../src/generated";

function cluster(workers: number, tasks: number, sides: number, managerTasks: number) {
  const hosts = Array.from({ length: 3 + workers }, (_, index) => ({
    ...{ name: `n${index}`, role: index < 3 ? "manager" : "worker", group: index % sides, fault: null, notes: [] },
    ...{ meter: index % 2 ? {} : null, volumes: [], tasks: Array(index < 3 ? managerTasks : tasks).fill({}) },
  }));
  const groups = Array.from({ length: sides }, (_, side) => ({ side, swarm: 0 }));
  return { hosts: hosts as unknown as HostCard[], groups, raftLinks: [] } as unknown as Diagram;
}

/** The boxes that leave `outer`, or overlap a later one. */
function misplaced(boxes: Box[], outer: Box) {
  const [right, bottom] = [(box: Box) => box.x + box.width - 0.01, (box: Box) => box.y + box.height - 0.01];
  return boxes.filter(
    (a, index) =>
      a.x < outer.x ||
      a.y < outer.y ||
      right(a) > right(outer) + 0.02 ||
      bottom(a) > bottom(outer) + 0.02 ||
      boxes.slice(index + 1).some((b) => a.x < right(b) && b.x < right(a) && a.y < bottom(b) && b.y < bottom(a)),
  );
}

for (const [width, height] of [
  [390, 240],
  [680, 300],
  [1900, 700],
] as const) {
  test(`cards and their parts never overlap at ${width}x${height}`, () => {
    for (const [workers, tasks, sides, managerTasks = tasks] of [
      [0, 0, 1],
      [3, 2, 1],
      [4, 7, 1, 0],
      [17, 5, 2, 0],
      [3, 40, 2],
      [17, 5, 3],
      [61, 3, 1],
      [200, 0, 2],
    ] as const) {
      const diagram = cluster(workers, tasks, sides, managerTasks);
      const reservations = diagram.hosts.slice(3, 9).map(({ name }, index): Reservation => {
        return {
          node: name,
          cpu: 50,
          memory: 50,
          usedMemory: index % 3 ? null : 50,
          generic: index % 2 ? [["gpu", 50]] : [],
        };
      });
      const layout = layOut(diagram, width, height, reservations);
      const cards = [...layout.cards.values()];
      expect(cards).toHaveLength(3 + workers);
      expect(misplaced(cards, { ...layout, x: 0, y: 0 })).toEqual([]);
      const parts = cards.flatMap((card) =>
        misplaced(
          [...card.chips, card.notes, card.reserved].flatMap((box) => box ?? []),
          card,
        ),
      );
      expect(parts, `${workers} workers`).toEqual([]);
    }
  });
}
