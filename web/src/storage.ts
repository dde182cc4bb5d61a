// Settings, progress and saved labs. localStorage writes synchronously, so closing the tab cannot cancel a save.
// Each lab and each lesson's progress has its own key, so tabs do not overwrite each other's work.

import { notify } from "./notices";
import { type Position, PROGRESS, Problem, type Progress } from "./protocol";

/** Other copies of the site may share this origin. */
const PREFIX = `swarmlab:${new URL(".", location.href).pathname}:`;

/** Values that the browser refused to store. They last as long as the page. */
const unsaved = new Map<string, string>();

export interface SavedLab extends Position {
  id: string;
  title: string;
  savedAt: number;
  recording: string;
  lesson?: string;
  student: string;
  progress: Progress | null;
}

/** Even reading `localStorage` throws when site data is blocked. */
function storage(): Storage | undefined {
  try {
    return localStorage;
  } catch {
    return undefined;
  }
}

export const read = (key: string) => unsaved.get(key) ?? storage()?.getItem(PREFIX + key) ?? undefined;

export function readJson<Type>(key: string): Type | undefined {
  try {
    return JSON.parse(read(key) ?? "");
  } catch {
    return undefined;
  }
}

export function write(key: string, value: string) {
  try {
    localStorage.setItem(PREFIX + key, value);
    unsaved.delete(key);
  } catch (error) {
    const full = error instanceof DOMException && error.name === "QuotaExceededError";
    if (!unsaved.has(key)) notify(new Problem(full ? "storage_full" : "storage_disabled"));
    unsaved.set(key, value);
  }
}

export function remove(key: string) {
  unsaved.delete(key);
  storage()?.removeItem(PREFIX + key);
}

export const student = () => read("student") ?? "";

export function progress(lesson: string, who = student()): Progress {
  return PROGRESS.find((state) => state === read(`progress:${lesson}:${who}`)) ?? "new";
}

export function savedLab(id: string): SavedLab | undefined {
  const lab = readJson<SavedLab>(`lab:${id}`);
  return typeof lab?.recording === "string" && Number.isFinite(lab.savedAt) ? lab : undefined;
}

/** Newest first. */
export function savedLabs(): SavedLab[] {
  const stored = Object.keys(storage() ?? {}).filter((key) => key.startsWith(PREFIX));
  const keys = new Set([...stored.map((key) => key.slice(PREFIX.length)), ...unsaved.keys()]);
  return [...keys]
    .filter((key) => key.startsWith("lab:"))
    .flatMap((key) => savedLab(key.slice("lab:".length)) ?? [])
    .sort((a, b) => b.savedAt - a.savedAt);
}

/** Returns whether the lab will outlive the page. */
export function saveLab(lab: SavedLab): boolean {
  write(`lab:${lab.id}`, JSON.stringify(lab));
  if (
    lab.lesson &&
    lab.progress &&
    PROGRESS.indexOf(lab.progress) > PROGRESS.indexOf(progress(lab.lesson, lab.student))
  ) {
    write(`progress:${lab.lesson}:${lab.student}`, lab.progress);
  }
  return !unsaved.has(`lab:${lab.id}`);
}

export const deleteLab = (id: string) => remove(`lab:${id}`);

export function commandHistory(): string[] {
  const lines = readJson("history");
  return Array.isArray(lines) ? lines.map(String) : [];
}

export function addToHistory(lines: string[]) {
  const kept = [...commandHistory(), ...lines].filter((line) => line.length <= 1000).slice(-200);
  write("history", JSON.stringify(kept));
}
