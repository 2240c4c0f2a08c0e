"""The users of removed databases."""

from contextlib import closing

from psycopg2 import sql

import host
import provision
from database import Server
from judge import Refused


def disable(database: str) -> None:
    """Runs on the primary. Listing the database again enables its users."""
    databases = host.read("databases.json")["databases"]
    if database in databases or database == "postgres":
        raise Refused(f"The service still has the database {database}")
    with closing(Server(patience=60)) as server:
        provision.lock(server)
        if provision.load(server).applied != provision.version_of(databases):
            raise Refused("The databases are being changed. Try again after the rollout")
        users = server.query(
            "select rolname from pg_roles where rolname::text in (%s, %s)", database, f"{database}-2"
        )
        # A failover must not lose it.
        server.query("set synchronous_commit = on")
        for (user,) in users:
            server.query(sql.SQL("alter role {} nologin").format(sql.Identifier(user)))
            print(f"The user {user} can't log in any more. Its data stays.")
        if not users:
            print(f"There is no user {database}.")


def warning(server: Server) -> str | None:
    """About databases that were removed while that didn't disable their users."""
    unlisted = provision.load(server).unlisted
    names = unlisted and [name for name in provision.owners(server) if name in unlisted]
    if not names:
        return None
    return (
        f"the users of databases that the spec doesn't list can still log in: {', '.join(names[:5])} "
        "(list each under databases, or run: "
        f"shoal service run {host.SERVICE} disable-login database={names[0]})"
    )
