"""Names a disk that hangs as the cause of a service's problem."""

import time
from collections.abc import Callable
from pathlib import Path

from kit_disk import PROBE_SECONDS, probe_disk
from kit_monitor import Measurement, Watch, repeat

HUNG_SECONDS = 10


class DiskWatch(Watch):
    """`measure` must write to `folder` too. A slow disk alone makes no service unhealthy."""

    def __init__(self, measure: Callable[[], Measurement], folder: Path) -> None:
        super().__init__(measure)
        self._folder = folder
        self._probed_at = time.monotonic()
        repeat(self._probe, PROBE_SECONDS)

    def _probe(self) -> None:
        probe_disk(self._folder)
        self._probed_at = time.monotonic()

    def latest(self) -> Measurement:
        found = super().latest()
        if found.problem and time.monotonic() - self._probed_at > HUNG_SECONDS:
            return Measurement(f"the disk of {self._folder} hangs")
        return found
