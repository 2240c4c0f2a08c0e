"""Makes a realm publish and use a set of signing keys."""

import json
import time
import uuid
from typing import Any

import realms
from admin import Admin
from judge import Refused

PROVIDER = "org.keycloak.keys.KeyProvider"
PREFIX = "shoal:"
# The realm's attribute with the set's name and serial, and two times in seconds since the epoch. signsFrom: until then,
# the realm's former key signs. formerUntil: until then, the keys of a former set stay.
RECORD = "shoal.keys"


def record_in(realm: dict[str, Any]) -> dict[str, Any]:
    return json.loads(realm.get("attributes", {}).get(RECORD, "{}"))


def mistake(name: str, keys: dict[str, Any], realm: dict[str, Any]) -> str | None:
    """Why the set doesn't suit a realm with these settings."""
    if any(key["algorithm"] not in ("RS256", "PS256") or not key["privateKey"] for key in keys["keys"]):
        return f"realm {name}: Keycloak needs private keys for RS256 or PS256"
    overrides = [client.get("attributes", {}).get("access.token.lifespan") for client in realm.get("clients", [])]
    longest = max((int(seconds) for seconds in [realm.get("accessTokenLifespan"), *overrides] if str(seconds).isdigit()), default=0)
    if longest > keys["tokenSeconds"]:
        return f"realm {name} has tokens that last {longest} s. Raise signingKeys.{keys['name']}.tokenLifetime to that"
    return None


def problem(name: str, keys: dict[str, Any], realm: dict[str, Any]) -> str | None:
    """For a realm in Keycloak."""
    algorithm = realm.get("defaultSignatureAlgorithm") or "RS256"
    if algorithm != keys["algorithm"]:
        return f"realm {name} signs with {algorithm}, but the keys {keys['name']} are for {keys['algorithm']}"
    return mistake(name, keys, realm)


def is_behind(keys: dict[str, Any], record: dict[str, Any]) -> bool:
    """Whether the realm has older keys, as after a restore of the database."""
    return not record or (record["name"] == keys["name"] and record["serial"] < keys["serial"])


def next_record(keys: dict[str, Any], record: dict[str, Any], is_new: bool, now: float) -> dict[str, Any]:
    own = {"name": keys["name"], "serial": keys["serial"], "tokenSeconds": keys["tokenSeconds"]}
    if record.get("name") == keys["name"]:
        return record | own
    signs_from = 0 if is_new else round(now + keys["cacheSeconds"] + 1)
    return own | {"signsFrom": signs_from, "formerUntil": signs_from + record.get("tokenSeconds", 0)}


def apply(admin: Admin, name: str, keys: dict[str, Any], realm: dict[str, Any], is_new: bool, force: bool) -> float:
    """Returns when it must run again, in seconds since the epoch; 0 for never."""
    before, now = record_in(realm), time.time()
    # A node with older keys must not bring back one that has leaked.
    if not force and before.get("name") == keys["name"] and before["serial"] > keys["serial"]:
        return 0
    record = next_record(keys, before, is_new, now)
    realms.set_attribute(admin, name, RECORD, record)
    is_signing, own = now >= record["signsFrom"], f"{PREFIX}{keys['name']}:"
    present = {one["name"]: one for one in admin.call("GET", f"/{name}/components?type={PROVIDER}")}

    def set_state(found: dict[str, Any], is_active: bool) -> None:
        if is_signing and found["config"] | state(is_active) != found["config"]:
            admin.call("PUT", f"/{name}/components/{found['id']}", found | {"config": found["config"] | state(is_active)})

    # The current key first, so that one is always active.
    for key in sorted(keys["keys"], key=lambda key: key["kid"] != keys["current"]):
        is_active = is_signing and key["kid"] == keys["current"]
        if found := present.pop(own + key["kid"], None):
            set_state(found, is_active)
            continue
        material = {"privateKey": [key["privateKey"]], "certificate": [key["certificate"]], "algorithm": [key["algorithm"]]}
        # All nodes do this at once. With the same ID, only one of them creates it.
        identity = str(uuid.uuid5(uuid.NAMESPACE_URL, f"{realm['id']}/{key['kid']}"))
        component = {"id": identity, "name": own + key["kid"], "providerId": "rsa", "providerType": PROVIDER}
        admin.call("POST", f"/{name}/components", component | {"config": material | state(is_active)}, allowed=409)
    for one in present.values():
        is_former = one["name"].startswith(PREFIX) and not one["name"].startswith(own)
        if is_former and now < record["formerUntil"]:
            set_state(one, False)
        elif one["name"].startswith(PREFIX) or (is_new and one["providerId"] == "rsa-generated"):
            admin.call("DELETE", f"/{name}/components/{one['id']}", allowed=404)
    if is_signing and (active := admin.call("GET", f"/{name}/keys")["active"].get(keys["algorithm"])) != keys["current"]:
        raise Refused(f"realm {name} signs with the key {active}, not with {keys['current']}. Lower that key's priority below 1000")
    return min((one for one in (record["signsFrom"], record["formerUntil"]) if one > now), default=0)


def state(is_active: bool) -> dict[str, list[str]]:
    return {"active": [str(is_active).lower()], "enabled": ["true"], "priority": ["1000" if is_active else "0"]}
