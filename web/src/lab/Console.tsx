// The output of commands, and the prompt below it.

import { useComputed } from "@preact/signals";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { t } from "../messages";
import { Button } from "../ui/Button";
import { Command } from "../ui/Command";
import type { Lab } from "./lab";
import { Prompt } from "./Prompt";

/** The first commands of any investigation. They reveal nothing about an incident. */
const FIRST_LOOK = ["docker service ls", "docker node ls"];

export function Console({ lab }: { lab: Lab }) {
  const [enlarged, setEnlarged] = useState(false);
  return (
    <section class={enlarged ? "console enlarged" : "console"} aria-label={t("console")} translate={false}>
      <Output lab={lab} />
      <Button
        class="quiet compact console-size"
        icon={enlarged ? "collapse" : "expand"}
        label={t("console_enlarge")}
        pressed={enlarged}
        onClick={() => setEnlarged(!enlarged)}
      />
      <Prompt lab={lab} />
    </section>
  );
}

function Output({ lab }: { lab: Lab }) {
  const [log, ruler] = [useRef<HTMLDivElement>(null), useRef<HTMLSpanElement>(null)];
  const lines = lab.output.value;
  const busy = useComputed(() => lab.prompt.value?.busy).value;

  // Long output is shown from its command, except while the command is still printing.
  const scroll = () => {
    const commands = log.current?.querySelectorAll<HTMLElement>(".console-command") ?? [];
    const start = lab.prompt.peek()?.busy ? undefined : commands[commands.length - 1]?.offsetTop;
    log.current?.scrollTo(0, start === undefined ? log.current.scrollHeight : start - 8);
  };
  useLayoutEffect(scroll, [lines, busy]);

  useEffect(() => {
    let reported = 0;
    const observer = new ResizeObserver(([entry]) => {
      const columns = Math.floor((entry?.contentRect.width ?? 0) / (ruler.current?.getBoundingClientRect().width || 8));
      if (columns !== reported) lab.send({ columns });
      reported = columns;
      scroll();
    });
    if (log.current) observer.observe(log.current);
    return () => observer.disconnect();
  }, [lab]);

  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it
    <div class="console-output" ref={log} role="log" aria-label={t("console_output")} tabIndex={0}>
      <span class="console-ruler" ref={ruler} aria-hidden="true" />
      {lines.length === 0 && lab.lessonView.value?.phase === "incident" && (
        <div class="console-start">
          {t("console_start")}
          {FIRST_LOOK.map((run) => (
            <Button key={run} icon="play" label={run} onClick={() => lab.send({ run })} />
          ))}
        </div>
      )}
      {lines.map(([text, isTable, prompt, clippedError], index) => (
        <div key={index} class={prompt ? "console-command" : isTable ? "console-table" : undefined}>
          {prompt && <span>{prompt}</span>}
          {prompt ? <Command line={text.slice(prompt.length)} /> : text}
          {clippedError && <p class="console-error">ERROR: {clippedError}</p>}
        </div>
      ))}
    </div>
  );
}
