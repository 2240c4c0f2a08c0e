"""The settings that realms and SAML clients get unless the spec names them. No I/O."""

from collections.abc import Collection
from typing import Any

EVENT_SECONDS = 30 * 86400
# By their paths, as in a realm's record.
REALM: dict[str, Any] = {
    "bruteForceProtected": True,
    "eventsEnabled": True,
    "eventsExpiration": EVENT_SECONDS,
    "adminEventsEnabled": True,
    "attributes/adminEventsExpiration": str(EVENT_SECONDS),
}
# Without CLIENT_LOGIN: the monitors log in to master several times a minute.
MASTER_EVENTS = [
    "LOGIN",
    "LOGIN_ERROR",
    "LOGOUT",
    "CLIENT_LOGIN_ERROR",
    "UPDATE_CREDENTIAL",
    "REMOVE_CREDENTIAL",
]
# What Keycloak gives a client from its console, but not one from a realm file. Requiring signed requests
# is left out, because that needs the application's certificate.
SAML: dict[str, Any] = {
    "attributes/saml.authnstatement": "true",
    "attributes/saml.server.signature": "true",
    "attributes/saml.signature.algorithm": "RSA_SHA256",
    "attributes/saml_name_id_format": "username",
    "attributes/saml_signature_canonicalization_method": "http://www.w3.org/2001/10/xml-exc-c14n#",
}
# An application that is connected already may only take its response by a redirect.
NEW_SAML = SAML | {"attributes/saml.force.post.binding": "true"}
# No person has set these, so the spec can replace them.
OWN_VALUES = REALM | NEW_SAML | {"resetPasswordAllowed": False, "enabledEventTypes": MASTER_EVENTS}


def missing(values: dict[str, Any], live: dict[str, Any], named: Collection[str]) -> dict[str, Any]:
    """Those of the values that are off or unset in Keycloak, and that aren't `named` by the spec."""

    def is_set(path: str) -> bool:
        above, _, key = path.rpartition("/")
        return bool((live.get(above, {}) if above else live).get(key))

    return {path: value for path, value in values.items() if path not in named and not is_set(path)}


def for_realm(live: dict[str, Any], named: Collection[str], is_read_only: bool) -> dict[str, Any]:
    """The values to set. `is_read_only`: its directory is, so a link for a new password would fail."""
    own = REALM | ({"enabledEventTypes": MASTER_EVENTS} if live["realm"] == "master" else {})
    has_useless_link = is_read_only and live.get("resetPasswordAllowed")
    return missing(own, live, named) | ({"resetPasswordAllowed": False} if has_useless_link else {})
