// A whole class may load the site at once over one wireless network.

import { readdirSync, readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { expect, inRepository, test } from "./support";

test("the first download is at most 5.3 MB with gzip", () => {
  const files = readdirSync(inRepository("web/dist"), { recursive: true, withFileTypes: true }).filter(
    (entry) => entry.isFile() && !entry.parentPath.startsWith(inRepository("web/dist/manual")),
  );
  const sizes = files.map((file) => gzipSync(readFileSync(`${file.parentPath}/${file.name}`)).length);
  expect(sizes.reduce((sum, size) => sum + size)).toBeLessThanOrEqual(5_300_000);
});
