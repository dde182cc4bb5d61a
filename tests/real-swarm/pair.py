"""Compares two recordings of one script, which shows how much Docker differs from itself."""

from dataclasses import replace

from compare import Comparison, Elections
from placement import Placement
from recording import Answer, Recording
from replay import Difference, LoopResult, Outcome
from script import ADDRESS, HOST_NAME, LEADER_QUERY, Command, InputError, Loop, address, host_names, rename


def steps(recording: Recording) -> list[str]:
    """The script of a recording. Hosts are masked after `! leader`, at which the recorder may have exchanged them."""
    texts = []
    may_be_exchanged = False
    for row in recording.rows:
        text = repr(row.step)
        if may_be_exchanged:
            text = ADDRESS.sub("<address>", HOST_NAME.sub("<host>", text))
        texts.append(text)
        if isinstance(row.step, Command) and row.step.line == LEADER_QUERY and not row.step.counted:
            may_be_exchanged = True
    return texts


def check_same_script(first: Recording, second: Recording) -> None:
    error = f"{first.name} and {second.name} are not recordings of one script"
    if (first.managers, first.workers) != (second.managers, second.workers):
        raise InputError(f"{error}: their hosts differ")
    if len(first.rows) != len(second.rows):
        raise InputError(f"{error}: they have {len(first.rows)} and {len(second.rows)} steps")
    for number, (a, b) in enumerate(zip(steps(first), steps(second), strict=True), start=1):
        if a != b:
            raise InputError(f"{error}: step {number} is {a} in one and {b} in the other")
    if first.rows == second.rows:
        raise InputError(f"{first.name} and {second.name} are the same run; record the script a second time")


def exchange(text: str, names: dict[str, str]) -> str:
    """Replaces the names of hosts, and their addresses."""
    addresses = {address(old): address(new) for old, new in names.items()}
    return ADDRESS.sub(lambda found: addresses.get(found[0], found[0]), rename(text, names))


def in_roles(answer: Answer, roles: dict[str, str]) -> Answer:
    """An answer of the second recording, in which each host has the name of the one that it plays."""
    names = {host: role for role, host in roles.items()}
    return replace(answer, stdout=exchange(answer.stdout, names), stderr=exchange(answer.stderr, names))


def compare_pair(first: Recording, second: Recording) -> Outcome:
    """Judges `second` as if it were a replay of `first` in which no command can be repeated."""
    check_same_script(first, second)
    first = replace(first, timed=first.timed and second.timed)
    hosts = host_names(first.managers, first.workers)
    placement = Placement.initial(hosts)
    roles = {host: host for host in hosts}
    elections = Elections()
    commands = []
    loops: list[LoopResult] = []
    for row, other in zip(first.rows, second.rows, strict=True):
        placement = placement.after(row)
        match row.step:
            case Command(_, line, counted) as command:
                if winners := elections.observe(line, row.answer, in_roles(other.answer, roles)):
                    a, b = winners
                    roles[a], roles[b] = roles[b], roles[a]
                lines = Comparison(first, placement).differences(line, row.answer, in_roles(other.answer, roles))
                if lines and counted:
                    commands.append(Difference(row, command, lines))
            case Loop() as loop:
                loops.append(LoopResult(len(loops), loop, row.failures, other.failures))
    return Outcome(commands, [loop for loop in loops if loop.has_failures()])
