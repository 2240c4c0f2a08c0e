"""The service's command for operators."""

import json
import sys
from argparse import ArgumentParser, Namespace
from collections.abc import Callable
from typing import NoReturn

from kit_host import Refused

# Values are text, numbers, booleans or None. If `problem` is set in a row, the command exits with 1.
Rows = list[dict[str, object]]


def cell(value: object) -> str:
    if value is None or value == "":
        return "-"
    if isinstance(value, bool):
        return "yes" if value else "no"
    return "".join(letter if letter.isprintable() else ascii(letter)[1:-1] for letter in str(value))


def table(rows: Rows) -> str:
    keys = list(dict.fromkeys(key for row in rows for key in row))
    titles = ["".join(f" {letter}" if letter.isupper() else letter for letter in key).upper() for key in keys]
    lines = [titles, *([cell(row.get(key)) for key in keys] for row in rows)]
    widths = [max(map(len, column)) for column in zip(*lines)]
    return "\n".join("  ".join(map(str.ljust, line, widths)).rstrip() for line in lines)


class Command:
    def __init__(self, name: str, description: str) -> None:
        self._parser = ArgumentParser(prog=name, description=description)
        self._below = self._parser.add_subparsers(required=True, metavar="COMMAND")

    def add(self, name: str, text: str, run: Callable[[Namespace], int | None]) -> ArgumentParser:
        made = self._below.add_parser(name, help=text, description=text)
        made.set_defaults(run=run)
        return made

    def add_table(self, name: str, text: str, find: Callable[[Namespace], Rows], if_empty: str) -> ArgumentParser:
        """With --json, it can be one of the blueprint's reports."""

        def show(given: Namespace) -> int:
            rows = find(given)
            print(json.dumps(rows, indent=2) if given.json else table(rows) if rows else if_empty)
            return int(any(row.get("problem") for row in rows))

        made = self.add(name, text, show)
        made.add_argument("--json", action="store_true", help="print JSON")
        return made

    def main(self, internal: dict[str, Callable[[], int | None]]) -> NoReturn:
        """`internal`: commands for the blueprint's steps and units, which the help doesn't list."""
        try:
            if len(sys.argv) == 2 and sys.argv[1] in internal:
                sys.exit(internal[sys.argv[1]]())
            given = self._parser.parse_args()
            sys.exit(given.run(given))
        except (Refused, OSError) as refusal:
            sys.exit(str(refusal))
        except KeyboardInterrupt:
            sys.exit(130)
