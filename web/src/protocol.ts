// The requests and replies of the WebAssembly module. wasm/src/protocol.rs is the other side.

import type { Menu, Picture, PictureInput, Subject } from "./diagram/types";
import type { DrillProgress, DrillRequest, DrillResult } from "./drill/types";
import type { PaneInput, Panes } from "./lab/types";

/** File contents by relative path. */
export type Files = Record<string, string>;

export type Source =
  | "sandbox"
  | "machines"
  | "policies"
  | { lesson: { name: string; student?: string; random: number } }
  | { scenario: { name: string; files?: Files } }
  | { recording: string };

/** The displayed moment, if it is in the past, and the index of the displayed view. */
export interface Position {
  at?: string | null;
  view?: number;
}

export interface Target extends Position {
  source: Source;
  seed?: string;
}

export type Input =
  | "pause"
  | "slower"
  | "faster"
  | { key: string }
  | { text: string }
  | { paste: string }
  | { click: [column: number, row: number] }
  | { resize: [columns: number, rows: number] }
  | { tick: number }
  | { upload: Files }
  | { graphical: boolean }
  | { picture: PictureInput }
  | PaneInput;

/** From least to most complete. */
export const PROGRESS = ["new", "started", "assisted", "done"] as const;
export type Progress = (typeof PROGRESS)[number];

export interface Snapshot extends Position {
  recording: string;
  /** The paths of imported files. */
  files: string[];
  /** Whether the recording holds a file read by `put`, or a line that a command asked for. */
  hasInput: boolean;
  progress: Progress | null;
}

export interface Frame {
  rows: string[];
  cursor: [column: number, row: number] | null;
}

export interface Update {
  /** In terminal mode, present when there is something new to draw. */
  screen: Frame | null;
  /** In graphical mode, the panes that have changed. */
  panes: Partial<Panes & { picture: Picture | null }> | null;
  /** Present when there is something new to save. */
  snapshot: Snapshot | null;
  running: boolean;
  speed: number;
  title: string | null;
  lessonText: string | null;
  history: string[];
  copied: string | null;
  downloads: [name: string, text: string][];
  quit: boolean;
  next: boolean;
}

export interface Catalogue {
  custom: boolean;
  lessons: { id: string; number: number; title: string; minutes: number }[];
  scenarios: { name: string; about: string }[];
}

export interface OpenedLesson {
  id: string;
  student: string | null;
  next: string | null;
}

export interface Requests {
  locale(code: string): null;
  course(files: Files | null): string;
  catalogue(_: null): Catalogue;
  open(_: { target: Target; history: string[] }): {
    lesson: OpenedLesson | null;
    warnings: Problem[];
    needsTerminal: boolean;
  };
  input(input: Input): Update;
  snapshot(_: null): Snapshot;
  menu(subject: Subject): Menu | null;
  drill(request: DrillRequest): DrillResult;
  fingerprint(_: { name: string; seed?: string }): string;
}

export type Reply = { Ok: unknown } | { Err: Problem };

/** What the worker posts: any number of progress reports, and then the reply. */
export type WorkerMessage = Reply | { progress: DrillProgress };

/** An error or warning for the user: the id of a message in locales/, and text to show below it. */
export class Problem {
  constructor(
    readonly id: string,
    readonly detail = "",
  ) {}
}
