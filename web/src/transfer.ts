// Downloads and the clipboard.

import { dismiss, notify } from "./notices";
import { Problem } from "./protocol";
import type { Simulator } from "./simulator";

export function download(name: string, text: string) {
  const href = URL.createObjectURL(new Blob([text], { type: "application/octet-stream" }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

/** Downloads a file and, if it is a recording, names its confidential-looking files. It works without a simulator too. */
export function downloadChecked(simulator: Simulator, name: string, text: string) {
  download(name, text);
  dismiss("download_confidential");
  simulator.call("confidential", text).then(
    (files) => files && notify(new Problem("download_confidential", files), "status"),
    () => {},
  );
}

/** Downloads exactly this recording. For an attempt, the name differs from that of the file to hand in. */
export function downloadRecording(simulator: Simulator, text: string, lesson?: string, student?: string) {
  const parts = lesson ? [student, lesson, "version"] : ["lab"];
  downloadChecked(simulator, `${parts.filter(Boolean).join("-")}.rec`, text);
}

export async function copy(text: string) {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    return false;
  }
}
