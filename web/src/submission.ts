// Downloads the file to hand in, which the library's store has chosen, and says what it holds.

import type { Submission } from "./generated";
import { type Notice, notify } from "./notices";
import { Problem } from "./protocol";
import type { Simulator } from "./simulator";
import { unreadableLabs } from "./storage";
import { download } from "./transfer";

export function downloadSubmission(
  simulator: Simulator,
  { name, recording, result, damaged }: Submission,
  actions: Notice["actions"] = [],
) {
  download(simulator, name, recording);
  notify(new Problem("submission", result), "status", actions);
  warnOfDamage(damaged);
}

/** Names these saved labs, and those that are too damaged to tell which lesson they belong to. */
export function warnOfDamage(ids: string[] = []) {
  const all = [...new Set([...ids, ...unreadableLabs()])];
  if (all.length) notify(new Problem("damaged_labs", all.join("\n")));
}
