// The console, the lesson panel and the editor as data. src/tui/panes.rs in the library is the other side.

/** The text before and after the cursor. */
export type Draft = [before: string, after: string];

export type PaneInput =
  /** Returns to the present. */
  | "now"
  | "closeEditor"
  | { columns: number }
  | { draft: Draft }
  /** Types text at the cursor. */
  | { type: string }
  /** Presses a key of the line editor. */
  | { press: string }
  /** Chooses an item of the completion menu. */
  | { complete: number }
  /** Replaces the draft. */
  | { insert: string }
  /** Enters a line, and keeps the draft. */
  | { run: string }
  /** Gives a line to the lesson, even while a command reads the terminal. */
  | { lesson: string }
  /** Answers whether a line that was typed in the past may start a branch. */
  | { fork: boolean }
  | { edit: string }
  | { save: { text: string; close: boolean } };

export interface PromptView {
  /** Empty while a command runs. */
  label: string;
  draft: Draft;
  /** The rest of a line from the history. */
  suggestion: string | null;
  menu: { items: [word: string, description: string][]; chosen: number | null } | null;
  busy: boolean;
  /** Lines that wait for the running command. */
  queued: string[];
  status: string | null;
  /** The line that waits for the answer to `fork`. */
  fork: string | null;
}

export interface EditorView {
  /** Changes when another file is opened. */
  id: number;
  path: string;
  text: string;
  line: number;
  yaml: boolean;
  modified: boolean;
  message: string | null;
  check: "skipped" | "passed" | { failed: FileError };
}

export interface FileError {
  line: number | null;
  message: string;
}

export type Span = { text: string } | { code: string } | { command: string } | { link: string };

export type Tone = "info" | "hint" | "success" | "failure";

export interface Choice {
  label: string;
  /** The input that chooses it. */
  line: string;
  text: Span[];
  chosen: boolean;
}

export type Block =
  | { paragraph: Span[] }
  | { lead: Span[] }
  | { remark: Span[] }
  | { list: Span[][] }
  | { listing: string[] }
  | { commands: { line: string; next: boolean }[] }
  | { options: Choice[] }
  | { groups: [title: string, options: Choice[]][] }
  | "confidence"
  | { goals: { text: Span[]; met: boolean }[] }
  | { note: { tone: Tone; title: string; blocks: Block[] } };

export interface LessonAction {
  /** Names the button's message. */
  kind: string;
  line: string;
  primary: boolean;
}

export interface LessonView {
  /** Such as "Step 2 of 7". */
  position: string;
  title: string;
  /** Completed and total steps. */
  progress: [done: number, total: number];
  phase: string;
  past: boolean;
  blocks: Block[];
  actions: LessonAction[];
}

export interface Panes {
  output: [line: string, isTable: boolean][];
  prompt: PromptView;
  lesson: LessonView | null;
  editor: EditorView | null;
}
