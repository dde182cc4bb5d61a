"""Decides whether two answers to a command are the same, up to IDs, placement and time."""

import re
from collections import Counter
from dataclasses import dataclass, replace

from placement import Placement
from recording import Answer, Recording
from script import HOST, HOST_NAME

# Commands that block, for example until an election ends, may take this much more or less time.
# A task may have been running for this much more or less time.
DURATION_TOLERANCE_MS = 10_000

AGE = r"(?:\d+|[Aa]bout an?|[Ll]ess than a) (?:second|minute|hour)s?"
RUNNING_AGE = re.compile(rf"\b(?:Running|Up) ({AGE})")

MASKS = [
    (re.compile(pattern), placeholder)
    for pattern, placeholder in (
        (r"SWM(TKN|KEY)-1-\S+", "<secret>"),
        (r"\b(?:[0-9a-z]{25}|[0-9a-f]{64}|(?=[a-z]*\d)[0-9a-z]{12})\b|^[a-z]{12}(?=  )", "<id>"),
        (AGE, "<age>"),
        (r"(?<=\d):(?:3[2-9]|[45]\d|60)\d{3}\b", ":<port>"),
        (r"\\_", ""),
        # The dates in errors about certificates.
        (r"(?<=current time )\S+ is (before|after) \S+", r"<time> is \1 <time>"),
        (r"(not valid (?:before|after)) .* UTC(?=: x509)", r"\1 <time>"),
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


class Elections:
    """Follows the leaders that two runs of a script show."""

    def __init__(self) -> None:
        # The last leader of the first run, unless an election has been due since.
        self.incumbent: str | None = "m1"

    def observe(self, line: str, first: Answer, second: Answer) -> tuple[str, str] | None:
        """Returns the two winners if the runs have elected different new leaders. They trade roles from now on."""
        expected = leader(first.text)
        actual = leader(second.text)
        previous = self.incumbent
        self.incumbent = None if "does not have a leader" in first.text else expected or previous
        if expected and actual and len({expected, actual, previous}) == 3 and is_read_only(line):
            return expected, actual
        return None


@dataclass(frozen=True, order=True)
class Age:
    """The range of seconds that Docker prints as `text`."""

    low: int
    high: int
    text: str

    @staticmethod
    def parse(text: str) -> "Age":
        amount, unit = text.rstrip("s").rsplit(" ", 1)
        if amount.lower() == "less than a":
            return Age(0, 1, text)
        count = int(amount) if amount.isdigit() else 1
        seconds = {"second": 1, "minute": 60, "hour": 3600}[unit]
        # Docker rounds hours to the nearest, and the smaller units down.
        low = count * seconds - (1800 if unit == "hour" and count > 1 else 0)
        return Age(low, low + seconds, text)

    def is_near(self, other: "Age") -> bool:
        return 1000 * max(self.low - other.high, other.low - self.high) < DURATION_TOLERANCE_MS


@dataclass(frozen=True)
class Line:
    """A line of an answer, without what depends on IDs or placement."""

    text: str
    # Whether the number of equal lines is independent of placement.
    is_counted: bool
    # How long the task or container in this line has been running.
    age: Age | None


def count_lines(lines: list[Line]) -> Counter[str]:
    counted = Counter(line.text for line in lines if line.is_counted)
    return counted + Counter({line.text for line in lines if not line.is_counted})


def unmatched(lines: list[Line], others: list[Line], in_pairs: bool) -> list[str]:
    """The running tasks for which `others` has none of about the same age.

    With `in_pairs`, a counted line needs a partner of its own with the same text.
    """
    available = sorted((line.age, line.text) for line in others if line.age)
    missing = []
    for age, text, is_counted in sorted((line.age, line.text, line.is_counted) for line in lines if line.age):
        near = [other for other in available if age.is_near(other[0]) and (other[1] == text or not in_pairs)]
        if not near:
            missing.append(f"{text} (running for {age.text})")
        elif in_pairs and is_counted:
            available.remove(near[0])
    return missing


class Comparison:
    """Compares answers at one point of a recording."""

    def __init__(self, recording: Recording, placement: Placement) -> None:
        self.timed = recording.timed
        self.placement = placement
        creations = [command.line for command in recording.commands() if "docker service create" in command.line]
        unpinned = [line for line in creations if not re.search(r"--mode global|node\.hostname==", line)]
        names = [re.escape(name) for line in unpinned for name in re.findall(r"--name (\S+)", line)]
        # Matches the services whose tasks the scheduler may put on any eligible node.
        self.movable = re.compile(rf"\b({'|'.join(names) or '(?!)'})(?:\.\d+)?\b")

    def lists_movable_tasks(self, command: str) -> bool:
        return "docker service ps" in command and bool(self.movable.search(command))

    def mask_nodes(self, command: str, line: str) -> str:
        """Hides which node a task is on, but not that a current task is on a node that is not eligible for it."""
        services = self.movable.findall(line) or self.movable.findall(command)
        is_current = "desired-state=running" in command or ("Running" in line and "Shutdown" not in line)

        def mask(host: re.Match[str]) -> str:
            is_eligible = any(self.placement.is_eligible(host[0], service) for service in services)
            return "<ineligible node>" if is_current and not is_eligible else "<node>"

        return HOST_NAME.sub(mask, line)

    def mask_surplus(self, replicas: re.Match[str]) -> str:
        """Tasks on a lost node still count as running. How many it had is placement, but at most one for each slot."""
        desired = int(replicas[2])
        surplus = int(replicas[1]) - desired
        return f"surplus/{desired}" if 0 < surplus <= desired * len(self.placement.disturbed) else replicas[0]

    def line(self, command: str, text: str) -> Line:
        running = RUNNING_AGE.search(text)
        age = Age.parse(running[1]) if running else None
        for pattern, placeholder in MASKS:
            text = pattern.sub(placeholder, text)
        text = " ".join(text.split())
        lists_tasks = self.lists_movable_tasks(command)
        if not lists_tasks and not self.movable.search(text):
            return Line(text, True, age)
        text = self.movable.sub(r"\1", self.mask_nodes(command, text))
        text = re.sub(r"\b(\d+)/(\d+)\b", self.mask_surplus, text)
        # The number of tasks on one node is placement. After a disturbance, so is the number of replaced tasks.
        is_counted = lists_tasks and not (self.placement.disturbed and "Shutdown" in text)
        return Line(text, is_counted, age)

    def lines(self, command: str, answer: Answer) -> list[Line]:
        lines = []
        for prefix, output in (("", answer.stdout), ("stderr: ", answer.stderr)):
            masked = (self.line(command, text) for text in output.splitlines())
            lines += [replace(line, text=prefix + line.text) for line in masked if line.text]
        return lines

    def age_differences(self, command: str, expected: list[Line], actual: list[Line]) -> list[str]:
        # After a disturbance, placement decides how many tasks have each age, and which of them were lost.
        in_pairs = not (self.placement.disturbed and self.lists_movable_tasks(command))
        found = [f"- {line}" for line in unmatched(expected, actual, in_pairs)]
        return found + [f"+ {line}" for line in unmatched(actual, expected, in_pairs)]

    def differences(self, command: str, real: Answer, simulated: Answer) -> list[str]:
        """What only Docker gave (`-`) and what only swarmlab gave (`+`). Empty if the answers agree."""
        expected = self.lines(command, real)
        actual = self.lines(command, simulated)
        found = [f"- status {real.status}", f"+ status {simulated.status}"] if real.status != simulated.status else []
        found += [f"- {line}" for line in sorted((count_lines(expected) - count_lines(actual)).elements())]
        found += [f"+ {line}" for line in sorted((count_lines(actual) - count_lines(expected)).elements())]
        if self.timed and not found:
            found += self.age_differences(command, expected, actual)
        if self.timed and abs(real.duration_ms - simulated.duration_ms) > DURATION_TOLERANCE_MS:
            found += [f"- took {round(real.duration_ms / 1000)} s", f"+ took {round(simulated.duration_ms / 1000)} s"]
        return found
