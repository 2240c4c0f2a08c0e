"""Restores one database to a point in time, under a new name, by way of a second server."""

import fcntl
import re
import secrets
import shutil
import signal
import subprocess
import sys
import time
from contextlib import closing, suppress
from datetime import datetime, timezone
from pathlib import Path
from typing import IO, Any, cast

from psycopg2 import sql

import backups
import dump_loader
import host
import local_repository
import private_server
import switchover
from database import Server
from judge import Refused
from lineage import stanza_at

SCRATCH = host.HOME / "restore"
# The name of the database and its owner until they are complete. No database in a spec has a hyphen.
UNFINISHED = "shoal-restore"
# A major upgrade has the default.
PORT = private_server.PORT + 1
EXTENSIONS = (
    "select extname, nspname from pg_extension e join pg_namespace n on n.oid = extnamespace order by e.oid"
)


def parse_time(text: str) -> datetime:
    found = re.fullmatch(
        r"(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:\.(\d{1,6}))?(?:Z|([+-]\d\d)(?::?(\d\d))?)", text
    )
    if found:
        day, clock, fraction, hours, minutes = found.groups("")
        with suppress(ValueError):
            return datetime.fromisoformat(f"{day}T{clock}.{fraction:0<6}{hours or '+00'}:{minutes or '00'}")
    raise Refused("Expected a time with its zone, such as 2027-03-01T12:00:00Z")


def restore(server: Server, database: str, name: str, until: str) -> None:
    moment = parse_time(until).astimezone(timezone.utc)
    if moment.timestamp() > time.time():
        raise Refused(f"{until} is in the future")
    if not re.fullmatch("(?!pg_|(public|none)$)[a-z][a-z0-9_]{0,62}", name):
        raise Refused("Expected a new name of up to 63 characters from a-z, 0-9 and '_' that isn't reserved")
    if server.query(
        "select 1 from pg_database where datname = %s union all select 1 from pg_roles where rolname = %s",
        name,
        name,
    ):
        raise Refused(f"A database or user {name} exists. Choose another name")
    target = f"{moment:%Y-%m-%d %H:%M:%S.%f}+00"
    stanza, backup = backup_before(target, moment.timestamp())
    # The agent ends an action with this signal.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("The restore was terminated"))
    with open(host.HOME / "restore.lock", "w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError as error:
            raise Refused("Another restore is running") from error
        clean_up(server)
        try:
            require_space(backup["info"]["size"])
            archive_until_now(server)
            print(f"Restoring the backup {backup['label']} ...", flush=True)
            fetch_scratch(stanza, backup["label"], SCRATCH, "--type=time", f"--target={target}")
            copy_from_scratch(server, database)
            names = sql.Identifier(UNFINISHED), sql.Identifier(name)
            rename = "alter role {0} nologin password null; alter role {0} rename to {1};"
            rename += "alter database {0} rename to {1}"
            server.query(sql.SQL("set local synchronous_commit = on; " + rename).format(*names))
        finally:
            clean_up(server)
    print(f"The database {name} has the data of {database} at {until}. To log in, add it to `databases`.")


def backup_before(target: str, timestamp: float) -> tuple[str, dict[str, Any]]:
    """The stanza, and its newest backup that had ended by then."""
    backups.require_repository()
    stanza = stanza_at(host.SERVICE, backups.stanzas(backups.OWN, host.SERVICE).values(), target)
    earlier = [one for one in backups.listed(backups.OWN, stanza) if one["timestamp"]["stop"] < timestamp]
    if not earlier:
        others = ". Former primaries have their own" if local_repository.is_used() else ""
        raise Refused(
            f"No backup is old enough for that time{others}. See: shoal service run {host.SERVICE} backups"
        )
    return stanza, earlier[-1]


def require_space(size: int) -> None:
    """For the second server, and for the new database."""
    needed, free = 2 * size + 2**29, shutil.disk_usage(host.HOME).free
    if free < needed:
        raise Refused(
            f"The restore can need {needed >> 20} MiB in {host.HOME}, but {free >> 20} MiB are free"
        )


def archive_until_now(server: Server) -> None:
    """Recovery only finds its target if the archive has a later commit."""
    server.mark()
    [(file,)] = server.query("select pg_walfile_name(pg_switch_wal() - 1)")
    waiting = host.DATA / f"pg_wal/archive_status/{file}.ready"
    if switchover.retry(300, lambda: "not yet" if waiting.exists() else None):
        raise Refused("The newest WAL doesn't reach the backup repository")


def fetch_scratch(stanza: str, label: str, data: Path, *target: str) -> None:
    """Restores the files of a backup. Its server replays the archive up to the target when it starts."""
    options = [f"--set={label}", *target, "--target-action=promote"]
    options += [f"--pg1-path={data}", f"--tablespace-map-all={data}/tablespaces"]
    backups.run(backups.OWN, f"--stanza={stanza}", *options, "restore")
    # The configuration in a backup is that of a running node.
    (data / "postgresql.conf").write_text("")
    (data / "pg_hba.conf").write_text("local all postgres peer\n")


def copy_from_scratch(server: Server, database: str) -> None:
    settings = [*private_server.SCRATCH, "fsync=off", "shared_preload_libraries="]
    with private_server.running(SCRATCH, *settings, port=PORT):
        if database not in private_server.ask(SCRATCH, "select datname from pg_database", port=PORT).split(
            "\0"
        ):
            raise Refused(f"There was no database {database} at that time")
        password = secrets.token_urlsafe(32)
        server.provide(UNFINISHED, password, None)
        create_extensions(private_server.ask(SCRATCH, EXTENSIONS, database, PORT).split("\0"))
        command = [
            str(host.programs() / "pg_dump"),
            *private_server.client_options(PORT),
            "--no-subscriptions",
        ]
        with (
            subprocess.Popen(command, stdout=subprocess.PIPE, env={"PGDATABASE": database}) as dump,
            dump_loader.as_owner(UNFINISHED, password, "/run/postgresql", host.settings["port"]) as loader,
        ):
            loader.load(cast(IO[bytes], dump.stdout))
            if dump.wait() != 0:
                raise Refused("pg_dump failed")
            loader.commit()


def create_extensions(values: list[str]) -> None:
    """Most need the superuser. `values`: the name of each, and its schema."""
    with closing(Server(patience=600, database=UNFINISHED)) as server:
        for extension, schema in zip(values[0::2], values[1::2], strict=False):
            names = map(sql.Identifier, (extension, schema, UNFINISHED))
            create = "create extension if not exists {0} schema {1} cascade"
            if schema != "pg_catalog":
                create = "create schema if not exists {1} authorization {2}; " + create
            server.query(sql.SQL(create).format(*names))


def clean_up(server: Server) -> None:
    """Also what a power cut has left."""
    shutil.rmtree(SCRATCH, ignore_errors=True)
    server.query(sql.SQL("drop database if exists {} with (force)").format(sql.Identifier(UNFINISHED)))
    server.query(sql.SQL("drop role if exists {}").format(sql.Identifier(UNFINISHED)))
