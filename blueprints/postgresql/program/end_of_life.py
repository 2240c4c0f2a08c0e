"""When PostgreSQL's major versions stop getting fixes. Nothing here reads a clock, a file or the network."""

from calendar import THURSDAY
from datetime import date, timedelta

NOTICE = timedelta(days=183)


def last_release(version: int) -> date:
    """The second Thursday of November, five years after the first: postgresql.org/support/versioning."""
    earliest = date(2012 + version, 11, 8)
    return earliest + timedelta(days=(THURSDAY - earliest.weekday()) % 7)


def warning(version: int, now: float) -> str | None:
    end = last_release(version)
    if date.fromtimestamp(now) < end - NOTICE:
        return None
    return f"PostgreSQL {version} gets no security fixes after {end} (run the action upgrade)"
