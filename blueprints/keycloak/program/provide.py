"""Brings wanted.json to Keycloak: realms and their keys."""

from typing import Any

import admin
import definition
import directories
import directory_settings
import host
import keys
import logins
import realms
from judge import Refused, digest

APPLIED = host.HOME / "applied.json"


def definitions(settings: dict[str, Any], wanted: dict[str, Any]) -> dict[str, dict[str, Any]]:
    """Refuses what is wrong in any state of Keycloak."""
    found = {}
    for name, realm in wanted["realms"].items():
        found[name] = definition.of(name, realm.get("definition", {}), settings["version"], host.COMMAND)
        if is_read_only(realm):
            found[name] = {key: value for key, value in found[name].items() if key != "resetPasswordAllowed"}
        definition.need_real_secrets(f"realms.{name}.definition", found[name], settings["moreOptions"])
        if mistake := name in wanted["keys"] and keys.mistake(name, wanted["keys"][name], found[name]):
            raise Refused(mistake)
    return found


def is_read_only(realm: dict[str, Any]) -> bool:
    return "directory" in realm and directory_settings.edit_mode(realm["directory"]) == "READ_ONLY"


def mark(realm: dict[str, Any]) -> str:
    return digest([realm.get("definition"), realm.get("overwrite"), is_read_only(realm)])


def servers(realm: str, directory: dict[str, Any] | None) -> str:
    """The URLs of a realm's directory. Empty until a node runs it."""
    return (directory or {}).get("url") or host.load(host.CONFIG / "directories.json").get(realm, "")


def validate(settings: dict[str, Any], wanted: dict[str, Any], api: admin.Admin | None) -> None:
    """Changes nothing."""
    applied = host.load(APPLIED)
    for name, defined in definitions(settings, wanted).items():
        realm = wanted["realms"][name]
        found = api and applied.get(f"definition {name}") != mark(realm) and realms.compared(api, name, defined)
        if found:
            realms.refuse_conflicts(name, defined, found, realm.get("overwrite", False), settings["version"])


def provide(settings: dict[str, Any], wanted: dict[str, Any], reset: bool = False) -> float:
    """
    Applies only what has changed since this node last did. So a node with an older revision doesn't undo a newer one.
    Returns when it must run again, in seconds since the epoch; 0 for never.
    """
    applied = {} if reset else host.load(APPLIED)
    connect = admin.Admin if applied.get("access") == digest(wanted["secret"]) else admin.with_access
    api = connect(settings, wanted["secret"])
    database = api.call("GET", "/master")["id"]
    applied = applied if applied.get("database") == database else {}

    def note(key: str, value: Any) -> None:
        if applied.get(key) != value:
            applied[key] = value
            host.store(APPLIED, applied)

    note("database", database)
    note("access", digest(wanted["secret"]))
    refusals, due = [], []
    defined_realms, present = definitions(settings, wanted), realms.names(api)
    removed = {name: {} for name in present if f"definition {name}" in applied and name not in defined_realms}
    for name, defined in (defined_realms | removed).items():
        realm, own, is_new = wanted["realms"].get(name, {}), wanted["keys"].get(name), False
        try:
            if applied.get(f"definition {name}") != mark(realm):
                # If this fails halfway, the rollback has to apply the former definition again.
                note(f"definition {name}", "in progress")
                is_new = realms.apply(api, name, defined, reset or realm.get("overwrite", False), settings)
                note(f"definition {name}", mark(realm))
            source = realm.get("directory")
            urls = servers(name, source)
            marked = source and digest({"source": source, "urls": urls})
            is_changed = applied.get(f"directory {name}") != marked
            if urls if source else is_changed:
                directories.apply(api, name, source, urls, is_changed)
                note(f"directory {name}", marked)
        except Refused as refusal:
            refusals.append(str(refusal))
        try:
            live = own and api.call("GET", f"/{name}", allowed=404)
            if live and (applied.get(f"keys {name}") != digest(own) or keys.is_behind(own, keys.record_in(live))):
                note(f"keys {name}", None)
                due.append(keys.apply(api, name, own, live, is_new, reset))
                note(f"keys {name}", None if due[-1] else digest(own))
        except Refused as refusal:
            refusals.append(str(refusal))
    for name in {*present, *defined_realms}:
        try:
            realms.protect(api, name, defined_realms.get(name, {}), is_read_only(wanted["realms"].get(name, {})))
        except Refused as refusal:
            refusals.append(str(refusal))
    clients = wanted.get("logins", [])
    if reset or applied.get("logins", digest([])) != digest(clients):
        try:
            note("logins", "in progress")
            logins.apply(api, clients)
            note("logins", digest(clients))
        except Refused as refusal:
            refusals.append(str(refusal))
    if refusals:
        raise Refused("; ".join(refusals))
    return min(filter(None, due), default=0)


def problems(settings: dict[str, Any], wanted: dict[str, Any], api: admin.Admin) -> list[str]:
    """How Keycloak differs from the spec."""
    found, reset = [], f"run: {host.COMMAND} reset --yes"
    for name, defined in definitions(settings, wanted).items():
        now = realms.compared(api, name, defined)
        if now is None:
            found.append(f"realm {name} is missing. To create it again, {reset}")
            continue
        if drift := now.of("drift", "deleted"):
            found.append(f"realm {name} was changed in Keycloak: {realms.listed(drift)}. Change the spec too, or {reset}")
        if other := now.live.get("attributes", {}).get("frontendUrl"):
            found.append(f"realm {name} has the frontend URL {other}, which overrides publicUrl")
        if problem := name in wanted["keys"] and keys.problem(name, wanted["keys"][name], now.live):
            found.append(problem)
        source = wanted["realms"][name].get("directory")
        if problem := source and directories.problem(api, name, source, servers(name, source)):
            found.append(problem)
    for login in wanted.get("logins", []):
        if logins.differs(api, login):
            found.append(f"realm {login['realm']}: the client {login['clientId']} is missing or was changed in Keycloak. To restore it, {reset}")
    return found
