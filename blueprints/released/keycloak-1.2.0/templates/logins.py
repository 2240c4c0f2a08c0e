"""Keeps a client for each service with the blueprint oauth2-proxy."""

from typing import Any
from urllib.parse import quote

import realms
from admin import Admin
from judge import Refused

Login = dict[str, Any]
Client = dict[str, Any]

# Only clients with this attribute are changed.
OWN = "shoal.login"


def mapper(name: str, kind: str, places: str, config: dict[str, str]) -> dict[str, Any]:
    """`places`: where the claim goes, separated by spaces."""
    flags = {
        f"{place}.token.claim": str(place in places.split()).lower() for place in ("id", "access", "userinfo")
    }
    return {
        "name": name,
        "protocol": "openid-connect",
        "protocolMapper": f"oidc-{kind}-mapper",
        "config": flags | config,
    }


def client(login: Login) -> Client:
    """It has its own mappers, because a realm can change or lack the usual client scopes."""

    def copy(name: str, source: str, claim: str, places: str) -> dict[str, Any]:
        config = {"user.attribute": source, "claim.name": claim, "jsonType.label": "String"}
        return mapper(name, "usermodel-property", places, config)

    return {
        "clientId": login["clientId"],
        "description": "Managed by Shoal for the rule login of its load balancers",
        "protocol": "openid-connect",
        "enabled": True,
        "publicClient": False,
        "clientAuthenticatorType": "client-secret",
        "secret": login["secret"],
        "redirectUris": login["redirectUris"],
        "webOrigins": [],
        "standardFlowEnabled": True,
        "implicitFlowEnabled": False,
        "directAccessGrantsEnabled": False,
        "fullScopeAllowed": False,
        "defaultClientScopes": [],
        "optionalClientScopes": [],
        # If a refresh fails, the session lasts as long as its token: for a disabled user, and in an outage.
        "attributes": {OWN: "true", "pkce.code.challenge.method": "S256", "access.token.lifespan": "300"},
        "protocolMappers": [
            mapper("subject", "sub", "access", {}),
            mapper("audience", "audience", "access", {"included.client.audience": login["clientId"]}),
            mapper("groups", "group-membership", "id", {"claim.name": "groups", "full.path": "true"}),
            copy("user name", "username", "preferred_username", "id"),
            copy("email", "email", "email", "id"),
            # oauth2-proxy refuses users without this claim. It only looks here if the ID token has none.
            copy("user name instead of email", "username", "email", "userinfo"),
        ],
    }


def find(admin: Admin, login: Login) -> Client | None:
    """None also if the realm doesn't exist."""
    found = admin.call(
        "GET", f"/{login['realm']}/clients?clientId={quote(login['clientId'], safe='')}", allowed=404
    )
    return found[0] if found else None


def put(admin: Admin, login: Login) -> None:
    """Settings that `client` doesn't name stay, such as another authentication flow."""
    realm, own = login["realm"], client(login)
    live = find(admin, login)
    if live is None:
        # Another node may be faster.
        admin.call("POST", f"/{realm}/clients", own, allowed=409)
    elif OWN in live.get("attributes", {}):
        attributes = live["attributes"] | own["attributes"]
        admin.call("PUT", f"/{realm}/clients/{live['id']}", live | own | {"attributes": attributes})
    else:
        raise Refused(f"realm {realm}: Shoal didn't create the client {own['clientId']}. Rename or delete it")
    print(f"realm {realm}: client {own['clientId']} leads to {' '.join(own['redirectUris'])}")


def apply(admin: Admin, logins: list[Login]) -> None:
    """Former clients are only disabled, so that a rollback gets their other settings back."""
    kept = {(login["realm"], login["clientId"]) for login in logins}
    for realm in realms.names(admin):
        path = f"/{quote(realm, safe='')}/clients"
        for live in admin.all(path):
            if (
                live["enabled"]
                and OWN in live.get("attributes", {})
                and (realm, live["clientId"]) not in kept
            ):
                admin.call("PUT", f"{path}/{live['id']}", live | {"enabled": False, "redirectUris": []})
                print(f"realm {realm}: client {live['clientId']} is disabled")
    for login in logins:
        put(admin, login)


def differs(admin: Admin, login: Login) -> bool:
    """Whether the client is missing, disabled, or leads elsewhere."""
    live = find(admin, login)
    return (
        live is None or not live["enabled"] or sorted(live["redirectUris"]) != sorted(login["redirectUris"])
    )
