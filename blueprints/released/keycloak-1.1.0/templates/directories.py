"""Makes a service with the blueprint openldap the source of a realm's users and groups."""

import uuid
from typing import Any

from admin import Admin
from judge import Refused

Settings = dict[str, Any]

PROVIDER = "org.keycloak.storage.UserStorageProvider"
MAPPER = "org.keycloak.storage.ldap.mappers.LDAPStorageMapper"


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
    }
    return own | dict(directory.get("settings", {}))


def mappers(suffix: str) -> dict[str, tuple[str, Settings]]:
    """Kind and settings by name."""
    # Keycloak's own would take cn, which has the last name too.
    first_name = {"user.model.attribute": "firstName", "ldap.attribute": "givenName", "read.only": True}
    groups = {
        "groups.dn": suffix,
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


def put(admin: Admin, realm: str, component: Settings, settings: Settings) -> str:
    """Creates or changes a component, and returns its ID. Its other settings stay."""
    path, parent = f"/{realm}/components", component["parentId"]
    config = {key: [text(value)] for key, value in settings.items()}
    for found in admin.call("GET", f"{path}?parent={parent}&type={component['providerType']}"):
        if found["name"] == component["name"]:
            admin.call("PUT", f"{path}/{found['id']}", found | {"config": found["config"] | config})
            return str(found["id"])
    # All nodes do this at once. With the same ID, only one of them creates it.
    identity = str(uuid.uuid5(uuid.NAMESPACE_URL, f"{parent}/{component['name']}"))
    admin.call("POST", path, component | {"id": identity, "config": config}, allowed=409)
    return identity


def apply(admin: Admin, realm: str, directory: Settings | None, urls: str) -> None:
    """Without a directory, the provider is only disabled. Deleting it would delete what its users set up."""
    parent = admin.call("GET", f"/{realm}")["id"]
    component = {"name": "shoal:directory", "providerId": "ldap", "providerType": PROVIDER}
    settings = provider(directory, urls) if directory else {"enabled": False}
    identity = put(admin, realm, component | {"parentId": parent}, settings)
    for name, (kind, own) in (mappers(directory["suffix"]) if directory else {}).items():
        mapper = {"name": name, "providerId": kind, "providerType": MAPPER, "parentId": identity}
        put(admin, realm, mapper, own)
    print(f"realm {realm}: {f'its users come from {urls}' if directory else 'its directory is disabled'}")


def problem(admin: Admin, realm: str, directory: Settings, urls: str) -> str | None:
    """Why Keycloak can't read the directory."""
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
    return None
