"""Keeps Syncthing's peers up to date, measures replication, and answers the other nodes."""

import os
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import astuple
from typing import Any

import backups
import emptied
import sets
import shared
import syncthing
from judge import Link, Progress, Unchanged, fill_problem, folder_problem, replication_problem
from kit_command import Rows
from kit_host import Refused, disk_problem, seconds_of
from kit_monitor import Measurement, Watch, repeat, series, serve
from kit_peers import Peer
from kit_restore import HANGING, is_held
from kit_storage import backup_figures, watched
from settings import CALLS, COMMAND, ENGINE, FIXED, LISTEN_ADDRESS, MEMORY, NODE, Folder, current, folder_named, folders, joined, others
from syncthing import MARKS, Device

# Syncthing would wait five minutes for a dead node. Until then, a folder that asked it for data would stand still.
RECONNECT_AFTER = 10
# A second with this much traffic counts as a mark, because marks wait behind the data of a large transfer.
BUSY_BYTES = 64 << 10
GUEST_SECONDS = 30
BACKUP_RETRY_SECONDS = 300
BACKUP_WAIT_SECONDS = 900


def mark_of(node: str) -> str | None:
    with suppress(FileNotFoundError):
        return (ENGINE / MARKS / node).read_text()
    return None


class Monitor:
    """Each job has a thread, so that a slow one doesn't delay the marks. Threads replace the fields that others read."""

    def __init__(self) -> None:
        self._unchanged = Unchanged()
        self._id: str | None = None
        self._version: str | None = None
        # By folder, the entries of its index, which keeps those of deleted files.
        self._items: dict[str, int] = {}
        self._answered_at = time.monotonic()
        self._works = False
        self._marked_at = float("-inf")
        self._first_marks = {peer.name: mark_of(peer.name) for peer in others()}
        self._hellos: dict[str, dict[str, Any] | None] | None = None
        self._guests: dict[str, tuple[Device, float]] = {}
        self._devices: list[Device] = []
        self._bytes: dict[str, int] = {}
        self._busy_at: dict[str, float] = {}
        self._configured: str | None = None
        self._links: list[Link] | None = None
        self._rows: Rows = []
        self._sequences: dict[str, int] = {}
        self._conflicts: dict[str, tuple[int | None, int]] = {}
        self._inspectors: dict[str, sets.Inspector] = {}
        self._drift: dict[str, int] = {}
        self._backup_hangs = False
        self._backup_figures: dict[str, float] = {}
        self._ignoring: set[str] = set()

    def hello(self, _: object = None) -> dict[str, Any]:
        return {
            "node": NODE,
            "id": self._id,
            "time": time.time(),
            "works": self._works and time.monotonic() - self._marked_at < 5,
            "peers": [device.id for device in self._devices],
            "version": self._version,
            "joined": list(joined()),
            "unused": [name for name, count in self._items.items() if not count],
            "items": self._items,
            "lost": [row["folder"] for row in self._rows if row["state"] == "stopped"],
            "receives": [row["folder"] for row in self._rows if row["kind"] == "shared" and not row["problem"]],
        }

    def leaving(self, device: dict[str, str]) -> dict[str, Any]:
        self._guests = self._guests | {device["name"]: (Device(**device), time.monotonic() + GUEST_SECONDS)}
        return self.hello()

    def greet(self) -> None:
        def ask(peer: Peer) -> dict[str, Any] | None:
            with suppress(OSError, Refused):
                begun = time.monotonic()
                if peer.address and (hello := CALLS.ask(peer.address, "hello", timeout=3))["node"] == peer.name:
                    return hello | {"offset": hello["time"] - time.time() + (time.monotonic() - begun) / 2}
            return None

        peers = others()
        with ThreadPoolExecutor(max(1, len(peers))) as pool:
            self._hellos = hellos = dict(zip((peer.name for peer in peers), pool.map(ask, peers)))
        ids = MEMORY.all().get("devices", {}) | {name: hello["id"] for name, hello in hellos.items() if hello and hello["id"]}
        MEMORY.remember(devices={name: one for name, one in ids.items() if name in hellos})

    def mark(self) -> None:
        partial = ENGINE / MARKS / ".syncthing.mark.tmp"
        partial.parent.mkdir(exist_ok=True)
        partial.write_text(os.urandom(8).hex())
        partial.replace(ENGINE / MARKS / NODE)
        self._marked_at = time.monotonic()

    def configure(self) -> None:
        digest, now = current()["digest"], time.monotonic()
        try:
            self._id = syncthing.ask("system/status")["myID"]
            self._version = ".".join(syncthing.ask("system/version")["version"].lstrip("v").split(".")[:2])
            connections = syncthing.ask("system/connections")["connections"]
        except OSError as error:
            raise Refused(f"Syncthing doesn't answer: {error}") from error
        MEMORY.remember(hasIndex=True)
        ids = MEMORY.all().get("devices", {})
        devices = [Device(peer.name, ids[peer.name], peer.address) for peer in others() if peer.name in ids and peer.address]
        devices += [guest for guest, until in self._guests.values() if until > now and guest not in devices]
        for device in devices:
            connection = connections.get(device.id, {})
            total = connection.get("inBytesTotal", 0) + connection.get("outBytesTotal", 0)
            if total - self._bytes.get(device.name, total) > BUSY_BYTES:
                self._busy_at[device.name] = now
            self._bytes[device.name] = total
            traffic = (connection.get("connected"), connection.get("inBytesTotal"), self._busy_at.get(device.name))
            if self._unchanged.seconds(("bytes", device.id), traffic, now) > RECONNECT_AFTER and connection.get("connected"):
                # This closes the connection, and the next call resumes the device.
                syncthing.ask("system/pause", "POST", timeout=30, device=device.id)
        syncthing.configure(self._id, devices)
        self._devices, self._configured = devices, digest

    def _excuse(self, peer: str) -> str | None:
        hello = (self._hellos or {}).get(peer)
        if not hello:
            return "doesn't answer"
        if not hello["works"]:
            return "doesn't replicate"
        return None if self._id in hello["peers"] else "doesn't have this node as a peer"

    def _link(self, peer: str, hello: dict[str, Any] | None) -> Link:
        excuse, mark = self._excuse(peer), (mark_of(peer), self._busy_at.get(peer))
        silence = self._unchanged.seconds(("mark", peer), (mark, bool(excuse)), time.monotonic())
        return Link(peer, excuse, silence, mark != (self._first_marks.get(peer), None), hello and hello["offset"], hello and hello.get("version"))

    def _shared(self, folder: Folder, has_all_sources: bool, max_lag: float) -> dict[str, object]:
        row: dict[str, object] = {"folder": folder.name, "kind": "shared", "path": str(folder.path)}
        if absence := shared.absence(folder):
            return row | {"state": "stopped", "problem": absence}
        if ignoring := shared.ignoring(folder):
            self._ignoring.add(folder.name)
            return row | {"state": "incomplete", "problem": ignoring}
        try:
            status = syncthing.ask("db/status", folder=folder.name)
            failed = syncthing.ask("folder/errors", folder=folder.name, perpage=100)["errors"] if status["errors"] else []
        except Refused:
            # Syncthing restarts a folder when its peers change.
            status = {"state": ""}
        now = time.monotonic()
        starting_for = self._unchanged.seconds(("starting", folder.name), not status["state"], now)
        if not status["state"]:
            return row | {"state": "starting", "problem": "Syncthing doesn't start it" if starting_for > max_lag else None}
        if status["state"] == "error" or folder.name in self._ignoring:
            self._ignoring.discard(folder.name)
            # It would only look again at its next scan.
            with suppress(Refused, TimeoutError):
                syncthing.ask("db/scan", "POST", timeout=1, folder=folder.name)
        self._sequences = self._sequences | {folder.name: status["sequence"]}
        self._items = self._items | {folder.name: status["globalTotalItems"]}
        position = (status["needBytes"], status["needTotalItems"], status["sequence"], has_all_sources)
        still_for = self._unchanged.seconds(("folder", folder.name), position, now)
        reasons = [one["error"] for one in failed or []]
        progress = Progress(status["state"], status.get("error", ""), status["needTotalItems"], reasons, still_for)
        return row | {
            "state": "up to date" if progress.state == "idle" and not progress.needed else progress.state.replace("idle", "waiting"),
            "files": status["localFiles"],
            "bytes": status["localBytes"],
            "missingItems": progress.needed,
            "missingBytes": status["needBytes"],
            "conflicts": self._conflicts.get(folder.name, (None, 0))[1],
            "failed": status["errors"],
            "watched": not status.get("watchError"),
            "problem": folder_problem(progress, has_all_sources, max_lag),
        }

    def _versioned(self, folder: Folder) -> dict[str, object]:
        is_current, drift = sets.is_current(folder), self._drift.get(folder.name, 0)
        state = "up to date" if is_current and not drift else "drift"
        row = {"folder": folder.name, "kind": "versioned", "path": str(folder.path), "state": state}
        problem = f"differs from the spec. Run: {COMMAND} repair {folder.name}" if state == "drift" else None
        return row | {"version": sets.version_of(folder), "problem": problem}

    def measure(self) -> Measurement:
        max_lag = seconds_of(current()["maxLag"])
        hellos = self._hellos
        links = [self._link(peer, hello) for peer, hello in (hellos or {}).items()]
        has_all_sources = not any(link.problem(max_lag) for link in links)
        try:
            error = syncthing.ask("db/status", folder=MARKS).get("error")
            rows = [self._shared(folder, has_all_sources, max_lag) for folder in folders(shared=True)]
            self._works, self._answered_at = not error, time.monotonic()
        except (OSError, Refused) as failure:
            self._works = False
            if not isinstance(failure, TimeoutError):
                return Measurement("Syncthing isn't running, or is starting")
            if time.monotonic() - self._answered_at > max_lag:
                return Measurement("replication has stopped: Syncthing doesn't answer")
            error, rows = None, [row for row in self._rows if row["kind"] == "shared"]
        self._rows = rows + [self._versioned(folder) for folder in folders(shared=False)]
        self._links = None if hellos is None else links
        problems = [error, *(f"folder {row['folder']}: {row['problem']}" for row in rows if row["problem"])]
        problem = next(filter(None, [*problems, replication_problem(links, max_lag)]), None)
        return Measurement(problem, self._warnings(links, max_lag), self._figures(links))

    def _warnings(self, links: list[Link], max_lag: float) -> list[str]:
        found = [text for link in links for text in (link.problem(max_lag), link.clock_problem(), link.version_problem(self._version))]
        for row in self._rows:
            name = f"folder {row['folder']}"
            if row["kind"] == "versioned":
                found.append(row["problem"] and f"{name} {row['problem']}")
                continue
            found += [
                row.get("conflicts") and f"{name} has conflicts. See: {COMMAND} conflicts",
                row.get("failed") and f"{name} has files that can't be replicated. See: {COMMAND} problems",
                row.get("watched") is False and f"{name} isn't watched, so changes take minutes. Raise fs.inotify.max_user_watches",
                row["state"] != "stopped" and disk_problem(row["path"]),
            ]
        if folders(shared=True) and (error := MEMORY.all().get("backupError")):
            found.append(f"the last backup failed: {error}")
        found.append(self._backup_hangs and HANGING)
        return [text for text in found if text]

    def _figures(self, links: list[Link]) -> dict[str, float]:
        names = {"files": "files", "bytes": "bytes", "missingItems": "missing_items", "missingBytes": "missing_bytes"}
        names |= {"conflicts": "conflicts", "failed": "failed_items"}
        figures = {series(name, "folder", row["folder"]): row[key] for row in self._rows for key, name in names.items() if key in row}
        figures |= {series("drifted_items", "folder", name): count for name, count in self._drift.items()}
        figures |= self._backup_figures
        for link in links:
            figures[series("peer_up", "peer", link.peer)] = not link.excuse
            figures[series("lag_seconds", "peer", link.peer)] = link.silence
            figures[series("clock_offset_seconds", "peer", link.peer)] = link.clock_offset or 0
        return figures

    def inspect(self) -> None:
        """Looks for conflicts and drift, in at most a twentieth of the time."""
        begun, conflicts, drift = time.monotonic(), {}, {}
        for folder in folders(shared=True):
            known, sequence = self._conflicts.get(folder.name), self._sequences.get(folder.name)
            conflicts[folder.name] = known if known and known[0] == sequence else (sequence, len(shared.conflicts(folder)))
        self._conflicts = conflicts
        for folder in filter(sets.is_current, folders(shared=False)):
            drift[folder.name] = len(self._inspectors.setdefault(folder.name, sets.Inspector()).drift(sets.active(folder)))
        self._drift = drift
        time.sleep(min(300, 20 * (time.monotonic() - begun)))

    def rescan(self) -> None:
        """Syncthing only forgets a failed file when it scans that place again."""
        begun = time.monotonic()
        for row in self._rows:
            if row.get("failed"):
                syncthing.ask("db/scan", "POST", timeout=600, folder=row["folder"])
        time.sleep(min(600, 20 * (time.monotonic() - begun)))

    def back_up(self) -> None:
        try:
            with watched(lambda: setattr(self, "_backup_hangs", True)):
                self._back_up_if_due()
        except Refused as refusal:
            self._backup_hangs = False
            print(f"the backup failed: {refusal}")
            time.sleep(BACKUP_RETRY_SECONDS)
        self._backup_hangs = False

    def _back_up_if_due(self) -> None:
        """Waits a while for folders that are being filled: such a backup would push out a complete one."""
        rows = [row for row in self._rows if row["kind"] == "shared"]
        self._backup_figures = backup_figures(backups.store().folder, backups.store().all()) if rows else {}
        is_due = bool(rows) and not is_held(current()["restore"]) and backups.store().is_due(seconds_of(current()["backupEvery"]), any(row.get("files") for row in rows))
        is_connected = self._links == [] or any(link.has_delivered for link in self._links or [])
        is_complete = is_connected and all(row["state"] == "up to date" for row in rows)
        due_for = self._unchanged.seconds("backup", is_due, time.monotonic())
        if is_due and (is_complete or due_for > BACKUP_WAIT_SECONDS):
            print(f"wrote the backup {backups.make(is_scheduled=True)}")

    def provided(self, digest: str) -> str | None:
        """After a change, replication has to prove that it works."""
        if digest != self._configured or self._links is None:
            return "the new settings aren't in use yet"
        states = {row["folder"]: row["state"] for row in self._rows}
        if waiting := [folder.name for folder in folders(shared=True) if states.get(folder.name, "starting") == "starting"]:
            return f"the folder {waiting[0]} is starting"
        working = [link for link in self._links if not link.excuse]
        if working and not any(link.has_delivered for link in working):
            return f"no change has arrived from {working[0].peer} yet. Is the port {FIXED['listenPort']} open?"
        return None

    def filling(self, question: dict[str, str]) -> str | None:
        """Why this node may lack files that the others have in a folder."""
        name, hellos = question["folder"], self._hellos
        row = next((row for row in self._rows if row["folder"] == name), {})
        if hellos is None or "missingItems" not in row:
            return str(row.get("problem") or "it is starting")
        counts = {
            peer.name: hello.get("items", {}).get(name) if (hello := hellos.get(peer.name)) else None
            for peer in others()
            if (name in hello["joined"] if (hello := hellos.get(peer.name)) else peer.runs)
        }
        return fill_problem(self._items[name], row["missingItems"] - row["failed"], counts)

    def peer_rows(self, _: object) -> Rows:
        max_lag = seconds_of(current()["maxLag"])
        return [
            {
                "peer": link.peer,
                "version": link.version,
                "lagSeconds": None if link.excuse else round(link.silence, 1),
                "clockOffsetSeconds": link.clock_offset and round(link.clock_offset, 1) + 0,
                "problem": link.problem(max_lag) or link.clock_problem(),
            }
            for link in self._links or []
        ]

    def run(self) -> None:
        watch = Watch(self.measure, stale_after=60)

        def status(_: object) -> Rows:
            problem = None if self._works else watch.latest().problem or "Syncthing doesn't answer"
            if problem and not self._rows:
                raise Refused(problem)
            return [row | {"state": "unknown", "problem": problem} if problem and row["kind"] == "shared" else row for row in self._rows]

        answers = {"hello": self.hello, "leaving": self.leaving, "status": status, "peers": self.peer_rows}
        CALLS.serve(LISTEN_ADDRESS, answers | {"filling": self.filling, "versions": kept_versions, "bring-back": bring_back})
        pauses = {self.greet: 1, self.mark: 2, self.configure: 1, self.inspect: 3, self.rescan: 30, self.back_up: 10, expire: 600}
        for job, seconds in (pauses | {emptied.Guard().look: 0.25}).items():
            repeat(job, seconds)
        serve(LISTEN_ADDRESS, FIXED["healthPort"], "files", watch, {"provided": self.provided})


def kept_versions(question: dict[str, Any]) -> list[tuple[object, ...]]:
    """Those at or below a path, the most recently replaced first."""
    path = question["path"]
    found = [one for one in shared.versions(folder_named(question["folder"])) if not path or f"{one.path}/".startswith(f"{path}/")]
    return [astuple(one) for one in sorted(found, key=lambda one: one.age)[: question["limit"]]]


def bring_back(question: dict[str, Any]) -> None:
    shared.bring_back(folder_named(question["folder"]), question["kept"])


def expire() -> None:
    for folder in folders(shared=True):
        shared.expire(folder, seconds_of(current()["keepDeleted"]))
