// Downloads and the clipboard.

export function download(name: string, text: string) {
  const href = URL.createObjectURL(new Blob([text], { type: "application/octet-stream" }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

/** `swarmlab grade` expects the student's id in the file name. */
export function downloadRecording(text: string, lesson = "lab", student?: string | null) {
  download(student ? `${student}-${lesson}.rec` : `${lesson}.rec`, text);
}

export async function copy(text: string) {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    return false;
  }
}
