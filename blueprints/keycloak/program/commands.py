"""What operators and the blueprint's steps ask for."""

import json
import secrets
import sys
import time
from pathlib import Path
from typing import Any

import admin
import definition
import host
import judge
import peers
import provide
import realms
import saml
from judge import Refused

LARGEST_FILE = 10 * 2**20


def connected() -> tuple[dict[str, Any], dict[str, Any], admin.Admin]:
    settings, wanted = host.read("settings.json"), host.read("wanted.json")
    return settings, wanted, admin.Admin(settings, wanted["secret"])


def validate() -> None:
    """The next wanted.json, from standard input. Conflicts are only found while Keycloak runs."""
    wanted, settings = json.load(sys.stdin), host.load(host.CONFIG / "settings.json")
    running = host.load(host.CONFIG / "wanted.json")
    if settings:
        is_ready = running and peers.own(settings)["isReady"]
        try:
            provide.validate(settings, wanted, admin.Admin(settings, running["secret"]) if is_ready else None)
        except admin.NoAccess:
            pass


def provided() -> bool | None:
    """Whether Keycloak has what wanted.json says. None while it isn't ready."""
    settings, wanted = host.read("settings.json"), host.read("wanted.json")
    provide.definitions(settings, wanted)
    state = peers.own(settings)
    if not state["isReady"]:
        return None
    tried = state["tried"]
    # One failure can be a switchover of the database, or a race with another node.
    if tried["digest"] == wanted["digest"] and tried["failures"] >= 4:
        raise Refused(tried["problem"])
    return tried["digest"] == wanted["digest"] and tried["problem"] is None


def is_provided() -> bool:
    """If Keycloak isn't ready, the health check waits for this instead."""
    return provided() is not False


def wait_provided() -> None:
    """A busy Keycloak can miss readiness checks. If the wait ended at the first, the step's next check would fail."""
    last_ready = time.monotonic()
    while not (found := provided()):
        if found is not None:
            last_ready = time.monotonic()
        elif time.monotonic() - last_ready >= 60:
            return
        time.sleep(0.25)


def status(as_json: bool) -> int:
    settings, wanted, api = connected()
    states = peers.ask(settings, with_self=True)
    nodes = [
        {"node": name, "ready": states.get(name, {}).get("isReady", False), "version": states.get(name, {}).get("version")}
        for name in host.read("peers.json")["all"]
    ]
    clock = judge.clock({name: state["behind"] for name, state in states.items() if name != settings["node"]})
    problems = [clock[1]] if clock else []
    try:
        problems += provide.problems(settings, wanted, api)
    except Refused as refusal:
        problems.append(str(refusal))
    if as_json:
        print(json.dumps({"nodes": nodes, "problems": problems}))
    else:
        width = max(len(one["node"]) for one in nodes)
        for one in nodes:
            print(f"{one['node']:{width}}  {one['version'] or '-':8}  {'ready' if one['ready'] else 'not ready'}")
        print("\n".join(problems) or "The realms match the spec.")
    return int(bool(problems) or not all(one["ready"] for one in nodes))


def fixed_certificates() -> None:
    settings, wanted, api = connected()
    print(json.dumps(list(saml.holders(api, wanted["keys"], settings["options"]["hostname"]))))


def new_admin() -> None:
    api = admin.with_access(host.read("settings.json"), host.read("wanted.json")["secret"])
    name, password = f"admin-{secrets.token_hex(3)}", secrets.token_urlsafe() + "aA1!"
    user = {"username": name, "enabled": True, "realmRoles": ["admin"], "credentials": [{"type": "password", "value": password}]}
    # An import makes a local user, also if master has a directory. The console reminds people to replace a temporary one.
    api.call("POST", "/master/partialImport", {"users": [user | {"attributes": {"is_temporary_admin": ["true"]}}]})
    print(f"user: {name}\npassword: {password}")


def reset() -> None:
    provide.provide(host.read("settings.json"), host.read("wanted.json"), reset=True)
    print("The realms match the spec.")


def import_realm(file: Path) -> None:
    settings, _, api = connected()
    with open(file, "rb") as opened:
        content = opened.read(LARGEST_FILE + 1)
    if len(content) > LARGEST_FILE:
        raise Refused(f"{file} is larger than 10 MiB, the limit of Keycloak's admin API. Export the realm without its users")
    realm = definition.parse(str(file), definition.decode(str(file), content))
    if not isinstance(realm.get("realm"), str):
        raise Refused(f'{file} isn\'t a realm file: it has no "realm"')
    definition.exported_by(str(file), realm, settings["version"])
    definition.need_real_secrets(str(file), realm, settings["moreOptions"])
    if realm["realm"] in realms.names(api):
        raise Refused(f"The realm {realm['realm']} exists. Nothing was changed")
    realms.create(api, realm)
