"""
Brings a lower max_connections into effect.

A replica can't run with a lower value than its primary, and keeps its value when it is promoted. So no order
of restarts and switchovers lowers it. The primary must restart as the primary, before the replicas do.
"""

import json
from typing import Any

import first_data
import host
import start
import switchover
from api import Etcd, patroni
from judge import Refused

# Otherwise Patroni would fail over if the start takes longer than failoverAfter.
RESTART_SECONDS = 120
IS_LOADED = "select exists (select from pg_file_settings where name = 'max_connections' and setting = %s)"


def limit_in(shared: dict[str, Any]) -> int:
    return max(int(shared["postgresql"]["parameters"]["max_connections"]), start.LEAST_CONNECTIONS)


def is_due() -> bool:
    """Whether a change has lowered the limit on this node, which hasn't restarted since."""
    before = host.state().get("configured")
    return bool(before and limit_in(before) > limit_in(start.shared_settings()) and Etcd().is_up())


def apply() -> None:
    if is_due():
        start.publish_settings(Etcd())
        restart_primary()


def primary_limit() -> int:
    """As far as this node has replayed."""
    return int(first_data.control("max_connections setting"))


def restart_primary() -> None:
    """Only if it runs with a higher limit than the nodes have agreed on."""
    if not host.has_data() or primary_limit() <= limit_in(start.shared_settings()):
        return
    etcd = Etcd()
    wanted, nodes = limit_in(json.loads(etcd.get("config") or "")), switchover.servers(etcd)
    primary = nodes.get(etcd.get("leader") or "")
    if primary is None or int(primary.query("show max_connections")[0][0]) <= wanted:
        return
    if switchover.retry(30, lambda: None if primary.query(IS_LOADED, str(wanted))[0][0] else "not yet"):
        raise Refused(f"Patroni on {primary.name} hasn't taken over max_connections = {wanted}")
    print(f"restarting the primary {primary.name} to lower max_connections to {wanted}", flush=True)
    primary.close()
    status, text = patroni(
        primary.address or "", "POST", "/restart", {"timeout": RESTART_SECONDS}, RESTART_SECONDS
    )
    if status != 200:
        raise Refused(f"Patroni didn't restart {primary.name}: {text}")
    if len(nodes) > 1:
        switchover.await_successor(primary)
    switchover.retry(30, lambda: None if primary_limit() <= wanted else "not replayed yet")
