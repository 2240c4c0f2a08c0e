"""Backups with pgBackRest."""

import json
from typing import Any

import host
from judge import Refused
from lineage import stanza_at, stanza_of


def stanza() -> str:
    """Nodes of an older generation can then neither add to this one's backups nor expire them."""
    return stanza_of(host.SERVICE, host.generation())


def pgbackrest(*arguments: str) -> str:
    return host.run("pgbackrest", f"--config={host.CONFIG}/pgbackrest.conf", f"--stanza={stanza()}", *arguments)


def stored() -> list[dict[str, Any]]:
    """The backups in the repository, oldest first."""
    if not host.settings["hasBackups"]:
        raise Refused("This service makes no backups. Set the parameter backupRepository.")
    [found] = json.loads(pgbackrest("--output=json", "--log-level-console=off", "info"))
    # 1: the stanza doesn't exist yet. 2: it has no backup. 3: it has no data.
    if found["status"]["code"] > 3:
        detail = found["repo"][0]["status"]["message"].splitlines()[0]
        raise Refused(f"the backup repository can't be read: {detail}")
    return found["backup"]


def make(kind: str) -> None:
    """`kind`: "full" or "incr". Only on the primary."""
    server = [f"--pg1-path={host.DATA}", f"--pg1-port={host.settings['port']}", "--pg1-socket-path=/run/postgresql"]
    pgbackrest(*server, "stanza-create")
    pgbackrest(*server, f"--type={kind}", "backup")


def fetch(source: dict[str, str], target: str) -> None:
    """Restores the files of a backup. The server replays the archive when it starts."""
    until = ["--type=time", f"--target={source['time']}", "--target-action=promote"] if "time" in source else []
    config = f"--config={host.CONFIG}/pgbackrest-restore.conf"
    name = stanza_at(source["service"], host.run("pgbackrest", config, "repo-ls", "backup").split(), source.get("time"))
    host.run("pgbackrest", config, f"--stanza={name}", f"--pg1-path={target}", *until, "restore")
