"""The command keycloak-SERVICE."""

import sys
from argparse import ArgumentParser
from pathlib import Path
from typing import Any

import adopt
import commands
import database
import extensions
import host
import migration
import serve
import server
import upgrade
from judge import Refused


def settings() -> dict[str, Any]:
    return host.read("settings.json")


# For the blueprint's steps and units.
INTERNAL = {
    # Only for new settings: an outage of the database is no drift.
    "has-database": lambda: int(not server.record(settings()) and database.problem(settings()) is not None),
    "wait-for-database": lambda: database.wait(settings()),
    "has-extensions": lambda folder: int(not extensions.copy_of(folder).exists()),
    "keep-extensions": lambda folder, port: extensions.keep(folder, int(port), server.running_with(folder)),
    "drop-extensions": extensions.drop,
    "is-prepared": lambda: int(not server.record(settings())),
    "prepare": lambda: server.prepare(settings()),
    "is-migrated": lambda: int(not migration.is_done(settings())),
    "undo-migrate": lambda: migration.undo(settings()),
    "is-known-compatible": lambda: int(not upgrade.is_known_compatible(settings())),
    "check-compatible": lambda: upgrade.check(settings()),
    "validate": commands.validate,
    "is-provided": lambda: int(not commands.is_provided()),
    "wait-provided": commands.wait_provided,
    "fixed-certificates": commands.fixed_certificates,
    "is-adopted": lambda unit: int(not adopt.is_adopted(unit)),
    "adopt": adopt.adopt,
    "undo-adopt": adopt.undo,
    "load-export": lambda data: adopt.load_export(Path(data)),
    "run-server": lambda: server.start(migration.wait_until_allowed(), host.read("wanted.json")),
    "run-monitor": serve.serve,
}


def parser() -> ArgumentParser:
    top = ArgumentParser(prog=host.COMMAND, description=f"Inspect and operate the identity server {host.SERVICE}")
    below = top.add_subparsers(required=True, metavar="COMMAND")

    def command(name: str, text: str, run: object) -> ArgumentParser:
        made = below.add_parser(name, help=text, description=text)
        made.set_defaults(run=run)
        return made

    status = command("status", "Show the nodes, and how the realms differ from the spec", lambda given: commands.status(given.json))
    status.add_argument("--json", action="store_true", help="print JSON")
    command("first-password", "Show the first password of the user admin", lambda _: print(host.read("wanted.json")["adminPassword"]))
    command("new-admin", "Create another administrator, and show its password", lambda _: commands.new_admin())
    reset = command("reset", "Set the realms back to the values in the spec", lambda _: commands.reset())
    reset.add_argument("--yes", action="store_true", required=True, help="confirm that changes by hand are overwritten")
    command("migrate", "Migrate a restored database to this version of Keycloak, with downtime", lambda _: migration.run(settings()))
    load = command("import", "Create a realm from a file, also of an older Keycloak", lambda given: commands.import_realm(given.file))
    load.add_argument("file", type=Path, help="the realm as JSON")
    return top


def main() -> int | None:
    if len(sys.argv) > 1 and sys.argv[1] in INTERNAL:
        return INTERNAL[sys.argv[1]](*sys.argv[2:])
    given = parser().parse_args()
    return given.run(given)


try:
    sys.exit(main())
except (Refused, OSError) as refusal:
    sys.exit(str(refusal))
