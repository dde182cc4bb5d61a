// The terminal mode: the terminal UI in xterm.js, which is downloaded when the mode is first used.

import { useEffect, useRef, useState } from "preact/hooks";
import { announce } from "../announcer";
import { t } from "../messages";
import { report } from "../notices";
import { fontSize, screenReader, theme } from "../settings";
import { Button } from "../ui/Button";
import type { Lab } from "./lab";
import type { Screen } from "./screen";

const TOUCH_KEYS = {
  esc: "Esc",
  tab: "Tab",
  "ctrl-c": "Ctrl-C",
  left: "←",
  up: "↑",
  down: "↓",
  right: "→",
  pageup: "PgUp",
  pagedown: "PgDn",
  enter: "Enter",
};

export function Terminal({ lab }: { lab: Lab }) {
  const container = useRef<HTMLDivElement>(null);
  const [screen, setScreen] = useState<Screen | undefined>(undefined);
  useEffect(() => {
    const loaded = import("./screen").then(async ({ Screen }) => {
      await Screen.loadFonts();
      const screen = container.current ? new Screen(container.current, lab.send) : undefined;
      setScreen(screen);
      return screen;
    });
    return () => void loaded.then((screen) => screen?.dispose(), report);
  }, [lab]);
  useEffect(() => lab.frame.subscribe((frame) => frame && screen?.draw(frame)), [lab, screen]);
  const [colours, size, reader] = [theme.value, Number(fontSize.get()), screenReader.get() === "true"] as const;
  useEffect(() => screen?.configure(colours, size || 0, reader), [screen, colours, size, reader]);
  const resizeFont = (step: number) => screen && fontSize.set(String(screen.fontSize() + step));

  return (
    <div class="terminal-mode">
      <section id="terminal" ref={container} aria-label={t("terminal_help")} translate={false} />
      <div id="lesson-text" class="hidden-text">
        {lab.lessonText}
      </div>
      <div class="touch-keys">
        {Object.entries(TOUCH_KEYS).map(([key, label]) => (
          <Button key={key} label={label} onClick={() => lab.send({ key })} />
        ))}
      </div>
      <div class="terminal-tools">
        <Playback lab={lab} />
        <Button class="quiet" label={t("smaller")} onClick={() => resizeFont(-1)} />
        <Button class="quiet" label={t("larger")} onClick={() => resizeFont(1)} />
        <Button
          class="quiet compact"
          icon="reader"
          label={t("reader")}
          pressed={reader}
          onClick={() => screenReader.set(`${!reader}`)}
        />
      </div>
    </div>
  );
}

const speedOf = (lab: Lab): string => t("speed", { speed: lab.speed.value });

/** Every command changes the speed too, so only the user's own change is announced. */
async function changeSpeed(lab: Lab, change: "slower" | "faster"): Promise<void> {
  await lab.apply(change);
  announce(speedOf(lab));
}

export function Playback({ lab }: { lab: Lab }) {
  const action = lab.running.value ? "pause" : "play";
  return (
    <div class="terminal-playback">
      <Button class="primary" icon={action} label={t(action)} onClick={() => lab.send("pause")} />
      <Button class="quiet" label={t("slower")} onClick={() => changeSpeed(lab, "slower").catch(report)} />
      <span id="speed">{speedOf(lab)}</span>
      <Button class="quiet" label={t("faster")} onClick={() => changeSpeed(lab, "faster").catch(report)} />
    </div>
  );
}
