// The requests and replies of the WebAssembly module, by name, and the page's own errors.

import type { Problem as ProblemData, Reply, Request, SourceError } from "./generated";

/** File contents by relative path. */
export type Files = Record<string, string>;

type Names<Union> = Union extends string ? Union : keyof Union;
type Content<Union, Name> = Union extends Name ? null : Name extends keyof Union ? Union[Name] : never;

export type RequestName = Names<Request>;
export type Argument<Name extends RequestName> = Content<Request, Name>;
export type Result<Name extends RequestName> = Content<Reply, Name>;

export interface DrillProgress {
  verifying: boolean;
  done: number;
  total: number;
}

export type Answer = { Ok: unknown } | { Err: ProblemData };

/** What the worker posts: any number of progress reports, and then the answer. */
export type WorkerMessage = Answer | { progress: DrillProgress } | { downloaded: number };

/** An error or warning for the user: the id of a message in locales/, and text to show below it. */
export class Problem implements ProblemData {
  constructor(
    readonly id: string,
    readonly detail = "",
    readonly source: SourceError | null = null,
  ) {}
}
