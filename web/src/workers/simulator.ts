// The worker that runs the WebAssembly module. It answers every request, in order.

import loadDecoder, { decompress } from "brotli-dec-wasm/web";
import { type Answer, Problem, type WorkerMessage } from "../protocol";

type Exports = { memory: WebAssembly.Memory; reserve(length: number): number; handle(): void };

/** The size of the compressed module. The response's length is of no use, because a server may compress it. */
declare const MODULE_BYTES: number;

/** Downloads the compressed module, and reports each further percent. */
async function download(): Promise<ArrayBuffer> {
  const response = await fetch("swarmlab.wasm.bin");
  if (!response.ok) throw new Error(`${response.url}: HTTP ${response.status}`);
  let received = 0;
  let reported = 0;
  const counter = new TransformStream<Uint8Array, Uint8Array>({
    transform(chunk, controller) {
      controller.enqueue(chunk);
      received += chunk.length;
      const downloaded = Math.floor((100 * received) / MODULE_BYTES);
      if (downloaded > reported) postMessage({ downloaded } satisfies WorkerMessage);
      reported = downloaded;
    },
  });
  return new Response(response.body?.pipeThrough(counter)).arrayBuffer();
}

/** Not all supported browsers can decompress Brotli for a script, so the site brings its own decoder. */
async function moduleBytes(): Promise<BufferSource> {
  const [compressed] = await Promise.all([download(), loadDecoder({ module_or_path: "brotli.wasm" })]);
  return decompress(new Uint8Array(compressed)) as Uint8Array<ArrayBuffer>;
}

async function load(): Promise<(request: unknown) => Answer> {
  let output = "";
  // Addresses arrive as signed integers.
  const memory = (address: number, length: number) => new Uint8Array(exports.memory.buffer, address >>> 0, length);
  const host = {
    now: () => Date.now(),
    progress: (verifying: number, done: number, total: number) =>
      postMessage({ progress: { verifying: verifying !== 0, done, total } } satisfies WorkerMessage),
    output(address: number, length: number) {
      output = new TextDecoder().decode(memory(address, length));
    },
  };
  // Unlike instantiateStreaming, this works whatever content type the server sends.
  const exports = (await WebAssembly.instantiate(await moduleBytes(), { host })).instance.exports as Exports;
  return (request) => {
    output = "";
    try {
      const bytes = new TextEncoder().encode(JSON.stringify(request));
      memory(exports.reserve(bytes.length), bytes.length).set(bytes);
      exports.handle();
      return JSON.parse(output);
    } catch (error) {
      return { Err: new Problem("crashed", output || String(error)) };
    }
  };
}

const handler = load().catch((error) => (): Answer => ({ Err: new Problem("load_failed", String(error)) }));
self.onmessage = async ({ data }) => postMessage((await handler)(data));
