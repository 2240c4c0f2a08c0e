"""Finds databases that were emptied. The service's etcd remembers which ones had rows."""

import json
from collections.abc import Callable
from contextlib import closing

from psycopg2 import sql

import host
from api import Etcd
from backup_rules import Contents, emptied, filled_after
from database import Server

KEY = "shoal-filled"
# A backup has no rows of unlogged tables. Those of extensions and migration tools aren't the users' data.
TABLES = """
select nspname, relname, 2 * pg_stat_get_tuples_deleted(c.oid) > pg_stat_get_tuples_inserted(c.oid)
  from pg_class c join pg_namespace n on n.oid = relnamespace
 where relkind = 'r' and relpersistence = 'p' and c.oid >= 16384
   and relname !~* 'migration|^(schema_version|ar_internal_metadata|alembic_|flyway_|databasechangelog)'
   and not exists (select from pg_depend where (classid, objid, deptype) = (c.tableoid, c.oid, 'e'))
 order by 3, reltuples desc
"""

Connect = Callable[[str], Server]


def contents_of(server: Server) -> Contents:
    server.query("set search_path = pg_catalog; set lock_timeout = '30s'")
    for schema, table, is_queue in server.query(TABLES):
        if server.query(sql.SQL("select 1 from only {} limit 1").format(sql.Identifier(schema, table))):
            return "transient" if is_queue else "lasting"
    return "empty"


def measure(connect: Connect) -> dict[str, Contents]:
    """Of the databases in the spec. `connect`: to the database of that name."""
    with closing(connect("postgres")) as server:
        is_open = {name: flag for name, flag in server.query("select datname, datallowconn from pg_database")}
    found: dict[str, Contents] = {}
    for name in host.read("databases.json")["databases"]:
        if name not in is_open:
            found[name] = "empty"
        elif is_open[name]:
            with closing(connect(name)) as server:
                found[name] = contents_of(server)
    return found


def filled() -> list[str]:
    return list(json.loads(Etcd().get(KEY) or "[]"))


def record(accepts_empty: bool = False) -> list[str]:
    """Measures the primary. Returns the databases that had rows, and have none."""
    found = measure(lambda name: Server(patience=120, database=name))
    names = filled_after([] if accepts_empty else filled(), found)
    Etcd().put(KEY, json.dumps(names))
    return emptied(names, found)
