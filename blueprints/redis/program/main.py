"""The command redis-SERVICE."""

import os
from argparse import Namespace
from pathlib import Path

import backups
import drill
import judge
import kit_drill
import start
from judge import State
from kit_command import Command, Rows
from kit_host import Refused
from local import CALLS, COMMAND, LISTEN_ADDRESS, NODE, REDIS, SERVICE, USER, from_here, secret
from monitor import Monitor


def survey() -> list[State]:
    try:
        return [State(**state) for state in CALLS.ask(LISTEN_ADDRESS, "survey", timeout=20)]
    except OSError as error:
        raise Refused(f"The monitor doesn't answer ({error}). See: journalctl -u {COMMAND}-monitor") from error


def status(_: Namespace) -> Rows:
    states = survey()
    members, primary = states[0].members, judge.primary_of(states)
    no_failover = judge.failover_problem(states, members)

    def row(name: str) -> dict[str, object]:
        state = next((state for state in states if state.name == name), None)
        if not state:
            return dict.fromkeys(row(NODE)) | {"node": name, "problem": "it doesn't answer"}
        problems = [state.problem, *judge.clock_warnings([state])]
        if state is primary and no_failover and len(members) > 1:
            problems.append(f"no failover is possible: {no_failover}")
        if not primary and not state.problem:
            problems.append("there is no primary")
        return {
            "node": name,
            "role": state.role,
            "version": state.version or None,
            "lagSeconds": None if state.lag is None else round(state.lag, 1),
            "sentinel": "tilt" if state.is_tilted else "running" if state.has_sentinel else "down",
            "knownSentinels": len(state.sentinels) + 1 if state.has_sentinel else None,
            "clockSeconds": round(state.ahead),
            "failover": not no_failover if state is primary else None,
            "problem": "; ".join(filter(None, problems)) or None,
        }

    return [row(name) for name in members]


def switch(given: Namespace) -> None:
    primary = judge.primary_of(survey())
    if not primary:
        raise Refused(f"There is no primary. See: {COMMAND} status")
    name = primary.name if given.node == primary.name else CALLS.ask(from_here(primary.address), "switch", given.node, timeout=60)
    print(f"{name} is the primary")


def fail_over(given: Namespace) -> None:
    state = next((state for state in survey() if state.name == given.node), None)
    if not state:
        raise Refused(f"{given.node} isn't a node that answers. See: {COMMAND} status")
    print(CALLS.ask(from_here(state.address), "force", given.yes, timeout=60))


def hand_over() -> None:
    try:
        print(CALLS.ask(LISTEN_ADDRESS, "hand-over", os.environ.get("SHOAL_CHANGE") == "removal", timeout=90))
    except ConnectionRefusedError as error:
        info = REDIS.info()
        if info.get("role") == "master" and info["connected_slaves"]:
            raise Refused(f"{NODE} is the primary, and its monitor doesn't run. Start {COMMAND}-monitor") from error


def cli(given: Namespace) -> None:
    os.execvpe("redis-cli", ["redis-cli", "-s", REDIS.socket, "--user", USER, *given.words], os.environ | {"REDISCLI_AUTH": secret()})


def restore(given: Namespace) -> None:
    backups.restore(Path(os.environ.get("CALLED_IN", "/"), given.file), given.yes, survey())


command = Command(COMMAND, f"Inspect and operate the Redis service {SERVICE}")
command.add_table("status", "Show each node's role, lag, Sentinel and clock", status, "No nodes")
made = command.add("switchover", "Make a replica the primary, without losing writes", switch)
made.add_argument("node", nargs="?", help="the new primary (default: a replica that is up to date)")
made = command.add("failover", "Promote a node after the primary is lost, even if writes are lost", fail_over)
made.add_argument("node", help="the new primary")
made.add_argument("--yes", action="store_true", help="accept the loss (default: only check)")
command.add("backup", "Make a backup now", lambda _: print(backups.make()))
command.add("drill", "Restore the newest backup into a scratch copy, and check it", lambda _: drill.drill().start())
command.add_table("backups", "List the backups", lambda _: backups.store().rows(), "No backups")
made = command.add("restore", "Replace the data on all nodes with a backup", restore)
made.add_argument("file", help="an RDB file that the user redis can read")
made.add_argument("--yes", action="store_true", help="replace the data (default: only show what would happen)")
made = command.add("cli", "Run redis-cli on this node's Redis, with all rights", cli)
made.add_argument("words", nargs="...", help="a Redis command")
command.main(
    {
        "is-member": lambda: int(not start.is_member() or start.is_left_behind()),
        "join": lambda: start.join_in_rollout(backups.first_data),
        "hand-over": hand_over,
        "run-drill": lambda: drill.drill().run(),
        "load-copy": lambda: kit_drill.report(drill.load),
        "run-redis": start.run_redis,
        "run-sentinel": start.run_sentinel,
        "run-monitor": lambda: Monitor().run(),
    }
)
