"""LDAP connections to this server and to the others."""

from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from urllib.parse import quote

import ldap
import ldap.dn
import ldap.schema
from ldap.controls.simple import ManageDSAITControl
from ldap.ldapobject import LDAPObject

import node
from judge import Vector, id_of
from kit_host import Refused
from kit_peers import AUTHORITY
from slapd_conf import REPLICATOR

Entry = dict[str, list[bytes]]

SOCKET = f"ldapi://{quote(str(node.RUNTIME / 'ldapi'), safe='')}"
# Everything that is stored in an entry.
STORED = "* entryUUID entryCSN structuralObjectClass creatorsName createTimestamp modifiersName modifyTimestamp".split()
STORED += "pwdChangedTime pwdHistory pwdFailureTime pwdAccountLockedTime pwdStartTime pwdEndTime pwdReset pwdPolicySubentry".split()
EXACT_RULES = ("caseexactmatch", "caseexactia5match", "octetstringmatch")


def reason(error: ldap.LDAPError) -> str:
    facts = error.args[0] if error.args and isinstance(error.args[0], dict) else {}
    return ": ".join(str(facts[key]) for key in ("desc", "info") if facts.get(key)) or "no answer in time"


def key_of(dn: str, exact: frozenset[str] = frozenset()) -> str:
    """Equal for different spellings of a name. `exact`: the attributes in whose values case matters."""

    def part(kind: str, text: str) -> tuple[str, str, int]:
        return kind, " ".join((text if kind in exact else text.lower()).split()), 1

    return ldap.dn.dn2str([sorted(part(kind.lower(), text) for kind, text, _ in name) for name in ldap.dn.str2dn(dn)])


def parent_of(dn: str) -> str:
    return ldap.dn.dn2str(ldap.dn.str2dn(dn)[1:])


def depth_of(dn: str) -> int:
    return len(ldap.dn.str2dn(dn))


SUFFIX_KEY, OWN_KEY = key_of(node.SUFFIX), key_of(node.OWN_BRANCH)


def is_below(key: str, base: str) -> bool:
    return key == base or key.endswith(f",{base}")


def text_of(entry: Entry, name: str) -> str:
    return entry.get(name, [b""])[0].decode()


def is_placeholder(entry: Entry | None) -> bool:
    """slapd makes one when an entry is deleted on one server while another gives it a child."""
    return b"glue" in (entry or {}).get("objectClass", [])


def storable(entry: Entry) -> Entry:
    """A placeholder can still have the deleted entry's attributes, which slapd accepts from nobody else."""
    if not is_placeholder(entry):
        return entry
    return {name: values for name, values in entry.items() if name in ("objectClass", "contextCSN", *STORED)}


class Directory:
    def __init__(self, connection: LDAPObject) -> None:
        self.ldap = connection

    def get(self, dn: str, attributes: list[str]) -> Entry | None:
        try:
            found = self.ldap.search_s(dn, ldap.SCOPE_BASE, attrlist=attributes)
        except ldap.NO_SUCH_OBJECT:
            return None
        return found[0][1] if found else None

    def search(self, attributes: list[str], where: str = "(objectClass=*)", base: str = node.SUFFIX, limit: int = 0) -> Iterator[tuple[str, Entry]]:
        """One entry at a time. The connection must not be used for anything else meanwhile."""
        request = self.ldap.search_ext(base, ldap.SCOPE_SUBTREE, where, attributes, sizelimit=limit)
        with suppress(ldap.NO_SUCH_OBJECT, *([ldap.SIZELIMIT_EXCEEDED] if limit else [])):
            while found := self.ldap.result(request, all=0, timeout=self.ldap.timeout)[1]:
                yield from found

    def entries(self, attributes: list[str], where: str = "(objectClass=*)", limit: int = 0) -> Iterator[tuple[str, Entry]]:
        """The users' entries, without the marks."""
        return (found for found in self.search(attributes, where, limit=limit) if not is_below(found[0].lower(), OWN_KEY))

    def is_empty(self) -> bool:
        """Whether the suffix is the users' only entry."""
        return len(list(self.search(["1.1"], node.USERS_ENTRIES, limit=2))) < 2

    def vector(self) -> Vector:
        entry = self.get(node.SUFFIX, ["contextCSN"]) or {}
        return {id_of(csn): csn for csn in map(bytes.decode, entry.get("contextCSN", []))}

    def schema(self) -> ldap.schema.SubSchema:
        return ldap.schema.SubSchema(self.get("cn=Subschema", ["attributeTypes", "objectClasses"]), check_uniqueness=0)

    def keys(self) -> Callable[[str], str]:
        """`key_of` by this server's schema."""
        schema, kind = self.schema(), ldap.schema.AttributeType
        oids = [oid for oid in schema.listall(kind) if (schema.get_inheritedattr(kind, oid, "equality") or "").lower() in EXACT_RULES]
        exact = frozenset(name.lower() for oid in oids for name in (oid, *schema.get_obj(kind, oid).names))
        return lambda dn: key_of(dn, exact)


@contextmanager
def connect(address: str | None = None, timeout: float = 60) -> Iterator[Directory]:
    """To this server as administrator, or to another for reading. LDAP errors become Refused."""
    connection = ldap.initialize(node.replication_url(address) if address else SOCKET)
    try:
        connection.timeout = timeout
        connection.set_option(ldap.OPT_NETWORK_TIMEOUT, 5)
        connection.set_option(ldap.OPT_TIMEOUT, timeout)
        connection.set_option(ldap.OPT_REFERRALS, 0)
        if address:
            connection.set_option(ldap.OPT_X_TLS_CACERTFILE, str(AUTHORITY))
            connection.set_option(ldap.OPT_X_TLS_REQUIRE_CERT, ldap.OPT_X_TLS_DEMAND)
            connection.set_option(ldap.OPT_X_TLS_NEWCTX, 0)
            connection.simple_bind_s(REPLICATOR, node.password_at(address))
        else:
            # The bind stops all of Python's threads while it waits, so first see that the server answers.
            connection.whoami_s()
            connection.sasl_external_bind_s()
        # Referrals, and the placeholders for missing parents, are entries like any other.
        connection.set_option(ldap.OPT_SERVER_CONTROLS, [ManageDSAITControl()])
        yield Directory(connection)
    except ldap.LDAPError as error:
        raise Refused(f"slapd{f' at {address}' if address else ''}: {reason(error)}") from error
    finally:
        with suppress(ldap.LDAPError):
            connection.unbind_ext()


class LastingConnection:
    """To this server, for one thread. It connects again after an error."""

    def __init__(self, timeout: float) -> None:
        self._timeout = timeout
        self._stack = ExitStack()
        self._open: Directory | None = None

    @contextmanager
    def use(self) -> Iterator[Directory]:
        with self._stack as stack:
            local, self._open = self._open or stack.enter_context(connect(timeout=self._timeout)), None
            yield local
            self._open, self._stack = local, stack.pop_all()
