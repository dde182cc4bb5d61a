// Decides when a screen reader speaks a lab's news: the answer of a command first, and then the lesson's new text.

import { announce } from "../announcer";
import type { OutputLine, Panel, PromptView } from "../generated";
import { t } from "../messages";
import { lessonNews, type SpokenLesson, spokenPane, spokenPanel } from "./lesson";
import { addedLines, answerTo, isCommand, spokenOutput } from "./output";

/** A running command that has printed nothing for this long may be waiting for input. Progress is redrawn more often. */
const QUIET_MS = 1200;

export interface LabState {
  output: OutputLine[];
  prompt: PromptView | undefined;
  /** The panel, or the text of the terminal UI's pane. */
  lesson: Panel | string | null;
  running: boolean;
}

export class Narrator {
  private state?: LabState;
  /** The console and the lesson as they were last spoken. */
  private output?: OutputLine[];
  private lesson?: SpokenLesson;
  /** The last line that was entered since then. */
  private entered?: { line: string; isForShell: boolean };
  private quietTimer?: number;

  /** Takes the state after an input, with the line that the input has entered, if any. */
  update(state: LabState, line?: string): void {
    const previous = this.state;
    this.state = state;
    // A lab that opens with earlier commands does not speak them. One that opens with only a notice does.
    this.output ??= state.output.some(isCommand) ? state.output : [];
    if (line !== undefined) this.entered = { line, isForShell: line.trim() !== "" && !previous?.prompt?.busy };
    if (!state.prompt?.busy) {
      this.speak();
    } else if (line !== undefined || state.output !== previous?.output) {
      clearTimeout(this.quietTimer);
      this.quietTimer = window.setTimeout(() => this.speak(), QUIET_MS);
    } else if (this.quietTimer === undefined) {
      this.speak();
    }
    if (state.prompt?.status !== previous?.prompt?.status) announce(state.prompt?.status ?? "");
  }

  stop(): void {
    clearTimeout(this.quietTimer);
    this.quietTimer = undefined;
  }

  private speak(): void {
    this.stop();
    if (!this.state) return;
    const { prompt, running } = this.state;
    const isForShell = this.entered?.isForShell ?? false;
    const awaitsAnswer = isForShell && Boolean(prompt?.busy);
    // While time runs, a countdown among the goals would be spoken at every change.
    const lesson = this.readLesson(this.state, this.entered ? !awaitsAnswer : !running);
    const news = [...this.readOutput(this.state, lesson.length > 0), ...lesson];
    // A word for the lesson, such as `solution`, has the same response as last time.
    if (!news.length && isForShell && !awaitsAnswer && !running) news.push(...(this.lesson?.response ?? []));
    if (news.length || !awaitsAnswer) this.entered = undefined;
    announce(news.join("\n"));
  }

  private readOutput({ output, prompt }: LabState, hasLessonAnswered: boolean): string[] {
    const before = this.output ?? [];
    const line = this.entered?.isForShell && !prompt?.busy ? this.entered.line : undefined;
    if (output === before && (line === undefined || hasLessonAnswered)) return [];
    const added = line === undefined ? addedLines(before, output) : answerTo(line, before, output);
    // A command that has printed nothing yet is named when it ends.
    if (prompt?.busy && added.every(isCommand)) return [];
    this.output = output;
    return spokenOutput(added, (line) => t("spoken_no_output", { line }));
  }

  /** Another page of the lesson is read at once, and other changes only if they are due. */
  private readLesson({ lesson }: LabState, isDue: boolean): string[] {
    if (!lesson) return [];
    const before = this.lesson;
    const after = typeof lesson === "string" ? spokenPane(lesson) : spokenPanel(lesson);
    if (!isDue && before?.page === after.page) return [];
    this.lesson = after;
    return lessonNews(before, after);
  }
}

/** What a key has put on the prompt, or the choices that it offers. */
export function spokenDraft({ menu, draft }: PromptView): string {
  if (!menu) return draft.join("");
  return menu.items[menu.chosen ?? -1]?.join(", ") ?? menu.items.map(([word]) => word).join(", ");
}
