"""Decides which value of the parameter `databases` is in force while the nodes have different ones."""

from collections.abc import Collection
from dataclasses import dataclass, field, replace

KEPT_VERSIONS = 100


@dataclass(frozen=True)
class Ledger:
    """A version is the fingerprint of a value."""

    # In the order in which they came into force.
    history: list[str] = field(default_factory=list)
    # What each node has.
    nodes: dict[str, str] = field(default_factory=dict)
    # What the server has; empty during a change.
    applied: str = ""
    # Databases that existed before the ledger, and that no version has listed since.
    unlisted: list[str] = field(default_factory=list)

    def in_force(self) -> str | None:
        """The newest version that a node still has."""
        return next((one for one in reversed(self.history) if one in self.nodes.values()), None)

    def with_node(self, node: str, version: str, members: Collection[str], is_rollback: bool) -> "Ledger":
        """A node that only catches up, or rolls back its own attempt, doesn't overrule the others."""
        is_ahead = self.nodes.get(node) == self.in_force() and not is_rollback
        history = self.history
        if is_ahead or version not in history:
            kept = {*history[-KEPT_VERSIONS:], *self.nodes.values()} - {version}
            history = [*(one for one in history if one in kept), version]
        nodes = {name: one for name, one in self.nodes.items() if name in members}
        return replace(self, history=history, nodes=nodes | {node: version})
