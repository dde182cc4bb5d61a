// Makes the parts of the diagram operable. The diagram is one tab stop, and the arrow keys move within it.

import type { DiagramSubject } from "../generated";

/** The attributes of an element that opens the menu of `subject`. Its `<title>` names it. */
export const target = (subject: DiagramSubject) =>
  ({
    role: "button",
    tabindex: -1,
    "aria-haspopup": "dialog",
    "data-subject": JSON.stringify(subject),
  }) as const;

export const targetOf = (event: Event) =>
  event.target instanceof Element ? event.target.closest<SVGElement | HTMLElement>("[data-subject]") : null;

export const subjectOf = (element: SVGElement | HTMLElement): DiagramSubject =>
  JSON.parse(element.dataset.subject ?? "");

const DIRECTIONS: Record<string, [x: number, y: number]> = {
  ArrowLeft: [-1, 0],
  ArrowRight: [1, 0],
  ArrowUp: [0, -1],
  ArrowDown: [0, 1],
};

/** The place of a target: its header or badge if it has one, so that a card does not cover its tasks. */
export const boundsOf = (element: Element) => (element.querySelector(".anchor") ?? element).getBoundingClientRect();

/**
 * The target that a key moves the focus to. Arrows go to the nearest one in their direction, and Page Up and Page Down
 * go through all of them in order.
 */
export function neighbour(container: Element, from: Element | null, key: string) {
  const targets = [...container.querySelectorAll<SVGElement>("[data-subject]")];
  const index = targets.indexOf(from as SVGElement);
  const steps: Record<string, number> = { Home: 0, End: -1, PageUp: index - 1, PageDown: (index + 1) % targets.length };
  const [step, direction] = [steps[key], DIRECTIONS[key]];
  if (step !== undefined) return targets.at(step);
  if (!direction) return undefined;
  if (!from) return targets[0];
  const origin = boundsOf(from);
  const cost = (target: Element) => {
    const box = boundsOf(target);
    const x = (box.left + box.right - origin.left - origin.right) / 2;
    const y = (box.top + box.bottom - origin.top - origin.bottom) / 2;
    const along = x * direction[0] + y * direction[1];
    const aside = direction[0] ? Math.abs(y) * 6 : Math.max(box.left - origin.right, origin.left - box.right, 0) * 6;
    return along > 2 ? along + aside + Math.abs(direction[0] ? 0 : x) / 10 : Number.POSITIVE_INFINITY;
  };
  const ranked = targets.map((target) => ({ target, cost: cost(target) })).filter(({ cost }) => Number.isFinite(cost));
  return ranked.sort((a, b) => a.cost - b.cost)[0]?.target ?? targets[index];
}
