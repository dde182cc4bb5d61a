// The page's handle on a worker that runs the WebAssembly module.

import { signal } from "@preact/signals";
import {
  type Answer,
  type Argument,
  type DrillProgress,
  Problem,
  type RequestName,
  type Result,
  type WorkerMessage,
} from "./protocol";

const BUSY_AFTER_MS = 1000;
const WORKERS = { simulator: new URL("simulator.js", import.meta.url).href, offline: "offline.js" };

declare const trustedTypes: { createPolicy<Rules>(name: string, rules: Rules): Rules } | undefined;

const rules = { createScriptURL: (name: string) => WORKERS[name as keyof typeof WORKERS] };
const policy = typeof trustedTypes === "undefined" ? rules : trustedTypes.createPolicy("workers", rules);

/** The only script URLs that the Content Security Policy lets the page use. */
export const workerUrl = (name: keyof typeof WORKERS) => policy.createScriptURL(name);

export class Simulator {
  /** True once a request has taken long enough for the page to offer `stop`. */
  readonly busy = signal(false);
  readonly progress = signal<DrillProgress | undefined>(undefined);
  /** The percentage of the module that has arrived, until the worker first answers. */
  readonly downloaded = signal<number | undefined>(undefined);
  private worker?: Worker;
  private pending: ((reply: Answer) => void)[] = [];
  private busyTimer?: number;

  /** `onLost` is called when the worker's state is gone. The next request starts a new worker. */
  constructor(private readonly onLost = () => {}) {}

  async call<Name extends RequestName>(name: Name, argument: Argument<Name>) {
    this.worker ??= this.start();
    this.worker.postMessage({ [name]: argument });
    const reply = await new Promise<Answer>((resolve) => {
      if (this.pending.push(resolve) === 1) this.resetBusy();
    });
    if ("Err" in reply) throw new Problem(reply.Err.id, reply.Err.detail, reply.Err.source);
    return reply.Ok as Result<Name>;
  }

  /** Ends the worker. Pending requests fail with `stopped`. */
  stop() {
    this.terminate(new Problem("stopped"));
  }

  private start() {
    const worker = new Worker(workerUrl("simulator"));
    this.downloaded.value = 0;
    worker.onerror = (event) => this.terminate(new Problem("load_failed", event.message));
    worker.onmessage = ({ data }: MessageEvent<WorkerMessage>) => {
      if ("downloaded" in data) {
        this.downloaded.value = data.downloaded;
        return;
      }
      this.downloaded.value = undefined;
      if ("progress" in data) {
        this.progress.value = data.progress;
      } else if ("Err" in data && data.Err.id === "crashed") {
        this.terminate(data.Err);
      } else {
        this.pending.shift()?.(data);
        this.resetBusy();
      }
    };
    return worker;
  }

  private terminate(reason: Problem) {
    this.worker?.terminate();
    this.worker = this.progress.value = this.downloaded.value = undefined;
    for (const resolve of this.pending.splice(0)) resolve({ Err: reason });
    this.resetBusy();
    // Restarting after a failed download would loop.
    if (reason.id !== "load_failed") this.onLost();
  }

  private resetBusy() {
    clearTimeout(this.busyTimer);
    this.busy.value = false;
    if (!this.pending.length) return;
    this.busyTimer = window.setTimeout(() => {
      this.busy.value = true;
    }, BUSY_AFTER_MS);
  }
}
