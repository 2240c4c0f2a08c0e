"""Gets the data of a sealed copy, and checks it: `fetch-copy ID SOURCE`."""

import os
import sys
import time
from argparse import ArgumentParser
from collections.abc import Callable
from contextlib import suppress
from typing import Any

import backup_room
import backups
import contents
import host
import local_repository
import private_server
import restore_database
from api import Etcd
from backup_room import NoRoom
from backup_rules import emptied, emptied_problem
from copy_place import Place
from database import Server
from judge import WAL_FILE_BYTES, Refused
from kit_storage import spare

# It takes about a minute at 35 MB/s.
MOST_LIVE_BYTES = 2 * 2**30
# For WAL.
EXTRA_BYTES = 2**28


class NothingToTry(Refused):
    pass


def live_size(primary: Server) -> int:
    return int(primary.query("select sum(pg_database_size(oid)) from pg_database")[0][0])


def newest_backup(primary: Server) -> dict[str, Any]:
    if not host.settings["hasBackups"]:
        raise NothingToTry(f"The backups of {host.SERVICE} are turned off")
    if backups.is_held():
        raise NothingToTry(f"The {backups.HELD}")
    made = backups.stored()
    is_missing = not made or backups.is_interrupted(made, primary)
    needed = EXTRA_BYTES if is_missing or backups.GAP.exists() else WAL_FILE_BYTES
    if local_repository.is_used() and spare(local_repository.FOLDER) < needed:
        raise NoRoom("a backup", local_repository.FOLDER, needed)
    if is_missing:
        if not made and Etcd().get(backups.DRILLED) == backups.identity():
            raise Refused("The backups that were restored before are gone from the repository")
        raise NothingToTry(f"{host.NAME} has made no backup as the primary yet")
    if made[-1].get("error"):
        raise Refused(f"The backup {made[-1]['label']} has a damaged page. {backups.damaged_files(made[-1])}")
    return made[-1]


def from_backup(place: Place, primary: Server) -> tuple[float, float]:
    """The time of the data, and the seconds that its recovery took."""
    backup = newest_backup(primary)
    size = max(backup["info"]["size"], live_size(primary))
    with backup_room.limited("the copy", place.folder, size + EXTRA_BYTES):
        # Without a target, recovery would take a gap in the archive for its end.
        target, at = f"shoal-{place.id}-{time.time_ns()}", time.time()
        primary.query("select pg_create_restore_point(%s)", target)
        restore_database.archive_until_now(primary)
        began = time.monotonic()
        try:
            options = ["--type=name", f"--target={target}", f"--lock-path={place.folder}"]
            restore_database.fetch_scratch(backups.stanza(), backup["label"], place.data, *options)
            # It has a network for the WAL, so it runs no jobs and takes no clients.
            settings = [*private_server.SCRATCH, "max_worker_processes=0"]
            with private_server.running(place.data, *settings, folder=place.folder):
                pass
        except Refused as error:
            raise Refused(f"The backup {backup['label']} can't be restored: {error}") from error
    seconds = time.monotonic() - began
    check_pages(place)
    return at, seconds


def check_pages(place: Place) -> None:
    try:
        program = private_server.programs_for(place.data) / "pg_checksums"
        host.run(program, "--check", place.data, env={"LC_ALL": "C"})
    except Refused as error:
        if "not enabled" not in str(error):
            detail = str(error).replace(f"{place.data}/", "")
            raise Refused(f"The restored data has a damaged page: {detail}") from error


def from_live(place: Place, primary: Server) -> tuple[float, float]:
    if (size := live_size(primary)) > MOST_LIVE_BYTES:
        raise NothingToTry(
            f"{host.SERVICE} has {size >> 20} MiB of data, and only {MOST_LIVE_BYTES >> 20} MiB are copied"
        )
    options = ["--host=/run/postgresql", f"--port={host.settings['port']}", "--checkpoint=fast", "--no-sync"]
    for oid, path in primary.query("select oid, pg_tablespace_location(oid) from pg_tablespace"):
        options += [f"--tablespace-mapping={path}={place.folder}/tablespace-{oid}"] if path else []
    began = time.monotonic()
    with backup_room.limited("the copy", place.folder, size + EXTRA_BYTES):
        host.run(host.programs() / "pg_basebackup", "--no-manifest", *options, "-D", place.data)
    return time.time(), time.monotonic() - began


def wait_for_server(place: Place, is_ready: Callable[[], object]) -> None:
    """If the server fails, it leaves its own result."""
    while not is_ready():
        if place.result.exists():
            sys.exit()
        time.sleep(0.1)


def make(place: Place, source: str, is_held: bool, accepts_empty: bool) -> str:
    primary = Server(patience=120)
    if not ((sample := primary.try_sample()) and sample.is_primary):
        raise NothingToTry(f"{host.NAME} isn't the primary")
    place.folder.mkdir()
    if source == "backup":
        # Rows that the primary gets later aren't in the copy.
        with suppress(Refused):
            contents.record(accepts_empty)
    filled = contents.filled() if source == "backup" else []
    at, seconds = (from_backup if source == "backup" else from_live)(place, primary)
    place.restored.touch()

    def connect(database: str) -> Server:
        return Server(patience=600, database=database, sockets=str(place.runtime))

    wait_for_server(place, connect("postgres").try_sample)
    if filled and (names := emptied(filled, contents.measure(connect))):
        raise Refused(emptied_problem(host.SERVICE, names))
    if is_held:
        place.held.touch()
        wait_for_server(place, place.entrance.exists)
    return f"Restored the backup of {time.strftime('%Y-%m-%dT%H:%M:%SZ', time.gmtime(at))} in {seconds:.1f} s"


def main() -> None:
    parser = ArgumentParser()
    parser.add_argument("id")
    parser.add_argument("source")
    parser.add_argument("--hold", action="store_true")
    parser.add_argument("--accept-empty", action="store_true")
    given = parser.parse_args(sys.argv[2:])
    place = Place(given.id)
    try:
        code, line = 0, make(place, given.source, given.hold, given.accept_empty)
    except Refused as error:
        code = os.EX_TEMPFAIL if isinstance(error, NoRoom) else 1
        code, line = os.EX_UNAVAILABLE if isinstance(error, NothingToTry) else code, str(error)
    if given.source == "backup" and code in (0, 1):
        with suppress(Refused):
            backups.record_drill(has_passed=code == 0)
    place.result.write_text(f"{code} {' '.join(line.split())}")


if __name__ == "__main__":
    main()
