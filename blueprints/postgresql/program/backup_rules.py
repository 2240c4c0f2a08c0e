"""Decisions about a service's backups. Nothing here reads a clock, a file or the network."""

import re
from collections.abc import Collection, Mapping
from typing import Literal

# WAL is normally archived within seconds.
WAL_LATE_SECONDS = 180

# Of a database. "transient": it only has rows in tables that lose most of them again, as a queue does.
Contents = Literal["empty", "transient", "lasting"]


def stanzas_of(service: str, names: Collection[str]) -> dict[int, str]:
    """The service's stanzas among those of a repository, by their numbers."""
    found = (re.fullmatch(rf"{service}(?:_(\d+))?", name) for name in names)
    return {int(match[1] or 0): match[0] for match in found if match}


def is_held(since: int, stanzas: Collection[int]) -> bool:
    """
    Whether new or restored data must leave the repository alone. It may be a mistake, or only a test.

    `since`: the number of its first stanza. Once that exists, somebody has confirmed it.
    """
    return len(stanzas) > 0 and max(stanzas) < since


def archive_warning(is_failing: bool, waiting_seconds: float, has_gap: bool) -> str | None:
    """`waiting_seconds`: the age of the oldest WAL file that isn't archived."""
    if has_gap:
        return "WAL was discarded, because the backup repository didn't take it"
    if is_failing:
        return "WAL can't be written to the backup repository"
    if waiting_seconds > WAL_LATE_SECONDS:
        return "WAL has waited for the backup repository for over 3 minutes"
    return None


def misses_timelines(backed_up: int, current: int, archived: Collection[int]) -> bool:
    """Whether another node was the primary since the backup. `archived`: the timelines that began here."""
    return current < backed_up or any(one not in archived for one in range(backed_up + 1, current))


def filled_after(before: Collection[str], found: Mapping[str, Contents]) -> list[str]:
    """The databases that should have rows."""
    return [name for name, one in found.items() if one == "lasting" or (one == "empty" and name in before)]


def emptied(filled: Collection[str], found: Mapping[str, Contents]) -> list[str]:
    return [name for name, one in found.items() if one == "empty" and name in filled]


def emptied_problem(service: str, names: Collection[str]) -> str:
    return (
        f"The database {', '.join(names)} had rows, but has none now, so older backups are kept. "
        f"Restore it, or accept that: shoal service run {service} drill accept-empty"
    )
