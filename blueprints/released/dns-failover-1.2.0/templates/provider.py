"""What all DNS providers have in common."""

from dataclasses import dataclass
from typing import Protocol

from kit_host import Refused


class Unavailable(Refused):
    """The provider doesn't work at the moment. Any other Refused needs the operator."""


class Conflict(Exception):
    """Someone else changed the records since they were read."""


@dataclass(frozen=True)
class Records:
    """All records of one name and type."""

    values: frozenset[str] = frozenset()
    ttl: int = 0


class Provider(Protocol):
    """Names end with a dot. `kind` is A, AAAA or TXT."""

    def get(self, name: str, kind: str) -> Records: ...

    def set(self, name: str, kind: str, before: Records, after: Records) -> None: ...

    def verify(self, records: list[tuple[str, str]]) -> None:
        """Raises Refused if these names and kinds can't be managed. Leaves them as they are."""
