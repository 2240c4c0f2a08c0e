"""Planned changes of the primary. They run in the monitor, so an interrupted command can't leave one half done."""

import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

import judge
from group import state_at
from judge import State
from kit_host import Refused, wait_for, write
from local import CALLS, COMMAND, NODE, OUTDATED, PORT, REDIS, from_here
from node import Node

# Until load balancers have noticed, clients would reach a replica.
CLOSED_SECONDS = 4
# Lost nodes may have reached epochs that this one never saw. They must still follow it when they return.
FORCED_EPOCHS = 10_000


def swap_roles(node: Node, heir: State) -> None:
    """Redis's FAILOVER only lets the replica take over when it has every write."""
    node.is_switching = True
    try:
        # Each write either gets its answer or isn't run, so clients can safely repeat it.
        REDIS("CLIENT PAUSE", 5000, "WRITE")
        node.primary_until = 0
        # The tunnels notice, and hold new connections instead of resetting them.
        time.sleep(0.5)
        REDIS("CONFIG SET", "tls-port", 0)
        REDIS("CLIENT KILL", "USER", "default")
        REDIS("FAILOVER", "TO", heir.address, PORT, "TIMEOUT", 2000)
        REDIS("CLIENT UNPAUSE")
        try:
            wait_for(lambda: REDIS("INFO")["master_failover_state"] == "no-failover", 10, heir.name, interval=0.02)
        except Refused:
            REDIS("FAILOVER", "ABORT")
            raise
        if REDIS("INFO")["role"] == "master":
            raise Refused(f"{heir.name} didn't catch up in time")
        node.closed_until = time.monotonic() + CLOSED_SECONDS
    finally:
        node.is_switching = False


def switch(node: Node, wanted: str | None, is_removal: bool = False) -> str:
    """Returns the new primary."""
    with node.lock:
        node.steer()
        states = node.states
        if judge.primary_of(states) is not states[0]:
            raise Refused(f"{NODE} isn't the primary")
        try:
            heir = judge.heir([replace(states[0], is_leaving=is_removal), *states[1:]], NODE, wanted, node.group.draining)
            mark = REDIS("INFO")["master_repl_offset"]
            wait_for(lambda: state_at(heir.address).offset >= mark, 3, f"{heir.name} to receive a new mark", interval=0.05)
            swap_roles(node, heir)
        except Refused as refusal:
            raise Refused(f"{NODE} stays the primary: {refusal}") from refusal
        CALLS.ask(heir.address, "take-over", timeout=15)
    # Each would notice within a second by itself.
    with ThreadPoolExecutor() as pool:
        for state in states:
            if state is not heir:
                pool.submit(CALLS.ask, from_here(state.address), "steer")
    CALLS.ask(heir.address, "steer", timeout=15)
    print(f"switched over to {heir.name}")
    return heir.name


def hand_over(node: Node, is_removal: bool) -> str:
    """Prepares this node's restart or removal. Raises Refused if that would stop the service."""
    node.steer()
    own, *others = states = node.states
    members, primary = node.group.members, judge.primary_of(states)
    if members == [NODE] or not primary:
        return "nothing to hand over"
    fit = [state for state in others if state.role and not state.problem]
    if (own.is_linked or primary is own) and len(fit) <= judge.needed_replicas(len(members) - is_removal):
        unfit = sorted({*members} - {NODE} - {state.name for state in fit})
        raise Refused(f"writes would stop without {NODE}. Repair or remove {', '.join(unfit)} first")
    if own.is_linked and not is_removal and (problem := judge.copy_problem(primary, [own])):
        raise Refused(f"the primary {problem} after a restart. First run: {COMMAND} switchover {NODE}")
    done = f"switched over to {switch(node, None, is_removal)}" if primary is own else "it is a replica"
    if is_removal:
        # The mark ends by itself, in case the removal is cancelled.
        node.leaving_until = time.monotonic() + 120
        write(OUTDATED, ", ".join(name for name in members if name != NODE))
        for state in fit:
            CALLS.ask(state.address, "steer", timeout=15)
    return done


def force(node: Node, is_confirmed: bool) -> str:
    """Makes this node the primary without a majority."""
    with node.lock:
        node.steer()
        own = node.states[0]
        if primary := judge.primary_of(node.states):
            raise Refused(f"{primary.name} is the primary and answers. Use switchover")
        if any(state.is_linked for state in node.states):
            raise Refused("a replica is still connected to the primary, so only that node's monitor is down")
        for state in judge.with_data(node.states):
            if state.position > (own.position or []) and not (own.position and judge.copy_problem(state, [own])):
                raise Refused(f"{state.name} has newer data than {NODE}. Choose that node")
        if not is_confirmed:
            raise Refused(f"Writes that {NODE} doesn't have will be lost on all nodes. Nothing was changed; to continue, add --yes")
        others = node.states[1:]
        silent = sorted({*node.group.possible_members} - {state.name for state in node.states})
        node.take_over(FORCED_EPOCHS)
        node.give_up(silent)
    for state in others:
        CALLS.ask(state.address, "give-up", silent, timeout=15)
    wait_for(lambda: time.monotonic() < node.primary_until, 10, f"the other nodes to accept {NODE} as the primary")
    return f"{NODE} is the primary" + (f". Until they answer again, it runs without: {', '.join(silent)}" if silent else "")
