"""Backups with pgBackRest."""

import json
import os
from datetime import datetime, timezone
from pathlib import Path
from typing import Any

import backup_rules
import host
from judge import Refused
from kit_storage import STALL_SECONDS, require_mounted, run_watched
from lineage import stanza_at, stanza_of

# For commands that only list the repository.
LIST_SECONDS = 60
OWN, SOURCE = "pgbackrest.conf", "pgbackrest-restore.conf"
# Flag: archive-wal has discarded WAL, so nothing newer can be restored until the next backup.
GAP = host.HOME / "wal-discarded"
HELD = "backups are paused until you remove `restore` from the spec"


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


def listed(config: str, name: str) -> list[dict[str, Any]]:
    [found] = json.loads(run(config, f"--stanza={name}", "--output=json", "--log-level-console=off", "info", seconds=LIST_SECONDS))
    # 1: the stanza doesn't exist yet. 2: it has no backup. 3: it has no data.
    if found["status"]["code"] > 3:
        detail = found["repo"][0]["status"]["message"].splitlines()[0]
        raise Refused(f"the backup repository can't be read: {detail}")
    return found["backup"]


def require_repository() -> None:
    if not host.settings["hasBackups"]:
        raise Refused("This service makes no backups. Set the parameter backupRepository.")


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


def make(kind: str) -> None:
    """`kind`: "full" or "incr". Only on the primary."""
    if is_held():
        raise Refused(HELD)
    server = [f"--pg1-path={host.DATA}", f"--pg1-port={host.settings['port']}", "--pg1-socket-path=/run/postgresql"]
    pgbackrest(*server, "stanza-create")
    pgbackrest(*server, f"--type={kind}", "backup")


def fetch(source: dict[str, str], target: str) -> None:
    """Restores the files of a backup. The server replays the archive when it starts."""
    until = ["--type=time", f"--target={source['time']}", "--target-action=promote"] if "time" in source else []
    config = SOURCE if host.read("current.json")["hasRestoreRepository"] else OWN
    usable = [name for name in stanzas(config, source["service"]).values() if listed(config, name)]
    if not usable:
        raise Refused(f"the repository has no backup of {source['service']}. Check that it is the right one, and that it is mounted")
    name = stanza_at(source["service"], usable, source.get("time"))
    run(config, f"--stanza={name}", f"--pg1-path={target}", *until, "restore")
