"""
A fence around Patroni's leader key.

Patroni accepts stale reads from etcd. After a partition or a freeze, a former primary can believe that it
still leads. Version 3.0.2 then overwrites the key of the real primary, which discards its writes to follow.
No setting or hook prevents that, so the fence wraps the one method through which Patroni calls etcd.
"""

import inspect
import json
import re
from base64 import b64decode, b64encode
from collections.abc import Callable, Iterator, Mapping
from importlib import import_module
from threading import Event
from typing import Any

Message = dict[str, Any]
Call = Callable[[str, Message], Message]

# The newest version of Patroni with which postgresql-fence.py has passed.
TESTED_VERSION = "4.1.6"
# Set once Patroni has read through the fence.
in_use = Event()
LEADER = re.compile("/service/[^/]+/leader")


def may_lead(name: str, records: Mapping[str, str]) -> bool:
    """Whether a node may write the leader key. `records`: the values of Patroni's keys, by their names."""
    if "leader" in records:
        return records["leader"] == name
    # The primary is upgrading its data: see upgrade_job.py.
    if "shoal-upgrade" in records:
        return False
    sync, failover = (json.loads(records.get(key) or "{}") for key in ("sync", "failover"))
    successors = [sync.get("leader"), *(sync.get("sync_standby") or "").split(","), failover.get("member")]
    return not sync.get("leader") or name in successors


def claims(part: object) -> Iterator[Message]:
    """The writes of a leader key, wherever a request has them."""
    if isinstance(part, dict):
        # A comparison has a target.
        if "value" in part and "target" not in part and LEADER.fullmatch(decode(part.get("key", ""))):
            yield part
        part = list(part.values())
    if isinstance(part, list):
        for inner in part:
            yield from claims(inner)


def fenced(call: Call, method: str, request: Message) -> Message:
    """Makes reads linearizable, and lets a write of the leader key fail unless `may_lead` allows it."""
    if method == "/kv/range":
        in_use.set()
        return call(method, {**request, "serializable": False})
    put = next(claims(request), None)
    if put is None:
        return call(method, request)
    scope = decode(put["key"]).removesuffix("/leader")
    found = call("/kv/range", {"key": encode(f"{scope}/"), "range_end": encode(f"{scope}0")})
    keys = {decode(one["key"]).removeprefix(f"{scope}/"): one for one in found.get("kvs", [])}
    name = decode(put["value"])
    is_allowed = may_lead(name, {key: decode(one.get("value", "")) for key, one in keys.items()})
    if method == "/kv/txn":
        return call(method, request) if is_allowed else {"succeeded": False}
    revision = keys.get("leader", {}).get("mod_revision", 0)
    is_unchanged = {"key": put["key"], "target": "MOD", "mod_revision": revision}
    if is_allowed and method == "/kv/put":
        result = call("/kv/txn", {"compare": [is_unchanged], "success": [{"request_put": put}]})
        if result.get("succeeded"):
            return result
    # Patroni ignores the result of a plain put.
    raise PermissionError(f"{name} isn't the leader any more")


def encode(text: str) -> str:
    return b64encode(text.encode()).decode()


def decode(text: str) -> str:
    return b64decode(text).decode()


def install() -> None:
    """Fences all of this process's clients of etcd. Raises an error if Patroni has changed too much."""
    client = import_module("patroni.dcs.etcd3").Etcd3Client
    call_rpc = client.call_rpc
    if list(inspect.signature(call_rpc).parameters) != ["self", "method", "fields", "retry"]:
        raise TypeError("call_rpc has other parameters")

    def fenced_rpc(self: object, method: str, fields: Message, retry: object = None) -> Message:
        return fenced(lambda path, request: call_rpc(self, path, request, retry), method, fields)

    client.call_rpc = fenced_rpc
