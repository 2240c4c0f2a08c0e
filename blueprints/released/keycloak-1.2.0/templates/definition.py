"""Reads the definition of a realm. No I/O."""

import json
import re
from collections.abc import Iterator
from typing import Any

from compare import MASK
from judge import Refused

# As in checks.liquid. Elsewhere, ${...} is a key of a translation, or a mapper's template.
SECRET_PLACE = re.compile(r"(secret|password|credential|private\.?key|secret\.(key|rotated)|api\.key|secretdata|\.credentials\[\d+\]\.value)(\[\d+\])?$", re.IGNORECASE)


def parse(source: str, text: str) -> dict[str, Any]:
    """The text of a realm file."""
    try:
        found = json.loads(text.lstrip("\ufeff").rstrip("\x1a\0"))
    except json.JSONDecodeError as error:
        raise Refused(f"{source} isn't JSON: line {error.lineno}, column {error.colno}: {error.msg}")
    except RecursionError:
        raise Refused(f"{source} is nested too deeply")
    if isinstance(found, list) and len(found) == 1:
        found = found[0]
    if not isinstance(found, dict):
        raise Refused(f"{source} must be one realm, as a JSON object")
    return found


def decode(source: str, content: bytes) -> str:
    try:
        return content.decode(json.detect_encoding(content))
    except UnicodeDecodeError as error:
        raise Refused(f"{source} isn't UTF-8 or UTF-16, at byte {error.start}. Save it as UTF-8")


def exported_by(source: str, realm: dict[str, Any], server: str) -> int:
    """The major version of the Keycloak that wrote it. Refuses one that is newer than the server."""
    first, own = str(realm.get("keycloakVersion", server)).split(".")[0], int(server.split(".")[0])
    if not first.isdigit() or int(first) > own:
        raise Refused(f"{source} is from Keycloak {realm['keycloakVersion']}, which {server} can't read")
    return int(first)


def texts(value: Any, place: str = "") -> Iterator[tuple[str, str]]:
    """Each text with its place, such as clients[app].secret."""
    if isinstance(value, str):
        yield place, value
    elif isinstance(value, dict):
        for key, inner in value.items():
            yield from texts(inner, f"{place}.{key}" if place else key)
    elif isinstance(value, list):
        for index, entry in enumerate(value):
            names = [entry.get(key) for key in ("clientId", "alias", "username", "name")] if isinstance(entry, dict) else []
            yield from texts(entry, f"{place}[{next(filter(None, names), index)}]")


def need_real_secrets(source: str, realm: dict[str, Any], options: dict[str, Any]) -> None:
    """The admin API takes a mask or a placeholder as the secret itself. `options`: the parameter `settings`."""
    has_vault = any("vault" in name for name in options)

    def is_placeholder(text: str) -> bool:
        return bool(re.fullmatch(r"\$(\{.*\}|\(.*\))", text)) and not (has_vault and text.startswith("${vault."))

    if places := [place for place, text in texts(realm) if text == MASK or (is_placeholder(text) and SECRET_PLACE.search(place))]:
        raise Refused(f"{source} has masks or placeholders instead of secrets. Write the real values, or remove these: {', '.join(places)}")


def of(name: str, given: dict[str, Any] | str, server: str, command: str) -> dict[str, Any]:
    """The parameter `definition`."""
    source = f"realms.{name}.definition"
    realm = parse(source, given) if isinstance(given, str) else given
    if realm.get("realm", name) != name:
        raise Refused(f"{source} is for the realm {json.dumps(realm['realm'], ensure_ascii=False)}")
    if exported_by(source, realm, server) < int(server.split(".")[0]):
        raise Refused(
            f"{source} is from Keycloak {realm['keycloakVersion']}, so it can't be compared with {server}. "
            f"Remove it from the spec, and let Keycloak migrate it on a node: {command} import FILE"
        )
    for section, key in (("clients", "clientId"), ("users", "username"), ("groups", "name"), ("identityProviders", "alias")):
        items = realm.get(section, [])
        if not isinstance(items, list) or not all(isinstance(item, dict) and isinstance(item.get(key), str) for item in items):
            raise Refused(f"{source}: {section} must be a list whose entries have {key}")
        if len({item[key] for item in items}) < len(items):
            raise Refused(f"{source}: two {section} have the same {key}")
    groups = list(realm.get("groups", []))
    for group in groups:
        inner = group.get("subGroups") or []
        if not isinstance(inner, list) or not all(isinstance(item, dict) and isinstance(item.get("name"), str) for item in inner):
            raise Refused(f"{source}: subGroups of {group['name']} must be a list whose entries have name")
        groups += inner
    roles = realm.get("roles", {})
    lists = [roles.get("realm", []), *roles.get("client", {}).values()] if isinstance(roles, dict) and isinstance(roles.get("client", {}), dict) else [None]
    if not all(isinstance(items, list) and all(isinstance(item, dict) for item in items) for items in lists):
        raise Refused(f"{source}: expected roles like " + '{ realm: [{ name: admin }], client: { app: [{ name: editor }] } }')
    return realm
