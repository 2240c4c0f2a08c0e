"""Finds entries that differ between the servers, and repairs them."""

import hashlib
import sqlite3
from collections.abc import Iterator
from contextlib import ExitStack, closing, suppress
from itertools import islice

import ldap

import node
import tools
from directory import Directory, Entry, connect, depth_of, is_placeholder, text_of
from judge import State, covers
from kit_command import Rows
from kit_host import Refused, wait_for

COMPARED = ["*", "entryUUID"]
MOST_ROWS = 1000

# By node. None: it doesn't have the entry.
Versions = dict[str, Entry | None]


def digest(entry: Entry | None) -> bytes:
    content = entry and sorted((name.lower(), sorted(values)) for name, values in entry.items())
    return hashlib.blake2b(repr(content).encode(), digest_size=12).digest()


def wait_for_replication(servers: dict[str, Directory], ids: set[str], is_required: bool) -> None:
    """So that changes on their way don't count. Unless `is_required`, a server that stands still is compared as it is."""
    newest = [csn for server in servers.values() for server_id, csn in server.vector().items() if server_id in ids]

    def have_arrived() -> bool:
        return all(covers(vector, csn) for vector in map(Directory.vector, servers.values()) for csn in newest)

    try:
        wait_for(have_arrived, 15, "replication")
    except Refused as refusal:
        if is_required:
            raise Refused(f"{refusal}. A repair now could undo changes that are on their way. See: {node.COMMAND} lag") from None


def differences(others: dict[str, tuple[str, State]], needs_replication: bool = False) -> Iterator[tuple[str, Versions]]:
    """Parents come first. Digests are kept on disk, so memory doesn't grow with the directory."""
    ids = {node.identity()["id"], *(state.id for _, state in others.values())}
    with ExitStack() as stack:
        servers = {node.NAME: stack.enter_context(connect())}
        servers |= {name: stack.enter_context(connect(address)) for name, (address, _) in others.items()}
        store = stack.enter_context(closing(sqlite3.connect(f"{stack.enter_context(tools.scratch())}/digests")))
        store.executescript("pragma journal_mode=off; pragma synchronous=off; create table seen (dn, digest, copies, primary key (dn, digest)) without rowid")
        for server in servers.values():
            rows = ((dn, digest(entry), int(not is_placeholder(entry))) for dn, entry in server.entries(COMPARED))
            store.executemany("insert into seen values (?, ?, ?) on conflict do update set copies = copies + excluded.copies", rows)
        suspects = store.execute("select distinct dn from seen where copies < ? order by length(dn)", (len(servers),))

        def look(dn: str) -> Versions:
            return {name: server.get(dn, [*COMPARED, "entryCSN"]) for name, server in servers.items()}

        while batch := suspects.fetchmany(MOST_ROWS):
            first = {dn: [digest(entry) for entry in look(dn).values()] for (dn,) in batch}
            wait_for_replication(servers, ids, needs_replication)
            for dn, digests in first.items():
                versions = look(dn)
                if digests == [digest(entry) for entry in versions.values()] and what_differs(versions):
                    yield dn, versions


def what_differs(versions: Versions) -> str | None:
    """Names attributes, but no values."""
    if all(map(is_placeholder, versions.values())):
        return "deleted, but it has children: delete them, or import it again with --replace"
    if missing := [name for name, entry in versions.items() if entry is None]:
        return f"missing on {', '.join(missing)}" if len(missing) < len(versions) else None
    names = {name for entry in versions.values() for name in entry} - {"entryCSN"}
    different = [name for name in sorted(names) if len({tuple(sorted(entry.get(name, []))) for entry in versions.values()}) > 1]
    return f"different {', '.join(different)}" if different else None


def rows(with_names: bool) -> Rows:
    others = node.partners()
    absent = sorted(set(node.addresses()) - set(others))
    found: Rows = [{"entry": None, "newestOn": None, "problem": f"{name} wasn't compared: it doesn't answer, or doesn't replicate"} for name in absent]
    with closing(differences(others)) as different:
        for dn, versions in islice(different, MOST_ROWS - len(found)):
            csns = {name: text_of(entry, "entryCSN") for name, entry in versions.items() if entry}
            newest = [name for name, csn in csns.items() if csn == max(csns.values())]
            entry = dn if with_names else text_of(versions[newest[0]], "entryUUID")
            found.append({"entry": entry, "newestOn": ", ".join(newest), "problem": what_differs(versions)})
    return found


def delete(dn: str) -> None:
    with connect() as local, suppress(ldap.NO_SUCH_OBJECT):
        local.ldap.delete_s(dn)


def repair(only: list[str], is_confirmed: bool) -> int:
    """Writes this node's version again, so that it is the newest and replication sends it to all."""
    if not node.own_state().serves:
        raise Refused(f"This server isn't healthy and open to clients, so its entries may be outdated. See: {node.COMMAND} status")
    others = node.partners()
    extra: list[tuple[str, str]] = []
    count = 0
    with connect() as local:
        key_of = local.keys()
        try:
            keys = set(map(key_of, only))
        except ldap.DECODING_ERROR:
            raise Refused("expected names of entries, such as uid=ann,dc=example,dc=org") from None
        for dn, versions in differences(others, needs_replication=True):
            if keys and key_of(dn) not in keys:
                continue
            own = versions[node.NAME]
            if is_placeholder(own):
                print(f"skip {dn} (it was deleted here, but has children)")
                continue
            count += 1
            print(f"{'send' if own else 'delete'} {dn} ({what_differs(versions)})")
            if not own:
                extra += [(dn, others[name][0]) for name, entry in versions.items() if entry]
            elif is_confirmed:
                local.ldap.modify_s(dn, [(ldap.MOD_REPLACE, "objectClass", own["objectClass"])])
    if not count:
        print("Nothing to repair.")
        return 0
    if not is_confirmed:
        print(f"Nothing was changed. To make the other servers like {node.NAME}, add --yes.")
        return 1
    for dn, address in sorted(extra, key=lambda one: -depth_of(one[0])):
        node.calls.ask(address, "delete", dn, timeout=30)
    if left := sum((not keys or key_of(dn) in keys) and not is_placeholder(versions[node.NAME]) for dn, versions in differences(others)):
        raise Refused(f"Entries that still differ: {left}. Check the clocks, or run on the server that is wrong: {node.COMMAND} rebuild --yes")
    print(f"Entries repaired: {count}.")
    return 0
