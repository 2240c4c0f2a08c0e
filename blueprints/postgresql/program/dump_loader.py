"""Loads plain SQL into a database, in one transaction, logged in as its owner. SET ROLE could be undone."""

import re
import shlex
from collections.abc import Iterator
from contextlib import closing, contextmanager
from typing import IO, Any

import psycopg2
from psycopg2 import errorcodes, extensions

from judge import Refused
from sql_script import IS_COPY, IS_DROP, NEW_EXTENSION, SCHEMA_OF, Script, for_owner

MISSING = (
    errorcodes.UNDEFINED_TABLE,
    errorcodes.UNDEFINED_OBJECT,
    errorcodes.UNDEFINED_FUNCTION,
    errorcodes.INVALID_SCHEMA_NAME,
)
OPTIONS = "-c statement_timeout=0 -c idle_in_transaction_session_timeout=0"
OPTIONS += " -c client_connection_check_interval=1s"
REACHES_HOST = """
select bool_or(rolsuper or rolname ~ '^pg_(execute_server_program|(read|write)_server_files)$'
               or (rolcreaterole and current_setting('server_version_num')::int < 160000))
  from pg_roles where pg_has_role(session_user, oid, 'member')
"""
# Objects that aren't built in, and don't belong to an extension.
CONTENTS = """
select count(*)
  from (select tableoid, oid from pg_class where relkind::text ~ '[rpvmf]' and relpersistence <> 't'
        union all select tableoid, oid from pg_proc
        union all select 'pg_largeobject'::regclass, oid from pg_largeobject_metadata) as one
 where oid >= 16384
   and not exists (select from pg_depend where (classid, objid, deptype) = (one.tableoid, one.oid, 'e'))
"""


class Rows:
    """What follows a COPY, as a file for psycopg2."""

    def __init__(self, script: Script) -> None:
        self.first = script.begin_rows()
        self.failure: Refused | None = None
        self._script = script

    def read(self, size: int) -> bytes:
        first, self.first = self.first, b""
        try:
            return first or self._script.read(size)
        except Refused as failure:
            # psycopg2 replaces it with an error of its own.
            self.failure = failure
            raise


class Loader:
    def __init__(self, cursor: Any) -> None:
        self._cursor = cursor
        # Extensions that are in another schema than in the dump, as the spec would list them.
        self._misplaced: list[str] = []

    def value(self, query: str) -> Any:
        self._cursor.execute(query)
        return self._cursor.fetchone()[0]

    def clear(self) -> None:
        self._cursor.execute("drop owned by session_user")

    def load(self, source: IO[bytes]) -> None:
        script = Script(source)
        for statement in for_owner(script):
            try:
                self._execute(statement, script)
            except psycopg2.Error as error:
                hint = self._hint(statement, error)
                raise Refused(f"Line {script.line_number} failed: {reason(error)}{hint}") from error
            if self._cursor.connection.info.transaction_status != extensions.TRANSACTION_STATUS_INTRANS:
                raise Refused(f"Line {script.line_number} has ended the import's transaction")

    def commit(self) -> None:
        # This fails if the agent has died, in which case the end of the input proves nothing.
        print("Committing ...", flush=True)
        self._cursor.execute("analyze; commit")

    def _hint(self, statement: bytes, error: Any) -> str:
        if found := NEW_EXTENSION.match(statement):
            return f". List it under the database's extensions in the spec, as {listed_as(found)}"
        if role := re.fullmatch('role "(.*)" does not exist', reason(error)):
            command = f"sudo -u postgres createuser --no-login -- {shlex.quote(role[1])}"
            return f". Remove that statement from the dump, or create the role on the primary: {command}"
        if error.pgcode in MISSING and self._misplaced:
            return f". The dump has extensions in other schemas. List them as {', '.join(self._misplaced)}"
        return ""

    def _execute(self, statement: bytes, script: Script) -> None:
        if IS_COPY.match(statement):
            rows = Rows(script)
            try:
                # A dump also has an empty COPY for tables of extensions, to which the owner can't write.
                if rows.first:
                    self._cursor.copy_expert(statement, rows, 2**16)
            except psycopg2.Error as error:
                raise rows.failure or error from None
        elif IS_DROP.match(statement):
            try:
                self._cursor.execute(b"savepoint cleaning; " + statement + b" release cleaning")
            except psycopg2.Error as error:
                # The schema of an extension that the spec lists stays.
                is_kept = (
                    statement.startswith(b"DROP SCHEMA")
                    and error.pgcode == errorcodes.DEPENDENT_OBJECTS_STILL_EXIST
                )
                if error.pgcode not in MISSING and not is_kept:
                    raise
                self._cursor.execute("rollback to cleaning; release cleaning")
        else:
            self._cursor.execute(statement)
        if (found := NEW_EXTENSION.match(statement)) and found[2]:
            self._cursor.execute(SCHEMA_OF, [found[1].decode()])
            if self._cursor.fetchall() != [(found[2].decode(),)]:
                self._misplaced.append(f"{found[2].decode()}.{found[1].decode()}")


def listed_as(found: re.Match[bytes]) -> str:
    schema = b"" if found[2] in (None, b"public", b"pg_catalog") else found[2] + b"."
    return (schema + found[1]).decode()


def reason(error: Any) -> str:
    return str(error.diag.message_primary or str(error).strip().splitlines()[0])


@contextmanager
def as_owner(database: str, password: str, socket_folder: str, port: int) -> Iterator[Loader]:
    """Without `commit`, nothing is changed. The owner has the database's name."""
    # With it, psycopg2 can't COPY, and statements have a time limit.
    waiter = extensions.get_wait_callback()
    extensions.set_wait_callback(None)
    try:
        login = {"dbname": database, "user": database, "password": password}
        with closing(psycopg2.connect(host=socket_folder, port=port, options=OPTIONS, **login)) as connection:
            connection.autocommit = True
            cursor = connection.cursor()
            cursor.execute("begin")
            loader = Loader(cursor)
            if loader.value(REACHES_HOST):
                raise Refused(
                    f"The user {database} has rights with which a dump could reach the host. Revoke them"
                )
            yield loader
    except psycopg2.Error as error:
        raise Refused(reason(error)) from error
    finally:
        extensions.set_wait_callback(waiter)
