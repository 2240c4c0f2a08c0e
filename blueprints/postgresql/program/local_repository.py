"""The default repository: a folder on each node, which only gets backups and WAL on the primary."""

import shutil
import time
from collections.abc import Collection
from contextlib import suppress
from pathlib import Path

import host
from judge import Refused

FOLDER = Path(host.settings["localRepository"])
# It names the node that has newer backups than this one. It must outlive the data's disk.
SUPERSEDED = FOLDER / "superseded-by"


def is_used() -> bool:
    return bool(host.read("current.json")["hasLocalRepository"])


def timelines(stanza: str) -> set[int]:
    """Those that began on this node."""
    return {int(file.stem, 16) for file in FOLDER.glob(f"archive/{stanza}/*/????????.history")}


def set_aside(stanza: str) -> None:
    """For the backups of other data that had the same name."""
    for part in ("archive", "backup"):
        with suppress(FileNotFoundError):
            (FOLDER / part / stanza).rename(FOLDER / part / f"{stanza}.former-{int(time.time())}")


def delete_unfinished(stanza: str, labels: Collection[str]) -> None:
    for folder in FOLDER.glob(f"backup/{stanza}/????????-??????F*"):
        if folder.name not in labels:
            shutil.rmtree(folder, ignore_errors=True)


def note_primary(name: str) -> None:
    if name == host.NAME:
        SUPERSEDED.unlink(missing_ok=True)
    elif superseded_by() != name:
        SUPERSEDED.write_text(name)


def superseded_by() -> str | None:
    try:
        return SUPERSEDED.read_text() or None
    except FileNotFoundError:
        return None


def require_newest() -> None:
    if name := superseded_by():
        raise Refused(
            f"{name} was the primary last, so it has newer backups than {host.NAME}. "
            f"Restore with nodes: [{name}], and add the others afterwards. "
            f"If those backups are lost, delete {SUPERSEDED} on {host.NAME}"
        )
