"""The settings of Keycloak's LDAP provider and its mappers, from a realm's parameter `directory`. No I/O."""

import re
from typing import Any

Settings = dict[str, Any]

FILTER = "customUserSearchFilter"
# Shoal deletes mappers with this prefix when it no longer needs them.
OWN = "shoal:"
# Only for a directory that Keycloak writes to.
FULL_NAME = f"{OWN}full name"
ATTRIBUTE = "user-attribute-ldap-mapper"
# Any other time is a lockout after wrong passwords. Anyone can cause that, so it must not end sessions.
LOCKED = "(pwdAccountLockedTime=000001010000Z)"


def text(value: Any) -> str:
    return str(value).lower() if isinstance(value, bool) else str(value)


def login(directory: Settings) -> tuple[str, str]:
    """The DN and the password. The compiler adds `writerPassword` for a directory of the cluster."""
    if "writerPassword" in directory:
        return "cn=writer", directory["writerPassword"]
    return directory.get("bindDn", "cn=reader"), directory["password"]


def edit_mode(directory: Settings) -> str:
    is_writable = directory.get("writable") or "writerPassword" in directory
    return str(directory.get("settings", {}).get("editMode", "WRITABLE" if is_writable else "READ_ONLY"))


def groups_base(directory: Settings) -> str:
    return str(directory.get("groupsBase", directory["suffix"]))


def provider(directory: Settings, urls: str, admits_strangers: bool) -> Settings:
    """
    `urls`: the servers, separated by spaces. Java tries them in this order, so one of them gets all writes.
    `admits_strangers`: people can register, or come from another provider. They get no directory entry.
    """
    (name, password), mode = login(directory), edit_mode(directory)
    own = {
        "enabled": True,
        "vendor": "other",
        "connectionUrl": urls,
        "connectionTimeout": 3000,
        "readTimeout": 10000,
        "connectionPooling": True,
        "useTruststoreSpi": "always",
        "authType": "simple",
        "bindDn": name,
        "bindCredential": password,
        "editMode": mode,
        "syncRegistrations": mode == "WRITABLE" and not admits_strangers,
        # Otherwise the directory would store a new password as plain text.
        "usePasswordModifyExtendedOp": True,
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
        # Keycloak's copy of a changed mail address would keep out the next person who gets it.
        "changedSyncPeriod": 60,
        # A disabled user looks like a deleted one. Keycloak would forget its ID, roles and second factors.
        "removeInvalidUsersEnabled": False,
    }
    return own | dict(directory.get("settings", {}))


def user_filter(wanted: str | None, present: str, enabled: str | None) -> str:
    """The spec's filter, or else the one that people set, and `enabled`. None: as in the present one."""
    added = r"\(!\(\|\(pwdEndTime<=\w+\)" + re.escape(LOCKED) + r"\)\)"
    found = re.fullmatch(rf"\(&(.*)({added})\)", present, re.DOTALL)
    rest, before = found.groups() if found else (present, "")
    rest, enabled = (rest if wanted is None else wanted).strip(), before if enabled is None else enabled
    return f"(&{rest}{enabled})" if enabled else rest


def mappers(directory: Settings, settings: Settings) -> dict[str, tuple[str, Settings]]:
    """Kind and settings by name. `settings`: those of the provider."""
    is_writable, adds_people = (
        settings["editMode"] == "WRITABLE",
        text(settings["syncRegistrations"]) == "true",
    )

    def attribute(own: str, source: str, is_written: bool = False) -> tuple[str, Settings]:
        names = {"user.model.attribute": own, "ldap.attribute": source}
        return ATTRIBUTE, names | {"read.only": not is_written, "always.read.value.from.ldap": True}

    groups = {
        "groups.dn": groups_base(directory),
        "mode": "READ_ONLY",
        "group.object.classes": "groupOfNames",
        "group.name.ldap.attribute": "cn",
        "membership.ldap.attribute": "member",
        "membership.attribute.type": "DN",
        "preserve.group.inheritance": False,
    }
    user_name = {"user.model.attribute": "username", "ldap.attribute": settings["usernameLDAPAttribute"]}
    # Keycloak's own would take cn, which has the last name too.
    first_name = attribute("firstName", "givenName", is_writable)[1] | {"is.mandatory.in.ldap": False}
    full_name = {"ldap.full.name.attribute": "cn", "read.only": False, "write.only": True}
    return {
        "username": (ATTRIBUTE, user_name | {"read.only": not is_writable, "is.mandatory.in.ldap": True}),
        "first name": (ATTRIBUTE, first_name),
        "last name": attribute("lastName", "sn", is_writable),
        "email": attribute("email", "mail", adds_people),
        "groups": ("group-ldap-mapper", groups),
        # Keycloak would make one up for each SAML client, and has to store it with the user.
        f"{OWN}persistent ID": attribute("saml.persistent.name.id.for.*", settings["uuidLDAPAttribute"]),
        **({FULL_NAME: ("full-name-ldap-mapper", full_name)} if is_writable else {}),
        **{
            f"{OWN}claim {claim}": attribute(f"directory.{claim}", source)
            for claim, source in directory.get("claims", {}).items()
        },
    }


def claim_mapper(claim: str) -> Settings:
    places = {f"{place}.token.claim": "true" for place in ("id", "access", "userinfo", "introspection")}
    return {
        "name": f"{OWN}{claim}",
        "protocol": "openid-connect",
        "protocolMapper": "oidc-usermodel-attribute-mapper",
        "config": places | {"user.attribute": f"directory.{claim}", "claim.name": claim},
    }
