"""Runs Patroni with the rules for which it has no setting: `patroni_hooks.py CONFIGURATION`."""

import socket
from importlib import import_module
from typing import Any

import fence
import host


def avoid_hairpin() -> None:
    """Patroni gets the address of its own etcd from the list of members."""
    resolve = socket.getaddrinfo

    def routed(name: Any, *rest: Any, **options: Any) -> Any:
        return resolve(host.route(name), *rest, **options)

    socket.getaddrinfo = routed


def refuse_revoked() -> None:
    """A removed node knows the password, and Patroni checks no CRL."""
    server = import_module("patroni.api").RestApiServer
    check_access = server.check_access

    def checked(self: object, handler: Any, *rest: Any, **options: Any) -> Any:
        certificate = handler.request.getpeercert()
        if certificate and host.is_listed(int(certificate["serialNumber"], 16), host.crl()):
            return handler.send_error(403, "The certificate is revoked")
        return check_access(self, handler, *rest, **options)

    server.check_access = checked


# Patroni imports this file again in the process that starts PostgreSQL.
if __name__ == "__main__":
    fence.install()
    avoid_hairpin()
    refuse_revoked()
    import_module("patroni.__main__").main()
