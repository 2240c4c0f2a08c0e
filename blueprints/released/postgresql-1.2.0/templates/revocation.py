"""Shuts out removed nodes. PostgreSQL and stunnel check new connections themselves."""

import json
import os
import signal
import socket
import ssl
import time
from base64 import b64decode
from contextlib import closing
from pathlib import Path

import host
import membership
from api import Etcd
from database import Server
from judge import Refused

CRL = host.CONFIG / "crl.pem"
# etcd reads it for each connection. Newer versions take no PEM.
ETCD_CRL = host.HOME / "crl.der"
# Patroni merges the files in it.
PATRONI_CONFIG = host.HOME / "patroni.d"
# X509_V_ERR_CERT_REVOKED
REVOKED = 23


def write(path: Path, content: bytes) -> bool:
    """Returns whether the file has changed."""
    if path.exists() and path.read_bytes() == content:
        return False
    partial = path.with_suffix(f".{os.getpid()}")
    partial.write_bytes(content)
    partial.replace(path)
    return True


def copy_crl() -> bytes:
    """Returns it as DER. It is empty if the agent or the controller is older than 0.3.0."""
    der = b64decode("".join(CRL.read_text().splitlines()[1:-1]))
    if der:
        write(ETCD_CRL, der)
    return der


def etcd_options() -> list[str]:
    return [f"--peer-crl-file={ETCD_CRL}"] if copy_crl() else []


def write_allowlist() -> bool:
    """Patroni checks no CRL. Its own list of members is empty without etcd, when the primary must call."""
    addresses = sorted({host.ADDRESS, *host.state().get("hosts", []), *membership.peer_addresses()})
    return write(
        PATRONI_CONFIG / "allowlist.yaml", json.dumps({"restapi": {"allowlist": addresses}}).encode()
    )


def patroni_config() -> Path:
    PATRONI_CONFIG.mkdir(exist_ok=True)
    if not (PATRONI_CONFIG / "patroni.yaml").is_symlink():
        (PATRONI_CONFIG / "patroni.yaml").symlink_to(host.CONFIG / "patroni.yaml")
    write_allowlist()
    return PATRONI_CONFIG


def is_revoked(address: str) -> bool:
    context = ssl.create_default_context(cafile=host.AUTHORITY)
    context.load_verify_locations(CRL)
    context.verify_flags |= ssl.VERIFY_CRL_CHECK_LEAF
    try:
        with socket.create_connection((address, host.settings["etcdPeerPort"]), 2) as plain:
            context.wrap_socket(plain, server_hostname=host.settings["host"]).close()
    except OSError as error:
        return isinstance(error, ssl.SSLCertVerificationError) and error.verify_code == REVOKED
    return False


def close_connections(crl: bytes) -> None:
    """A removed node that still runs is a member of etcd, and a replica."""
    for member in Etcd().members():
        if member.name not in host.read("current.json")["all"] and is_revoked(member.address):
            print(f"removing {member.name} from etcd, because its certificate is revoked")
            membership.remove(Etcd(), member)
    with closing(Server()) as server:
        for pid, serial in server.query(
            "select pid, client_serial from pg_stat_ssl where client_serial is not null"
        ):
            # Serials are 16 random bytes, so they can be found without parsing the list.
            if int(serial).to_bytes(16, "big") in crl:
                server.query("select pg_terminate_backend(%s)", pid)


def reload_patroni() -> None:
    pid = int((host.HOME / "patroni.pid").read_text())
    if bytes(PATRONI_CONFIG) in Path(f"/proc/{pid}/cmdline").read_bytes():
        os.kill(pid, signal.SIGHUP)


def watch() -> None:
    """Runs in a thread of the monitor."""
    logged = ""
    while True:
        time.sleep(5)
        try:
            crl = copy_crl()
            if write_allowlist():
                reload_patroni()
            if crl:
                close_connections(crl)
        except (Refused, OSError, ValueError) as error:
            if str(error) != logged:
                print(f"can't look for removed nodes: {error}")
            logged = str(error)
