"""Finds floods in the access logs, lets CrowdSec find scans, and asks the agent for bans."""

import json
import os
import threading
import time
from collections import Counter
from ipaddress import ip_network
from itertools import islice
from typing import Any

import crowdsec
from enforcer import Enforcer
from judge import Floods, Request, Sample, line_for_crowdsec, request_of
from kit_host import seconds_of, write
from local import SAVED_DRY_RUN, SETTINGS, ask_agent, saved
from tail import Tail

BAN_SECONDS = seconds_of(SETTINGS["banDuration"])
MAX_LINE_AGE = 30
MAX_WAITING = 10_000
# Bans in one request to the agent, and clients in the list of a dry run.
BATCH = 1000
MAX_FEED_BYTES = 1 << 20


class Detector:
    def __init__(self, enforcer: Enforcer) -> None:
        self.tails = [Tail(path) for path in dict.fromkeys(SETTINGS["accessLogs"])]
        self.counts = Counter(dict.fromkeys(("requests", "sampled_requests", "unreadable_lines", "detections", "refused_bans"), 0))
        self.crowdsec_problem: str | None = "CrowdSec is starting" if SETTINGS["crowdsec"] else None
        self.is_log_unreadable = False
        self._enforcer = enforcer
        self._floods = Floods(SETTINGS["floodRate"], SETTINGS["floodBurst"])
        self._sample = Sample()
        self._unreadable_in_a_row = 0
        self._seen: set[tuple[int, str]] = set()
        self._lock = threading.Lock()
        self._waiting: dict[str, dict[str, Any]] = {}

    def read_logs(self) -> None:
        while lines := [(log, line) for log, tail in enumerate(self.tails) for line in tail.lines()]:
            if sampled := "".join(self._judge(log, line) for log, line in lines):
                self._feed(sampled)
            self.is_log_unreadable = self._unreadable_in_a_row >= 100

    def _judge(self, log: int, line: bytes) -> str:
        """Returns the line for CrowdSec, if it gets one."""
        request = request_of(line)
        if request is None:
            if b'"protocol":"TCP"' not in line:
                self.counts["unreadable_lines"] += 1
                self._unreadable_in_a_row += 1
            return ""
        self.counts["requests"] += 1
        self._unreadable_in_a_row = 0
        network = self._enforcer.list.protected.network_to_ban(request.client)
        now = time.time()
        if network is None or now - request.at > MAX_LINE_AGE:
            return ""
        # For each log, because one request can pass two services of this node.
        if SETTINGS["floodRate"] and self._floods.overflows(f"{log} {network}", request.at):
            self._found(network, f"flood: more than {SETTINGS['floodRate']} requests a second", min(now, request.at), "blocklist")
        if not SETTINGS["crowdsec"] or not self._sample.takes(network, request.status, int(now)):
            return ""
        self.counts["sampled_requests"] += 1
        return line_for_crowdsec(request, network)

    def _feed(self, text: str) -> None:
        """Emptying the file also drops CrowdSec's backlog, if it has one."""
        with open(SETTINGS["feed"], "a") as feed:
            if feed.tell() > MAX_FEED_BYTES:
                os.ftruncate(feed.fileno(), 0)
            feed.write(text)

    def read_decisions(self) -> None:
        try:
            found = crowdsec.decisions()
        except Exception as error:
            self.crowdsec_problem = f"scans aren't detected, because {error}"
            raise
        probes = [at for (_, client), (_, at) in found.items() if client == crowdsec.PROBE_CLIENT]
        self.crowdsec_problem = None if probes else "scans aren't detected, because CrowdSec doesn't read its input"
        if time.time() - max(probes, default=0) > crowdsec.DECISION_SECONDS / 2:
            self._feed(line_for_crowdsec(Request(0, crowdsec.PROBE_CLIENT, "200", {"path": "/"}), crowdsec.PROBE_CLIENT))
        for (number, client), (scenario, at) in found.items():
            if (number, client) not in self._seen and (network := self._enforcer.list.protected.network_to_ban(client)):
                self._found(network, scenario, at, "crowdsec")
        self._seen = set(found)

    def _found(self, network: str, reason: str, at: float, by: str) -> None:
        # A banned client can still be in the log: behind a proxy, or on another port.
        if self._enforcer.list.ends.get(ip_network(network), 0) > time.monotonic():
            return
        with self._lock:
            if network not in self._waiting and len(self._waiting) < MAX_WAITING:
                self.counts["detections"] += 1
                self._waiting[network] = {"network": network, "reason": reason, "decidedAt": int(at * 1000), "by": by}

    def hand_over(self) -> None:
        """If it fails, the same clients are tried again."""
        with self._lock:
            batch = list(islice(self._waiting.values(), BATCH))
        current = [each for each in batch if each["decidedAt"] / 1000 + BAN_SECONDS > time.time()]
        if current:
            self._note(current) if SETTINGS["dryRun"] else self._ban(current)
        with self._lock:
            for each in batch:
                del self._waiting[each["network"]]

    def _note(self, found: list[dict[str, Any]]) -> None:
        latest = {each["network"]: each for each in [*(saved(SAVED_DRY_RUN) or []), *found]}
        write(SAVED_DRY_RUN, json.dumps(sorted(latest.values(), key=lambda each: -each["decidedAt"])[:BATCH]))

    def _ban(self, found: list[dict[str, Any]]) -> None:
        for by in {each["by"] for each in found}:
            bans = [
                {"network": each["network"], "reason": each["reason"], "decidedAt": each["decidedAt"], "durationMs": BAN_SECONDS * 1000}
                for each in found
                if each["by"] == by
            ]
            answer = ask_agent("/bans", {"bans": bans, "by": by, "isAutomatic": True})
            self.counts["refused_bans"] += len(answer["refused"])
            for ban in answer["added"]:
                print(f"banned {ban['network']}: {ban['reason']}")
            for refusal in answer["refused"]:
                print(f"didn't ban {refusal['network']}: {refusal['message']}")
