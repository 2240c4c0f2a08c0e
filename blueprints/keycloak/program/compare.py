"""
Compares three states of a realm: the spec, Keycloak, and what the spec had when it was last applied. No I/O.

The last one is the record. It has only short hashes, called marks:
- objects: for the realm and each client, the spec's values by their paths, and the values in Keycloak that no person set
- added: the users, groups, roles and identity providers that the spec had
- sections: what was only used at the realm's creation
"""

import json
from dataclasses import dataclass, field
from typing import Any, Iterator, Literal

from judge import digest
from safeguards import OWN_VALUES

Path = tuple[str, ...]

# Keycloak adds their new entries, and leaves existing ones alone.
ADDED = ("users", "groups", "roles", "identityProviders")
# The admin API neither reads nor writes these as a part of the realm.
ONLY_AT_CREATION = (
    "authenticationFlows authenticatorConfig clientScopeMappings clientScopes components defaultDefaultClientScopes "
    "defaultOptionalClientScopes defaultRole federatedUsers identityProviderMappers localizationTexts organizations "
    "requiredActions scopeMappings"
).split()
IGNORED = ("id", "realm", "keycloakVersion", "clients")
MASK = "**********"


@dataclass(frozen=True)
class Difference:
    """
    changed: only in the spec; drift: only in Keycloak; conflict: in both.
    missing: a client isn't in Keycloak yet; deleted: it was there.
    removed: the spec no longer has it.
    """

    kind: Literal["changed", "drift", "conflict", "missing", "deleted", "removed"]
    client: str | None
    path: Path = ()
    wanted: Any = field(default=None, repr=False)

    def __str__(self) -> str:
        return " ".join(([f"client {self.client}"] if self.client else []) + ([".".join(self.path)] if self.path else []))


def leaves(value: dict[str, Any], above: Path = ()) -> Iterator[tuple[Path, Any]]:
    for key, inner in value.items():
        # Keycloak's own record must not be compared, or written back from an export.
        if inner is None or key.startswith("shoal.") or (not above and key in IGNORED):
            continue
        if isinstance(inner, dict):
            yield from leaves(inner, (*above, key))
        else:
            yield (*above, key), inner


def plain(value: Any) -> Any:
    """Keycloak returns numbers and truth values as text in some places, and lists in any order."""
    if isinstance(value, dict):
        return {key: plain(inner) for key, inner in value.items() if key != "id"}
    if isinstance(value, list):
        return sorted((plain(inner) for inner in value), key=lambda inner: json.dumps(inner, sort_keys=True))
    return value if isinstance(value, str) else json.dumps(value)


def mark(value: Any) -> str:
    """Short, so that it says little about a password."""
    return digest(plain(value))[:8]


def covers(live: Any, wanted: Any) -> bool:
    """Keycloak adds its defaults to the entries of lists."""
    if isinstance(wanted, dict):
        return isinstance(live, dict) and all(key == "id" or covers(live.get(key), wanted[key]) for key in wanted)
    if isinstance(wanted, list):
        live = [] if live is None else live
        return isinstance(live, list) and len(live) == len(wanted) and all(any(covers(one, item) for one in live) for item in wanted)
    return plain("" if live is None else live) == plain("" if wanted is None else wanted)


def at(value: Any, path: Path) -> Any:
    for key in path:
        value = value.get(key) if isinstance(value, dict) else None
    return value


def objects(realm: dict[str, Any]) -> dict[str | None, dict[str, Any]]:
    """The realm's settings as None, and its clients by their IDs."""
    settings = {key: value for key, value in realm.items() if key not in (*ADDED, *ONLY_AT_CREATION)}
    clients = {client["clientId"]: client for client in realm.get("clients", [])}
    return {None: settings} | {
        name: {key: value for key, value in client.items() if key != "authorizationSettings"} for name, client in clients.items()
    }


def live_mark(live: Any, path: Path) -> str:
    return mark({"/".join(path): at(live, path)})


def is_touched(live: Any, path: Path, untouched: list[str]) -> bool:
    """Whether a person has set the value. untouched: the marks in the record."""
    key = "/".join(path)
    return live_mark(live, path) not in untouched and not (key in OWN_VALUES and covers(at(live, path), OWN_VALUES[key]))


def changes_to(client: str | None, values: dict[str, Any]) -> list[Difference]:
    """values: by their paths, as in the record."""
    return [Difference("changed", client, tuple(key.split("/")), value) for key, value in values.items()]


def entries(realm: dict[str, Any]) -> Iterator[tuple[str, Path, dict[str, Any]]]:
    """What Keycloak adds one by one: its mark, the path of its list, and the entry."""
    roles = realm.get("roles", {})
    places = [("users",), ("groups",), ("identityProviders",), ("roles", "realm"), *(("roles", "client", name) for name in roles.get("client", {}))]
    for place in places:
        for entry in at(realm, place) or []:
            yield mark(f"{place} {entry.get('username') or entry.get('alias') or entry.get('name')}"), place, entry
    for group in realm.get("groups", []):
        for entry in subgroups(group, f"/{group['name']}"):
            yield mark(f"subgroup {entry['path']}"), ("subGroups",), entry


def subgroups(group: dict[str, Any], path: str) -> Iterator[dict[str, Any]]:
    """At all depths, parents first, each with its path."""
    for inner in group.get("subGroups") or []:
        yield inner | {"path": f"{path}/{inner['name']}"}
        yield from subgroups(inner, f"{path}/{inner['name']}")


def additions(wanted: dict[str, Any], record: dict[str, Any]) -> dict[str, Any]:
    """Only entries that are new in the spec: a user whom somebody has deleted must not come back."""
    known, result = set(record.get("added", [])), {}
    for key, place, entry in entries(wanted):
        if key not in known:
            parent = result
            for name in place[:-1]:
                parent = parent.setdefault(name, {})
            parent.setdefault(place[-1], []).append(entry)
    return result


def first_record(wanted: dict[str, Any]) -> dict[str, Any]:
    """Is created together with the realm. Its objects are recorded afterwards."""
    sections = {key: mark(wanted[key]) for key in ONLY_AT_CREATION if key in wanted}
    return {"added": sorted(key for key, _, _ in entries(wanted)), "sections": sections, "isNew": True}


def next_record(wanted: dict[str, Any], live: dict[str, Any], record: dict[str, Any], created: set[str], left: list[Difference]) -> dict[str, Any]:
    """After the spec was applied. created: the new clients. left: the differences that stay."""
    found, recorded = objects(live), dict(record.get("objects", {}))
    for name, one in objects(wanted).items():
        if name not in found:
            continue
        before = recorded.get(name or "", {"spec": {}, "live": ""})
        open_paths = {difference.path for difference in left if difference.client == name}
        spec = {"/".join(path): mark(value) for path, value in leaves(one) if path not in open_paths}
        spec |= {key: before["spec"][key] for key in map("/".join, open_paths) if key in before["spec"]}
        present = {live_mark(found[name], path) for path, _ in leaves(found[name])}
        is_own = record.get("isNew") or name in created
        untouched = present if is_own else present & set(before["live"].split())
        untouched |= {live_mark(found[name], path) for path, _ in leaves(one) if path not in open_paths}
        recorded[name or ""] = {"spec": spec, "live": " ".join(sorted(untouched))}
    return {"objects": recorded, "added": sorted(key for key, _, _ in entries(wanted)), "sections": record.get("sections", {})}


def differences(wanted: dict[str, Any], live: dict[str, Any], record: dict[str, Any]) -> list[Difference]:
    if record.get("isNew"):
        return []
    found, result = objects(live), []
    for name, one in objects(wanted).items():
        marks = record.get("objects", {}).get(name or "")
        if name not in found:
            result.append(Difference("missing" if marks is None else "deleted", name))
            continue
        spec, untouched = (marks["spec"], marks["live"].split()) if marks else ({}, [])
        for path, value in leaves(one):
            now, before = at(found[name], path), spec.get("/".join(path))
            if value == MASK or covers(now, value):
                continue
            is_new = before != mark(value)
            is_unset = before is None and now in (None, "", [], MASK)
            is_by_hand = not is_unset and (is_touched(found[name], path, untouched) if is_new else live_mark(found[name], path) not in untouched)
            if is_new or is_by_hand:
                kind = "conflict" if is_new and is_by_hand else "changed" if is_new else "drift"
                result.append(Difference(kind, name, path, value))
    return result


def ignored(changes: list[Difference], before: dict[str, Any], after: dict[str, Any]) -> list[Difference]:
    """Keycloak accepts some fields without changing them."""
    old, new = objects(before), objects(after)
    values = ((one, at(old[one.client], one.path), at(new.get(one.client), one.path)) for one in changes if one.path)
    return [one for one, was, now in values if now != MASK and plain(was) == plain(now)]


def changed_sections(wanted: dict[str, Any], record: dict[str, Any]) -> list[str]:
    return [name for name in ONLY_AT_CREATION if name in wanted and record.get("sections", {}).get(name) != mark(wanted[name])]


def mail_secrets(live: dict[str, Any], changes: list[Difference]) -> list[str]:
    """The masked keys of smtpServer that Keycloak 26.8 deletes with these changes, unless it gets their values again."""
    is_moved = any(one.path[:1] == ("smtpServer",) and not one.path[-1].endswith("DisplayName") for one in changes)
    ends_login = any(one.path == ("smtpServer", "auth") and plain(one.wanted) != "true" for one in changes)
    return [key for key, value in live.get("smtpServer", {}).items() if is_moved and not ends_login and value == MASK]


def patched(live: dict[str, Any], changes: list[Difference], wanted: dict[str, Any] = {}) -> dict[str, Any]:
    """The whole object: Keycloak resets some of the fields that a request leaves out."""
    result = json.loads(json.dumps(live))
    for one in changes:
        place = result
        for key in one.path[:-1]:
            place[key] = place.get(key) or {}
            place = place[key]
        if one.wanted is not None:
            place[one.path[-1]] = one.wanted
        elif one.client is None and place is not result:
            del place[one.path[-1]]
        else:
            # Keycloak ignores null, and takes an empty value for none.
            place[one.path[-1]] = type(place[one.path[-1]])()
    for key in mail_secrets(live, changes):
        result["smtpServer"][key] = at(wanted, ("smtpServer", key)) or MASK
    return result
