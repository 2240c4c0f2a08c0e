"""The commands of the blueprint's unit, steps and report."""

import json
import time
from datetime import datetime, timezone
from ipaddress import ip_address
from typing import Any

import judge
import monitor
import network
import vrrp
from kit_command import Command, Rows
from kit_host import CONFIG, Refused, read, write

RANKS = ["down", "restarting", "drained", "ready"]


def status() -> dict[str, Any] | None:
    """None if the monitor doesn't work."""
    try:
        found = json.loads(monitor.STATUS.read_text())
    except FileNotFoundError:
        return None
    return found if time.monotonic() - found["at"] < 10 else None


def check() -> None:
    settings = read("settings.json")
    for text in settings["addresses"]:
        try:
            address = ip_address(text)
        except ValueError:
            raise Refused(f"{text} is not an IP address") from None
        if str(address) != text:
            raise Refused(f"write {text} as {address}")
        if address.is_loopback or address.is_multicast or address.is_unspecified or address.is_link_local:
            raise Refused(f"{text} can't be a floating address. Choose an unused address of the balancers' network")
    for address, node in read("peers.json")["taken"].items():
        raise Refused(f"{address} is the address of the node {node}. Choose an unused address")
    links = network.links()
    network.device_of(settings["address"], links)
    monitor.places_of(settings, links)
    present = {entry for _, entry in network.entries(links)}
    own = {place["address"] for place in json.loads(vrrp.PLACES.read_text())} if vrrp.PLACES.exists() else set()
    for text in settings["addresses"]:
        if text not in own and network.alone(text) in present:
            raise Refused(f"this host already has {text}. Stop the program that sets it, or choose an unused address")
    for other in CONFIG.parent.glob("*/settings.json"):
        name = other.parent.name
        is_running = name != CONFIG.name and vrrp.RUN.with_name(f"keepalived-{name}").exists()
        if is_running and json.loads(other.read_text())["routerId"] == settings["routerId"]:
            raise Refused(f"the service {name} uses routerId {settings['routerId']} too. Choose another")


def hand_over() -> None:
    """Never refuses: the change may be the repair."""
    begun = waiting_since = time.monotonic()
    while (found := status()) and (now := time.monotonic()) - begun < 110:
        # It outlasts this command, until the restart has begun.
        write(monitor.RESTARTING, str(now + 5))
        if found["is_leaving"] or any(peer["is_leaving"] for peer in found["others"]):
            waiting_since = now
        elif found["since"] is None:
            if found["rank"] <= judge.RESTARTING:
                return print("this node doesn't hold the floating addresses now")
        elif now - waiting_since > (20 if found["others"] else 3):
            break
        time.sleep(0.1)
    print("no other node can take the floating addresses; continuing with downtime")


def rows(_: object) -> Rows:
    found = status()
    if found is None:
        raise Refused(f"the monitor doesn't work. See: journalctl -u {vrrp.NAME}")
    since = found["since"]
    return [
        {
            "address": address,
            "role": "handing over" if found["is_leaving"] else "standby" if since is None else "holder",
            "since": since and datetime.fromtimestamp(since, timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ"),
            "balancer": RANKS[found["rank"]],
            "problem": "; ".join(found["warnings"]) or None,
        }
        for address in read("settings.json")["addresses"]
    ]


command = Command(vrrp.NAME, "Show the floating addresses of this node")
command.add_table("status", "Show whether this node holds the addresses", rows, "No addresses")
command.main({"monitor": monitor.main, "release": vrrp.release, "check": check, "hand-over": hand_over})
