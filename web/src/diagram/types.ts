// The diagram, the timeline and the poll as data. src/tui/diagram.rs in the library is the other side.

export interface Picture {
  cluster: Cluster;
  /** How the leader was elected, or why there is none. */
  election: string | null;
  timeline: Lanes;
  /** The description of the scenario that is being played, and its current step. */
  about: string | null;
  step: string | null;
  /** The latest event. */
  event: string | null;
  poll: Poll | null;
}

export interface Cluster {
  quorum: { reachable: number; total: number; needed: number; text: string } | null;
  /** Empty without a partition. */
  sides: { name: string; managers: number; majority: boolean }[];
  hosts: Host[];
  services: Service[];
  raftLinks: RaftLink[];
  faultyLinks: { from: string; to: string; fault: "down" | "oneWay" | "degraded"; label: string }[];
  traffic: { served: number; failed: number; waiting: number; flows: Flow[] } | null;
}

export interface Host {
  name: string;
  role: "manager" | "worker" | "removed" | "standalone";
  side: number;
  fault: "off" | "daemonDown" | "starting" | "paused" | "locked" | null;
  notes: { kind: "differs" | "fault" | "status"; text: string; short: string }[];
  raft: {
    role: "leader" | "candidate" | "follower";
    term: number;
    timer: [elapsed: number, timeout: number] | null;
    votes: number;
  } | null;
  /** In percent. */
  cpu: number | null;
  /** May be fewer than `taskCount`. */
  tasks: Task[];
  taskCount: number;
  /** The tasks whose reported and actual state differ. */
  differing: number;
}

export type TaskStatus = "starting" | "running" | "unhealthy" | "paused" | "stopping" | "reportedOnly" | "actualOnly";

export interface Task {
  id: string;
  name: string;
  /** Empty for a standalone container. */
  service: string;
  status: TaskStatus;
  /** Set during an update. */
  version: { tag: string; current: boolean } | null;
  served: number;
  failed: number;
  queued: number;
  /** In percent of one core. */
  cpu: number;
}

export interface Service {
  name: string;
  colour: number;
  /** Null without a leader. */
  replicas: [running: number, desired: number] | null;
  actual: number;
  pending: number;
  ports: number[];
  update: { state: string; tag: string; done: number } | null;
}

export interface RaftLink {
  from: string;
  to: string;
  message: "idle" | "heartbeat" | "voteRequested" | "voteGranted" | "voteDenied" | "lost";
}

export interface Place {
  host: string;
  task: string | null;
}

/** Requests with the same route and the same ending. */
export interface Flow {
  /** Null for a client outside the cluster. */
  from: Place | null;
  entry: string | null;
  to: Place | null;
  end: "served" | "lost" | "failed";
  outcome: string;
  /** Changes with each new request. */
  latest: number;
}

export interface Span<Label> {
  from: number;
  to: number;
  label: Label;
}

/** Times are in milliseconds. */
export interface Lanes {
  now: number;
  present: number;
  end: number;
  past: boolean;
  markers: { at: number; kind: "fault" | "repair" | "bookmark"; text: string }[];
  leaders: Span<string | null>[];
  /** True while paused. */
  updates: Span<boolean>[];
  /** True for failures. */
  requests: Span<boolean>[];
}

export interface Poll {
  question: string;
  options: { letter: string; text: string; votes: number }[];
}

export type Subject =
  | "quorum"
  | "network"
  | "requests"
  | { host: string }
  | { task: string }
  | { service: string }
  | { link: [string, string] };

export interface Menu {
  title: string;
  details: string[];
  entries: { kind: "explain" | "repair" | "fault"; text: string; command: string }[];
}

export type PictureInput =
  | "previousEvent"
  | "nextEvent"
  | "present"
  | "closePoll"
  | { seek: number }
  | { presenting: boolean }
  | { votes: [option: number, count: number] };
