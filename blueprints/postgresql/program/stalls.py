"""Decisions about a server that has stalled. Nothing here reads a clock, a file or the network."""

from collections.abc import Collection

from judge import Succession

# A snapshot of a volume can block writes for 10 s.
LEAST_SECONDS = 20
# For this long after a hung primary was replaced, the next one must hang for REPEAT_SECONDS.
COOLDOWN_SECONDS = 1800
REPEAT_SECONDS = 300


class Stall:
    """Counts the seconds for which a value hasn't changed."""

    def __init__(self) -> None:
        self.seconds = 0
        self._last: object = None

    def tick(self, value: object) -> None:
        """Call it once a second, so that a paused or starved host counts less. None: the value is unknown."""
        if value is None or value == self._last:
            self.seconds += 1
        else:
            self.seconds, self._last = 0, value


def stall_limit(failover_after: int) -> int:
    """The seconds without progress after which a server has stalled."""
    return max(LEAST_SECONDS, 2 * failover_after)


def hung_seconds(disk: Stall, wal: Stall) -> int:
    """One write can wait long on a busy disk while others succeed, so the WAL must stand still too."""
    return min(disk.seconds, wal.seconds)


def replacement_obstacle(
    recorded: Succession, ready: Collection[str], is_repeated: bool, seconds: int
) -> str | None:
    """Why a primary whose disk has hung for `seconds` stays. `ready`: the replicas whose disks work."""
    if not recorded.synchronous:
        return "no replica is known to have all its writes"
    if not {*recorded.synchronous} & {*ready}:
        return f"the synchronous replica {recorded.synchronous[0]} or its disk doesn't work"
    if is_repeated and seconds < REPEAT_SECONDS:
        return f"a hung disk caused a failover recently, so the next waits {REPEAT_SECONDS // 60} minutes"
    return None
