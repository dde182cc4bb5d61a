// Errors and other messages that stay on the page until they are dismissed.

import { signal } from "@preact/signals";
import { Problem } from "./protocol";

export interface Notice extends Pick<Problem, "id" | "detail"> {
  role: "alert" | "status";
  /** Buttons, each of which also dismisses the notice. The first is highlighted unless it is optional. */
  actions: { message: string; run(): void; isOptional?: boolean }[];
}

export const notices = signal<Notice[]>([]);

/** Replaces an earlier notice with the same id. */
export function notify({ id, detail }: Problem, role: Notice["role"] = "alert", actions: Notice["actions"] = []) {
  dismiss(id);
  notices.value = [...notices.peek(), { id, detail, role, actions }];
}

export function dismiss(id: string) {
  notices.value = notices.peek().filter((notice) => notice.id !== id);
}

export function report(error: unknown) {
  if (error instanceof Problem) return notify(error);
  console.error(error);
  notify(new Problem("unexpected", String(error)));
}
