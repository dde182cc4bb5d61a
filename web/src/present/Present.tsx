// The presenting mode: the diagram in large type, with captions and the audience's votes.

import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { Diagram } from "../diagram/Diagram";
import type { Lab } from "../lab";
import { t } from "../messages";
import { Timeline } from "../timeline/Timeline";
import { Icon } from "../ui/Icon";
import { Votes } from "./Votes";
import "./present.css";

/** `children` are the lesson panel and the console. */
export function Present({ lab, children }: { lab: Lab; children: ComponentChildren }) {
  const picture = lab.picture.value;
  const [showsConsole, setShowsConsole] = useState(lab.lessonView.value !== null);
  const close = () => {
    lab.presenting.value = false;
  };

  useEffect(() => {
    const listeners = new AbortController();
    const options = { signal: listeners.signal };
    lab.send({ picture: { presenting: true } });
    // The mode also works in a window, where full screen is refused or missing.
    document.documentElement.requestFullscreen?.().catch(() => {});
    const onKeyDown = (event: KeyboardEvent) => {
      if (event.key === "Enter" && event.target instanceof HTMLTextAreaElement) setShowsConsole(true);
      if (event.defaultPrevented || document.querySelector("dialog[open], .editor")) return;
      if (event.key === "Escape") close();
    };
    // Presentation remotes send Page Up and Page Down. The diagram and the timeline use these keys themselves.
    const onRemote = (event: KeyboardEvent) => {
      const isOwn = event.target instanceof Element && event.target.closest(".diagram, .timeline-track, .editor");
      if (isOwn || !["PageUp", "PageDown"].includes(event.key)) return;
      event.preventDefault();
      event.stopPropagation();
      if (event.key === "PageUp") lab.send({ picture: "previousEvent" });
      else if (lab.picture.value?.poll) lab.send({ picture: "closePoll" });
      else if (lab.lessonView.value?.past === false) lab.send({ lesson: "" });
      else lab.send({ picture: "nextEvent" });
    };
    addEventListener("keydown", onKeyDown, options);
    addEventListener("keydown", onRemote, { ...options, capture: true });
    document.addEventListener("fullscreenchange", () => document.fullscreenElement || close(), options);
    return () => {
      listeners.abort();
      lab.send({ picture: { presenting: false } });
      if (document.fullscreenElement) document.exitFullscreen().catch(() => {});
    };
  }, [lab]);

  // Without a diagram, as in an incident, the console is all there is to show.
  const hasConsole = showsConsole || !picture || lab.editor.value !== null;
  return (
    <div class={`present${hasConsole ? "" : " present-no-console"}${picture?.poll ? " present-poll" : ""}`}>
      <div class="present-bar">
        <h1>{lab.title.value}</h1>
        <p class="present-caption" aria-live="polite">
          {picture?.step}
        </p>
        <button
          type="button"
          class="button quiet"
          aria-pressed={hasConsole}
          onClick={() => setShowsConsole(!showsConsole)}
        >
          <Icon name="terminal" />
          <span>{t("present_console")}</span>
        </button>
        <button type="button" class="button quiet" onClick={close}>
          <Icon name="close" />
          <span>{t("present_leave")}</span>
        </button>
      </div>
      {picture?.poll && <Votes key={picture.poll.question} lab={lab} poll={picture.poll} />}
      {picture && (
        <div class="present-stage">
          <Diagram lab={lab} picture={picture} onOutput={() => setShowsConsole(true)} />
          <Timeline lab={lab} picture={picture} />
        </div>
      )}
      {children}
    </div>
  );
}
