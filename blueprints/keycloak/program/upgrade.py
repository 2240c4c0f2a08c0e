"""Asks Keycloak whether this node, with its new settings, can join the nodes that run."""

import tempfile

import host
import peers
import server
from judge import Refused, digest

ALLOWED = host.HOME / "compatible.json"


def pair(one: str, other: str) -> str:
    """In either order: a change that was allowed can be rolled back."""
    return digest(sorted([one, other]))


def unknown(settings: server.Settings) -> dict[str, str]:
    """The metadata of running nodes that hasn't been checked, with one such node's name."""
    own, allowed = server.record(settings)["metadata"], host.load(ALLOWED)
    running = {state["metadata"]: name for name, state in peers.ask(settings, with_self=True).items() if state["isRunning"]}
    return {other: name for other, name in running.items() if other != own and pair(own, other) not in allowed}


def is_known_compatible(settings: server.Settings) -> bool:
    """A node that already runs like this isn't judged while the others change."""
    return server.record(settings).get("mayStart", False) and (peers.own(settings)["digest"] == settings["digest"] or not unknown(settings))


def check(settings: server.Settings) -> None:
    server.allow_start(settings, False)
    for other, name in unknown(settings).items():
        with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
            file.write(other)
            file.flush()
            words = ["update-compatibility", "check", "--optimized", f"--file={file.name}"]
            done = server.tool(settings, server.prepared(settings), words, allowed=3)
        if done.returncode != 0:
            why = done.stdout.strip().splitlines()[-1].split("not available. ")[-1].strip()
            raise Refused(
                f"Keycloak can't make this change while {name} runs: {why} "
                f"It needs downtime. Run shoal service stop {host.SERVICE}, apply the change, and run shoal service start {host.SERVICE}"
            )
        host.store(ALLOWED, host.load(ALLOWED) | {pair(server.record(settings)["metadata"], other): True})
        print(f"Keycloak allows a rolling update from what {name} runs")
    server.allow_start(settings, True)
