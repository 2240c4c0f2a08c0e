"""Proves the newest backup by unpacking it."""

import os
import stat
import sys
import time
from pathlib import Path

import archives
import backups
import tree
from judge import is_internal
from kit_drill import NOT_TRIED, Drill
from kit_expiry import Counts
from settings import COMMAND, HOME, Folder, current, folders


def from_start(_path: str, _flags: int) -> int:
    os.lseek(sys.stdin.fileno(), 0, os.SEEK_SET)
    return os.dup(sys.stdin.fileno())


def load(target: Path) -> tuple[Counts, float]:
    """A real restore also reads the archive twice."""
    began = time.monotonic()
    names = backups.contents(Path(), from_start)
    with archives.opened(Path(), only_gzip=True, opener=from_start) as entries:
        for _, _, entry in backups.placed(entries):
            entry.create(target, entry.path)
    seconds = time.monotonic() - began
    return {
        backups.part_of(name): sum(stat.S_ISREG(facts.st_mode) for _, facts in tree.walk(target / name))
        for name in names
    }, seconds


def has_older_file(folder: Folder, before: float) -> bool:
    found = tree.walk(folder.path, is_internal)
    return any(stat.S_ISREG(facts.st_mode) and facts.st_ctime < before for _, facts in found)


def filled(before: float) -> set[str]:
    return {backups.part_of(one.name) for one in folders(shared=True) if has_older_file(one, before)}


def drill() -> Drill:
    return Drill(
        command=COMMAND,
        scratch=Path(f"{HOME}.drill"),
        backups=backups.store(),
        keeper=backups.writer(),
        loader="root",
        mode=current()["restore"],
        has_off_site=current()["hasOffSite"],
        filled=filled,
    )


def start() -> int:
    if not folders(shared=True):
        print("The service has no shared folders, and versioned folders come from the spec")
        return NOT_TRIED
    return drill().start()
