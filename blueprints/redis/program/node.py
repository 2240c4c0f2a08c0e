"""Keeps this node's Redis and Sentinel in line with the other nodes."""

import re
import threading
import time
from typing import Any

import judge
import sentinel
import start
from group import Group
from judge import Lag, State
from kit_host import Refused, read, seconds_of
from kit_probe import Probe
from local import ADDRESS, LISTEN_ADDRESS, MEMORY, NODE, OUTDATED, PORT, REDIS, SENTINEL, SERVICE, SETTINGS, USER, first_secret, sha256

FAILOVER_AFTER: int = SETTINGS["failoverAfter"]


def role_in(info: dict[str, Any]) -> str | None:
    if not info:
        return None
    return "loading" if info["loading"] else "primary" if info["role"] == "master" else "replica"


def has_dropped_data(info: dict[str, Any]) -> bool:
    """Redis turns its AOF off before it deletes its data for a copy, and on when the copy is loaded. Its offset stays."""
    return info.get("master_link_status") == "down" and not info["aof_enabled"]


def max_lag() -> int:
    return seconds_of(read("current.json")["maxLag"])


class Node:
    def __init__(self) -> None:
        # Held for each change of role.
        self.lock = threading.RLock()
        self.group = Group()
        self.states: list[State] = []
        self.problem: str | None = "the monitor is starting"
        self.is_switching = False
        self.probe = Probe((LISTEN_ADDRESS, PORT), has_tls=True)
        # These three are times of the monotonic clock.
        self.primary_until = 0.0
        self.closed_until = 0.0
        self.leaving_until = 0.0
        self._lag = Lag()
        # The run of Redis that was seen with current data, and in which epoch.
        self._current: tuple[str, int] | None = None
        self._recent: dict[str, tuple[float, State]] = {}
        self._primary_seen_at = time.monotonic()
        self._saved_at = self._forgot_at = float("-inf")
        self._was_elected = False

    def state(self) -> State:
        info, facts, now = REDIS.info(), sentinel.facts(), time.monotonic()
        is_exact = self._current is not None and self._current[0] == info.get("run_id") and not has_dropped_data(info)
        is_emptied = has_dropped_data(info) and not info["loading"]
        offset = info.get("master_repl_offset", 0)
        return State(
            name=NODE,
            address=ADDRESS,
            listen_address=LISTEN_ADDRESS,
            lineage=sha256(f"lineage {first_secret()}"),
            role=role_in(info),
            version=str(info.get("redis_version", "")),
            follows=info.get("master_host"),
            is_linked=info.get("master_link_status") == "up",
            attached=[replica["ip"] for name, replica in info.items() if re.fullmatch(r"slave\d+", name)],
            stream=str(info.get("master_replid", "")),
            offset=offset,
            position=[self._current[1], offset] if is_exact else None if is_emptied else MEMORY.all().get("position"),
            is_exact=is_exact,
            is_emptied=is_emptied,
            **sentinel.choice(),
            **facts | {"is_switching": self.is_switching or facts.get("is_switching", False)},
            must_forget=self.group.must_forget,
            members=self.group.members,
            is_leaving=now < self.leaving_until,
            is_restoring=start.is_restoring(),
            lag=self._lag.seconds(now) if is_exact else None,
            problem=self.problem,
            time=time.time(),
        )

    def steer(self) -> None:
        """One round of measuring and correcting."""
        with self.lock:
            try:
                self.problem = self._steer()
            except (Refused, OSError) as refusal:
                self.problem = str(refusal)

    def _steer(self) -> str | None:
        # This node is asked first. So a primary that answers later can't be one that has just handed over to it.
        own = self.state()
        if own.role and not own.is_exact:
            # Before the survey, which can take almost as long as Sentinel needs to replace a lost primary.
            self._current = None
            REDIS("CONFIG SET", "replica-priority", 0)
        self.states = states = self.group.survey(own)
        latest, primary, members = judge.newest(states), judge.primary_of(states), len(self.group.members)
        self._note_agreement(states, members)
        if latest.epoch > own.epoch:
            sentinel.adopt(latest.epoch, latest.primary)
        elif own.has_sentinel:
            sentinel.set_quorum(judge.quorum(members))
            self._forget_removed(states)
        if primary:
            self._primary_seen_at, self._was_elected = time.monotonic(), False
        if own.role in (None, "loading"):
            return "Redis is loading its data" if own.role else "Redis doesn't answer"

        port = PORT if time.monotonic() >= self.closed_until else 0
        REDIS("CONFIG SET", "min-replicas-to-write", judge.needed_replicas(members), "tls-port", port)
        if not primary:
            # No marks arrive during an ordinary failover either, so that time is added.
            if not judge.is_promotable(states, own.lag, max_lag() + 2 * FAILOVER_AFTER) or not judge.may_lead(own, states):
                REDIS("CONFIG SET", "replica-priority", 0)
            if own.is_emptied:
                print("restarting Redis with its files, because a failed copy has emptied it")
                REDIS.shut_down()
                return "a failed copy has emptied Redis, and there is no primary"
            return self._elect(states)
        # Sentinel also tells Redis whom to follow. Without the user's name, it can't log in there and copy.
        REDIS("CONFIG SET", "masteruser", "" if judge.copy_problem(primary, [own]) else USER)
        problem = self._lead(latest.epoch) if primary is own else self._follow(own, primary, latest.epoch)
        if self.probe.is_failing:
            return "Redis accepts no new connections"
        return problem or (None if own.has_sentinel else "Sentinel doesn't answer")

    def _note_agreement(self, states: list[State], members: int) -> None:
        """One late answer must not make load balancers close all connections."""
        now = time.monotonic()
        self._recent |= {state.name: (now, state) for state in states if state.role or state.name != NODE}
        recent = [state for at, state in self._recent.values() if now - at < FAILOVER_AFTER]
        is_agreed = bool(recent) and judge.is_agreed(NODE, recent, members)
        self.primary_until = now + 2 * FAILOVER_AFTER if is_agreed else 0

    def _forget_removed(self, states: list[State]) -> None:
        if judge.next_to_forget(states) == NODE and self.group.must_forget and time.monotonic() - self._forgot_at > 15:
            print("Sentinel forgets removed nodes")
            self._forgot_at = time.monotonic()
            SENTINEL("SENTINEL RESET", SERVICE)

    def _lead(self, epoch: int) -> None:
        # The mark. Unlike a key, it takes no memory, and applications don't see it in their data.
        REDIS("PUBLISH", "__shoal__:mark", NODE)
        # If it is replaced, its data is outdated.
        REDIS("CONFIG SET", "replica-priority", 0)
        self._lag = Lag()
        self._note_current(REDIS("INFO"), epoch)

    def _follow(self, own: State, primary: State, epoch: int) -> str | None:
        if own.follows != primary.address and not any(state.is_switching for state in self.states):
            print(f"following the primary {primary.name}")
            REDIS("REPLICAOF", primary.address, PORT)
            if own.role == "primary":
                REDIS("CLIENT KILL", "USER", "default")
        info, now = REDIS("INFO"), time.monotonic()
        if info.get("master_link_status") == "up" and str(info["master_replid"]) == primary.stream:
            self._lag.note(now, primary, info["master_repl_offset"])
            if self._lag.seconds(now) is not None:
                self._note_current(info, epoch)
        lag = self._lag.seconds(now) if self._current and self._current[0] == info["run_id"] else None
        limit = max_lag()
        is_fit = not own.is_leaving and not self.probe.is_failing and not has_dropped_data(info) and not judge.copy_problem(own, self.states)
        REDIS("CONFIG SET", "replica-priority", 100 if is_fit and judge.is_promotable(self.states, lag, limit) else 0)
        if lag is not None and lag <= limit:
            return None
        if not own.is_linked and (problem := judge.copy_problem(primary, [own])):
            return f"the primary {problem}. Upgrade Redis on {NODE}"
        if own.is_emptied:
            return f"the replica has no data, because its copy of {primary.name} failed"
        if info.get("master_sync_in_progress"):
            return f"the replica is copying the data of {primary.name}"
        return f"the replica {'does not keep up with' if own.is_linked else 'is not connected to'} {primary.name}"

    def _note_current(self, info: dict[str, Any], epoch: int) -> None:
        if self._current != (info["run_id"], epoch):
            self._current, self._saved_at = (info["run_id"], epoch), float("-inf")
        if time.monotonic() >= self.leaving_until:
            OUTDATED.unlink(missing_ok=True)
        # After a full copy, the files have the former data until they are rewritten.
        is_on_disk = info["aof_enabled"] and info["aof_last_write_status"] == "ok"
        if time.monotonic() - self._saved_at > 5 and is_on_disk and not info["aof_rewrite_in_progress"] and not info["aof_rewrite_scheduled"]:
            self._saved_at = time.monotonic()
            MEMORY.remember(position=[epoch, info["master_repl_offset"]])

    def _elect(self, states: list[State]) -> str | None:
        waited = time.monotonic() - self._primary_seen_at
        was_elected, self._was_elected = self._was_elected, False
        try:
            self._was_elected = judge.successor(states, self.group.possible_members, waited > 4 * FAILOVER_AFTER).name == NODE
            reason = "one is being elected"
        except Refused as refusal:
            reason = str(refusal)
        # States aren't taken at the same moment, so one result isn't trusted.
        if was_elected and self._was_elected:
            self.take_over()
        # A replica stays healthy during a normal failover, so that load balancers keep it.
        return self.problem if states[0].is_exact and waited < 3 * FAILOVER_AFTER else f"this node reaches no primary: {reason}"

    def give_up(self, names: list[str]) -> None:
        """These nodes count as left until they answer again."""
        with self.lock:
            MEMORY.remember(left=sorted({*MEMORY.all().get("left", []), *names}))
            self.steer()

    def take_over(self, skipped_epochs: int = 0) -> None:
        """Makes this node the primary, in a new epoch."""
        with self.lock:
            epoch = judge.next_epoch(NODE, self.group.survey(self.state())) + skipped_epochs
            if has_dropped_data(REDIS("INFO")):
                raise Refused(f"a failed copy has emptied {NODE}. Try again when it has loaded its files")
            print(f"becoming the primary in epoch {epoch}")
            REDIS("REPLICAOF", "NO", "ONE")
            self._note_current(REDIS("INFO"), epoch)
            sentinel.adopt(epoch, ADDRESS)
