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

import foreign
import node
import server
import tools
from directory import OWN_KEY, SUFFIX_KEY, Directory, Entry, connect, depth_of, is_below, is_placeholder, key_of, parent_of, reason, storable, text_of
from kit_host import Refused, read
from ldif_text import Record
from slapd_conf import has_policy

# Applications recognize entries by these, so a new entry keeps them. The server sets other operational attributes itself.
KEPT = ("entryUUID", "createTimestamp", "creatorsName")
# With a password policy, a new entry also keeps these. A new password changes them.
PASSWORD_PAST = ("pwdChangedTime", "pwdHistory")
LOCKS = ("pwdaccountlockedtime", "pwdstarttime", "pwdendtime")
BOOLEAN = "1.3.6.1.4.1.1466.115.121.1.7"
RELAXED = [RelaxRulesControl(), ManageDSAITControl()]
UNCHANGED = "Nothing was changed."
ADMIN_KEY = key_of(f"cn=admin,{node.SUFFIX}")
ADVICE = {"memberof": "Set the parameter memberOf: true, or remove it", "aci": "Write its rules in the parameter access, and remove it"}


def content(entry: Entry) -> dict[str, list[bytes]]:
    found = {name.lower(): sorted(values) for name, values in entry.items() if name not in KEPT + PASSWORD_PAST}
    # slapd stores classes in the spelling of its schema.
    return found | {"objectclass": sorted(name.lower() for name in found.get("objectclass", []))}


def counted(counts: Counter) -> str:
    return ", ".join(f"{name} ({count})" for name, count in sorted(counts.items()))


class Import:
    """The file is kept in a database on disk, so it can be larger than memory, and in any order."""

    def __init__(self, local: Directory, store: sqlite3.Connection, accepts_unusable: bool) -> None:
        self._local, self._store, self._accepts_unusable = local, store, accepts_unusable
        # By attribute, and by password scheme.
        self._left_out: Counter = Counter()
        self._unusable: Counter = Counter()
        self._schema, self._key_of = local.schema(), local.keys()
        self._has_policy = has_policy(read("definition.json"))
        self._compared = ["*", *LOCKS] if self._has_policy else ["*"]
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

    def _check_password(self, line: int, dn: str, password: bytes) -> None:
        if scheme := foreign.unusable_scheme(password):
            self._unusable[scheme] += 1
            (print if self._accepts_unusable else self._mistakes.add)(f"line {line}: {dn}: can't check its password: {scheme}")

    def _entry_of(self, record: Record) -> Entry | None:
        entry: Entry = {}
        passwords, lock = [], None
        for line, description, value in record.values:
            name, separator, options = description.partition(";")
            if name not in self._types:
                self._types[name] = self._schema.get_obj(AttributeType, name)
            kind = self._types[name]
            if kind and kind.names[0] == "userPassword":
                if key_of(record.dn) == ADMIN_KEY:
                    print(f"line {line}: {record.dn}: its userPassword is left out. The administrator's password is the parameter adminPassword")
                    continue
                passwords.append((line, value))
            if kind and kind.syntax == BOOLEAN:
                value = foreign.boolean(value)
            if self._has_policy and (state := foreign.policy_state(name, value)):
                entry.setdefault(state[0], []).append(state[1])
            elif kind and (kind.usage == 0 or kind.names[0] in KEPT):
                entry.setdefault(f"{kind.names[0]}{separator}{options}", []).append(value.strip() if kind.names[0] == "objectClass" else value)
            elif foreign.LOCKS.fullmatch(name) and foreign.boolean(value) != b"FALSE":
                lock = f"line {line}: {record.dn}: this server ignores {name}, so the user could log in. Remove the password policy's attributes from the parameter schemas, or remove the userPassword or this line"
                self._left_out[name] += 1
            elif foreign.LOCKS.fullmatch(name) or foreign.BOOKKEEPING.fullmatch(name) or (kind and name.lower() == "memberof"):
                self._left_out[name] += 1
            elif not kind and name.lower() not in ("entrycsn", "contextcsn"):
                advice = ADVICE.get(name.lower(), "Add it to the parameter schemas, or remove it")
                return self._mistakes.add(f"line {line}: unknown attribute {name}. {advice}")
        if lock and passwords:
            self._mistakes.add(lock)
        if self._has_policy and len(passwords) > 1:
            self._mistakes.add(f"line {passwords[1][0]}: {record.dn}: an entry can have only one userPassword")
        if self._has_policy and "pwdEndTime" in entry:
            entry["pwdEndTime"] = [min(entry["pwdEndTime"])]
        for line, password in passwords:
            self._check_password(line, record.dn, password)
        if not passwords and key_of(record.dn) == ADMIN_KEY and "objectClass" in entry:
            # This class requires a password.
            entry["objectClass"] = [name for name in entry["objectClass"] if name.lower() != b"simplesecurityobject"]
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
        ending = UNCHANGED
        if self._unusable:
            total = f"Passwords that this server can't check: {self._unusable.total()}, with {counted(self._unusable)}. Those users need new ones."
            if self._accepts_unusable:
                print(total)
            else:
                ending = f"{total} To import them anyway, add --accept-unusable-passwords.\n{UNCHANGED}"
        self._mistakes.refuse(ending)
        if self._left_out:
            print(f"Left out, because a server maintains them: {counted(self._left_out)}.")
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
            present = self._local.get(dn, self._compared)
            if present is None:
                if not self._line_of(parent_of(key)) and (is_whole or self._local.get(parent_of(dn), ["1.1"]) is None):
                    self._mistakes.add(f"line {line}: the parent of {dn} doesn't exist")
                note("add", depth, dn, line, stored)
            # The blueprint has created the suffix's entry, so it rarely equals the file's.
            elif content(storable(present)) == content(pickle.loads(stored)) or (key == SUFFIX_KEY and not may_replace):
                counts["keep"] += 1
            elif is_placeholder(pickle.loads(stored)) and not is_placeholder(present):
                # OpenLDAP 2.6 doesn't replicate that change.
                print(f"line {line}: {dn} stays as it is. The file only has a placeholder for it")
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
            present = content(local.get(dn, self._compared) or {})
            wanted = {name: [] for name in present}
            wanted |= {name.lower(): values for name, values in entry.items() if name not in KEPT + PASSWORD_PAST}
            # The policy takes each written password for a new one, and then unlocks the user. So the locks come last.
            if wanted.get("userpassword") == present.get("userpassword"):
                wanted.pop("userpassword", None)
            for are_locks in (False, True):
                if changes := [(ldap.MOD_REPLACE, name, values) for name, values in wanted.items() if (name in LOCKS) == are_locks]:
                    local.ldap.modify_ext_s(dn, changes, RELAXED)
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


def load(records: Iterable[Record], *, may_replace: bool, is_whole: bool, is_dry: bool, accepts_unusable: bool) -> None:
    with tools.scratch() as scratch, connect() as local, closing(sqlite3.connect(f"{scratch}/entries")) as store:
        if not is_dry and node.progress.all().get("phase") != "open":
            raise Refused(f"This server isn't open to clients, so it takes no changes. See: {node.COMMAND} status")
        job = Import(local, store, accepts_unusable)
        try:
            job.check(records, tools.checked_conf(read("definition.json"), Path(scratch)))
            counts = job.plan(may_replace, is_whole)
        except sqlite3.OperationalError as error:
            raise Refused(f"Can't store the file in {scratch}: {error}. {UNCHANGED}") from error
        print(f"Entries: {counts['add']} to add, {counts['replace']} to replace, {counts['delete']} to delete, {counts['keep']} unchanged.")
        if not is_dry:
            job.write(counts.total() - counts["keep"])
        print(UNCHANGED if is_dry else "Done.")
