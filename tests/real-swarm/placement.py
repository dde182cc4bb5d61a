"""Follows what a recording has done to the nodes, to tell which details of an answer depend on placement."""

import re
from dataclasses import dataclass, replace

from recording import Row
from script import HOST_NAME, Command, Fault


@dataclass(frozen=True)
class Placement:
    """The state after some rows of a recording. A node is eligible for a task unless those rows show that it is not."""

    # The known attributes of each node, by their names in constraints. A node that may have changed is missing.
    nodes: dict[str, dict[str, str]]
    hosts: frozenset[str]
    # The constraints of each service that was created with `docker service create`.
    constraints: dict[str, frozenset[str]]
    drained: frozenset[str] = frozenset()
    # The hosts whose tasks may have been replaced because of where they ran.
    disturbed: frozenset[str] = frozenset()

    @staticmethod
    def initial(hosts: list[str]) -> "Placement":
        nodes = {
            host: {"node.hostname": host, "node.role": "manager" if host[0] == "m" else "worker"} for host in hosts
        }
        return Placement(nodes, frozenset(hosts), {})

    def is_eligible(self, host: str, service: str) -> bool:
        if host in self.drained:
            return False
        if host not in self.nodes:
            return True
        return all(satisfies(self.nodes[host], constraint) for constraint in self.constraints.get(service, ()))

    def after(self, row: Row) -> "Placement":
        if isinstance(row.step, Fault):
            if row.step.text.startswith("backup"):
                return self
            return replace(self, disturbed=self.disturbed.union(HOST_NAME.findall(row.step.text)))
        placement = self
        if isinstance(row.step, Command):
            succeeded = row.answer.status == 0
            for call in re.findall(r"\bdocker ([^;|&>]*)", row.step.line):
                placement = placement.after_call(row.step.host, call, succeeded)
        return placement

    def after_call(self, host: str, call: str, succeeded: bool) -> "Placement":
        """A call that failed may still take effect, so it makes what it would have changed unknown."""
        if re.match(r"service (?:create|update|rollback)\b", call):
            return self.after_service_change(call, succeeded)
        if re.match(r"(?:container )?(?:kill|stop|rm|restart|pause)\b", call):
            return replace(self, disturbed=self.disturbed | {host})
        if call.startswith("swarm leave"):
            return self.forget({host})
        if not re.match(r"node (?:update|promote|demote|rm)\b", call):
            return self
        targets = self.hosts.intersection(call.split())
        if not targets or not succeeded or call.startswith("node rm"):
            return self.forget(set(targets or self.hosts))
        return self.after_node_change(call, targets)

    def forget(self, hosts: set[str]) -> "Placement":
        nodes = {host: attributes for host, attributes in self.nodes.items() if host not in hosts}
        return replace(self, nodes=nodes, drained=self.drained - hosts, disturbed=self.disturbed | hosts)

    def after_node_change(self, call: str, targets: frozenset[str]) -> "Placement":
        nodes = dict(self.nodes)
        for host in targets.intersection(nodes):
            nodes[host] = changed_attributes(nodes[host], call)
        drained = self.drained
        for availability in values(call, "--availability"):
            drained = drained | targets if availability == "drain" else drained - targets
        changed = replace(self, nodes=nodes, drained=drained)
        evicted = {host for host in targets for name in self.constraints if not changed.is_eligible(host, name)}
        return replace(changed, disturbed=self.disturbed | evicted)

    def after_service_change(self, call: str, succeeded: bool) -> "Placement":
        if call.startswith("service create"):
            created = frozenset(values(call, "--constraint") if succeeded else ())
            return replace(self, constraints=self.constraints | dict.fromkeys(values(call, "--name")[:1], created))
        names = [word for word in call.split() if word in self.constraints]
        if not names:
            return self
        old = self.constraints[names[-1]]
        added = values(call, "--constraint-add")
        new = old.difference(values(call, "--constraint-rm")).union(added)
        if not succeeded or re.search(r"^service rollback|--rollback(?!-)", call):
            new = frozenset()
        # An update replaces only the tasks whose node does not satisfy the new constraints.
        disturbed = self.hosts if added else self.disturbed
        return replace(self, constraints=self.constraints | {names[-1]: new}, disturbed=disturbed)


def values(call: str, flag: str) -> list[str]:
    """The values of a flag, without quotes and spaces."""
    found = re.findall(rf"""{flag}[ =]('[^']*'|"[^"]*"|\S+)""", call)
    return [re.sub(r"""['" ]""", "", value) for value in found]


def changed_attributes(attributes: dict[str, str], call: str) -> dict[str, str]:
    changed = dict(attributes)
    if call.startswith("node promote"):
        changed["node.role"] = "manager"
    if call.startswith("node demote"):
        changed["node.role"] = "worker"
    for role in values(call, "--role"):
        changed["node.role"] = role
    for label in values(call, "--label-add"):
        key, _, value = label.partition("=")
        changed[f"node.labels.{key}"] = value
    for key in values(call, "--label-rm"):
        changed.pop(f"node.labels.{key}", None)
    return changed


def satisfies(attributes: dict[str, str], constraint: str) -> bool:
    """Constraints on anything but the host name, the role and node labels count as satisfied."""
    found = re.fullmatch(r"(node\.(?:hostname|role|labels\.[\w.-]+))([=!]=)([^$]+)", constraint)
    if not found:
        return True
    is_equal = attributes.get(found[1], "").lower() == found[3].lower()
    return is_equal == (found[2] == "==")
