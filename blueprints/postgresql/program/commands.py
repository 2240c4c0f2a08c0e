"""The commands for operators."""

import json
import shutil
import sys
from contextlib import suppress
from datetime import datetime, timezone

import backups
import diverged
import generations
import host
import membership
import postmaster
import reverts
import switchover
import upgrade_job
import wal_retention
from api import Etcd, patroni
from database import Server
from judge import Refused, Succession, link_problem, primary_of


def show(rows: list[dict], as_json: bool) -> None:
    if as_json:
        print(json.dumps(rows, indent=2))
        return
    cells = [[key.upper() for key in rows[0]], *(["-" if cell is None else str(cell) for cell in row.values()] for row in rows)]
    widths = [max(map(len, column)) for column in zip(*cells)]
    for row in cells:
        print("  ".join(cell.ljust(width) for cell, width in zip(row, widths)).rstrip())


def status(as_json: bool) -> int:
    """Exits with 1 if any node has a problem, or if there is no failover, or none to another site."""
    if problem := generations.problem():
        raise Refused(problem)
    etcd = Etcd() if Etcd().is_up() else membership.find(membership.other_hosts(), timeout=2) or Etcd()
    nodes = switchover.servers(etcd)
    samples = {name: server.try_sample() for name, server in sorted(nodes.items())}
    hung = switchover.hung_disks(switchover.addresses(etcd))
    primary = primary_of([sample for sample in samples.values() if sample is not None])
    try:
        recorded, note = switchover.succession(etcd), None
    except Refused as error:
        recorded, note = Succession(False, "", []), f"there is no failover, because etcd has no majority ({error})"
    successors = [] if primary is None else recorded.successors(primary)
    if primary is None:
        working = [name for name, sample in samples.items() if sample and name not in hung]
        note = note or upgrade_job.lock_problem(etcd) or switchover.stuck_problem(recorded, working)
    elif len(nodes) > 1 and not successors:
        note = note or f"no replica is synchronous, so none would replace {primary.name} automatically"
    else:
        note = note or host.placement().problem(primary.name, successors)
    rows = []
    for name, sample in samples.items():
        row = {"node": name, "role": None, "system": None, "behind": None, "problem": "doesn't answer"}
        if sample is not None and sample is primary:
            row |= {"role": "primary", "system": sample.system_id, "problem": None}
        elif sample is not None:
            problem = link_problem(sample, primary) or (None if primary.name in hung else switchover.problem_of(nodes[name], nodes[primary.name]))
            if primary and problem == f"doesn't stream from {primary.name}":
                problem = wal_retention.gap_problem(sample, nodes[primary.name]) or problem
            behind = None if primary is None else max(0, primary.position - sample.position)
            row |= {"role": "synchronous" if name in successors else "replica", "system": sample.system_id, "behind": behind, "problem": problem}
        if name == host.NAME and etcd.address != host.ADDRESS:
            row["problem"] = reverts.problem() or host.state().get("etcdProblem") or "its etcd doesn't answer"
        rows.append(row)
    for name, address in sorted(switchover.addresses(etcd).items()):
        if name not in nodes:
            problem = None if Etcd(address, timeout=2).is_up() else "has no vote"
            rows.append({"node": name, "role": "voter", "system": None, "behind": None, "problem": problem})
    rows = [row | {"problem": "its disk hangs"} if row["node"] in hung else row for row in rows]
    show(rows, as_json)
    for warning in filter(None, [note, generations.warning(), diverged.warning()]):
        print(f"warning: {warning}", file=sys.stderr)
    return int(note is not None or any(row["problem"] for row in rows))


def list_backups(as_json: bool) -> None:
    rows = [
        {
            "backup": backup["label"],
            "type": backup["type"] + (" (damaged)" if backup.get("error") and not as_json else ""),
            "finished": datetime.fromtimestamp(backup["timestamp"]["stop"], timezone.utc).isoformat(),
            "bytes": backup["info"]["repository"]["delta"],
            **({"isDamaged": bool(backup.get("error"))} if as_json else {}),
        }
        for backup in backups.stored()
    ]
    if rows or as_json:
        show(rows, as_json)
    else:
        print("There are no backups yet.")


def back_up(is_full: bool) -> None:
    backups.stored()
    if not Server().sample().is_primary:
        raise Refused(f"{host.NAME} is a replica. Run this on the primary; see: {host.COMMAND} status")
    print("Making a backup ...", flush=True)
    backups.make("full" if is_full else "incr")
    made = backups.stored()[-1]
    if made.get("error"):
        raise Refused(f"The backup {made['label']} has a damaged page, so older backups are kept. {backups.damaged_files(made)}")
    print(f"Made the backup {made['label']}.")


def start_afresh() -> None:
    """Discards the data of PostgreSQL and etcd. It needs neither this node's etcd nor its Patroni."""
    etcd = membership.find(membership.other_hosts() + membership.peer_addresses())
    primary = etcd and primary_of(switchover.samples_of(switchover.servers(etcd)))
    if not primary or primary.name == host.NAME or etcd.get("leader") != primary.name:
        raise Refused(f"No other node is the primary, so {host.NAME} may have the last good copy. Nothing was changed")
    host.REJOIN.touch()
    with suppress(Refused, OSError):
        postmaster.kill_patroni()
    discarded = host.HOME / "data.discarded"
    shutil.rmtree(discarded, ignore_errors=True)
    if not host.IS_VOTER and host.DATA.exists():
        host.DATA.rename(discarded)
    membership.forget_marks()
    shutil.rmtree(discarded, ignore_errors=True)


def rebuild() -> None:
    """Patroni refuses this on the primary, and while there is none."""
    if reverts.problem() or not Etcd().is_up():
        start_afresh()
    elif host.IS_VOTER:
        raise Refused(f"{host.NAME} only votes, and has no data to rebuild")
    else:
        code, text = patroni(host.ADDRESS, "POST", "/reinitialize", {"force": True})
        if code != 200:
            raise Refused(f"Patroni refused to rebuild {host.NAME}: {text}")
    print(f"{host.NAME} is {'joining again' if host.IS_VOTER else 'copying the data from the primary'}. To see when it is done: {host.COMMAND} status")
