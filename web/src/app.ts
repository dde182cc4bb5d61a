// Navigation: opens the start page, the drill, or the lab that the address, a file or a button asks for.

import { signal } from "@preact/signals";
import { DrillJob } from "./drill/job";
import { classify, type Folder } from "./files";
import type { Catalogue, DrillResult, FindingView, Position, SavedRow, SavedWork, Target, Upload } from "./generated";
import { Lab, type Origin, type TabState } from "./lab/lab";
import { decompress, formatLink, type Link, parseLink, positionIn, randomSeed } from "./link";
import { chooseLanguage, language, t } from "./messages";
import { dismiss, notices, notify, report } from "./notices";
import { checkPersistence } from "./persistence";
import { presentationOf } from "./present/presentations";
import { type Files, Problem } from "./protocol";
import { chosenMode } from "./settings";
import { type SharedLink, shareLink } from "./share";
import { Simulator } from "./simulator";
import * as storage from "./storage";
import { confirmStudent, needsConfirmation, student, usesIds } from "./student";
import { downloadSubmission, warnOfDamage } from "./submission";
import { downloadRecording } from "./transfer";

export type Page = "loading" | "home" | "drill" | Lab;

export interface StudentQuestion {
  /** Whose work waits for the answer, if it has an id. */
  owner: string;
  /** Takes the id, or `undefined` if the dialog is dismissed. */
  answer(id?: string): void;
}

export class App {
  readonly page = signal<Page>("loading");
  /** Replaced whenever the start page is shown. */
  readonly catalogue = signal<Catalogue | undefined>(undefined);
  readonly savedWork = signal<SavedWork>({ rows: [], damaged: [] });
  /** Set while the student dialog is open. */
  readonly studentQuestion = signal<StudentQuestion | undefined>(undefined);
  /** The content of the Share dialog while it is open. */
  readonly shared = signal<SharedLink | undefined>(undefined);
  readonly worksOffline = signal(false);
  readonly simulator = new Simulator(() => this.recover());
  readonly drill = new DrillJob();
  private queue = Promise.resolve();
  private configured = false;
  /** The navigations that wait in the queue, as they do while the simulator loads. */
  private queuedRoutes = 0;
  /** A crash returns to the start page, so listing again could loop. */
  private hasListingFailed = false;
  /** The user is stopping the simulator while a lab is open. */
  private reopensLab = false;
  /** The student who has asked for the next lesson, until its address has been read. */
  private continuing?: string;

  constructor() {
    addEventListener("focus", () => this.lab?.readOtherTabs());
  }

  get lab() {
    const page = this.page.value;
    return page instanceof Lab ? page : undefined;
  }

  /** Runs tasks one at a time, because the simulator holds only one lab. */
  run(task: () => Promise<unknown> | undefined) {
    this.queue = this.queue
      .then(async () => {
        await task();
      })
      .catch(report);
  }

  /** Shows what the address bar names. */
  navigate() {
    if (this.lab && !this.lab.confirmLeaving()) return;
    this.closeLab();
    this.studentQuestion.value?.answer();
    this.shared.value = undefined;
    if (!this.configured) this.show(location.hash ? "loading" : "home");
    this.queuedRoutes++;
    this.run(async () => {
      // Each reads the current address, so only the last is needed.
      if (--this.queuedRoutes) return;
      try {
        await this.route();
      } catch (error) {
        report(error);
        await this.showHome();
      }
    });
  }

  /** Ends what the simulator is working on. An open lab is opened again as it was last saved, as by a reload. */
  stop() {
    if (this.lab && !this.lab.confirmLeaving()) return;
    this.reopensLab = this.lab !== undefined;
    this.simulator.stop();
  }

  async setLanguage(code: string) {
    storage.write("language", code);
    await this.translate(code);
    if (this.page.value === "home") await this.showHome();
    await this.lab?.setMode(this.lab.mode.value);
  }

  async share() {
    if (this.lab) this.shared.value = await shareLink(this.lab, this.simulator);
  }

  /** Without a working simulator, each version gets a row, so that all work can still be downloaded or deleted. */
  async listSavedWork() {
    const labs = storage.savedLabs();
    if (labs.length) checkPersistence();
    if (this.configured && !this.hasListingFailed) {
      try {
        this.savedWork.value = await this.simulator.call("savedWork", storage.storeItems());
        return;
      } catch (error) {
        this.hasListingFailed = true;
        report(error);
      }
    }
    const row = ({ id, student }: storage.SavedLab): SavedRow => ({
      versions: [id],
      best: id,
      progress: "new",
      student,
      isPractice: false,
    });
    this.savedWork.value = { rows: labs.map(row), damaged: [] };
  }

  /** For an attempt, this downloads the file to hand in. If that cannot be chosen, it downloads the given version. */
  async downloadSaved({ id, recording, lesson, student }: storage.SavedLab) {
    if (!lesson) return downloadRecording(this.simulator, recording);
    try {
      downloadSubmission(this.simulator, await this.simulator.call("handInSaved", { items: storage.storeItems(), id }));
    } catch (error) {
      downloadRecording(this.simulator, recording, lesson, student);
      throw error;
    }
  }

  /** Asks for the student id. An open lesson switches to that student's attempt, because the id determines the seed. */
  async identify() {
    const lesson = this.lab?.lesson;
    if (!(await this.askStudent())) return;
    if (!lesson) await this.showHome();
    else if (lesson.student !== student()) this.go({ lesson: lesson.id });
  }

  async restartLesson() {
    const lesson = this.lab?.lesson;
    if (!lesson || !confirm(t("restart_confirm")) || !this.lab?.confirmLeaving()) return;
    const seed = lesson.seed ?? undefined;
    const target = { ...attempt(lesson.id, lesson.student, false), seed };
    await this.open(target, { title: lesson.id }, { lesson: lesson.id, seed });
  }

  async setCourse(files: Files | null) {
    const errors = await this.simulator.call("course", files);
    if (files) storage.write("course", JSON.stringify(files));
    else storage.remove("course");
    if (errors) notify(new Problem("course_errors", errors));
    history.pushState(null, "", "#");
    await this.showHome();
    requestAnimationFrame(() => document.getElementById("course")?.scrollIntoView());
  }

  async import(picked: Folder) {
    const content = await classify(picked, this.simulator);
    if (!("upload" in content) && this.lab && !this.lab.confirmLeaving()) return;
    if ("course" in content) return this.setCourse(content.course);
    if ("source" in content) return this.openUnlinked({ source: content.source }, content.title);
    const { upload } = content;
    if (this.page.value === "drill") return this.drill.load(upload);
    if (this.lab) return this.upload(this.lab, upload);
    // A lab is saved at once, so the files stay in memory until the user has chosen one.
    const inSandbox = (command?: string) => (): void =>
      void this.run(async () => {
        const lab = await this.open({ source: "sandbox" }, { title: t("title_sandbox") }, { sandbox: "" });
        await this.upload(lab, upload, command === undefined);
        if (command) lab.send({ run: command });
      });
    const [command, ...others] = deployCommands(upload);
    const actions = [{ message: "open_sandbox", run: inSandbox() }];
    if (command) actions.unshift(this.drillAction(upload));
    if (command && !others.length) actions.unshift({ message: "deploy_stack", run: inSandbox(command) });
    notify(new Problem("dropped", pathsOf(upload).join("\n")), "status", actions);
  }

  /** Copies dropped files to a lab's hosts. With `offersNext`, a notice says what to do with them. */
  private async upload(lab: Lab, upload: Upload, offersNext = true): Promise<void> {
    await lab.apply({ upload: { ...upload.files, ...upload.extras } });
    if (upload.notes.length) notify(new Problem("upload_notes", upload.notes.join("\n\n")), "status");
    else dismiss("upload_notes");
    if (!offersNext) return;
    const commands = deployCommands(upload);
    const paths = pathsOf(upload);
    const sharing = sharingActions(lab, paths);
    // Only the task knows under which name a stack must be deployed.
    if (!commands.length || lab.lesson) return notify(new Problem("uploaded", paths.join("\n")), "status", sharing);
    const deploy = { message: "deploy_stack", run: () => lab.send({ run: commands.join("") }) };
    const actions = [...(commands.length === 1 ? [deploy] : []), this.drillAction(upload)];
    // Without a swarm, the project's scripts have to run before its stack can be deployed.
    const offered = lab.picture.value?.cluster.swarms.length ? [...actions, ...sharing] : [...sharing, ...actions];
    notify(new Problem("uploaded_stack", commands.join("\n")), "status", offered);
  }

  private drillAction(upload: Upload): { message: string; run(): void } {
    const open = async (): Promise<void> => {
      this.drill.load(upload);
      this.go({ drill: "" });
    };
    return { message: "drill_stack", run: () => this.run(open) };
  }

  /** Plays the run that showed a finding, from the start of its disruption. */
  async showFinding({ scenarios, starts }: DrillResult, { experiment, seed, message }: FindingView) {
    const source = { scenario: { name: `${experiment}.toml`, files: scenarios } };
    const target = { source, seed: String(seed), at: starts[experiment], finding: message };
    const lab = await this.openUnlinked(target, t("title_finding", { experiment, seed: String(seed) }));
    await lab.apply("faster");
    await lab.apply("pause");
  }

  /** Opens a lab that no link can describe, and saves it so that it survives a reload. */
  private async openUnlinked(target: Target, title: string) {
    const lab = await this.open(target, { title }, {});
    await lab.apply("keep");
    history.replaceState(history.state, "", formatLink({ lab: lab.id }));
    lab.address = location.href;
    return lab;
  }

  private go(link: Link, method: "pushState" | "replaceState" = "pushState") {
    history[method](null, "", formatLink(link));
    this.navigate();
  }

  /** A lab that has crashed, or was stopped while it opened, could do so again. The user chooses it from the saved labs. */
  private recover() {
    this.configured = false;
    this.closeLab();
    if (!this.reopensLab) return this.go({});
    this.reopensLab = false;
    this.navigate();
    // Opening a lab clears the notices, so this one comes after it.
    this.run(async () => this.lab && notify(new Problem("stopped_lab"), "status"));
  }

  private async configure() {
    if (this.configured) return;
    await this.translate(language());
    await this.simulator.call("course", storage.readJson<Files>("course") ?? null).catch(report);
    this.configured = true;
  }

  private async translate(code: string) {
    chooseLanguage([code, language()]);
    await this.simulator.call("locale", language());
  }

  private async route() {
    const { link, kind } = parseLink(location.hash);
    const tab: TabState | null = history.state;
    const isSameStudent = (this.continuing ?? tab?.student) === student();
    this.continuing = undefined;
    if (link.lang && !storage.read("language")) await this.translate(link.lang);
    if (!kind) return this.showHome();
    if (kind === "drill") this.show("drill");
    await this.configure();
    if (kind === "drill") return;
    const value = link[kind] ?? "";

    const id = tab?.lab ?? link.lab ?? "";
    const saved = storage.savedLab(id);
    if (saved) {
      if (saved.lesson) {
        const owner = await this.ownerOf(saved);
        const isAsked = owner !== student() || (!tab && needsConfirmation());
        const isAnswered = isAsked && (await this.askStudent(owner));
        if (owner !== student()) {
          return isAnswered ? this.go({ lesson: saved.lesson }, "replaceState") : this.leaveQuestion();
        }
      }
      // An attempt that opened in the past would seem to have lost its progress.
      const position = saved.lesson ? { view: saved.view } : positionOf(saved);
      return this.reopen({ source: { saved: saved.id }, ...position }, { title: saved.title }, tab);
    }
    if (storage.labText(id) !== undefined) throw new Problem("damaged_labs", id);
    if (kind === "lab") throw new Problem("unknown_lab");
    // A link to an attempt has its id, as a file does, but only for the one who has opened the link.
    if (kind === "recording" && tab?.student && !isSameStudent) {
      await this.askStudent(tab.student);
      if (tab.student !== student()) return this.leaveQuestion();
    }

    const origin: Origin = { title: t(`title_${kind}`, { name: value }) };
    let target: Target;
    if (kind === "lesson") {
      if (!isSameStudent && !(await this.askStudentOnce(value, link.seed))) return this.leaveQuestion();
      target = attempt(value, student(), tab?.student !== student() && link.seed === undefined);
    } else if (kind === "scenario") {
      target = { source: { scenario: { name: value } } };
      if (presentationOf(value)) origin.title = t(`demo_${presentationOf(value)}`);
      origin.link = { scenario: value, seed: link.seed };
    } else if (kind === "machines" && value) {
      target = { source: { hosts: value } };
    } else {
      target = { source: kind === "recording" ? { recording: await decompress(value) } : kind };
    }
    const lab = await this.reopen({ ...target, ...positionIn(link), seed: link.seed }, origin, tab);
    if (kind === "scenario" && link.play !== undefined && !tab) {
      await lab.apply("faster");
      await lab.apply("pause");
    }
  }

  /** The id cannot be changed later, so a visit's first lesson asks for it. Returns false if the lesson must not open. */
  private async askStudentOnce(name: string, seed: string | undefined): Promise<boolean> {
    // A link with a seed opens practice, which needs no id.
    if (!needsConfirmation() || (seed !== undefined && !usesIds())) return true;
    const { lessons } = await this.simulator.call("catalogue", null);
    const isLesson = lessons.some(({ id, number }) => id === name || number === Number.parseInt(name, 10));
    if (!isLesson && !name.startsWith("incident-")) return true;
    return (await this.askStudent()) || !usesIds();
  }

  /** The summary of a student's practice lacks the id. */
  private async ownerOf({ id, student }: storage.SavedLab): Promise<string> {
    if (student) return student;
    await this.listSavedWork();
    return this.savedWork.value.rows.find((row) => row.versions.includes(id))?.student ?? "";
  }

  /** Returns to the start page, unless another address has dismissed the question. */
  private leaveQuestion(): void {
    if (!this.queuedRoutes) this.go({}, "replaceState");
  }

  /** Opens a lab at the position that this tab last showed, unless that lies beyond what was saved. */
  private async reopen(target: Target, origin: Origin, tab: TabState | null) {
    try {
      if (tab) return await this.open({ ...target, ...positionOf(tab) }, origin, undefined, tab.compared);
    } catch (error) {
      if (!(error instanceof Problem && error.id === "time_out_of_range")) throw error;
    }
    return this.open(target, origin);
  }

  /** Replaces the current lab, which stays open if this fails. `address` adds an entry to the browser's history. */
  private async open(target: Target, origin: Origin, address?: Link, compared: string[] = []) {
    if (this.lab) this.lab.active = false;
    const store = {
      items: storage.storeItems(),
      random: Math.random().toString(36).slice(2),
      title: origin.title,
      student: student(),
    };
    const opened = await this.simulator.call("open", { target, storage: store }).catch((error) => {
      if (this.lab) this.lab.active = true;
      // Restarts the clock.
      this.lab?.send({ tick: 0 });
      throw error;
    });
    const { lesson, warnings, needsTerminal, saved } = opened;
    const isClassmates = lesson?.student && student() && lesson.student !== student();
    // Only a file, or a link with a recording, can bring another id.
    if (lesson && lesson.student !== student()) confirmStudent(lesson.student);
    if (address) history.pushState(null, "", formatLink(address));
    notices.value = [];
    for (const warning of warnings) notify(warning);
    if (isClassmates) notify(new Problem("classmates_attempt", lesson.student));
    if (lesson) warnOfDamage();
    if (saved) checkPersistence();
    const lab = new Lab(this.simulator, origin, opened, (notRun, next) => {
      if (next) this.continuing = lesson?.student;
      this.go(next ? { lesson: next } : {});
      // Opening the next lesson clears the notices, so this one comes after it.
      if (notRun.length) this.run(async () => notify(new Problem("not_run", notRun.join("\n"))));
    });
    const isTerminal = (needsTerminal || chosenMode.get() === "terminal") && !target.presenting;
    await lab.setMode(isTerminal ? "terminal" : "diagram");
    // A comparison that opened after the first paint would move the controls under the user's finger.
    if (!isTerminal) await (target.source === "policies" ? lab.apply("toggleComparison") : lab.compare(compared));
    lab.presenting.value = Boolean(target.presenting) && lab.picture.value !== null;
    this.show(lab);
    // The entry in the browser's history must name the student before anyone can return to it.
    if (lesson) await lab.checkpoint();
    return lab;
  }

  private closeLab() {
    if (!this.lab) return;
    dismiss("submission");
    this.lab.close();
    this.page.value = "loading";
  }

  private show(page: Page) {
    if (page !== this.page.value) scrollTo(0, 0);
    this.page.value = page;
  }

  private async showHome() {
    this.closeLab();
    // Once the simulator has loaded, the page waits for its lists, so that no tile moves after the first paint.
    if (!this.configured) this.show("home");
    let catalogue = this.catalogue.value;
    try {
      await this.configure();
      catalogue = await this.simulator.call("catalogue", null);
    } finally {
      await this.listSavedWork();
      this.catalogue.value = catalogue;
      if (!this.queuedRoutes) this.show("home");
    }
  }

  /** Returns false if the dialog was dismissed. */
  private async askStudent(owner = ""): Promise<boolean> {
    const id = await new Promise<string | undefined>((answer) => {
      this.studentQuestion.value = { owner, answer };
    });
    this.studentQuestion.value = undefined;
    if (id !== undefined) confirmStudent(id);
    return id !== undefined;
  }
}

/** With `resume`, the student's latest attempt continues if it is unfinished. */
const attempt = (name: string, id: string, resume: boolean): Target => ({
  source: { lesson: { name, student: id || null, random: randomSeed(), resume } },
});

/** It has every key, so that it also replaces what a link names. */
const positionOf = ({ at, view, stop, presenting }: Position): Position => ({ at, view, stop, presenting });

const pathsOf = ({ files, withheld }: Upload): string[] => Object.keys({ ...files, ...withheld });

const deployCommands = ({ stacks }: Upload): string[] =>
  stacks.map(([path]) => `docker stack deploy -c ~/${shellWord(path)} app`);

/** Offers to share a dropped folder that has a Vagrantfile, as `--share` does. */
function sharingActions(lab: Lab, paths: string[]) {
  const [folder] = paths.flatMap((path) => path.match(/^[^/]+(?=\/Vagrantfile$)/) ?? []);
  if (!folder) return [];
  return [{ message: "share_vagrant", run: () => shareAsVagrant(lab, folder).catch(report) }];
}

async function shareAsVagrant(lab: Lab, folder: string): Promise<void> {
  const { recording } = await lab.snapshot();
  if (recording.includes("share /vagrant") && !confirm(t("share_vagrant_confirm"))) return;
  // Provisioning scripts expect the folders that Vagrant creates. Later logins start in its user's home.
  await lab.apply({ upload: { "/home/vagrant/.ssh/": "", "/vagrant/.vagrant/": "" } });
  const copy = `put ${shellWord(`./${folder}`)} as /vagrant`;
  await lab.apply({ run: `${copy}; share /vagrant; HOME=/home/vagrant; cd /vagrant` });
}

const shellWord = (text: string) => (/^[\w./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`);
