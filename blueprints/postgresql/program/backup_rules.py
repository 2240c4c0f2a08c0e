"""Decisions about a service's backups. Nothing here reads a clock, a file or the network."""

import re
from collections.abc import Collection

# WAL is normally archived within seconds.
WAL_LATE_SECONDS = 180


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
