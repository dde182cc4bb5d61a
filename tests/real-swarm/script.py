"""Parses operator scripts. README.md describes the format."""

import re
from dataclasses import dataclass
from pathlib import Path

HOST = r"[mw][1-9]"
HOST_NAME = re.compile(rf"\b{HOST}\b")
ADDRESS = re.compile(r"\b10\.90\.0\.\d+\b")
# The set-up command that `! leader` leaves in a recording.
LEADER_QUERY = "timeout 20 docker node ls --filter role=manager --format '{{.Hostname}} {{.ManagerStatus}}'"
HOSTS = rf"{HOST}(?: {HOST})*"
PORT = r"[1-9]\d{0,3}"
FAULT = re.compile(
    rf"(?:kill|stop) {HOST} daemon|(?:kill|boot|pause|resume) {HOST}|heal|cut {HOST} {HOST}"
    rf"|partition {HOSTS}(?: / {HOSTS})+|backup {HOST} as \w+|restore {HOST} from \w+"
    rf"|block {HOST} {PORT}(?: out)?|unblock {HOST}"
    rf"|link (?P<end>{HOST}) (?!(?P=end)){HOST} (?:loss=(?:100|\d\d?)%|latency=\d{{1,4}}ms)"
)
# A loop is bounded, and can name only a host or a service of the recorded swarm.
LOOP = re.compile(
    rf"load (?P<url>http://(?P<name>(?:tasks\.)?[a-z][a-z0-9]{{0,62}})(?::{PORT})?/[\w/.]*)"
    rf" rate=(?P<rate>[1-9]|10)/s for=(?P<seconds>[1-9]\d{{0,2}})s(?: from=(?P<source>{HOST}:\w+))?"
)


class InputError(Exception):
    """A mistake in a file or in the set-up, which the user can correct."""


@dataclass(frozen=True)
class Command:
    host: str
    line: str
    counted: bool


@dataclass(frozen=True)
class Wait:
    seconds: int


@dataclass(frozen=True)
class Fault:
    """A fault or a repair, written as a lab command."""

    text: str


@dataclass(frozen=True)
class Assign:
    """Keeps a command's output in a variable."""

    name: str
    host: str
    line: str


@dataclass(frozen=True)
class Leader:
    """If one of the candidates leads, it trades names with the first one for the rest of the script."""

    candidates: tuple[str, ...]


@dataclass(frozen=True)
class Loop:
    """Requests that are sent in the background."""

    url: str
    rate: int
    seconds: int
    # `HOST:SERVICE` for the only container of a service, or None for a client outside the swarm.
    source: str | None

    @property
    def requests(self) -> int:
        return self.rate * self.seconds

    @property
    def text(self) -> str:
        source = f" from={self.source}" if self.source else ""
        return f"load {self.url} rate={self.rate}/s for={self.seconds}s{source}"


@dataclass(frozen=True)
class Join:
    """Waits for all loops."""


Step = Command | Wait | Fault | Assign | Leader | Loop | Join


@dataclass(frozen=True)
class Script:
    name: str
    title: str
    managers: int
    workers: int
    steps: list[Step]


def host_names(managers: int, workers: int) -> list[str]:
    return [f"m{n + 1}" for n in range(managers)] + [f"w{n + 1}" for n in range(workers)]


def address(host: str) -> str:
    return f"10.90.0.{(10 if host[0] == 'm' else 20) + int(host[1:])}"


def rename(text: str, names: dict[str, str]) -> str:
    """Replaces all host names at once."""
    return HOST_NAME.sub(lambda found: names.get(found[0], found[0]), text)


def parse_loop(text: str) -> Loop | None:
    """A container requests a service, and a client outside the swarm requests a host."""
    found = LOOP.fullmatch(text)
    if not found or bool(found["source"]) == bool(HOST_NAME.fullmatch(found["name"])):
        return None
    return Loop(found["url"], int(found["rate"]), int(found["seconds"]), found["source"])


def parse_step(line: str) -> Step | None:
    if found := re.fullmatch(rf"({HOST})([$%]) (.+)", line):
        return Command(found[1], found[3], counted=found[2] == "$")
    if found := re.fullmatch(r"! wait (\d+)s", line):
        return Wait(int(found[1]))
    if found := re.fullmatch(rf"! set ([A-Z]\w*) ({HOST}) (.+)", line):
        return Assign(found[1], found[2], found[3])
    if found := re.fullmatch(rf"! leader ({HOSTS})", line):
        return Leader(tuple(found[1].split()))
    if line == "! join":
        return Join()
    if line.startswith("! load "):
        return parse_loop(line[2:])
    if line.startswith("! ") and FAULT.fullmatch(line[2:]):
        return Fault(line[2:])
    return None


def hosts_of(step: Step) -> list[str]:
    match step:
        case Command(host=host) | Assign(host=host):
            return [host]
        case Fault(text=text) | Loop(text=text):
            return HOST_NAME.findall(text)
        case Leader(candidates):
            return list(candidates)
    return []


def read_text(path: Path) -> str:
    try:
        return path.read_text(encoding="utf-8-sig")
    except (OSError, UnicodeError) as error:
        raise InputError(f"cannot read {path}: {error}") from error


def load(path: Path) -> Script:
    return parse(read_text(path), path)


def parse(text: str, path: Path) -> Script:
    size = re.search(r"^# hosts: ([1-9]) (\d)\s*$", text, re.MULTILINE)
    if not size:
        raise InputError(f"{path}: add a line `# hosts: MANAGERS WORKERS`, with at most 9 of each")
    managers, workers = int(size[1]), int(size[2])
    steps = []
    for number, line in enumerate(map(str.strip, text.split("\n")), start=1):
        if not line or line.startswith("#"):
            continue
        step = None if "\0" in line else parse_step(line)
        if not step:
            raise InputError(f"{path}:{number}: {line!r} is not a step; see tests/real-swarm/README.md")
        if unknown := [host for host in hosts_of(step) if host not in host_names(managers, workers)]:
            raise InputError(f"{path}:{number}: there is no host {unknown[0]}; change the `# hosts:` line")
        steps.append(step)
    title = re.search(r"^# title: (.*\S)", text, re.MULTILINE)
    return Script(path.stem, title[1] if title else path.stem, managers, workers, steps)
