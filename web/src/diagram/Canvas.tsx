// The drawing of a cluster, at the size of the space that it is given.

import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Diagram, Reservation } from "../generated";
import { t } from "../messages";
import { HostView } from "./HostView";
import { clamp, type Layout, layOut } from "./layout";
import { Motion } from "./Motion";
import { Bands, FaultyLinks, Outlines, RaftLinks, Routes, raftArcs, Walls } from "./Network";
import { routeOf } from "./paths";
import { neighbour, targetOf } from "./target";

/** The size for which the diagram's text and spacing are designed. A small cluster in a larger space is magnified. */
const DESIGN = { width: 620, height: 380 };
/** For an audience, the magnification starts in a smaller space. */
const PRESENTED_DESIGN = { width: 640, height: 250 };

/** While time runs, the shapes of a large cluster are redrawn only this often, which leaves time for the particles. */
const CROWDED_REDRAW_MS = 250;

interface CanvasProps {
  cluster: Diagram;
  now: number;
  running: boolean;
  isPresented: boolean;
  /** Drawn as bars on the hosts. */
  reservations?: Reservation[];
}

export function Canvas(props: CanvasProps) {
  const ref = useRef<HTMLDivElement>(null);
  const [size, setSize] = useState<{ width: number; height: number }>();
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([entry]) => entry?.contentRect.width && setSize(entry.contentRect));
    if (ref.current) observer.observe(ref.current);
    return () => observer.disconnect();
  }, []);

  const onKeyDown = (event: KeyboardEvent) => {
    const element = targetOf(event);
    if (!ref.current || event.altKey || event.ctrlKey || event.metaKey) return;
    if (element && (event.key === "Enter" || event.key === " ")) {
      element.dispatchEvent(new MouseEvent("click", { bubbles: true }));
    } else {
      const next = neighbour(ref.current, element, event.key);
      if (!next) return;
      next.focus();
    }
    event.preventDefault();
  };

  return (
    <div
      ref={ref}
      class="diagram-canvas"
      // In a toolbar, screen readers pass the arrow keys on to the page.
      role="toolbar"
      // biome-ignore lint/a11y/noNoninteractiveTabindex: the one tab stop of the shapes inside, which also scrolls
      tabIndex={0}
      aria-label={t("diagram_keys")}
      data-hint={t("diagram_keys")}
      onKeyDown={onKeyDown}
    >
      {size && <Drawing {...props} width={size.width} height={size.height} />}
    </div>
  );
}

function Drawing(props: CanvasProps & { width: number; height: number }) {
  const { cluster, now, running, reservations, width, height } = props;
  const design = props.isPresented ? PRESENTED_DESIGN : DESIGN;
  const crowding = Math.sqrt(Math.max(cluster.hosts.length / 8, 1));
  const scale = clamp(Math.min(width / design.width, height / design.height) / crowding, 1, 2.4);
  const version = running && crowding > 1 ? Math.floor(performance.now() / CROWDED_REDRAW_MS) : cluster;
  const { layout, shapes } = useMemo(() => {
    const layout = layOut(cluster, Math.floor(width / scale), Math.floor(height / scale), reservations);
    return { layout, shapes: <Shapes cluster={cluster} layout={layout} scale={scale} /> };
  }, [version, width, height]);
  return (
    <>
      {shapes}
      <Motion cluster={cluster} layout={layout} now={now} scale={scale} />
    </>
  );
}

export function Shapes({ cluster, layout, scale }: { cluster: Diagram; layout: Layout; scale: number }) {
  const routes = (cluster.traffic?.flows ?? []).flatMap((flow) => routeOf(layout, flow) ?? []);
  return (
    <svg
      role="presentation"
      width={layout.width * scale}
      height={layout.height * scale}
      viewBox={`0 0 ${layout.width} ${layout.height}`}
    >
      <Outlines cluster={cluster} layout={layout} />
      <Walls cluster={cluster} layout={layout} />
      <Bands cluster={cluster} layout={layout} routes={routes} />
      {[...layout.cards].map(([name, card]) => (
        <HostView key={name} card={card} cluster={cluster} />
      ))}
      <RaftLinks arcs={raftArcs(cluster, layout)} />
      <Routes routes={routes} layout={layout} />
      <FaultyLinks cluster={cluster} layout={layout} />
    </svg>
  );
}
