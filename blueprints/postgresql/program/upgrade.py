"""The commands upgrade, upgrade-rollback and upgrade-confirm."""

import json
import time
from argparse import ArgumentParser
from collections.abc import Callable
from contextlib import suppress
from datetime import datetime, timezone

import backups
import diverged
import generations
import host
import postmaster
import switchover
import upgrade_checks
import upgrade_data
import upgrade_job
from api import Etcd
from database import Server
from dumps import ASKS, primary
from judge import Refused
from lineage import next_generation
from upgrade_rules import NEEDED


def add_commands(command: Callable[[str, str, object], ArgumentParser]) -> None:
    start = command(
        "upgrade", "Upgrade to a newer major version", lambda given: upgrade(given.version, given.yes)
    )
    start.add_argument("version", type=int, choices=NEEDED, help="the new major version")
    back = command(
        "upgrade-rollback", "Return to the data from before the upgrade", lambda given: roll_back(given.yes)
    )
    end = command(
        "upgrade-confirm", "Delete the data that was kept for a rollback", lambda given: confirm(given.yes)
    )
    for one in (start, back, end):
        one.add_argument("--yes", action="store_true", help="do it (default: only show what would happen)")


def say(text: str) -> None:
    print(text, flush=True)


def action(words: str) -> str:
    return f"shoal service run {host.SERVICE} {words}"


def require_idle() -> None:
    if upgrade_job.plan():
        raise Refused(f"An upgrade or its rollback is in progress on {host.NAME}. Wait until it has ended")


def upgrade(version: int, is_confirmed: bool) -> int:
    require_idle()
    server, former = primary(), host.version()
    if version == former:
        finish()
        return 0
    if version < former:
        raise Refused(
            f"The service runs PostgreSQL {former}. To undo an upgrade: {action('upgrade-rollback')}"
        )
    size = upgrade_checks.check(server, version)
    say(f"All checks have passed for PostgreSQL {former} to {version}, with {size >> 20} MiB of data.")
    if not host.settings["hasBackups"]:
        say("The service's backups are turned off, so none is made.")
    if not is_confirmed:
        return ASKS
    back_up()
    # Shortens the shutdown.
    server.query("checkpoint")
    server.close()
    carry_out("convert", version)
    say(f"Test your applications. Then run: {action('upgrade-confirm')}")
    return 0


def back_up() -> None:
    if host.settings["hasBackups"]:
        backups.make("incr")
        say(f"Made the backup {backups.stored()[-1]['label']}.")


def carry_out(phase: str, version: int) -> None:
    """The monitor and Patroni's unit do the work, so it doesn't depend on this process."""
    generation = next_generation(generations.highest(), time.time())
    planned = {"phase": phase, "version": version, "from": host.generation(), "generation": generation}
    host.remember(upgrade=planned, upgradeProblem=None)
    while upgrade_job.plan():
        time.sleep(0.5)
    if problem := host.state().get("upgradeProblem"):
        raise Refused(
            f"{problem}\nThe service continues with PostgreSQL {host.version()}, and its data is unchanged."
        )
    finish()


def finish() -> None:
    """Waits for the clients' return and the backup. The limit allows 10 MB/s."""
    server, version = Server(), host.version()
    size = sum(file.stat().st_size for file in (upgrade_data.KEPT / "base").glob("*/*"))
    seconds = 600 + size / 10**7

    def closed() -> str | None:
        try:
            return "no replica is synchronous yet" if upgrade_data.is_closed(server) else None
        except Refused as error:
            return str(error)

    if problem := switchover.retry(seconds, closed):
        raise Refused(
            f"Clients can't connect to PostgreSQL {version} yet: {problem}. See: {action('status')}"
        )
    say(f"PostgreSQL {version} serves clients.")
    deadline = time.monotonic() + seconds
    while host.settings["hasBackups"] and not backups.stored():
        if time.monotonic() > deadline:
            raise Refused(f"There is no full backup yet. Make one: {action('backup full')}")
        time.sleep(2)
    if host.settings["hasBackups"]:
        say(f"Its first full backup is {backups.stored()[0]['label']}.")


def roll_back(is_confirmed: bool) -> int:
    require_idle()
    if lock := Etcd().get(upgrade_job.LOCK):
        return abandon(json.loads(lock), is_confirmed)
    kept, version = host.state().get("kept"), host.version()
    if not kept or kept["version"] >= version:
        raise Refused(f"{host.NAME} keeps no data from before an upgrade")
    if int(Etcd().get(upgrade_job.CONFIRMED) or 0) >= kept["generation"]:
        raise Refused("The upgrade is confirmed, so the data from before it is being deleted")
    if host.NAME not in kept["complete"]:
        raise Refused(f"{host.NAME} may lack writes. Add --node with one of: {', '.join(kept['complete'])}")
    if host.read("current.json")["majorVersion"]:
        raise Refused("Remove majorVersion from the spec first")
    since = datetime.fromtimestamp(kept["generation"], timezone.utc)
    say(
        f"The service returns to PostgreSQL {kept['version']}, and its data of {since:%Y-%m-%d %H:%M:%S} UTC."
    )
    if not is_confirmed:
        return ASKS
    carry_out("rollback", kept["version"])
    say(f"Each node keeps the data of PostgreSQL {version}. To delete it: {action('upgrade-confirm')}")
    return 0


def abandon(lock: dict[str, int | str], is_confirmed: bool) -> int:
    """Continues without a node that was lost while it upgraded. If it returns, its generation is older."""
    node = str(lock["node"])
    if node == host.NAME or generations.ask([node]):
        raise Refused(f"{node} is upgrading the data. Wait until that has ended")
    complete = switchover.succession(Etcd()).synchronous
    if host.NAME not in complete:
        raise Refused(
            f"{host.NAME} may lack writes. Start {node}, or add --node {' or '.join(complete) or node}"
        )
    say(f"{node} was lost during the upgrade. {host.NAME} has all confirmed writes, and will be the primary.")
    if not is_confirmed:
        return ASKS
    fork = {"generation": host.generation(), "timeline": diverged.timeline()}
    upgrade_job.start_generation(next_generation(int(lock["generation"]), time.time()), fork)
    with suppress(Refused, OSError):
        postmaster.kill_patroni()
    switchover.await_primary(Server(), 120)
    return 0


def confirm(is_confirmed: bool) -> int:
    require_idle()
    server = primary()
    if upgrade_data.is_closed(server):
        raise Refused("No replica has the new data yet")
    if host.settings["hasBackups"] and not backups.stored():
        raise Refused(f"The present data has no backup yet. Make one: {action('backup full')}")
    say(f"The service stays with PostgreSQL {host.version()}.")
    if not is_confirmed:
        return ASKS
    Etcd().put(upgrade_job.CONFIRMED, str(host.generation()))
    say("Each node deletes the data that it has kept, as soon as it is online.")
    return 0
