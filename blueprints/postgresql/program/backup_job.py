"""The monitor's jobs for backups."""

import time
from collections.abc import Callable

import backups
import host
from database import Server
from judge import due_backup, seconds_of

ARCHIVE_FAILS = "select last_failed_time > coalesce(last_archived_time, '-infinity') from pg_stat_archiver"


class BackupJob:
    """`back_up` and `inspect` each need a thread, because the first one waits for the repository."""

    def __init__(self, is_primary: Callable[[], bool], figures: dict[str, float]) -> None:
        self.warnings: list[str] = []
        self._is_primary = is_primary
        self._figures = figures
        self._server = Server()

    def inspect(self) -> None:
        is_failing = self._is_primary() and self._server.query(ARCHIVE_FAILS)[0][0]
        self.warnings = ["WAL can't be written to the backup repository"] if is_failing else []

    def back_up(self) -> float | None:
        if not host.settings["hasBackups"] or not self._is_primary():
            self._figures.pop("last_backup_timestamp_seconds", None)
            return None
        schedule = host.read("current.json")
        made = [(backup["type"], backup["timestamp"]["stop"]) for backup in backups.stored()]
        if made:
            self._figures["last_backup_timestamp_seconds"] = made[-1][1]
        every, full_every = seconds_of(schedule["backupEvery"]), seconds_of(schedule["fullBackupEvery"])
        kind = due_backup(time.time(), made, every, full_every)
        if kind is None:
            return 60
        backups.make(kind)
        print(f"made a backup ({kind})", flush=True)
        return None
