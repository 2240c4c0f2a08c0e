"""Makes a service with the blueprint openldap the source of a realm's users and groups."""

import re
import uuid
from typing import Any

import directory_search
from admin import Admin
from judge import Refused

Settings = dict[str, Any]

PROVIDER = "org.keycloak.storage.UserStorageProvider"
MAPPER = "org.keycloak.storage.ldap.mappers.LDAPStorageMapper"
FILTER = "customUserSearchFilter"


def provider(directory: Settings, urls: str) -> Settings:
    """`directory`: the parameter. `urls`: the servers, separated by spaces. Java tries them in this order."""
    own = {
        "enabled": True,
        "vendor": "other",
        "connectionUrl": urls,
        "connectionTimeout": 3000,
        "readTimeout": 10000,
        "connectionPooling": True,
        "useTruststoreSpi": "always",
        "authType": "simple",
        "bindDn": "cn=reader",
        "bindCredential": directory["password"],
        "editMode": "READ_ONLY",
        "usersDn": directory["suffix"],
        # The whole subtree, also for groups.
        "searchScope": 2,
        "pagination": True,
        "userObjectClasses": "inetOrgPerson",
        "usernameLDAPAttribute": "uid",
        "rdnLDAPAttribute": "uid",
        "uuidLDAPAttribute": "entryUUID",
        # A cached user would keep the groups that the directory has taken away.
        "cachePolicy": "NO_CACHE",
        # A disabled user looks like a deleted one. Keycloak would forget its ID, roles and second factors.
        "removeInvalidUsersEnabled": False,
    }
    return own | dict(directory.get("settings", {}))


def with_enabled(own: str, enabled: str) -> str:
    """Adds `enabled` to a filter, in place of the one that was added before."""
    added = r"\(!\(\|\(pwdEndTime<=\w+\)" + re.escape(directory_search.LOCKED) + r"\)\)"
    found = re.fullmatch(rf"\(&(.*){added}\)", own, re.DOTALL)
    rest = found[1] if found else own.strip()
    return f"(&{rest}{enabled})" if enabled else rest


def enabled_users(directory: Settings | None, urls: str) -> str | None:
    """The filter for users who aren't disabled. None: unknown, so the one in Keycloak should stay."""
    try:
        return directory_search.enabled_filter(directory, urls) if directory and urls else None
    except Refused:
        return None


def mappers(groups_base: str) -> dict[str, tuple[str, Settings]]:
    """Kind and settings by name."""
    # Keycloak's own would take cn, which has the last name too.
    first_name = {"user.model.attribute": "firstName", "ldap.attribute": "givenName", "read.only": True}
    groups = {
        "groups.dn": groups_base,
        "mode": "READ_ONLY",
        "group.object.classes": "groupOfNames",
        "group.name.ldap.attribute": "cn",
        "membership.ldap.attribute": "member",
        "membership.attribute.type": "DN",
        "preserve.group.inheritance": False,
    }
    return {
        "first name": ("user-attribute-ldap-mapper", first_name),
        "groups": ("group-ldap-mapper", groups),
    }


def text(value: Any) -> str:
    return str(value).lower() if isinstance(value, bool) else str(value)


def put(admin: Admin, realm: str, component: Settings, settings: Settings, enabled: str | None = None) -> str:
    """Creates or changes a component, and returns its ID. Its other settings stay, also an own filter."""
    path, parent = f"/{realm}/components", component["parentId"]
    present = admin.call("GET", f"{path}?parent={parent}&type={component['providerType']}")
    found = next((one for one in present if one["name"] == component["name"]), None)
    config = (found["config"] if found else {}) | {key: [text(value)] for key, value in settings.items()}
    if enabled is not None:
        config[FILTER] = [with_enabled("".join(config.get(FILTER, [])), enabled)]
    if found:
        admin.call("PUT", f"{path}/{found['id']}", found | {"config": config})
        return str(found["id"])
    # All nodes do this at once. With the same ID, only one of them creates it.
    identity = str(uuid.uuid5(uuid.NAMESPACE_URL, f"{parent}/{component['name']}"))
    admin.call("POST", path, component | {"id": identity, "config": config}, allowed=409)
    return identity


def apply(admin: Admin, realm: str, directory: Settings | None, urls: str, enabled: str | None) -> None:
    """
    `enabled`: see `enabled_users`. Without a directory, the provider is only disabled. Deleting it would
    delete what its users set up.
    """
    parent = admin.call("GET", f"/{realm}")["id"]
    component = {"name": "shoal:directory", "providerId": "ldap", "providerType": PROVIDER}
    settings = provider(directory, urls) if directory else {"enabled": False}
    identity = put(admin, realm, component | {"parentId": parent}, settings, enabled)
    wanted = mappers(directory_search.groups_base(directory)) if directory else {}
    for name, (kind, own) in wanted.items():
        mapper = {"name": name, "providerId": kind, "providerType": MAPPER, "parentId": identity}
        put(admin, realm, mapper, own)
    print(f"realm {realm}: {f'its users come from {urls}' if directory else 'its directory is disabled'}")


def problem(admin: Admin, realm: str, directory: Settings, urls: str) -> str | None:
    """Why Keycloak can't read the directory, or lets in people whom it shouldn't."""
    service = directory["service"]
    if not urls:
        return f"realm {realm}: no node runs its directory {service}"
    settings = provider(directory, urls)
    keys = ("connectionUrl", "connectionTimeout", "useTruststoreSpi", "authType", "bindDn", "bindCredential")
    test = {key: text(settings[key]) for key in keys} | {"action": "testAuthentication"}
    try:
        admin.call("POST", f"/{realm}/testLDAPConnection", test)
    except Refused as refusal:
        cause = str(refusal).rpartition(": ")[2]
        advice = f"Check that {service} runs, and that its readerPassword is the realm's directory.password"
        return f"realm {realm} can't log in at its directory ({cause}). {advice}"
    try:
        return "; ".join(f"realm {realm}: {gap}" for gap in gaps(directory, urls)) or None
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
