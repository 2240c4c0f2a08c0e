"""Queries to this node's PostgreSQL and to the others."""

import select
import time
from typing import Any

import psycopg2
from psycopg2 import extensions, sql

import host
from judge import Refused, Sample

TIMEOUT_SECONDS = 5

SAMPLE = """
select (select system_identifier::text from pg_control_system()),
       not pg_is_in_recovery(),
       case when pg_is_in_recovery() then '0' else left(pg_walfile_name(pg_current_wal_flush_lsn()), 8) end,
       case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_flush_lsn() end - '0/0',
       (select json_object_agg(application_name, sync_state) from pg_stat_replication where state = 'streaming')
"""


def wait(connection: Any) -> None:
    """libpq itself would wait forever for a server that is frozen."""
    deadline = time.monotonic() + getattr(connection, "patience", TIMEOUT_SECONDS)
    while (wanted := connection.poll()) != extensions.POLL_OK:
        sockets = ([connection], []) if wanted == extensions.POLL_READ else ([], [connection])
        if not any(select.select(*sockets, [], max(0, deadline - time.monotonic()))):
            raise psycopg2.OperationalError("no answer in time")


extensions.set_wait_callback(wait)


class Connection(extensions.connection):
    patience: float = TIMEOUT_SECONDS


def login(address: str) -> dict[str, Any]:
    """libpq's options for another node, without the password."""
    tls = {"sslmode": "verify-full", "sslrootcert": host.AUTHORITY, "sslcert": host.CERTIFICATE, "sslkey": host.CERTIFICATE}
    shortcut = {} if host.route(address) == address else {"hostaddr": host.route(address)}
    return {"host": address, **shortcut, "port": host.settings["port"], "user": "postgres", **tls}


class Server:
    """One server. The connection is kept until it fails. Not for several threads."""

    def __init__(self, name: str = host.NAME, address: str | None = None, patience: float = TIMEOUT_SECONDS, database: str = "postgres", sockets: str = "/run/postgresql") -> None:
        self.name = name
        self.address = address
        self._patience = patience
        self._database = database
        self._sockets = sockets
        self._connection: Connection | None = None

    def query(self, statement: Any, *values: Any) -> list[tuple[Any, ...]]:
        try:
            with self._connect().cursor() as cursor:
                cursor.execute(statement, values or None)
                return cursor.fetchall() if cursor.description else []
        except psycopg2.Error as error:
            self.close()
            raise Refused(str(error).strip().splitlines()[0]) from error

    def sample(self) -> Sample:
        system_id, is_primary, timeline, position, senders = self.query(SAMPLE)[0]
        return Sample(self.name, system_id, is_primary, int(timeline, 16), int(position or 0), senders or {})

    def try_sample(self) -> Sample | None:
        try:
            return self.sample()
        except Refused:
            return None

    def mark(self) -> None:
        """Moves the primary's position. In an idle database a replica that stands still would look up to date."""
        self.query("select pg_logical_emit_message(true, 'shoal', '')")

    def set_password(self, role: str, password: str) -> None:
        """Only a hash is sent, so the password can't reach a log."""
        hashed = extensions.encrypt_password(password, role, self._connect(), "scram-sha-256")
        self.query(sql.SQL("alter role {} login password {}").format(sql.Identifier(role), sql.Literal(hashed)))

    def provide(self, name: str, password: str, second_password: str | None) -> None:
        """Creates a database and its owner of the same name, unless they exist, and sets the passwords."""
        identifier = sql.Identifier(name)
        if not self.query("select 1 from pg_roles where rolname = %s", name):
            self.query(sql.SQL("create role {}").format(identifier))
        self.set_password(name, password)
        if not self.query("select 1 from pg_database where datname = %s", name):
            self.query(sql.SQL("create database {0} owner {0}").format(identifier))
        # A role has only one password. No database has a hyphen in its name.
        second = f"{name}-2"
        exists = self.query("select 1 from pg_roles where rolname::text = %s", second)
        if second_password:
            if not exists:
                self.query(sql.SQL("create role {0} in role {1}; alter role {0} set role {1}").format(sql.Identifier(second), identifier))
            self.set_password(second, second_password)
        elif exists:
            self.query(sql.SQL("alter role {} nologin password null").format(sql.Identifier(second)))

    def close(self) -> None:
        if self._connection is not None:
            self._connection.close()
        self._connection = None

    def _connect(self) -> Connection:
        if self._connection is None:
            local = {"host": self._sockets, "port": host.settings["port"], "user": "postgres"}
            where = local if self.address is None else login(self.address) | {"password": host.state()["password"]}
            # Its writes must not wait for a replica that stands still.
            options = "-c synchronous_commit=local -c default_transaction_read_only=off"
            self._connection = psycopg2.connect(
                dbname=self._database, application_name="shoal", options=options, connection_factory=Connection, **where
            )
            self._connection.autocommit = True
            self._connection.patience = self._patience
        return self._connection
