"""Measures this server, keeps its agreements, and runs the regular jobs."""

import os
import re
import signal
import time
from contextlib import closing
from dataclasses import asdict, replace
from typing import Any

import ldap

import agreements
import cleaner
import compare
import conflicts
import judge
import node
import reader
import server
from contacts import GONE_AFTER, Contacts
from directory import Directory, LastingConnection, text_of
from judge import Arrivals, State, Vector, View
from kit_disk_watch import DiskWatch
from kit_host import Refused, disk_problem, read, seconds_of
from kit_logins import Logins
from kit_monitor import Measurement, repeat, series, serve
from kit_peers import CERTIFICATE
from kit_probe import Probe

MARK_EVERY = 3
# Seconds in which the others must have noticed that this server is back, to find their conflicts with it.
BEFORE_KEPT = 15
# After a shorter absence, a server opens even if it can only ask some of the others what it has missed.
SHORT_ABSENCE = 3600
IS_OFF = "replication is off, so this server is closed to clients"


def write_mark(local: Directory, server_id: str) -> None:
    """Keeps the contextCSN moving, so that a standstill shows even while no client writes."""
    dn = f"cn={server_id},{node.OWN_BRANCH}"
    try:
        local.ldap.modify_s(dn, [(ldap.MOD_REPLACE, "description", [f"{node.NAME} {time.time():.0f}".encode()])])
    except ldap.NO_SUCH_OBJECT:
        for missing in (node.OWN_BRANCH, dn):
            if local.get(missing, ["1.1"]) is None:
                local.ldap.add_s(missing, [("objectClass", [b"organizationalRole"])])


def marks_of(local: Directory) -> Vector:
    return {text_of(entry, "cn"): text_of(entry, "entryCSN") for _, entry in local.search(["cn", "entryCSN"], base=node.OWN_BRANCH)}


def version_of(local: Directory) -> str | None:
    found = re.search(r"\d+\.\d+", text_of(local.get("cn=Monitor", ["monitoredInfo"]) or {}, "monitoredInfo"))
    return found and found[0]


def figures_of(local: Directory) -> dict[str, float]:
    def number(dn: str, name: str) -> int:
        return int(text_of(local.get(f"{dn},cn=Monitor", [name]) or {}, name) or 0)

    database = "cn=Database 1,cn=Databases"
    return {
        "connections": number("cn=Current,cn=Connections", "monitorCounter"),
        "entries": number(database, "olmMDBEntries"),
        "database_used_ratio": number(database, "olmMDBPagesUsed") / (number(database, "olmMDBPagesMax") or 1),
        **{
            series("operations_total", "operation", kind): number(f"cn={kind},cn=Operations", "monitorOpCompleted")
            for kind in ("bind", "search", "add", "modify", "delete")
        },
    }


class Monitor:
    def __init__(self) -> None:
        self.logins = Logins(node.NAME, node.memory, node.calls, reader.write_entry)
        self._contacts = Contacts()
        self._measuring, self._configuring = LastingConnection(5), LastingConnection(60)
        self._probes = [Probe((node.LISTEN_ADDRESS, node.SETTINGS[key]), has_tls=key == "tlsPort") for key in ("listenPort", "tlsPort")]
        self._view: View | None = None
        self._own: State | None = None
        self._providers: list[str] = []
        self._before: tuple[float, Vector] | None = None
        self._provided: tuple[str, str, int] | None = None
        self._process: str | None = None
        self._was_cut_off = False
        self._cleaned = 0
        # By job.
        self._warnings: dict[str, str | None] = {}
        # Monotonic times.
        self._started_at = self._majority_at = self._compared_at = time.monotonic()
        self._marked_at = self._cleaned_at = float("-inf")

    def state(self, caller: list[str] | None) -> dict[str, Any]:
        if caller:
            self._contacts.note_caller(*caller)
        if not self._own:
            raise Refused("the monitor is starting")
        before = self._before[1] if self._before and time.monotonic() - self._before[0] < BEFORE_KEPT else None
        return asdict(replace(self._own, providers=self._providers, before=before)) | {"time": time.time()}

    def measure(self) -> Measurement:
        self._contacts.refresh()
        progress = node.progress.all()
        is_on = node.SETTINGS["replication"]
        try:
            own = State(node.NAME, node.identity()["id"], node.origin(), progress.get("phase", "down"))
            node.need_database()
        except Refused as refusal:
            # slapd keeps working with deleted files.
            self._view, self._own = None, self._own and State(node.NAME, self._own.id, self._own.origin, "down", problem=str(refusal))
            return Measurement(str(refusal))
        if progress.get("process") != self._process:
            self._process, self._started_at = progress.get("process"), time.monotonic()
            for contact in self._contacts.all.values():
                contact.arrivals = Arrivals()
        try:
            with self._measuring.use() as local:
                own = replace(own, is_empty=local.is_empty(), version=version_of(local))
                return self._measure(local, own) if is_on else self._measure_off(local, own)
        except Refused as refusal:
            self._view, self._own = None, replace(own, phase="down" if is_on else "off", problem=str(refusal))
            return Measurement(str(refusal))

    def _measure_off(self, local: Directory, own: State) -> Measurement:
        self._own = replace(own, phase="off", vector=local.vector())
        return Measurement(None, [IS_OFF], {"replication": 0})

    def _look(self, local: Directory, own: State) -> View:
        answers = [(contact, state) for contact in self._contacts.all.values() if (state := contact.state)]
        vector, lags = local.vector(), {}
        for contact, state in answers:
            if state.runs and state.origin == own.origin:
                lags[contact.name] = contact.arrivals.lag(state.vector.get(state.id), vector, time.monotonic())
        for contact in self._contacts.all.values():
            if contact.name not in lags:
                contact.arrivals = Arrivals()
        known = node.memory.all().get("members", {}) | {state.name: state.phase != "off" and not judge.gives_way(state, own) for _, state in answers}
        members = {name: known[name] for name in read("peers.json")["all"] if name in known}
        node.memory.remember(members=members)
        clocks = {contact.name: contact.clock for contact, _ in answers}
        return View(
            replace(own, vector=vector, marks=marks_of(local), lags=lags, clocks=clocks),
            [state for _, state in answers],
            {name for name, replicates in members.items() if replicates},
            {contact.name for contact, _ in answers if contact.arrivals.is_proved},
            seconds_of(node.SETTINGS["maxLag"]),
            node.COMMAND,
        )

    def _outdated(self, view: View, has_asked_all: bool) -> str | None:
        """Why this server may lack changes that it can't know of."""
        now, remembered = time.monotonic(), node.memory.all()
        is_alone_allowed = remembered.get("mayServeWithout") == sorted(view.absent)
        if not view.absent:
            node.memory.remember(mayServeWithout=None)
        if not view.is_minority or is_alone_allowed:
            self._majority_at = now
        waiting = f"it can't reach {', '.join(sorted(view.absent))} and may be outdated. To use it anyway: {node.COMMAND} serve-alone --yes"
        if view.own.phase == "starting":
            was_current = 0 <= time.time() - remembered.get("healthyAt", 0) < SHORT_ABSENCE and now - self._started_at > GONE_AFTER
            if has_asked_all and judge.may_open(view, was_current, is_alone_allowed):
                return None
        elif now - self._majority_at > view.max_lag:
            self._was_cut_off = True
            return waiting
        elif not self._was_cut_off or judge.is_current(view, True):
            self._was_cut_off = False
            return None
        return waiting if view.absent and not view.partners else "it is catching up with the other servers"

    def _give_way(self, own: State, holders: list[State]) -> None:
        """It closes first, so that no client writes to the directory that is replaced."""
        if own.phase == "open":
            os.kill(node.progress.all()["pid"], signal.SIGTERM)
        elif own.phase == "starting" and any(state.serves for state in holders):
            node.progress.remember(mustCopy=self._process)

    def _measure(self, local: Directory, own: State) -> Measurement:
        has_asked_all = all(contact.was_asked for contact in self._contacts.all.values())
        view = self._look(local, own)
        damage = judge.damage(view, time.time())
        outdated = self._outdated(view, has_asked_all)
        is_starting = own.phase == "starting"
        # A mark would hide that the data is older than this server's last writes, or would record a wrong clock.
        may_mark = own.phase == "open" or (is_starting and has_asked_all and not damage and (view.partners or not outdated))
        if own.id not in view.own.vector:
            # A server that connects without knowing this ID is sent all entries, so let the others connect first.
            self._marked_at = max(self._marked_at, self._started_at)
            if not view.partners or any(node.NAME not in other.providers for other in view.partners):
                self._marked_at = min(time.monotonic(), self._started_at + GONE_AFTER)
            outdated = outdated or "it is joining the other servers"
        if may_mark and time.monotonic() - self._marked_at > MARK_EVERY:
            write_mark(local, own.id)
            self._marked_at = time.monotonic()
        if is_starting and not damage and not outdated:
            node.progress.remember(mayOpen=self._process)
        problem = damage or outdated or (judge.standstill(view) if own.phase == "open" else f"slapd is {own.phase}")
        if own.phase == "open" and any(probe.is_failing for probe in self._probes):
            problem = problem or "slapd accepts no new connections"
        self._own = replace(view.own, problem=problem)
        self._view = replace(view, own=self._own)
        if holders := judge.replacing(view):
            self._give_way(own, holders)
        if not problem and abs(time.time() - node.memory.all().get("healthyAt", 0)) > 300:
            node.memory.remember(healthyAt=time.time())
        figures = figures_of(local) | {"replication": 1, "cleaned_entries_total": self._cleaned}
        if backed_up_at := node.memory.all().get("backupAt"):
            figures["last_backup_timestamp_seconds"] = backed_up_at
        if (is_local := node.memory.all().get("backupIsLocal")) is not None:
            figures["backup_is_local"] = is_local
        figures |= {series("lag_seconds", "from", name): lag for name, lag in view.own.lags.items()}
        figures |= {series("clock_offset_seconds", "peer", name): offset for name, offset in view.own.clocks.items()}
        warnings = [
            *judge.warnings(view),
            *self._warnings.values(),
            disk_problem(node.HOME),
            figures["database_used_ratio"] > 0.9 and "the database is almost full; raise maxGigabytes",
            conflicts.are_recent() and f"changes on separated servers were overwritten; see: {node.COMMAND} conflicts",
            node.memory.all().get("backupProblem"),
        ]
        return Measurement(problem, [text for text in warnings if text], figures)

    def connect_anew(self) -> None:
        for probe in self._probes:
            if self._own and self._own.phase == "open":
                probe.run()

    def configure(self) -> None:
        if not self._own or not (self._own.runs or self._own.vector):
            return
        admin = read("admin.json")
        wanted = node.progress.all()["process"], admin["digest"], os.stat(CERTIFICATE).st_mtime_ns, node.replicator_password.used()
        with self._configuring.use() as local:
            if self._view:
                self._follow(local, self._view)
            if wanted != self._provided:
                agreements.set_password(local, admin["password"])
                agreements.set_replicator_password(local, wanted[3])
                agreements.load_certificate(local)
                self._provided = wanted

    def _follow(self, local: Directory, view: View) -> None:
        """A silent server loses its agreement: slapd catches up with one provider at a time, so it could block the others."""
        if view.own.phase == "starting" and judge.damage(view, time.time()):
            # Replication could hide the damage.
            return
        contacts = {node.replication_url(contact.address): contact for contact in self._contacts.all.values()}
        present = agreements.present(local)
        partners = {state.name: state for state in view.partners if state.id != view.own.id and view.own.phase != "stopping"}
        wanted = {url for url, contact in contacts.items() if not contact.is_gone and (url in present or contact.name in partners)}
        if wanted - present and (not self._before or time.monotonic() - self._before[0] > BEFORE_KEPT):
            self._before = time.monotonic(), local.vector()
        for contact in (contacts[url] for url in wanted - present):
            state = partners[contact.name]
            try:
                conflicts.save(local, contact.name, contact.address, state.before or state.vector)
            except (Refused, OSError) as error:
                print(f"Can't look for conflicts with {contact.name}: {error}")
        self._providers = sorted(contacts[url].name for url in wanted)
        if wanted != present:
            agreements.replace(local, wanted)
            print(f"Replicating from: {', '.join(self._providers) or 'no server'}")

    def provided(self, digest: str) -> str | None:
        return None if self._provided and self._provided[1] == self.logins.digest == digest else "the passwords aren't set yet"

    def clean(self) -> None:
        settings, view = read("jobs.json")["cleaner"], self._view
        if not settings or not view or not judge.leads(view):
            self._warnings["cleaner"] = None
        elif time.monotonic() - self._cleaned_at > seconds_of(settings.get("every", "1m")):
            self._cleaned_at = time.monotonic()
            try:
                now = judge.expiry_time(view, time.time())
                if now is None:
                    raise Refused("no other node can confirm the time")
                self._cleaned += cleaner.clean(settings["attribute"], settings.get("filter", ""), now)
                self._warnings["cleaner"] = None
            except Refused as refusal:
                self._warnings["cleaner"] = f"expired entries aren't deleted: {refusal}"

    def compare(self) -> None:
        """While entries differ, it looks more often, so that the warning ends soon after a repair."""
        every = min(seconds_of(read("jobs.json")["compareEvery"]), 300 if self._warnings.get("compare") else float("inf"))
        if not self._view or not self._view.partners or not judge.leads(self._view):
            self._warnings["compare"] = None
        elif time.monotonic() - self._compared_at > every:
            self._compared_at = time.monotonic()
            with closing(compare.differences(node.partners())) as different:
                self._warnings["compare"] = next(different, None) and f"entries differ between the servers; see: {node.COMMAND} compare"


def run() -> None:
    monitor = Monitor()
    watch = DiskWatch(monitor.measure, node.HOME)
    answers = {"state": monitor.state, "password": lambda _: node.identity()["password"], "delete": compare.delete, "leaving": server.note_leaving}
    answers |= {"peer-password": node.replicator_password.answer, "replicator-password": lambda _: node.replicator_password.used()}
    repeat(node.replicator_password.follow, 1)
    repeat(lambda: reader.follow(monitor.logins), 1)
    node.calls.serve(node.LISTEN_ADDRESS, answers | {"logins": monitor.logins.accept})
    for job in (monitor.connect_anew, monitor.configure, monitor.clean, monitor.compare):
        repeat(job, 1)
    checks = {"provided": monitor.provided, "ready": lambda _: watch.latest().problem if node.SETTINGS["replication"] else IS_OFF}
    serve(node.LISTEN_ADDRESS, node.SETTINGS["healthPort"], "openldap", watch, checks)
