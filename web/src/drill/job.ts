// The drill's input and result. They outlive the page, so that the user can come back from a finding's run.
// A stack file may hold secrets, so it is never stored.

import { signal } from "@preact/signals";
import { toBase64 } from "../files";
import type { DrillResult, Upload } from "../generated";
import { notify } from "../notices";
import { type Files, Problem } from "../protocol";
import { Simulator } from "../simulator";

export class DrillJob {
  /** The file that was last put into the editor. */
  readonly source = signal({ path: "stack.yml" });
  readonly text = signal("");
  /** The files that the stack may refer to, in Base64. */
  readonly files = signal<Files>({});
  readonly variables = signal("");
  /** As many as `swarmlab drill` uses. */
  readonly seeds = signal(10);
  /** As typed. Without them, the drill chooses a cluster that fits the stack. */
  readonly managers = signal("");
  readonly workers = signal("");
  /** Names of services, separated by spaces or commas. */
  readonly standIns = signal("");
  readonly running = signal(false);
  /** The outcome of the last drill, and its input. */
  readonly outcome = signal<{ input: string; result: DrillResult | Problem } | undefined>(undefined);
  /** A worker of its own, so that cancelling loses nothing else. */
  readonly simulator = new Simulator();

  /** The stack as it was put into the editor. */
  private loaded = "";

  /** Whether a reload would lose something that was typed. */
  get hasUnsavedText() {
    return this.text.value.trim() !== "" && this.text.value !== this.loaded;
  }

  /** Changes whenever a drill could give another result. */
  get input() {
    const options = [this.variables, this.seeds, this.managers, this.workers, this.standIns];
    return JSON.stringify([this.source.value.path, this.text, this.files, options]);
  }

  setStack(path: string, text: string) {
    this.text.value = this.loaded = text;
    this.source.value = { path };
  }

  /** Replaces the editor's text with one that exists nowhere else, and tests that. */
  applyFixes(text: string) {
    this.text.value = text;
    this.source.value = { ...this.source.value };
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
    this.files.value = { ...(isNew ? {} : this.files.value), ...Object.fromEntries(others) };
    if (isNew) this.setStack(stack.path, stack.text);
  }

  async run() {
    if (this.running.value) return;
    const [{ path }, input] = [this.source.value, this.input];
    const files = { ...this.files.value, [path]: toBase64(new TextEncoder().encode(this.text.value)) };
    this.running.value = true;
    this.outcome.value = undefined;
    const result = await this.request(path, files).catch((problem: Problem) =>
      problem.id === "stopped" ? new Problem("drill_cancelled") : problem,
    );
    // WebAssembly memory never shrinks.
    this.simulator.stop();
    this.outcome.value = { input, result };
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

function nodeCount(text: string) {
  if (!/^\s*\d{0,6}\s*$/.test(text)) throw new Problem("bad_node_count", text);
  return text.trim() ? Number(text) : null;
}
