"""
Reads a plain dump in place of psql, whose commands can start a shell. A mistake here can only make an import
fail: all that is read goes to the server, as the database's owner.
"""

import re
from collections.abc import Iterator
from typing import IO

from judge import Refused

# An unclosed quote would otherwise take the rest of the dump into memory.
LONGEST_STATEMENT = 256 * 2**20
CUT_OFF = "The dump is incomplete: its end is missing"

NAME = rb"[A-Za-z_\x80-\xff][\w\x80-\xff]*"
TOKEN = re.compile(rb"""--|/\*|[;()"\\]|[eE]?'|\$(?:%s)?\$|%s[\w$\x80-\xff]*""" % (NAME, NAME))
START = re.compile(rb"--|/\*|\S")
IN_COMMENT, IN_ESCAPED = re.compile(rb"/\*|\*/"), re.compile(rb"\\.|''|'", re.DOTALL)
IS_ROUTINE = re.compile(rb"CREATE\s+(OR\s+REPLACE\s+)?(FUNCTION|PROCEDURE)\b", re.IGNORECASE)


class Script:
    """Holds one statement at a time, and streams the rows of COPY."""

    def __init__(self, source: IO[bytes]) -> None:
        # Where the last statement began.
        self.line_number = 0
        self._source = source
        self._line, self._at, self._count = b"", 0, 0
        self._text: bytearray | None = None
        self._backslashes_escape = self._expects_trailer = self._is_in_rows = False
        self._is_line_start = True

    def statements(self) -> Iterator[bytes]:
        """Also psql's commands, each as its line. After COPY, `read` the rows."""
        while start := self._find(START):
            if start[0] in (b"--", b"/*"):
                self._note(self._line)
                self._skip(start[0])
                continue
            self.line_number = self._count
            if start[0] == b"\\":
                self._at = len(self._line)
                yield self._line[start.start() :].strip()
                continue
            self._at = start.start()
            statement = self._statement()
            if setting := re.match(rb"SET standard_conforming_strings = (on|off)", statement):
                self._backslashes_escape = setting[1] == b"off"
            yield statement
        if self._expects_trailer:
            raise Refused(CUT_OFF)
        # With CR alone, the first comment would be the whole file.
        if self.line_number == 0:
            raise Refused("The dump has no statements, or its lines don't end with LF or CRLF")

    def begin_rows(self) -> bytes:
        """Returns the first of the rows that follow a COPY; nothing if there are none."""
        self._is_in_rows = True
        return self.read(1)

    def read(self, size: int) -> bytes:
        """About `size` bytes of rows; nothing at their end."""
        rows = bytearray()
        while self._is_in_rows and len(rows) < size:
            piece = self._source.readline(2**16)
            if not piece:
                raise Refused(CUT_OFF)
            if self._is_line_start and piece in (b"\\.\n", b"\\.\r\n", b"\\."):
                self._is_in_rows = False
            else:
                rows += piece
            self._is_line_start = piece[-1] == 10
            self._count += self._is_line_start
        return bytes(rows)

    def _note(self, comment: bytes) -> None:
        if comment.startswith(b"-- PostgreSQL database cluster dump"):
            raise Refused("This dump is from pg_dumpall. Import one from pg_dump for each database")
        if comment.startswith(b"-- PostgreSQL database dump"):
            self._expects_trailer = b"complete" not in comment

    def _statement(self) -> bytes:
        self._text = text = bytearray(self._line[self._at :])
        is_routine, depth, previous = IS_ROUTINE.match(text), 0, b""
        while (token := self._require(TOKEN).upper()) != b";" or depth > 0:
            if token == b"\\":
                raise Refused(f"Line {self._count} has a command of psql, which an import doesn't run")
            # The body of a function can be BEGIN ATOMIC ... END, without quotes.
            opens = token == b"CASE" or (previous, token) == (b"BEGIN", b"ATOMIC")
            if token == b"(" or (is_routine and opens):
                depth += 1
            elif token == b")" or (is_routine and token == b"END"):
                depth -= 1
            else:
                self._skip(self._line[self._at - len(token) : self._at])
            previous = token
        self._text = None
        return bytes(text[: len(text) - len(self._line) + self._at])

    def _skip(self, token: bytes) -> None:
        """Moves to the end of the comment or quotation that this token begins, if it does."""
        if token == b"--":
            self._at = len(self._line)
        elif token == b"/*":
            depth = 1
            while depth:
                depth += 1 if self._require(IN_COMMENT) == b"/*" else -1
        elif token in (b"e'", b"E'") or (token == b"'" and self._backslashes_escape):
            while self._require(IN_ESCAPED) != b"'":
                pass
        elif token[:1] in b"'\"$":
            self._require(re.compile(re.escape(token)))

    def _require(self, pattern: re.Pattern[bytes]) -> bytes:
        if found := self._find(pattern):
            return found[0]
        raise Refused(f"The dump is incomplete: the statement in line {self.line_number} doesn't end")

    def _find(self, pattern: re.Pattern[bytes]) -> re.Match[bytes] | None:
        while not (found := pattern.search(self._line, self._at)):
            self._line, self._at = self._source.readline(LONGEST_STATEMENT), 0
            self._count += 1
            if not self._line:
                return None
            if self._text is not None:
                self._text += self._line
            if len(self._text or self._line) >= LONGEST_STATEMENT:
                raise Refused(f"The statement in line {self.line_number} is longer than 256 MiB")
        self._at = found.end()
        return found


def pattern_of(*alternatives: bytes) -> re.Pattern[bytes]:
    return re.compile(b"|".join(alternatives).replace(b" ", rb"\s+"), re.IGNORECASE | re.DOTALL)


LEFT_OUT = pattern_of(
    # The other server's roles don't exist here.
    rb"""ALTER .*\sOWNER TO ("([^"]|"")+"|[\w$\x80-\xff]+)\s*;$""",
    rb"(GRANT|REVOKE|ALTER DEFAULT PRIVILEGES|(RE)?SET (SESSION AUTHORIZATION|ROLE))\b",
    # The database, and the extensions that the spec lists, belong to the service.
    rb"(CREATE|ALTER|DROP|COMMENT ON) DATABASE\b|ALTER ROLE \S+ IN DATABASE\b",
    rb"(COMMENT ON|DROP) EXTENSION\b|DROP SCHEMA (IF EXISTS )?public;",
    # PostgreSQL 15 and 16 don't know the first.
    rb"SET (transaction_timeout|default_tablespace)\b",
    # The whole import is one transaction.
    rb"(BEGIN|START TRANSACTION|COMMIT|END)\b",
    rb"\\(restrict|unrestrict|encoding)\b|;",
)
CONNECT = pattern_of(rb"\\c(?:onnect)? (?:-reuse-previous=on )?(.*)")
IS_COPY = pattern_of(rb"COPY\b.*\sFROM STDIN\b")
# A dump with --clean begins with these, and expects them to fail in an empty database.
IS_DROP = pattern_of(rb"DROP\b|ALTER TABLE .*\sDROP (CONSTRAINT|DEFAULT)\b|SELECT pg_catalog\.lo_unlink\(")
NEW_SCHEMA = pattern_of(rb"^CREATE SCHEMA (?=\S+;$)")
NEW_EXTENSION = pattern_of(rb'CREATE EXTENSION (?:IF NOT EXISTS )?"?([\w-]+)"?(?: (?:WITH )?SCHEMA "?(\w+))?')
SCHEMA_OF = "select nspname from pg_extension join pg_namespace n on n.oid = extnamespace where extname = %s"


def for_owner(script: Script) -> Iterator[bytes]:
    """The statements that load the dump into a database of another name and owner."""
    databases = set()
    for statement in script.statements():
        if connect := CONNECT.match(statement):
            databases.add(connect[1])
            if len(databases) > 1:
                raise Refused(
                    f"Line {script.line_number} connects to a second database. Import one at a time"
                )
        elif LEFT_OUT.match(statement):
            continue
        elif statement.startswith(b"\\"):
            raise Refused(f"Line {script.line_number} has a command of psql, which an import doesn't run")
        else:
            yield NEW_SCHEMA.sub(b"CREATE SCHEMA IF NOT EXISTS ", statement)
