"""Changes the running server through cn=config. slapd forgets these changes when it stops."""

import re

import ldap

import node
import tools
from directory import Directory
from kit_peers import AUTHORITY, CERTIFICATE
from slapd_conf import agreement

DATABASE = "olcDatabase={1}mdb,cn=config"


def present(local: Directory) -> set[str]:
    """The providers' URLs."""
    values = (local.get(DATABASE, ["olcSyncrepl"]) or {}).get("olcSyncrepl", [])
    return {url for value in values for url in re.findall(r" provider=(\S+)", value.decode())}


def replace(local: Directory, urls: set[str]) -> None:
    """All at once: asked to delete one agreement, slapd 2.5.13 can stop another instead."""
    password = node.replicator_password.used()
    values = [agreement(rid, url, node.SUFFIX, password, AUTHORITY).encode() for rid, url in enumerate(sorted(urls), 1)]
    # In one request: between the two changes, the server would refuse writes.
    changes = [(ldap.MOD_REPLACE, "olcSyncrepl", values), (ldap.MOD_REPLACE, "olcMultiProvider", [b"TRUE"] if urls else [])]
    local.ldap.modify_s(DATABASE, changes)


def set_password(local: Directory, password: str) -> None:
    local.ldap.modify_s(DATABASE, [(ldap.MOD_REPLACE, "olcRootPW", [tools.hashed(password).encode()])])


def set_replicator_password(local: Directory, password: str) -> None:
    """As provider and as consumer. slapd accepts only one, so replication waits until the other server has it too."""
    [(monitor, _)] = local.ldap.search_s("cn=config", ldap.SCOPE_ONELEVEL, "(olcDatabase=monitor)", ["1.1"])
    local.ldap.modify_s(monitor, [(ldap.MOD_REPLACE, "olcRootPW", [tools.hashed(password).encode()])])
    if any(password.encode() not in value for value in (local.get(DATABASE, ["olcSyncrepl"]) or {}).get("olcSyncrepl", [])):
        replace(local, present(local))


def load_certificate(local: Directory) -> None:
    """Open connections aren't affected."""
    path = [str(CERTIFICATE).encode()]
    local.ldap.modify_s("cn=config", [(ldap.MOD_REPLACE, name, path) for name in ("olcTLSCertificateFile", "olcTLSCertificateKeyFile")])
