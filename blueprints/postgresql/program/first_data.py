"""How a node gets its data: new, from a backup, or from the primary."""

import os
import shutil
import signal
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import backups
import database
import host
from judge import Refused

# Data is moved into place only when it is complete.
STAGED = host.HOME / "data.partial"


def system_id() -> str:
    return control("Database system identifier")


def control(name: str) -> str:
    lines = host.run(host.programs() / "pg_controldata", host.DATA, env={"LC_ALL": "C"}).splitlines()
    return next(line.split(":")[1].strip() for line in lines if line.startswith(name))


def require_restore_or_new(had_data: bool = False) -> None:
    """Its backups may be gone with the data, or be on another host."""
    if host.read("current.json")["hasRestore"]:
        return
    backups.require_none()
    if had_data or (host.CONFIG / "had-data").exists() or host.read("current.json")["hadData"]:
        raise Refused(
            f"{host.SERVICE} had data, but {host.NAME} has neither that nor a backup. If {host.DATA} is on a disk, mount it. "
            f"Otherwise copy its backups to {backups.folder() or 'the repository'} and set restore: {{ service: {host.SERVICE} }}, "
            "or set restore: { empty: true } to start empty"
        )


def create(password: str) -> None:
    """For the first node. Data that it already has is kept, and gets the password."""
    if host.has_data():
        finish(host.DATA, password)
        return
    shutil.rmtree(STAGED, ignore_errors=True)
    current = host.read("current.json")
    source = current["restore"]
    require_restore_or_new()
    is_successor = current["hasRestore"] and (not source or source["service"] == host.SERVICE)
    host.remember(backupsSince=int(time.time()) if is_successor else 0)
    if source:
        print(f"restoring the backup of {source['service']}", flush=True)
        backups.fetch(source, str(STAGED))
        host.remember(version=int((STAGED / "PG_VERSION").read_text()))
    else:
        print("creating a new database", flush=True)
        options = ["--data-checksums", "--encoding=UTF8", "--locale=C.UTF-8", "--auth=peer"]
        # ICU needs no locale to be generated on each host.
        if (locale := current["locale"]) != "C.UTF-8":
            options += ["--locale-provider=icu", f"--icu-locale={locale}"]
        host.run(host.programs() / "initdb", *options, STAGED)
    finish(STAGED, password)
    STAGED.rename(host.DATA)


@contextmanager
def offline_server(data: Path, *settings: str) -> Iterator[database.Server]:
    """Runs PostgreSQL without a network, from the moment that it answers."""
    options = ["listen_addresses=", f"port={host.settings['port']}", "archive_mode=off", "logging_collector=off"]
    options += [f"hba_file={data}/pg_hba.conf", f"ident_file={data}/pg_ident.conf", *settings]
    log = host.HOME / "first-start.log"
    with open(log, "w") as output:
        server = subprocess.Popen([host.programs() / "postgres", "-D", data, *(f"--{one}" for one in options)], stderr=output)
    local = database.Server(patience=600)
    try:
        while local.try_sample() is None:
            if server.poll() is not None:
                fatal = [line for line in log.read_text().splitlines() if "FATAL" in line and "database system is" not in line]
                raise Refused(f"PostgreSQL didn't start: {(fatal or ['see ' + str(log)])[-1]}")
            time.sleep(0.5)
        yield local
    finally:
        local.close()
        # With SIGTERM, it would wait for the monitor's connections to end.
        server.send_signal(signal.SIGINT)
        server.wait()


def finish(data: Path, password: str) -> None:
    """Lets the server replay everything, and sets the superuser's password."""
    # The configuration in a backup refers to files of the service that made it.
    (data / "postgresql.conf").write_text("")
    (data / "pg_hba.conf").write_text("local all postgres peer\n")
    # As a hot standby it would need limits at least as high as those of the server that was backed up.
    with offline_server(data, "hot_standby=off") as local:
        local.set_password("postgres", password)
        for setting in ("restore_command", "recovery_target_time", "recovery_target_action"):
            local.query(f"alter system reset {setting}")


def copy(primary: str, address: str) -> None:
    host.remember(version=int(database.Server(primary, address).query("show server_version_num")[0][0]) // 10000)
    # pg_basebackup would copy the data of an older version too, which the server then can't read.
    programs = host.programs()
    print(f"copying the data from {primary}", flush=True)
    shutil.rmtree(STAGED, ignore_errors=True)
    where = " ".join(f"{key}={value}" for key, value in database.login(address).items())
    options = ["--wal-method=stream", "--checkpoint=fast", "--no-password"]
    environment = os.environ | {"PGPASSWORD": host.state()["password"]}
    host.run(programs / "pg_basebackup", "-D", STAGED, "-d", where, *options, env=environment)
    make_standby(STAGED)
    STAGED.rename(host.DATA)


def make_standby(data: Path) -> None:
    (data / "standby.signal").touch()
    # Patroni would take a copy that has never run for a crashed primary, and repair it so that it can't stream.
    with offline_server(data):
        pass
