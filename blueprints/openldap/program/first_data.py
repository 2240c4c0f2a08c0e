"""Gives a node its data: a copy from another node, or a new directory if no node can have one."""

import json
import secrets
import shutil
import sys
from collections.abc import Iterable, Iterator
from io import BufferedReader
from pathlib import Path

import ldap.dn

import commands
import node
import tools
from directory import STORED, SUFFIX_KEY, Directory, Entry, connect, key_of, storable
from judge import State, free_ids
from kit_host import Refused, no_link, publish, read, sync, wait_for, write
from kit_peers import peers
from kit_restore import first_backup, had_data
from ldif_text import lines_of, records

SUFFIX_CLASSES = {"dc": b"domain", "o": b"organization", "ou": b"organizationalUnit"}


def has_data() -> bool:
    return (node.DATA / "identity.json").exists()


def has_entries() -> bool:
    """Besides the suffix. slapd may run or not."""
    file = node.DATA / "data.mdb"
    if not (has_data() and node.CONF.exists() and file.exists() and file.stat().st_size):
        return False
    with tools.dump() as text:
        return sum(line.startswith(b"dn:") for line in text) > 1


def entries_in(backup: BufferedReader) -> Iterator[tuple[str, Entry]]:
    return ((record.dn, storable(record.entry())) for record in records(lines_of(backup)))


def store(conf: Path, entries: Iterable[tuple[str, Entry]], *options: str) -> None:
    code, log = tools.slapadd(conf, entries, "-q", *options)
    if code:
        raise Refused(f"can't store the entries: {' '.join(log.read_text(errors='replace')[:500].split())}")
    log.unlink()


def build(entries: Iterable[tuple[str, Entry]], server_id: str, password: str, *options: str) -> None:
    with tools.scratch() as scratch:
        folder = Path(scratch) / "data"
        folder.mkdir()
        definition = read("definition.json")
        conf = tools.checked_conf(definition, folder)
        store(conf, entries, *options)
        conf.unlink()
        sync(folder / "data.mdb")
        write(folder / "indexes.json", json.dumps(definition["indexes"]))
        write(folder / "identity.json", json.dumps({"id": server_id, "password": password, "suffix": node.SUFFIX}))
        shutil.rmtree(node.FRESH, ignore_errors=True)
        publish(folder, node.FRESH)


def use_fresh() -> None:
    """slapd must not run."""
    if not node.FRESH.exists():
        return
    if node.DATA.exists():
        old = node.HOME / "data.before-rebuild"
        shutil.rmtree(old, ignore_errors=True)
        publish(node.DATA, old)
    publish(node.FRESH, node.DATA)


def snapshot(source: Directory) -> Iterator[tuple[str, Entry]]:
    """The contextCSN is read first, so replication repeats whatever changes during the copy."""
    vector = source.vector()
    for dn, entry in source.search(STORED):
        if vector and key_of(dn) == SUFFIX_KEY:
            entry["contextCSN"], vector = [csn.encode() for csn in vector.values()], {}
        yield dn, storable(entry)


def copy() -> None:
    """With a new server ID: the others would never send back the changes of the old one."""
    sources = wait_for(lambda: [one for one in other_states() if one[1].serves], 30, "a healthy server to copy from", 1)
    address, state = min(sources, key=lambda one: one[1].is_empty)
    print(f"Copying the directory from {state.name}")
    # At random, so that nodes that join at the same time need no agreement.
    server_id = secrets.choice(free_ids(used for _, other in other_states() for used in (other.id, *other.vector)))
    with connect(address) as source:
        if source.get(node.SUFFIX, ["1.1"]) is None:
            raise Refused(f"{state.name} has no directory with the suffix {node.SUFFIX}")
        if source.is_empty() and has_entries():
            raise Refused(
                f"the directory on {state.name} is empty, but this node has entries. To keep them, run {node.COMMAND} export FILE here,"
                f" and {node.COMMAND} restore FILE --yes on {state.name}. Then rebuild again. To discard them, first delete {node.DATA}/data.mdb"
            )
        build(snapshot(source), server_id, node.calls.ask(address, "password"))


def other_states() -> list[tuple[str, State]]:
    return [found for name, found in node.states().items() if name != node.NAME]


def open_first_backup() -> BufferedReader | Refused | None:
    """As root, who owns the backups. A refusal only counts if no other node has the directory."""
    if set(dict(read("running.json"))) - {node.NAME}:
        return None
    try:
        jobs = read("jobs.json")
        file = first_backup(commands.backups(), jobs["restore"], lost=node.DATA if had_data(jobs) else None)
        return file and open(file, "rb", opener=no_link)
    except Refused as refusal:
        return refusal


def prepare() -> None:
    backup = open_first_backup()
    node.drop_root()
    known, running = node.memory.all().get("members", {}), dict(read("running.json"))
    holders = {peer.name for peer in peers(node.memory) if not peer.is_online or peer.name in known} | set(running)
    silent = sorted(holders - {node.NAME})
    if other_states():
        copy()
    elif silent:
        raise Refused(f"{', '.join(silent)} may have the directory, but can't be reached. Start it, or remove it from the service's nodes")
    elif isinstance(backup, Refused):
        raise backup
    elif backup:
        build(entries_in(backup), "001", secrets.token_hex(32), "-w", "-S", "1")
        print(f"Restored {backup.name}")
    elif "healthyAt" in node.memory.all() and read("jobs.json")["restore"] != "never":
        raise Refused(f"this node had a directory, but {node.DATA} is gone. Restore that folder. To start an empty directory, set restore: never")
    else:
        kind, value, _ = ldap.dn.str2dn(node.SUFFIX)[0][0]
        top = {"objectClass": [SUFFIX_CLASSES[kind.lower()]], kind: [value.encode()]}
        build([(node.SUFFIX, top)], "001", secrets.token_hex(32), "-w", "-S", "1")
    use_fresh()


def check_definition() -> None:
    """Checks a new definition, given on standard input, and that the entries fit it."""
    definition = json.load(sys.stdin)
    with tools.scratch() as scratch:
        conf = tools.checked_conf(definition, Path(scratch))
        if not has_data() or not node.CONF.exists():
            return
        suffix = node.identity()["suffix"]
        if key_of(definition["suffix"]) != key_of(suffix):
            raise Refused(f"this node's data has the suffix {suffix}, which can't be changed. Use a new service, and import the entries")
        if all(definition[key] == read("definition.json")[key] for key in ("schemas", "standardSchemas")):
            return
        mistakes = tools.Mistakes()
        with tools.dump() as text:
            for dn, why in tools.violations(conf, ((record.dn, storable(record.entry())) for record in records(lines_of(text)))):
                mistakes.add(f"{dn}: {why}")
        mistakes.refuse("the schema contradicts these entries. Change them first, or correct the schema", "; ")
