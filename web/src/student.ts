// Who is at the computer. The last id outlives a visit, but each tab has to confirm it. An empty id stands for none.

import { PREFIX, read, savedLabs, write } from "./storage";

const KEY = `${PREFIX}student`;

/** The id that was confirmed in this tab. Session storage carries it over a reload. */
let confirmed = inSession((storage) => storage.getItem(KEY)) ?? undefined;

/** Even reading `sessionStorage` throws when site data is blocked. */
function inSession<Result>(use: (storage: Storage) => Result): Result | undefined {
  try {
    return use(sessionStorage);
  } catch {
    return undefined;
  }
}

export const student = (): string => confirmed ?? read("student") ?? "";

export const confirmedStudent = (): string => confirmed ?? "";

export function confirmStudent(id: string): void {
  confirmed = id;
  write("student", id);
  inSession((storage) => storage.setItem(KEY, id));
}

/** Someone who has chosen to practise is asked again only if others have given an id here. */
export function needsConfirmation(): boolean {
  if (confirmed !== undefined) return false;
  return read("student") !== "" || savedLabs().some((lab) => lab.student);
}

/** Another student's attempt has been opened, so it is no longer certain who is there. */
export function followAttemptOf(id: string): void {
  if (id === student()) return;
  confirmed = undefined;
  inSession((storage) => storage.removeItem(KEY));
  if (id) write("student", id);
}
