// The output of commands, and the prompt below it.

import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { ScrollAnchor } from "../generated";
import { type Reference, references } from "../manual";
import { t } from "../messages";
import { Button } from "../ui/Button";
import { Command } from "../ui/Command";
import { Linked } from "../ui/Linked";
import type { Lab } from "./lab";
import { Prompt } from "./Prompt";
import { Cells, type Column, tableColumns } from "./tables";

/** The first commands of any investigation. They reveal nothing about an incident. */
const FIRST_LOOK = ["docker service ls", "docker node ls"];

const MARGIN_PX = 8;

export function Console({ lab }: { lab: Lab }) {
  const [enlarged, setEnlarged] = useState(false);
  return (
    <section class={enlarged ? "console enlarged" : "console"} aria-label={t("console")} translate={false}>
      <Output lab={lab} />
      <Prompt lab={lab}>
        <Button
          class="quiet compact console-size"
          icon={enlarged ? "collapse" : "expand"}
          label={t("console_enlarge")}
          pressed={enlarged}
          onClick={() => setEnlarged(!enlarged)}
        />
      </Prompt>
    </section>
  );
}

/** The output alone, to read while the editor has the keyboard. */
export function Transcript({ lab }: { lab: Lab }) {
  return (
    <section class="console transcript" aria-label={t("console")} translate={false}>
      <Output lab={lab} keepsColumns />
    </section>
  );
}

/** The part of the output that holds a step's evidence, with the command if that comes directly before it. */
function evidenceSpan(log: HTMLElement): { top: number; bottom: number } | undefined {
  const evidence = [...log.querySelectorAll<HTMLElement>("[data-evidence]")];
  const first = log.querySelector<HTMLElement>(".console-command:has(+ [data-evidence]), [data-evidence]");
  const last = evidence.at(-1);
  if (!first || !last) return undefined;
  return { top: first.offsetTop - MARGIN_PX, bottom: last.offsetTop + last.offsetHeight + MARGIN_PX };
}

/** The scroll position that shows the anchor. Evidence is shown with as much of the last command as fits. */
function restingTop(log: HTMLElement, anchor: ScrollAnchor): number {
  const command = [...log.querySelectorAll<HTMLElement>(".console-command")].at(-1);
  if (!command || anchor === "end") return log.scrollHeight;
  const start = command.offsetTop - MARGIN_PX;
  const span = evidenceSpan(log);
  if (!span || anchor === "command") return start;
  return Math.min(Math.max(start, span.bottom - log.clientHeight), span.top);
}

/** The height of the last command with its output. */
function lastOutputHeight(log: HTMLElement): number {
  const command = [...log.querySelectorAll<HTMLElement>(".console-command")].at(-1);
  const last = log.querySelector<HTMLElement>(":scope > :last-child");
  return command && last ? last.offsetTop + last.offsetHeight - command.offsetTop + 2 * MARGIN_PX : 0;
}

function Output({ lab, keepsColumns }: { lab: Lab; keepsColumns?: boolean }) {
  const [log, ruler] = [useRef<HTMLElement>(null), useRef<HTMLSpanElement>(null)];
  const lines = lab.output.value;
  const tables = useMemo(() => tableColumns(lines), [lines]);
  const links = useMemo(() => references(lines.map(([text, , prompt]) => text.slice(prompt?.length))), [lines]);

  const scroll = () => {
    if (!log.current) return;
    const span = evidenceSpan(log.current);
    log.current.style.setProperty("--output-height", `${lastOutputHeight(log.current)}px`);
    log.current.style.setProperty("--evidence-height", `${span ? span.bottom - span.top : 0}px`);
    log.current.scrollTo(0, restingTop(log.current, lab.anchor.peek()));
  };
  useLayoutEffect(scroll, [lines, lab.anchor.value]);

  useEffect(() => {
    let reported = 0;
    const observer = new ResizeObserver(([entry]) => {
      const columns = Math.floor((entry?.contentRect.width ?? 0) / (ruler.current?.getBoundingClientRect().width || 8));
      if (columns !== reported && !keepsColumns) lab.send({ columns });
      reported = columns;
      // Scrolling may resize the output, which an observer must not do.
      requestAnimationFrame(scroll);
    });
    if (log.current) observer.observe(log.current);
    return () => observer.disconnect();
  }, [lab]);

  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it
    <section class="console-output" ref={log} aria-label={t("console_output")} tabIndex={0}>
      <span class="console-ruler" ref={ruler} aria-hidden="true" />
      {lines.length === 0 && lab.lessonView.value?.phase === "incident" && (
        <div class="console-start">
          {t("console_start")}
          {FIRST_LOOK.map((run) => (
            <Button key={run} icon="play" label={run} onClick={() => lab.send({ run })} />
          ))}
        </div>
      )}
      {lines.map(([text, isTable, prompt, clippedError, isEvidence], index) => (
        <div
          key={index}
          class={prompt ? "console-command" : isTable ? "table-row" : undefined}
          data-evidence={isEvidence || undefined}
        >
          {prompt && <span>{prompt}</span>}
          <Line
            text={text.slice(prompt?.length)}
            isCommand={Boolean(prompt)}
            links={links[index]}
            columns={tables[index]}
          />
          {clippedError && <p class="console-error">ERROR: {clippedError}</p>}
        </div>
      ))}
    </section>
  );
}

interface LineProps {
  text: string;
  isCommand: boolean;
  links?: Reference[];
  columns?: Column[];
}

function Line({ text, isCommand, links, columns }: LineProps) {
  if (links?.length) return <Linked text={text} links={links} />;
  if (isCommand) return <Command line={text} />;
  return <Cells row={text} columns={columns} />;
}
