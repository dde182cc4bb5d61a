// The start page.

import { useEffect } from "preact/hooks";
import type { App } from "../app";
import type { Catalogue } from "../generated";
import { formatLink, randomSeed } from "../link";
import { manualPage } from "../manual";
import { t } from "../messages";
import { PRESENTATIONS } from "../present/presentations";
import { progressIn, unfinishedIn } from "../storage";
import { student } from "../student";
import { Button } from "../ui/Button";
import { Icon, type IconName } from "../ui/Icon";
import { Caption } from "./Caption";
import { Hero } from "./Hero";
import { Project } from "./Project";
import { SavedLabs } from "./SavedLabs";

export function Home({ app }: { app: App }) {
  const catalogue = app.catalogue.value;
  useEffect(() => {
    // Another tab has saved or deleted a lab. A running one saves every second, so the requests must not pile up.
    let isQueued = false;
    const reload = () => {
      if (isQueued) return;
      isQueued = true;
      app.run(() => {
        isQueued = false;
        return app.listSavedWork();
      });
    };
    addEventListener("storage", reload);
    return () => removeEventListener("storage", reload);
  }, [app]);
  const progress = progressIn(app.savedWork.value.rows, student());
  const awaitsId = !student() && app.savedWork.value.rows.some((row) => row.student);
  const first = (state: string) => catalogue?.lessons.find(({ id }) => progress(id) === state)?.id;
  return (
    <main id="home">
      <Hero
        unfinished={unfinishedIn(app.savedWork.value.rows, student())}
        onIdentify={awaitsId ? () => app.run(() => app.identify()) : undefined}
      />
      <nav class="cards">
        <Card name="course" icon="course" href={formatLink({ lesson: first("started") ?? first("new") ?? "1" })} />
        <Card name="incident" icon="alert" href="#lesson=incident-1" />
        <Card name="quorum" icon="fault" href="#scenario=demo-quorum-loss&present" />
        <Card name="sandbox" icon="terminal" href="#sandbox" />
        <Card name="drill" icon="drill" href="#drill" />
        <Card name="policies" icon="chart" href="#policies" />
      </nav>
      <SavedLabs app={app} />
      {catalogue && <Course app={app} catalogue={catalogue} />}
      <Incidents progress={progress} />
      <Presentations />
      <Project />
      <details>
        <summary>
          <h2>{t("scenarios")}</h2>
        </summary>
        <ul class="tiles" lang="en">
          {catalogue?.scenarios.map(({ name, about, hasCaptions }) => (
            <li key={name}>
              <a href={formatLink({ scenario: name, [hasCaptions ? "present" : "play"]: "1" })} title={about}>
                <Caption title={name} note={about} />
              </a>
            </li>
          ))}
        </ul>
      </details>
      <footer>
        {t("footer")} {app.worksOffline.value && <span id="offline">{t("offline")}</span>}
        <div class="footer-links">
          <a href={manualPage("install")}>{t("manual_install")}</a>
          <a href={manualPage("course")}>{t("manual_learning")}</a>
          <a href={manualPage("lecturing")}>{t("manual_teaching")}</a>
          <a href="LICENSES.txt">{t("licences")}</a>
        </div>
      </footer>
    </main>
  );
}

const Card = ({ name, icon, href }: { name: string; icon: IconName; href: string }) => (
  <a class={`card card-${name}`} href={href}>
    <Icon name={icon} />
    <strong>{t(`card_${name}`)}</strong>
    <span>{t(`card_${name}_about`)}</span>
  </a>
);

function Course({ app, catalogue: { lessons, custom } }: { app: App; catalogue: Catalogue }) {
  const progress = progressIn(app.savedWork.value.rows, student());
  const done = lessons.filter(({ id }) => ["assisted", "done"].includes(progress(id))).length;
  return (
    <section id="course">
      <div class="heading">
        <h2>{t("course")}</h2>
        <small>{t("course_progress", { done, count: lessons.length })}</small>
        {custom && <Button label={t("remove_course")} onClick={() => app.run(() => app.setCourse(null))} />}
        <Button label={t("open_folder")} onClick={() => document.getElementById("folder")?.click()} />
        <Button
          label={student() ? t("student_is", { id: student() }) : t("student_enter")}
          onClick={() => app.run(() => app.identify())}
        />
      </div>
      <ol id="lessons" class="tiles">
        {lessons.map(({ id, number, title, minutes }) => (
          <li key={id}>
            <a href={formatLink({ lesson: id })}>
              <span class={`tile-badge ${progress(id)}`}>{number}</span>
              <Caption title={title} note={t(`lesson_${progress(id)}`, { minutes })} />
            </a>
          </li>
        ))}
      </ol>
    </section>
  );
}

const Incidents = ({ progress }: { progress(lesson: string): string }) => (
  <section>
    <h2>{t("incidents")}</h2>
    <ul id="incidents" class="tiles">
      {[1, 2, 3].map((level) => {
        const lesson = `incident-${level}`;
        const state = progress(lesson);
        const note = state === "new" ? t("incident_about", { level }) : t(`lesson_${state}`);
        return (
          <li key={lesson}>
            <a href={formatLink({ lesson })}>
              <span class={`tile-badge ${state}`}>{level}</span>
              <Caption title={t("incident_level", { level })} note={note} />
            </a>
            {/* A student's id always gives the same incident. */}
            {student() && (
              <a class="tile-extra" href={formatLink({ lesson, seed: String(randomSeed()) })}>
                {t("incident_practise")}
              </a>
            )}
          </li>
        );
      })}
    </ul>
  </section>
);

const Presentations = () => (
  <section>
    <h2>{t("presentations")}</h2>
    <ul id="presentations" class="tiles">
      {PRESENTATIONS.map((name) => (
        <li key={name}>
          <a href={formatLink({ scenario: `demo-${name}`, present: "1" })}>
            <Caption title={t(`demo_${name}`)} note={t(`demo_${name}_about`)} />
          </a>
        </li>
      ))}
    </ul>
  </section>
);
