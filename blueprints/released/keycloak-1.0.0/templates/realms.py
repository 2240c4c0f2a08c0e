"""Brings the definition of a realm to Keycloak."""

import json
from dataclasses import dataclass
from typing import Any

import compare
from admin import Admin
from judge import Refused

RECORD = "shoal.applied"


@dataclass
class Comparison:
    live: dict[str, Any]
    record: dict[str, Any]
    differences: list[compare.Difference]

    def of(self, *kinds: str) -> list[compare.Difference]:
        return [one for one in self.differences if one.kind in kinds]


def listed(differences: list[compare.Difference]) -> str:
    """Without the values, which can be secret."""
    more = f" and {len(differences) - 3} more" if len(differences) > 3 else ""
    return ", ".join(map(str, differences[:3])) + more


def names(admin: Admin) -> list[str]:
    return [realm["realm"] for realm in admin.call("GET", "?briefRepresentation=true")]


def compared(admin: Admin, name: str, wanted: dict[str, Any]) -> Comparison | None:
    """None if the realm doesn't exist."""
    live = admin.call("GET", f"/{name}", allowed=404)
    if live is None:
        return None
    live["clients"] = admin.all(f"/{name}/clients") if wanted.get("clients") else []
    record = json.loads(live.get("attributes", {}).get(RECORD, "{}"))
    return Comparison(live, record, compare.differences(wanted, live, record))


def refuse_conflicts(name: str, wanted: dict[str, Any], found: Comparison, overwrite: bool) -> None:
    fixed = compare.changed_sections(wanted, found.record)
    if fixed:
        raise Refused(
            f"realm {name}: {', '.join(fixed)} can only be set when a realm is created. "
            "Remove that from the definition, and use Keycloak's admin console"
        )
    if found.of("conflict") and not overwrite:
        raise Refused(
            f"realm {name}: this would overwrite what somebody set in Keycloak: {listed(found.of('conflict'))}. "
            f"Copy Keycloak's values into the spec, or set realms.{name}.overwrite: true"
        )


def set_attribute(admin: Admin, name: str, key: str, value: Any) -> None:
    # Keycloak removes the attributes that a request leaves out.
    attributes, text = admin.call("GET", f"/{name}").get("attributes", {}), json.dumps(value, sort_keys=True, separators=(",", ":"))
    if attributes.get(key) != text:
        admin.call("PUT", f"/{name}", {"attributes": attributes | {key: text}})


def create(admin: Admin, realm: dict[str, Any], record: dict[str, Any] | None = None) -> None:
    # An export of another cluster has its records.
    attributes = {key: value for key, value in realm.get("attributes", {}).items() if not key.startswith("shoal.")}
    admin.call("POST", "", realm | {"attributes": attributes | ({RECORD: json.dumps(record)} if record else {})})
    # For the rights in the new realm.
    admin.log_in()
    print(f"realm {realm['realm']}: created")


def apply(admin: Admin, name: str, wanted: dict[str, Any], overwrite: bool) -> bool:
    """Returns whether it created the realm."""
    if admin.call("GET", f"/{name}", allowed=404) is None:
        create(admin, {"enabled": True} | wanted | {"realm": name}, compare.first_record(wanted))
    found = compared(admin, name, wanted)
    refuse_conflicts(name, wanted, found, overwrite)
    changes = found.differences if overwrite else found.of("changed", "missing")
    created = {one.client for one in changes if not one.path}
    update(admin, name, wanted, found, changes, created)
    after = compared(admin, name, wanted).live
    ignored = compare.ignored(changes, found.live, after)
    left = ignored + [one for one in found.differences if one not in changes]
    set_attribute(admin, name, RECORD, compare.next_record(wanted, after, found.record, created, left))
    if ignored:
        raise Refused(f"realm {name}: the admin API doesn't change {listed(ignored)}. Set it in the admin console first")
    for one in changes:
        print(f"realm {name}: {'set' if one.path else 'added'} {one}")
    return found.record.get("isNew", False)


def update(admin: Admin, name: str, wanted: dict[str, Any], found: Comparison, changes: list[compare.Difference], created: set[str]) -> None:
    additions = compare.additions(wanted, found.record)
    if created or additions:
        clients = [client for client in wanted.get("clients", []) if client["clientId"] in created]
        admin.call("POST", f"/{name}/partialImport", additions | {"clients": clients, "ifResourceExists": "SKIP"})
    for client, live in compare.objects(found.live).items():
        if own := [one for one in changes if one.client == client and one.path]:
            body = {key: value for key, value in compare.patched(live, own).items() if key != "clients"}
            admin.call("PUT", f"/{name}" if client is None else f"/{name}/clients/{live['id']}", body)
