"""Backups with pgBackRest."""

import json
from typing import Any

import host
from judge import Refused

STANZA = f"--stanza={host.SERVICE}"


def pgbackrest(*arguments: str) -> str:
    return host.run("pgbackrest", f"--config={host.CONFIG}/pgbackrest.conf", *arguments)


def stored() -> list[dict[str, Any]]:
    """The backups in the repository, oldest first."""
    if not host.settings["hasBackups"]:
        raise Refused("This service makes no backups. Set the parameter backupRepository.")
    [stanza] = json.loads(pgbackrest(STANZA, "--output=json", "--log-level-console=off", "info"))
    # 1: the stanza doesn't exist yet. 2: it has no backup. 3: it has no data.
    if stanza["status"]["code"] > 3:
        detail = stanza["repo"][0]["status"]["message"].splitlines()[0]
        raise Refused(f"the backup repository can't be read: {detail}")
    return stanza["backup"]


def make(kind: str) -> None:
    """`kind`: "full" or "incr". Only on the primary."""
    pgbackrest(STANZA, "stanza-create")
    pgbackrest(STANZA, f"--type={kind}", "backup")


def fetch(source: dict[str, str], target: str) -> None:
    """Restores the files of a backup. The server replays the archive when it starts."""
    until = ["--type=time", f"--target={source['time']}", "--target-action=promote"] if "time" in source else []
    config = f"--config={host.CONFIG}/pgbackrest-restore.conf"
    host.run("pgbackrest", config, f"--stanza={source['service']}", f"--pg1-path={target}", *until, "restore")
