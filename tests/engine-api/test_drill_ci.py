"""Runs the GitHub action and the CI templates against mocks of the releases and of Cargo, and the pre-commit hook."""

import functools
import hashlib
import json
import os
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
import threading
import unittest
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import yaml

SWARMLAB = os.environ["SWARMLAB"]
ROOT = Path(__file__).parent.parent.parent
PACKAGE = "swarmlab-x86_64-unknown-linux-gnu"
ARGS = "--seeds 1..1 --workers 1 --managers 1"

WEB = "services:\n  web:\n    image: nginx:1.27\n    ports: ['80:80']\n"
LOSES_DATA = "services:\n  db:\n    image: postgres:17\n    environment: [POSTGRES_PASSWORD=x]\n"
SCENARIO = """format = 1
name = "hosts"
duration = "10s"
cluster = { managers = 1, workers = 1 }
expect = [{ always = "truth.hosts.all(h, h.up)" }]
"""
FAULT = 'step = [{ at = "5s", run = "kill w1" }]\n'
FILES = {
    "deploy/stacks/web.yml": WEB,
    "deploy/stacks/web.prod.yml": "services:\n  web:\n    deploy: { replicas: 3 }\n",
    "deploy/stacks/prometheus.yml": "scrape_configs: []\n",
    "docker-compose.override.yml": "services:\n  web:\n    ports: ['8080:80']\n",
    "docker-compose.prod.yml": WEB,
    ".github/workflows/deploy-stack.yml": "on: push\njobs: {}\n",
}


class Repository(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.repository = self.folder / "repository"
        self.env = {"PATH": f"{Path(SWARMLAB).parent}:{os.environ['PATH']}", "HOME": str(self.folder)}
        self.create(self.repository, FILES)

    def create(self, repository, files):
        for name, text in files.items():
            (repository / name).parent.mkdir(parents=True, exist_ok=True)
            (repository / name).write_text(text)
        identity = ["-c", "user.name=test", "-c", "user.email=test@example.org"]
        for command in (["init", "-q"], ["add", "."], [*identity, "commit", "-qm", "Add files"]):
            subprocess.run(["git", *command], cwd=repository, env=self.env, check=True)


class Hook(Repository):
    def test_the_hook_skips_other_yaml_and_blocks_a_stack_that_loses_data(self):
        hooks = self.folder / "hooks"
        self.create(hooks, {".pre-commit-hooks.yaml": (ROOT / ".pre-commit-hooks.yaml").read_text()})
        command = [sys.executable, "-m", "pre_commit", "try-repo", str(hooks), "swarmlab-drill-system", "--all-files"]
        run = functools.partial(subprocess.run, command, cwd=self.repository, env=self.env, text=True)
        passed = run(capture_output=True)
        self.assertEqual(passed.returncode, 0, passed.stdout + passed.stderr)
        self.assertEqual((passed.stdout.count("skipped, because"), passed.stdout.count(":\nPassed with")), (4, 2))
        self.create(self.repository, {"deploy/stacks/db.yml": LOSES_DATA})
        blocked = run(capture_output=True)
        self.assertEqual(blocked.returncode, 1, blocked.stdout + blocked.stderr)
        self.assertIn("data-not-persisted", blocked.stdout)


class Releases(SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


class Action(Repository):
    def setUp(self):
        super().setUp()
        self.release = self.folder / "site/owner/swarmlab/releases/download/v1"
        self.release.mkdir(parents=True)
        with tarfile.open(self.release / f"{PACKAGE}.tar.gz", "w:gz", compresslevel=1) as archive:
            archive.add(SWARMLAB, f"{PACKAGE}/swarmlab")
        checksum = hashlib.sha256((self.release / f"{PACKAGE}.tar.gz").read_bytes()).hexdigest()
        (self.release / "SHA256SUMS").write_text(f"{'0' * 64}  other.zip\n{checksum}  {PACKAGE}.tar.gz\n")
        server = ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(Releases, directory=self.folder / "site"))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)

        # This cargo installs the binary under test, and notes that it was called.
        cargo = self.folder / "bin/cargo"
        cargo.parent.mkdir()
        cargo.write_text(
            '#!/bin/sh\nuntil [ "$1" = --root ]; do shift; done\n'
            f'mkdir -p "$2/bin" && cp "{SWARMLAB}" "$2/bin" && echo "$@" >> "{self.folder}/built"\n'
        )
        cargo.chmod(0o755)
        self.env |= {
            "PATH": f"{cargo.parent}:{os.environ['PATH']}",
            "GITHUB_ACTIONS": "true",
            "GITHUB_ACTION_PATH": str(ROOT),
            "GITHUB_SERVER_URL": f"http://127.0.0.1:{server.server_port}",
            "GITHUB_WORKSPACE": str(self.repository),
            "GITHUB_OUTPUT": str(self.folder / "output"),
            "RUNNER_TEMP": str(self.folder / "temp"),
            "RUNNER_OS": "Linux",
            "RUNNER_ARCH": "X64",
        }

    def run_action(self, ref="v1", **inputs):
        """Runs the shell steps as a runner does. Returns the status, and keeps the log and the outputs."""
        action = yaml.safe_load((ROOT / "action.yml").read_text())
        context = {f"inputs.{name}": inputs.get(name, it["default"]) for name, it in action["inputs"].items()}
        context |= {"github.action_repository": "owner/swarmlab", "github.action_ref": ref}
        shutil.rmtree(self.folder / "temp", ignore_errors=True)
        (self.folder / "temp").mkdir()

        def expand(text):
            return re.sub(r"\$\{\{ (\S+) \}\}", lambda found: context.get(found[1], ""), text)

        def holds(condition):
            name, operator, value = condition.split()
            return (context.get(name, "") == value.strip("'")) == (operator == "==")

        status, self.log = 0, ""
        for step in action["runs"]["steps"]:
            if status == 0 and "run" in step and all(map(holds, filter(None, step.get("if", "").split(" && ")))):
                (self.folder / "output").write_text("")
                ended = subprocess.run(
                    ["bash", "-eo", "pipefail", "-c", step["run"]],
                    cwd=self.repository / expand(step.get("working-directory", ".")),
                    env=self.env | {name: expand(value) for name, value in step.get("env", {}).items()},
                    capture_output=True,
                    text=True,
                )
                status, self.log = ended.returncode, self.log + ended.stdout + ended.stderr
                for name, _, value in (line.partition("=") for line in (self.folder / "output").read_text().split()):
                    context[f"steps.{step['id']}.outputs.{name}"] = value
        self.outputs = {name: Path(expand(it["value"])) for name, it in action["outputs"].items()}
        if "scenarios" not in inputs:
            self.results = json.loads(self.outputs["sarif"].read_text())["runs"][0]["results"]
        return status

    def test_the_release_drills_several_stacks_and_its_patch_applies_at_the_root(self):
        inputs = {"stacks": "**/*.yml\nstacks/web.yml", "args": ARGS, "working-directory": "deploy"}
        self.assertEqual(self.run_action(**inputs), 0, self.log)
        self.assertFalse((self.folder / "built").exists())
        subprocess.run(["git", "apply", self.outputs["patch"]], cwd=self.repository, env=self.env, check=True)
        self.assertIn("start-first", (self.repository / "deploy/stacks/web.yml").read_text())
        (self.repository / "deploy/db.yml").write_text(LOSES_DATA)
        self.assertEqual(self.run_action(**inputs), 1, self.log)
        self.assertIn("::error file=deploy/db.yml,", self.log)
        self.assertIn("data", [result["properties"]["impact"] for result in self.results])

    def test_it_builds_only_without_a_release(self):
        self.assertEqual(self.run_action(ref="main", files="deploy/stacks/web.yml", args=ARGS), 0, self.log)
        self.assertTrue((self.folder / "built").exists())

    def test_a_release_that_cannot_be_verified_is_neither_run_nor_replaced(self):
        for damage in (lambda sums: sums.write_text(f"{'1' * 64}  {PACKAGE}.tar.gz\n"), Path.unlink):
            damage(self.release / "SHA256SUMS")
            self.assertEqual(self.run_action(files="deploy/stacks/web.yml"), 1, self.log)
            self.assertFalse((self.folder / "built").exists() or (self.folder / "temp/swarmlab-action").exists())

    def test_a_run_that_tests_nothing_fails_and_still_has_a_sarif_log(self):
        for inputs in ({}, {"stacks": "none/*.yml"}, {"stacks": "*.override.yml"}, {"files": "a", "args": "--x"}):
            self.assertEqual(self.run_action(binary=SWARMLAB, **inputs), 2, self.log)
        self.assertEqual(self.run_action(binary=SWARMLAB, files="deploy/stacks/web.prod.yml"), 2, self.log)
        self.assertEqual([result["ruleId"] for result in self.results], ["invalid-input"])
        self.assertIn("::error file=deploy/stacks/web.prod.yml,line=2,", self.log)

    def test_the_github_template_begins_with_a_drill(self):
        job, _ = yaml.safe_load((ROOT / "ci-templates/github-actions.yml").read_text())["jobs"].values()
        inputs = job["steps"][1]["with"]
        inputs["args"] = "--seeds 1..1"
        for text, status in ((WEB, 0), (LOSES_DATA, 1)):
            self.create(self.repository, {"deploy/stack.yml": text})
            self.assertEqual(self.run_action(**inputs), status, self.log)

    def test_the_github_template_sweeps_with_the_released_binary(self):
        _, job = yaml.safe_load((ROOT / "ci-templates/github-actions.yml").read_text())["jobs"].values()
        inputs = job["steps"][1]["with"] | {"seeds": "1..3"}
        self.assertEqual(self.run_action(**inputs), 2, self.log)
        for text, status in ((SCENARIO, 0), (SCENARIO + FAULT, 1)):
            self.create(self.repository, {"deploy/my hosts.toml": text})
            self.assertEqual(self.run_action(**inputs), status, self.log)
            self.assertTrue(self.outputs["report"].exists() and self.outputs["json"].exists())
            self.assertEqual("<failure" in (self.outputs["results"] / "junit.xml").read_text(), status == 1)
        self.assertTrue(list(self.outputs["results"].rglob("*.min.toml")))
        self.assertFalse((self.folder / "built").exists())
        for mistake in ({"files": "deploy/stacks/web.yml"}, {"scenarios": " "}):
            self.assertEqual(self.run_action(binary=SWARMLAB, **(inputs | mistake)), 2, self.log)

    def test_the_gitlab_template_builds_its_pinned_version_once(self):
        (job,) = yaml.safe_load((ROOT / "ci-templates/gitlab-ci.yml").read_text()).values()
        env = self.env | job["variables"] | {"SEEDS": "1..3", "GITHUB_ACTIONS": "false"}
        for stack, text, status in ((LOSES_DATA, SCENARIO, 1), (WEB, SCENARIO + FAULT, 1), (WEB, SCENARIO, 0)):
            self.create(self.repository, {"deploy/stack.yml": stack, "deploy/hosts.toml": text})
            command = ["bash", "-eo", "pipefail", "-c", "\n".join(job["script"])]
            ended = subprocess.run(command, cwd=self.repository, env=env, capture_output=True, text=True)
            self.assertEqual(ended.returncode, status, ended.stderr)
            self.assertTrue(list(self.repository.glob(job["artifacts"]["reports"]["junit"])))
        (build,) = (self.folder / "built").read_text().splitlines()
        self.assertIn(f"--rev {job['variables']['SWARMLAB_VERSION']}", build)
        self.assertIn(f"--root {job['cache']['paths'][0]}/", build)
