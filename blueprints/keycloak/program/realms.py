"""Brings the definition of a realm to Keycloak."""

import json
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import quote

import compare
import factory_settings
import identity_providers
import safeguards
import take_back
from admin import Admin
from judge import Refused

RECORD = "shoal.applied"


@dataclass
class Comparison:
    live: dict[str, Any]
    record: dict[str, Any]
    differences: list[compare.Difference]
    # By client: the protocol mappers that people made. They are left out of `live`.
    other_mappers: dict[str, list[dict[str, Any]]] = field(default_factory=dict)

    def of(self, *kinds: str) -> list[compare.Difference]:
        return [one for one in self.differences if one.kind in kinds]


def listed(differences: list[compare.Difference]) -> str:
    """Without the values, which can be secret."""
    more = f" and {len(differences) - 3} more" if len(differences) > 3 else ""
    return ", ".join(map(str, differences[:3])) + more


def names(admin: Admin) -> list[str]:
    return [realm["realm"] for realm in admin.call("GET", "?briefRepresentation=true") if not realm["realm"].startswith(factory_settings.PREFIX)]


def compared(admin: Admin, name: str, wanted: dict[str, Any]) -> Comparison | None:
    """None if the realm doesn't exist."""
    live = admin.call("GET", f"/{name}", allowed=404)
    if live is None:
        return None
    record = json.loads(live.get("attributes", {}).get(RECORD, "{}"))
    clients = admin.all(f"/{name}/clients") if wanted.get("clients") or any(record.get("objects", {})) else []
    live["clients"], other_mappers = take_back.split_mappers(clients, wanted, record)
    return Comparison(live, record, compare.differences(wanted, live, record), other_mappers)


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


def apply(admin: Admin, name: str, wanted: dict[str, Any], overwrite: bool, settings: dict[str, Any]) -> bool:
    """Returns whether it created the realm."""
    wanted = identity_providers.marked(wanted)
    if admin.call("GET", f"/{name}", allowed=404) is None:
        create(admin, {"enabled": True} | wanted | {"realm": name}, compare.first_record(wanted))
    found = compared(admin, name, wanted)
    refuse_conflicts(name, wanted, found, overwrite, settings["version"])
    changes = found.differences if overwrite else found.of("changed", "missing")
    removed = list(take_back.changes(wanted, found.live, found.record, lambda live: factory_settings.of(admin, settings, name, live)))
    created, failure = {one.client for one in changes if not one.path}, None
    try:
        add(admin, name, compare.additions(wanted, found.record), [client for client in wanted.get("clients", []) if client["clientId"] in created])
        update(admin, name, wanted, found, changes + removed)
        complete_saml_clients(admin, name, wanted, created)
        identity_providers.apply(admin, name, wanted)
    except Refused as refusal:
        failure = refusal
    after = compared(admin, name, wanted).live
    ignored = compare.ignored(changes, found.live, after)
    # Also after a failure, so that the rollback takes back what was set until then.
    open_removals = compare.ignored(removed, found.live, after) if failure else []
    left = ignored + open_removals + [one for one in found.differences if one not in changes]
    record = compare.next_record(wanted, after, found.record, created, left)
    record |= {"added": found.record.get("added", [])} if failure else {}
    done = [one for one in removed if one not in open_removals]
    set_attribute(admin, name, RECORD, take_back.extended(record, found.record, wanted, (found.live, after), done))
    if failure:
        raise failure
    if ignored:
        raise Refused(f"realm {name}: the admin API doesn't change {listed(ignored)}. Set it in the admin console first")
    for one in changes + removed:
        print(f"realm {name}: {'reset' if one in removed else 'set' if one.path else 'added'} {one}")
    return found.record.get("isNew", False)


def update(admin: Admin, name: str, wanted: dict[str, Any], found: Comparison, changes: list[compare.Difference]) -> None:
    for client, live in compare.objects(found.live).items():
        if own := [one for one in changes if one.client == client and one.path]:
            body = {key: value for key, value in compare.patched(live, own, wanted).items() if key != "clients"}
            if client is not None:
                body["protocolMappers"] = body["protocolMappers"] + found.other_mappers[client]
            try:
                admin.call("PUT", f"/{name}" if client is None else f"/{name}/clients/{live['id']}", body)
            except Refused as refusal:
                raise Refused(f"realm {name}: can't set {listed(own)}: {refusal}")


def complete_saml_clients(admin: Admin, name: str, wanted: dict[str, Any], created: set[str | None]) -> None:
    if clients := [client for client in wanted.get("clients", []) if client.get("protocol") == "saml"]:
        found = compared(admin, name, wanted)
        live = compare.objects(found.live)
        for client in (client for client in clients if client["clientId"] in live):
            is_new = found.record.get("isNew") or client["clientId"] in created
            values = safeguards.missing(safeguards.NEW_SAML if is_new else safeguards.SAML, live[client["clientId"]], take_back.paths(client))
            update(admin, name, wanted, found, compare.changes_to(client["clientId"], values))


def protect(admin: Admin, name: str, wanted: dict[str, Any], is_read_only: bool) -> None:
    """Turns on what safeguards.py has, also again after somebody has turned it off."""
    path = f"/{quote(name, safe='')}"
    live = admin.call("GET", path, allowed=404)
    if live is None:
        return
    # Another node may have applied a newer revision.
    recorded = json.loads(live.get("attributes", {}).get(RECORD, "{}")).get("objects", {}).get("", {}).get("spec", {})
    if changes := compare.changes_to(None, safeguards.for_realm(live, {*recorded, *take_back.paths(wanted)}, is_read_only)):
        admin.call("PUT", path, compare.patched(compare.objects(live)[None], changes))
        print(f"realm {name}: set {', '.join(map(str, changes))}")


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
