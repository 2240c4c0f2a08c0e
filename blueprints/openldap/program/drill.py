"""Proves the newest backup with a database of its own."""

import subprocess
import sys
import time
from pathlib import Path

import commands
import first_data
import node
import tools
from kit_drill import Drill
from kit_expiry import Counts
from kit_host import Refused, read


def load(folder: Path) -> tuple[Counts, float]:
    began = time.monotonic()
    conf = tools.checked_conf(read("definition.json"), folder)
    with open(sys.stdin.fileno(), "rb") as backup:
        first_data.store(conf, first_data.entries_in(backup), "-w", "-S", "1")
    seconds = time.monotonic() - began
    with subprocess.Popen(["slapcat", "-f", conf], stdout=subprocess.PIPE) as dump:
        counts = commands.count_entries(dump.stdout or [])
    if dump.returncode != 0:
        raise Refused("slapcat can't read the restored database")
    return counts, seconds


def drill() -> Drill:
    jobs = read("jobs.json")
    return Drill(
        command=node.COMMAND,
        scratch=Path(f"{node.HOME}.drill"),
        backups=commands.backups(),
        keeper="root",
        loader=node.USER.pw_name,
        mode=jobs["restore"],
        has_off_site=jobs["hasOffSite"],
        filled=lambda _: {commands.ENTRIES} if first_data.has_entries() else set(),
    )
