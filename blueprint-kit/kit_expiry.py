"""What is known of a node's backups, and which of them can be deleted. No I/O."""

from collections.abc import Sequence
from dataclasses import dataclass, field

# The number of keys, entries or files in each part of a backup.
Counts = dict[str, int]


@dataclass(frozen=True)
class Ledger:
    """Backups are named by their files."""

    # As they were made. Those of earlier versions are missing.
    counts: dict[str, Counts] = field(default_factory=dict)
    # The last one that a drill has restored, and those that one couldn't restore.
    proved: str | None = None
    bad: list[str] = field(default_factory=list)
    # When the disk last ran out of room, in seconds since the epoch, and how many bytes were too few.
    full_at: float = 0
    too_few: int = 0

    def may_hold(self, name: str, part: str) -> bool:
        return name not in self.counts or self.counts[name].get(part, 0) > 0

    def are_all_empty(self, names: Sequence[str]) -> bool:
        return all(name in self.counts and not any(self.counts[name].values()) for name in names)

    def expired(self, oldest_first: Sequence[str], kept: int) -> list[str]:
        """
        Beyond `kept`, the last backup that was restored stays, and the last one with data in each part.
        If a drill failed and no backup is known to restore, any of them may be the last good one.
        """
        good = [name for name in oldest_first if name not in self.bad]
        if not good or (len(good) < len(oldest_first) and self.proved not in good):
            return []
        parts = self.counts.get(good[-1], {})
        last_with_data = {part: name for name in good for part in parts if self.may_hold(name, part)}
        staying = {*good[-kept:], *last_with_data.values(), self.proved}
        return [name for name in oldest_first if name not in staying]
