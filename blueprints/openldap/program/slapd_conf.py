"""The text of slapd.conf and of custom schema. No I/O."""

import re
from pathlib import Path
from typing import Any

from kit_host import Refused, seconds_of
from ldif_text import unfolded, value_of

# The monitor database gives it a password without an entry in the users' data.
REPLICATOR = "cn=replicator,cn=Monitor"

WRITER = "cn=writer"

# Computed for each search. The overlay memberof stores its values, and doesn't work with replication.
MEMBER_OF = (
    "overlay dynlist",
    "dynlist-attrset groupOfURLs memberURL member+memberOf@groupOfNames",
    "dynlist-attrset groupOfURLs memberURL uniqueMember+memberOf@groupOfUniqueNames",
)

# Not replicated, so each server follows its own version of the spec.
POLICY = "cn=password-policy"

# The equality rules of the syntaxes Boolean and Integer.
OWN_RULES = {"7": "booleanMatch", "27": "integerMatch"}

# In the order in which they depend on each other.
STATEMENTS = {
    "objectidentifier": ("olcobjectidentifier",),
    "ldapsyntax": ("olcldapsyntaxes", "ldapsyntaxes"),
    "attributetype": ("olcattributetypes", "attributetypes"),
    "objectclass": ("olcobjectclasses", "objectclasses"),
    "ditcontentrule": ("olcditcontentrules", "ditcontentrules"),
}


def without_text_rules(statement: str) -> str:
    """OpenDJ accepts rules for text on booleans and numbers, and Gluu's schema has some. slapd refuses them."""
    syntax = re.search(r"\sSYNTAX\s+1\.3\.6\.1\.4\.1\.1466\.115\.121\.1\.(7|27)\b", statement)
    if not syntax:
        return statement
    statement = re.sub(r"\sEQUALITY\s+case\w+Match\b", f" EQUALITY {OWN_RULES[syntax[1]]}", statement)
    return re.sub(r"\s(SUBSTR|ORDERING)\s+case\w+Match\b", "", statement)


def schema_statements(text: str) -> list[tuple[int, str]]:
    """Line and one-line statement for each definition in a .schema or .ldif text."""
    lines = re.split(r"\r\n|\r|\n", text.removeprefix("\ufeff"))
    found: list[tuple[int, str]] = []
    if any(line.lower().startswith("dn:") for line in lines):
        values = [(number, *value_of(number, line)) for number, line in unfolded(lines) if line.strip("- ")]
        for statement, names in STATEMENTS.items():
            for number, name, value in values:
                if name.lower() in names:
                    definition = re.sub(r"^\{\d+\}", "", " ".join(value.decode(errors="replace").split()))
                    found.append((number, f"{statement} {definition}"))
    else:
        for number, line in enumerate(lines, 1):
            if not line.strip() or line.lstrip().startswith("#"):
                continue
            if line.split()[0].lower() in STATEMENTS:
                found.append((number, line.strip()))
            elif found and line[0] in " \t)":
                found[-1] = (found[-1][0], f"{found[-1][1]} {line.strip()}")
            else:
                raise Refused(f"line {number}: expected attributetype, objectclass or objectidentifier, or an indented line")
    if not found:
        raise Refused("it defines no attribute type and no object class")
    return [(number, without_text_rules(statement)) for number, statement in found]


def policy_entry(policy: dict[str, Any]) -> str:
    """LDIF for slapo-ppolicy(5), from the parameter passwordPolicy. There, 0 means no limit."""
    lock_for = seconds_of(policy.get("lockFor", "15m"))
    values = {
        "dn": POLICY,
        "objectClass": "pwdPolicy",
        "pwdAttribute": "userPassword",
        "pwdMinLength": policy.get("minLength", 0),
        # 2 refuses a password that the client has hashed, because its length is unknown.
        "pwdCheckQuality": 2 if "minLength" in policy else 0,
        "pwdInHistory": policy.get("history", 0),
        "pwdMaxAge": seconds_of(policy.get("maxAge", "0d")),
        "pwdLockout": "TRUE",
        "pwdMaxFailure": policy.get("maxFailures", 0),
        "pwdLockoutDuration": lock_for,
        "pwdFailureCountInterval": lock_for,
    }
    return "".join(f"{name}: {value}\n" for name, value in values.items())


def quoted(text: object) -> str:
    return '"' + str(text).replace("\\", "\\\\").replace('"', '\\"') + '"'


def has_policy(definition: dict[str, Any]) -> bool:
    """Also without rules, so that disabled people are refused. A custom schema with its attributes prevents that."""
    return bool(definition.get("passwordPolicy")) or not any(re.search(r"\.42\.2\.27\.8\.|'pwd", text) for text in definition["schemas"].values())


def writer_access(definition: dict[str, Any]) -> list[str]:
    """For Keycloak, where deleting a user must not delete the person's entry. It can't read passwords."""
    history, lock = (",pwdHistory", ",pwdStartTime") if has_policy(definition) else ("", "")
    people = "filter=(objectClass=inetOrgPerson)"
    rights = {
        f"{people} attrs=userPassword": "=w",
        f"attrs=userPassword{history}": "none",
        "attrs=children": "add",
        f"{people} attrs=entry": "add",
        f"{people} attrs=@inetOrgPerson{lock}": "write",
        "*": "read",
    }
    return [f"access to {what} by dn.exact={WRITER} {right} by * break" for what, right in rights.items()]


def definition_lines(definition: dict[str, Any], folder: Path, database: tuple[str, ...] = ()) -> list[tuple[str, str]]:
    """Lines for the schema and the database, each with its place in the spec. `database`: lines before the access rules."""
    lines = [("", f"moduleload {name}") for name in ("back_mdb", "syncprov", "argon2", "pw-sha2")]
    standard = ["core", *definition["standardSchemas"]]
    if definition.get("memberOf"):
        lines.append(("memberOf", "moduleload dynlist"))
        standard.append("dyngroup")
    if has_policy(definition):
        lines.append(("passwordPolicy", "moduleload ppolicy"))
        database += ("access to attrs=pwdHistory by * none",)
    lines += [(f"standardSchemas: {name}", f"include /etc/ldap/schema/{name}.schema") for name in dict.fromkeys(standard)]
    for name, text in sorted(definition["schemas"].items()):
        try:
            lines += [(f"schemas.{name}: line {number}", statement) for number, statement in schema_statements(text)]
        except Refused as refusal:
            raise Refused(f"schemas.{name}: {refusal}") from None
    suffix = definition["suffix"]
    lines += [("", "database mdb"), ("suffix", f"suffix {quoted(suffix)}"), ("", f"rootdn {quoted(f'cn=admin,{suffix}')}")]
    lines += [("", f"directory {quoted(folder)}"), ("", f"maxsize {definition['maxGigabytes'] << 30}")]
    own = {"objectClass": "eq", "entryCSN": "eq", "entryUUID": "eq"}
    lines += [(f"indexes.{name}", f"index {name} {kinds}") for name, kinds in (own | definition["indexes"]).items()]
    lines += [("", line) for line in database]
    return lines + [(f"access[{index}]", f"access {' '.join(rule.splitlines())}") for index, rule in enumerate(definition["access"])]


def server_text(definition: dict[str, Any], folder: Path, *, server_id: str, config: Path, policies: Path, uid: int, gid: int, hashes: tuple[str, str], reader_folder: Path | None, writer_folder: Path | None, is_frozen: bool, tls_library: str) -> str:
    """`hashes`: of the passwords of the administrator and the replicator."""
    suffix = definition["suffix"]
    admin = quoted(f"cn=admin,{suffix}")
    database = (
        f"rootpw {hashes[0]}",
        f"readonly {'on' if is_frozen else 'off'}",
        f'limits dn.exact="{REPLICATOR}" size=unlimited time=unlimited',
        f'access to * by dn.exact="{REPLICATOR}" read by * break',
        # slapd would also accept the password of an entry with the administrator's name.
        f"access to dn.exact={admin} attrs=userPassword by * none",
        f"access to dn.subtree={quoted(f'cn=shoal,{suffix}')} by * none",
        *(writer_access(definition) if writer_folder else ()),
    )
    policy = ("overlay ppolicy", f"ppolicy_default {POLICY}", "database ldif", f"suffix {POLICY}", f"directory {quoted(policies)}", "access to * by * none")

    def account(name: str, place: Path | None) -> tuple[str, ...]:
        """A database of its own gives it passwords without an entry in the users' data."""
        return ("database ldif", f"suffix {name}", f"directory {quoted(place)}", "access to * by anonymous auth by * none", "readonly on") if place else ()

    lines = [
        f"serverID {int(server_id, 16)}",
        "loglevel none",
        f"TLSCertificateFile {config}/node.pem",
        f"TLSCertificateKeyFile {config}/node.pem",
        # Debian 12 has GnuTLS, which ignores TLSProtocolMin. Debian 13 has OpenSSL, which refuses these names.
        "TLSCipherSuite NORMAL:-VERS-TLS1.0:-VERS-TLS1.1" if tls_library == "GnuTLS" else "TLSProtocolMin 3.3",
        "security ssf=128",
        "localSSF 256",
        # A client or consumer that stopped reading would keep a thread for ever.
        "writetimeout 30",
        f"sizelimit size.soft={definition['sizeLimit']} size.hard={definition['sizeLimit']} size.prtotal=unlimited",
        *(f'authz-regexp "^gidNumber={group}[+]uidNumber={user},cn=peercred,cn=external,cn=auth$" {admin}' for user, group in {(0, 0), (uid, gid)}),
        *(line for _, line in definition_lines(definition, folder, database)),
        "overlay syncprov",
        "syncprov-checkpoint 100 1",
        *(MEMBER_OF if definition.get("memberOf") else ()),
        *(policy if has_policy(definition) else ()),
        *account("cn=reader", reader_folder),
        *account(WRITER, writer_folder),
        "database frontend",
        "password-hash {ARGON2}",
        # Only on the local socket: the administrator's password must not give control of the process.
        "database config",
        f'access to * by dn.exact={admin} sockurl.regex="^ldapi:" manage by * none',
        "database monitor",
        f'rootdn "{REPLICATOR}"',
        f"rootpw {hashes[1]}",
        f"access to * by dn.exact={admin} read by * none",
    ]
    return "\n".join(lines) + "\n"


def agreement(rid: int, url: str, suffix: str, password: str, authority: Path) -> str:
    return (
        f"rid={rid:03} provider={url} searchbase={quoted(suffix)} type=refreshAndPersist"
        f' bindmethod=simple binddn="{REPLICATOR}" credentials={password} tls_cacert={authority} tls_reqcert=demand'
        ' retry="1 +" network-timeout=3 timeout=3 keepalive=5:3:2'
    )
