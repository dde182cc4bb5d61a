// The diagram, or the two of a comparison, with the timeline.

import { Comparison } from "../compare/Comparison";
import { DiagramView } from "../diagram/DiagramView";
import { Timeline } from "../timeline/Timeline";
import type { Lab } from "./lab";

interface Props {
  lab: Lab;
  isSlide?: boolean;
  /** Called when a menu entry prints to the console. */
  onOutput?(): void;
}

/** Empty during an incident. */
export function Stage({ lab, isSlide = false, onOutput }: Props) {
  const picture = lab.picture.value;
  return (
    <div class="stage">
      {picture &&
        (picture.comparison ? (
          <Comparison lab={lab} picture={picture} comparison={picture.comparison} onOutput={onOutput} />
        ) : (
          <DiagramView lab={lab} picture={picture} onOutput={onOutput} />
        ))}
      {picture && <Timeline lab={lab} picture={picture} isSlide={isSlide} />}
    </div>
  );
}
