"""Reads LDIF (RFC 2849) as a stream. Unlike python-ldap's reader, it knows the line of each value and mistake."""

import base64
import binascii
import codecs
import gzip
import io
import re
import zlib
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field

from kit_host import Refused

LINE = re.compile(r"([A-Za-z0-9][A-Za-z0-9._;-]*):([:<]?) *(.*)", re.DOTALL)
# The version, and what ldapsearch prints after each page of its result.
BETWEEN_ENTRIES = ("version", "search", "result", "control", "pagedresults")


@dataclass
class Record:
    line: int
    dn: str
    # Line, attribute and value.
    values: list[tuple[int, str, bytes]] = field(default_factory=list)

    def entry(self) -> dict[str, list[bytes]]:
        found: dict[str, list[bytes]] = {}
        for _, name, value in self.values:
            found.setdefault(name, []).append(value)
        return found


def lines_of(file: io.BufferedReader, encoding: str = "utf-8") -> Iterator[str]:
    """Accepts gzip, byte order marks and all line endings."""
    try:
        plain = gzip.GzipFile(fileobj=file) if file.peek(2)[:2] == b"\x1f\x8b" else file
        start = plain.peek(3)
        if start.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
            encoding = "utf-16"
        elif start.startswith(codecs.BOM_UTF8):
            encoding = "utf-8"
        yield from io.TextIOWrapper(plain, encoding, "surrogateescape")
    except (EOFError, zlib.error, gzip.BadGzipFile, UnicodeError) as error:
        raise Refused(f"the file is incomplete or damaged: {error}") from error


def unfolded(lines: Iterable[str]) -> Iterator[tuple[int, str]]:
    """Without comments. An empty line ends an entry."""
    start, parts = 0, [""]
    for number, line in enumerate(lines, 1):
        # Files that were joined have a byte order mark in the middle.
        line = line.rstrip("\r\n").removeprefix("\ufeff")
        if line.startswith(" ") and parts[0]:
            parts.append(line[1:])
            continue
        if not parts[0].startswith("#"):
            yield start, "".join(parts)
        start, parts = number, [line if line.strip() else ""]
    if not parts[0].startswith("#"):
        yield start, "".join(parts)
    yield start, ""


def value_of(number: int, line: str) -> tuple[str, bytes]:
    """Errors don't quote the line, which may hold a password."""
    match = LINE.fullmatch(line)
    if not match:
        raise Refused(f'line {number}: expected "attribute: value". A line that continues another starts with one space')
    name, kind, text = match.groups()
    if kind == "<":
        raise Refused(f"line {number}: values from URLs aren't supported. Write the value in base64, after {name}::")
    try:
        # Some programs fold lines within a character.
        value = text.encode(errors="surrogateescape")
        value.decode()
        return name, base64.b64decode(value.strip(), validate=True) if kind else value
    except UnicodeError:
        raise Refused(f"line {number}: {name} isn't valid UTF-8. If the file is in Latin-1, add --encoding latin-1") from None
    except binascii.Error:
        raise Refused(f"line {number}: {name} isn't valid base64") from None


def records(lines: Iterable[str], may_be_edited: bool = False) -> Iterator[Record]:
    """Editors leave spaces after values, where they would spoil a password's hash. Programs write those in base64."""
    record = None
    for number, line in unfolded(lines):
        if not line:
            if record:
                yield record
            record = None
            continue
        name, value = value_of(number, line)
        word = name.lower()
        if record and word == "dn":
            raise Refused(f"line {number}: expected an empty line before the next dn")
        if record and word == "changetype":
            if value.strip().lower() != b"add":
                raise Refused(f"line {number}: expected whole entries, found a change. Apply such files with ldapmodify")
        elif record:
            if may_be_edited and value.endswith(b" ") and not line.startswith(f"{name}::"):
                raise Refused(f"line {number}: {name} ends with a space, or a line of spaces follows it. Remove them, or write the value in base64, after {name}::")
            record.values.append((number, name, value))
        elif word == "dn":
            try:
                record = Record(number, value.decode().rstrip(" ") if not value.endswith(b"\\ ") else value.decode())
            except UnicodeError:
                raise Refused(f"line {number}: the dn isn't valid UTF-8") from None
        elif word == "result" and (code := value.partition(b" ")[0]) != b"0":
            raise Refused(f"line {number}: ldapsearch ended with the result {code.decode(errors='replace')[:4]}, so the file is incomplete")
        elif word not in BETWEEN_ENTRIES:
            raise Refused(f'line {number}: expected "dn:" at the start of an entry, found {name}')
