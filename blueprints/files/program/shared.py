"""Shared folders on this node: how they join, their conflicts, and the versions that they keep."""

import os
import pwd
import secrets
import stat
import time
from collections.abc import Iterator
from contextlib import suppress

import syncthing
import tree
from judge import Version, is_internal, join_problem, original_of, tagged, untagged
from kit_host import Refused, run
from kit_peers import Peer
from settings import CALLS, COMMAND, MEMORY, NODE, SERVICE, USER, Folder, joined, others

VERSIONS = ".stversions"
MARKERS = ".stfolder"
# Ends the marker's name while emptied.py holds the folder.
HELD = ".held"


def has_joined(folder: Folder) -> bool:
    return folder.name in joined()


def is_held(folder: Folder) -> bool:
    entry = joined().get(folder.name)
    return bool(entry and tree.facts_of(folder.path, entry["marker"] + HELD))


def absence(folder: Folder) -> str | None:
    """Why the folder can't be used on this node."""
    if (entry := joined().get(folder.name)) is None:
        return f"this node has lost its index. Run: {COMMAND} rejoin {folder.name}"
    if is_held(folder):
        return (
            f"{folder.path} was emptied. To get the files back, run: {COMMAND} rejoin {folder.name}. "
            f"To delete them on all nodes: {COMMAND} confirm-deletions {folder.name} --yes"
        )
    if not tree.facts_of(folder.path, entry["marker"]):
        return (
            f"{folder.path} was emptied, replaced or unmounted. Mount it again, or run: {COMMAND} rejoin {folder.name}. "
            f"Before you move or copy files back, run: systemctl stop {COMMAND}"
        )
    return None


def ignoring(folder: Folder) -> str | None:
    """Syncthing obeys this file, and still calls the folder up to date."""
    return f"{folder.path}/.stignore keeps files from being replicated. Delete it" if tree.facts_of(folder.path, ".stignore") else None


def has_files(folder: Folder) -> bool:
    return any(tree.walk(folder.path, lambda name: is_internal(name) or name == "lost+found"))


def must_join(folder: Folder) -> bool:
    """Whether the folder has no index, or one that could delete files on the other nodes."""
    if not has_joined(folder):
        return True
    connections = syncthing.connections()
    if connections is None and MEMORY.all().get("hasLeft"):
        return True
    if absence(folder) and not is_held(folder):
        # At the same path, its disk may only be unmounted.
        return connections is None and joined()[folder.name]["path"] != str(folder.path)
    # A host that was removed while it was dead doesn't know that it left.
    is_cut_off = connections is None or (not connections and bool(others()))
    return is_cut_off and syncthing.has_index(folder.name) and not has_files(folder)


def need_present(folder: Folder) -> None:
    if problem := absence(folder):
        raise Refused(f"folder {folder.name}: {problem}")


def peer_has(peer: Peer, folder: Folder) -> bool | None:
    with suppress(OSError, Refused):
        if peer.address:
            hello = CALLS.ask(peer.address, "hello")
            return folder.name in hello["joined"] and folder.name not in hello.get("unused", [])
    return False if peer.is_online and not peer.runs else None


def need_joinable(folder: Folder) -> None:
    """Files that the index doesn't know would spread to all nodes, even if they were deleted there long ago."""
    path = folder.path
    if path.is_symlink() or (path.exists() and not path.is_dir()):
        raise Refused(f"{path} is a link or a file, expected a directory")
    if has_files(folder) and not folder.spec.get("merge"):
        if problem := join_problem({peer.name: peer_has(peer, folder) for peer in others()}):
            raise Refused(f"{path} has files, and {problem}. Move them away, or set merge: true to copy them to all nodes")


def join(folder: Folder) -> None:
    """Each join has its own marker, so neither the index nor the disk of an earlier one passes as current."""
    folder.path.mkdir(exist_ok=True)
    user = pwd.getpwnam(USER)
    # A web server must not serve deleted files.
    with tree.directory(folder.path, [VERSIONS], create=True) as versions:
        os.fchown(versions, user.pw_uid, user.pw_gid)
        os.fchmod(versions, 0o700)
    prefix = f"{SERVICE}.{folder.name}."
    with tree.directory(folder.path, [MARKERS], create=True) as markers:
        for old in os.listdir(markers):
            if old.startswith(prefix):
                os.rmdir(old, dir_fd=markers)
    marker = f"{MARKERS}/{prefix}{secrets.token_hex(8)}"
    with tree.directory(folder.path, marker.split("/"), create=True):
        os.sync()
    MEMORY.remember(joined=joined() | {folder.name: {"path": str(folder.path), "marker": marker}})


def permissions(folder: Folder) -> list[int]:
    facts = folder.path.lstat()
    return [facts.st_uid, facts.st_gid, stat.S_IMODE(facts.st_mode)]


def permit(folder: Folder, user: int, group: int, mode: int) -> None:
    with tree.directory(folder.path, []) as root:
        os.fchown(root, user, group)
        os.fchmod(root, mode)


def rejoin(folder: Folder) -> None:
    if not absence(folder):
        raise Refused(f"folder {folder.name} is intact on this node; nothing was changed")
    need_joinable(folder)
    MEMORY.remember(refilling=[*MEMORY.all().get("refilling", []), folder.name])
    join(folder)
    permit(folder, *folder.ids(), folder.mode)
    # This drops the old index. Also, the units can only write to directories that existed when they started.
    run("systemctl", "restart", f"{COMMAND}.service")
    print(f"{folder.path} will be filled from the other nodes. To follow the progress: {COMMAND} status")


def conflicts(folder: Folder) -> list[tuple[str, str, os.stat_result]]:
    """Each file, its conflict copy, and the facts of that copy."""
    found = tree.walk(folder.path, is_internal)
    return [(original, path, facts) for path, facts in found if (original := original_of(path))]


def retire(folder: Folder, path: str) -> None:
    """Removes a path if it exists. A file is kept as a version, which Syncthing only does for changes that it receives."""
    if not (facts := tree.facts_of(folder.path, path)):
        return
    if not stat.S_ISREG(facts.st_mode):
        return tree.remove(folder.path, path)
    at = time.time()
    while tree.facts_of(folder.path, f"{VERSIONS}/{tagged(path, at)}"):
        at += 1
    tree.move(folder.path, path, f"{VERSIONS}/{tagged(path, at)}")


def resolve(folder: Folder, copy: str, keep_copy: bool) -> None:
    need_present(folder)
    original = original_of(copy)
    if not original or not tree.facts_of(folder.path, copy):
        raise Refused(f"no conflict copy {copy!r} in {folder.path}. To list them: {COMMAND} conflicts")
    if keep_copy:
        with tree.reader(folder.path, copy) as source:
            tree.put(folder.path, original, source, os.fstat(source.fileno()).st_mode, lambda: retire(folder, original))
    retire(folder, copy)


def versions(folder: Folder) -> Iterator[Version]:
    now = time.time()
    for kept, facts in tree.walk(folder.path / VERSIONS):
        if stat.S_ISREG(facts.st_mode) and (origin := untagged(kept)):
            yield Version(NODE, origin[0], kept, tree.shown_time(facts.st_mtime), now - origin[1], facts.st_size)


def bring_back(folder: Folder, kept: list[str]) -> None:
    need_present(folder)
    for name in kept:
        if not (origin := untagged(name)):
            raise Refused(f"{name!r} isn't a kept version")
        with tree.reader(folder.path, f"{VERSIONS}/{name}") as source:
            tree.put(folder.path, origin[0], source, os.fstat(source.fileno()).st_mode, lambda: retire(folder, origin[0]))
    os.sync()


def expire(folder: Folder, seconds: float) -> None:
    root = folder.path / VERSIONS
    for version in versions(folder):
        if version.age > seconds:
            tree.remove(root, version.kept_as)
    for path, facts in reversed(list(tree.walk(root))):
        # Syncthing may be about to fill a new directory.
        if stat.S_ISDIR(facts.st_mode) and time.time() - facts.st_mtime > 60:
            with suppress(OSError):
                tree.remove(root, path)
