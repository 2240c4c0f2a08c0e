"""Finds passwords that were changed by hand. It runs on the primary."""

import time

import host
import provision
import scram
from database import Server

NOTICE_SECONDS = 600


class Passwords:
    def __init__(self) -> None:
        self._noticed_until = 0.0

    def restore_superuser(self, server: Server) -> str | None:
        """The nodes log in to each other with it. Returns a warning for some time afterwards."""
        warning = "the password of the user postgres was changed by hand, and was set back for the replicas"
        password = host.state()["password"]
        if not scram.matches(password, verifiers(server).get("postgres")):
            server.set_password("postgres", password)
            self._noticed_until = time.monotonic() + NOTICE_SECONDS
            print(warning, flush=True)
        return warning if time.monotonic() < self._noticed_until else None


def verifiers(server: Server) -> dict[str, str | None]:
    return dict(server.query("select rolname, rolpassword from pg_authid"))


def warning(server: Server) -> str | None:
    """About the users of databases. They aren't set back, since someone may have locked out an intruder."""
    databases = host.read("databases.json")["databases"]
    if provision.load(server).applied != provision.version_of(databases):
        return None
    wanted = {name: one["password"] for name, one in databases.items()}
    wanted |= {f"{name}-2": one.get("secondPassword") for name, one in databases.items()}
    stored = verifiers(server)
    changed = [
        name
        for name, password in wanted.items()
        if password and not scram.matches(password, stored.get(name))
    ]
    if not changed:
        return None
    return (
        f"these users' passwords were changed by hand, and differ from the spec: {', '.join(changed[:5])} "
        "(put the new ones into their secrets and apply the spec, or change them back)"
    )
