"""
Finds nodes that were reverted to a snapshot. Neither etcd nor Patroni expects a disk to go back in time.

Each node writes a growing number, its mark, to etcd, and remembers it. If etcd has a higher mark, the node
was reverted. If etcd has a lower one, the majority was.
"""

import socket
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from itertools import compress

import first_data
import host
import membership
import postmaster
import switchover
from api import Etcd, ask_monitor
from judge import Marks, Refused, covers, lacks_majority

STANDBY_STATES = ("in archive recovery", "shut down in recovery")


def remembered() -> Marks:
    """All nodes' marks, when this node last read them from etcd."""
    return dict(host.state().get("marks", {}))


def ask_monitors() -> list[Marks | None]:
    """What each other node remembers; None if it is silent."""
    with ThreadPoolExecutor() as pool:
        return list(pool.map(lambda address: ask_monitor(address, "/marks"), membership.other_hosts()))


def is_forgotten(marks: Marks) -> bool:
    """Whether these have a mark of this node that it doesn't remember writing."""
    return marks.get(host.NAME, 0) > int(host.state().get("sent", 0))


def check(etcd: Etcd) -> Marks:
    """Returns etcd's marks. After a revert on either side, it records that and ends Patroni."""
    # The monitor may write a mark meanwhile, so the lower bound is read before, and the upper one after.
    confirmed = remembered().get(host.NAME, 0)
    marks = etcd.marks()
    is_ahead = marks.get(host.NAME, 0) < confirmed
    flag = host.AHEAD if is_ahead else host.REVERTED
    if (is_ahead or is_forgotten(marks)) and not flag.exists():
        flag.touch()
        print(problem(), flush=True)
        with suppress(Refused, OSError):
            postmaster.kill_patroni()
    return marks


def write_mark(etcd: Etcd) -> None:
    marks = check(etcd)
    if host.AHEAD.exists():
        return
    before = marks.get(host.NAME, 0)
    # With a plain counter, a reverted node would write the same marks again.
    mark = max(before + 1, host.state().get("sent", 0), int(time.time()))
    host.remember(marks=marks, sent=mark)
    etcd.replace_mark(before, mark)


def problem() -> str | None:
    if host.AHEAD.exists():
        return (
            "the other nodes were reverted to older data, so this node has stopped to keep its newer data. "
            f"To discard that: {host.COMMAND} rebuild --yes"
        )
    if host.REVERTED.exists():
        return "this node was reverted to older data, and waits for another node to be the primary"
    return None


def is_cut_off() -> bool:
    """Whether too few hosts answer for a majority. A refused connection is an answer."""
    voters: dict[str, str] = host.state().get("voters", {})

    def is_unreachable(name: str) -> bool:
        try:
            socket.create_connection((voters[name], host.settings["etcdPeerPort"]), timeout=1).close()
        except OSError as error:
            return not isinstance(error, ConnectionRefusedError)
        return False

    others = [name for name in voters if name != host.NAME]
    with ThreadPoolExecutor() as pool:
        unreachable = list(compress(others, pool.map(is_unreachable, others)))
    return lacks_majority(voters, unreachable, host.read("current.json")["all"])


def wait_while_cut_off() -> None:
    """
    The others may be reverted meanwhile. A running etcd could then win an election before `check` notices
    that, and append its own history to theirs.
    """
    while is_cut_off():
        host.CUT_OFF.touch()
        host.remember(
            etcdProblem="this node reaches no majority of the service's nodes, so its etcd waits for them"
        )
        time.sleep(0.5)
    if host.CUT_OFF.exists():
        host.CUT_OFF.unlink()
        host.remember(etcdProblem=None)


def is_ahead() -> bool:
    """Whether joining the others would overwrite writes that they have lost."""
    if not host.AHEAD.exists() and (etcd := membership.find(membership.other_hosts(), timeout=2)):
        with suppress(Refused):
            check(etcd)
    return host.AHEAD.exists()


def wait_while_ahead() -> None:
    """Until `rebuild`, or until the others were reverted again and have decided nothing since."""
    while is_ahead():
        time.sleep(2)
        if all(marks is not None and covers(remembered(), marks) for marks in ask_monitors()):
            host.AHEAD.unlink(missing_ok=True)


def wait_until_replaced(etcd: Etcd) -> None:
    """Patroni would promote a reverted primary or synchronous replica, and rewind the others to its data."""
    if membership.other_hosts():
        check(etcd)
    if host.AHEAD.exists():
        raise Refused(problem())
    if not host.REVERTED.exists():
        return
    while host.REVERTED.exists() and not step_down(etcd):
        if host.is_superseded() or host.state()["membership"] == "first":
            raise Refused("the service has a newer generation")
        time.sleep(1)
    if host.has_data() and first_data.control("Database cluster state") not in STANDBY_STATES:
        # After a boot, another process can have that ID.
        (host.DATA / "postmaster.pid").unlink(missing_ok=True)
        first_data.make_standby(host.DATA)
    host.REVERTED.unlink(missing_ok=True)


def step_down(etcd: Etcd) -> bool:
    """Returns whether this node has no claim to lead any more, and has written a new mark."""
    try:
        etcd.delete_if("leader", host.NAME)
        recorded = switchover.succession(etcd)
        return host.NAME not in (recorded.primary, *recorded.synchronous) and not is_forgotten(etcd.marks())
    except Refused:
        return False
