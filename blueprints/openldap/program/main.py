"""The command openldap-SERVICE."""

from collections.abc import Callable
from typing import Any

import commands
import compare
import conflicts
import drill
import first_data
import kit_drill
import monitor
import node
import server
from kit_command import Command


def unprivileged(work: Callable[..., Any]) -> Callable[..., Any]:
    def run(*given: Any) -> Any:
        node.drop_root()
        return work(*given)

    return run


command = Command(node.COMMAND, f"Inspect and operate the directory {node.SERVICE}")
command.add_table("status", "Show each server's state, lag and clock", unprivileged(lambda _: commands.status()), "")
command.add_table("lag", "Show the lag of each pair of servers", unprivileged(lambda _: commands.lag()), "There is only one server.")
for name, text, rows, if_empty in (
    ("compare", "Find entries that differ between the servers (up to 1,000)", compare.rows, "All servers have the same entries."),
    ("conflicts", "List changes that this server lost after a separation", conflicts.rows, "No changes were overwritten."),
):
    one = command.add_table(name, text, unprivileged(lambda given, rows=rows: rows(not given.ids)), if_empty)
    one.add_argument("--ids", action="store_true", help="show each entry's UUID instead of its name")

one = command.add("repair", "Give the other servers this one's version of entries that differ", unprivileged(lambda given: compare.repair(given.dn, given.yes)))
one.add_argument("dn", nargs="*", help="only these entries (default: all)")
one.add_argument("--yes", action="store_true", help="make the changes (default: only show them)")

one = command.add("import", "Check an LDIF file, then add its entries", commands.import_file)
one.add_argument("file", help="LDIF, plain or gzip; - for standard input")
one.add_argument("--dry-run", action="store_true", help="only check, and count the changes")
one.add_argument("--replace", action="store_true", help="overwrite entries that exist with other values")
one.add_argument("--accept-unusable-passwords", action="store_true", help="also import password hashes that this server can't check, and list them")
one.add_argument("--encoding", choices=["utf-8", "latin-1", "windows-1252"], default="utf-8", help="of the file (default: utf-8)")

one = command.add("export", "Write all entries as LDIF", commands.export)
one.add_argument("file", nargs="?", default="-", help="a new file; .gz compresses it (default: standard output)")

command.add("backup", "Make a backup now", lambda _: commands.back_up())
command.add("drill", "Restore the newest backup into a scratch copy, and check it", lambda _: drill.drill().start())
command.add_table("backups", "List the backups", lambda _: commands.backups().rows(), "There are no backups.")
one = command.add("restore", "Return the directory on all servers to a backup", commands.restore)
one.add_argument("file", help="a backup or an export")
one.add_argument("--yes", action="store_true", help="make the changes (default: only count them)")

one = command.add("rebuild", "Replace this server's data with a copy from another", lambda _: commands.rebuild())
one.add_argument("--yes", action="store_true", required=True, help="confirm that entries that only this server has are lost")
one = command.add("serve-alone", "Serve clients although most other servers can't be reached", unprivileged(lambda _: commands.serve_alone()))
one.add_argument("--yes", action="store_true", required=True, help="confirm that this server's data may be outdated")

internal = {
    "check-definition": first_data.check_definition,
    "has-data": lambda: int(not first_data.has_data()),
    "copy": first_data.copy,
    "load-copy": lambda: kit_drill.report(drill.load),
    "run-server": server.start,
    "after-stop": server.after_stop,
    "hand-over": server.hand_over,
    "run-monitor": monitor.run,
}
command.main({name: unprivileged(work) for name, work in internal.items()} | {"prepare": first_data.prepare, "backup-if-due": commands.back_up_if_due, "run-drill": lambda: drill.drill().run()})
