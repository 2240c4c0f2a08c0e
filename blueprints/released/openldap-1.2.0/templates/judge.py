"""Decides from measurements. No I/O."""

from collections import deque
from collections.abc import Iterable
from dataclasses import dataclass, field
from datetime import datetime, timezone

# A server's contextCSN: by server ID, the newest change from that server that it has.
Vector = dict[str, str]

CLOCK_WARNING = 2
CLOCK_PROBLEM = 60


def id_of(csn: str) -> str:
    return csn.split("#")[2]


def time_of(csn: str) -> float:
    return datetime.strptime(csn[:21], "%Y%m%d%H%M%S.%f").replace(tzinfo=timezone.utc).timestamp()


def covers(vector: Vector, csn: str) -> bool:
    return vector.get(id_of(csn), "") >= csn


def free_ids(used: Iterable[str]) -> list[str]:
    return sorted({f"{number:03x}" for number in range(1, 4096)} - set(used))


@dataclass(frozen=True)
class State:
    """What a node reports to the others."""

    name: str
    id: str
    # Equal on all nodes whose data stems from the same first server.
    origin: str
    # off (no replication), down, starting, open or stopping. Clients can only connect to an open server.
    phase: str
    vector: Vector = field(default_factory=dict)
    # By server ID, the CSN of its mark.
    marks: Vector = field(default_factory=dict)
    problem: str | None = None
    # By node, for how many seconds a change from there has been missing here.
    lags: dict[str, float] = field(default_factory=dict)
    # By node, how many seconds its clock is ahead of this node's.
    clocks: dict[str, float] = field(default_factory=dict)
    # The nodes that it has an agreement with.
    providers: list[str] = field(default_factory=list)
    # Its vector before an agreement that it has just added.
    before: Vector | None = None
    # Whether the suffix is its only entry.
    is_empty: bool = False
    # Of the slapd that runs, such as 2.5.
    version: str | None = None

    @property
    def runs(self) -> bool:
        return self.phase in ("starting", "open", "stopping")

    @property
    def serves(self) -> bool:
        return self.phase == "open" and not self.problem


class Arrivals:
    """Times the changes of one other server. CSNs are only compared with each other, so wrong clocks don't matter."""

    def __init__(self) -> None:
        self._missing: deque[tuple[float, str]] = deque()
        self.is_proved = False

    def lag(self, newest: str | None, own: Vector, now: float) -> float:
        if newest and (not self._missing or self._missing[-1][1] != newest) and len(self._missing) < 10_000:
            self._missing.append((now, newest))
        while self._missing and covers(own, self._missing[0][1]):
            self._missing.popleft()
            self.is_proved = True
        return now - self._missing[0][0] if self._missing else 0


@dataclass(frozen=True)
class View:
    own: State
    # The nodes whose monitors answer.
    others: list[State]
    # The other nodes of the spec that have replicated before, and should now.
    members: set[str]
    # The nodes whose changes have arrived since contact began.
    proved: set[str]
    max_lag: float
    command: str

    @property
    def partners(self) -> list[State]:
        return [other for other in self.others if other.runs and other.origin == self.own.origin]

    @property
    def absent(self) -> set[str]:
        return self.members - {other.name for other in self.partners}

    @property
    def is_minority(self) -> bool:
        return len(self.absent) * 2 > len(self.members) + 1


def replacing(view: View) -> list[State]:
    """The servers of another directory with entries, if this one's has none: a new first node can't know of them."""
    if not all(state.is_empty for state in (view.own, *view.partners)):
        return []
    return [other for other in view.others if other.origin != view.own.origin and other.vector and not other.is_empty]


def gives_way(other: State, own: State) -> bool:
    return other.origin != own.origin and other.is_empty and not own.is_empty


def damage(view: View, now: float) -> str | None:
    """Why the other servers would ignore or miss this one's writes."""
    own, rebuild = view.own, f"{view.command} rebuild --yes"
    if holders := replacing(view):
        return f"this node's directory is empty. It will copy the one on {holders[0].name} when that server is healthy"
    strangers = [other.name for other in view.others if other.serves and other.origin != own.origin and not gives_way(other, own)]
    if strangers and (own.phase != "open" or len(strangers) > len(view.partners) + 1):
        return f"{strangers[0]} has another directory. Export the entries that only this node has. Then, to replace them with that directory: {rebuild}"
    # Its state is a moment old, and a client may have written since.
    if own.phase == "starting" and (empty := [other.name for other in view.others if other.phase == "open" and gives_way(other, own)]):
        return f"it waits until {empty[0]} has closed its empty directory"
    for other in view.partners:
        if other.id == own.id:
            return f"{other.name} has the same server ID. On one of them, run: {rebuild}"
        if own.phase == "starting" and other.marks.get(own.id, "") > own.marks.get(own.id, ""):
            return f"this node's data is older than what it has sent to {other.name}, as after restoring a snapshot. Run: {rebuild}"
    if own.id in own.vector and time_of(own.vector[own.id]) > now + CLOCK_WARNING:
        return f"this node's clock is behind its own last change. Correct the clock; if it is correct, wait or run: {rebuild}"
    offsets = [own.clocks.get(other.name, 0) for other in view.partners]
    if len(offsets) > 1 and max(offsets) - min(offsets) < CLOCK_PROBLEM < min(map(abs, offsets)):
        return f"this node's clock is more than a minute {'behind' if offsets[0] > 0 else 'ahead of'} the others, so the wrong changes would win"
    return None


def standstill(view: View) -> str | None:
    """If nobody gets a server's changes, that server is at fault, not all the others."""
    own, partners, limit = view.own, view.partners, view.max_lag
    for source in partners:
        if source.phase != "open" or own.lags.get(source.name, 0) <= limit:
            continue
        witnesses = [other for other in partners if other is not source and own.lags.get(other.name, 0) <= limit]
        if not any(other.lags.get(source.name, 0) > limit / 2 for other in witnesses):
            return f"replication stands still: changes from {source.name} have been missing for more than {limit:g} s"
    if len(partners) > 1 and all(other.lags.get(own.name, 0) > limit for other in partners):
        return f"replication stands still: no other server has received this one's changes for more than {limit:g} s"
    return None


def is_current(view: View, was_current_lately: bool) -> bool:
    """Whether a server that was away has caught up. Without a serving partner, an absent one may have newer data."""
    if any(other.serves and other.name in view.proved for other in view.partners):
        return True
    return all(other.name in view.proved for other in view.partners) and (not view.absent or was_current_lately)


def may_open(view: View, was_current_lately: bool, is_alone_allowed: bool) -> bool:
    """Only another server can tell that this one's disk is a restored snapshot."""
    if view.absent and not view.partners:
        return is_alone_allowed
    return is_current(view, was_current_lately or is_alone_allowed)


def warnings(view: View) -> list[str]:
    own = view.own
    return [
        *(f"replication is off on {other.name}" for other in view.others if other.phase == "off"),
        *(f"no replication with {name}: its server doesn't answer, or has another directory" for name in sorted(view.absent)),
        *(
            f"{other.name} runs OpenLDAP {other.version}, and this node {own.version}; upgrade the older one"
            for other in view.partners
            if other.version and other.version != own.version
        ),
        *(f"changes from {name} are late" for name, lag in sorted(own.lags.items()) if lag > view.max_lag),
        *(
            f"the clock of {name} is {'ahead of' if offset > 0 else 'behind'} this node's; see: {view.command} status"
            for name, offset in sorted(own.clocks.items())
            if abs(offset) > CLOCK_WARNING
        ),
    ]


def leads(view: View) -> bool:
    """One node does the work that is needed only once."""
    serving = [state.name for state in (view.own, *view.partners) if state.serves]
    return view.own.serves and not view.is_minority and min(serving) == view.own.name


def expiry_time(view: View, now: float) -> float | None:
    """The time by the slowest clock. None if no other clock can confirm this one."""
    offsets = list(view.own.clocks.values())
    return None if view.members and not offsets else now + min([0, *offsets])


def is_handed_over(csn: str, answers: list[Vector], staying: set[str]) -> bool:
    """Whether a server whose last change is `csn` can be removed. `staying`: the other servers that should remain."""
    return any(covers(vector, csn) for vector in answers) or not (answers or staying)


def will_lose(own_csn: str, other_csn: str, own: Vector, other: Vector) -> bool:
    """Whether an entry was changed on both servers, and the other's change is newer."""
    return other_csn > own_csn and not covers(own, other_csn) and not covers(other, own_csn)
