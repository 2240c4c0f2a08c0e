"""
Decides what becomes of the settings and clients that the spec no longer has. No I/O.

It adds these to each object of the record that compare.py describes:
- made: whether Shoal has created the client
- former: the values that people had set before the spec named them, except secrets
- mappers: the names of the client's protocol mappers in the spec
- off: the spec no longer has the client, and Shoal has disabled it
"""

from collections.abc import Callable, Collection, Iterator
from typing import Any

from compare import MASK, Difference, Path, at, covers, is_touched, leaves, live_mark, mark, objects
from definition import SECRET_PLACE

Part = dict[str, Any]

BUILT_IN = {"account", "account-console", "admin-cli", "broker", "realm-management", "security-admin-console"}


def paths(part: Part) -> dict[str, Path]:
    return {"/".join(path): path for path, _ in leaves(part)}


def mapper_names(client: Part) -> list[str]:
    return [mapper.get("name", "") for mapper in client.get("protocolMappers") or []]


def split_mappers(
    clients: list[Part], wanted: Part, record: Part
) -> tuple[list[Part], dict[str, list[Part]]]:
    """The clients with only the spec's mappers, and the other mappers by client."""
    named, own, others = objects(wanted), [], {}
    for client in clients:
        name, mappers = client["clientId"], client.get("protocolMappers", [])
        names = mapper_names(named.get(name, {})) + record.get("objects", {}).get(name, {}).get("mappers", [])
        others[name] = [mapper for mapper in mappers if mapper["name"] not in names]
        own.append(client | {"protocolMappers": [mapper for mapper in mappers if mapper["name"] in names]})
    return own, others


def changes(wanted: Part, live: Part, record: Part, default: Callable[[Part], Part]) -> Iterator[Difference]:
    """`default`: what a new realm or client like this one has. What people have changed since stays."""
    named = objects(wanted)
    for name, now in objects(live).items():
        marks = record.get("objects", {}).get(name or "")
        # Without `made`, it left the spec before Shoal took anything back.
        if marks is None or (name not in named and ("made" not in marks or marks.get("off"))):
            continue
        if name not in named and marks["made"]:
            yield Difference("removed", name, ("enabled",), False)
            continue
        kept, former = paths(named.get(name, {})), marks.get("former", {})
        for key, path in paths(now).items():
            # A client that needs a secret can't be without one.
            if key not in marks["spec"] or key in kept or key in ("clientId", "secret"):
                continue
            if not is_touched(now, path, marks["live"].split()):
                value = former[key] if key in former else at(default(now), path)
                if not covers(at(now, path), value):
                    yield Difference("removed", name, path, value)


def former_values(part: Part, live: Part, marks: Part) -> Part:
    found = {}
    for key, path in paths(part).items():
        value = at(live, path)
        is_secret = value == MASK or SECRET_PLACE.search(key)
        if key in marks.get("former", {}):
            found[key] = marks["former"][key]
        elif key not in marks["spec"] and value is not None and not is_secret:
            found |= {key: value} if is_touched(live, path, marks["live"].split()) else {}
    return found


def was_made(name: str, live: Part, marks: Part) -> bool:
    """Without the flag: Shoal only records Keycloak's defaults of a client that it has created."""
    if name in BUILT_IN:
        return False
    return bool(marks.get("made", live_mark(live, ("surrogateAuthRequired",)) in marks["live"].split()))


def extended(
    record: Part, old: Part, wanted: Part, states: tuple[Part, Part], applied: Collection[Difference]
) -> Part:
    """`record`: the next one. `states`: the realm before and after the changes that were `applied`."""
    named, before, after = objects(wanted), objects(states[0]), objects(states[1])
    recorded = dict(record["objects"])
    for name, live in after.items():
        if (marks := recorded.get(name or "")) is None:
            continue
        earlier = old.get("objects", {}).get(name or "", {"spec": {}, "live": ""})
        removed = [one.path for one in applied if one.client == name and one.kind == "removed"]
        own = [live_mark(live, path) for path in removed if "/".join(path) not in earlier.get("former", {})]
        marks = marks | {"live": " ".join(sorted({*marks["live"].split(), *own}))}
        if name in named:
            is_new = bool(old.get("isNew")) or name not in before
            marks |= {"former": {} if is_new else former_values(named[name], before[name], earlier)}
            if name is not None:
                is_made = is_new and name not in BUILT_IN or was_made(name, live, earlier)
                marks |= {"made": is_made, "mappers": mapper_names(named[name])}
        elif removed and marks["made"]:
            # As if the spec had disabled it, so that it is enabled when it returns.
            marks |= {"off": True, "spec": marks["spec"] | {"enabled": mark(False)}}
        elif marks.get("made") is False:
            marks |= {"spec": {}, "former": {}, "mappers": []}
        recorded[name or ""] = marks
    return record | {"objects": recorded}
