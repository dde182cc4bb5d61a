// Serves dist/ on the loopback interface. It uses a sub-path, as GitHub Pages does.

import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { extname, join } from "node:path";
import { fileURLToPath } from "node:url";

const BASE = "/swarmlab/";
const TYPES: Record<string, string> = {
  ".html": "text/html",
  ".js": "text/javascript",
  ".css": "text/css",
  ".png": "image/png",
  ".svg": "image/svg+xml",
  ".txt": "text/plain",
  ".wasm": "application/wasm",
};

export async function serve(port = 0) {
  let folder = fileURLToPath(new URL("../dist", import.meta.url));
  const server = createServer(async (request, response) => {
    try {
      // Parsing resolves `..`.
      const { pathname } = new URL(request.url ?? "", "http://localhost");
      if (!pathname.startsWith(BASE)) throw new Error("outside the site");
      const name = pathname.slice(BASE.length) || "index.html";
      const content = await readFile(join(folder, name));
      response.writeHead(200, { "content-type": TYPES[extname(name)] ?? "application/octet-stream" }).end(content);
    } catch {
      response.writeHead(404).end(`Not found. Run web/build, and open ${BASE}`);
    }
  });
  await once(server.listen(port, "127.0.0.1"), "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}${BASE}`,
    /** Serves another folder at the same address. */
    publish(site: string): void {
      folder = site;
    },
    stop: () => server.close().closeAllConnections(),
  };
}
