"""Keycloak's defaults. It has no API for them, so they are read from a realm that exists for a moment."""

import json
from typing import Any

import compare
import host
import safeguards
from admin import Admin
from judge import digest

PREFIX = "shoal-defaults-"
PROTOCOLS = ("openid-connect", "saml")


def of(admin: Admin, settings: dict[str, Any], realm: str, live: dict[str, Any]) -> dict[str, Any]:
    """What the realm or client `live` would have if the spec had created it without settings."""
    name, file = PREFIX + digest(settings["node"])[:8], host.HOME / "factory-settings.json"
    if host.load(file).get("keycloakVersion") != settings["version"]:
        host.store(file, read(admin, name) | {"keycloakVersion": settings["version"]})
    found = compare.objects(json.loads(file.read_text().replace(name, json.dumps(realm)[1:-1])))
    if "clientId" not in live:
        return compare.patched(found[None], compare.changes_to(None, safeguards.REALM | {"enabled": True}))
    client = found.get(live["clientId"]) or found.get(live.get("protocol"), {})
    return client | {"protocolMappers": []}


def read(admin: Admin, name: str) -> dict[str, Any]:
    admin.call("DELETE", f"/{name}", allowed=404)
    clients = [{"clientId": protocol, "protocol": protocol} for protocol in PROTOCOLS]
    admin.call("POST", "", {"realm": name, "enabled": False, "clients": clients})
    try:
        admin.log_in()
        return dict(admin.call("GET", f"/{name}"), clients=admin.all(f"/{name}/clients"))
    finally:
        admin.call("DELETE", f"/{name}")
