"""
Decisions about generations. Nothing here reads a clock, a file or the network.

A service starts with generation 0, and `force-quorum` starts a higher one. Its number is the time of that
command in seconds, so that two sides which can't reach each other choose different ones.
"""

import re
from collections.abc import Collection, Mapping
from datetime import datetime


def next_generation(highest: int, now: float) -> int:
    return max(highest + 1, int(now))


def shared_until(generation: int, timeline: int, fork: Mapping[str, int], history: str) -> str | None:
    """
    The WAL position up to which a node's data is also the new primary's. None: that is unknown.

    `fork`: the generation and timeline that the new generation came from. `history`: the primary's timeline
    history file. After the fork, both sides can use the same numbers for different timelines.
    """
    if generation != fork["generation"] or timeline > fork["timeline"]:
        return None
    found = re.search(rf"^{timeline}\t(\S+)", history, re.MULTILINE)
    return found[1] if found else None


def bytes_of(position: str) -> int:
    """Converts a WAL position such as 1/3000148."""
    high, low = position.split("/")
    return int(high, 16) << 32 | int(low, 16)


def stanza_of(service: str, generation: int) -> str:
    """The name of a generation's backups. No service has an underscore in its name."""
    return f"{service}_{generation}" if generation else service


def stanza_at(service: str, stanzas: Collection[str], time: str | None) -> str:
    """Of the generation that was the newest at a time such as 2027-03-01 12:00:00+00. None: now."""
    numbers = [int(found[1]) for one in stanzas if (found := re.fullmatch(rf"{service}_(\d+)", one))]
    if time is not None:
        # Python 3.10 needs the zone's minutes, and accepts only some fractions.
        plain = re.sub(r"([+-]\d\d)$", r"\1:00", re.sub(r"\.\d+", "", time))
        numbers = [number for number in numbers if number <= datetime.fromisoformat(plain).timestamp()]
    return stanza_of(service, max(numbers, default=0))
