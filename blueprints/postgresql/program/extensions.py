"""The extensions of databases. Most need the superuser, so a migration can't create them."""

from contextlib import closing, suppress
from difflib import get_close_matches
from pathlib import Path
from typing import Any

from psycopg2 import sql

import host
import switchover
from database import Server
from judge import Refused
from sql_script import SCHEMA_OF


def check(databases: dict[str, Any]) -> None:
    """Each node needs their files, or queries would fail after a failover. Raises Refused."""
    wanted = sorted(
        {one.rpartition(".")[2] for entry in databases.values() for one in entry.get("extensions", [])}
    )
    if not wanted:
        return
    version = host.version()
    own = [file.stem for file in Path(f"/usr/share/postgresql/{version}/extension").glob("*.control")]
    for node, available in ({host.NAME: own} | available_on_others()).items():
        for name in wanted:
            if name not in available:
                guess = "".join(
                    f' Did you mean "{one}"?' for one in get_close_matches(name, available, 1, 0.8)
                )
                raise Refused(
                    f'PostgreSQL {version} on {node} has no extension "{name}".{guess} '
                    'If it needs a package, add that to "packages", and apply this before the extension'
                )


def available_on_others() -> dict[str, list[str]]:
    """By node. Those that don't answer check for themselves when they get the change."""
    found = {}
    with suppress(Refused):
        for node, server in switchover.servers().items():
            with suppress(Refused), closing(server):
                found[node] = [name for (name,) in server.query("select name from pg_available_extensions")]
    return found


def create_in(server: Server, schema: str, name: str) -> None:
    """Like public, the schema belongs to whoever owns the database, so an import's `replace` leaves it."""
    statement = "create schema if not exists {0} authorization pg_database_owner;"
    statement += "create extension if not exists {1} schema {0} cascade"
    names = sql.Identifier(schema), sql.Identifier(name)
    server.query(sql.SQL(statement).format(*names))
    if server.query(SCHEMA_OF, name) != [(schema,)]:
        server.query(sql.SQL("alter extension {1} set schema {0}").format(*names))


def create(primary: Server, database: str, entries: list[str]) -> None:
    """`entries`: NAME or SCHEMA.NAME."""
    with closing(Server(primary.name, primary.address, patience=60, database=database)) as server:
        for schema, _, name in (entry.rpartition(".") for entry in entries):
            try:
                if schema:
                    create_in(server, schema, name)
                else:
                    server.query(
                        sql.SQL("create extension if not exists {} cascade").format(sql.Identifier(name))
                    )
            except Refused as error:
                raise Refused(f'the extension "{name}" can\'t be created in {database}: {error}') from error
