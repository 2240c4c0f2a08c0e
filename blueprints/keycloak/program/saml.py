"""The report fixed-certificates: who must be given the realm's next certificate."""

from collections.abc import Iterator
from typing import Any

from admin import Admin

# "true" in the attributes of a client, or in the configuration of an identity provider.
READS_METADATA = "reads.metadata"


def holders(admin: Admin, keys: dict[str, Any], public_url: str) -> Iterator[dict[str, str]]:
    """`keys`: the sets by realm. Keycloak signs SAML messages with the same key as tokens."""
    for realm, own in keys.items():
        if admin.call("GET", f"/{realm}", allowed=404) is None:
            continue
        names = [
            one["clientId"]
            for one in admin.all(f"/{realm}/clients")
            if one["enabled"] and one.get("protocol") == "saml" and is_fixed(one.get("attributes", {}))
        ]
        names += [
            one["alias"]
            for one in admin.all(f"/{realm}/identity-provider/instances")
            if one["enabled"]
            and one["config"].get("wantAuthnRequestsSigned") == "true"
            and is_fixed(one["config"])
        ]
        metadata = f"{public_url}/realms/{realm}/protocol/saml/descriptor"
        yield from ({"signingKey": own["name"], "application": name, "metadata": metadata} for name in names)


def is_fixed(settings: dict[str, str]) -> bool:
    return settings.get(READS_METADATA) != "true"
