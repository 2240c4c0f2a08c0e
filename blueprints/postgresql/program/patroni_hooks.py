"""Runs Patroni with the rules for which it has no setting: `patroni_hooks.py CONFIGURATION`."""

import os
import socket
from functools import wraps
from importlib import import_module
from typing import Any, NoReturn

import fence
import host
from kit_disk import probe_disk


def avoid_hairpin() -> None:
    """Patroni gets the address of its own etcd from the list of members."""
    resolve = socket.getaddrinfo

    def routed(name: Any, *rest: Any, **options: Any) -> Any:
        return resolve(host.route(name), *rest, **options)

    socket.getaddrinfo = routed  # type: ignore[assignment]


def keep_to_one_etcd() -> None:
    """If its own member fails, Patroni asks the others, which may belong to another generation by then."""
    client = import_module("patroni.dcs.etcd3").Etcd3Client
    call_rpc = client.call_rpc
    clusters: set[str] = set()

    @wraps(call_rpc)
    def pinned(*arguments: Any, **options: Any) -> Any:
        result = call_rpc(*arguments, **options)
        if cluster := result.get("header", {}).get("cluster_id"):
            clusters.add(cluster)
        if len(clusters) > 1:
            print("etcd is of another generation; restarting", flush=True)
            os._exit(1)
        return result

    client.call_rpc = pinned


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


def prefer_other_sites() -> None:
    """Hides the other replicas from Patroni's choice. It still changes to a new one in its own safe order."""
    handler = import_module("patroni.postgresql.sync").SyncHandler
    current_state = handler.current_state

    def narrowed(self: Any, cluster: Any, *rest: Any, **options: Any) -> Any:
        # A switchover makes all replicas synchronous for a moment.
        if not cluster.config or cluster.config.data.get("synchronous_node_count", 1) == 1:
            rows = self._postgresql.pg_stat_replication()
            streaming = {row["application_name"] for row in rows if row["flush_lsn"] is not None}
            able = {one.name for one in cluster.members if one.is_running and not one.tags.get("nosync")}
            names = host.placement().candidates(host.NAME, streaming & able)
            members = [one for one in cluster.members if one.name in names]
            # Its `_replace` fails in newer versions.
            cluster = type(cluster)(*(cluster._asdict() | {"members": members}).values())
        return current_state(self, cluster, *rest, **options)

    handler.current_state = narrowed


def lead_with_working_disk() -> None:
    """On a disk that hangs, Patroni waits here, instead of taking the leader key and hanging with that."""
    ha = import_module("patroni.ha").Ha
    acquire_lock = ha.acquire_lock

    def checked(self: Any) -> Any:
        return probe_disk(host.HOME) and acquire_lock(self)

    ha.acquire_lock = checked


def require_fence() -> None:
    """When Patroni sets up its main loop, it has read from etcd, but not yet started the server."""
    ha = import_module("patroni.ha").Ha
    initialize = ha.__init__

    def checked(*arguments: Any, **options: Any) -> None:
        if not fence.in_use.is_set():
            halt("it reads from etcd without the fence")
        if host.state().get("patroniProblem"):
            host.remember(patroniProblem=None)
        initialize(*arguments, **options)

    ha.__init__ = checked


def halt(reason: object) -> NoReturn:
    """The unit keeps running, so that this node's etcd still votes."""
    problem = (
        "this version of Patroni could lose writes with this blueprint, so it isn't started. "
        f"Upgrade Shoal, or install Patroni {fence.TESTED_VERSION} or older, then restart the service"
    )
    print(f"{problem} ({reason})", flush=True)
    host.remember(patroniProblem=problem)
    os.execvp("sleep", ["sleep", "infinity"])


# Patroni imports this file again in the process that starts PostgreSQL.
if __name__ == "__main__":
    try:
        keep_to_one_etcd()
        fence.install()
        require_fence()
        lead_with_working_disk()
        avoid_hairpin()
        refuse_revoked()
        prefer_other_sites()
    except (ImportError, AttributeError, TypeError) as error:
        halt(error)
    import_module("patroni.__main__").main()
