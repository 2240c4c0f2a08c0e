"""Copies and exchanges Keycloak's tables inside their database, with Keycloak's own rights."""

from collections.abc import Iterator
from contextlib import closing, contextmanager
from typing import Any

import psycopg2
from psycopg2.extensions import quote_ident

import database
from judge import Refused

Minor = tuple[int, ...]

# It exists while nobody may run Keycloak. It has the backup, once that is complete.
IN_PROGRESS = "shoal_migration"
TRIAL = "shoal_trial"
# The data from before the last upgrade, from before the last downgrade, and from a migration that failed.
BEFORE, NEWER, FAILED = "shoal_before", "shoal_newer", "shoal_failed"
LOCK = 0x73686F616C

TABLES = """
    select relname from pg_class where relnamespace = to_regnamespace(quote_ident(%s))
    and relkind = 'r' and pg_has_role(relowner, 'usage')"""
# Migrations name constraints and indexes, which "like ... including all" would rename.
DEFINITIONS = """
    select format('alter table %%I add constraint %%I %%s', relname, conname, pg_get_constraintdef(c.oid)),
        contype = 'f' as comes_last
    from pg_constraint c join pg_class t on t.oid = conrelid
    where conrelid = any(%(tables)s::regclass[]) and contype <> 'n'
    union all
    select replace(pg_get_indexdef(indexrelid), ' ON ' || %(schema)s || '.', ' ON '), false from pg_index
    where indrelid = any(%(tables)s::regclass[])
        and not exists (select from pg_constraint where conindid = indexrelid and contype <> 'f')
    order by comes_last"""


def minor_of(version: str) -> Minor:
    return tuple(int(part) for part in version.split(".")[:2])


class Schemas:
    """One session. Each method is a transaction."""

    def __init__(self, connection: Any, live: str) -> None:
        self._connection, self.live = connection, live

    def _rows(self, statement: str, values: Any = None) -> list[Any]:
        with self._connection.cursor() as cursor:
            cursor.execute(statement, values)
            return list(cursor.fetchall()) if cursor.description else []

    def _ask(self, statement: str, *values: Any) -> list[Any]:
        with self._connection:
            return [row[0] for row in self._rows(statement, values or None)]

    def _quoted(self, *names: str) -> str:
        return ".".join(quote_ident(name, self._connection) for name in names)

    def lock(self) -> bool:
        """Until the session ends. False: another one has it."""
        return bool(self._ask("select pg_try_advisory_lock(%s)", LOCK)[0])

    def exists(self, schema: str) -> bool:
        return bool(self._ask("select to_regnamespace(%s) is not null", schema)[0])

    def minor(self, schema: str) -> Minor | None:
        """That of the newest Keycloak that has migrated it. None: it has no data."""
        if "migration_model" not in self._ask(TABLES, schema):
            return None
        versions = self._ask(f"select version from {self._quoted(schema)}.migration_model")
        return max(map(minor_of, versions), default=None)

    def has_keycloak(self) -> bool:
        """Whether one is connected."""
        own = "datname = current_database() and usename = current_user and application_name like '%JDBC%'"
        return bool(self._ask(f"select 1 from pg_stat_activity where {own}"))

    def create(self, schema: str) -> None:
        self._ask(f"drop schema if exists {schema} cascade; create schema {schema}")

    def drop(self, schema: str) -> None:
        self._ask(f"drop schema if exists {schema} cascade")

    def copy_to(self, schema: str) -> None:
        """From one moment, also while Keycloak runs."""
        with self._connection:
            self._rows("set transaction isolation level repeatable read")
            self._rows(f"set local search_path = {self._quoted(self.live)}")
            names = [name for (name,) in self._rows(TABLES, [self.live])]
            place = {"schema": self._rows("select quote_ident(%s)", [self.live])[0][0]}
            definitions = self._rows(DEFINITIONS, place | {"tables": list(map(self._quoted, names))})
            self._rows(f"set local search_path = {schema}")
            for name in names:
                table, source = self._quoted(name), self._quoted(self.live, name)
                self._rows(f"create table {table} (like {source} including defaults)")
                self._rows(f"insert into {table} select * from {source}")
            for statement, _ in definitions:
                self._rows(statement)

    def keep_backup(self) -> None:
        """Ends a migration."""
        self._ask(f"drop schema if exists {BEFORE} cascade; alter schema {IN_PROGRESS} rename to {BEFORE}")

    def restore(self, backup: str, aside: str) -> None:
        """Ends a migration too. The present tables move to `aside`, if the backup has any."""
        with self._connection:
            if self._rows(TABLES, [backup]):
                self._rows(f"drop schema if exists {aside} cascade; create schema {aside}")
                for source, target in ((self.live, aside), (backup, self.live)):
                    for (name,) in self._rows(TABLES, [source]):
                        self._rows(
                            f"alter table {self._quoted(source, name)} set schema {self._quoted(target)}"
                        )
            self._rows(f"drop schema {backup} cascade; drop schema if exists {IN_PROGRESS}")


@contextmanager
def connected(settings: dict[str, Any]) -> Iterator[Schemas]:
    try:
        with closing(database.connect(settings)) as connection:
            yield Schemas(connection, settings["moreOptions"].get("db-schema", "public"))
    except psycopg2.Error as error:
        raise Refused(str(error).strip().splitlines()[0]) from error
