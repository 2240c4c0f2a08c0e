"""The command files-SERVICE."""

import os
import re
from argparse import ArgumentTypeError, Namespace
from pathlib import Path

import backups
import commands
import drill
import emptied
import kit_drill
import prepare
import shared
import syncthing
from hand_over import hand_over, leave
from kit_command import Command
from kit_host import seconds_of
from monitor import Monitor
from settings import COMMAND, SERVICE, folder_named


def duration(text: str) -> int:
    if not re.fullmatch(r"[0-9]+[smhd]", text):
        raise ArgumentTypeError("expected a time such as 30m, 2h or 7d")
    return seconds_of(text)


def resolve(given: Namespace) -> None:
    folder = folder_named(given.folder)
    shared.resolve(folder, commands.relative(folder, given.copy), given.keep == "copy")
    print(f"Resolved. The other version is listed by: {COMMAND} deleted {folder.name}")


def run_syncthing() -> None:
    emptied.before_start()
    syncthing.start()


command = Command(COMMAND, f"Inspect and operate the folders of the service {SERVICE}")
command.add_table("status", "Show the state of each folder on this node", lambda _: commands.from_monitor("status"), "No folders.")
command.add_table("peers", "Show the lag and clock of each other node", lambda _: commands.from_monitor("peers"), "No other nodes.")
command.add_table("problems", "List drift, and files that can't be replicated", lambda _: commands.problems(), "No problems.")
command.add_table("conflicts", "List files that were changed on two nodes", lambda _: commands.conflicts(), "No conflicts.")

parser = command.add("resolve", "Resolve a conflict on all nodes", resolve)
parser.add_argument("folder")
parser.add_argument("copy", help="the conflict copy")
parser.add_argument("--keep", choices=["file", "copy"], required=True, help="whose content the file will have")

parser = command.add_table(
    "deleted",
    "List deleted and overwritten files that any node keeps",
    lambda given: commands.deleted(given.folder, given.path),
    "No versions are kept.",
)
parser.add_argument("folder", nargs="?")
parser.add_argument("path", nargs="?", default="", help="a file or directory")

parser = command.add(
    "undelete",
    "Restore deleted or overwritten files on all nodes",
    lambda given: commands.undelete(folder_named(given.folder), given.path, given.version, given.since),
)
parser.add_argument("folder")
parser.add_argument("path", help="a file or directory; . for the whole folder")
parser.add_argument("--version", help="restore this version of a file, even if the file exists")
parser.add_argument("--since", type=duration, default="1h", help="in a directory, undo the deletions of this period (default: 1h)")

parser = command.add("rejoin", "Fill a lost shared folder from the other nodes", lambda given: shared.rejoin(folder_named(given.folder)))
parser.add_argument("folder")
parser = command.add("is-filled", "Fail until a shared folder has its files on this node", lambda given: commands.require_filled(folder_named(given.folder)))
parser.add_argument("folder")
parser = command.add("confirm-deletions", "Delete the files of an emptied folder on all nodes", lambda given: emptied.confirm(folder_named(given.folder)))
parser.add_argument("folder")
parser.add_argument("--yes", action="store_true", required=True, help="confirm that the folder was emptied on purpose")
parser = command.add("repair", "Undo changes to a versioned folder", lambda given: prepare.repair(folder_named(given.folder, shared=False)))
parser.add_argument("folder")

command.add("backup", "Make a backup now", lambda _: print(backups.make()))
command.add("drill", "Restore the newest backup into a scratch copy, and check it", lambda _: drill.start())
command.add_table("backups", "List the backups", lambda _: backups.rows(), "No backups.")
parser = command.add("restore", "Restore a backup on all nodes", lambda given: backups.restore(given.file, given.folder, given.yes))
parser.add_argument("file", type=Path)
parser.add_argument("--folder", help="restore only this folder")
parser.add_argument("--yes", action="store_true", help="replace the files (default: only show what would change)")

command.main(
    {
        "load": lambda: None,
        "is-prepared": lambda: int(not prepare.is_prepared()),
        "prepare": prepare.prepare,
        "undo": prepare.undo,
        "hand-over": lambda: leave() if os.environ.get("SHOAL_CHANGE") == "removal" else None,
        "flush": lambda: hand_over(10),
        "run-drill": lambda: drill.drill().run(),
        "load-copy": lambda: kit_drill.report(drill.load),
        "run-syncthing": run_syncthing,
        "run-monitor": lambda: Monitor().run(),
    }
)
