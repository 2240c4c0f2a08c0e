"""Gives the database this node's minor version, and keeps every other version of Keycloak away from it."""

import os
import signal
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress

import host
import peers
import schemas
import server
from judge import Refused
from schemas import BEFORE, FAILED, IN_PROGRESS, NEWER, TRIAL, Minor, Schemas, minor_of
from server import Settings

# Minor versions. last: this node runs it. before: `last` before the newest change. upgraded: that change
# has migrated the database from it.
STATE = host.HOME / "version.json"
STOP_SECONDS = 120
MIGRATES = {"KC_SPI_CONNECTIONS_JPA__QUARKUS__MIGRATION_STRATEGY": "update"}


def text(minor: Minor) -> str:
    return ".".join(map(str, minor))


def obstacle(data: Schemas, own: Minor) -> str | None:
    """Why Keycloak must not run."""
    if data.exists(IN_PROGRESS):
        return "the database is being migrated"
    found = data.minor(data.live)
    if found is None or found == own:
        return None
    if found > own:
        return f"the database is from Keycloak {text(found)}, which {text(own)} would damage"
    return f"the database is from Keycloak {text(found)}. If you have restored it, run the action migrate"


def wait_until_allowed() -> Settings:
    """Returns the settings with which Keycloak may start. They can change meanwhile."""
    said = None
    while True:
        settings: Settings = host.read("settings.json")
        try:
            with schemas.connected(settings) as data:
                # The node that began it has failed.
                if data.exists(IN_PROGRESS) and data.lock():
                    recover(data)
                reason = obstacle(data, minor_of(settings["version"]))
        except Refused as refusal:
            reason = str(refusal)
        if reason is None:
            return settings
        if reason != said:
            print(f"Keycloak waits: {reason}")
        said = reason
        time.sleep(1)


def recover(data: Schemas) -> None:
    if data.exists(IN_PROGRESS):
        data.restore(IN_PROGRESS, FAILED)
        print("The database is as it was before the migration")


def stop_unless_allowed(settings: Settings) -> None:
    """systemd starts it again, and it then waits."""
    with schemas.connected(settings) as data:
        if obstacle(data, minor_of(settings["version"])) is None:
            return
    command = ["systemctl", "show", "--property=MainPID", "--value", f"{host.COMMAND}.service"]
    if pid := int(subprocess.check_output(command, timeout=30)):
        with suppress(ProcessLookupError):
            os.kill(pid, signal.SIGTERM)


def other_nodes(settings: Settings) -> list[str]:
    """The addresses of their monitors."""
    states = peers.ask(settings)
    if older := sorted(name for name, state in states.items() if not state.get("canStop")):
        raise Refused(
            f"The blueprint on {', '.join(older)} is too old for this. "
            "Apply the spec with the present version of Keycloak first, then with the new one"
        )
    return [address for name, address in host.read("peers.json")["online"].items() if name in states]


@contextmanager
def alone(settings: Settings, data: Schemas) -> Iterator[None]:
    """No Keycloak runs meanwhile. After a failure, the data is as before."""
    addresses = other_nodes(settings)
    data.create(IN_PROGRESS)
    try:
        print("Stopping Keycloak on all nodes")
        stop_unless_allowed(settings)
        for address in addresses:
            peers.state_at(address, settings["healthPort"], "/check-database")
        end = time.monotonic() + STOP_SECONDS
        while data.has_keycloak():
            if time.monotonic() > end:
                raise Refused("A Keycloak that Shoal can't stop is still connected to the database. Stop it")
            time.sleep(0.5)
        yield
    finally:
        recover(data)


def migrate_schema(settings: Settings, data: Schemas, schema: str) -> None:
    """An export can migrate first, and joins no cluster."""
    # Without the real tables on its search path, no statement can reach them.
    properties = f"{server.options(settings)['db-url-properties']}&currentSchema={schema}"
    place = {"KC_DB_SCHEMA": schema, "KC_DB_URL_PROPERTIES": properties} if schema == TRIAL else {}
    with tempfile.TemporaryDirectory(dir=host.HOME) as folder:
        words = ["export", "--optimized", "--realm=master", "--users=skip", f"--dir={folder}"]
        server.tool(settings, server.prepared(settings), words, place | MIGRATES)
    if data.minor(schema) != minor_of(settings["version"]):
        raise Refused("Keycloak hasn't migrated it")


def upgrade(settings: Settings, data: Schemas) -> None:
    other_nodes(settings)
    print("Trying the migration on a copy of the database")
    try:
        data.create(TRIAL)
        data.copy_to(TRIAL)
        migrate_schema(settings, data, TRIAL)
    except Refused as refusal:
        raise Refused(f"The migration failed on a copy, so the database is unchanged: {refusal}") from None
    finally:
        data.drop(TRIAL)
    with alone(settings, data):
        print(f"Backing up the database into its schema {BEFORE}")
        data.copy_to(IN_PROGRESS)
        print(f"Migrating the database to Keycloak {settings['version']}")
        migrate_schema(settings, data, data.live)
        data.keep_backup()


def downgrade(settings: Settings, data: Schemas, minor: Minor) -> None:
    if data.minor(BEFORE) != minor:
        raise Refused(
            f"The database is from a newer Keycloak, and has no copy from {text(minor)}. "
            "Keep the newer version, or restore a backup of the database first"
        )
    with alone(settings, data):
        data.restore(BEFORE, NEWER)
    print(f"The database of Keycloak {text(minor)} is back. The newer data is in its schema {NEWER}")


@contextmanager
def locked(settings: Settings) -> Iterator[Schemas]:
    with schemas.connected(settings) as data:
        while not data.lock():
            time.sleep(1)
        recover(data)
        yield data


def is_done(settings: Settings) -> bool:
    """It doesn't ask the database: a node must not undo what another one has begun."""
    return tuple(host.load(STATE).get("last", ())) == minor_of(settings["version"])


def run(settings: Settings) -> None:
    own, last = minor_of(settings["version"]), tuple(host.load(STATE).get("last", ()))
    host.store(STATE, {"last": last})
    with locked(settings) as data:
        found = data.minor(data.live) or own
        host.store(STATE, {"last": last, "before": last, "upgraded": found if found < own else ()})
        if found < own:
            upgrade(settings, data)
        elif found > own and found == last:
            downgrade(settings, data, own)
        elif found > own:
            raise Refused(f"Keycloak can't start: {obstacle(data, own)}")
    host.store(STATE, host.load(STATE) | {"last": own})


def undo(settings: Settings) -> None:
    """Only the node that has migrated the database restores it. Another may be catching up after weeks."""
    state = host.load(STATE)
    if upgraded := tuple(state.get("upgraded", ())):
        with locked(settings) as data:
            data.drop(TRIAL)
            if data.minor(data.live) != upgraded:
                downgrade(settings, data, upgraded)
    host.store(STATE, {"last": state.get("before", state.get("last", ()))})
