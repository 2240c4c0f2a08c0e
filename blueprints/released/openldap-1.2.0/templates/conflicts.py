"""Saves the entries that replication is about to overwrite, when servers meet again that both have changed them."""

import io
import time
from datetime import datetime, timezone
from pathlib import Path

import ldif

import node
from directory import STORED, Directory, Entry, connect, text_of
from judge import Vector, covers, id_of, will_lose
from kit_command import Rows
from kit_host import write
from ldif_text import lines_of, records

FOLDER = node.HOME / "conflicts"
MOST_CHANGES = 50_000


def changes(server: Directory, has: Vector, other: Vector) -> list[tuple[str, Entry]]:
    """The entries that have changed on this server, and not yet on the other."""
    known = [other.get(server_id) for server_id, csn in has.items() if not covers(other, csn)]
    if not any(known):
        return []
    found = server.entries(["entryCSN", "entryUUID", "createTimestamp"], f"(entryCSN>={min(filter(None, known))})", MOST_CHANGES)
    return [(dn, entry) for dn, entry in found if not covers(other, text_of(entry, "entryCSN"))]


def was_deleted(local: Directory, own: Vector, entry: Entry) -> bool:
    """Whether this server lacks an entry that the other had before the separation."""
    separated_at = own.get(id_of(text_of(entry, "entryCSN")), "")[:14]
    is_older = text_of(entry, "createTimestamp")[:14] < separated_at
    return is_older and not list(local.search(["1.1"], f"(entryUUID={text_of(entry, 'entryUUID')})"))


def save(local: Directory, name: str, address: str, theirs: Vector) -> None:
    """`theirs`: what that node had before it met this one again."""
    own = local.vector()
    if all(covers(theirs, csn) for csn in own.values()):
        return
    with connect(address, timeout=10) as other:
        changed_there = changes(other, other.vector(), own)
    text = io.StringIO()
    for dn, entry in changed_there:
        here = local.get(dn, STORED)
        if here and will_lose(text_of(here, "entryCSN"), text_of(entry, "entryCSN"), own, theirs):
            ldif.LDIFWriter(text).unparse(dn, here)
        elif not here and was_deleted(local, own, entry):
            ldif.LDIFWriter(text).unparse(dn, {"entryUUID": entry["entryUUID"]})
    FOLDER.mkdir(exist_ok=True)
    if text.getvalue() and not any(path.read_text() == text.getvalue() for path in files()):
        write(FOLDER / f"{datetime.now(timezone.utc):%Y%m%dT%H%M%SZ}_{name}.ldif", text.getvalue())


def files() -> list[Path]:
    return sorted(FOLDER.glob("*_*.ldif"))


def are_recent() -> bool:
    return any(time.time() - path.stat().st_mtime < 86400 for path in files())


def rows(with_names: bool) -> Rows:
    found: Rows = []
    for path in reversed(files()):
        with open(path, "rb") as file:
            for record in records(lines_of(file)):
                entry = record.dn if with_names else text_of(record.entry(), "entryUUID")
                lost = "change" if len(record.values) > 1 else "deletion"
                found.append({"entry": entry, "lost": lost, "overwrittenFrom": path.stem.partition("_")[2], "savedIn": str(path)})
                if len(found) == 1000:
                    return found
    return found
