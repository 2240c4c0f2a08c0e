"""Backups as files in a folder: their names, when the next is due, and which are deleted."""

import re
import time
from collections.abc import Callable
from dataclasses import dataclass
from datetime import datetime, timezone
from pathlib import Path

from kit_host import Refused, locked, publish, sync

STAMP = "%Y%m%dT%H%M%S.%fZ"


@dataclass(frozen=True)
class Backups:
    """Names contain service and node, so all can share one folder."""

    folder: Path
    service: str
    node: str
    # Such as .ldif.gz
    suffix: str
    kept: int

    def all(self) -> list[tuple[datetime, str, Path]]:
        """Time, node and file of the service's backups, the oldest first."""
        pattern = re.compile(
            re.escape(self.service) + r"_(.+)_(\d{8}T\d{6}\.\d{6}Z)" + re.escape(self.suffix)
        )
        matches = ((pattern.fullmatch(path.name), path) for path in self.folder.glob("*"))
        return sorted(
            (datetime.strptime(match[2], STAMP).replace(tzinfo=timezone.utc), match[1], path)
            for match, path in matches
            if match
        )

    def rows(self) -> list[dict[str, object]]:
        return [
            {
                "time": f"{at:%Y-%m-%dT%H:%M:%SZ}",
                "madeBy": node,
                "bytes": path.stat().st_size,
                "file": str(path),
            }
            for at, node, path in self.all()
        ]

    def is_due(self, every: float) -> bool:
        """A backup from the future, made with a wrong clock, doesn't count."""
        return not any(
            node == self.node and 0 <= time.time() - at.timestamp() < every for at, node, _ in self.all()
        )

    def make(self, fill: Callable[[Path], None]) -> Path:
        """
        `fill` writes the file that it is given. This node's older backups are only deleted after that.

        If it runs as root in a folder of another user, it must open the file with `no_link`.
        """
        partial = self.folder / f".{self.service}_{self.node}.partial"
        try:
            with locked(partial.with_suffix(".lock")):
                path = (
                    self.folder
                    / f"{self.service}_{self.node}_{datetime.now(timezone.utc):{STAMP}}{self.suffix}"
                )
                try:
                    partial.unlink(missing_ok=True)
                    partial.touch(0o600, exist_ok=False)
                    fill(partial)
                    sync(partial)
                    publish(partial, path)
                finally:
                    partial.unlink(missing_ok=True)
                older = [file for _, node, file in self.all() if node == self.node and file != path]
                for file in older[: max(0, len(older) - self.kept + 1)]:
                    file.unlink()
                return path
        except OSError as error:
            raise Refused(f"can't write a backup to {self.folder}: {error.strerror or error}") from error
