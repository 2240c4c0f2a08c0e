"""Makes a directory the source of a realm's users and groups, and repairs what Shoal has set for that."""

import json
import uuid
from collections.abc import Iterable
from typing import Any

import directory_search
import directory_settings
import realms
from admin import Admin
from directory_settings import FILTER, FULL_NAME, OWN, Settings
from judge import Refused, digest

NAME = "shoal:directory"
PROVIDER = "org.keycloak.storage.UserStorageProvider"
MAPPER = "org.keycloak.storage.ldap.mappers.LDAPStorageMapper"
# The realm's attribute with digests of the parameter `directory` and the URLs, and the names in `settings`.
RECORD = "shoal.directory"
LOGIN = ("connectionUrl", "connectionTimeout", "useTruststoreSpi", "authType", "bindDn", "bindCredential")


def enabled_users(directory: Settings, urls: str) -> str | None:
    """The filter for users who aren't disabled. None: unknown, so the one in Keycloak should stay."""
    try:
        return directory_search.enabled_filter(directory, urls) if "service" in directory else ""
    except Refused:
        return None


def components(admin: Admin, realm: str, parent: str, kind: str) -> dict[str, Settings]:
    return {one["name"]: one for one in admin.call("GET", f"/{realm}/components?parent={parent}&type={kind}")}


def put(admin: Admin, realm: str, component: Settings, settings: Settings) -> str:
    """Creates or changes a component, and returns its ID. Its other settings stay."""
    path = f"/{realm}/components"
    config = {key: [directory_settings.text(value)] for key, value in settings.items()}
    if "id" not in component:
        # All nodes do this at once. With the same ID, only one of them creates it.
        identity = str(uuid.uuid5(uuid.NAMESPACE_URL, f"{component['parentId']}/{component['name']}"))
        admin.call("POST", path, component | {"id": identity, "config": config}, allowed=409)
        return identity
    if changed := [key for key, value in config.items() if component["config"].get(key, [""]) != value]:
        admin.call("PUT", f"{path}/{component['id']}", component | {"config": component["config"] | config})
        print(f"realm {realm}: set {', '.join(changed)} of {component['name']}")
    return str(component["id"])


def apply(admin: Admin, realm: str, directory: Settings | None, urls: str, is_changed: bool) -> None:
    """`is_changed`: since this node last did this. Otherwise it only repairs what its revision has set."""
    live = admin.call("GET", f"/{realm}")
    record = json.loads(live.get("attributes", {}).get(RECORD, "{}"))
    if not is_changed and record.get("digest") != digest(directory):
        return
    new = {"name": NAME, "providerId": "ldap", "providerType": PROVIDER, "parentId": live["id"]}
    component = components(admin, realm, live["id"], PROVIDER).get(NAME, new)
    if directory:
        present = {key: "".join(values) for key, values in component.get("config", {}).items()}
        settings = dict.fromkeys(record.get("settings", []), "")
        settings |= directory_settings.provider(directory, urls, admits_strangers(admin, live))
        settings[FILTER] = directory_settings.user_filter(
            settings.get(FILTER), present.get(FILTER, ""), enabled_users(directory, urls)
        )
        if present and not is_changed and is_login_intact(admin, realm, component, settings, record):
            # Keycloak masks the one, and nodes can see the other differently.
            settings |= {key: present[key] for key in ("bindCredential", "connectionUrl")}
        parent = put_provider(admin, realm, component, settings)
        put_mappers(admin, realm, parent, directory_settings.mappers(directory, settings))
        put_claims(admin, realm, directory.get("claims", {}))
        record = {
            "settings": sorted(directory.get("settings", {})),
            "urls": digest(settings["connectionUrl"]),
        }
    else:
        # Deleting the provider would delete what its users set up.
        if "id" in component:
            put_provider(admin, realm, component, {"enabled": False, "syncRegistrations": False})
        put_claims(admin, realm, [])
        record = {}
    record["digest"] = digest(directory)
    if record != json.loads(live.get("attributes", {}).get(RECORD, "{}")):
        realms.set_attribute(admin, realm, RECORD, record)


def admits_strangers(admin: Admin, live: dict[str, Any]) -> bool:
    brokers = admin.call("GET", f"/{live['realm']}/identity-provider/instances?briefRepresentation=true")
    return live["registrationAllowed"] or any(one["enabled"] for one in brokers)


def is_login_intact(
    admin: Admin, realm: str, component: Settings, settings: Settings, record: Settings
) -> bool:
    """Whether nobody has edited how the provider reaches its directory. True while that is down."""
    stored = {key: "".join(component["config"].get(key, [])) for key in LOGIN}
    if digest(stored["connectionUrl"]) != record.get("urls") or stored["bindDn"] != settings["bindDn"]:
        return False
    if not stored["bindCredential"]:
        return False
    # With the provider's ID, Keycloak puts its password in place of the mask.
    if login_failure(admin, realm, stored | {"componentId": component["id"]}) is None:
        return True
    return login_failure(admin, realm, settings) is not None


def login_failure(admin: Admin, realm: str, settings: Settings) -> str | None:
    test = {key: directory_settings.text(settings[key]) for key in (*LOGIN, "componentId") if key in settings}
    try:
        admin.call("POST", f"/{realm}/testLDAPConnection", test | {"action": "testAuthentication"})
        return None
    except Refused as refusal:
        return str(refusal).rpartition(": ")[2]


def put_provider(admin: Admin, realm: str, component: Settings, settings: Settings) -> str:
    config = component.get("config", {})
    adds_people = directory_settings.text(settings["syncRegistrations"]) == "true"
    if adds_people != (config.get("syncRegistrations") == ["true"]):
        # Applications trust the directory's addresses, so nobody may choose their own there.
        editors = ["admin"] if adds_people else ["admin", "user"]
        change_profile(admin, realm, "email", {"permissions": {"view": ["admin", "user"], "edit": editors}})
    is_writable = settings.get("editMode") == "WRITABLE"
    if is_writable != (config.get("editMode") == ["WRITABLE"] and config.get("enabled") == ["true"]):
        # An entry needs no givenName. Keycloak would stop each login until its user has entered one.
        change_profile(admin, realm, "firstName", {"required": None if is_writable else {"roles": ["user"]}})
    return put(admin, realm, component, settings)


def put_mappers(admin: Admin, realm: str, parent: str, wanted: dict[str, tuple[str, Settings]]) -> None:
    present = components(admin, realm, parent, MAPPER)
    for name, one in present.items():
        # The console refuses to save a user whose entry has been modified since its page was loaded.
        is_in_the_way = name == "modify date" and FULL_NAME in wanted
        if is_in_the_way or (name.startswith(OWN) and name not in wanted):
            admin.call("DELETE", f"/{realm}/components/{one['id']}", allowed=404)
    for name, (kind, settings) in wanted.items():
        new = {"name": name, "providerId": kind, "providerType": MAPPER, "parentId": parent}
        put(admin, realm, present.get(name, new), settings)


def put_claims(admin: Admin, realm: str, claims: Iterable[str]) -> None:
    """Into the scope profile, which clients have by default."""
    wanted = {mapper["name"]: mapper for mapper in map(directory_settings.claim_mapper, claims)}
    scopes = [one for one in admin.call("GET", f"/{realm}/client-scopes") if one["name"] == "profile"]
    if wanted and not scopes:
        raise Refused(f"realm {realm}: directory.claims needs the client scope profile")
    for scope in scopes:
        path = f"/{realm}/client-scopes/{scope['id']}/protocol-mappers/models"
        for one in scope.get("protocolMappers", []):
            if one["name"] in wanted and wanted[one["name"]]["config"].items() <= one["config"].items():
                del wanted[one["name"]]
            elif one["name"].startswith(OWN):
                admin.call("DELETE", f"{path}/{one['id']}", allowed=404)
        for mapper in wanted.values():
            admin.call("POST", path, mapper, allowed=409)


def change_profile(admin: Admin, realm: str, name: str, change: Settings) -> None:
    profile: dict[str, Any] = admin.call("GET", f"/{realm}/users/profile")
    attributes = [one | change if one["name"] == name else one for one in profile["attributes"]]
    admin.call("PUT", f"/{realm}/users/profile", profile | {"attributes": attributes})


def problem(admin: Admin, realm: str, directory: Settings, urls: str) -> str | None:
    """Why Keycloak can't read the directory, or lets in people whom it shouldn't."""
    service = directory.get("service")
    if not urls:
        return f"realm {realm}: no node runs its directory {service}"
    if cause := login_failure(admin, realm, directory_settings.provider(directory, urls, False)):
        advice = f"Check that {service} runs, and that its readerPassword is the realm's directory.password"
        advice = advice if service else "Check its url, bindDn, password and certificate"
        return f"realm {realm} can't log in at its directory ({cause}). {advice}"
    try:
        found = gaps(directory, urls) if service else []
        return "; ".join(f"realm {realm}: {gap}" for gap in found) or None
    except Refused as refusal:
        return f"realm {realm}: its directory can't be checked for disabled users and groups: {refusal}"


def gaps(directory: Settings, urls: str) -> list[str]:
    found = []
    if not directory_search.can_see_locks(directory, urls):
        found.append(
            "disabled users keep their sessions, because the reader can't search pwdEndTime and "
            f"pwdAccountLockedTime. Allow that in the parameter access of {directory['service']}"
        )
    if same := directory_search.namesakes(directory, urls):
        more = f", and {len(same) - 1} more names are used twice" if len(same) > 1 else ""
        found.append(
            f"the groups {' and '.join(same[0][:3])} have the same name{more}. Keycloak takes them for "
            "one group: rename one, or set directory.groupsBase"
        )
    return found
