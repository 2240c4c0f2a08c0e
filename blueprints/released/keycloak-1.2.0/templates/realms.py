"""Brings the definition of a realm to Keycloak."""

import json
from dataclasses import dataclass
from typing import Any
from urllib.parse import quote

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


def refuse_conflicts(name: str, wanted: dict[str, Any], found: Comparison, overwrite: bool, version: str) -> None:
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
    for key in compare.mail_secrets(found.live, found.differences if overwrite else found.of("changed")):
        if int(version.split(".")[1]) >= 8 and compare.at(wanted, ("smtpServer", key)) is None:
            raise Refused(f"realm {name}: Keycloak deletes smtpServer.{key} when the mail server's settings change. Add it to the definition")


def set_attribute(admin: Admin, name: str, key: str, value: Any) -> None:
    # Keycloak removes the attributes that a request leaves out, and resets some of the settings.
    live = admin.call("GET", f"/{name}")
    attributes, text = live.get("attributes", {}), json.dumps(value, sort_keys=True, separators=(",", ":"))
    if attributes.get(key) != text:
        admin.call("PUT", f"/{name}", compare.objects(live)[None] | {"attributes": attributes | {key: text}})


def create(admin: Admin, realm: dict[str, Any], record: dict[str, Any] | None = None) -> None:
    # An export of another cluster has its records.
    attributes = {key: value for key, value in realm.get("attributes", {}).items() if not key.startswith("shoal.")}
    admin.call("POST", "", realm | {"attributes": attributes | ({RECORD: json.dumps(record)} if record else {})})
    # For the rights in the new realm.
    admin.log_in()
    print(f"realm {realm['realm']}: created")


def apply(admin: Admin, name: str, wanted: dict[str, Any], overwrite: bool, version: str) -> bool:
    """Returns whether it created the realm."""
    if admin.call("GET", f"/{name}", allowed=404) is None:
        create(admin, {"enabled": True} | wanted | {"realm": name}, compare.first_record(wanted))
    found = compared(admin, name, wanted)
    refuse_conflicts(name, wanted, found, overwrite, version)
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
    add(admin, name, compare.additions(wanted, found.record), [client for client in wanted.get("clients", []) if client["clientId"] in created])
    for client, live in compare.objects(found.live).items():
        if own := [one for one in changes if one.client == client and one.path]:
            body = {key: value for key, value in compare.patched(live, own, wanted).items() if key != "clients"}
            try:
                admin.call("PUT", f"/{name}" if client is None else f"/{name}/clients/{live['id']}", body)
            except Refused as refusal:
                raise Refused(f"realm {name}: can't set {listed(own)}: {refusal}")


def add(admin: Admin, name: str, additions: dict[str, Any], clients: list[dict[str, Any]]) -> None:
    def load(parts: dict[str, Any]) -> None:
        if any(parts.values()):
            admin.call("POST", f"/{name}/partialImport", parts | {"ifResourceExists": "SKIP"})

    users, subgroups, imported = additions.pop("users", []), additions.pop("subGroups", []), []
    accounts = {user.get("serviceAccountClientId") for user in users}
    for client in clients:
        # An import creates only the service accounts that are among the users, and skips names like those of Keycloak's own clients.
        if client["clientId"].endswith("-realm") or (client.get("serviceAccountsEnabled") and client["clientId"] not in accounts):
            # The IDs in an export can be in use in another realm.
            mappers = [mapper | {"id": None} for mapper in client.get("protocolMappers", [])]
            admin.call("POST", f"/{name}/clients", client | {"id": None, "protocolMappers": mappers}, allowed=409)
        else:
            imported.append(client)
    # An import finds a group only by its path.
    load(additions | {"clients": imported, "groups": [group | {"path": f"/{group['name']}"} for group in additions.get("groups", [])]})
    for group in subgroups:
        add_subgroup(admin, name, group)
    load({"users": users})


def add_subgroup(admin: Admin, name: str, group: dict[str, Any]) -> None:
    """An import adds none to a group that exists."""
    def find(path: str) -> dict[str, Any] | None:
        return admin.call("GET", f"/{name}/group-by-path{quote(path)}", allowed=404)

    parent = find(group["path"].removesuffix(f"/{group['name']}"))
    if parent is None or find(group["path"]):
        return
    # First, so that an unknown role leaves no group without its roles.
    holders = {("realm", ""): group.get("realmRoles")}
    for client, roles in (group.get("clientRoles") or {}).items():
        known = admin.call("GET", f"/{name}/clients?clientId={quote(client, safe='')}")
        if not known:
            raise Refused(f"realm {name}: the group {group['path']} has roles of the unknown client {client}")
        holders[f"clients/{known[0]['id']}", f"/clients/{known[0]['id']}"] = roles
    mappings = {
        kind: [admin.call("GET", f"/{name}{holder}/roles/{quote(role, safe='')}") for role in roles] for (kind, holder), roles in holders.items() if roles
    }
    own = {key: group[key] for key in ("name", "description", "attributes") if key in group}
    admin.call("POST", f"/{name}/groups/{parent['id']}/children", own, allowed=409)
    for kind, roles in mappings.items():
        admin.call("POST", f"/{name}/groups/{find(group['path'])['id']}/role-mappings/{kind}", roles)
