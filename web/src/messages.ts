// The page's own text, from the Fluent files in web/locales.

import { FluentBundle, FluentResource, type FluentVariable } from "@fluent/bundle";
import { signal } from "@preact/signals";

declare const CATALOGUES: Record<string, string>;

export const LANGUAGES = Object.keys(CATALOGUES);

const bundles = new Map(
  LANGUAGES.map((code) => {
    const bundle = new FluentBundle(code, { useIsolating: false });
    // English fills the gaps in a translation.
    bundle.addResource(new FluentResource(`${CATALOGUES.en}\n${CATALOGUES[code]}`), { allowOverrides: true });
    return [code, bundle];
  }),
);

const current = signal("en");

/** A component that reads the language, also through `t`, is drawn again when it changes. */
export const language = () => current.value;

export function t(id: string, values?: Record<string, FluentVariable>, code = language()): string {
  const bundle = bundles.get(code);
  const pattern = bundle?.getMessage(id)?.value;
  if (!bundle || !pattern) throw new Error(`unknown message: ${id}`);
  return bundle.formatPattern(pattern, values);
}

/** Switches to the first of the languages that the page has. */
export function chooseLanguage(preferred: (string | null | undefined)[]) {
  const codes = preferred.map((tag) => tag?.split("-")[0] ?? "");
  current.value = document.documentElement.lang = codes.find((code) => bundles.has(code)) ?? "en";
}
