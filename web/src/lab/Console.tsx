// The output of commands, and the prompt below it.

import { useComputed } from "@preact/signals";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Lab } from "../lab";
import { t } from "../messages";
import { Button } from "../ui/Button";
import { Prompt } from "./Prompt";

/** A prompt such as `m1 t=12s$ `, and the command after it. */
const COMMAND = /^(\S+ \S+s(?: \(past\))?\$ )(.*)/;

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
      {lines.map(([line, isTable], index) => {
        const [, prompt, command] = COMMAND.exec(line) ?? [];
        return (
          <div key={index} class={prompt ? "console-command" : isTable ? "console-table" : undefined}>
            {prompt && <span>{prompt}</span>}
            {command ?? line}
          </div>
        );
      })}
    </div>
  );
}
