"""Applies the patches of `swarmlab drill` with git and loads the result with the real client."""

import json
import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

SWARMLAB = os.environ["SWARMLAB"]
CASES = Path(__file__).parent.parent / "cases" / "drill-advice"

ANCHORS = """\
version: "3.8"
x-deploy: &deploy
  replicas: 1  # for now
  update_config: {delay: 1s}
x-service: &service
  deploy: *deploy
services:
  web: &web
    <<: *service
    image: nginx:1.27
    ports: ["80:80"]
  api: {image: "shop/api:1", ports: ["81:81"], deploy: *deploy, x-swarmlab: {may_run_twice: true}}
  files:
    <<: *web
    ports: []
    volumes: ["files:/data"]
  db:
    <<: [*service]
    image: postgres:17
    environment:
      POSTGRES_PASSWORD: hunter2
    volumes: ["data:/var/lib/postgresql/data"]
volumes: {data: , files: }
"""

PLAIN = """\
version: '3'
services:
    web:
        image: nginx:1.27
        ports:
        - 80:80
        deploy:
            placement:
                constraints:
                - node.role == worker
        environment:
            NOTE: |
                hunter2
"""

OVERRIDE = "version: '3.1'\nservices:\n  web:\n    deploy:\n      replicas: 1\n"


class Patches(unittest.TestCase):
    def execute(self, *command, status=0):
        env = {"PATH": os.environ["PATH"], "HOME": self.folder, "DOCKER_HOST": f"unix://{self.folder}/none.sock"}
        ended = subprocess.run(command, env=env, cwd=self.folder, capture_output=True, text=True, timeout=600)
        self.assertEqual(ended.returncode, status, f"{command}\n{ended.stdout}{ended.stderr}")
        return ended.stdout

    def drill(self, names, *flags):
        cluster = ["--managers", "1", "--workers", "2", "--seeds", "1..1"]
        report = self.execute(SWARMLAB, "drill", *names, *cluster, "--fail-on", "none", "--json", "-", *flags)
        return json.loads(report)["findings"]

    def patch(self, files):
        """Returns each service as the real client reads it after the patch."""
        self.folder = self.enterContext(tempfile.TemporaryDirectory())
        for name, text in files.items():
            Path(self.folder, name).write_bytes(text.encode())
        fixed = {(it["service"], it["id"]) for it in self.drill(files, "--patch", "fix.patch") if it["in_patch"]}
        self.assertTrue(fixed)
        self.assertNotIn("hunter2", Path(self.folder, "fix.patch").read_text())
        self.execute("git", "apply", "fix.patch")
        self.assertFalse(fixed & {(it["service"], it["id"]) for it in self.drill(files)})
        config = self.execute("docker", "stack", "config", *(f"--compose-file={name}" for name in files))
        services = re.search(r"(?m)^services:\n((?: .*\n)+)", config)[1]
        return dict(re.findall(r"(?m)^  (\S+):\n((?:   .*\n)+)", services))

    def test_anchors_keep_a_fix_away_from_the_services_that_it_would_harm(self):
        services = self.patch({"stack.yml": ANCHORS})
        for name, settings in services.items():
            is_stateless = name in ("web", "api")
            self.assertEqual("replicas: 2" in settings, is_stateless, name)
            self.assertEqual("order: start-first" in settings, is_stateless, name)
            self.assertEqual("node.labels." in settings, not is_stateless, name)
            self.assertIn("delay: 1s", settings)

    def test_layouts(self):
        stack = {"version": "3.0", "services": {"web": {"image": "nginx:1.27", "ports": ["80:80"], "deploy": {}}}}
        for name, files in {
            "plain": {"stack.yml": PLAIN},
            "CRLF without a final line break": {"my stack.yml": PLAIN.replace("\n", "\r\n").rstrip()},
            "two files": {"base.yml": PLAIN.replace("'3'", "'3.1'"), "production.yml": OVERRIDE},
            "JSON": {"stack.json": json.dumps(stack, indent=2)},
            "one line": {"stack.json": json.dumps(stack)},
        }.items():
            with self.subTest(name):
                web = self.patch(files)["web"]
                for setting in ("replicas: 2", "order: start-first", "failure_action: rollback"):
                    self.assertIn(setting, web)

    def test_the_drill_accepts_an_ignore_only_where_docker_does(self):
        self.folder = self.enterContext(tempfile.TemporaryDirectory())
        for ignore, accepted, rejected in [
            ("x-swarmlab: {ignore: {web: {no-rollback: Fine}}}", "3.4", "3.3"),
            ("    x-swarmlab: {ignore: {no-rollback: Fine}}", "3.7", "3.6"),
        ]:
            for version, statuses in [(accepted, (0, 0)), (rejected, (1, 2))]:
                stack = f"version: '{version}'\nservices:\n  web:\n    image: nginx:1.27\n{ignore}\n"
                Path(self.folder, "stack.yml").write_text(stack)
                self.execute("docker", "stack", "config", "-c", "stack.yml", status=statuses[0])
                self.execute(SWARMLAB, "drill", "stack.yml", "--workers=0", "--seeds=1..1", status=statuses[1])

    def test_a_file_version_is_raised(self):
        web = self.patch({"stack.yml": (CASES / "advice-file-version.yml").read_text()})["web"]
        self.assertIn("order: start-first", web)

    def test_services_that_share_a_volume_get_the_same_constraint(self):
        # Two writers would each have a copy to merge, which a patch leaves to the user.
        stack = (CASES / "advice-shared-volume.yml").read_text().replace(":/uploads", ":/uploads:ro", 1)
        services = self.patch({"stack.yml": stack})
        app, worker = (re.findall(r"node\.\S+ == \S+", services[name]) for name in ("app", "worker"))
        self.assertEqual((len(app), app), (1, worker))
