"""The monitor's jobs for backups."""

import time
from collections.abc import Callable
from contextlib import closing, suppress
from typing import Any

import backups
import contents
import host
import local_repository
from backup_room import NoRoom
from backup_rules import archive_warning, emptied_problem
from database import Server
from judge import Refused, due_backup, seconds_of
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

    def __init__(
        self, is_primary: Callable[[], bool], upstream: Callable[[], str], figures: dict[str, float]
    ) -> None:
        """`upstream`: the name of the primary that this node follows, or empty."""
        self.warnings: list[str] = []
        self._is_primary = is_primary
        self._upstream = upstream
        self._figures = figures
        self._server, self._own_server = Server(), Server()
        # What is wrong with the data in the newest backup, and that backup's label.
        self._finding: str | None = None
        self._examined = ""
        # The bytes that the last attempt didn't find.
        self._needed = 0
        self._next_at, self._configured_at = 0.0, 0.0

    def _is_active(self) -> bool:
        return bool(host.settings["hasBackups"]) and self._is_primary()

    def inspect(self) -> None:
        if not (host.settings["hasBackups"] and local_repository.is_used()):
            host.remember(archivedElsewhere=True)
        elif not self._is_primary() and (name := self._upstream()):
            local_repository.note_primary(name)
        # While backups are paused, WAL has to wait. The controller reports that.
        if not self._is_active() or self._figures.get("backup_is_held"):
            self.warnings = []
        else:
            is_failing = bool(self._server.query(ARCHIVE_FAILS)[0][0])
            warning = archive_warning(is_failing, waiting_seconds(), backups.GAP.exists())
            self.warnings = [one for one in (warning, self._finding) if one]

    def back_up(self) -> float | None:
        if not self._is_active():
            for name in FIGURES:
                self._figures.pop(name, None)
            self._next_at = 0
            return None
        configured_at = (host.CONFIG / backups.OWN).stat().st_mtime
        if time.monotonic() < self._next_at and configured_at == self._configured_at:
            return None
        self._figures["backup_is_held"] = int(backups.is_held())
        if self._figures["backup_is_held"]:
            return 15
        with closing(self._own_server):
            kind = self._due()
        if kind is None:
            self._next_at, self._configured_at, self._needed = time.monotonic() + 60, configured_at, 0
        else:
            self._make(kind)
        return None

    def _due(self) -> str | None:
        stored, folder = backups.stored(), backups.folder()
        made = [(backup["type"], backup["timestamp"]["stop"]) for backup in stored]
        self._figures["backup_is_local"] = int(folder is not None and is_local(folder))
        is_interrupted = backups.is_interrupted(stored, self._own_server)
        if stored and not is_interrupted:
            self._figures["last_backup_timestamp_seconds"] = made[-1][1]
            self._examine(stored[-1])
        schedule = host.read("current.json")
        every = 0 if is_interrupted or backups.GAP.exists() else seconds_of(schedule["backupEvery"])
        return due_backup(time.time(), made, every, seconds_of(schedule["fullBackupEvery"]))

    def _examine(self, newest: dict[str, Any]) -> None:
        if newest.get("error"):
            self._finding = backups.DAMAGED
        elif self._finding or newest["label"] != self._examined:
            # A locked table, or an etcd without a majority, must not hold up backups.
            self._finding = None
            with suppress(Refused):
                names = contents.record()
                self._finding = emptied_problem(host.SERVICE, names) if names else None
                self._examined = newest["label"]

    def _make(self, kind: str) -> None:
        try:
            backups.make(kind, self._needed)
        except NoRoom as error:
            if error.needed != self._needed:
                print(error, flush=True)
            self._needed = error.needed
            # The operator may have lowered fullBackupsKept.
            with suppress(Refused):
                backups.expire()
            # An alert's text must not change.
            raise Refused(
                f"there is no room for a backup in {local_repository.FOLDER} "
                "(free some space, lower fullBackupsKept, or set offSite)"
            ) from error
        print(f"made a backup ({kind})", flush=True)
