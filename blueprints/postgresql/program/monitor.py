"""Measures this node all the time, and does what the primary has to do."""

import os
import time
from collections.abc import Callable
from threading import Thread

import copy_place
import diverged
import end_of_life
import generations
import host
import logins
import membership
import passwords
import postmaster
import provision
import reverts
import switchover
import upgrade_job
import wal_retention
from api import Etcd, patroni, versions
from backup_job import BackupJob
from database import Server
from judge import Lag, Lasting, Refused, Sample, primary_of, seconds_of, version_warning
from kit_disk import PROBE_SECONDS
from lost_clients import LostClients
from watchdog import Watchdog

WARN_AFTER_SECONDS = 30
# How often Patroni is asked whether a primary is still the leader. A demotion shows earlier, in PostgreSQL itself.
CONFIRM_SECONDS = 2
# How long a voter that came first may take to join, once a node with data runs.
JOIN_SECONDS = 120
# How often all nodes are asked for their generation, also those that seem to follow.
ROUND_SECONDS = 10

FACTS = """
select (select setting::bool from pg_file_settings where name = 'default_transaction_read_only' and applied),
       (select string_agg(datname, ', ' order by datname) from pg_db_role_setting join pg_database on oid = setdatabase, unnest(setconfig) one
         where setrole = 0 and one ~* '^default_transaction_read_only=(on|t|y|1)'),
       (select string_agg(name, ', ') from pg_settings where pending_restart),
       (select count(*) from pg_stat_activity where backend_type = 'client backend'),
       (select sum(xact_commit) from pg_stat_database)
"""


class Monitor:
    """Each job has a thread and connections of its own, so that a lost node delays no other job."""

    def __init__(self) -> None:
        self.own: Sample | None = None
        self.silence = "not asked yet"
        self.is_leader = False
        self.lag = Lag()
        # Why no replica replaces the lost primary.
        self.stuck: str | None = None
        # Those with data.
        self.members: dict[str, str] = {}
        # Whether its etcd is part of a majority.
        self.votes = False
        # The digest of the databases that this node has given to the primary.
        self.provided = self._provided_on = ""
        self.problems: dict[str, str] = {}
        self.warnings: list[str] = []
        self.figures: dict[str, float] = {}
        self._upgrade = upgrade_job.UpgradeJob(self.is_primary)
        self._backups = BackupJob(lambda: self.is_primary() and not self._upgrade.is_closed, lambda: self._primary, self.figures)
        self._local, self._admin, self._inspector = Server(), Server(), Server()
        self._remote: dict[tuple[str, str], Server] = {}
        self._primary = ""
        self._confirmed_at = self._sampled_at = self._standby_at = self._provided_at = self._round_at = 0.0
        self._published_drain: bool | None = None
        self._lasting, self._surplus, self._waiting = Lasting(), Lasting(), Lasting()
        self._logged = ""
        # New connections in a row that the server didn't accept.
        self._hangs = 0
        self._witness: Etcd | None = None
        self.watchdog = Watchdog()
        self._passwords = passwords.Passwords()
        # The primary as this replica last saw it, and why it can't catch up with that.
        self._upstream: Sample | None = None
        # The timeline from which it has streamed last.
        self._followed = 0
        self._gap: str | None = None
        self._stranded = Lasting()

    def start(self) -> None:
        jobs = [
            ("etcd", 1, self._follow_members),
            ("generations", 0.5, self._watch_generation),
            ("marks", 1, self._write_mark),
            ("the checks", 5, self._inspect),
            ("the disk", PROBE_SECONDS, self.watchdog.probe),
            ("progress", 1, lambda: self.watchdog.tick(self.own)),
        ]
        data_jobs = [
            ("the server", 0.05, self._sample),
            ("new connections", 1, self._connect_anew),
            ("failover", 1, self.watchdog.give_way),
            ("lost clients", 2, LostClients().end_sessions),
            ("replication", 1, self._compare),
            ("drain", 1, self._drain),
            ("synchronous replicas", 5, self._keep_one_synchronous),
            ("upgrade", 1, self._upgrade.run),
            ("databases", 0.5, self._provide),
            ("backup", 5, self._backups.back_up),
            ("the WAL archive", 5, self._backups.inspect),
            ("copies", 10, copy_place.delete_leftovers),
        ]
        for job in jobs if host.IS_VOTER else jobs + data_jobs:
            Thread(target=self._repeat, args=job, daemon=True).start()

    def health(self) -> tuple[bool, str]:
        """A primary's health doesn't depend on its replicas: load balancers would stop using it."""
        if problem := self.watchdog.problem():
            return False, problem
        if host.IS_VOTER:
            return self._voter_health()
        own = self.own
        if own is None:
            return False, f"PostgreSQL doesn't answer: {host.disk() or generations.problem() or reverts.problem() or host.state().get('patroniProblem') or self.problems.get('etcd', self.silence)}"
        if self._hangs > 1:
            return False, "PostgreSQL accepts no new connections"
        if own.is_primary and self.watchdog.cannot_commit():
            return False, f"the primary can't commit: {self.problems.get('the checks', 'its WAL stands still')}"
        if own.is_primary:
            return self.is_leader, "primary" if self.is_leader else "it acts as a primary, but Patroni doesn't confirm that"
        if (stuck := self.stuck) is not None:
            return False, stuck
        problem = self.lag.problem(time.monotonic(), seconds_of(host.read("current.json")["maxLag"]))
        return problem is None, "replica, up to date" if problem is None else f"the replica {self._gap or problem}"

    def _voter_health(self) -> tuple[bool, str]:
        """A rollout can reach it first, and only continues to the others if it is healthy."""
        if self.votes:
            return True, "voter"
        if host.state().get("membership") == "waiting":
            running = [name for name, peer in host.read("current.json")["online"].items() if peer["runs"]]
            if not self._waiting.filter(time.monotonic(), running, JOIN_SECONDS):
                return True, "voter, waits for a node with data"
        return False, f"the voter has no vote: {generations.problem() or reverts.problem() or self.problems.get('etcd', self.silence)}"

    def is_primary(self) -> bool:
        own = self.own
        return own is not None and own.is_primary and self.is_leader

    def _repeat(self, name: str, seconds: float, job: Callable[[], float | None]) -> None:
        """A job can return a longer pause. A job's problem stays until it succeeds."""
        while True:
            try:
                pause = job()
                self.problems.pop(name, None)
            except Exception as error:
                pause = 60 if name == "backup" else None
                if self.problems.get(name) != str(error):
                    print(f"{name}: {error}", flush=True)
                self.problems[name] = str(error)
            time.sleep(pause or seconds)

    def _sample(self) -> None:
        """Twice a second, and in each round for a moment after a promotion, for which clients are waiting."""
        now, is_standby = time.monotonic(), os.path.exists(host.DATA / "standby.signal")
        self._standby_at = now if is_standby else self._standby_at
        is_promoting = not is_standby and not self.is_leader and now - self._standby_at < 3
        if not is_promoting and now - self._sampled_at < 0.5:
            return
        self._sampled_at = now
        try:
            own = self._local.sample()
        except Refused as error:
            own, self.silence = None, str(error)
        self.is_leader = own is not None and own.is_primary and self._is_confirmed()
        self.own = own
        if (text := self.health()[1]) != self._logged:
            self._logged = text
            print(text, flush=True)

    def _connect_anew(self) -> float | None:
        # If the disk is the cause, a restart wouldn't help, and the watchdog decides.
        if not postmaster.is_hanging() or self.watchdog.is_slow():
            self._hangs = 0
            return None
        # Tries are counted instead of time, because this process may have stood still too.
        self._hangs += 1
        if self._hangs * postmaster.PROBE_SECONDS < seconds_of(host.settings["failoverAfter"]):
            return 0.1
        print("PostgreSQL has accepted no connection for failoverAfter; killing it", flush=True)
        self._hangs = 0
        postmaster.end()
        return None

    def _is_confirmed(self) -> bool:
        if self.is_leader and time.monotonic() - self._confirmed_at < CONFIRM_SECONDS:
            return True
        self._confirmed_at = time.monotonic()
        try:
            return patroni(host.ADDRESS, "GET", "/primary")[0] == 200
        except Refused:
            return False

    def _compare(self) -> None:
        if self.own is None or self.own.is_primary:
            self.lag, self.stuck, self._upstream, self._gap = Lag(), None, None, None
            return
        asked_at = time.monotonic()
        others = self._sample_others()
        primary = primary_of(others)
        self._primary = "" if primary is None else primary.name
        if (own := self.own) is not None:
            self.lag.observe(asked_at, own, primary)
        self.stuck = None if primary else self._why_stuck([host.NAME, *(other.name for other in others)])
        self._upstream = primary
        if primary and host.NAME in primary.senders and primary.timeline != self._followed:
            diverged.forget_failover()
            self._followed = primary.timeline
        self._gap = self._find_gap(own, primary) if own and primary and host.NAME not in primary.senders else None

    def _find_gap(self, own: Sample, primary: Sample) -> str | None:
        """A replica first replays the WAL that it has."""
        if not self._stranded.filter(time.monotonic(), [str(own.position)], 5):
            return None
        return wal_retention.gap_problem(own, self._remote[primary.name, self.members[primary.name]])

    def _why_stuck(self, answering: list[str]) -> str | None:
        try:
            hung = switchover.hung_disks({name: self.members.get(name) for name in answering})
            return switchover.stuck_problem(switchover.succession(Etcd()), {*answering} - {*hung})
        except Refused as error:
            return f"this node reaches no primary, and can't choose one: {error}"

    def _sample_others(self) -> list[Sample]:
        """Asks only the known primary as long as this node streams from it."""
        samples = []
        for name, address in sorted(self.members.items(), key=lambda member: member[0] != self._primary):
            if name == host.NAME:
                continue
            sample = self._remote.setdefault((name, address), Server(name, address)).try_sample()
            samples += [] if sample is None else [sample]
            if sample is not None and sample.is_primary and host.NAME in sample.senders:
                break
        return samples

    def _follow_members(self) -> float:
        etcd = Etcd()
        host.remember(sites=host.placement().sites)
        try:
            members = [member for member in etcd.members() if member.name]
            self.members = {member.name: member.address for member in members if host.holds_data(member.name)}
            voters = {member.name: member.address for member in members if not member.is_learner}
            # Otherwise they may be those of the former generation.
            if not host.REJOIN.exists():
                host.remember(hosts=sorted(member.address for member in members), voters=voters)
            # Members are listed even without a majority.
            recorded = switchover.succession(etcd)
        except Refused as error:
            self.votes = False
            if reverts.is_cut_off():
                host.CUT_OFF.touch()
            # It may have joined again while Patroni kept running.
            membership.promote()
            raise Refused(host.state().get("etcdProblem") or str(error)) from error
        self.votes = True
        host.remember(etcdProblem=None, hasAllWrites=host.NAME in (recorded.primary, *recorded.synchronous))
        return 5

    def _watch_generation(self) -> None:
        """A node of a newer generation doesn't stream from this primary, so a healthy service has nobody to ask."""
        own, names = self.own, []
        if time.monotonic() - self._round_at > ROUND_SECONDS:
            self._round_at, names = time.monotonic(), list(generations.others())
        elif own is not None and (own.is_primary or not self._primary):
            names = [name for name in generations.others() if name not in own.senders and host.holds_data(name)]
        generations.check(names)

    def _write_mark(self) -> float | None:
        """Through another member, because this node's own can't show what the others have lost."""
        if not membership.is_member() or host.AHEAD.exists() or host.is_superseded():
            return None
        last, self._witness = self._witness, None
        witness = last if last and last.is_up() else membership.find(membership.other_hosts())
        if witness is None:
            return None
        reverts.write_mark(witness)
        self._witness = witness
        return 5

    def _drain(self) -> None:
        is_drained = host.read("current.json")["isDrained"]
        if is_drained != self._published_drain:
            Etcd().put(f"shoal-drained/{host.NAME}", "yes" if is_drained else "no")
            self._published_drain = is_drained
        if is_drained and self.is_primary() and len(self.members) > 1:
            switchover.switch()

    def _keep_one_synchronous(self) -> None:
        """A switchover that couldn't clean up leaves all replicas synchronous, so that writes wait for the slowest."""
        own = self.own
        names = sorted(name for name, state in own.senders.items() if state == "sync") if own else []
        if self._surplus.filter(time.monotonic(), names[1:], 2 * switchover.BEGIN_SECONDS):
            switchover.set_synchronous_count(host.ADDRESS, None)

    def _provide(self) -> None:
        wanted, state = host.read("databases.json"), host.state()
        is_recent = wanted["digest"] == self.provided and time.monotonic() - self._provided_at < 5
        primary = host.NAME if self.is_primary() else self._primary
        if is_recent or wanted["digest"] != state.get("databases") or primary not in self.members:
            return
        address = None if primary == host.NAME else self.members[primary]
        if address != self._admin.address:
            self._admin.close()
            self._admin = Server(primary, address)
        is_promoted = primary == host.NAME != self._provided_on
        # A node that is reverted to a snapshot has a value that it has provided before.
        is_rollback = state["isRollback"] or state.get("provided") == wanted["digest"]
        provision.follow(self._admin, wanted["databases"], is_rollback, is_forced=is_promoted)
        host.remember(provided=wanted["digest"])
        self.provided, self._provided_on, self._provided_at = wanted["digest"], primary, time.monotonic()

    def _inspect(self) -> None:
        """Restarts and switchovers cause the `passing` findings too, so those only count when they last."""
        certain = [host.disk(), diverged.warning(), self.is_primary() and generations.warning()]
        passing = [f"{job}: {problem}" for job, problem in list(self.problems.items())] + self._backups.warnings
        try:
            if (own := self.own) is not None:
                if own.is_primary:
                    self._inspector.mark()
                is_read_only, read_only_names, pending, connections, commits = self._inspector.query(FACTS)[0]
                self.figures.update(connections=connections, commits_total=commits)
                synchronous = [name for name, state in own.senders.items() if state == "sync"]
                is_alone = len(self.members) > 1 and not synchronous
                certain += [
                    is_read_only and "the database is read-only, because default_transaction_read_only is on",
                    own.is_primary and read_only_names and f"default_transaction_read_only is on for the database {read_only_names}",
                    own.is_primary and self._passwords.restore_superuser(self._inspector),
                    own.is_primary and logins.warning(self._inspector),
                    own.is_primary and host.placement().notice(host.NAME),
                    own.is_primary and upgrade_job.warning(),
                    own.is_primary and end_of_life.warning(host.version(), time.time()),
                ]
                passing += [
                    own.is_primary and is_alone and "no replica confirms writes, so there is no failover",
                    own.is_primary and host.placement().problem(host.NAME, synchronous),
                    pending and f"these settings need another restart: {pending}",
                    own.is_primary and passwords.warning(self._inspector),
                ]
                if (upstream := own if own.is_primary else self._upstream) and not self.watchdog.is_slow():
                    wal_retention.adjust(self._inspector, upstream)
                if not own.is_primary and (address := self.members.get(primary := self._primary)):
                    passing.append(version_warning(versions(host.ADDRESS), primary, versions(address)))
        finally:
            lasting = self._lasting.filter(time.monotonic(), list(filter(None, passing)), WARN_AFTER_SECONDS)
            self.warnings = [*filter(None, certain), *lasting]
