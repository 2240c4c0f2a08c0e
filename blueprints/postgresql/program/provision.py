"""
Creates the databases and sets their passwords on the primary, from the first node that gets a change.

The ledger is a table, so it stays with the passwords through a failover or a restore.
"""

import hmac
import json
from contextlib import closing
from dataclasses import asdict, replace
from typing import Any

from psycopg2 import sql

import extensions
import host
from api import Etcd
from database import Server
from ledger import Ledger


def request() -> None:
    """Releases a new databases.json to the monitor."""
    if not host.IS_VOTER:
        extensions.check(host.read("databases.json")["databases"])
    digest, former = host.read("databases.json")["digest"], host.state().get("databases")
    host.remember(databases=digest, formerDatabases=former, isRollback=False)


def cancel() -> None:
    """Runs in a rollback, before the file is restored."""
    state = host.state()
    if state.get("databases") == host.read("databases.json")["digest"]:
        host.remember(databases=state["formerDatabases"], isRollback=True)


def load(server: Server) -> Ledger:
    exists = server.query("select to_regclass('shoal_ledger')")[0][0]
    rows = server.query("select value from shoal_ledger") if exists else []
    return Ledger(**rows[0][0]) if rows else Ledger()


def save(server: Server, ledger: Ledger) -> None:
    server.query(
        "create table if not exists shoal_ledger (value json);"
        "delete from shoal_ledger; insert into shoal_ledger values (%s)",
        json.dumps(asdict(ledger)),
    )


def lock(server: Server) -> None:
    """Lasts as long as the connection. A node that is lost must not keep it."""
    server.query("set idle_session_timeout = '20s'; select pg_advisory_lock(hashtext('shoal_ledger'))")


def version_of(databases: dict[str, Any]) -> str:
    text = json.dumps(databases, sort_keys=True)
    return hmac.new(host.state()["password"].encode(), text.encode(), "sha256").hexdigest()[:16]


def owners(server: Server) -> list[str]:
    """The users that can log in and own a database of their name, like those that the blueprint creates."""
    rows = server.query(
        "select rolname from pg_roles join pg_database on datdba = pg_roles.oid and datname = rolname"
        " where rolcanlogin and not rolsuper order by 1"
    )
    return [name for (name,) in rows]


def follow(primary: Server, databases: dict[str, Any], is_rollback: bool, is_forced: bool) -> None:
    """`is_forced`: also set passwords that the ledger lists as set."""
    version = version_of(databases)
    known = load(primary)
    if known.applied == known.nodes.get(host.NAME) == known.in_force() == version and not is_forced:
        return
    with closing(Server(primary.name, primary.address, patience=60)) as server:
        lock(server)
        known, members = load(server), [member.name for member in Etcd().members()]
        ledger = known.with_node(host.NAME, version, members, is_rollback)
        if ledger.in_force() == version:
            unlisted = known.unlisted if known.history else owners(server)
            ledger = replace(ledger, unlisted=[name for name in unlisted if name not in databases])
            save(server, replace(ledger, applied=""))
            for name, database in databases.items():
                server.provide(name, database["password"], database.get("secondPassword"))
                if "maxConnections" in database:
                    statement = sql.SQL("alter database {} connection limit %s").format(sql.Identifier(name))
                    server.query(statement, database["maxConnections"] or -1)
                extensions.create(server, name, database.get("extensions", []))
            # Applications will rely on it, so a failover must not lose it.
            server.query("set synchronous_commit = on")
            save(server, replace(ledger, applied=version))
        elif ledger != known:
            save(server, ledger)
