"""Decides whether a node is ready for a major upgrade. Nothing here reads a clock, a file or the network."""

import re
from collections.abc import Collection
from dataclasses import dataclass

# Debian's packages, in versions that came after that of PostgreSQL.
NEEDED = {
    16: {"patroni": "3.1", "pgbackrest": "2.48"},
    17: {"patroni": "4.0", "pgbackrest": "2.54"},
    18: {"patroni": "4.1", "pgbackrest": "2.57"},
}


@dataclass(frozen=True)
class NodeFacts:
    # The extensions of each installed major version.
    extensions: dict[str, list[str]]
    packages: dict[str, str]
    free_bytes: int
    # The parameter majorVersion.
    pinned: int
    has_kept_data: bool


def numbers_of(version: str) -> list[int]:
    return [int(part) for part in re.findall(r"\d+", version.rpartition(":")[2])]


def needed_bytes(data_bytes: int) -> int:
    """A second copy of the data, and its WAL."""
    return data_bytes + data_bytes // 10 + 2**30


def problems(node: NodeFacts, version: int, extensions: Collection[str], data_bytes: int) -> list[str]:
    """Each continues a sentence that begins with the node's name."""
    found = []
    available = node.extensions.get(str(version))
    if available is None:
        found.append(
            f"lacks PostgreSQL {version}. Upgrade its system, or add postgresql-{version} to `packages`"
        )
    elif missing := sorted({*extensions} - {*available}):
        found.append(
            f"lacks extensions for PostgreSQL {version}: {', '.join(missing)}. Add them to `packages`"
        )
    for package, least in NEEDED[version].items():
        if numbers_of(node.packages[package]) < numbers_of(least):
            found.append(f"has {package} {node.packages[package]}, but needs {least} or later")
    if node.free_bytes < (needed := needed_bytes(data_bytes)):
        found.append(f"has {node.free_bytes >> 20} MiB of free disk space, but needs {needed >> 20} MiB")
    if node.pinned:
        found.append(f"is bound to majorVersion: {node.pinned}. Remove that until the upgrade is confirmed")
    if node.has_kept_data:
        found.append("still keeps data from the last upgrade. Delete it with the action upgrade-confirm")
    return found
