"""Decisions about the nodes of one Redis service. Nothing here reads or changes anything."""

from collections import deque
from collections.abc import Collection
from dataclasses import dataclass, field
from typing import Any

from kit_host import Refused

MAX_CLOCK_DIFFERENCE = 10
# Each node measures its lag once a second, so equal lags can differ by this much.
LAG_PRECISION = 2


@dataclass(frozen=True)
class State:
    """What a node reports about itself."""

    name: str
    address: str
    # Behind NAT, its private address. Empty if unknown.
    listen_address: str = ""
    # The same on all nodes that descend from one first node.
    lineage: str = ""
    # primary, replica or loading; None if Redis doesn't answer.
    role: str | None = None
    # Of Redis, such as 7.0.15. Empty if unknown.
    version: str = ""
    follows: str | None = None
    is_linked: bool = False
    # Addresses of the replicas that it lists. A dead one stays for a minute.
    attached: list[str] = field(default_factory=list)
    # Redis's replication ID, and the bytes of that stream which it has applied.
    stream: str = ""
    offset: int = 0
    # How new its data is: [epoch, offset]. None without data.
    position: list[int] | None = None
    # The position is exact, because Redis has run since it was measured.
    is_exact: bool = False
    # Redis has deleted its data in memory for a copy that failed. Its files still have the former data.
    is_emptied: bool = False
    # The primary's address according to its Sentinel, and the epoch of that choice.
    primary: str = ""
    epoch: int = 0
    # Includes elections that failed.
    last_epoch: int = 0
    has_sentinel: bool = False
    is_tilted: bool = False
    misses_primary: bool = False
    is_switching: bool = False
    # Addresses that its Sentinel knows.
    sentinels: list[str] = field(default_factory=list)
    replicas: list[str] = field(default_factory=list)
    # Its Sentinel knows a node that was removed.
    must_forget: bool = False
    members: list[str] = field(default_factory=list)
    is_leaving: bool = False
    # It is about to load a backup, or has loaded it and isn't elected yet.
    is_restoring: bool = False
    lag: float | None = None
    problem: str | None = None
    # By its own clock, and by how many seconds that is ahead of the clock of the node that asked.
    time: float = 0
    ahead: float = 0


def quorum(members: int) -> int:
    return members // 2 + 1


def needed_replicas(members: int) -> int:
    """With this many replicas, the other nodes are too few to elect a second primary."""
    return members - quorum(members)


def newest(states: Collection[State]) -> State:
    """The node whose Sentinel knows the latest choice of a primary."""
    return max(states, key=lambda state: (state.epoch, state.primary))


def chosen(states: Collection[State]) -> State | None:
    """The node that the Sentinels chose, if it answers. It may have restarted as a replica."""
    address = newest(states).primary
    return next((state for state in states if state.address == address), None)


def primary_of(states: Collection[State]) -> State | None:
    found = chosen(states)
    return found if found and found.role == "primary" else None


def is_agreed(name: str, states: Collection[State], members: int) -> bool:
    """Whether this node is the primary, and enough Sentinels agree that there can be no other."""
    primary = primary_of(states)
    if not primary or primary.name != name:
        return False
    return sum(state.primary == primary.address for state in states) > needed_replicas(members)


def next_epoch(name: str, states: Collection[State]) -> int:
    """It differs from that of a Sentinel's election, and of another node, at the same moment."""
    return max(max(state.epoch, state.last_epoch) for state in states) + 10 + sorted(state.name for state in states).index(name)


def with_data(states: Collection[State]) -> list[State]:
    """The newest data first."""
    found = [state for state in states if state.role in ("primary", "replica") and state.position and not state.is_leaving]
    return sorted(found, key=lambda state: (state.position, state.role == "primary", state.name), reverse=True)


def release(state: State) -> list[int]:
    """Major and minor version. Each can have a file format that earlier ones can't read."""
    return [int(number) for number in state.version.split(".")[:2] if number]


def copy_problem(source: State, states: Collection[State]) -> str | None:
    """Why some of these nodes can't copy the data of `source`."""
    older = sorted(f"{state.name} ({state.version})" for state in states if [] < release(state) < release(source) and not state.is_leaving)
    return f"{source.name} runs Redis {source.version}, whose data {', '.join(older)} can't load" if older else None


def version_warning(states: Collection[State]) -> str | None:
    known = sorted((state.name, state.version) for state in states if state.version)
    if not any(copy_problem(state, states) for state in states):
        return None
    versions = ", ".join(f"{version} on {name}" for name, version in known)
    return f"the nodes run different versions of Redis ({versions}). Upgrade the older ones; until then, only they can become the primary"


def trails(state: State, other: State) -> bool:
    """Whether it lacks more of the other's data than the last moment before a primary was lost."""
    if not state.position or state.position >= other.position:
        return not state.position
    return state.position[0] < other.position[0] or state.lag is None or other.lag is None or state.lag > other.lag + LAG_PRECISION


def may_lead(own: State, states: Collection[State]) -> bool:
    """Whether the versions allow Sentinel to promote it. Sentinel doesn't compare it with nodes that are too new to lead."""
    too_new = [state for state in with_data(states) if state.role == "replica" and copy_problem(state, states)]
    return not copy_problem(own, states) and not any(trails(own, state) for state in too_new)


def is_promotable(states: Collection[State], lag: float | None, max_lag: float) -> bool:
    """Whether Sentinel may promote a replica with this lag. It doesn't know of restarted nodes' data, or of restores."""
    return lag is not None and lag <= max_lag and not any(state.is_restoring for state in states)


def successor(states: Collection[State], members: Collection[str], is_overdue: bool) -> State:
    """
    Chooses a primary where Sentinel can't: after the primary or all nodes restarted. Raises Refused if that isn't safe.

    `is_overdue`: the Sentinels have had the time for a failover.
    """
    former, candidates = chosen(states), with_data(states)
    if any(state.is_switching for state in states):
        raise Refused("a failover is in progress")
    exact = [state.position for state in candidates if state.is_exact]
    for state in states:
        if state.role == "loading" and (not exact or (state.position or []) > max(exact)):
            raise Refused(f"{state.name} is loading its data")
    if not candidates:
        raise Refused("no node that answers has data")
    best = candidates[0]
    if not former or former.role is None:
        if not is_overdue or not best.misses_primary or any(state.is_linked for state in states):
            raise Refused("the primary doesn't answer")
    missing = sorted(set(members) - {state.name for state in states if state.role})
    if missing and (len(candidates) < quorum(len(members)) or best.position[0] < newest(states).epoch):
        raise Refused(f"{', '.join(missing)} may have newer data")
    # Positions from before a restart were saved at different moments. Within an epoch, the primary was ahead.
    if former in candidates and not best.is_exact and former.position[0] == best.position[0]:
        best = former
    problem = copy_problem(best, states)
    older = [state for state in candidates if not copy_problem(state, states)]
    if not problem or not (older or missing):
        return best
    for state in older:
        if not trails(state, best) or (state is former and state.position[0] == best.position[0]):
            return state
    raise Refused(f"{problem}, and it has the newest data. Start the former primary, or upgrade Redis on the older nodes")


def heir(states: Collection[State], primary: str, wanted: str | None, draining: Collection[str]) -> State:
    """The replica for a planned switchover."""
    others = [state for state in states if state.name != primary and wanted in (None, state.name)]
    fit = [state for state in others if state.is_linked and not state.problem and not state.is_leaving and not copy_problem(state, states)]
    if fit:
        return min(fit, key=lambda state: (state.name in draining, round(state.lag or 0), state.name))
    reasons = "; ".join(copy_problem(state, states) or f"{state.name}: {state.problem or 'it is leaving or not connected'}" for state in others)
    raise Refused(reasons or (f"{wanted} isn't a node that answers" if wanted else "no replica answers"))


def failover_problem(states: Collection[State], members: Collection[str]) -> str | None:
    """Why the loss of the primary's host wouldn't be repaired automatically."""
    if len(members) < 3:
        return "it needs at least 3 nodes"
    primary = newest(states).primary
    others = [state for state in states if state.address != primary and state.name in members]
    voters = [state for state in others if state.has_sentinel and not state.is_tilted]
    # A removed Sentinel counts until it is forgotten.
    if len(voters) < quorum(max([len(members), *(len(state.sentinels) + 1 for state in voters)])):
        return "too few Sentinels work"
    fit = {state.address for state in others if state.is_linked and not state.problem}
    if not fit:
        return "no replica is up to date"
    if all(copy_problem(state, others) for state in others if state.address in fit):
        return "only replicas with a newer Redis are up to date"
    addresses = {state.address for state in voters}
    if not all(fit & set(state.replicas) and addresses <= {state.address, *state.sentinels} for state in voters):
        return "the Sentinels haven't found all nodes yet"
    return None


def next_to_forget(states: Collection[State]) -> str | None:
    """A Sentinel that forgets must find the others again, so the next one waits for that."""
    running = [state for state in states if state.has_sentinel]
    addresses = {state.address for state in running}
    if not primary_of(states) or any(state.is_switching or state.misses_primary for state in states):
        return None
    if not all(addresses <= {state.address, *state.sentinels} for state in running):
        return None
    return min((state.name for state in running if state.must_forget), default=None)


def clock_warnings(states: Collection[State]) -> list[str]:
    return [
        f"the clock of {state.name} differs from this node's by more than {MAX_CLOCK_DIFFERENCE} s, so keys expire at the wrong time"
        for state in states
        if abs(state.ahead) > MAX_CLOCK_DIFFERENCE
    ]


def is_worth_saving(keys: int, backups: int) -> bool:
    """For scheduled backups. After a loss of all data, empty ones would push out those that are needed."""
    return keys > 0 or backups == 0


def is_recent(stamp: list[Any] | None, now: list[Any], seconds: float) -> bool:
    """Both are [boot ID, time of the monotonic clock]."""
    return stamp is not None and stamp[0] == now[0] and now[1] - stamp[1] < seconds


class Lag:
    """The age of a replica's data. The primary adds a mark to its stream each second, so the offset always grows."""

    def __init__(self) -> None:
        self._marks: deque[tuple[float, str, int]] = deque(maxlen=3600)
        self._reached: float | None = None

    def note(self, now: float, primary: State, offset: int) -> None:
        """`offset` is the replica's, in the primary's stream."""
        self._marks.append((now, primary.stream, primary.offset))
        while self._marks and (self._marks[0][1] != primary.stream or self._marks[0][2] <= offset):
            at, stream, _ = self._marks.popleft()
            if stream == primary.stream:
                self._reached = at

    def seconds(self, now: float) -> float | None:
        """None until the first mark has arrived."""
        return None if self._reached is None else now - self._reached
