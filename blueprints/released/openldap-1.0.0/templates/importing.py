"""Loads an LDIF file through the running server, so that it replicates like any other change."""

import pickle
import sqlite3
import sys
import time
from collections import Counter
from collections.abc import Iterable, Iterator
from contextlib import closing, suppress
from pathlib import Path

import ldap
import ldap.dn
from ldap.controls.simple import ManageDSAITControl, RelaxRulesControl
from ldap.filter import escape_filter_chars
from ldap.schema import AttributeType

import node
import server
import tools
from directory import OWN_KEY, SUFFIX_KEY, Directory, Entry, connect, depth_of, is_below, parent_of, reason, storable, text_of
from kit_host import Refused, read
from ldif_text import Record

# Applications recognize entries by these, so a new entry keeps them. The server sets other operational attributes itself.
KEPT = ("entryUUID", "createTimestamp", "creatorsName")
RELAXED = [RelaxRulesControl(), ManageDSAITControl()]
UNCHANGED = "Nothing was changed."


def content(entry: Entry) -> dict[str, list[bytes]]:
    return {name.lower(): sorted(values) for name, values in entry.items() if name not in KEPT}


class Import:
    """The file is kept in a database on disk, so it can be larger than memory, and in any order."""

    def __init__(self, local: Directory, store: sqlite3.Connection) -> None:
        self._local, self._store = local, store
        self._schema, self._key_of = local.schema(), local.keys()
        self._types: dict[str, AttributeType | None] = {}
        self._mistakes = tools.Mistakes()
        self._reported_at = time.monotonic()
        store.executescript("""
            pragma journal_mode=off; pragma synchronous=off;
            create table entries (key primary key, dn, line, depth, entry);
            create table work (action, rank, dn, line, entry);
            create index in_order on work (rank)""")

    def _report(self, text: str) -> bool:
        is_due = time.monotonic() - self._reported_at > 5
        if is_due:
            print(text, file=sys.stderr)
            self._reported_at = time.monotonic()
        return is_due

    def _line_of(self, key: str) -> int | None:
        return (self._store.execute("select line from entries where key = ?", (key,)).fetchone() or [None])[0]

    def _entry_of(self, record: Record) -> Entry | None:
        entry: Entry = {}
        for line, description, value in record.values:
            name, separator, options = description.partition(";")
            if name not in self._types:
                self._types[name] = self._schema.get_obj(AttributeType, name)
            kind = self._types[name]
            if kind and (kind.usage == 0 or kind.names[0] in KEPT):
                entry.setdefault(f"{kind.names[0]}{separator}{options}", []).append(value.strip() if kind.names[0] == "objectClass" else value)
            elif not kind and name.lower() not in ("entrycsn", "contextcsn"):
                return self._mistakes.add(f"line {line}: unknown attribute {name}. Add it to the parameter schemas, or remove it")
        # Like slapd when it adds an entry.
        for name, text, _ in ldap.dn.str2dn(record.dn)[0]:
            if kind := self._schema.get_obj(AttributeType, name):
                entry.setdefault(kind.names[0], [text.encode()])
        return storable(entry)

    def _stored(self, records: Iterable[Record]) -> Iterator[tuple[str, Entry]]:
        for record in records:
            self._report(f"Checking line {record.line}")
            try:
                key = self._key_of(record.dn)
            except (ldap.DECODING_ERROR, UnicodeError, ValueError):
                self._mistakes.add(f"line {record.line}: the dn isn't valid")
                continue
            if not is_below(key, SUFFIX_KEY):
                self._mistakes.add(f"line {record.line}: {record.dn} isn't below the suffix {node.SUFFIX}")
            elif earlier := self._line_of(key):
                self._mistakes.add(f"line {record.line}: {record.dn} is already in line {earlier}")
            elif not is_below(key, OWN_KEY) and (entry := self._entry_of(record)):
                self._store.execute("insert into entries values (?, ?, ?, ?, ?)", (key, record.dn, record.line, depth_of(key), pickle.dumps(entry)))
                yield record.dn, entry

    def check(self, records: Iterable[Record], conf: Path) -> None:
        for dn, why in tools.violations(conf, self._stored(records)):
            self._mistakes.add(f"line {self._line_of(self._key_of(dn))}: {dn}: {why}")
        self._mistakes.refuse(UNCHANGED)
        if not self._store.execute("select 1 from entries").fetchone():
            raise Refused(f"The file has no entries. {UNCHANGED}")

    def plan(self, may_replace: bool, is_whole: bool) -> Counter:
        """`is_whole`: entries that aren't in the file are deleted."""
        counts: Counter = Counter()

        def note(action: str, rank: int, dn: str, line: int = 0, entry: bytes = b"") -> None:
            counts[action] += 1
            self._store.execute("insert into work values (?, ?, ?, ?, ?)", (action, rank, dn, line, entry))

        if is_whole:
            if not self._line_of(SUFFIX_KEY):
                raise Refused(f"The file isn't a whole directory: {node.SUFFIX} is missing. {UNCHANGED}")
            for dn, _ in self._local.entries(["1.1"]):
                if not self._line_of(self._key_of(dn)):
                    note("delete", -depth_of(dn), dn)
        for key, dn, line, depth, stored in self._store.execute("select * from entries"):
            self._report(f"Comparing line {line}")
            present = self._local.get(dn, ["*"])
            if present is None:
                if not self._line_of(parent_of(key)) and (is_whole or self._local.get(parent_of(dn), ["1.1"]) is None):
                    self._mistakes.add(f"line {line}: the parent of {dn} doesn't exist")
                note("add", depth, dn, line, stored)
            # The blueprint has created the suffix's entry, so it rarely equals the file's.
            elif content(storable(present)) == content(pickle.loads(stored)) or (key == SUFFIX_KEY and not may_replace):
                counts["keep"] += 1
            elif may_replace:
                note("replace", depth, dn, line, stored)
            else:
                self._mistakes.add(f"line {line}: {dn} exists with other values. To overwrite it, add --replace")
        self._mistakes.refuse(UNCHANGED)
        return counts

    def _write(self, action: str, dn: str, stored: bytes) -> None:
        local = self._local
        if action == "delete":
            with suppress(ldap.NO_SUCH_OBJECT):
                local.ldap.delete_s(dn)
            return
        entry = pickle.loads(stored)
        if action == "replace":
            wanted = {name: [] for name in content(local.get(dn, ["*"]) or {})}
            wanted |= {name.lower(): values for name, values in entry.items() if name not in KEPT}
            local.ldap.modify_ext_s(dn, [(ldap.MOD_REPLACE, name, values) for name, values in wanted.items()], RELAXED)
            return
        # Replication takes two entries with the same UUID for one.
        if "entryUUID" in entry and list(local.search(["1.1"], f"(entryUUID={escape_filter_chars(text_of(entry, 'entryUUID'))})")):
            del entry["entryUUID"]
        local.ldap.add_ext_s(dn, list(entry.items()), RELAXED)

    def write(self, total: int) -> None:
        earlier = None
        for done, (action, _, dn, line, stored) in enumerate(self._store.execute("select * from work order by rank")):
            try:
                self._write(action, dn, stored)
            except ldap.LDAPError as error:
                place = f"line {line}: " if line else ""
                raise Refused(f"{place}can't {action} {dn}: {reason(error)}\n{done} of {total} changes were made. Run the command again to continue.") from error
            if self._report(f"{done} of {total} changes made"):
                # At the pace of the slowest server, which would otherwise become unhealthy.
                with suppress(Refused):
                    server.wait_until_received(earlier, 10)
                earlier = server.own_newest()


def load(records: Iterable[Record], *, may_replace: bool, is_whole: bool, is_dry: bool) -> None:
    with tools.scratch() as scratch, connect() as local, closing(sqlite3.connect(f"{scratch}/entries")) as store:
        if not is_dry and node.progress.all().get("phase") != "open":
            raise Refused(f"This server isn't open to clients, so it takes no changes. See: {node.COMMAND} status")
        job = Import(local, store)
        try:
            job.check(records, tools.checked_conf(read("definition.json"), Path(scratch)))
            counts = job.plan(may_replace, is_whole)
        except sqlite3.OperationalError as error:
            raise Refused(f"Can't store the file in {scratch}: {error}. {UNCHANGED}") from error
        print(f"Entries: {counts['add']} to add, {counts['replace']} to replace, {counts['delete']} to delete, {counts['keep']} unchanged.")
        if not is_dry:
            job.write(counts.total() - counts["keep"])
        print(UNCHANGED if is_dry else "Done.")
