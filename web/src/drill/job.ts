// The drill's input and result. They outlive the page, so that the user can come back from a finding's run.
// A stack file may hold secrets, so it is never stored.

import { signal } from "@preact/signals";
import { toBase64 } from "../files";
import type { DrillResult, Upload } from "../generated";
import { t } from "../messages";
import { notify } from "../notices";
import { type Files, Problem } from "../protocol";
import { Simulator } from "../simulator";
import { download } from "../transfer";
import { forEditor, inFormOf, withMarkOf } from "./text";

/** A stack, and the files that came with it. */
interface Draft {
  path: string;
  text: string;
  files: Files;
}

/** The result of a drill, and what it was given. */
interface Outcome {
  input: string;
  path: string;
  steps: string[];
  result: DrillResult | Problem;
}

export class DrillJob {
  /** The file that was last put into the editor. */
  readonly source = signal({ path: "stack.yml" });
  /** With the line ends of its file. */
  readonly text = signal("");
  /** The files that the stack may refer to, in Base64. */
  readonly files = signal<Files>({});
  /** The typed texts that a drop or the fixes have replaced, newest last. */
  readonly replaced = signal<Draft[]>([]);
  /** The commands that the applied fixes need before a deploy. */
  private readonly fixSteps = signal<string[]>([]);
  readonly variables = signal("");
  /** As many as `swarmlab drill` uses. */
  readonly seeds = signal(10);
  /** As typed. Without them, the drill chooses a cluster that fits the stack. */
  readonly managers = signal("");
  readonly workers = signal("");
  /** Names of services, separated by spaces or commas. */
  readonly standIns = signal("");
  readonly running = signal(false);
  readonly outcome = signal<Outcome | undefined>(undefined);
  /** A worker of its own, so that cancelling loses nothing else. */
  readonly simulator = new Simulator();

  /** The stack as it was put into the editor. */
  private loaded = "";
  /** The files that were dropped without a stack since then. They may belong to the next one. */
  private loose: Files = {};
  /** Each stack that has left the editor, by its text there. */
  private readonly left = new Map<string, Draft>();

  /** Whether a reload would lose something that was typed. */
  get hasUnsavedText() {
    return this.isTyped || this.replaced.value.length > 0;
  }

  private get isTyped(): boolean {
    return this.text.value.trim() !== "" && this.text.value !== this.loaded;
  }

  /** The steps of the applied fixes, as long as the text has a label that they set. */
  get steps(): string[] {
    const labels = this.fixSteps.value.flatMap((step) => step.match(/--label-add ([^=]+)/)?.[1] ?? []);
    return labels.some((label) => this.text.value.includes(label)) ? this.fixSteps.value : [];
  }

  /** Whether a `.env` was dropped. Like `docker stack deploy`, a drill takes no variables from it. */
  get hasDotEnv(): boolean {
    return Object.keys(this.files.value).some((path) => /(^|\/)\.env$/.test(path));
  }

  /** Changes whenever a drill could give another result. */
  get input() {
    const options = [this.variables, this.seeds, this.managers, this.workers, this.standIns];
    return JSON.stringify([this.source.value.path, this.text, this.files, options]);
  }

  setStack(path: string, text: string) {
    this.replaceText(path, text);
    this.loaded = text;
  }

  /** Takes the editor's text. If an undo or a redo has brought back another stack, its name and its files return too. */
  edit(text: string): void {
    const earlier = this.left.get(text);
    if (earlier && earlier.path !== this.source.value.path) {
      this.show(earlier);
      return;
    }
    const original = this.text.value.includes("\n") ? this.text.value : this.loaded;
    this.text.value = inFormOf(original, text);
  }

  /** Brings back the text that was last replaced. What has been typed since takes its turn after the others. */
  restore(): void {
    const others = [...this.replaced.value];
    const draft = others.pop();
    if (!draft) return;
    this.replaced.value = this.isTyped && this.text.value !== draft.text ? [this.draft, ...others] : others;
    this.show(draft);
  }

  private show({ path, text, files }: Draft): void {
    if (this.text.value) this.left.set(forEditor(this.text.value), this.draft);
    this.left.delete(forEditor(text));
    this.text.value = text;
    this.files.value = files;
    this.source.value = { path };
  }

  private get draft(): Draft {
    return { path: this.source.value.path, text: this.text.value, files: this.files.value };
  }

  private replaceText(path: string, text: string): void {
    if (this.isTyped && this.text.value !== text) this.replaced.value = [...this.replaced.value, this.draft];
    this.show({ path, text, files: this.files.value });
  }

  /** Replaces the editor's text with one that exists nowhere else, and tests that. */
  applyFixes(text: string, steps: string[]) {
    this.fixSteps.value = [...new Set([...this.fixSteps.value, ...steps])];
    this.replaceText(this.source.value.path, text);
    return this.run();
  }

  /** Puts the likeliest stack among dropped files into the editor, and keeps the other files. */
  load({ files, withheld, stacks }: Upload) {
    const [stack, ...otherStacks] = stacks.map(([path, text]) => ({ path, text }));
    if (otherStacks.length)
      notify(new Problem("several_stacks", otherStacks.map(({ path }) => path).join("\n")), "status");
    if (stack?.text.includes("\ufffd")) throw new Problem("not_utf8", stack.path);
    // A YAML file without services that arrives later is a configuration file of the stack.
    const isNew = stack && (!this.text.value || /^services:/m.test(stack.text));
    const others = Object.entries({ ...files, ...withheld }).filter(([path]) => !isNew || path !== stack.path);
    let earlier = this.files.value;
    if (isNew) {
      // A folder is a whole project. A stack without one may be an edited copy, which still needs the earlier files.
      earlier = stack.path.includes("/") ? this.loose : besideStack(earlier, this.source.value.path);
      this.setStack(stack.path, withMarkOf(files[stack.path] ?? "", stack.text));
    }
    this.files.value = { ...earlier, ...Object.fromEntries(others) };
    this.loose = isNew ? {} : { ...this.loose, ...Object.fromEntries(others) };
  }

  /** Downloads a text under the name of its stack, after the commands that it needs as a comment. */
  download(path: string, text: string, steps: string[]): void {
    const comment = steps.length ? [t("drill_prerequisites"), ...steps.map((step) => `  ${step}`)] : [];
    const commented = comment.map((line) => `# ${line}\n`).join("") + forEditor(text);
    download(this.simulator, path.replace(/.*\//, ""), inFormOf(text, commented));
  }

  async run() {
    if (this.running.value) return;
    const { input, steps } = this;
    const { path } = this.source.value;
    const files = { ...this.files.value, [path]: toBase64(new TextEncoder().encode(this.text.value)) };
    this.running.value = true;
    this.outcome.value = undefined;
    const result = await this.request(path, files).catch((problem: Problem) =>
      problem.id === "stopped" ? new Problem("drill_cancelled") : problem,
    );
    // WebAssembly memory never shrinks.
    this.simulator.stop();
    this.outcome.value = { input, path, steps, result };
    this.running.value = false;
  }

  private async request(path: string, files: Files) {
    return this.simulator.call("drill", {
      path,
      files,
      variables: this.variables.value,
      seeds: this.seeds.value,
      managers: nodeCount(this.managers.value),
      workers: nodeCount(this.workers.value),
      standIns: this.standIns.value.split(/[\s,]+/).filter(Boolean),
    });
  }
}

/** Renames files as if the stack at `stackPath` had been dropped without its folders. The nearest file gets a shared name. */
function besideStack(files: Files, stackPath: string): Files {
  let moved = Object.entries(files);
  for (const folder of stackPath.split("/").slice(0, -1)) {
    const prefix = `${folder}/`;
    const outside = moved.filter(([path]) => !path.startsWith(prefix));
    const inside = moved.filter(([path]) => path.startsWith(prefix));
    moved = [...outside, ...inside.map(([path, content]): [string, string] => [path.slice(prefix.length), content])];
  }
  return Object.fromEntries(moved);
}

function nodeCount(text: string) {
  if (!/^\s*\d{0,6}\s*$/.test(text)) throw new Problem("bad_node_count", text);
  return text.trim() ? Number(text) : null;
}
