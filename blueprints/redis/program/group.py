"""Asks the other nodes for their state, and keeps track of which belong to the service."""

import time
from concurrent.futures import ThreadPoolExecutor, wait
from dataclasses import fields, replace

from judge import State
from kit_peers import peers
from local import ADDRESS, CALLS, MEMORY, NODE

TIMEOUT = 3


def state_at(address: str) -> State:
    asked = time.time()
    answer = CALLS.ask(address, "state", timeout=TIMEOUT)
    # A newer version may report more.
    state = State(**{field.name: answer[field.name] for field in fields(State) if field.name in answer})
    # It read its clock at some moment between question and answer.
    return replace(state, ahead=state.time - min(max(state.time, asked), time.time()))


class Group:
    def __init__(self) -> None:
        self._silent: set[str] = set()
        # Nodes that have joined and not left. During a rollout, they differ from this node's spec.
        self.members: list[str] = MEMORY.all().get("members", [NODE])
        # Also those that may have joined while this node was away.
        self.possible_members: list[str] = self.members
        self.draining: list[str] = []
        # Names of nodes that have the data of another service.
        self.foreign: list[str] = []
        self.must_forget = False

    def _ask(self, address: str) -> State:
        try:
            state = state_at(address)
        except Exception:
            self._silent.add(address)
            raise
        self._silent.discard(address)
        return state

    def _ask_all(self, addresses: set[str]) -> list[State]:
        """A node that is down only delays the first call."""
        pool = ThreadPoolExecutor(len(addresses) + 1)
        asked = {address: pool.submit(self._ask, address) for address in sorted(addresses)}
        pool.shutdown(wait=False)
        wait([answer for address, answer in asked.items() if address not in self._silent], TIMEOUT)
        wait(asked.values(), 0.2)
        return [answer.result() for answer in asked.values() if answer.done() and not answer.exception()]

    def survey(self, own: State) -> list[State]:
        """The states of all nodes that answer, this one first."""
        listed = peers(MEMORY)
        known = {own.primary, *own.sentinels, *own.replicas}
        answers = self._ask_all(({peer.address for peer in listed if peer.address} | known) - {ADDRESS, ""})
        self.foreign = [state.name for state in answers if state.lineage != own.lineage]
        states = [own, *(state for state in answers if state.lineage == own.lineage)]

        staying = {state.name for state in states if not state.is_leaving}
        left = ({*MEMORY.all().get("left", [])} | {state.name for state in states}) - staying
        expected = [peer for peer in listed if peer.name not in left]
        joined = {name for state in states for name in state.members}
        self.members = sorted(staying | {peer.name for peer in expected if peer.name in joined or peer.runs}) or [NODE]
        self.possible_members = sorted({*self.members, *(peer.name for peer in expected if not peer.is_online)})
        self.draining = [peer.name for peer in listed if peer.is_draining]
        removed = known - {peer.address for peer in expected} - {state.address for state in states}
        # Sentinel would find a replica again that the primary still lists.
        attached = {address for state in states for address in state.attached}
        self.must_forget = any(address in own.sentinels or address not in attached for address in removed)
        names = {peer.name for peer in listed}
        private = MEMORY.all().get("private", {}) | {state.name: state.listen_address for state in states}
        MEMORY.remember(members=self.members, left=sorted(left & names), private={name: private[name] for name in names & {*private}})
        return states
