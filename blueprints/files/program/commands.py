"""What operators can see and undo."""

import sys
import time
from contextlib import suppress

import sets
import shared
import syncthing
import tree
from judge import Version, newest, original_of, parts_of
from kit_command import Rows
from kit_host import Refused
from kit_peers import peers
from settings import CALLS, COMMAND, LISTEN_ADDRESS, MEMORY, Folder, folder_named, folders, from_here, joined

MAX_ROWS = 1000


def from_monitor(question: str) -> Rows:
    try:
        rows = CALLS.ask(LISTEN_ADDRESS, question)
    except OSError as error:
        raise Refused(f"the monitor doesn't answer ({error}). See: systemctl status {COMMAND}-monitor") from error
    keys = dict.fromkeys([*(key for row in rows for key in row if key not in ("problem", "watched")), "problem"])
    return [{key: row.get(key) for key in keys} for row in rows]


def require_filled(folder: Folder) -> None:
    """Once a folder has been complete, later changes that are on their way don't count."""
    marker, filled = joined().get(folder.name, {}).get("marker"), MEMORY.all().get("filled", {})
    if marker and filled.get(folder.name) == marker:
        return
    try:
        problem = CALLS.ask(LISTEN_ADDRESS, "filling", {"folder": folder.name})
    except OSError as error:
        problem = f"the monitor doesn't answer ({error})"
    if problem:
        raise Refused(f"the shared folder {folder.name} isn't complete on this node: {problem}")
    MEMORY.remember(filled=filled | {folder.name: marker})


def conflicts() -> Rows:
    return [
        {
            "folder": folder.name,
            "file": original,
            "modified": (winner := tree.facts_of(folder.path, original)) and tree.shown_time(winner.st_mtime),
            "copy": copy,
            "copyModified": tree.shown_time(facts.st_mtime),
            "problem": "changed on two nodes",
        }
        for folder in folders(shared=True)
        for original, copy, facts in shared.conflicts(folder)
    ][:MAX_ROWS]


def problems() -> Rows:
    rows: Rows = []
    for folder in folders(shared=False):
        drift = sets.Inspector().drift(sets.active(folder)) if sets.is_current(folder) else {".": "replaced or deleted"}
        rows += [{"folder": folder.name, "file": path, "problem": f"{how} by hand"} for path, how in drift.items()]
    for folder in folders(shared=True):
        if absence := shared.absence(folder):
            rows.append({"folder": folder.name, "file": ".", "problem": absence})
            continue
        if ignoring := shared.ignoring(folder):
            rows.append({"folder": folder.name, "file": ".stignore", "problem": ignoring})
            continue
        failed = syncthing.ask("folder/errors", folder=folder.name, perpage=MAX_ROWS)["errors"] or []
        rows += [{"folder": folder.name, "file": one["path"], "problem": one["error"]} for one in failed]
    return rows[:MAX_ROWS]


def relative(folder: Folder, path: str) -> str:
    """Operators can also give the full path."""
    return "/".join(parts_of("" if path == str(folder.path) else path.removeprefix(f"{folder.path}/")))


def gather(folder: Folder, path: str, limit: int | None, timeout: float) -> tuple[list[Version], list[str]]:
    """The versions that all nodes keep, and the nodes that didn't answer."""
    found, silent = [], []
    for peer in peers(MEMORY):
        answer = None
        with suppress(OSError, Refused):
            if peer.address:
                answer = CALLS.ask(from_here(peer.address), "versions", {"folder": folder.name, "path": path, "limit": limit}, timeout)
        found += [Version(*one) for one in answer or []]
        silent += [peer.name] if answer is None else []
    return found, silent


def deleted(name: str | None, path: str) -> Rows:
    rows: Rows = []
    for folder in [folder_named(name)] if name else folders(shared=True):
        found, silent = gather(folder, relative(folder, path), MAX_ROWS, 20)
        rows += [{"folder": folder.name, "problem": f"{node} doesn't answer, so its versions are missing"} for node in silent]
        same: dict[tuple[str, str], list[Version]] = {}
        for one in sorted(found, key=lambda one: one.age):
            same.setdefault((one.path, one.modified), []).append(one)
        rows += [
            {
                "folder": folder.name,
                "file": file,
                "change": "overwritten" if tree.facts_of(folder.path, file) else "deleted",
                "time": f"{tree.shown_time(time.time() - copies[-1].age)[:19]}Z",
                "version": modified,
                "bytes": copies[0].size,
                "keptBy": ", ".join(sorted({one.node for one in copies})),
            }
            for (file, modified), copies in same.items()
        ]
    return sorted(rows, key=lambda row: row.get("time", "never"), reverse=True)[:MAX_ROWS]


def undelete(folder: Folder, given: str, version: str | None, since: int) -> None:
    shared.need_present(folder)
    path = relative(folder, given)
    found, silent = gather(folder, path, None, 300)
    if silent:
        print(f"No answer from {', '.join(silent)}; newer versions may exist there.", file=sys.stderr)
    exact = [one for one in found if one.path == path]
    if version:
        chosen = newest([one for one in exact if one.modified == version])
    else:
        recent = exact or [one for one in found if one.age <= since and not original_of(one.path)]
        chosen = [one for one in newest(recent) if not tree.facts_of(folder.path, one.path)]
    if not chosen:
        hint = "Choose one with --version" if exact else "For older deletions in a directory, use --since"
        raise Refused(f"Nothing to undelete. To list the versions: {COMMAND} deleted {folder.name}. {hint}.")
    for peer in peers(MEMORY):
        kept = [one.kept_as for one in chosen if one.node == peer.name]
        for start in range(0, len(kept), MAX_ROWS):
            CALLS.ask(from_here(peer.address), "bring-back", {"folder": folder.name, "kept": kept[start : start + MAX_ROWS]}, 3600)
    print(f"Restored {len(chosen)} {'file' if len(chosen) == 1 else 'files'}. All nodes will receive the change.")
