"""Decisions about replication and backups. Nothing here reads a clock, a file or the network."""

import json
from collections import deque
from collections.abc import Collection
from dataclasses import dataclass, field

WAL_FILE_BYTES = 16 * 2**20

# By node. See reverts.py.
Marks = dict[str, int]


class Refused(Exception):
    """The message is for an operator: what is wrong, and what to do."""


@dataclass(frozen=True)
class Sample:
    """What one server returned when it was queried."""

    name: str
    system_id: str
    is_primary: bool
    # Only a primary knows its current timeline; 0 on a replica.
    timeline: int
    # In bytes of WAL: flushed on a primary, replayed on a replica.
    position: int
    # The replicas that stream from it, by name: "sync", "potential" or "async".
    senders: dict[str, str] = field(default_factory=dict)


def primary_of(samples: list[Sample]) -> Sample | None:
    """A former primary that hasn't noticed yet has an older timeline."""
    return max((sample for sample in samples if sample.is_primary), key=lambda one: one.timeline, default=None)


def link_problem(replica: Sample, primary: Sample | None) -> str | None:
    """Why a replica can't be following the primary, whatever its position is."""
    if primary is None:
        return "reaches no primary"
    if replica.system_id != primary.system_id:
        return f"has the data of another database (system identifier {replica.system_id}, but {primary.name} has {primary.system_id})"
    if replica.is_primary:
        return f"acts as a primary, but {primary.name} is the primary"
    if replica.name not in primary.senders:
        return f"doesn't stream from {primary.name}"
    return None


def takeover_problem(replica: Sample, primary: Sample) -> str | None:
    """Why a replica must not replace the primary. `primary` is sampled first."""
    problem = link_problem(replica, primary)
    if problem is None and replica.position < primary.position:
        return f"is {primary.position - replica.position} bytes behind {primary.name}"
    return problem


@dataclass(frozen=True)
class Succession:
    """What Patroni has recorded in etcd."""

    # Whether a node holds the right to be the primary. It expires after failoverAfter.
    has_leader: bool
    # The last primary, and the replicas that have all its confirmed writes. Only these are promoted automatically.
    primary: str
    synchronous: list[str]

    def successors(self, primary: Sample) -> list[str]:
        """The replicas that would replace it. Patroni records them some seconds after they become synchronous."""
        recorded = self.synchronous if self.primary == primary.name else []
        return [name for name in recorded if primary.senders.get(name) == "sync"]

    def is_stuck(self, answering: Collection[str]) -> bool:
        """Whether there is no primary, and none of the nodes that answer will be promoted."""
        return not self.has_leader and self.primary != "" and not {self.primary, *self.synchronous} & set(answering)


def failover_loss(candidate: Sample, replicas: list[Sample], lost: str, last_position: int) -> str:
    """What a failover costs. `last_position`: the last that the lost primary recorded. Refuses an avoidable loss."""
    best = max(replicas, key=lambda replica: replica.position)
    if best.position > candidate.position:
        raise Refused(f"{best.name} has {best.position - candidate.position} bytes of WAL more than {candidate.name}. Choose {best.name}")
    missing = last_position - candidate.position
    amount = f"at least {missing} bytes of WAL" if missing > 0 else f"perhaps those of its last second; {candidate.name} has all earlier ones"
    return f"Writes that only {lost} has will be lost, even confirmed ones: {amount}. {lost} sets them aside when it returns."


def major_version(existing: int | None, wanted: int | None, installed: Collection[int]) -> int:
    """The version to run. `existing`: that of the service's data, if it has any. `wanted`: the parameter."""
    if existing and wanted and existing != wanted:
        raise Refused(f"majorVersion is {wanted}, but the data is from PostgreSQL {existing}. Set majorVersion: {existing}")
    version = existing or wanted or max(installed, default=0)
    if version not in installed:
        found = " and ".join(map(str, sorted(installed))) or "none"
        raise Refused(f"the service needs PostgreSQL {version}, but this host has {found}. Set majorVersion: {version}, and add a package source that has postgresql-{version}")
    return version


def version_warning(own: dict[str, str], primary: str, theirs: dict[str, str]) -> str | None:
    """The versions are by the program's name."""
    differing = [f"{name} {version} here, {theirs[name]} on {primary}" for name, version in own.items() if theirs.get(name, version) != version]
    return f"the nodes run different versions ({'; '.join(differing)}). Upgrade the older ones" if differing else None


def disk_problem(path: str, free: int, total: int, is_read_only: bool) -> str | None:
    """PostgreSQL stops when it can't create another WAL file."""
    if is_read_only:
        return f"the file system of {path} is read-only"
    if free < WAL_FILE_BYTES:
        return f"the disk of {path} is full"
    return f"less than 5 % of the disk of {path} is free" if free < total / 20 else None


class Lag:
    """How old a replica's data is: the time since the primary had a position that the replica has replayed."""

    def __init__(self) -> None:
        self._marks: deque[tuple[float, int]] = deque(maxlen=3600)
        self._timeline = 0
        self._reached_at: float | None = None
        self._problem = "hasn't been compared with the primary yet"

    def observe(self, now: float, replica: Sample, primary: Sample | None) -> None:
        problem = link_problem(replica, primary)
        if problem is not None or primary is None:
            self._problem = problem or ""
            return
        self._problem = f"doesn't keep up with {primary.name}"
        if primary.timeline != self._timeline:
            self._marks.clear()
            self._timeline = primary.timeline
        self._marks.append((now, primary.position))
        while self._marks and self._marks[0][1] <= replica.position:
            self._reached_at = self._marks.popleft()[0]

    def seconds(self, now: float) -> float | None:
        """None: it has never been up to date."""
        return None if self._reached_at is None else now - self._reached_at

    def problem(self, now: float, most_seconds: float) -> str | None:
        """A short gap is no problem, so that a replica stays in its pool while it replaces a lost primary."""
        seconds = self.seconds(now)
        return self._problem if seconds is None or seconds > most_seconds else None


class Lasting:
    """Filters out warnings that pass by themselves, as in a restart of a replica."""

    def __init__(self) -> None:
        self._since: dict[str, float] = {}

    def filter(self, now: float, warnings: list[str], seconds: float) -> list[str]:
        self._since = {warning: self._since.get(warning, now) for warning in warnings}
        return [warning for warning, since in self._since.items() if now - since >= seconds]


def keeps_majority(voters: int, others_up: int) -> bool:
    """Whether etcd can decide while this node is stopped. With one or two members it never can."""
    return voters <= 2 or others_up > voters // 2


def lacks_majority(voters: Collection[str], unreachable: Collection[str], listed: Collection[str]) -> bool:
    """Whether etcd certainly can't decide. `voters` may be outdated: nodes join and leave as they are `listed` in the spec."""
    lost = {*unreachable} & {*listed}
    return bool(lost) and len({*voters, *listed} - lost) <= len(voters) // 2


def covers(ours: Marks, theirs: Marks) -> bool:
    """Whether they have seen nothing that we haven't."""
    return all(mark <= ours.get(name, 0) for name, mark in theirs.items())


def etcd_failure(line: str) -> str | None:
    """Why etcd ends, if this line of its log says so."""
    if line.startswith(("panic: ", "fatal error: ")):
        return line.strip()
    try:
        entry = json.loads(line)
        return ": ".join(entry[key] for key in ("msg", "error") if key in entry) if entry["level"] in ("panic", "fatal") else None
    except (ValueError, KeyError, TypeError):
        return None


def due_backup(now: float, backups: list[tuple[str, float]], every: float, full_every: float) -> str | None:
    """The type of backup to make now. `backups`: type and end of those in the repository."""
    fulls = [end for kind, end in backups if kind == "full"]
    if not fulls:
        return "full"
    if now - max(end for _, end in backups) < every:
        return None
    return "full" if now - max(fulls) >= full_every else "incr"


def seconds_of(duration: str) -> int:
    """Converts "30s", "5m", "12h" or "7d"."""
    return int(duration[:-1]) * {"s": 1, "m": 60, "h": 3600, "d": 86400}[duration[-1]]
