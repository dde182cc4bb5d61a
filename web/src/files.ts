// Reads dropped or chosen files, and decides whether they are a course, a lab, or files for the simulated hosts.

import type { Dropped, Source, Upload } from "./generated";
import { type Files, Problem } from "./protocol";
import type { Simulator } from "./simulator";

// The limits are those of the command line.
export const MAX_RECORDING_BYTES = 64 << 20;
const MAX_FILE_BYTES = 1 << 20;
const MAX_SCENARIO_FILES = 1000;
export const RECORDING_HEAD = "# A recording of swarmlab";

/** Lists a folder. A dropped one is not opened before this is called. */
export type Folder = () => Promise<[name: string, item: File | Folder][]>;
type Picked = [path: string, file: File][];
/** What has been listed so far, by path. That of a folder ends in a slash. */
type Items = Map<string, File | Folder>;
export type Import = { course: Files } | { source: Source; title: string } | { upload: Upload };

export const toBase64 = (bytes: ArrayBuffer | Uint8Array) =>
  btoa(Array.from(new Uint8Array(bytes), (byte) => String.fromCharCode(byte)).join(""));
export const fromBase64 = (text: string) => Uint8Array.from(atob(text), (character) => character.charCodeAt(0));

export const chosen = (files: FileList) =>
  ofPaths([...files].map((file) => [file.webkitRelativePath || file.name, file]));

function ofPaths(files: Picked): Folder {
  return async () => {
    const items: Items = new Map();
    const subfolders = new Map<string, Picked>();
    for (const [path, file] of files) {
      const [name = "", ...rest] = path.split("/");
      const inside = subfolders.get(name) ?? [];
      inside.push([rest.join("/"), file]);
      subfolders.set(name, inside);
      items.set(name, rest.length ? ofPaths(inside) : file);
    }
    return [...items];
  };
}

export function dropped(transfer: DataTransfer): Folder {
  const entries = [...transfer.items].flatMap((item) => item.webkitGetAsEntry() ?? []);
  return entries.length ? () => openEntries(entries) : chosen(transfer.files);
}

/** Skips what the browser cannot open, such as a broken link. */
async function openEntries(entries: FileSystemEntry[]): ReturnType<Folder> {
  const results = await Promise.allSettled(entries.map(openEntry));
  return results.flatMap((result) => (result.status === "fulfilled" ? [result.value] : []));
}

async function openEntry(entry: FileSystemEntry): Promise<[string, File | Folder]> {
  if (entry.isDirectory) return [entry.name, () => listDirectory(entry as FileSystemDirectoryEntry)];
  return [
    entry.name,
    await new Promise<File>((resolve, reject) => (entry as FileSystemFileEntry).file(resolve, reject)),
  ];
}

async function listDirectory(directory: FileSystemDirectoryEntry) {
  const reader = directory.createReader();
  const entries: FileSystemEntry[] = [];
  for (;;) {
    const batch = await new Promise<FileSystemEntry[]>((resolve, reject) => reader.readEntries(resolve, reject));
    if (!batch.length) return openEntries(entries);
    entries.push(...batch);
  }
}

/** Adds the content of a folder to `items`, and returns its names and sizes. */
async function list(path: string, folder: Folder, items: Items): Promise<[string, number][]> {
  return (await folder()).map(([name, item]) => {
    const listed: [string, number] = item instanceof File ? [name, item.size] : [`${name}/`, 0];
    items.set(path + listed[0], item);
    return listed;
  });
}

/** Null if the file cannot be read, or has shrunk since it was listed. */
async function readStart(file: File | undefined, length: number) {
  const bytes = await file
    ?.slice(0, length)
    .arrayBuffer()
    .catch(() => undefined);
  return bytes?.byteLength === length ? toBase64(bytes) : null;
}

/** Reads what the library asks for, until it has decided what to copy. */
async function select(items: Items, simulator: Simulator): Promise<Upload> {
  const known: Dropped = { folders: Object.create(null), files: Object.create(null) };
  for (;;) {
    const reply = await simulator.call("examine", known);
    if ("selected" in reply) return reply.selected;
    for (const [path, length] of reply.wanted) {
      const item = items.get(path);
      if (typeof item === "function") known.folders[path] = await list(path, item, items).catch(() => null);
      else known.files[path] = await readStart(item, length);
    }
  }
}

async function bytesOf(file: File, limit = MAX_FILE_BYTES) {
  if (file.size > limit) throw new Problem("file_too_large", file.name);
  return file.arrayBuffer();
}

async function textOf(file: File, limit?: number) {
  const bytes = await bytesOf(file, limit);
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch {
    throw new Problem("not_utf8", file.name);
  }
}

const folderOf = (path: string) => path.slice(0, path.lastIndexOf("/") + 1);

/** The text files in the folder of `main`, outside hidden folders. Others are reported only if something needs them. */
async function textsBeside(main: string, items: Items): Promise<Files> {
  const texts = new Map<string, string>();
  const found: Items = new Map([["", items.get(folderOf(main)) ?? ofPaths([])]]);
  for (const [path, item] of found) {
    if (texts.size > MAX_SCENARIO_FILES) throw new Problem("too_many_files");
    if (item instanceof File) {
      try {
        texts.set(path, await textOf(item));
      } catch (error) {
        if (path.endsWith(".toml") && !item.name.startsWith(".")) throw error;
      }
    } else if (!/(^|\/)\./.test(path)) {
      await list(path, item, found);
    }
  }
  return Object.fromEntries(texts);
}

async function kindOf(file: File, alone: boolean) {
  const head = await file
    .slice(0, MAX_FILE_BYTES)
    .text()
    .catch(() => "");
  if (/\.rec$/i.test(file.name) || head.startsWith(RECORDING_HEAD)) return "recording";
  // Among other files, TOML may be a service's configuration.
  if (/\.toml$/i.test(file.name) && (alone || /^\s*format\s*=\s*\d/m.test(head))) return "scenario";
  return undefined;
}

/** The recording or scenario that the user means to open. One that merely lies in a project does not count. */
async function findLab(picked: Picked, upload: Upload) {
  const isProject =
    upload.stacks.length > 0 || Object.keys(upload.files).some((path) => /(\.sh|dockerfile)$/i.test(path));
  const labs = [];
  for (const [path, file] of picked) {
    const isNamed = !folderOf(path);
    if (!isNamed && !/\.(rec|toml)$/i.test(path)) continue;
    const kind = await kindOf(file, picked.length === 1);
    const usesFolder = kind === "scenario" && /^\[?files\b/m.test(await file.text());
    if (kind && (isNamed || usesFolder || !isProject)) labs.push({ path, file, kind, isNamed });
  }
  const named = labs.filter(({ isNamed }) => isNamed);
  if (named.length > 1) throw new Problem("several_labs", named.map(({ path }) => path).join("\n"));
  return labs.length === 1 ? labs[0] : named[0];
}

export async function classify(root: Folder, simulator: Simulator): Promise<Import> {
  const items: Items = new Map([["", root]]);
  const upload = await select(items, simulator);
  const listed = [...items].filter((entry): entry is Picked[number] => entry[1] instanceof File);
  // A scenario or a course among ignored files, such as the output of a drill, is not what the user means to open.
  const picked = listed.filter(([path]) => !folderOf(path) || !Object.hasOwn(upload.withheld, path));
  const [first] = listed;
  if (!first) throw new Problem("no_files");
  const named = (name: string) => picked.find(([, file]) => file.name === name)?.[0];
  const course = named("course.toml");
  if (course) return { course: await textsBeside(course, items) };
  if (named("lesson.toml")) throw new Problem("bad_course");

  const lab = await findLab(picked, upload);
  if (lab) {
    const { path, file, kind } = lab;
    const source =
      kind === "recording"
        ? { recording: await textOf(file, MAX_RECORDING_BYTES) }
        : { scenario: { name: file.name, files: await textsBeside(path, items) } };
    return { source, title: file.name };
  }
  // As with `put`, a stand-in for the only file would be of no use.
  const [path, file] = first;
  if (listed.length === 1 && !folderOf(path) && file.size > MAX_FILE_BYTES) throw new Problem("file_too_large", path);
  return { upload };
}
