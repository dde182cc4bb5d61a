// The presenting mode: the diagram in large type, with captions and the audience's votes.

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import type { Input } from "../generated";
import type { Lab } from "../lab/lab";
import { Stage } from "../lab/Stage";
import { t } from "../messages";
import { Button } from "../ui/Button";
import { Icon } from "../ui/Icon";
import { Slide } from "./Slide";
import { PollResult, Votes } from "./Votes";
import "./present.css";

/** What a key of a presentation remote does. */
function remoteInput(lab: Lab, isForward: boolean): Input {
  const picture = lab.picture.value;
  if (picture?.slide || picture?.isOnDetour) return isForward ? "forward" : "back";
  if (!isForward) return { picture: "previousEvent" };
  return lab.lessonView.value?.past === false ? "forward" : { picture: "nextEvent" };
}

/** `children` are the lesson panel, the console and the metrics. */
export function Present({ lab, children }: { lab: Lab; children: ComponentChildren }) {
  const picture = lab.picture.value;
  const [showsConsole, setShowsConsole] = useState(lab.lessonView.value !== null);
  const close = () => {
    lab.presenting.value = false;
  };

  useLayoutEffect(() => {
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
    // Presentation remotes send Page Up and Page Down. The diagram and the timeline use these keys themselves,
    // but a click on them must not stop a slide show or a lesson.
    const onRemote = (event: KeyboardEvent) => {
      const isShow = lab.picture.value?.slide || lab.picture.value?.isOnDetour || lab.lessonView.value;
      const own = isShow ? ".editor, dialog" : ".diagram, .timeline-track, .editor";
      const isOwn = event.target instanceof Element && event.target.closest(own);
      if (isOwn || !["PageUp", "PageDown"].includes(event.key)) return;
      event.preventDefault();
      event.stopPropagation();
      lab.send(remoteInput(lab, event.key === "PageDown"));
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

  // The console takes the slide's place for as long as a detour lasts.
  const isOnDetour = picture?.isOnDetour ?? false;
  useLayoutEffect(() => setShowsConsole(isOnDetour || lab.lessonView.value !== null), [lab, isOnDetour]);

  // Without a diagram, as in an incident, the console is all there is to show.
  const hasConsole = showsConsole || !picture || lab.editor.value !== null;
  const slide = !hasConsole && picture?.slide;
  const kinds = [!hasConsole && "present-no-console", picture?.poll && "present-poll", slide && "present-slides"];
  return (
    <div class={["present", ...kinds].filter(Boolean).join(" ")}>
      <div class="present-bar">
        <h1>{lab.title.value}</h1>
        <p class="present-caption" aria-live="polite">
          {!slide && picture?.step}
        </p>
        {isOnDetour && <Button class="primary" label={t("present_return")} onClick={() => lab.send("forward")} />}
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
      <PollResult lab={lab} />
      <Stage lab={lab} isSlide={Boolean(slide)} onOutput={() => setShowsConsole(true)} />
      {slide && <Slide lab={lab} slide={slide} />}
      {children}
    </div>
  );
}
