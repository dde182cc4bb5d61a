// Three things to break, and the caption of the latest, beside the swarm that opens under traffic.

import { useAnnouncement } from "../announcer";
import { Sign } from "../diagram/glyphs";
import { t } from "../messages";
import { Command } from "../ui/Command";
import type { Lab } from "./lab";
import "./story.css";

interface Props {
  lab: Lab;
  kind: "fault" | "repair";
  run: string;
  title?: string;
}

export const Suggestion = ({ lab, kind, run, title = run }: Props) => (
  <button type="button" class={`suggestion suggestion-${kind}`} title={title} onClick={() => lab.send({ run })}>
    <Sign name={kind === "fault" ? "bolt" : "check"} />
    <b>{t(`suggestion_${kind}`)}</b>{" "}
    <code translate={false}>
      <Command line={run} />
    </code>
  </button>
);

export function Suggestions({ lab }: { lab: Lab }) {
  const picture = lab.picture.value;
  useAnnouncement(picture?.caption?.text ?? "");
  // A comparison needs the room, and offers a fault of its own.
  if (!picture?.suggestions.length || picture.comparison) return null;
  return (
    <section class="suggestions" aria-labelledby="suggestions-title">
      <h2 id="suggestions-title" class="hidden-text">
        {t("suggestions")}
      </h2>
      {picture.suggestions.map(({ title, command, repair }) => (
        <div key={command}>
          <h3>{title}</h3>
          <Suggestion lab={lab} kind="fault" run={command} />
          <Suggestion lab={lab} kind="repair" run={repair} />
        </div>
      ))}
      <div class="story" data-button={picture.caption?.button}>
        <div class="story-caption">{picture.caption?.text}</div>
        {!picture.caption?.button && <p class="story-hint">{t("diagram_click")}</p>}
      </div>
    </section>
  );
}
