// The saved labs on the start page: one row for a lab or an attempt, and one for each damaged entry. Of other
// students, it shows only the ids.

import type { App } from "../app";
import type { SavedRow } from "../generated";
import { formatLink } from "../link";
import { language, t } from "../messages";
import { mayBeEvicted } from "../persistence";
import { deleteLab, isStored, labText, type SavedLab, savedLab, unreadableLabs } from "../storage";
import { student } from "../student";
import { download } from "../transfer";
import { Button } from "../ui/Button";
import { Caption } from "./Caption";

export function SavedLabs({ app }: { app: App }) {
  const { rows, damaged } = app.savedWork.value;
  const damagedIds = [...new Set([...damaged, ...unreadableLabs()])];
  if (!rows.length && !damagedIds.length) return null;
  const owners = [...rows.map((row) => row.student), ...damagedIds.map(ownerOfDamaged)];
  const classmates = [...new Set(owners.filter(isClassmate))].sort();
  const isOwn = (row: SavedRow): boolean => row.student === student() || !savedLab(row.best)?.lesson;
  const withoutId = rows.filter((row) => !isOwn(row) && !row.student);
  const isNewId = student() !== "" && classmates.length > 0 && !owners.includes(student());
  return (
    <section>
      <h2>{t("saved_labs")}</h2>
      {mayBeEvicted.value && <p class="eviction">{t("eviction")}</p>}
      {isNewId && <p id="new-id">{t("saved_new_id", { id: student() })}</p>}
      <ul id="saved" class="tiles">
        {damagedIds
          .filter((id) => !isClassmate(ownerOfDamaged(id)))
          .map((id) => (
            <Damaged key={id} app={app} id={id} />
          ))}
        {rows.filter(isOwn).map((row) => (
          <Row key={row.best} app={app} row={row} />
        ))}
      </ul>
      {withoutId.length > 0 && (
        <details class="other-student">
          <summary>{t("saved_without_id")}</summary>
          <ul class="tiles">
            {withoutId.map((row) => (
              <Row key={row.best} app={app} row={row} />
            ))}
          </ul>
        </details>
      )}
      {classmates.map((id) => (
        <details key={id} class="other-student">
          <summary>{t("saved_of_student", { id })}</summary>
          <p>
            {t("saved_needs_id", { count: owners.filter((owner) => owner === id).length })}
            <Button label={t("student_type")} onClick={() => app.run(() => app.identify())} />
          </p>
        </details>
      ))}
    </section>
  );
}

const isClassmate = (owner: string): boolean => owner !== "" && owner !== student();

const ownerOfDamaged = (id: string): string => savedLab(id)?.student ?? "";

/** Shows and opens the best version. The others are folded below it. */
function Row({ app, row }: { app: App; row: SavedRow }) {
  const versions = row.versions.flatMap((id) => savedLab(id) ?? []);
  const best = versions.find(({ id }) => id === row.best) ?? versions[0];
  if (!best) return null;
  const others = versions.filter((version) => version !== best);
  const title =
    best.forkedAt && !best.lesson ? t("saved_branch", { title: best.title, time: best.forkedAt }) : best.title;
  const question = t(others.length ? "delete_versions_confirm" : "delete_confirm", { title, count: versions.length });
  const practice = row.isPractice ? ` · ${t("student_practising", { id: row.student })}` : "";
  return (
    <li>
      <a href={formatLink({ lab: best.id })}>
        <Caption title={title} note={describe(best) + practice} />
      </a>
      <Button class="quiet" label={t("download")} onClick={() => app.run(() => app.downloadSaved(best))} />
      <Delete app={app} ids={row.versions} question={question} />
      {others.length > 0 && (
        <details>
          <summary>{t("saved_versions", { count: others.length })}</summary>
          {others.map((version) => (
            <div key={version.id}>
              <a href={formatLink({ lab: version.id })}>{describe(version, "medium")}</a>
              <Delete app={app} ids={[version.id]} question={t("delete_version_confirm", { title })} />
            </div>
          ))}
        </details>
      )}
    </li>
  );
}

/** What is left of the entry can be downloaded, and may still open. */
function Damaged({ app, id }: { app: App; id: string }) {
  const lab = savedLab(id);
  const title = lab ? `${lab.title} (${id})` : id;
  return (
    <li class="damaged">
      <a href={lab && formatLink({ lab: id })}>
        <Caption title={t("saved_damaged", { title })} note={lab ? describe(lab) : t("saved_unreadable")} />
      </a>
      <Button
        class="quiet"
        label={t("download")}
        onClick={() => download(app.simulator, `damaged-${id}.txt`, lab?.recording ?? labText(id) ?? "")}
      />
      <Delete app={app} ids={[id]} question={t("delete_confirm", { title })} />
    </li>
  );
}

function Delete({ app, ids, question }: { app: App; ids: string[]; question: string }) {
  const remove = () => {
    if (!confirm(question)) return;
    for (const id of ids) deleteLab(id);
    app.run(() => app.listSavedWork());
  };
  return <Button class="quiet" label={t("delete")} onClick={remove} />;
}

/** What tells the versions of an attempt, or the branches of a lab, apart. */
function describe(lab: SavedLab, timeStyle: "short" | "medium" = "short") {
  const date = new Date(lab.savedAt).toLocaleString(language(), { dateStyle: "medium", timeStyle });
  const parts = [isStored(lab.id) ? date : t("unsaved"), lab.student, ...result(lab), lab.lastCommand];
  return parts.filter(Boolean).join(" · ");
}

function result({ lesson, progress, score }: SavedLab): string[] {
  // Release f45fd38 stored a score with a branch from before the lesson's start, which earns none.
  if (!lesson || !progress) return [];
  const isFinished = progress === "done" || progress === "assisted";
  const state = t(score?.passed ? "saved_passed" : isFinished ? "saved_finished" : "saved_open");
  const trials = score?.trials?.total ? [t("saved_trials", score.trials)] : [];
  if (!score || (!score.points && !isFinished)) return [state, ...trials];
  const unaided = score.challenges?.total ? [t("saved_unaided", score.challenges)] : [];
  return [state, t("saved_points", { points: score.points, most: score.most }), ...unaided, ...trials];
}
