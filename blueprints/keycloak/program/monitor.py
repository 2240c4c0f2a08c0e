"""Watches this node's Keycloak and its peers, and applies wanted.json."""

import json
import math
import threading
import time
import traceback
from contextlib import suppress
from typing import Any, Callable
from urllib.parse import quote

import directory_locks
import extensions
import host
import judge
import migration
import peers
import provide
import realms
import server
from admin import Admin, Port
from judge import Refused
from kit_probe import Probe
from schemas import minor_of


class Monitor:
    def __init__(self) -> None:
        # The settings that Keycloak started with: a change restarts both.
        self.settings = host.read("settings.json")
        self.metadata = server.record(self.settings).get("metadata")
        self.management, self.lock = Port(self.settings, "http-management-port", 4), threading.Lock()
        self.probe = Probe((self.settings["address"], self.settings["options"]["https-port"]), has_tls=True)
        self.not_ready: str | None = "Keycloak is starting"
        self.is_running = False
        self.others: dict[str, dict[str, Any]] = {}
        self.clock: tuple[bool, str] | None = None
        self.cluster_size: float | None = None
        self.sessions: int | None = None
        self.differences: list[str] = []
        self.extensions, self.extension_warnings = extensions.state(self.settings), []
        # The digest of wanted.json that was tried last, how that ended, and when to try again.
        self.tried: dict[str, Any] = {"digest": None, "problem": None, "failures": 0}
        self.due = 0.0
        # By realm: up to when its disabled users have reached the directory.
        self.locked_until: dict[str, int] = {}

    def start(self) -> None:
        for work, seconds in ((self.provide, 0.5), (self.connect_anew, 2), (self.watch_peers, 5), (self.watch_realms, 30), (self.watch_extensions, 30)):
            threading.Thread(target=self.repeat, args=(work, seconds), daemon=True).start()

    def repeat(self, work: Callable[[], None], seconds: float) -> None:
        while True:
            try:
                work()
            except Exception:
                traceback.print_exc()
                time.sleep(5)
            time.sleep(seconds)

    def readiness(self) -> str | None:
        """Why Keycloak's management port says that it isn't ready. None if it is."""
        # If callers queued for a frozen Keycloak, the agent would give up before it gets the reason.
        if not self.lock.acquire(timeout=0.2):
            return self.not_ready
        try:
            status, text = self.management.send("GET", "/health/ready")
            self.not_ready = None if status == 200 else judge.why_not_ready(json.loads(text))
            self.is_running = True
        except (Refused, ValueError) as error:
            self.not_ready = f"{error}. See: shoal logs --service {host.SERVICE} --source keycloak"
            self.is_running = False
        finally:
            self.lock.release()
        return self.not_ready

    def connect_anew(self) -> None:
        """The management port is another listener, and its connection is kept."""
        if self.is_running:
            self.probe.run()

    def health(self) -> str | None:
        hanging = "Keycloak accepts no new connections" if self.probe.is_failing else None
        return self.readiness() or hanging or (self.clock[1] if self.clock and self.clock[0] else None)

    def warnings(self) -> list[str]:
        found = ([self.clock[1]] if self.clock else []) + self.extension_warnings
        if self.cluster_size is not None and self.cluster_size <= sum(state["isReady"] for state in self.others.values()):
            port = self.settings["options"]["cache-embedded-network-bind-port"]
            found.append(f"some nodes aren't in this node's cache cluster. Open the TCP ports {port} and {port + 50000} between them")
        return found + ([self.tried["problem"]] if self.tried["problem"] else self.differences)

    def state(self) -> dict[str, Any]:
        own = {"isRunning": self.is_running, "isReady": self.not_ready is None, "digest": self.settings["digest"], "extensions": self.extensions}
        return own | {"time": time.time(), "version": self.settings["version"], "metadata": self.metadata, "tried": self.tried, "canStop": True}

    def figures(self) -> dict[str, float]:
        try:
            found = judge.figures(Port(self.settings, "http-management-port", 4).send("GET", "/metrics")[1])
        except Refused:
            found = {}
        self.cluster_size = found.get("cluster_size")
        return found | {"up": int(self.not_ready is None)} | ({} if self.sessions is None else {"sessions": self.sessions})

    def provide(self) -> None:
        changed = [(host.CONFIG / name).stat().st_mtime_ns for name in ("wanted.json", "directories.json")]
        if (changed == self.tried.get("changed") and time.time() < self.due) or self.not_ready:
            return
        wanted = host.read("wanted.json")
        failures = self.tried["failures"] + 1 if wanted["digest"] == self.tried["digest"] else 1
        try:
            # Each minute in any case: the database may have been restored.
            self.due = min(provide.provide(self.settings, wanted) or math.inf, time.time() + 60)
            problem, failures = None, 0
        except Refused as refusal:
            self.due, problem = time.time() + min(2 ** min(failures, 7) / 2, 60), str(refusal)
            print(problem)
        self.tried = {"digest": wanted["digest"], "changed": changed, "problem": problem, "failures": failures}

    def watch_peers(self) -> None:
        self.readiness()
        self.others = peers.ask(self.settings)
        self.clock = judge.clock({name: state["behind"] for name, state in self.others.items()})
        # This node may have been cut off while the others were upgraded.
        if self.is_running and len({minor_of(state["version"]) for state in [self.settings, *self.others.values()]}) > 1:
            self.check_database()

    def check_database(self) -> None:
        with suppress(Refused):
            migration.stop_unless_allowed(self.settings)

    def watch_extensions(self) -> None:
        self.extension_warnings = extensions.warnings(self.extensions, self.others)

    def watch_realms(self) -> None:
        """All nodes share the realms, so only the first one reports them."""
        if self.not_ready or any(state["isReady"] and name < self.settings["node"] for name, state in self.others.items()):
            self.sessions, self.differences = None, []
            return
        wanted = host.read("wanted.json")
        api = Admin(self.settings, wanted["secret"], timeout=30)
        try:
            self.differences = provide.problems(self.settings, wanted, api)
            self.differences += self.follow_locks(wanted, api)
            names = realms.names(api)
            self.sessions = sum(int(one["active"]) for name in names for one in api.call("GET", f"/{quote(name, safe='')}/client-session-stats"))
        except Refused as refusal:
            self.sessions, self.differences = None, [f"the realms can't be compared: {refusal}"]

    def follow_locks(self, wanted: dict[str, Any], api: Admin) -> list[str]:
        """Returns the problems."""
        found = []
        for name, realm in wanted["realms"].items():
            source = realm.get("directory", {})
            if "writerPassword" in source and (urls := provide.servers(name, source)):
                try:
                    self.locked_until[name] = directory_locks.follow(api, name, source, urls, self.locked_until.get(name, 0))
                except Refused as refusal:
                    found.append(f"realm {name}: its directory may still accept people who were disabled in Keycloak: {refusal}")
        return found
