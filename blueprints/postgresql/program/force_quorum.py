"""The command with which a minority continues after the other nodes are lost."""

import time
from contextlib import suppress

import diverged
import generations
import host
import membership
import postmaster
import switchover
from api import Etcd
from database import Server
from judge import Refused
from lineage import next_generation


def survivors() -> list[str]:
    """The other nodes that answer. Raises Refused if the service can continue without this command."""
    generations.check()
    others, voters = generations.others(), host.state().get("voters", {})
    answering = sorted(generations.ask(others))

    def is_newest(etcd: Etcd) -> bool:
        return etcd.generation() == generations.highest()

    # Nodes that wait for a newer generation elect nobody, however many they are.
    can_elect = 2 * len({host.NAME, *answering} & {*voters}) > len(voters) and not host.is_superseded()
    if can_elect or is_newest(Etcd(timeout=2)) or membership.find(list(others.values()), 2, is_newest):
        raise Refused(f"A majority of the nodes answers, so nothing was changed. See: {host.COMMAND} status")
    return answering


def compare(answering: list[str]) -> None:
    """Refuses an avoidable loss."""
    own = Server().try_sample()
    others = {name: address for name, address in generations.others().items() if name in answering}
    for name, server in switchover.servers_at(others).items():
        sample = server.try_sample()
        if own is None or sample is None:
            print(f"PostgreSQL doesn't run on both {host.NAME} and {name}, so {name} may have more data.")
        elif sample.position > own.position:
            more = sample.position - own.position
            raise Refused(f"{name} has {more} bytes of WAL more than {host.NAME}. Run this on {name}")


def loss(lost: str) -> str:
    state = host.state()
    contact = time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime(state.get("sent", 0)))
    had = "had every confirmed write" if state.get("hasAllWrites") else "could already lack confirmed writes"
    return (
        f"These nodes don't answer: {lost}. Writes that only they have will be lost, even confirmed ones.\n"
        f"{host.NAME} last reached a majority at about {contact}, and {had} then.\n"
        "Shoal can't stop nodes that it can't reach. If they still run, both sides take writes until they\n"
        "meet again. Then this side wins, and their data is set aside."
    )


def confirm(lost: str) -> None:
    with suppress(EOFError, KeyboardInterrupt):
        if input(f'Type "off" to confirm that these nodes are off: {lost}\n> ').strip() == "off":
            return
    raise Refused("Nothing was changed. In a script, confirm with --others-are-off")


def run(is_confirmed: bool) -> None:
    if not host.has_data() or not membership.is_member():
        raise Refused(f"{host.NAME} has none of the service's data. Run this on a node that has")
    answering = survivors()
    compare(answering)
    lost = ", ".join(sorted({*host.read("current.json")["all"]} - {host.NAME, *answering})) or "none"
    print(loss(lost), flush=True)
    if not is_confirmed:
        confirm(lost)
        # The question may have been open for long.
        survivors()
    generations.enter(
        generation=next_generation(generations.highest(), time.time()),
        fork={"generation": host.generation(), "timeline": diverged.timeline()},
        membership="first",
        hosts=[],
        configured=None,
    )
    with suppress(Refused, OSError):
        postmaster.kill_patroni()
    print(f"{host.NAME} starts generation {host.generation()}", flush=True)
    switchover.await_primary(Server(), 120)
