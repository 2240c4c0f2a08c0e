"""The data directories of a major upgrade. Each function can be repeated after a power cut."""

import os
import re
import shutil
import subprocess
from collections.abc import Collection, Mapping
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import first_data
import host
import private_server
from database import Server
from judge import Refused

# The data that will run next, and the data that ran before.
STAGED, KEPT = host.HOME / "data.next", host.HOME / "data.kept"

# The limits are part of the data, so whichever node is the primary can lift them.
CLOSE = """
create table if not exists public.shoal_closed as
  select datname::text, datconnlimit from pg_database
   where not datistemplate and datname <> 'postgres' and datconnlimit >= -1;
do $$ declare one record; begin
  for one in select datname from shoal_closed join pg_database using (datname) loop
    execute format('alter database %I connection limit 0', one.datname);
  end loop;
end $$
"""
OPEN = """
set local synchronous_commit = on;
do $$ declare one record; begin
  for one in select datname, shoal_closed.datconnlimit from shoal_closed join pg_database using (datname) loop
    execute format('alter database %I connection limit %s', one.datname, one.datconnlimit);
  end loop;
end $$;
drop table shoal_closed
"""


def is_closed(server: Server) -> bool:
    """Whether only the superuser can connect."""
    return server.query("select to_regclass('shoal_closed')")[0][0] is not None


def check(version: int) -> None:
    """While the server runs."""
    try:
        pg_upgrade(version, "--check", f"--old-port={host.settings['port']}")
    finally:
        shutil.rmtree(STAGED, ignore_errors=True)


def convert(version: int) -> None:
    """Makes STAGED from the stopped server's data. With --link, starting that would ruin the original."""
    (host.DATA / "postmaster.pid").unlink(missing_ok=True)
    if first_data.control("Database cluster state") != "shut down":
        with private_server.running(host.DATA):
            pass
    jobs = f"--jobs={min(os.cpu_count() or 1, 4)}"
    pg_upgrade(version, jobs)
    with private_server.running(STAGED, "archive_mode=off"):
        # The planner's statistics aren't copied.
        vacuumdb = private_server.programs_for(STAGED) / "vacuumdb"
        options = [*private_server.client_options(), "--all", "--analyze-only", jobs]
        host.run(vacuumdb, *options, env={"PGOPTIONS": "-c statement_timeout=0"})
        private_server.ask(STAGED, CLOSE)


def pg_upgrade(version: int, *options: str) -> None:
    programs = host.PROGRAMS / str(version) / "bin"
    shutil.rmtree(STAGED, ignore_errors=True)
    has_checksums = first_data.control("Data page checksum version") != "0"
    checksums = ["--data-checksums"] if has_checksums else ["--no-data-checksums"] if version >= 18 else []
    # pg_upgrade copies the encoding and the locale.
    host.run(programs / "initdb", *checksums, "--encoding=UTF8", "--locale=C.UTF-8", "--auth=peer", STAGED)
    for name in ("postgresql.conf", "postgresql.auto.conf", "pg_hba.conf"):
        shutil.copy(host.DATA / name, STAGED)
    for lock in private_server.SOCKET_FOLDER.glob(".s.PGSQL.50432.lock"):
        lock.unlink()
    private = (
        "-c logging_collector=off -c archive_command= -c synchronous_standby_names= -c statement_timeout=0"
    )
    command = [str(programs / "pg_upgrade"), f"--socketdir={private_server.SOCKET_FOLDER}", *options]
    command += [f"--old-bindir={host.programs()}", f"--old-datadir={host.DATA}", f"--old-options={private}"]
    command += [f"--new-datadir={STAGED}", f"--new-options={private} -c archive_mode=off"]
    # It writes a script there that would delete the upgraded data, once that has the old data's name.
    with TemporaryDirectory() as scratch:
        done = subprocess.run(command, cwd=scratch, capture_output=True, text=True, errors="replace")
    if done.returncode != 0:
        raise Refused(f"pg_upgrade failed:\n{explanation(done.stdout + done.stderr)}")


def explanation(output: str) -> str:
    """The end of pg_upgrade's output, and the causes from the files that this only names."""
    lines = re.split(r" ok\s*\n", output)[-1].strip().splitlines()[-15:]
    for file in sorted((STAGED / "pg_upgrade_output.d").rglob("*.*")):
        if file.suffix in (".txt", ".log"):
            found = file.read_text(errors="replace").splitlines()
            is_cause = re.compile("FATAL|ERROR|unrecognized" if file.suffix == ".log" else ".").search
            lines += [line for line in found if is_cause(line)][:10]
    return "\n".join(lines)


def stage_kept() -> None:
    """Makes STAGED from the data before the upgrade, which may be a replica's."""
    if not KEPT.exists():
        return
    (KEPT / "standby.signal").unlink(missing_ok=True)
    with private_server.running(KEPT):
        private_server.ask(KEPT, CLOSE)
    shutil.rmtree(STAGED, ignore_errors=True)
    move(KEPT, STAGED)


def switch(generation: int, complete: Collection[str]) -> None:
    if STAGED.exists():
        keep(generation, complete)
        move(STAGED, host.DATA)


def keep(generation: int, complete: Collection[str]) -> None:
    """`complete`: the nodes whose data has all confirmed writes, and can be rolled back to."""
    if not host.has_data():
        return
    shutil.rmtree(KEPT, ignore_errors=True)
    version = private_server.version_of(host.DATA)
    host.remember(kept={"version": version, "generation": generation, "complete": sorted(complete)})
    move(host.DATA, KEPT)


def follow(primary: Server, generation: int, fork: Mapping[str, Any]) -> None:
    """Before this node joins a newer generation. Without data, Patroni copies the primary's."""
    version = int(primary.query("show server_version_num")[0][0]) // 10000
    if "complete" in fork:
        keep(generation, fork["complete"])
    host.remember(version=version)


def move(source: Path, target: Path) -> None:
    source.rename(target)
    folder = os.open(host.HOME, os.O_RDONLY)
    try:
        os.fsync(folder)
    finally:
        os.close(folder)
