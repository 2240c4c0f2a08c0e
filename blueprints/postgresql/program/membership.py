"""Joining and leaving the service's nodes. Their etcd grows and shrinks by one member at a time."""

import json
import secrets
import shutil
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor, as_completed
from contextlib import suppress

import diverged
import first_data
import host
import postmaster
from api import Etcd, Member, Unreachable
from database import Server
from judge import Refused, primary_of


def find(addresses: list[str], timeout: float = 5, is_wanted: Callable[[Etcd], bool] = Etcd.is_up) -> Etcd | None:
    """Another member that has a majority."""
    pool = ThreadPoolExecutor(len(addresses) + 1)
    asked = {pool.submit(is_wanted, Etcd(address, timeout)): address for address in {*addresses} - {host.ADDRESS}}
    pool.shutdown(wait=False)
    return next((Etcd(asked[answer]) for answer in as_completed(asked) if answer.result()), None)


def other_hosts() -> list[str]:
    """The other members of etcd, when this node last saw them."""
    return [address for address in host.state().get("hosts", []) if address != host.ADDRESS]


def is_alone() -> bool:
    return is_member() and not other_hosts() and host.read("current.json")["all"] == [host.NAME]


def has_lost_data() -> bool:
    """A single node has no peer to copy from. An upgrade has no data while it switches."""
    is_switching = (host.state().get("upgrade") or {}).get("phase") == "switch"
    return is_alone() and not host.has_data() and not is_switching


def start_over() -> None:
    """With its units stopped. `prepare` then treats this node like a new host."""
    set_etcd_aside()
    (host.HOME / "state.json").unlink()


def forget_marks() -> None:
    host.remember(marks={})
    host.AHEAD.unlink(missing_ok=True)


def set_etcd_aside() -> None:
    """At its next start, etcd joins as a new member."""
    if host.ETCD_DATA.exists():
        aside = host.ETCD_DATA.with_suffix(".damaged")
        print(f"moving etcd's data to {aside}", flush=True)
        shutil.rmtree(aside, ignore_errors=True)
        host.ETCD_DATA.rename(aside)


def peer_addresses() -> list[str]:
    return [peer["address"] for peer in host.read("current.json")["online"].values()]


def is_member() -> bool:
    return host.state().get("membership") in ("first", "waiting", "joined")


def prepare() -> None:
    """Gets the data and the password. The node joins etcd when that starts."""
    forget_marks()
    host.remember(voters={}, former={}, newer=0)
    newest = host.read("current.json")["generation"]
    etcd = find(peer_addresses(), is_wanted=lambda one: (found := one.generation()) is not None and found >= newest)
    if etcd is None:
        require_first()
        if host.IS_VOTER:
            shutil.rmtree(host.ETCD_DATA, ignore_errors=True)
            host.remember(membership="waiting", hosts=[])
            return
        # From a failed attempt to join a service that is gone.
        host.remember(version=None)
        password = secrets.token_urlsafe(32)
        if not host.has_data():
            host.remember(newDefaults=True)
        first_data.create(password)
        host.remember(membership="first", password=password)
        return
    require_same_data(etcd)
    decided = decisions(etcd)
    if host.has_data() and decided["generation"] != host.generation():
        diverged.set_aside()
    host.remember(**decided)
    if not host.has_data() and not host.IS_VOTER:
        members = [member for member in etcd.members() if host.holds_data(member.name)]
        samples = [Server(member.name, member.address).try_sample() for member in members]
        primary = primary_of([sample for sample in samples if sample is not None])
        if primary is None:
            raise Refused(f"no primary answers, so there is nothing to copy. On another node, run: {host.COMMAND} status")
        first_data.copy(primary.name, next(member.address for member in members if member.name == primary.name))
    # Data that is left from an earlier membership may be that of a former primary. Patroni rewinds it.
    shutil.rmtree(host.ETCD_DATA, ignore_errors=True)
    host.remember(membership="joined")


def decisions(etcd: Etcd) -> dict:
    """What the first node has published, for this node's state."""
    password = etcd.get("shoal-password")
    if password is None:
        raise Refused("the service's first node is still starting")
    return {
        "password": password,
        "hosts": [member.address for member in etcd.members()],
        "newDefaults": etcd.get("shoal-new-defaults") == "yes",
        "backupsSince": int(etcd.get("shoal-backups-since") or 0),
        "fork": json.loads(etcd.get("shoal-fork") or "null"),
        "generation": int(etcd.get("shoal-generation") or 0),
    }


def publish(etcd: Etcd) -> bool:
    """Fills a new etcd. Others wait for the password, and for their generation."""
    state = host.state()
    try:
        etcd.put("shoal-new-defaults", "yes" if state.get("newDefaults") else "no")
        etcd.put("shoal-backups-since", str(state.get("backupsSince", 0)))
        etcd.put("shoal-fork", json.dumps(state.get("fork")))
        etcd.put("shoal-generation", str(host.generation()))
        etcd.put("shoal-password", state["password"])
        return True
    except Refused:
        return False


def require_first() -> None:
    """A second, empty database must never arise because the real one can't be reached."""
    peers = host.read("current.json")
    for name in peers["all"]:
        if name == host.NAME:
            continue
        if name not in peers["online"] and not host.holds_data(name):
            continue
        if name not in peers["online"]:
            raise Refused(f"{name} is offline and may have the data, so no new database is created. Start it, or remove it from the service")
        try:
            Etcd(peers["online"][name]["address"]).members()
            problem = "its etcd has no majority"
        except Refused as error:
            is_absent = isinstance(error, Unreachable) and error.is_closed and not peers["online"][name]["runs"]
            problem = "" if is_absent or not host.holds_data(name) else str(error)
        if problem:
            raise Refused(f"{name} may run this database, but can't be joined: {problem}. If no node has the data, restore with one node in the spec")
    if host.state().get("membership") == "left" and not host.IS_VOTER:
        raise Refused(f"this node left the service earlier, so its data may be outdated. Start with the node that ran it last, or delete {host.HOME}")


def require_same_data(etcd: Etcd) -> None:
    theirs = etcd.get("initialize")
    if host.has_data() and theirs and theirs != (ours := first_data.system_id()):
        raise Refused(f"{host.DATA} holds another database (system identifier {ours}, but the service has {theirs}). Move {host.HOME} away, or remove this node from the service")


def check_start() -> None:
    """A node that once ran the service alone is still a member of its own etcd, and would become a second primary."""
    if etcd := find(peer_addresses()):
        require_same_data(etcd)


def is_tidy() -> bool:
    return host.state().get("peers") == host.read("current.json")["all"]


def tidy() -> None:
    """Removes members that the spec no longer lists and that are gone. Running ones leave by themselves."""
    wanted = host.read("current.json")["all"]
    etcd = find(peer_addresses()) or Etcd()
    if etcd.is_up():
        require_same_data(etcd)
        for member in etcd.members():
            is_listed = member.name in wanted or member.address in [host.ADDRESS, *peer_addresses()]
            if not is_listed and not Etcd(member.address).is_up():
                print(f"removing {member.name or member.address} from etcd")
                remove(etcd, member)
    host.remember(peers=wanted)


def remove(etcd: Etcd, member: Member) -> None:
    change(etcd, "remove", ID=member.id)


def change(etcd: Etcd, verb: str, **body: object) -> dict:
    """etcd refuses a change until all its members have been connected for five seconds."""
    deadline = time.monotonic() + 20
    while True:
        try:
            return etcd.call(f"cluster/member/{verb}", **body)
        except Refused:
            if time.monotonic() > deadline:
                raise
            time.sleep(0.5)


def etcd_options() -> list[str]:
    """What etcd needs at its first start. Adds this node to the others as a learner, which has no vote yet."""
    # Without a log, etcd would start a cluster of its own.
    if any(host.ETCD_DATA.glob("member/wal/*.wal")):
        return []
    set_etcd_aside()
    if "membership" not in host.state():
        raise Refused("this node hasn't been prepared yet")
    own = host.url(host.ADDRESS, host.settings["etcdPeerPort"])
    if is_alone():
        # Patroni's next start fills the new etcd.
        host.remember(membership="first", configured=None, marks={})
        with suppress(Refused, OSError):
            postmaster.kill_patroni()
    if host.state().get("membership") == "first":
        return [f"--initial-cluster={host.NAME}={own}", f"--initial-cluster-token={secrets.token_hex(8)}"]
    etcd = find(host.state().get("hosts", []) + peer_addresses())
    if etcd is None:
        raise Refused("this node has no etcd data, and reaches no other member with a majority")
    host.remember(**decisions(etcd))
    for member in etcd.members():
        if member.name == host.NAME or member.address == host.ADDRESS:
            remove(etcd, member)
    added = change(etcd, "add", peerURLs=[own], isLearner=True)
    members = [f"{one.get('name', host.NAME)}={one['peerURLs'][0]}" for one in added["members"]]
    return [f"--initial-cluster={','.join(members)}", "--initial-cluster-state=existing"]


def promote() -> None:
    etcd = find(other_hosts())
    try:
        for member in [] if etcd is None else etcd.members():
            if member.address == host.ADDRESS and member.is_learner:
                etcd.call("cluster/member/promote", ID=member.id)
    except Refused:
        pass  # It hasn't caught up yet.


def become_voter(meanwhile: Callable[[], None]) -> Etcd:
    """Waits until this node's etcd answers, and has it promoted if it is a learner."""
    own = Etcd()
    while True:
        meanwhile()
        is_first = host.state()["membership"] == "first"
        if not host.is_superseded() and not host.REJOIN.exists() and (publish(own) if is_first else own.is_up()):
            break
        time.sleep(1)
        promote()
    host.remember(membership="joined")
    return own


def leave() -> None:
    """The others then count their majority without this node. The last node with data stays a member. The data stays."""
    etcd = find(host.state().get("hosts", []))
    members = [] if etcd is None else etcd.members()
    others = [member for member in members if member.address != host.ADDRESS]
    if not host.IS_VOTER and not any(host.holds_data(member.name) for member in others):
        # It must be able to start alone later.
        for member in others:
            remove(Etcd(), member)
        return
    for member in members:
        if member.address == host.ADDRESS:
            remove(etcd, member)
    host.remember(membership="left")
    shutil.rmtree(host.ETCD_DATA, ignore_errors=True)
    print("left the service's etcd")
