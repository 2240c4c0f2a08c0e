"""Providers and themes: from an upload, or from this node's copy of the folder in `extensions`."""

import hashlib
import os
import shutil
from functools import lru_cache
from pathlib import Path
from typing import Any

import host
import peers
from judge import Refused, digest

FOLDERS = ("providers", "themes")
# A folder is copied when a change first names it, so that later edits can't go live with another change.
COPIES = host.HOME / "extensions"
SPARE_COPIES = 2
ADVICE = f"To give all nodes the same files, upload them: shoal deploy {host.SERVICE} FOLDER"


def copy_of(folder: str) -> Path:
    return COPIES / digest(folder)[:16]


@lru_cache(maxsize=100_000)
def checksum(file: Path, _version: tuple[int, int]) -> str:
    return hashlib.sha256(file.read_bytes()).hexdigest()


def fingerprint(source: Path) -> str:
    """Without the README.md that Keycloak's own folders have."""
    files = (
        Path(above, name)
        for folder in FOLDERS
        for above, _, names in os.walk(source / folder, followlinks=True)
        for name in names
    )
    found = {file: file.stat() for file in files if file.name != "README.md"}
    return digest(
        {
            str(file.relative_to(source)): checksum(file, (stat.st_size, stat.st_ctime_ns))
            for file, stat in found.items()
        }
    )


def copy(source: Path, target: Path, name: str) -> None:
    """`name`: of the source, for errors."""
    folders = [folder for folder in FOLDERS if os.path.isdir(source / folder)]
    if not folders:
        raise Refused(f"{name} has no folder providers or themes that the user keycloak can read")
    try:
        for folder in folders:
            shutil.copytree(source / folder, target / folder, dirs_exist_ok=True)
    except shutil.Error as error:
        raise Refused(f"{name} can't be copied: {error.args[0][0][2]}") from error
    # Read-only folders could not be removed again.
    for above, _, _ in os.walk(target):
        os.chmod(above, 0o750)


def differing(folder: str, own: str, states: dict[str, dict[str, Any]]) -> list[str]:
    """The nodes that run other files from the same folder."""
    return sorted(
        name for name, state in states.items() if state.get("extensions", {}).get(folder, own) != own
    )


def keep(folder: str, health_port: int, running: Path | None) -> None:
    """`running`: the build that already runs with this folder. It has what the folder had then."""
    work = host.HOME / "copying"
    shutil.rmtree(work, ignore_errors=True)
    try:
        copy(running or Path(folder), work, f"extensions: {folder}")
        others = (
            [] if running else differing(folder, fingerprint(work), peers.ask({"healthPort": health_port}))
        )
        if others:
            raise Refused(f"extensions: {folder} has other files than {', '.join(others)} runs. {ADVICE}")
        COPIES.mkdir(exist_ok=True)
        in_use = copy_of(host.load(host.CONFIG / "settings.json").get("extensions", ""))
        for old in sorted(set(COPIES.iterdir()) - {in_use}, key=lambda path: path.stat().st_mtime)[
            :-SPARE_COPIES
        ]:
            shutil.rmtree(old)
        os.sync()
        work.rename(copy_of(folder))
    finally:
        shutil.rmtree(work, ignore_errors=True)


def drop(folder: str) -> None:
    """After a failed change, the next attempt reads the folder again."""
    shutil.rmtree(copy_of(folder), ignore_errors=True)


def install(settings: dict[str, Any], build: Path) -> str:
    """Copies them into a new build. Returns their fingerprint."""
    if settings.get("upload"):
        source = Path(settings["upload"]).resolve()
        for path in source.rglob("*"):
            if path.is_symlink() and not Path(os.path.realpath(path)).is_relative_to(source):
                raise Refused(f"upload: the link {path.relative_to(source)} leads out of the upload")
        copy(source, build, "upload: it")
    elif settings["extensions"]:
        copy(copy_of(settings["extensions"]), build, f"extensions: the copy of {settings['extensions']}")
    return fingerprint(build)


def state(settings: dict[str, Any]) -> dict[str, str]:
    """The fingerprint of what this node runs, by its folder. Empty without one."""
    folder = settings["extensions"]
    return {folder: fingerprint(copy_of(folder))} if folder else {}


def warnings(own: dict[str, str], states: dict[str, dict[str, Any]]) -> list[str]:
    """`own`: the result of `state`."""
    found = []
    for folder, running in own.items():
        if others := differing(folder, running, states):
            found.append(f"its providers or themes differ from those of {', '.join(others)}. {ADVICE}")
        try:
            is_same = fingerprint(Path(folder)) == running
        except OSError:
            is_same = False
        if not is_same:
            found.append(
                f"{folder} has changed, but Keycloak keeps the earlier files. Upload it, or use a new path"
            )
    return found
