// A browser may delete a site's data unless it has granted persistent storage. See MDN, "Storage quotas and eviction
// criteria".

import { signal } from "@preact/signals";

/** There is saved work, and the browser has not promised to keep it. */
export const mayBeEvicted = signal(false);

let hasAsked = false;

/** Firefox shows a prompt, so call this only when there is work to keep. It asks once for each page load. */
export async function requestPersistence() {
  if (hasAsked) return;
  hasAsked = true;
  try {
    if (await navigator.storage.persisted()) return;
    // The user may never answer the prompt.
    mayBeEvicted.value = true;
    mayBeEvicted.value = !(await navigator.storage.persist());
  } catch {
    // A page that is served over plain HTTP has no `navigator.storage`.
    mayBeEvicted.value = true;
  }
}
