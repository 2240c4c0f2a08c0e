"""Tries the database before Keycloak does, whose errors don't name the cause."""

import time
from contextlib import closing
from typing import Any
from urllib.parse import parse_qsl

import psycopg2

from judge import Refused


def connect(settings: dict[str, Any]) -> Any:
    options = settings["options"]
    place = {"host": options["db-url-host"], "port": options["db-url-port"], "dbname": options["db-url-database"]}
    tls = {name: value for name, value in parse_qsl(options["db-url-properties"]) if name.startswith("ssl")}
    return psycopg2.connect(user=options["db-username"], password=options["db-password"], connect_timeout=5, keepalives_idle=10, keepalives_interval=5, **place, **tls)


def ask(settings: dict[str, Any], statement: str) -> Any:
    """The first value of the result."""
    try:
        with closing(connect(settings)) as connection, connection.cursor() as cursor:
            cursor.execute(statement)
            return cursor.fetchone()[0]
    except psycopg2.Error as error:
        raise Refused(str(error).strip().splitlines()[0])


def problem(settings: dict[str, Any]) -> str | None:
    try:
        return "it is read-only" if ask(settings, "show transaction_read_only") == "on" else None
    except Refused as refusal:
        return str(refusal)


def has_realms(settings: dict[str, Any]) -> bool:
    return ask(settings, "select to_regclass('realm') is not null") and ask(settings, "select count(*) > 0 from realm")


def wait(settings: dict[str, Any]) -> None:
    """Long enough for a failover, unless waiting can't help."""
    end = time.monotonic() + 45
    while (found := problem(settings)) is not None:
        if time.monotonic() > end or "authentication failed" in found or "certificate" in found:
            raise Refused(f"Keycloak can't use the database: {found}")
        time.sleep(1)
