"""OpenLDAP's programs that work on files."""

import json
import os
import re
import shutil
import subprocess
import tempfile
import time
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import IO, Any

import ldif

import node
from directory import Entry
from kit_host import Refused, run
from slapd_conf import definition_lines

SHOWN = 10


def scratch() -> tempfile.TemporaryDirectory:
    """On the data's disk, because /tmp may be small."""
    for left in node.HOME.glob("scratch-*"):
        # Left by a process that was killed.
        with suppress(OSError):
            if time.time() - left.stat().st_mtime > 2 * 86400:
                shutil.rmtree(left)
    return tempfile.TemporaryDirectory(prefix="scratch-", dir=node.HOME)


def hashed(password: str) -> str:
    return run("slappasswd", "-o", "module-load=argon2", "-h", "{ARGON2}", "-T", "/dev/stdin", input=password).strip()


def checked_conf(definition: dict[str, Any], folder: Path) -> Path:
    """Writes a configuration for a database in `folder`. Mistakes are reported with their place in the spec."""
    lines, path = definition_lines(definition, folder), folder / "tools.conf"
    path.write_text("".join(f"{line}\n" for _, line in lines))
    done = subprocess.run(["slaptest", "-u", "-d", "none", "-f", path], capture_output=True, text=True, errors="replace")
    if done.returncode == 0:
        return path
    found = re.findall(rf"{re.escape(str(path))}: line (\d+):? *(.*)", done.stderr)
    if not found:
        raise Refused(f"slapd refuses the configuration: {' '.join(done.stderr.split())[:500]}")
    raise Refused(f"{lines[int(found[0][0]) - 1][0]}: {found[0][1]}")


@contextmanager
def dump() -> Iterator[IO[bytes]]:
    """The users' entries at one moment, as LDIF. slapd may run or not."""
    node.identity()
    user = {"user": node.USER.pw_uid, "group": node.USER.pw_gid, "extra_groups": []} if os.getuid() == 0 else {}
    command = ["slapcat", "-f", node.CONF, "-b", node.SUFFIX, "-o", "ldif_wrap=no", "-a", node.USERS_ENTRIES]
    with tempfile.TemporaryFile() as errors:
        with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=errors, **user) as process:
            yield process.stdout
        if process.returncode:
            errors.seek(0)
            raise Refused(f"slapcat failed: {' '.join(errors.read(500).decode(errors='replace').split())}")


def slapadd(conf: Path, entries: Iterable[tuple[str, Entry]], *options: str) -> tuple[int, Path]:
    """Returns the exit code and the file with the errors."""
    log = conf.with_name("slapadd.log")
    with open(log, "w") as errors:
        process = subprocess.Popen(["slapadd", "-f", conf, *options], stdin=subprocess.PIPE, stdout=errors, stderr=errors, encoding="utf-8")
        try:
            with suppress(BrokenPipeError), process.stdin:
                writer = ldif.LDIFWriter(process.stdin, cols=1 << 30)
                for dn, entry in entries:
                    writer.unparse(dn, entry)
        finally:
            process.wait()
    return process.returncode, log


def parse_problem(line: str) -> str:
    match = re.search(r"\(smr_normalize (\S+)", line)
    return f"{match[1]} has an invalid value" if match else f"invalid name or value ({line.strip()})"


def violations(conf: Path, entries: Iterable[tuple[str, Entry]]) -> Iterator[tuple[str, str]]:
    """Name and reason of each entry that slapd would refuse."""
    with open(conf.with_name("starts"), "w+") as starts:

        def noted() -> Iterator[tuple[str, Entry]]:
            """slapadd only reports a line, in the text that it gets: one for the name, each value, and the end."""
            line = 1
            for dn, entry in entries:
                print(json.dumps([line, dn]), file=starts)
                line += sum(map(len, entry.values())) + 2
                yield dn, entry

        code, log = slapadd(conf, noted(), "-u", "-c", "-o", "value-check=yes")
        starts.seek(0)
        is_explained, before = False, ""
        with open(log, errors="replace") as lines:
            for line in lines:
                if match := re.match(r"slapadd: .*?\(line=(\d+)\)(?:: (?:\(\d+\) )?(.*))?", line):
                    dn = next((dn for start, dn in map(json.loads, starts) if start >= int(match[1])), None)
                    if dn is not None:
                        is_explained = True
                        yield dn, match[2] or parse_problem(before)
                before = line
    if code and not is_explained:
        raise Refused(f"slapadd failed: {' '.join(log.read_text(errors='replace')[:500].split())}")


class Mistakes:
    """Counts all, and keeps the first."""

    def __init__(self) -> None:
        self._count = 0
        self._first: list[str] = []

    def add(self, text: str) -> None:
        self._count += 1
        if self._count <= SHOWN:
            self._first.append(text)

    def refuse(self, ending: str, separator: str = "\n") -> None:
        if self._count:
            more = [f"and {self._count - SHOWN} more"] if self._count > SHOWN else []
            raise Refused(separator.join([*self._first, *more, ending]))
