// The form that starts a lab with the user's own host names.

import { signal } from "@preact/signals";
import { formatLink } from "../link";
import { manualPage } from "../manual";
import { t } from "../messages";
import { notices } from "../notices";

/** It outlives the start page, so that a list with a mistake can be corrected. */
const hosts = signal("manager01=192.168.56.10,worker01=192.168.56.11,worker02=192.168.56.12");

function start(event: SubmitEvent): void {
  event.preventDefault();
  location.hash = formatLink({ machines: hosts.value.trim() });
}

function focusIfRefused(input: HTMLInputElement | null): void {
  if (notices.peek().some(({ id }) => id === "bad_hosts")) input?.focus();
}

export const Project = () => (
  <section class="project">
    <h2>{t("project")}</h2>
    <p>
      {t("project_about")}{" "}
      <a href={`${manualPage("project")}#build-and-deploy-a-whole-project`}>{t("manual_project")}</a>
    </p>
    <form onSubmit={start}>
      <label>
        {t("project_hosts")}
        <input
          ref={focusIfRefused}
          value={hosts.value}
          onInput={({ currentTarget }) => (hosts.value = currentTarget.value)}
          required
          autocapitalize="off"
          spellcheck={false}
        />
      </label>
      <button type="submit" class="button">
        {t("project_start")}
      </button>
    </form>
  </section>
);
