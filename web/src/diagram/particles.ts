// The dots that travel along routes and arcs. They move with the screen's frames, between the simulator's replies.

import type { Point } from "./layout";

export type ParticleKind = "served" | "failed" | "heartbeat" | "vote";

interface Particle {
  element: SVGCircleElement;
  points: Point[];
  /** The distance from the start to each point. */
  distances: number[];
  start: number;
  duration: number;
}

const MAX_PARTICLES = 48;
/** A particle fades at its end for this long. */
const FADE_MS = 220;

export class Particles {
  private particles: Particle[] = [];
  private frame?: number;

  constructor(private readonly layer: SVGGElement) {}

  launch(points: Point[], kind: ParticleKind) {
    if (this.particles.length >= MAX_PARTICLES || points.length < 2) return;
    let length = 0;
    const distances = points.map((point, index) => {
      const previous = points[index - 1] ?? point;
      length += Math.hypot(point.x - previous.x, point.y - previous.y);
      return length;
    });
    const element = document.createElementNS("http://www.w3.org/2000/svg", "circle");
    element.setAttribute("class", `particle particle-${kind}`);
    this.layer.append(element);
    const duration = kind === "served" || kind === "failed" ? Math.min(350 + length * 1.2, 1400) : 620;
    this.particles.push({ element, points, distances, start: performance.now(), duration });
    this.frame ??= requestAnimationFrame(this.move);
  }

  clear() {
    this.particles = [];
    this.layer.replaceChildren();
  }

  private readonly move = () => {
    const now = performance.now();
    this.particles = this.particles.filter((particle) => {
      const fade = (now - particle.start - particle.duration) / FADE_MS;
      if (fade >= 1) particle.element.remove();
      else draw(particle, Math.min((now - particle.start) / particle.duration, 1), Math.max(fade, 0));
      return fade < 1;
    });
    this.frame = this.particles.length ? requestAnimationFrame(this.move) : undefined;
  };
}

function draw({ element, points, distances }: Particle, progress: number, fade: number) {
  const distance = progress * (distances.at(-1) ?? 0);
  const index = Math.max(
    distances.findIndex((reached) => reached >= distance),
    1,
  );
  const [from, to] = [points[index - 1], points[index]];
  const [before = 0, after = 0] = [distances[index - 1], distances[index]];
  if (!from || !to) return;
  const share = (distance - before) / (after - before || 1);
  element.cx.baseVal.value = from.x + (to.x - from.x) * share;
  element.cy.baseVal.value = from.y + (to.y - from.y) * share;
  element.r.baseVal.value = 4.5 + fade * 6;
  if (fade) element.setAttribute("fill-opacity", String(0.8 * (1 - fade)));
}
