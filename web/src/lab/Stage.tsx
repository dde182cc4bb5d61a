// The diagram, or the two of a comparison, with the timeline.

import { Comparison, Fault } from "../compare/Comparison";
import { DiagramView } from "../diagram/DiagramView";
import type { Picture } from "../generated";
import { t } from "../messages";
import { Timeline } from "../timeline/Timeline";
import { Button } from "../ui/Button";
import { Prose } from "../ui/Prose";
import type { Lab } from "./lab";

/** A scenario's description is shown for this many of its milliseconds. */
const INTRODUCTION = 10_000;

interface Props {
  lab: Lab;
  isSlide?: boolean;
}

/** Empty during an incident. The page's layout places each child by itself. */
export function Stage({ lab, isSlide = false }: Props) {
  const picture = lab.picture.value;
  if (!picture) return <div class="stage" />;
  const { comparison } = picture;
  return (
    <div class="stage">
      {!isSlide && <About picture={picture} />}
      {comparison ? (
        <Comparison lab={lab} picture={picture} comparison={comparison} />
      ) : (
        <DiagramView lab={lab} picture={picture} />
      )}
      <Timeline lab={lab} picture={picture} isSlide={isSlide}>
        {comparison && <Fault lab={lab} picture={picture} comparison={comparison} />}
        {comparison && !lab.lesson && (
          <Button label={t("seeds_run", { count: comparison.seedCount })} onClick={() => lab.send("runSeeds")} />
        )}
      </Timeline>
    </div>
  );
}

/** The Policy lab's question, what a drill has found in this run, or what a scenario is about. */
function About({ picture: { finding, about, timeline, comparison } }: { picture: Picture }) {
  if (comparison?.question) {
    const [title, setting] = comparison.question;
    return (
      <p class="about about-question">
        <b>{title}</b> {setting}
      </p>
    );
  }
  if (!finding) return about && timeline.now < INTRODUCTION ? <p class="about">{about}</p> : null;
  return (
    <p class="about about-finding">
      <b>{t("diagram_finding")}</b>{" "}
      <span lang="en">
        <Prose text={finding} />
      </span>
    </p>
  );
}
