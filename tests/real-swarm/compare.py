"""Decides whether two answers to a command are the same, up to IDs, placement and time."""

import re
from collections import Counter

from recording import Answer, Recording
from script import HOST, HOST_NAME

# Commands that block, for example until an election ends, may take this much more or less time.
DURATION_TOLERANCE_MS = 10_000

MASKS = [
    (re.compile(pattern), placeholder)
    for pattern, placeholder in (
        (r"SWM(TKN|KEY)-1-\S+", "<secret>"),
        (r"\b(?:[0-9a-z]{25}|[0-9a-f]{64}|(?=[a-z]*\d)[0-9a-z]{12})\b|^[a-z]{12}(?=  )", "<id>"),
        (r"(?:\d+|[Aa]bout an?|[Ll]ess than a) (?:second|minute|hour)s?", "<age>"),
        (r"(?<=\d):(?:3[2-9]|[45]\d|60)\d{3}\b", ":<port>"),
        (r"\\_", ""),
        # These depend on the recording machine's storage driver, and on its version of containerd.
        (r"/var/lib/docker/(?:overlay2/<id>/merged|rootfs/overlayfs/<id>)", "<rootfs>"),
        (r": unknown(?=:|\"?\s*$)", ""),
    )
]


def leader(text: str) -> str | None:
    """The leader in a table of nodes."""
    found = re.search(rf"\b({HOST}) .*\bLeader\b", text)
    return found[1] if found else None


def is_read_only(line: str) -> bool:
    calls = re.findall(r"\bdocker (.*?)(?=\bdocker |$)", line)
    return bool(calls) and all(
        re.match(r"(?:(?:node|service|config|secret|network|volume|stack) )?(?:ls|ps|inspect|info)\b", call)
        for call in calls
    )


class Comparison:
    def __init__(self, recording: Recording) -> None:
        self.timed = recording.timed
        creations = [command.line for command in recording.commands() if "docker service create" in command.line]
        unpinned = [line for line in creations if not re.search(r"--mode global|node\.hostname==", line)]
        names = [re.escape(name) for line in unpinned for name in re.findall(r"--name (\S+)", line)]
        # Matches the services whose tasks the scheduler may put on any node.
        self.movable = re.compile(rf"\b({'|'.join(names) or '(?!)'})(?:\.\d+)?\b")

    def lines(self, command: str, text: str) -> Counter[str]:
        """The lines of an output, in no order, without what depends on IDs or placement."""
        lists_tasks = "docker service ps" in command and bool(self.movable.search(command))
        lines: Counter[str] = Counter()
        for line in text.splitlines():
            for pattern, placeholder in MASKS:
                line = pattern.sub(placeholder, line)
            line = " ".join(line.split())
            if lists_tasks or self.movable.search(line):
                line = self.movable.sub(r"\1", HOST_NAME.sub("<node>", line))
                # Tasks on a lost node still count as running, and how many it had is placement.
                line = re.sub(r"\b(\d+)/(\d+)\b", lambda n: f"surplus/{n[2]}" if int(n[1]) > int(n[2]) else n[0], line)
                # So is the number of replaced tasks, and the number on one node.
                if not lists_tasks or "Shutdown" in line:
                    lines[line] = 0
            if line:
                lines[line] += 1
        return lines

    def differences(self, command: str, real: Answer, simulated: Answer) -> list[str]:
        """What only Docker gave (`-`) and what only swarmlab gave (`+`). Empty if the answers agree."""
        expected, actual = (self.lines(command, answer.text) for answer in (real, simulated))
        found = [f"- status {real.status}", f"+ status {simulated.status}"] if real.status != simulated.status else []
        found += [f"- {line}" for line in sorted((expected - actual).elements())]
        found += [f"+ {line}" for line in sorted((actual - expected).elements())]
        if self.timed and abs(real.duration_ms - simulated.duration_ms) > DURATION_TOLERANCE_MS:
            found += [f"- took {round(real.duration_ms / 1000)} s", f"+ took {round(simulated.duration_ms / 1000)} s"]
        return found
