"""The service, the check of a rollout, and the operator's command."""

import json
import math
import time
from argparse import Namespace
from ipaddress import ip_address
from pathlib import Path
from typing import Any

import judge
from hooks import CommandHook, Webhook
from kit_command import Command, Rows
from kit_host import CONFIG, Memory, Refused, read, seconds_of, wait_for, write
from kit_monitor import Measurement, Watch, repeat, serve
from provider import Provider, Unavailable
from publisher import Publisher, doubts_name
from rfc2136 import Rfc2136, endpoint
from sites import Sites

UNIT = f"dns-failover-{CONFIG.name}"
STATUS = Path("/run", UNIT, "status.json")
# The agent asks for the health every 2 s. After this many seconds without that, its list of members is outdated.
AGENT_SILENCE = 15
# Seconds after which the last round's result is outdated.
STALE_AFTER = 180
# Of all local proxies.
PROXY_PORT = 9893


def read_settings() -> dict[str, Any]:
    return {**read("settings.json"), **read("node.json")}


def provider_of(settings: dict[str, Any]) -> Provider:
    if settings["command"]:
        return CommandHook(settings["command"], settings["secret"])
    if settings["url"]:
        return Webhook(settings["url"], settings["user"], settings["secret"])
    return Rfc2136(*(settings[key] for key in ("servers", "zone", "keyName", "keyAlgorithm", "secret")))


class AskedWatch(Watch):
    asked_at = -math.inf

    def latest(self) -> Measurement:
        self.asked_at = time.monotonic()
        return super().latest()


class Service:
    def __init__(self, settings: dict[str, Any]) -> None:
        self._interval = seconds_of(settings["interval"])
        self._port = settings["healthPort"]
        self._standby = settings["standby"]
        self._sites = Sites(settings, Memory(Path("/var/lib", UNIT, "memory.json")))
        ttl = seconds_of(settings["ttl"])
        self._publisher = Publisher(provider_of(settings), settings["names"], ttl, self._interval, time.monotonic, print)
        self._started_at = self._worked_at = time.monotonic()
        self._rows: Rows = []
        self._is_settled = False
        self._watch = AskedWatch(self._measurement)

    def run(self) -> None:
        # In separate threads: a slow provider must not delay the probes.
        repeat(self._measure, self._interval)
        repeat(self._publish, self._interval)
        serve("127.0.0.1", self._port, "dns_failover", self._watch, {})

    def _measure(self) -> None:
        has_gossip = time.monotonic() - self._watch.asked_at < AGENT_SILENCE
        try:
            self._sites.measure(has_gossip, self._publisher.cut_off)
        finally:
            self._is_settled |= has_gossip or time.monotonic() - self._started_at > AGENT_SILENCE

    def _publish(self) -> None:
        is_settled, findings = self._is_settled, self._sites.findings
        if findings is None:
            return
        self._publisher.work(findings, is_settled and all(found.state != judge.PROBING for found in findings.values()))
        before = {row["address"]: row for row in self._rows}
        rows = self._publisher.rows(findings)
        for row in rows:
            last, where = before.get(row["address"], {}), f"{row['address']} of site {row['site']}"
            if row["site"] and (row["state"], row["problem"]) != (last.get("state"), last.get("problem")):
                print(row["problem"] or f"{where} is {row['state']}")
            if row["cachedSeconds"] == 0 and last.get("cachedSeconds"):
                print(f"{where} isn't published, and its time to live has passed")
        self._rows, self._worked_at = rows, time.monotonic()
        problems = [{"problem": problem} for problem in self._problems(rows)]
        write(STATUS, json.dumps({"at": self._worked_at, "rows": rows + problems}), 0o644)

    def _problems(self, rows: Rows) -> list[str]:
        """Those that don't belong to one address."""
        known = {row["site"] for row in rows}
        problems = [f"The standby site {site} has no known address." for site in self._standby if site not in known]
        return self._publisher.errors + (problems if rows else ["No balancer is known yet."])

    def _measurement(self) -> Measurement:
        if time.monotonic() - self._worked_at > STALE_AFTER:
            return Measurement("the records aren't being checked; see the service's log")
        rows = self._rows
        warnings = self._problems(rows) if self._worked_at > self._started_at else []
        warnings += [str(row["problem"]) for row in rows if row["problem"]]
        if time.monotonic() - self._started_at > AGENT_SILENCE:
            silent = {row["site"] for row in rows if row["state"] == judge.UNCONFIRMED and row["published"] is False}
            warnings += [f"Site {site} answers, but isn't published: gossip has no balancer there." for site in sorted(silent)]
        figures = {
            "provider_up": not self._publisher.errors,
            "changes_total": self._publisher.changes,
            "addresses": len(rows),
            "serving_addresses": sum(row["state"] in judge.SERVING for row in rows),
        }
        if not self._publisher.errors:
            figures["published_addresses"] = sum(bool(row["published"]) for row in rows)
        return Measurement(None, warnings, figures)


def verify() -> None:
    """Fails a rollout for mistakes, but not for an outage of the provider."""
    settings = read_settings()
    if settings["database"].endswith(f":{PROXY_PORT}") and not settings["proxyStatus"]:
        raise Refused("The parameter database names a service without a primary. Use one such as PostgreSQL or Redis.")
    listed = [address for addresses in settings["addresses"].values() for address in addresses]
    try:
        addresses = [str(ip_address(address)) for address in listed]
        for server in settings["servers"]:
            ip_address(endpoint(server)[0])
    except ValueError as error:
        raise Refused(f"{error}. Correct the parameter addresses or servers.") from None
    if not settings["addresses"] or not all(settings["addresses"].values()):
        addresses += [member["address"] for member in read("members.json").values() if member]
    records = [(f"{name}.", kind) for name in settings["names"] for kind in sorted(set(map(judge.kind_of, addresses)))]
    try:
        provider_of(settings).verify([*records, (doubts_name(settings["names"]), "TXT")])
    except Unavailable as outage:
        print(f"warning: The credentials couldn't be checked. {outage}")


def status(_: Namespace | None = None) -> Rows:
    latest = json.loads(STATUS.read_text()) if STATUS.exists() else None
    if latest is None or time.monotonic() - latest["at"] > STALE_AFTER:
        raise Refused(f"{UNIT}.service has no current result. See: journalctl -u {UNIT}")
    return latest["rows"]


def wait(given: Namespace) -> None:
    def has_expired() -> bool:
        for row in status():
            if row.get("site") == given.site and row["cachedSeconds"] != 0:
                state = {True: "is still published", False: "may still be cached", None: "can't be looked up"}[row["published"]]
                raise Refused(row["problem"] or f"{row['address']} {state}")
        return True

    sites = sorted({str(row["site"]) for row in status() if row.get("site")})
    if given.site not in sites:
        raise Refused(f"Unknown site {given.site}. Available: {', '.join(sites)}")
    wait_for(has_expired, given.timeout, f"site {given.site} to leave DNS")
    print(f"Site {given.site} isn't published, and its time to live has passed.")


if __name__ == "__main__":
    command = Command(UNIT, "Inspect the DNS failover on this node")
    command.add_table("status", "Show each site's addresses, and whether they are published", status, "No addresses")
    waiting = command.add("wait", "Wait until a site isn't published and its time to live has passed", wait)
    waiting.add_argument("site")
    waiting.add_argument("--timeout", type=int, default=900, metavar="SECONDS", help="default: 900")
    command.main({"run": lambda: Service(read_settings()).run(), "verify": verify})
