// The headline of the start page, and a still picture of the lab, drawn by the lab's own diagram.

import { Shapes } from "../diagram/Canvas";
import { layOut } from "../diagram/layout";
import type { Diagram, HostCard, TaskChip, TaskStatus } from "../generated";
import { formatLink } from "../link";
import { t } from "../messages";
import type { SavedLab } from "../storage";
import { Button } from "../ui/Button";
import { Icon } from "../ui/Icon";

const SIZE = { width: 470, height: 280 };

const task = (slot: number, status: TaskStatus = "running"): TaskChip => ({
  ...{ id: `${slot} ${status}`, name: `web.${slot}`, service: "web", status, reasons: [], version: null },
  ...{ served: 0, failed: 0, queued: 0, cpu: 0, cpuOfLimit: null },
});

const worker = (name: string, tasks: TaskChip[] = []): HostCard => ({
  ...{ name, role: "worker", side: 0, group: 0, fault: null, notes: [], raft: null, cpu: null, meter: null },
  ...{ volumes: [], tasks, taskCount: tasks.length, failedCount: 0, differing: 0 },
});

const manager = (name: string, role: "leader" | "follower"): HostCard => ({
  ...worker(name),
  role: "manager",
  raft: { role, term: 2, timer: role === "leader" ? null : [0, 15], votes: 0 },
});

/** w3 has lost power, and its task is being replaced. */
const SCENE: Diagram = {
  ...{ quorum: null, swarms: [], sides: [], faultyLinks: [] },
  groups: [{ side: 0, swarm: 0, managers: 3, majority: true }],
  hosts: [
    ...[manager("m1", "leader"), manager("m2", "follower"), manager("m3", "follower")],
    ...[
      worker("w1", [task(1)]),
      worker("w2", [task(2), task(3, "starting")]),
      { ...worker("w3"), fault: "off" as const },
    ],
  ],
  services: [
    {
      name: "web",
      swarm: 0,
      colour: 0,
      replicas: [2, 3],
      actual: 2,
      pending: 0,
      problems: [],
      ports: [8080],
      update: null,
    },
  ],
  raftLinks: ["m2", "m3"].map((to) => ({ from: "m1", to, message: "heartbeat" })),
  traffic: {
    ...{ since: 0, served: 0, failed: 0, recent: [], failurePercent: null, waiting: 0 },
    flows: [
      { from: null, entry: "w1", to: { host: "w2", task: "2 running" }, end: "served", outcome: "ok", latest: 0 },
    ],
  },
};

interface Props {
  /** The attempt that a returning student is offered first. */
  unfinished: SavedLab | undefined;
  /** Set while saved work waits for its student's id. */
  onIdentify?(): void;
}

export const Hero = ({ unfinished, onIdentify }: Props) => (
  <section class="hero">
    <div>
      <h1>{t("headline")}</h1>
      <p>{t("introduction")}</p>
      <div class="hero-actions">
        {onIdentify && <Button icon="student" label={t("resume_with_id")} onClick={onIdentify} />}
        {unfinished && (
          <a class="button primary" id="resume" href={formatLink({ lab: unfinished.id })}>
            <Icon name="course" />
            {t("resume_attempt", { title: unfinished.title })}
          </a>
        )}
        <a class={unfinished ? "button hero-start" : "button primary hero-start"} href="#traffic">
          <Icon name="play" />
          {t("start_traffic")}
        </a>
      </div>
    </div>
    <div class="diagram hero-picture" inert>
      <div class="diagram-canvas">
        <Shapes cluster={SCENE} layout={layOut(SCENE, SIZE.width, SIZE.height)} scale={1} />
      </div>
    </div>
  </section>
);
