// A browser may delete a site's data unless it has granted persistent storage. See MDN, "Storage quotas and eviction
// criteria".

import { signal } from "@preact/signals";

/** There is saved work, and the browser has not promised to keep it. */
export const mayBeEvicted = signal(false);

let checked: Promise<void> | undefined;
let hasAsked = false;

async function isGranted(method: "persisted" | "persist") {
  try {
    return await navigator.storage[method]();
  } catch {
    // A page that is served over plain HTTP has no `navigator.storage`.
    return false;
  }
}

/** Sets `mayBeEvicted` without asking the user. Call it when there is saved work. */
export function checkPersistence() {
  checked ??= isGranted("persisted").then((isPersistent) => {
    mayBeEvicted.value = !isPersistent;
  });
  return checked;
}

/**
 * Asks once for each page load. Firefox leaves full screen to show its question, so call this only after the user's own
 * work, and never during a presentation.
 */
export async function requestPersistence() {
  if (hasAsked) return;
  hasAsked = true;
  await checkPersistence();
  if (mayBeEvicted.value) mayBeEvicted.value = !(await isGranted("persist"));
}
