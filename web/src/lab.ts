// An open lab: drives its clock, publishes its state as signals and saves it.

import { batch, signal } from "@preact/signals";
import type { Picture } from "./diagram/types";
import type { Draft, EditorView, LessonView, Panes, PromptView } from "./lab/types";
import type { Link } from "./link";
import { notify, report } from "./notices";
import {
  type Frame,
  type Input,
  type OpenedLesson,
  type Position,
  Problem,
  type Snapshot,
  type Update,
} from "./protocol";
import type { Mode } from "./settings";
import type { Simulator } from "./simulator";
import { addToHistory, type SavedLab, savedLab, saveLab } from "./storage";
import { copy, download, downloadRecording } from "./transfer";

const FRAME_MS = 50;
/** A longer gap, as in a background tab, is not made up for. */
const MAX_TICK_MS = 200;
const CHECKPOINT_MS = 1000;

/** Kept in `history.state`, so that each tab reloads its own lab while the address stays a link that others can open. */
export interface TabState extends Position {
  lab?: string;
}

export interface Origin {
  title: string;
  /** What this tab last read or wrote. Any other stored content is another tab's work. */
  saved?: SavedLab;
  /** The link to a built-in scenario, as long as the lab is unchanged. */
  link?: Link;
}

export class Lab {
  readonly mode = signal<Mode>("diagram");
  readonly presenting = signal(false);
  /** "busy" while the simulator has unanswered input. */
  readonly state = signal<"busy" | "running" | "paused">("busy");
  readonly running = signal(false);
  readonly speed = signal(1);
  readonly title = signal("");
  readonly isStored = signal(true);

  readonly output = signal<Panes["output"]>([]);
  readonly prompt = signal<PromptView | undefined>(undefined);
  readonly lessonView = signal<LessonView | null>(null);
  /** Null during an incident, which shows only what Docker reports. */
  readonly picture = signal<Picture | null>(null);
  readonly editor = signal<EditorView | null>(null);
  /** Set when the simulator, not the user, has changed the prompt's line. */
  readonly draft = signal<Draft | undefined>(undefined);
  /** Inputs in flight that change the prompt's line. Until they are answered, the text field is out of date. */
  pendingEdits = 0;

  /** The terminal mode's screen, and its lesson text for screen readers. */
  readonly frame = signal<Frame | undefined>(undefined);
  readonly lessonText = signal("");

  /** False while the simulator may hold another lab. */
  active = true;
  private edited = false;
  private pending = 0;
  private lastTick = 0;
  private tickTimer?: number;
  private checkpointTimer?: number;

  constructor(
    readonly simulator: Simulator,
    readonly origin: Origin,
    readonly lesson: OpenedLesson | null,
    private readonly onQuit: (nextLesson?: string | null) => void,
  ) {}

  /** For event handlers: sends input, and reports a failure to the user. */
  readonly send = (input: Input) => void this.apply(input).catch(report);

  async setMode(mode: Mode) {
    await this.apply({ graphical: mode === "diagram" });
    this.mode.value = mode;
  }

  async apply(input: Input) {
    if (!this.active) return;
    const edits = Number(
      typeof input === "object" && ["press", "type", "insert", "complete"].some((name) => name in input),
    );
    this.pending++;
    this.pendingEdits += edits;
    this.state.value = "busy";
    const update = await this.simulator.call("input", input).finally(() => {
      this.pending--;
      this.pendingEdits -= edits;
    });
    this.origin.title = update.title ?? this.origin.title;
    if (update.snapshot) this.save(update.snapshot);
    if (update.history.length) addToHistory(update.history);
    for (const [name, text] of update.downloads) download(name, text);
    if (!this.active) return;
    if (update.quit) {
      this.active = false;
      return this.onQuit(update.next ? this.lesson?.next : null);
    }
    batch(() => this.show(update));
    if (edits && !this.pendingEdits && this.prompt.value) this.draft.value = [...this.prompt.value.draft];
    if (update.running) this.scheduleTick();
    this.checkpointTimer ??= window.setTimeout(() => this.checkpoint().catch(report), CHECKPOINT_MS);
    if (update.copied && !(await copy(update.copied))) notify(new Problem("copy_failed", update.copied));
  }

  snapshot() {
    return this.simulator.call("snapshot", null);
  }

  async download() {
    downloadRecording((await this.snapshot()).recording, this.lesson?.id, this.lesson?.student);
  }

  save({ recording, progress, at, view }: Snapshot) {
    let id = this.origin.saved?.id;
    if (this.changedElsewhere()) {
      notify(new Problem("other_tab"), "status");
      id = undefined;
    }
    id ??= Math.random().toString(36).slice(2);
    const [lesson, student] = [this.lesson?.id, this.lesson?.student ?? ""];
    this.origin.saved = {
      id,
      title: this.origin.title,
      savedAt: Date.now(),
      recording,
      lesson,
      student,
      progress,
      at,
      view,
    };
    this.origin.link = undefined;
    this.edited = true;
    this.isStored.value = saveLab(this.origin.saved);
    this.remember({ at, view });
  }

  /** Makes a reload of this tab return to this lab. */
  private remember({ at, view }: Position) {
    const state: TabState = { lab: this.origin.saved?.id, at, view };
    // Browsers limit how often the state may be replaced.
    if (this.active && JSON.stringify(state) !== JSON.stringify(history.state)) history.replaceState(state, "");
  }

  private changedElsewhere() {
    const { saved } = this.origin;
    return saved !== undefined && savedLab(saved.id)?.recording !== saved.recording;
  }

  /** Stores what changes without a command: the time and the view. Only watching a lab never makes a copy of it. */
  private async checkpoint() {
    this.checkpointTimer = undefined;
    if (!this.active) return;
    const snapshot = await this.snapshot();
    if (this.edited && !this.changedElsewhere()) this.save(snapshot);
    else this.remember(snapshot);
  }

  private scheduleTick() {
    const start = performance.now();
    this.tickTimer ??= window.setTimeout(
      () => {
        this.tickTimer = undefined;
        // Ticks must not pile up ahead of Ctrl-C.
        if (this.pending) return this.scheduleTick();
        const now = performance.now();
        const elapsed = now - (start - this.lastTick < MAX_TICK_MS ? this.lastTick : start);
        this.lastTick = now;
        // At the speed of commands, 10 ms is one slice of the simulation, so they end at the same time on any machine.
        this.send({ tick: Math.min(Math.round(elapsed / 10) * 10, MAX_TICK_MS) });
      },
      FRAME_MS - Math.min(start - this.lastTick, FRAME_MS),
    );
  }

  private show({ screen, panes, running, speed, lessonText }: Update) {
    if (screen) this.frame.value = screen;
    if (panes?.output) this.output.value = panes.output;
    if (panes?.prompt) this.prompt.value = panes.prompt;
    if (panes?.lesson !== undefined) this.lessonView.value = panes.lesson;
    if (panes?.picture !== undefined) this.picture.value = panes.picture;
    if (panes?.editor !== undefined) this.editor.value = panes.editor;
    if (!this.pending) this.state.value = running ? "running" : "paused";
    if (!running) this.lessonText.value = lessonText ?? "";
    this.running.value = running;
    this.speed.value = speed;
    this.title.value = this.origin.title;
  }
}
