// The lesson panel. Every control sends the line that a student would type in the terminal UI.

import { useLayoutEffect, useRef } from "preact/hooks";
import type { Block, Span, Tone } from "../generated";
import { formatLink } from "../link";
import { t } from "../messages";
import { report } from "../notices";
import { mayBeEvicted } from "../persistence";
import { Button } from "../ui/Button";
import { Command } from "../ui/Command";
import { Icon, type IconName } from "../ui/Icon";
import type { Lab } from "./lab";

const ICONS: Record<Tone, IconName> = { info: "info", hint: "hint", success: "check", failure: "alert" };

/** Changes when a goal is met or a trial has a new result, but not with a countdown. */
function openGoals(block: Block): string {
  if (block === "confidence") return "";
  if ("trials" in block) return JSON.stringify(block.trials);
  return "goals" in block ? String(block.goals.filter(({ met }) => !met).length) : "";
}

/** Open goals come first, so the start of a long list matters most. Only the panel scrolls, so the prompt stays in view. */
function showGoals(body: HTMLElement | null): void {
  const list = body?.querySelector(".lesson-trials, .lesson-goals")?.getBoundingClientRect();
  if (!body || !list) return;
  const visible = body.getBoundingClientRect();
  body.scrollBy(0, Math.min(list.top - visible.top, Math.max(list.bottom - visible.bottom, 0)));
}

export function Lesson({ lab }: { lab: Lab }) {
  const view = lab.lessonView.value;
  const body = useRef<HTMLDivElement>(null);
  const page = `${view?.position} ${view?.phase}`;
  // Hints, the solution, responses and the confidence question are added at the end.
  const last = view?.blocks.at(-1);
  const addition = JSON.stringify(last === "confidence" || (last && "note" in last) ? last : null);
  const goals = `${view?.goalRequests} ${view?.blocks.map(openGoals).join("")}`;
  const shown = useRef({ page, addition, goals });
  useLayoutEffect(() => {
    const hasTrials = Boolean(body.current?.querySelector(".lesson-trials"));
    if (shown.current.page !== page) {
      body.current?.scrollTo(0, 0);
      // In a narrow or short window the whole page scrolls.
      body.current?.previousElementSibling?.scrollIntoView({ block: "nearest" });
      // The student is back from a trial, or has reopened the lesson.
      if (hasTrials) showGoals(body.current);
    } else if (shown.current.goals !== goals && (shown.current.addition === addition || hasTrials)) {
      showGoals(body.current);
    } else if (shown.current.addition !== addition && addition !== "null") {
      body.current?.lastElementChild?.scrollIntoView({ block: "nearest" });
    }
    shown.current = { page, addition, goals };
  }, [page, addition, goals]);
  if (!view) return null;

  const [done, total] = view.progress;
  // A browser may delete its storage, so graded work must leave it before the student goes on.
  const needsHandIn = view.phase === "over" && Boolean(lab.lesson?.isGraded);
  return (
    <section class="lesson" aria-labelledby="lesson-title" data-phase={view.phase}>
      <div class="lesson-head">
        <small>{view.position}</small>
        <h2 id="lesson-title">{view.title}</h2>
        {/* A screen reader would speak its percentage before the answer. The position says the same. */}
        {total > 1 && <progress value={done} max={total} title={t("lesson_progress")} aria-hidden="true" />}
      </div>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it */}
      <div class="lesson-body" ref={body} tabIndex={0}>
        <Blocks blocks={view.blocks} lab={lab} disabled={view.past} />
      </div>
      <div class="lesson-actions">
        {view.phase === "over" && mayBeEvicted.value && <p class="eviction">{t("eviction")}</p>}
        {view.past && <Button class="primary" label={t("return_to_lesson")} onClick={() => lab.send("now")} />}
        {view.phase === "over" && !view.past && (
          <Button
            class={needsHandIn ? "primary" : ""}
            icon="download"
            label={t(lab.lesson?.student && !lab.lesson.isGraded ? "download_practice" : "download_attempt")}
            onClick={() => lab.download().catch(report)}
          />
        )}
        {view.actions.map(({ kind, line, primary }) => (
          <Button
            key={primary || kind}
            class={primary && !needsHandIn ? "primary" : ""}
            label={t(`action_${kind}`)}
            // A double click would open the solution after the last hint, or confirm a submission.
            onClick={(event) => event.detail < 2 && lab.send({ lesson: line })}
          />
        ))}
      </div>
    </section>
  );
}

interface Context {
  lab: Lab;
  /** The lesson is viewed in the past, where it takes no input. */
  disabled: boolean;
}

const Blocks = ({ blocks, ...context }: { blocks: Block[] } & Context) => (
  <>
    {blocks.map((block, index) => (
      <BlockView key={index} block={block} {...context} />
    ))}
  </>
);

function BlockView({ block, lab, disabled }: { block: Block } & Context) {
  const answer = (line: string) => lab.send({ lesson: line });
  const text = (spans: Span[]) => <Spans spans={spans} onCommand={(insert) => lab.send({ insert })} />;
  if (block === "confidence") {
    return (
      <fieldset class="lesson-confidence" disabled={disabled}>
        <legend>{t("confidence")}</legend>
        {["1", "2", "3"].map((level) => (
          <Button key={level} label={t(`confidence_${level}`)} onClick={() => answer(level)} />
        ))}
      </fieldset>
    );
  }
  if ("paragraph" in block) return <p>{text(block.paragraph)}</p>;
  if ("lead" in block) return <p class="lesson-lead">{text(block.lead)}</p>;
  if ("remark" in block) return <p class="lesson-remark">{text(block.remark)}</p>;
  if ("listing" in block) return <pre>{block.listing.join("\n")}</pre>;
  if ("list" in block) {
    return (
      <ul>
        {block.list.map((item, index) => (
          <li key={index}>{text(item)}</li>
        ))}
      </ul>
    );
  }
  if ("commands" in block) {
    return (
      <div class="lesson-commands" translate={false}>
        {block.commands.map(({ line, next }, index) => (
          <button
            key={index}
            type="button"
            class={next ? "next" : undefined}
            title={t("run_command")}
            disabled={disabled}
            onClick={() => lab.send({ run: line })}
          >
            <code>
              <Command line={line} />
            </code>
            <Icon name="play" />
          </button>
        ))}
      </div>
    );
  }
  if ("options" in block) {
    return (
      <div class="lesson-options">
        {block.options.map(({ label, line, text, chosen }) => (
          <button key={label} type="button" aria-pressed={chosen} disabled={disabled} onClick={() => answer(line)}>
            <kbd>{label}</kbd>
            <span>
              <Spans spans={text} />
            </span>
          </button>
        ))}
      </div>
    );
  }
  if ("groups" in block) {
    return (
      <div class="lesson-groups">
        <h3>{t("diagnosis")}</h3>
        {block.groups.map(([title, options]) => (
          <details key={title} name="diagnosis">
            <summary>
              {title}
              {options.some(({ chosen }) => chosen) && <b>{t("diagnosis_chosen")}</b>}
            </summary>
            <BlockView block={{ options }} lab={lab} disabled={disabled} />
          </details>
        ))}
      </div>
    );
  }
  if ("trials" in block) {
    return (
      <div class="lesson-trials">
        <p class="lesson-lead">{block.trials.heading}</p>
        {block.trials.failed.map((trial, _, all) => (
          <div key={trial.number} class="callout failure">
            <details open={all.length === 1}>
              <summary>
                <Spans spans={trial.text} />
              </summary>
              <ul>
                {trial.account.map((fact, index) => (
                  <li key={index}>
                    <Spans spans={fact} />
                  </li>
                ))}
              </ul>
            </details>
            {!disabled && (
              <Button
                label={t("open_trial", { number: trial.number })}
                onClick={() => answer(`trial ${trial.number}`)}
              />
            )}
          </div>
        ))}
      </div>
    );
  }
  if ("goals" in block) {
    return (
      <div class="lesson-goals">
        <h3>{t("goals")}</h3>
        <ul>
          {block.goals.map((goal, index) => (
            <li key={index} class={goal.met ? "met" : undefined}>
              <span class="lesson-tick" role="img" aria-label={t(goal.met ? "goal_met" : "goal_open")}>
                {goal.met && <Icon name="check" />}
              </span>
              <span>{text(goal.text)}</span>
            </li>
          ))}
        </ul>
      </div>
    );
  }
  const { tone, title, blocks } = block.note;
  return (
    <div class={`callout ${tone}`}>
      {title && (
        <h3>
          <Icon name={ICONS[tone]} />
          {title}
        </h3>
      )}
      <Blocks blocks={blocks} lab={lab} disabled={disabled} />
    </div>
  );
}

/** Without `onCommand`, as inside a button, nothing in the text can be clicked. */
const Spans = ({ spans, onCommand }: { spans: Span[]; onCommand?(line: string): void }) => (
  <>
    {spans.map((span, index) => {
      if ("text" in span) return span.text;
      if ("lesson" in span) {
        if (!onCommand) return span.lesson;
        return (
          <a key={index} href={formatLink({ lesson: span.lesson })}>
            {span.lesson}
          </a>
        );
      }
      if ("link" in span) {
        if (!onCommand) return span.link;
        return (
          <a key={index} href={span.link} target="_blank" rel="noopener noreferrer">
            {span.link}
          </a>
        );
      }
      const code = "code" in span ? span.code : span.command;
      if ("code" in span || !onCommand) return <code key={index}>{code}</code>;
      // A button element could not be broken across lines. From the keyboard, typing is quicker than tabbing here.
      return (
        // biome-ignore lint/a11y/useKeyWithClickEvents: see above
        <code key={index} class="insertable" title={t("insert_command")} onClick={() => onCommand(code)}>
          {code}
        </code>
      );
    })}
  </>
);
