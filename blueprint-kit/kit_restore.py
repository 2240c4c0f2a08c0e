"""What a service does if it has no data, but has backups. `mode` is the parameter `restore`."""

import os
from pathlib import Path

from kit_backups import Backups
from kit_host import CONFIG, Refused
from kit_storage import require_mounted

HANGING = "the storage for backups doesn't answer"


def is_held(mode: str) -> bool:
    """New backups would push out those of the former data."""
    return mode != "ask"


def had_data(settings: dict[str, object]) -> bool:
    """By this host's record, or by the controller's for a host that replaces another."""
    return (CONFIG / "had-data").exists() or bool(settings.get("hadData"))


def first_backup(
    backups: Backups, mode: str, must_exist: bool = True, lost: Path | None = None
) -> Path | None:
    """
    The backup to start from; None: start empty. `must_exist`: nothing creates a missing folder.
    `lost`: where the data was, if the service had some.
    """
    if mode == "never":
        return None
    try:
        if lost:
            require_mounted(lost)
    except OSError as error:
        raise Refused(f"{backups.service} has no data in {lost}: {error}") from error
    try:
        require_mounted(backups.folder)
        if must_exist or backups.folder.exists():
            # `all` hides errors.
            os.listdir(backups.folder)
    except OSError as error:
        raise Refused(
            f"{backups.service} has no data, and can't look for backups: {error}. "
            "Repair that, or set restore: never to start empty"
        ) from error
    found = backups.all()
    if found and mode == "ask":
        raise Refused(
            f"{backups.service} has no data, but has a backup from {found[-1][0]:%Y-%m-%d %H:%M} UTC. "
            "Set restore: newest to restore it, or restore: never to start empty"
        )
    if lost and not found:
        raise Refused(
            f"{backups.service} had data, but this host has neither that nor a backup. "
            f"If {lost} is on a disk, mount it. "
            f"Otherwise set restore: newest to restore a backup from off-site "
            f"or one that you copy to {backups.folder}, "
            "or set restore: never to start empty"
        )
    return found[-1][2] if found else None
