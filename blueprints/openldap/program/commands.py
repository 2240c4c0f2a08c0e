"""What operators ask for. Commands start as root, to open the operator's files, and continue as slapd's user."""

import gzip
import os
import shutil
import sys
import time
from argparse import Namespace
from collections.abc import Iterable
from pathlib import Path
from typing import IO

import importing
import node
import tools
from directory import connect
from kit_backups import Backups
from kit_command import Rows
from kit_host import Refused, no_link, publish, read, run, seconds_of, sync, wait_for
from kit_restore import HANGING, is_held
from kit_room import open_limited
from kit_storage import backup_figures, is_local, watched
from ldif_text import lines_of, records

ENTRIES = "entries"


def status() -> Rows:
    states = {name: state for name, (_, state) in node.states().items()}
    own, rows = states.get(node.NAME), []
    for name in sorted({*read("peers.json")["all"], *states}):
        state = states.get(name)
        rows.append(
            {
                "server": name,
                "id": state and int(state.id, 16),
                "state": state and ("replication off" if state.phase == "off" else state.phase),
                "version": state and state.version,
                "lagSeconds": round(max(state.lags.values()), 1) if state and state.lags else None,
                "clockSeconds": round(own.clocks.get(name, 0), 1) if own and state else None,
                "problem": state.problem if state else "its monitor doesn't answer",
            }
        )
    return rows


def lag() -> Rows:
    states = {name: state for name, (_, state) in node.states().items()}
    names = sorted({*read("peers.json")["all"], *states})

    def row(source: str, target: str) -> dict[str, object]:
        sender, receiver = states.get(source), states.get(target)
        seconds = receiver.lags.get(source) if receiver else None
        is_off = any(state and state.phase == "off" for state in (sender, receiver))
        is_late = seconds is not None and seconds > seconds_of(node.SETTINGS["maxLag"])
        return {
            "from": source,
            "to": target,
            "lagSeconds": None if seconds is None else round(seconds, 1),
            "contextCsn": receiver.vector.get(sender.id) if sender and receiver else None,
            "problem": "replication is off" if is_off else "no contact" if seconds is None else "late" if is_late else None,
        }

    return [row(source, target) for source in names for target in names if source != target]


def import_file(given: Namespace) -> None:
    with open(given.file, "rb") if given.file != "-" else sys.stdin.buffer as file:
        node.drop_root()
        importing.load(records(lines_of(file, given.encoding), may_be_edited=True), may_replace=given.replace, is_whole=False, is_dry=given.dry_run, accepts_unusable=given.accept_unusable_passwords)


def restore(given: Namespace) -> int:
    with open(given.file, "rb") as file:
        node.drop_root()
        importing.load(records(lines_of(file)), may_replace=True, is_whole=True, is_dry=not given.yes, accepts_unusable=True)
    if not given.yes:
        print("To make these changes on all servers, add --yes.")
    return int(not given.yes)


def dump_to(file: IO[bytes]) -> None:
    with tools.dump() as text:
        shutil.copyfileobj(text, file)


def export(given: Namespace) -> None:
    if given.file == "-":
        return dump_to(sys.stdout.buffer)
    path = Path(given.file)
    if path.exists():
        raise Refused(f"{path} exists. Remove it, or choose another name")
    partial = path.with_name(f".{path.name}.partial")
    try:
        with gzip.open(partial, "xb") if path.suffix == ".gz" else open(partial, "xb") as file:
            dump_to(file)
        sync(partial)
        publish(partial, path)
    finally:
        partial.unlink(missing_ok=True)


def backups() -> Backups:
    jobs = read("jobs.json")
    return Backups(Path(jobs["backupDirectory"]), node.SERVICE, node.NAME, ".ldif.gz", jobs["backupsKept"])


def count_entries(lines: Iterable[bytes]) -> dict[str, int]:
    """Without the suffix, which a new directory has too."""
    return {ENTRIES: max(0, sum(line.startswith(b"dn:") for line in lines) - 1)}


def back_up() -> None:
    def fill(path: Path) -> dict[str, int]:
        with open_limited(path) as raw, gzip.open(raw, "wb", compresslevel=3) as file:
            dump_to(file)
        with open(path, "rb", opener=no_link) as raw, gzip.open(raw) as lines:
            return count_entries(lines)

    problem = None
    try:
        print(backups().make(fill))
        is_on_host = is_local(backups().folder)
    except Refused as refusal:
        problem = f"the last backup failed: {refusal}"
        raise
    finally:
        node.drop_root()
        node.memory.remember(backupProblem=problem)
    node.memory.remember(backupAt=time.time(), backupIsLocal=is_on_host)


def give_up() -> None:
    """In a process of its own, because changing the user would wait for the thread that hangs."""
    if os.fork() == 0:
        node.drop_root()
        node.memory.remember(backupProblem=HANGING)
    else:
        os.wait()
    os._exit(1)


def note_backups() -> None:
    """For the monitor, which can't read them. A new host may find those of its predecessor."""
    store = backups()
    figures = backup_figures(store.folder, store.all())
    node.drop_root()
    node.memory.remember(backupAt=figures["last_backup_timestamp_seconds"] or None, backupIsLocal=figures["backup_is_local"])
    if node.memory.all().get("backupProblem") == HANGING:
        node.memory.remember(backupProblem=None)


def back_up_if_due() -> None:
    """Backups of outdated data, or of a new directory, would push out good ones."""
    jobs = read("jobs.json")
    if is_held(jobs["restore"]):
        return
    with watched(give_up):
        if backups().is_due(seconds_of(jobs["backupEvery"]), has_data=True) and node.own_state().serves:
            with connect() as local:
                is_empty = local.is_empty()
            if not is_empty:
                back_up()
                return
        note_backups()


def rebuild() -> None:
    print(run(f"/usr/local/sbin/{node.COMMAND}", "copy"), end="")
    run("systemctl", "restart", f"{node.COMMAND}.service")
    wait_for(lambda: not node.FRESH.exists() and not node.own_state().problem, 600, "the server to be healthy", 1)
    print(f"Done. The former data is in {node.HOME}/data.before-rebuild.")


def serve_alone() -> None:
    absent = sorted(node.members() - set(node.partners()))
    if not absent:
        raise Refused("All other servers answer, so this isn't needed.")
    node.memory.remember(mayServeWithout=absent)
    print(f"This server will serve clients without {', '.join(absent)}.")
