"""Backups with pgBackRest."""

import json
import os
import re
import time
from contextlib import closing, nullcontext, suppress
from datetime import datetime, timezone
from pathlib import Path
from typing import Any

import backup_room
import backup_rules
import contents
import host
import local_repository
from api import Etcd
from database import Server
from judge import WAL_FILE_BYTES, Refused
from kit_storage import STALL_SECONDS, require_mounted, run_watched
from lineage import stanza_at, stanza_of

# For commands that only list the repository.
LIST_SECONDS = 60
OWN, SOURCE = "pgbackrest.conf", "pgbackrest-restore.conf"
# Flag: archive-wal has discarded WAL, so nothing newer can be restored until the next backup.
GAP = host.HOME / "wal-discarded"
HELD = "backups are paused until you remove `restore` from the spec"
# Keys in etcd: the backups that a drill has restored, and those whose last drill has failed. See `identity`.
DRILLED, FAILED = "shoal-drilled", "shoal-drill-failed"
DAMAGED = "the last backup has found a damaged page in the database, so older backups are kept"


def stanza() -> str:
    """Nodes of an older generation, or data that was restored, can then neither add to other backups nor expire them."""
    return stanza_of(host.SERVICE, max(host.generation(), host.state().get("backupsSince", 0)))


def run(config: str, *arguments: str, seconds: float = STALL_SECONDS) -> str:
    """`seconds`: how long it may make no progress."""
    try:
        done = run_watched(["pgbackrest", f"--config={host.CONFIG / config}", *arguments], seconds)
    except TimeoutError as error:
        raise Refused(f"the backup repository doesn't answer: {error}") from error
    if done.returncode == 0:
        return done.stdout
    lines = (done.stderr + done.stdout).strip().splitlines() or [f"exit code {done.returncode}"]
    raise Refused(f"pgbackrest failed: {next((line for line in lines if 'ERROR' in line), lines[-1]).strip()}")


def pgbackrest(*arguments: str) -> str:
    return run(OWN, f"--stanza={stanza()}", *arguments)


def folder() -> Path | None:
    """The repository, if it is a folder."""
    path = host.read("current.json")["backupFolder"]
    return Path(path) if path else None


def stanzas(config: str, service: str) -> dict[int, str]:
    return backup_rules.stanzas_of(service, run(config, "repo-ls", "backup", seconds=LIST_SECONDS).split())


def info(config: str, name: str, *options: str) -> dict[str, Any]:
    text = run(config, f"--stanza={name}", "--output=json", "--log-level-console=off", *options, "info", seconds=LIST_SECONDS)
    # With a wrong key, its error quotes random bytes.
    [found] = json.loads(text, strict=False)
    # 1: the stanza doesn't exist yet. 2: it has no backup. 3: it has no data.
    if found["status"]["code"] > 3:
        detail = found["repo"][0]["status"]["message"].splitlines()[0]
        hint = " (is the key wrong?)" if "CryptoError" in detail or "FormatError" in detail else ""
        raise Refused(f"the backup repository can't be read{hint}: {detail}")
    return found


def listed(config: str, name: str) -> list[dict[str, Any]]:
    return info(config, name)["backup"]


def require_repository() -> None:
    if not host.settings["hasBackups"]:
        raise Refused("This service makes no backups. Remove backupEvery: never from the spec.")


def stored() -> list[dict[str, Any]]:
    """The backups in the repository, oldest first."""
    require_repository()
    return listed(OWN, stanza())


def is_held() -> bool:
    since, has_restore = host.state().get("backupsSince", 0), host.read("current.json")["hasRestore"]
    return bool(since and has_restore) and backup_rules.is_held(since, stanzas(OWN, host.SERVICE))


def require_none() -> None:
    """An empty database must not take the place of one that can be restored."""
    if not host.settings["hasBackups"]:
        return
    try:
        made = [backup["timestamp"]["stop"] for name in stanzas(OWN, host.SERVICE).values() for backup in listed(OWN, name)]
        if not made and (path := folder()):
            require_mounted(path)
            # pgBackRest lists a missing folder as empty.
            if not os.access(next(one for one in (path, *path.parents) if one.exists()), os.W_OK):
                raise Refused(f"postgres can't write to {path}, so it may not be mounted")
    except (Refused, OSError) as error:
        raise Refused(f"{host.SERVICE} has no data, and can't look for backups: {error}. Repair that, or set restore: {{ empty: true }}") from error
    if made:
        raise Refused(
            f"{host.SERVICE} has no data, but has a backup from {datetime.fromtimestamp(max(made), timezone.utc):%Y-%m-%d %H:%M} UTC. "
            f"Set restore: {{ service: {host.SERVICE} }} to restore it, or restore: {{ empty: true }} to start empty"
        )


def is_foreign(primary: Server) -> bool:
    """Whether this node's own folder has the backups of other data with the same name."""
    known = info(OWN, stanza())["db"] if local_repository.is_used() else []
    return bool(known) and str(known[-1]["system-id"]) != primary.sample().system_id


def is_interrupted(made: list[dict[str, Any]], primary: Server) -> bool:
    """Whether WAL since the newest of these backups has gone elsewhere than to this node's own folder."""
    if not made or not local_repository.is_used():
        return False
    backed_up, archived = int(made[-1]["archive"]["stop"][:8], 16), local_repository.timelines(stanza())
    misses = backup_rules.misses_timelines(backed_up, primary.sample().timeline, archived)
    return misses or bool(host.state().get("archivedElsewhere")) or is_foreign(primary)


def damaged_files(backup: dict[str, Any]) -> str:
    [found] = info(OWN, stanza(), f"--set={backup['label']}")["backup"]
    return f"Files: {', '.join(found.get('error-list', [])[:5]).replace('pg_data/', '')}"


def identity() -> str:
    """Of the place where backups go now."""
    lines = [line for line in (host.CONFIG / OWN).read_text().splitlines() if re.match("repo1-(type|path|.*bucket|.*endpoint)=", line)]
    return " ".join([stanza(), *lines, host.NAME if local_repository.is_used() else ""])


def record_drill(has_passed: bool) -> None:
    Etcd().put(FAILED, "" if has_passed else identity())
    if has_passed:
        Etcd().put(DRILLED, identity())


def expire() -> None:
    """Deletes old backups, unless one of them may be the last good one."""
    made = stored()
    try:
        if not made or made[-1].get("error") or contents.record() or Etcd().get(FAILED) == identity():
            return
    except Refused as error:
        print(f"old backups are kept, because the data can't be checked: {error}", flush=True)
        return
    pgbackrest("expire")


def make(kind: str, needed: int = 0) -> None:
    """`kind`: "full" or "incr". Only on the primary. `needed`: bytes that it is known to take."""
    if is_held():
        raise Refused(HELD)
    server = [f"--pg1-path={host.DATA}", f"--pg1-port={host.settings['port']}", "--pg1-socket-path=/run/postgresql"]
    begun, is_local = time.time(), local_repository.is_used()
    with closing(Server()) as primary:
        if is_foreign(primary):
            local_repository.set_aside(stanza())
    try:
        with backup_room.limited("a backup", local_repository.FOLDER, max(needed, WAL_FILE_BYTES)) if is_local else nullcontext():
            pgbackrest(*server, "stanza-create")
            pgbackrest(*server, f"--type={kind}", "--no-expire-auto", "backup")
    except backup_room.NoRoom as error:
        # Otherwise it hasn't begun, and what is unfinished may be in progress.
        if error.__cause__:
            local_repository.delete_unfinished(stanza(), [backup["label"] for backup in stored()])
        raise
    if is_local:
        host.remember(archivedElsewhere=False)
        local_repository.note_primary(host.NAME)
    with suppress(FileNotFoundError):
        if GAP.stat().st_mtime < begun:
            GAP.unlink()
    expire()


def fetch(source: dict[str, str], target: str) -> None:
    """Restores the files of a backup. The server replays the archive when it starts."""
    until = ["--type=time", f"--target={source['time']}", "--target-action=promote"] if "time" in source else []
    config = SOURCE if host.read("current.json")["hasRestoreRepository"] else OWN
    if config == OWN and local_repository.is_used() and "time" not in source:
        local_repository.require_newest()
    usable = [name for name in stanzas(config, source["service"]).values() if listed(config, name)]
    if not usable:
        raise Refused(f"the repository has no backup of {source['service']}. Check that it is the right one, and that it is mounted")
    name = stanza_at(source["service"], usable, source.get("time"))
    run(config, f"--stanza={name}", f"--pg1-path={target}", *until, "restore")
