// Connects the diagram, the timeline and the presenting mode to an open lab.

import { Diagram } from "../diagram/Diagram";
import type { Lab } from "../lab";
import { Timeline } from "../timeline/Timeline";

export { Present as PresentSlot } from "../present/Present";

export function DiagramSlot({ lab }: { lab: Lab }) {
  const picture = lab.picture.value;
  return (
    picture && (
      <>
        <Diagram lab={lab} picture={picture} />
        <Timeline lab={lab} picture={picture} />
      </>
    )
  );
}
