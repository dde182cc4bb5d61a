// Downloads and the clipboard.

import { RECORDING_HEAD } from "./files";
import { dismiss, notify } from "./notices";
import { Problem } from "./protocol";
import type { Simulator } from "./simulator";

/** Every download passes through here, so that a recording's confidential-looking files are always named. */
export function download(simulator: Simulator, name: string, text: string): void {
  const href = URL.createObjectURL(new Blob([text], { type: "application/octet-stream" }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
  if (!text.startsWith(RECORDING_HEAD)) return;
  dismiss("download_confidential");
  simulator.call("confidential", text).then(
    (files) => files && notify(new Problem("download_confidential", files), "status"),
    // Saved work can be downloaded even if the simulator has failed.
    () => {},
  );
}

/** Downloads exactly this recording. For an attempt, the name differs from that of the file to hand in. */
export function downloadRecording(simulator: Simulator, text: string, lesson?: string, student?: string) {
  const parts = lesson ? [student, lesson, "version"] : ["lab"];
  download(simulator, `${parts.filter(Boolean).join("-")}.rec`, text);
}

export async function copy(text: string) {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    return false;
  }
}
