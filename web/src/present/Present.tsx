// The presenting mode: the diagram in large type, with captions and the audience's votes.

import type { ComponentChildren } from "preact";
import { useLayoutEffect } from "preact/hooks";
import { useAnnouncement } from "../announcer";
import type { Input } from "../generated";
import { focusPrompt, isInField } from "../lab/focus";
import type { Lab } from "../lab/lab";
import { Stage } from "../lab/Stage";
import { t } from "../messages";
import { isTouchScreen } from "../settings";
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

/** What a key does to the prompt while a slide covers it, so that the browser cannot type there. */
function typedInput(lab: Lab, event: KeyboardEvent): Input | undefined {
  if (event.ctrlKey || event.metaKey || event.altKey || isInField(event)) return undefined;
  if (/^\S$/u.test(event.key)) return { type: event.key };
  // These keys start no command, but may follow its first letter before the console has appeared.
  const following: Record<string, Input> = {
    " ": { type: " " },
    Enter: { press: "enter" },
    Backspace: { press: "backspace" },
  };
  return lab.pendingEdits ? following[event.key] : undefined;
}

/** `children` are the lesson panel, the console and the metrics. */
export function Present({ lab, children }: { lab: Lab; children: ComponentChildren }) {
  const picture = lab.picture.value;
  const { showsSlide, showsConsole, offersReturn } = lab.presentation.value;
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
      if (event.defaultPrevented || document.querySelector("dialog[open], .editor")) return;
      if (event.key === "Escape") close();
      const input = lab.presentation.value.showsSlide && typedInput(lab, event);
      if (!input) return;
      event.preventDefault();
      lab.send(input);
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

  useLayoutEffect(() => {
    // Some browsers leave the focus in a field that has been hidden.
    if (showsSlide) document.getElementById("prompt")?.blur();
    else if (!isTouchScreen()) focusPrompt();
  }, [showsSlide]);

  const slide = showsSlide && picture?.slide;
  const caption = slide ? "" : (picture?.step ?? "");
  useAnnouncement(caption);
  const kinds = [!showsConsole && "present-no-console", picture?.poll && "present-poll", slide && "present-slides"];
  return (
    <div class={["present", ...kinds].filter(Boolean).join(" ")}>
      <div class="present-bar">
        <h1>{lab.title.value}</h1>
        <p class="present-caption">{caption}</p>
        {offersReturn && <Button class="primary" label={t("present_return")} onClick={() => lab.send("forward")} />}
        <button
          type="button"
          class="button quiet"
          aria-pressed={showsConsole}
          onClick={() => lab.send({ console: !showsConsole })}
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
      <Stage lab={lab} isSlide={Boolean(slide)} />
      {slide && <Slide lab={lab} slide={slide} />}
      {children}
    </div>
  );
}
