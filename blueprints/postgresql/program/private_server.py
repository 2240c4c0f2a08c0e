"""A PostgreSQL server beside the service's, which neither clients nor the monitor can reach."""

import re
import signal
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import host
from judge import Refused

SOCKET_FOLDER = host.HOME
PORT = 5432
# For a copy of the service's data. It must accept whatever the original has.
SCRATCH = ["archive_mode=off", "autovacuum=off", "max_logical_replication_workers=0"]
SCRATCH += ["max_prepared_transactions=100", "wal_level=logical", "dynamic_shared_memory_type=sysv"]


def client_options(port: int = PORT, folder: Path = SOCKET_FOLDER) -> list[str]:
    return [f"--host={folder}", f"--port={port}", "--username=postgres"]


def version_of(data: Path) -> int:
    return int((data / "PG_VERSION").read_text())


def programs_for(data: Path) -> Path:
    version = version_of(data)
    folder = host.PROGRAMS / str(version) / "bin"
    if not (folder / "postgres").exists():
        raise Refused(
            f"This data needs PostgreSQL {version}. Add postgresql-{version} to the parameter packages"
        )
    return folder


def ask(data: Path, statement: str, database: str = "postgres", port: int = PORT) -> str:
    """The rows, with a zero byte after each value."""
    command = [str(programs_for(data) / "psql"), *client_options(port), "-XAtqz0", f"--command={statement}"]
    options = (
        "-c client_min_messages=error -c default_transaction_read_only=off -c search_path=pg_catalog,public"
    )
    return str(host.run(*command, env={"PGDATABASE": database, "PGOPTIONS": options}))


def start_problem(log: Path) -> str:
    lines = log.read_text(errors="replace").splitlines()
    fatal = [line for line in lines if "FATAL" in line and "database system is" not in line]
    # Those of pgBackRest, which gets the WAL.
    errors = [line.partition("ERROR: ")[2] for line in lines if "ERROR: [" in line]
    cause = ": ".join([*(line.partition("FATAL:")[2].strip() for line in fatal[-1:]), *errors[:1]])
    if re.search("recovery ended before|could not (locate|restore)|WAL ends before", cause):
        return f"WAL is missing or damaged ({cause})"
    return f"PostgreSQL didn't start: {cause or ''.join(lines[-1:])}"


@contextmanager
def running(
    data: Path, *settings: str, port: int = PORT, folder: Path = SOCKET_FOLDER
) -> Iterator["subprocess.Popen[bytes]"]:
    """From the end of its recovery. It is shut down cleanly. `folder`: for its socket."""
    programs, log = programs_for(data), data.with_name(f"{data.name}.log")
    options = ["listen_addresses=", f"unix_socket_directories={folder}", f"port={port}", "ssl=off"]
    options += [f"hba_file={data}/pg_hba.conf", f"ident_file={data}/pg_ident.conf", "logging_collector=off"]
    options += ["hot_standby=off", "synchronous_standby_names=", "archive_command=", *settings]
    # After a boot, other processes can have the IDs in these.
    for lock in (data / "postmaster.pid", folder / f".s.PGSQL.{port}.lock"):
        lock.unlink(missing_ok=True)
    with open(log, "w") as output:
        command = [str(programs / "postgres"), "-D", str(data), *(f"--{one}" for one in options)]
        server = subprocess.Popen(command, stdout=output, stderr=output)
    try:
        while subprocess.run([programs / "pg_isready", "--quiet", *client_options(port, folder)]).returncode:
            if server.poll() is not None:
                raise Refused(start_problem(log))
            time.sleep(0.3)
        yield server
    finally:
        server.send_signal(signal.SIGINT)
        server.wait()
    log.unlink()
