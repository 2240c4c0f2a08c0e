"""How an import reads a dump. Run by postgresql.test.ts; the lab's postgresql-dumps has the real server."""

import gzip
import io
import unittest
from pathlib import Path

from dump_formats import as_sql
from judge import Refused
from sql_script import IS_COPY, Script, for_owner

HEADER, TRAILER = b"--\n-- PostgreSQL database dump\n--\n", b"-- PostgreSQL database dump complete\n"


def sent(dump):
    """The statements that reach the server, and the rows after each COPY."""
    found = []
    with as_sql(io.BytesIO(dump), Path("/nonexistent")) as source:
        script = Script(source)
        for statement in for_owner(script):
            found.append(statement)
            if IS_COPY.match(statement):
                found.append(script.begin_rows() + b"".join(iter(lambda: script.read(3), b"")))
    return found


class Reading(unittest.TestCase):
    def test_a_semicolon_only_ends_a_statement_outside_of_quotes_comments_and_bodies(self):
        statements = [
            b"select 'a;''b', \"c;\"\"d\", 'e\\';",
            b"select E'a\\';''\\\\', date'2027-01-01', a$b$ from t;",
            b"select 1 -- ; '\n /* ; /* ' */ ; */ + 2;",
            b"do $x$ begin\n\\! $$ ; end $X$ $x$;",
            b"create rule r as on insert to t do (select 1; select 2);",
            b"CREATE FUNCTION f() RETURNS int\nBEGIN ATOMIC\n select case when a then 1 end; select;\nEND;",
            b"SET standard_conforming_strings = off;",
            b"select '\\';';",
        ]
        for separator in (b"", b"\n-- it's\n/* ; */ "):
            self.assertEqual(sent(separator.join(statements)), statements)

    def test_rows_stay_as_they_are(self):
        rows = b"\\! id\t\\\\.\n-- '\xff\n" + b"x" * 2**16 + b"\\.\n"
        copy = b"COPY t (a) FROM stdin;"
        self.assertEqual(sent(copy + b"\n" + rows + b"\\.\nselect 1;"), [copy, rows, b"select 1;"])

    def test_files_from_windows_and_gzip_are_read(self):
        dump = b"\xef\xbb\xbf" + (HEADER + b"COPY t FROM stdin;\n1\n\\.\n" + TRAILER).replace(b"\n", b"\r\n")
        for one in (dump, gzip.compress(dump)):
            self.assertEqual(sent(one), [b"COPY t FROM stdin;", b"1\r\n"])

    def test_what_belongs_to_the_other_server_is_left_out(self):
        dump = b"""\\restrict abc
            SET transaction_timeout = 0; CREATE DATABASE old; \\connect old
            ALTER DATABASE old SET work_mem = 1; \\connect old
            COMMENT ON EXTENSION citext IS 'x'; ALTER TABLE t OWNER TO "Old One"; GRANT ALL ON t TO x;
            BEGIN; ALTER TABLE t ALTER a SET DEFAULT 'OWNER TO x'; COMMIT; CREATE SCHEMA public;
            \\unrestrict abc"""
        kept = [b"ALTER TABLE t ALTER a SET DEFAULT 'OWNER TO x';", b"CREATE SCHEMA IF NOT EXISTS public;"]
        self.assertEqual(sent(dump), kept)

    def test_what_cannot_be_imported_whole_is_refused(self):
        for dump, message in [
            (b"\\! id\n", "Line 1 has a command of psql"),
            (b"select 1;\nselect 2 \\g out\n", "Line 2 has a command of psql"),
            (b"\\connect a\n\\connect b\n", "second database"),
            (b"-- PostgreSQL database cluster dump\n", "pg_dumpall"),
            (HEADER + b"select 1;\n", "incomplete"),
            (b"COPY t FROM stdin;\n1\n", "incomplete"),
            (b"delete from t", "incomplete"),
            (gzip.compress(b"select 1;")[:-4], "incomplete or damaged"),
            ("select 1;".encode("utf-16"), "UTF-16"),
            (b"", "empty"),
            (b"-- a comment\rselect 1;\r", "no statements"),
        ]:
            with self.subTest(dump), self.assertRaisesRegex(Refused, message):
                sent(dump)


unittest.main()
