// The menu of a host, task, link or service. Each entry runs the command that it shows.

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Menu } from "../generated";
import type { Lab } from "../lab/lab";
import { t } from "../messages";
import { report } from "../notices";
import { Sign } from "./glyphs";
import { clamp } from "./layout";
import { boundsOf, subjectOf, targetOf } from "./target";

const SIGNS = { explain: "question", manage: "check", repair: "check", fault: "bolt" } as const;
const MARGIN = 8;

interface Options {
  /** The diagram shows a rerun. The lab's tasks and explanations would describe another run, so only faults are offered. */
  isRerun?: boolean;
}

/** A click handler for a diagram, and the menu that it has opened. */
export function useMenu(lab: Lab, { isRerun }: Options = {}) {
  const [opened, setOpened] = useState<{ menu: Menu; anchor: DOMRect }>();

  const open = async (clicked: SVGElement | HTMLElement) => {
    const element = (isRerun && clicked.closest(".host")?.querySelector<SVGElement>("[data-subject]")) || clicked;
    const anchor = boundsOf(element);
    let menu = await lab.simulator.call("menu", subjectOf(element));
    if (menu && isRerun)
      menu = { ...menu, details: [], entries: menu.entries.filter(({ kind }) => kind !== "explain") };
    // The subject may have gone since it was drawn.
    if (menu?.entries.length) setOpened({ menu, anchor });
  };
  const onClose = (command: string) => {
    setOpened(undefined);
    const entry = opened?.menu.entries.find((entry) => entry.command === command);
    if (entry) lab.send({ run: entry.command });
    if (entry?.kind !== "explain") return;
    lab.send({ console: true });
    document.querySelector(".console")?.scrollIntoView({ block: "nearest" });
  };
  const onClick = (event: Event) => {
    const element = targetOf(event);
    if (element) open(element).catch(report);
  };
  return { onClick, menu: opened && <FaultMenu {...opened} onClose={onClose} /> };
}

interface Props {
  menu: Menu;
  /** The place of what was clicked. */
  anchor: DOMRect;
  /** Receives the chosen command, if any. */
  onClose(command: string): void;
}

function FaultMenu({ menu, anchor, onClose }: Props) {
  const ref = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const dialog = ref.current;
    if (!dialog) return;
    dialog.showModal();
    dialog.querySelector<HTMLElement>(".menu-entry")?.focus();
    const { width, height } = dialog.getBoundingClientRect();
    const beside = [anchor.right + MARGIN, anchor.left - MARGIN - width].find(
      (left) => left >= MARGIN && left + width <= innerWidth - MARGIN,
    );
    const top = beside === undefined ? anchor.bottom + MARGIN : anchor.top;
    dialog.style.left = `${beside ?? clamp(anchor.left, MARGIN, innerWidth - MARGIN - width)}px`;
    dialog.style.top = `${clamp(top, MARGIN, innerHeight - MARGIN - height)}px`;
  }, [anchor]);

  const onKeyDown = (event: KeyboardEvent) => {
    const entries = [...(ref.current?.querySelectorAll<HTMLElement>(".menu-entry") ?? [])];
    const index = entries.indexOf(event.target as HTMLElement);
    const next = { ArrowDown: (index + 1) % entries.length, ArrowUp: index - 1, Home: 0, End: -1 }[event.key];
    if (next === undefined) return;
    event.preventDefault();
    entries.at(next)?.focus();
  };

  return (
    <dialog
      ref={ref}
      class="fault-menu"
      aria-labelledby="fault-menu-title"
      onClose={({ currentTarget }) => onClose(currentTarget.returnValue)}
      onClick={({ target, currentTarget }) => target === currentTarget && currentTarget.close()}
      onKeyDown={onKeyDown}
    >
      <form method="dialog">
        <div class="menu-heading">
          <h2 id="fault-menu-title">{menu.title}</h2>
          <button type="submit" value="" class="button compact quiet" aria-label={t("menu_close")}>
            <Sign name="cross" />
          </button>
          {menu.details.map((detail) => (
            <p key={detail}>{detail}</p>
          ))}
        </div>
        {menu.entries.map(({ kind, text, command }) => (
          <button key={command} type="submit" value={command} class={`menu-entry menu-${kind}`}>
            <Sign name={SIGNS[kind]} />
            <span>{text}</span> <code title={command}>{command}</code>
          </button>
        ))}
      </form>
    </dialog>
  );
}
