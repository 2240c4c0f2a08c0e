"""Shuts out removed nodes. PostgreSQL, Patroni and stunnel check new connections themselves."""

import os
import socket
import ssl
import time
from contextlib import closing
from pathlib import Path

import host
import membership
from api import Etcd
from database import Server
from judge import Refused

# etcd reads it for each connection. Newer versions take no PEM.
ETCD_CRL = host.HOME / "crl.der"
# X509_V_ERR_CERT_REVOKED
REVOKED = 23


def write(path: Path, content: bytes) -> None:
    if path.exists() and path.read_bytes() == content:
        return
    partial = path.with_suffix(f".{os.getpid()}")
    partial.write_bytes(content)
    partial.replace(path)


def copy_crl() -> bytes:
    der = host.crl()
    if der:
        write(ETCD_CRL, der)
    return der


def etcd_options() -> list[str]:
    return [f"--peer-crl-file={ETCD_CRL}"] if copy_crl() else []


def is_revoked(address: str) -> bool:
    context = ssl.create_default_context(cafile=host.AUTHORITY)
    context.load_verify_locations(host.CRL)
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
            if host.is_listed(int(serial), crl):
                server.query("select pg_terminate_backend(%s)", pid)


def watch() -> None:
    """Runs in a thread of the monitor."""
    logged = ""
    while True:
        time.sleep(5)
        try:
            if crl := copy_crl():
                close_connections(crl)
        except (Refused, OSError, ValueError) as error:
            if str(error) != logged:
                print(f"can't look for removed nodes: {error}")
            logged = str(error)
