"""Decides when this node may hold the addresses, and when it gives them away. VRRP elects among those that may."""

from dataclasses import dataclass, field, replace

# How fit a node is to hold the addresses. The holder gives them to a node of a higher rank, and to no other.
BROKEN, RESTARTING, DRAINED, READY = range(4)

# Seconds for the peers to start forwarding, and then for one of them to take the addresses.
STEP_SECONDS = 4
# Seconds for the network to learn of the new holder.
SETTLE_SECONDS = 1
# The other node's state can be this much behind an ordinary takeover, in seconds.
OVERLAP_SECONDS = 1


@dataclass(frozen=True)
class State:
    """What a node tells its peers."""

    name: str
    rank: int = BROKEN
    # When it took the addresses, by its own wall clock; None if it doesn't hold them.
    since: float | None = None
    # It gives the addresses away, and still serves its open connections.
    is_leaving: bool = False
    # The leaving node to which it forwards packets.
    forwards_to: str | None = None
    # For each floating address, the node's own address on that network.
    via: dict[str, str] = field(default_factory=dict)
    # The nodes to which it sends adverts.
    peers: list[str] = field(default_factory=list)

    @property
    def holds(self) -> bool:
        return self.since is not None


@dataclass(frozen=True)
class Seen:
    """A peer's recent answer. Times are by this node's monotonic clock."""

    state: State
    asked_at: float
    # Its last VRRP advert.
    heard_at: float


@dataclass(frozen=True)
class Move:
    begun_at: float
    # Open connections are served to their end.
    is_graceful: bool
    released_at: float | None = None
    taken_at: float | None = None


@dataclass(frozen=True)
class Balancer:
    """The balancer's health. One that hangs under load must not get the addresses back at once."""

    is_healthy: bool = False
    failures: int = 0
    barred_until: float = 0

    def answered(self, now: float) -> "Balancer":
        return Balancer(now >= self.barred_until, 0, self.barred_until)

    def failed(self, now: float, is_timeout: bool) -> "Balancer":
        if self.is_healthy and self.failures == 0:
            return replace(self, failures=1)
        return Balancer(False, self.failures + 1, max(self.barred_until, now + (30 if is_timeout else 2)))


def rank_of(works: bool, is_restarting: bool, is_drained: bool) -> int:
    return BROKEN if not works else RESTARTING if is_restarting else DRAINED if is_drained else READY


def priority(rank: int, held_seconds: float) -> int:
    """Added to the VRRP priority. An established holder wins against a node that only missed some adverts."""
    return 40 * rank + (20 if held_seconds > 5 else 0)


def rivals(me: State, held_at: float, seen: list[Seen]) -> list[State]:
    """Peers that hold the addresses too. The last answer of a holder that has died doesn't count."""
    return [peer.state for peer in seen if me.holds and peer.state.holds and peer.asked_at > held_at + OVERLAP_SECONDS]


def yields(me: State, others: list[State]) -> bool:
    """Of several holders, the first one that works stays. All compare the same numbers, so wrong clocks do no harm."""
    return min([me, *others], key=lambda state: (state.rank == BROKEN, state.since, state.name)) is not me


def unheard(me: State, seen: list[Seen], advert_seconds: float) -> list[State]:
    """Holders that are alive, but whose adverts don't arrive. VRRP alone would make this node a second holder."""
    limit = 3 * advert_seconds + 0.5
    return [peer.state for peer in seen if not me.holds and peer.state.holds and peer.asked_at - peer.heard_at > limit]


def begin_move(me: State, peers: list[State], now: float) -> Move | None:
    if not me.holds or not any(peer.rank > me.rank for peer in peers):
        return None
    if me.rank == BROKEN:
        return Move(now, False, now)
    # Packets can only be forwarded to one former holder.
    return None if any(peer.is_leaving or peer.holds for peer in peers) else Move(now, True)


def continue_move(move: Move, me: State, peers: list[State], connections: int, limit: float, now: float) -> Move | None:
    """None: it has ended. `connections`: open ones to the addresses; `limit`: seconds that they get."""
    if move.released_at is None:
        if not me.holds:
            return replace(move, released_at=now)
        if not any(peer.rank > me.rank for peer in peers):
            return None
        is_prepared = all(peer.forwards_to == me.name for peer in peers if peer.rank > BROKEN)
        return replace(move, released_at=now) if is_prepared or now - move.begun_at > STEP_SECONDS else move
    if move.taken_at is None:
        if not me.holds and any(peer.holds for peer in peers):
            return replace(move, taken_at=now) if move.is_graceful else None
        return None if now - move.released_at > STEP_SECONDS else move
    is_finished = now - move.taken_at > SETTLE_SECONDS and connections == 0
    return None if me.holds or is_finished or now - move.taken_at > limit else move
