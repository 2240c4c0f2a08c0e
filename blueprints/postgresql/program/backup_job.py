"""The monitor's jobs for backups."""

import time
from collections.abc import Callable
from contextlib import suppress

import backups
import host
from backup_rules import archive_warning
from database import Server
from judge import due_backup, seconds_of
from kit_storage import is_local

ARCHIVE_FAILS = "select last_failed_time > coalesce(last_archived_time, '-infinity') from pg_stat_archiver"
FIGURES = ("last_backup_timestamp_seconds", "backup_is_local", "backup_is_held")


def waiting_seconds() -> float:
    """The age of the oldest WAL file that isn't archived."""
    for file in sorted((host.DATA / "pg_wal/archive_status").glob("*.ready")):
        with suppress(FileNotFoundError):
            return time.time() - file.stat().st_mtime
    return 0


class BackupJob:
    """`back_up` and `inspect` each need a thread, because the first one waits for the repository."""

    def __init__(self, is_primary: Callable[[], bool], figures: dict[str, float]) -> None:
        self.warnings: list[str] = []
        self._is_primary = is_primary
        self._figures = figures
        self._server = Server()

    def _is_active(self) -> bool:
        return bool(host.settings["hasBackups"]) and self._is_primary()

    def inspect(self) -> None:
        # While backups are paused, WAL has to wait. The controller reports that.
        if not self._is_active() or self._figures.get("backup_is_held"):
            self.warnings = []
        else:
            is_failing = bool(self._server.query(ARCHIVE_FAILS)[0][0])
            warning = archive_warning(is_failing, waiting_seconds(), backups.GAP.exists())
            self.warnings = [warning] if warning else []

    def back_up(self) -> float | None:
        if not self._is_active():
            for name in FIGURES:
                self._figures.pop(name, None)
            return None
        self._figures["backup_is_held"] = int(backups.is_held())
        if self._figures["backup_is_held"]:
            return 15
        made = [(backup["type"], backup["timestamp"]["stop"]) for backup in backups.stored()]
        folder = backups.folder()
        self._figures["backup_is_local"] = int(folder is not None and is_local(folder))
        if made:
            self._figures["last_backup_timestamp_seconds"] = made[-1][1]
        schedule, begun = host.read("current.json"), time.time()
        every = 0 if backups.GAP.exists() else seconds_of(schedule["backupEvery"])
        kind = due_backup(begun, made, every, seconds_of(schedule["fullBackupEvery"]))
        if kind is None:
            return 60
        backups.make(kind)
        print(f"made a backup ({kind})", flush=True)
        if backups.GAP.exists() and backups.GAP.stat().st_mtime < begun:
            backups.GAP.unlink()
        return None
