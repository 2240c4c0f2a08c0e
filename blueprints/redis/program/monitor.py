"""The process that steers this node, reports its health, and makes backups."""

import time
from dataclasses import asdict
from pathlib import Path
from typing import Any

import backups
import judge
import peer_password
import sentinel
import start
import switchover
from kit_disk_watch import DiskWatch
from kit_host import Refused, disk_problem, read, seconds_of
from kit_logins import Logins
from kit_monitor import Measurement, repeat, serve
from kit_peers import CERTIFICATE
from kit_probe import TIMEOUT_SECONDS
from kit_restore import HANGING, is_held
from kit_storage import backup_figures, watched
from local import CALLS, HOME, LISTEN_ADDRESS, MEMORY, NODE, PEER_PASSWORD, REDIS, SENTINEL, SETTINGS, own_hashes, password_rules, sha256
from node import FAILOVER_AFTER, Node

# Metrics by their names in INFO.
FIGURES = {
    "connected_clients": "connected_clients",
    "connected_slaves": "connected_replicas",
    "used_memory": "memory_used_bytes",
    "maxmemory": "memory_limit_bytes",
    "total_commands_processed": "commands_total",
    "keyspace_hits": "keyspace_hits_total",
    "keyspace_misses": "keyspace_misses_total",
    "evicted_keys": "evicted_keys_total",
    "expired_keys": "expired_keys_total",
}


def server_warnings(info: dict[str, Any]) -> list[str]:
    found = []
    if info.get("aof_last_write_status") == "err" or info.get("aof_last_bgrewrite_status") == "err":
        found.append("Redis can't write its files")
    if info.get("maxmemory_policy") == "noeviction" and info["used_memory"] > 0.9 * info["maxmemory"] > 0:
        found.append("Redis uses more than 90 % of maxMemory; at the limit, writes fail")
    return found


def tunnel_problem() -> str | None:
    """It doesn't connect, because stunnel would open a connection to the primary each time."""
    listening = f":{SETTINGS['tunnelPort']:04X} 00000000:0000 0A"
    return None if listening in Path("/proc/net/tcp").read_text() else "the tunnel to the primary is closed"


def set_passwords() -> None:
    for server in (REDIS, SENTINEL):
        server("ACL SETUSER", "default", *password_rules())


class Monitor:
    def __init__(self) -> None:
        self._node = Node()
        self._logins = Logins(NODE, MEMORY, CALLS, set_passwords)
        self._certificate: str | None = None
        self._backup_problem: str | None = None
        self._backup_figures: dict[str, float] = {}
        self._since: dict[str, float] = {}
        self._choice_saved_at = 0

    def _provide(self) -> None:
        """Applies new passwords and certificates. Connections stay open."""
        digest, certificate = read("passwords.json")["digest"], sha256(CERTIFICATE.read_text())
        self._logins.follow(digest, own_hashes())
        if certificate != self._certificate:
            # Redis only reads the files again if a value changes, so the same path is written in another way.
            is_plain = REDIS("CONFIG GET", "tls-cert-file")["tls-cert-file"] == str(CERTIFICATE)
            REDIS("CONFIG SET", "tls-cert-file", f"/.{CERTIFICATE}" if is_plain else str(CERTIFICATE))
            self._certificate = certificate
        if certificate != MEMORY.all().get("sentinelCertificate") and not any(state.is_switching for state in self._node.states):
            # Sentinel can only read it at its start. The nodes take turns.
            time.sleep(3 * sum(name < NODE for name in self._node.group.members))
            SENTINEL.shut_down()

    def _back_up(self) -> None:
        try:
            with watched(lambda: setattr(self, "_backup_problem", HANGING)):
                current, store = read("current.json"), backups.store()
                if not self._node.problem and not is_held(current["restore"]) and store.is_due(seconds_of(current["backupEvery"]), backups.has_keys()):
                    if backups.is_worth_saving(backups.present_keys()):
                        print(f"made the backup {backups.make(is_scheduled=True)}")
                self._backup_figures = backup_figures(store.folder, store.all())
            self._backup_problem = None
        except (Refused, OSError) as error:
            self._backup_problem = f"backups fail: {error}"
            time.sleep(50)

    def _leave_if_drained(self) -> None:
        node = self._node
        if NODE in node.group.draining and time.monotonic() < node.primary_until:
            if judge.heir(node.states, NODE, None, node.group.draining).name not in node.group.draining:
                switchover.switch(node, None)

    def _leave_if_hanging(self) -> None:
        """The Sentinels keep their connections, so they only replace a primary that answers nobody."""
        node = self._node
        if node.is_switching or time.monotonic() < node.closed_until or not REDIS.info():
            return
        node.probe.run()
        is_overdue = node.probe.is_failing and node.probe.failures * TIMEOUT_SECONDS >= FAILOVER_AFTER
        if is_overdue and time.monotonic() < node.primary_until:
            switchover.switch(node, None)

    def _follow_sentinel(self) -> None:
        """Sentinel saves each step of a failover, so /primary needn't wait for the next round."""
        saved_at = sentinel.FILE.stat().st_mtime_ns if sentinel.FILE.exists() else 0
        if saved_at != self._choice_saved_at:
            self._choice_saved_at = saved_at
            if self._node.states and sentinel.choice()["epoch"] > self._node.states[0].epoch:
                self._node.steer()

    def _measure(self) -> Measurement:
        node = self._node
        node.steer()
        info, now, states, members = REDIS.info(), time.monotonic(), node.states, node.group.members
        if not states:
            return Measurement(node.problem)
        own, no_failover = states[0], judge.failover_problem(states, members)
        is_short = own.role == "primary" and info.get("min_slaves_good_slaves", len(members)) < judge.needed_replicas(len(members))
        found = [
            is_short and "writes are refused, because too few replicas are connected",
            own.role == "primary" and len(members) > 1 and no_failover and f"no failover is possible: {no_failover}",
            own.role == "primary" and judge.version_warning(states),
            own.is_tilted and "Sentinel is in TILT mode, because the clock jumped or the host stalled",
            *(f"{name} has the data of another Redis service" for name in node.group.foreign),
            *judge.clock_warnings(states),
            *server_warnings(info),
            disk_problem(HOME),
            tunnel_problem(),
            self._backup_problem,
        ]
        # Each restart and each change of nodes causes some of them for a few seconds.
        self._since = {warning: self._since.get(warning, now) for warning in found if warning}
        figures = {name: info[key] for key, name in FIGURES.items() if key in info} | {
            "up": bool(info),
            "primary": now < node.primary_until,
            "failover_possible": not no_failover,
            "sentinel_tilt": own.is_tilted,
            "clock_difference_seconds": max(abs(state.ahead) for state in states),
            **({} if own.lag is None else {"replication_lag_seconds": own.lag}),
            **self._backup_figures,
        }
        problem = node.problem
        if problem and node.group.foreign:
            problem = f"this node and {', '.join(node.group.foreign)} have the data of different Redis services"
        return Measurement(problem, [warning for warning, since in self._since.items() if now - since > 15], figures)

    def run(self) -> None:
        node = self._node
        CALLS.serve(
            LISTEN_ADDRESS,
            {
                "invitation": lambda _: start.invitation(),
                "logins": self._logins.accept,
                "peer-password": PEER_PASSWORD.answer,
                "state": lambda _: asdict(node.state()),
                "survey": lambda _: node.steer() or [asdict(state) for state in [node.state(), *node.states[1:]]],
                "steer": lambda _: node.steer(),
                "take-over": lambda _: node.take_over(),
                "give-up": node.give_up,
                "switch": lambda wanted: switchover.switch(node, wanted),
                "hand-over": lambda is_removal: switchover.hand_over(node, is_removal),
                "force": lambda is_confirmed: switchover.force(node, is_confirmed),
            },
        )
        repeat(self._provide, 1)
        repeat(self._leave_if_drained, 1)
        repeat(self._leave_if_hanging, 1)
        repeat(self._follow_sentinel, 0.1)
        repeat(peer_password.follow, 1)
        repeat(self._back_up, 10)
        checks = {
            "primary": lambda _: None if time.monotonic() < node.primary_until else "not the primary",
            "provided": lambda digest: None if digest == self._logins.digest else "the password isn't set yet",
        }
        serve(LISTEN_ADDRESS, SETTINGS["healthPort"], "redis", DiskWatch(self._measure, HOME), checks)
