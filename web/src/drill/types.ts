// The drill's request and report. wasm/src/drill.rs is the other side.

import type { Files } from "../protocol";

export interface DrillRequest {
  /** The path of the stack file among `files`. */
  path: string;
  /** Contents in Base64. */
  files: Files;
  /** Lines of NAME=VALUE. */
  variables: string;
  seeds: number;
}

export interface DrillProgress {
  verifying: boolean;
  done: number;
  total: number;
}

export interface Finding {
  message: string;
  file: string;
  line: number;
  fix: string;
  yaml: string | null;
  verified: boolean;
  /** Why the fix is not in the patch. */
  manual: string | null;
  /** Empty if the finding needs no run. */
  experiment: string;
  seed: number;
}

export interface Report {
  passed: boolean;
  verdict: string;
  scope: string;
  caveats: string[];
  groups: { id: string; level: "error" | "warning"; summary: string | null; parts: { findings: Finding[] }[] }[];
  revealed: string | null;
  ignored: { id: string; message: string; reason: string }[];
  tables: [title: string, table: { head: string[]; rows: string[][] }][];
  assumptions: string[];
}

export interface DrillResult {
  report: Report;
  /** What `swarmlab drill --json` writes. */
  json: string;
  patch: string;
  /** The scenario of each experiment, and the files that they refer to. */
  scenarios: Files;
  /** When the disruption of each experiment starts. */
  starts: Record<string, string>;
}
