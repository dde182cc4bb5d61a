// A lesson as the sentences that a screen reader speaks, in the order in which they are shown.

import type { Block, Choice, Panel, Span } from "../generated";
import { t } from "../messages";

export interface SpokenLesson {
  heading: string;
  /** When this changes, the whole body is new. */
  page: string;
  body: string[];
  /** The part of the body in which a response to the student's input appears. */
  response: string[];
  goals: string[];
  goalRequests: number;
}

const plain = (spans: Span[]): string => spans.flatMap((span) => Object.values(span)).join("");

const option = ({ label, text, chosen }: Choice): string =>
  t(chosen ? "spoken_chosen" : "spoken_option", { label, text: plain(text) });

function sentences(block: Block): string[] {
  if (block === "confidence") {
    return [
      t("confidence"),
      ...["1", "2", "3"].map((label) => t("spoken_option", { label, text: t(`confidence_${label}`) })),
    ];
  }
  if ("paragraph" in block) return [plain(block.paragraph)];
  if ("lead" in block) return [plain(block.lead)];
  if ("remark" in block) return [plain(block.remark)];
  if ("listing" in block) return [block.listing.join("\n")];
  if ("list" in block) return block.list.map(plain);
  if ("commands" in block) {
    return block.commands.map(({ line, next }) => (next ? t("spoken_next_command", { line }) : line));
  }
  if ("options" in block) return block.options.map(option);
  if ("groups" in block) {
    // The groups are closed, and hold dozens of options.
    return block.groups.flatMap(([, options]) => options.filter(({ chosen }) => chosen).map(option));
  }
  if ("trials" in block) return [block.trials.heading, ...block.trials.failed.map(({ text }) => plain(text))];
  if ("goals" in block) {
    return block.goals.map(({ met, text }) => `${t(met ? "goal_met" : "goal_open")}: ${plain(text)}`);
  }
  return [block.note.title, ...block.note.blocks.flatMap(sentences)].filter(Boolean);
}

const listsGoals = (block: Block): boolean => block !== "confidence" && ("goals" in block || "trials" in block);

export function spokenPanel({ position, title, phase, blocks, actions, goalRequests }: Panel): SpokenLesson {
  const onEnter = actions.filter(({ line, primary }) => primary && !line);
  return {
    heading: `${position}: ${title}`,
    page: `${position} ${phase}`,
    body: [
      ...blocks.flatMap(sentences),
      ...onEnter.map(({ kind }) => t("spoken_enter", { action: t(`action_${kind}`) })),
    ],
    response: blocks.slice(-1).flatMap(sentences),
    goals: blocks.filter(listsGoals).flatMap(sentences),
    goalRequests,
  };
}

/** The terminal UI's lesson pane: a heading, and paragraphs that are wrapped to its width. */
export function spokenPane(text: string): SpokenLesson {
  const [heading = "", ...lines] = text.split("\n");
  const footer = lines.pop() ?? "";
  const paragraphs = [...lines.join("\n").split(/\n\s*\n/), footer];
  const body = paragraphs.map((paragraph) => paragraph.replace(/\s+/g, " ").trim());
  return { heading, page: heading, body, response: body, goals: [], goalRequests: 0 };
}

/** What `after` adds to `before`. */
export function lessonNews(before: SpokenLesson | undefined, after: SpokenLesson): string[] {
  if (before?.heading !== after.heading) return [after.heading, ...after.body];
  if (before.page !== after.page) return after.body;
  const requested = after.goalRequests > before.goalRequests ? after.goals : [];
  // A command that is no longer the next one is not news.
  const isKnown = (line: string) =>
    before.body.includes(line) || before.body.includes(t("spoken_next_command", { line }));
  return after.body.filter((sentence) => requested.includes(sentence) || !isKnown(sentence));
}
