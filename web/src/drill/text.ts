// An editor holds text with LF and without a byte order mark. A patch and a fixed file must match the file's own bytes.

import { fromBase64 } from "../files";

const MARK = "\ufeff";

export const forEditor = (text: string): string => text.replace(/^\ufeff/, "").replaceAll("\r\n", "\n");

/** Gives an editor's text the line ends and the byte order mark of `original`. */
export function inFormOf(original: string, edited: string): string {
  if (edited === forEditor(original)) return original;
  const mark = original.startsWith(MARK) ? MARK : "";
  return mark + (original.includes("\r\n") ? edited.replaceAll("\n", "\r\n") : edited);
}

/** Restores the mark that was dropped when `text` was decoded from this content in UTF-8. */
export function withMarkOf(base64: string, text: string): string {
  const start = new TextDecoder("utf-8", { ignoreBOM: true }).decode(fromBase64(base64.slice(0, 4)));
  return start === MARK ? MARK + text : text;
}
