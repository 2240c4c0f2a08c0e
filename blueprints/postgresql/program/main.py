"""The command postgresql-SERVICE."""

import os
import sys
from argparse import ArgumentParser

import commands
import diverged
import dumps
import first_data
import force_quorum
import host
import logins
import lower_limit
import membership
import provision
import reverts
import serve
import start
import switchover
import upgrade
from judge import Refused


def hand_over() -> None:
    is_removal = os.environ.get("SHOAL_CHANGE") == "removal"
    switchover.hand_over(is_removal)
    if is_removal:
        membership.leave()
        return
    try:
        lower_limit.restart_primary()
    except Refused as refusal:
        print(f"max_connections stays as it is: {refusal}")


# For the blueprint's steps and units.
INTERNAL = {
    "load": membership.check_start,
    "is-member": lambda: int(not membership.is_member()),
    "is-intact": lambda: int(membership.has_lost_data()),
    "require-restore": lambda: first_data.require_restore_or_new(had_data=True),
    "start-over": membership.start_over,
    "is-tidy": lambda: int(not membership.is_tidy()),
    "has-limit": lambda: int(lower_limit.is_due()),
    "lower-limit": lower_limit.apply,
    "may-rewind": lambda: 1 if reverts.is_ahead() else diverged.keep_before_rewind(),
    "prepare": membership.prepare,
    "tidy": membership.tidy,
    "request-databases": provision.request,
    "cancel-databases": provision.cancel,
    "leave": membership.leave,
    "hand-over": hand_over,
    "run-etcd": start.etcd,
    "run-patroni": start.patroni,
    "run-monitor": serve.serve,
}


def parser() -> ArgumentParser:
    top = ArgumentParser(prog=host.COMMAND, description=f"Inspect and operate the database service {host.SERVICE}")
    below = top.add_subparsers(required=True, metavar="COMMAND")

    def command(name: str, text: str, run: object) -> ArgumentParser:
        made = below.add_parser(name, help=text, description=text)
        made.set_defaults(run=run)
        return made

    status = command("status", "Compare each node's data with the primary's", lambda given: commands.status(given.json))
    switch = command("switchover", "Make a replica the primary", lambda given: switchover.switch(given.node))
    switch.add_argument("node", nargs="?", help="the new primary (default: the synchronous replica)")
    failover = command(
        "failover",
        "Promote a replica after the primary is lost, even if writes are lost",
        lambda given: switchover.fail_over(given.node, given.yes),
    )
    failover.add_argument("node", help="the new primary")
    failover.add_argument("--yes", action="store_true", help="accept the loss (default: only show it)")
    force = command(
        "force-quorum",
        "Continue on this node after a majority is lost, even if writes are lost",
        lambda given: force_quorum.run(given.others_are_off),
    )
    force.add_argument("--others-are-off", action="store_true", help="confirm that the silent nodes are off (default: ask)")
    backup = command("backup", "Make a backup now", lambda given: commands.back_up(given.full))
    backup.add_argument("--full", action="store_true", help="copy everything, not only the changes")
    listing = command("backups", "List the backups", lambda given: commands.list_backups(given.json))
    disable = command("disable-login", "Disable the login of a removed database's users", lambda given: logins.disable(given.database))
    disable.add_argument("database", help="the removed database")
    rebuild = command("rebuild", "Replace this replica's data with a new copy", lambda _: commands.rebuild())
    rebuild.add_argument("--yes", action="store_true", required=True, help="confirm that this node's data is deleted")
    # The shell script passes these to copy_units.py.
    command("drill", "Restore the newest backup into a sealed copy, and check it", None)
    command("copy", "Start a sealed copy for an hour", None)
    command("drop-copy", "Delete a sealed copy", None)
    dumps.add_commands(command)
    upgrade.add_commands(command)
    for one in (status, listing):
        one.add_argument("--json", action="store_true", help="print JSON")
    return top


def main() -> int | None:
    if len(sys.argv) == 2 and sys.argv[1] in INTERNAL:
        return INTERNAL[sys.argv[1]]()
    given = parser().parse_args()
    return given.run(given)


try:
    sys.exit(main())
except Refused as refusal:
    sys.exit(str(refusal))
