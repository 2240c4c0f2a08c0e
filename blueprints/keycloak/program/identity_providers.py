"""Disables identity providers that Shoal has created while the spec lacks them. Linked accounts stay."""

from typing import Any
from urllib.parse import quote

from admin import Admin

# In a provider's configuration: "made", or "off" while Shoal keeps it disabled.
STATE = "shoal.state"


def marked(realm: dict[str, Any]) -> dict[str, Any]:
    """Keycloak leaves an existing provider alone, so only a new one gets the mark."""
    if "identityProviders" not in realm:
        return realm
    own = [one | {"config": one.get("config", {}) | {STATE: "made"}} for one in realm["identityProviders"]]
    return realm | {"identityProviders": own}


def apply(admin: Admin, realm: str, wanted: dict[str, Any]) -> None:
    named = {one.get("alias") for one in wanted.get("identityProviders", [])}
    path = f"/{realm}/identity-provider/instances"
    for one in admin.all(path):
        state, is_named = one["config"].get(STATE), one["alias"] in named
        if (state == "off") if is_named else (state == "made" and one["enabled"]):
            change = {"enabled": is_named, "config": one["config"] | {STATE: "made" if is_named else "off"}}
            admin.call("PUT", f"{path}/{quote(one['alias'], safe='')}", one | change)
            print(f"realm {realm}: {'enabled' if is_named else 'disabled'} identity provider {one['alias']}")
