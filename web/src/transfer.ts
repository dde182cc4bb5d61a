// Downloads and the clipboard.

export function download(name: string, text: string) {
  const href = URL.createObjectURL(new Blob([text], { type: "application/octet-stream" }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

/** Downloads exactly this recording. For an attempt, the name differs from that of the file to hand in. */
export function downloadRecording(text: string, lesson?: string, student?: string | null) {
  const parts = lesson ? [student, lesson, "version"] : ["lab"];
  download(`${parts.filter(Boolean).join("-")}.rec`, text);
}

export async function copy(text: string) {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    return false;
  }
}
