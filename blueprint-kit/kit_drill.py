"""The action `drill`: loads the newest backup into a scratch folder, and checks it."""

import json
import os
import re
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import datetime
from pathlib import Path
from typing import IO

from kit_backups import Backups, acting_as
from kit_expiry import Counts, Ledger
from kit_host import Refused, no_link, run
from kit_restore import is_held
from kit_room import MIB
from kit_storage import require_mounted, spare

# The exit codes that the controller knows. Any other is a failure.
NOT_TRIED, NO_ROOM = 69, 75
# In the blueprint, /etc/tmpfiles.d removes the scratch folder after a power cut.
UNIT = ["Type=oneshot", "Nice=19", "CPUWeight=1", "IOSchedulingClass=idle", "OOMScoreAdjust=1000"]
UNIT += ["TimeoutStartSec=23h", "NoNewPrivileges=yes"]


class Ended(Refused):
    def __init__(self, code: int, text: str) -> None:
        super().__init__(text)
        self.code = code


def no_room(where: object, needed: int, free: int) -> Ended:
    amounts = f"at least {-(-needed // MIB)} MiB are needed, {max(0, free) // MIB} MiB can be spared"
    return Ended(NO_ROOM, f"No room for a copy in {where}: {amounts}")


def check_contents(found: Counts, name: str, ledger: Ledger, filled: set[str]) -> None:
    """`filled`: the parts that should have data."""
    for part, count in ledger.counts.get(name, {}).items():
        if found.get(part, 0) != count:
            raise Refused(f"it has {found.get(part, 0)} {part}, but had {count} when it was made")
    for part in sorted(filled):
        if found.get(part) == 0:
            raise Refused(f"it has no {part}, but the service has some")


def report(load: Callable[[Path], tuple[Counts, float]]) -> int:
    """
    The command `load-copy`, which gets the backup as its input and runs without a network.
    `load` restores it into a folder, and returns what it holds and the seconds without checks.
    """
    try:
        print(json.dumps(load(Path(os.environ["SCRATCH"]))))
    except Ended as ended:
        print(ended, file=sys.stderr)
        return ended.code
    return 0


@dataclass(frozen=True)
class Drill:
    """It runs as root."""

    command: str
    # Beside the service's folder, because its user must not be able to replace it.
    scratch: Path
    backups: Backups
    # The users that can use the backups, and that load the copy.
    keeper: str
    loader: str
    # The parameter `restore`.
    mode: str
    has_off_site: bool
    # The parts in which the service has data that may be older than this time.
    filled: Callable[[float], set[str]]

    @property
    def _result(self) -> Path:
        return Path(f"/run/{self.command}_drill.json")

    def start(self) -> int:
        """In a unit, so that the copy is removed however the drill ends."""
        unit = f"{self.command}_drill.service"
        if run("systemctl", "show", "--value", "--property=MainPID", unit).strip() != "0":
            print("Another drill is in progress")
            return NOT_TRIED
        self._result.unlink(missing_ok=True)
        options = [f"--property={one}" for one in (*UNIT, f"ExecStopPost=rm -rf {self.scratch}")]
        command = [f"/usr/local/sbin/{self.command}", "run-drill"]
        subprocess.run(["systemd-run", "--quiet", "--collect", f"--unit={unit}", *options, *command])
        if not self._result.exists():
            raise Refused(f"The drill ended without a result. See: journalctl -u {unit}")
        code, text = json.loads(self._result.read_text())
        print(text)
        return int(code)

    def run(self) -> None:
        """The command `run-drill`."""
        try:
            result = 0, self._restore()
        except (Refused, OSError) as error:
            result = error.code if isinstance(error, Ended) else 1, " ".join(str(error).split())
        self._result.write_text(json.dumps(result))

    def _restore(self) -> str:
        if is_held(self.mode):
            raise Ended(NOT_TRIED, 'Backups are paused, because the spec sets "restore"')
        shutil.rmtree(self.scratch, ignore_errors=True)
        self.scratch.mkdir()
        self.scratch.chmod(0o711)
        source, fetch_seconds = self._fetch() if self.has_off_site else (self.backups, 0.0)
        with acting_as("root" if self.has_off_site else self.keeper):
            made_at, node, path, ledger = self._newest(source)
            is_first = ledger.are_all_empty(replace(source, node=node).own())
            file = open(path, "rb", opener=no_link)
        if is_first and self.filled(time.time()):
            raise Ended(NOT_TRIED, "The backups are from before the service had data")
        filled, when = self.filled(made_at.timestamp()), f"{made_at:%Y-%m-%dT%H:%M:%SZ}"
        try:
            with file:
                found, seconds = self._load(file)
            check_contents(found, path.name, ledger, filled)
        except Ended:
            raise
        except Refused as refusal:
            self._note(node, path.name, is_good=False)
            raise Refused(f"The backup of {when} can't be restored: {refusal}") from refusal
        self._note(node, path.name, is_good=True)
        return f"Restored the backup of {when} in {fetch_seconds + seconds:.1f} s"

    def _fetch(self) -> tuple[Backups, float]:
        target = self.scratch / "off-site"
        command = [f"/usr/local/sbin/off-site-{self.backups.service}", "restore-copy", str(target)]
        done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        line = done.stdout.strip().rpartition("\n")[2]
        if done.returncode != 0 or not (seconds := re.search(r" in ([\d.]+) s$", line)):
            raise Ended(done.returncode or 1, line)
        return replace(self.backups, folder=Path(f"{target}{self.backups.folder.resolve()}")), float(
            seconds[1]
        )

    def _newest(self, source: Backups) -> tuple[datetime, str, Path, Ledger]:
        """The one that `restore: newest` would take."""
        require_mounted(source.folder)
        if found := source.all():
            return *found[-1], replace(source, node=found[-1][1]).ledger()
        if source.ledger().counts:
            raise Refused(f"The backups in {self.backups.folder} are gone")
        raise Ended(NOT_TRIED, "There is no backup yet")

    def _note(self, node: str, name: str, is_good: bool) -> None:
        # The result matters more than its record.
        with suppress(OSError), acting_as(self.keeper):
            replace(self.backups, node=node).note_drill(name, is_good)

    def _load(self, file: IO[bytes]) -> tuple[Counts, float]:
        copy, room = self.scratch / "copy", spare(self.scratch)
        if room < (size := os.fstat(file.fileno()).st_size):
            raise no_room(self.scratch.parent, size, room)
        copy.mkdir(0o700)
        shutil.chown(copy, self.loader)
        with subprocess.Popen(
            ["unshare", "--net", f"/usr/local/sbin/{self.command}", "load-copy"],
            stdin=file,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            errors="replace",
            env=os.environ | {"SCRATCH": str(copy)},
            start_new_session=True,
        ) as process:
            while True:
                with suppress(subprocess.TimeoutExpired):
                    line = process.communicate(timeout=0.05)[0].strip().rpartition("\n")[2]
                    break
                if spare(self.scratch) < 0:
                    os.killpg(process.pid, signal.SIGKILL)
        if process.returncode == 0:
            found, seconds = json.loads(line)
            return found, seconds
        if spare(self.scratch) < 0 or "No space left" in line:
            raise no_room(self.scratch.parent, room + MIB, room)
        if process.returncode == NO_ROOM:
            raise Ended(NO_ROOM, line)
        raise Refused(line or f"the program ended with code {process.returncode}")
