"""Changes of the primary that Patroni doesn't make by itself."""

import json
import time
from collections.abc import Callable, Collection

import diverged
import host
from api import Etcd, Member, ask_monitor, patroni
from database import Server
from judge import Refused, Sample, Succession, failover_loss, keeps_majority, primary_of, takeover_problem

# How long a switchover waits for Patroni to accept its candidate.
BEGIN_SECONDS = 20
# In etcd: the hang that an operator wants to end with a failover. See watchdog.py.
FENCE_KEY = "shoal-fence"


def servers(etcd: Etcd | None = None) -> dict[str, Server]:
    return servers_at(addresses(etcd))


def servers_at(members: dict[str, str]) -> dict[str, Server]:
    return {name: Server(name, address) for name, address in members.items() if host.holds_data(name)}


def addresses(etcd: Etcd | None = None) -> dict[str, str]:
    """Of all members, by name."""
    if host.CUT_OFF.exists():
        return host.state()["voters"]
    return {member.name: member.address for member in (etcd or Etcd()).members() if member.name}


def succession(etcd: Etcd) -> Succession:
    recorded = json.loads(etcd.get("sync") or "{}")
    names = (recorded.get("sync_standby") or "").split(",")
    return Succession(etcd.get("leader") is not None, recorded.get("leader") or "", [name for name in names if name])


def stuck_problem(recorded: Succession, answering: Collection[str]) -> str | None:
    if not recorded.is_stuck(answering):
        return None
    lost = recorded.primary
    return f"the primary {lost} is lost, and no replica is known to have all its writes. Start {lost}, or run: {host.COMMAND} failover NODE"


def hung_disks(nodes: dict[str, str | None]) -> dict[str, str]:
    """The nodes whose disks hang, each with the name of its hang. `nodes`: addresses by name."""
    reports = {name: ask_monitor(host.route(address), "/disk") for name, address in nodes.items() if address}
    return {name: report["hang"] for name, report in reports.items() if report and report.get("hang")}


def samples_of(nodes: dict[str, Server]) -> list[Sample]:
    """Of those that answer."""
    return [sample for server in nodes.values() if (sample := server.try_sample())]


def require_node(nodes: dict[str, Server], name: str) -> None:
    if not host.holds_data(name):
        raise Refused(f"{name} only votes, and has no data. Choose one of: {', '.join(sorted(nodes))}")
    if name not in nodes:
        raise Refused(f"There is no node {name} in this service. Its nodes: {', '.join(sorted(nodes))}")


def retry(seconds: float, problem: Callable[[], str | None]) -> str | None:
    """Returns the problem that is left after this time."""
    deadline = time.monotonic() + seconds
    while (found := problem()) is not None and time.monotonic() < deadline:
        time.sleep(0.2)
    return found


def problem_of(replica: Server, primary: Server) -> str | None:
    """Writes on the primary, and waits until that has arrived."""
    primary.mark()
    written = primary.sample()

    def compare() -> str | None:
        sample = replica.try_sample()
        return "doesn't answer" if sample is None else takeover_problem(sample, written)

    return retry(5, compare)


def choose(nodes: dict[str, Server], primary: Sample, wanted: str | None) -> str:
    if wanted is not None:
        require_node(nodes, wanted)
    others = sorted(set(nodes) - {primary.name}, key=lambda name: (primary.senders.get(name) != "sync", name))
    problems = []
    for name in others if wanted is None else [wanted]:
        is_drained = Etcd().get(f"shoal-drained/{name}") == "yes"
        problem = "is drained" if is_drained else problem_of(nodes[name], nodes[primary.name])
        if problem is None:
            return name
        problems.append(f"{name} {problem}")
    raise Refused(f"{primary.name} stays the primary: {'; '.join(problems) or 'there is no replica'}")


def switch(wanted: str | None = None, is_leaving: bool = False) -> None:
    """
    Raises Refused unless the new primary has proven that it has the same data, and has a successor of its own.

    `is_leaving`: the former primary won't stay as a replica.
    """
    nodes = servers()
    primary = primary_of(samples_of(nodes))
    if primary is None:
        raise Refused(f"No primary answers. See: {host.COMMAND} status")
    if wanted == primary.name:
        print(f"{wanted} is the primary already")
        return
    name = choose(nodes, primary, wanted)
    print(f"{name} has the data of {primary.name}; switching over", flush=True)
    address = nodes[primary.name].address or ""
    # Patroni only promotes a synchronous replica.
    is_async = primary.senders.get(name) != "sync"
    if is_async:
        set_synchronous_count(address, len(nodes) - 1)
    try:
        problem = retry(BEGIN_SECONDS, lambda: ask_patroni(address, primary.name, name))
    finally:
        if is_async:
            set_synchronous_count(nodes[name].address or "", None)
    if problem is not None:
        raise Refused(f"Patroni refused the switchover: {problem}")
    await_primary(nodes[name])
    if (len(nodes) > 2 or not is_leaving) and not await_successor(nodes[name]):
        raise Refused(f"{name} is the primary, but no replica became synchronous, so there is no failover. See: {host.COMMAND} status")


def set_synchronous_count(address: str, count: int | None) -> None:
    """None restores the default of one."""
    patroni(address, "PATCH", "/config", {"synchronous_node_count": count})


def await_primary(node: Server, seconds: float = 30) -> None:
    if retry(seconds, lambda: None if (new := node.try_sample()) and new.is_primary else "not yet"):
        raise Refused(f"{node.name} didn't become the primary. See: {host.COMMAND} status")
    print(f"{node.name} is the primary", flush=True)


def await_successor(primary: Server) -> bool:
    """Until a replica is synchronous, none would replace the primary."""
    etcd = Etcd()

    def problem() -> str | None:
        try:
            names = succession(etcd).successors(primary.sample())
        except Refused as error:
            return str(error)
        if not names:
            return "not yet"
        print(f"{names[0]} is its synchronous replica", flush=True)
        return None

    return retry(60, problem) is None


def fail_over(name: str, is_confirmed: bool) -> None:
    """Promotes a replica that Patroni wouldn't promote, because it may lack confirmed writes, or the primary's disk hangs."""
    etcd, nodes = Etcd(), servers()
    require_node(nodes, name)
    hung = hung_disks({one: server.address for one, server in nodes.items()})
    if name in hung:
        raise Refused(f"The disk of {name} hangs. Choose another node")
    samples = {sample.name: sample for sample in samples_of({one: nodes[one] for one in nodes if one not in hung})}
    if primary := primary_of(list(samples.values())):
        raise Refused(f"{primary.name} is the primary and answers. To change it without a loss, run: {host.COMMAND} switchover {name}")
    if name not in samples:
        raise Refused(f"PostgreSQL on {name} doesn't answer. See: {host.COMMAND} status")
    if not etcd.is_up():
        raise Refused(f"etcd has no majority, or doesn't run on {host.NAME}, so no primary can be chosen. Start more nodes. If they are lost, run as root on {name}: {host.COMMAND} force-quorum")
    recorded = succession(etcd)
    must_fence = recorded.primary in hung
    if not must_fence and not recorded.is_stuck(samples):
        raise Refused(f"An automatic failover is still possible. Wait for {host.settings['failoverAfter']}, then see: {host.COMMAND} status")
    last_position = json.loads(etcd.get("status") or "{}").get("optime", 0)
    complete = [one for one in recorded.synchronous if one in samples]
    if complete and name not in complete:
        raise Refused(f"{complete[0]} has all confirmed writes, and {name} may not. Choose {complete[0]}")
    print(f"{name} has all confirmed writes." if complete else failover_loss(samples[name], list(samples.values()), recorded.primary, last_position), flush=True)
    if not is_confirmed:
        advice = "" if complete else f" To lose nothing, {'repair the disk of' if recorded.primary in hung else 'start'} {recorded.primary}."
        raise Refused(f"Nothing was changed.{advice} To continue: {host.COMMAND} failover {name} --yes")
    if must_fence:
        await_fence(etcd, nodes[recorded.primary], hung[recorded.primary])
    # Patroni promotes a synchronous replica by itself.
    if not complete:
        for lost in {recorded.primary, *recorded.synchronous}:
            etcd.put(diverged.LEFT_BEHIND + lost, "yes")
        status, text = patroni(nodes[name].address or "", "POST", "/failover", {"candidate": name}, timeout=60)
        if status == 412:
            raise Refused(f"Patroni refused the failover: {text}")
    await_primary(nodes[name])
    if len(samples) == 1 or not await_successor(nodes[name]):
        print("no replica is synchronous, so there is no automatic failover yet")


def await_fence(etcd: Etcd, primary: Server, hang: str) -> None:
    """Has the primary's monitor kill its server, and give up the leader key."""
    etcd.put_for(FENCE_KEY, hang, 20)

    def problem() -> str | None:
        report = ask_monitor(host.route(primary.address or ""), "/disk") or {}
        return None if report.get("isFenced") and etcd.get("leader") != primary.name else "not yet"

    if retry(30, problem):
        raise Refused(f"{primary.name} didn't stop. If its disk still hangs, power it off")
    print(f"{primary.name} has stopped", flush=True)


def ask_patroni(address: str, leader: str, candidate: str) -> str | None:
    """Only 412 means that nothing has begun. Any other result is measured afterwards."""
    status, text = patroni(address, "POST", "/switchover", {"leader": leader, "candidate": candidate}, timeout=60)
    return text if status == 412 else None


def hand_over(is_removal: bool) -> None:
    """Makes this node dispensable, or raises Refused."""
    own = Server().try_sample()
    if not Etcd().is_up() and (own is None or not own.is_primary):
        print("this node has no part in the database now")
        return
    voters = [member for member in Etcd().members() if not member.is_learner]
    down = [member for member in voters if member.address != host.ADDRESS and not Etcd(member.address).is_up()]
    require_majority(voters, down)
    if own is not None and own.is_primary and sum(host.holds_data(member.name) for member in voters) > 1:
        switch(is_leaving=is_removal)
    elif own is not None and own.is_primary and not is_removal:
        print("there is no replica, so the database is unavailable while it restarts")


def require_majority(voters: list[Member], down: list[Member]) -> None:
    if not keeps_majority(len(voters), len(voters) - len(down) - 1):
        names = ", ".join(member.name for member in down)
        raise Refused(f"etcd is down on {names}, and would lose its majority without {host.NAME}. Repair that first")
