"""The commands import, export and restore."""

import os
import sys
from argparse import ArgumentParser
from collections.abc import Callable

import dump_formats
import dump_loader
import host
import restore_database
from database import Server
from judge import Refused

# The actions' previewExitCode.
ASKS = 3


def add_commands(command: Callable[[str, str, object], ArgumentParser]) -> None:
    load = command(
        "import",
        "Load a dump from the standard input into a database",
        lambda given: import_dump(given.database, given.replace, given.yes),
    )
    export = command(
        "export",
        "Write a dump of a database to the standard output",
        lambda given: export_dump(given.database, given.plain),
    )
    restore = command(
        "restore",
        "Restore a database to a point in time, under a new name",
        lambda given: restore_database.restore(primary(), given.database, given.name, given.time),
    )
    for one in (load, export, restore):
        one.add_argument("database", help="the database")
    load.add_argument("--replace", action="store_true", help="first drop all that its user owns in it")
    load.add_argument("--yes", action="store_true", help="continue if it isn't empty")
    export.add_argument("--plain", action="store_true", help="write SQL (default: the custom format)")
    restore.add_argument("name", help="the name of the new database")
    restore.add_argument("time", help="a time with its zone, such as 2027-03-01T12:00:00Z")


def primary() -> Server:
    server = Server(patience=600)
    if not server.sample().is_primary:
        raise Refused(f"{host.NAME} is a replica. Run this on the primary; see: {host.COMMAND} status")
    return server


def import_dump(database: str, replaces: bool, is_confirmed: bool) -> int:
    primary().close()
    listed = host.read("databases.json")["databases"]
    if database not in listed:
        raise Refused(f"The spec has no database {database}. Add it to `databases`, and apply that first")
    password = listed[database]["password"]
    # The newest reads the archives of all older versions.
    pg_restore = max(host.PROGRAMS.glob("*/bin/pg_restore"), key=lambda path: float(path.parts[-3]))
    with dump_loader.as_owner(database, password, "/run/postgresql", host.settings["port"]) as loader:
        if not is_confirmed and (count := loader.value(dump_loader.CONTENTS)):
            effect = (
                "They will be dropped"
                if replaces
                else "The dump is added to them. To drop them, add: replace"
            )
            print(f"The database {database} isn't empty. Tables and other objects: {count}. {effect}")
            return ASKS
        try:
            # Not sys.stdin, which Python can't close while a thread reads it.
            with dump_formats.as_sql(open(0, "rb", closefd=False), pg_restore) as source:
                if replaces:
                    loader.clear()
                loader.load(source)
        except Refused as refusal:
            raise Refused(f"{refusal}. Nothing was imported") from refusal
        loader.commit()
    print(f"Imported the dump into {database}. All of it belongs to the user {database}.")
    return 0


def export_dump(database: str, is_plain: bool) -> None:
    """On a replica, a long dump would be cancelled by the primary's changes."""
    rows = primary().query(
        "select datname from pg_database where not datistemplate and datname <> 'postgres' order by 1"
    )
    names = [name for (name,) in rows]
    if database not in names:
        raise Refused(f"There is no database {database}. The databases: {', '.join(names) or 'none'}")
    if sys.stdout.isatty():
        raise Refused("Redirect the output to a file")
    options = [
        "--host=/run/postgresql",
        f"--port={host.settings['port']}",
        "--format=" + ("plain" if is_plain else "custom"),
    ]
    # As an argument, the name could be a connection string.
    program = host.programs() / "pg_dump"
    os.execve(program, [str(program), *options], {"PGDATABASE": database})
