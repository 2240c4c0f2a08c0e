"""Measures the sites: probes their addresses, and reads what gossip reports about their balancers."""

import re
import socket
import ssl
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from ipaddress import ip_address
from typing import Any

import judge
from judge import Balancer, Finding, History
from kit_host import Memory, read, seconds_of

# An offline balancer is forgotten after failing its probes for this many seconds.
FORGET_AFTER = 86_400

# All sites usually have the same certificate, so moving the records wouldn't fix a bad one.
UNVERIFIED = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
UNVERIFIED.check_hostname = False
UNVERIFIED.verify_mode = ssl.CERT_NONE


def probe(address: str, settings: dict[str, Any]) -> str | None:
    """Why the address doesn't serve, or None."""
    kind, timeout = settings["probe"], seconds_of(settings["probeTimeout"])
    port = settings["probePort"] or (443 if kind == "https" else 80)
    host = settings["probeHost"] or settings["names"][0].replace("*", "probe")
    end = time.monotonic() + timeout
    try:
        with socket.create_connection((address, port), timeout) as plain:
            if kind == "tcp":
                return None
            with UNVERIFIED.wrap_socket(plain, server_hostname=host) if kind == "https" else plain as connection:
                head = f"GET {settings['probePath']} HTTP/1.1\r\nHost: {host}\r\nUser-Agent: shoal-dns-failover\r\nConnection: close"
                connection.sendall(f"{head}\r\n\r\n".encode())
                start = b""
                while len(start) < len("HTTP/1.1 200"):
                    connection.settimeout(max(end - time.monotonic(), 0.01))
                    if not (more := connection.recv(4096)):
                        break
                    start += more
    except OSError as error:
        return f"port {port}: {error.strerror or 'timed out'}"
    if not (status := re.match(rb"HTTP/1\.\d (\d{3})", start)):
        return f"port {port}: no HTTP answer"
    return None if status[1][:1] in b"23" else f"port {port}: status {status[1].decode()}"


def probe_database(settings: dict[str, Any]) -> str | None:
    """A proxy accepts connections even without a primary, so its status is requested instead."""
    host, _, port = (settings["proxyStatus"] or settings["database"]).rpartition(":")
    own = {"probe": "http" if settings["proxyStatus"] else "tcp", "probePort": int(port), "probePath": "/"}
    return probe(host.strip("[]"), settings | own)


class Sites:
    def __init__(self, settings: dict[str, Any], memory: Memory) -> None:
        self._settings = settings
        self._addresses = {site: [str(ip_address(one)) for one in listed] for site, listed in settings["addresses"].items()}
        self._memory = memory
        self._known: dict[str, list[str]] = memory.all().get("balancers", {})
        self._histories: dict[str, History] = {}
        self._database = History()
        self._pool = ThreadPoolExecutor(64)
        # By address; None before the first measurement, and after one that failed.
        self.findings: dict[str, Finding] | None = None

    def measure(self, has_gossip: bool, reported: set[str]) -> None:
        """`reported`: the addresses that are cut off from the database, according to their sites."""
        try:
            self.findings = self._find(has_gossip, reported if self._settings["database"] else set())
        except Exception:
            # With old findings, this node would keep a failed site published.
            self.findings = None
            raise
        # Last, because a full disk must not stop the measurement.
        self._memory.remember(balancers=self._known)

    def _find(self, has_gossip: bool, reported: set[str]) -> dict[str, Finding]:
        settings = self._settings
        targets = judge.targets(self._addresses, settings["standby"], self._balancers(has_gossip))
        database = self._pool.submit(probe_database, settings) if settings["database"] else None
        errors = list(self._pool.map(lambda address: probe(address, settings), targets))
        now, recover_after = time.monotonic(), seconds_of(settings["recoverAfter"])
        if database:
            self._database = self._database.after(database.result(), None, now)
        histories, findings = {}, {}
        for (address, target), error in zip(targets.items(), errors):
            history = self._histories.get(address, History()).after(error, target.gossip, now)
            has_database = self._database.answers if target.site == settings["site"] else None
            found = judge.with_database(judge.finding(target, history, now, recover_after), has_database, address in reported)
            histories[address] = replace(history, good_since=None) if found.state == judge.CUT_OFF else history
            findings[address] = found
        self._histories = histories
        return findings

    def _balancers(self, has_gossip: bool) -> list[Balancer]:
        """Includes those that left the gossip: a balancer can serve without its agent."""
        members = read("members.json")
        most_failures = FORGET_AFTER / seconds_of(self._settings["interval"])
        live = {name: [member["site"], str(ip_address(member["address"]))] for name, member in members.items() if member}
        taken = {address for _, address in live.values()}
        self._known = {
            name: [site, address]
            for name, (site, address) in self._known.items()
            if name not in members and address not in taken and self._histories.get(address, History()).failures < most_failures
        } | live
        return [
            Balancer(name, site, address, members[name]["state"] if has_gossip and name in members else None)
            for name, (site, address) in self._known.items()
        ]
