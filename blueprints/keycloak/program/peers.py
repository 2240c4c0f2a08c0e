"""What the monitors of the service's nodes say."""

import http.client
import json
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import host


def state_at(address: str, port: int, path: str = "/state") -> dict[str, Any] | None:
    """A monitor's /state. `behind`: by how many seconds its clock is behind this node's. None without an answer."""
    connection = http.client.HTTPConnection(address, port, timeout=4)
    try:
        before = time.time()
        connection.request("GET", path)
        state = json.load(connection.getresponse())
        return state | {"behind": (before + time.time()) / 2 - state["time"]}
    except (OSError, http.client.HTTPException, ValueError, KeyError):
        return None
    finally:
        connection.close()


def own(settings: dict[str, Any]) -> dict[str, Any]:
    """The state of this node's monitor, which may not run."""
    return state_at(settings["address"], settings["healthPort"]) or {"isReady": False, "digest": None}


def ask(settings: dict[str, Any], with_self: bool = False) -> dict[str, dict[str, Any]]:
    """By the nodes' names."""
    addresses = host.read("peers.json")["online"] | ({settings["node"]: settings["address"]} if with_self else {})
    with ThreadPoolExecutor(8) as pool:
        states = pool.map(lambda address: state_at(address, settings["healthPort"]), addresses.values())
    return {name: state for name, state in zip(addresses, states) if state is not None}
