// Who is at the computer. An id counts only in the tab where it was typed, or where a file with it was opened.
// An empty id stands for none.

import { PREFIX, read, savedLabs, write } from "./storage";

const KEY = `${PREFIX}student`;

/** Session storage carries the id over a reload. Anyone may reopen a closed tab, which counts as going back. */
let confirmed = inSession((storage) => {
  const [load] = performance.getEntriesByType("navigation") as PerformanceNavigationTiming[];
  if (load?.type === "back_forward") storage.removeItem(KEY);
  return storage.getItem(KEY) ?? undefined;
});

/** Even reading `sessionStorage` throws when site data is blocked. */
function inSession<Result>(use: (storage: Storage) => Result): Result | undefined {
  try {
    return use(sessionStorage);
  } catch {
    return undefined;
  }
}

export const student = (): string => confirmed ?? "";

export function confirmStudent(id: string): void {
  confirmed = id;
  // The last answer decides only whether a new tab asks. It is never used as an id.
  write("student", id);
  inSession((storage) => storage.setItem(KEY, id));
}

/** Whether an id is known to have been given in this browser. */
export const usesIds = (): boolean => Boolean(read("student")) || savedLabs().some((lab) => lab.student);

/** Someone who has chosen to practise is asked again only if others have given an id here. */
export const needsConfirmation = (): boolean => confirmed === undefined && (read("student") === undefined || usesIds());
