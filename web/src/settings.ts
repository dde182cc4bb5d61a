// The user's preferences, as signals that are kept in local storage.

import { computed, signal } from "@preact/signals";
import { read, write } from "./storage";

/** `undefined` until the user has chosen a value. */
function setting<Value extends string>(key: string) {
  const value = signal(read(key) as Value | undefined);
  return {
    get: () => value.value,
    set(chosen: Value) {
      write(key, chosen);
      value.value = chosen;
    },
  };
}

export type Mode = "diagram" | "terminal";

export const chosenMode = setting<Mode>("mode");
export const chosenTheme = setting<"light" | "dark">("theme");
/** Of the terminal mode, in pixels. */
export const fontSize = setting("font-size");
export const screenReader = setting<"true" | "false">("screen-reader");

const lightQuery = matchMedia("(prefers-color-scheme: light)");
const prefersLight = signal(lightQuery.matches);
lightQuery.onchange = () => {
  prefersLight.value = lightQuery.matches;
};

export const theme = computed((): "light" | "dark" => {
  const chosen = chosenTheme.get();
  return chosen === "light" || (chosen !== "dark" && prefersLight.value) ? "light" : "dark";
});

/** On a touch screen, focusing a text field opens a keyboard that covers half of the page. */
export const isTouchScreen = () => matchMedia("(pointer: coarse)").matches;
