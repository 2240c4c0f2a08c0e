"""Writes the service's nftables table, and reads nft's listing of it. No I/O."""

import json
from dataclasses import dataclass, field
from ipaddress import ip_network
from typing import Any

from judge import Network, Protected

FAMILIES = {4: ("ip", "ipv4_addr"), 6: ("ip6", "ipv6_addr")}


@dataclass(frozen=True)
class Entry:
    seconds_left: int
    packets: int


@dataclass(frozen=True)
class Table:
    """What the kernel has."""

    bans: dict[Network, Entry] = field(default_factory=dict)
    dropped: int = 0
    # Everything except bans and counts, to notice changes by others. Empty if there is no table.
    frame: str = ""


def table_of(listing: str) -> Table:
    """Of the output of `nft --json list table`."""
    bans: dict[Network, Entry] = {}
    dropped = 0
    frame: list[Any] = []
    for item in json.loads(listing)["nftables"]:
        if "counter" in item:
            dropped = item["counter"]["packets"]
            continue
        if item.get("set", {}).get("name", "").startswith("banned"):
            length = int(item["set"]["name"].partition("_")[2])
            for element in item["set"].pop("elem", []):
                found = element["elem"] if isinstance(element, dict) else {"val": element}
                entry = Entry(found.get("expires", 0), found.get("counter", {}).get("packets", 0))
                bans[ip_network((found["val"], length), strict=False)] = entry
        frame.append(item)
    return Table(bans, dropped, json.dumps(frame))


def has_bans(table: Table, bans: dict[Network, float]) -> bool:
    """`bans`: seconds left, negative if expired. One that is about to expire may be missing."""
    return table.bans.keys() <= bans.keys() and all(left < 2 or network in table.bans for network, left in bans.items())


def script(name: str, ports: list[int], protected: Protected, bans: dict[Network, float], before: Table) -> str:
    """
    One transaction that replaces the table and keeps its counts.

    Each prefix length has a set of its own, because the networks in one set can't overlap.
    """
    elements: dict[tuple[int, int], list[str]] = {}
    for network, left in bans.items():
        if left >= 0.1:
            packets = before.bans[network].packets if network in before.bans else 0
            # nft refuses large numbers of a small unit.
            days, milliseconds = divmod(int(left * 1000), 86_400_000)
            element = f"{network.network_address} counter packets {packets} bytes 0 timeout {days}d{milliseconds}ms"
            elements.setdefault((network.version, network.prefixlen), []).append(element)

    sets = [f"counter dropped {braces(f'packets {before.dropped} bytes 0')}"]
    rules = [
        "type filter hook input priority filter - 10; policy accept;",
        'iif "lo" accept',
        f"meta l4proto {braces('tcp, udp')} th dport {braces(', '.join(map(str, sorted(set(ports)))))} jump bans",
    ]
    checks = []
    for version, (family, kind) in FAMILIES.items():
        listed = braces(", ".join(map(str, protected.networks[version])))
        sets.append(f"set protected{version} " + braces(f"type {kind}; flags interval; elements = {listed};"))
        checks.append(f"{family} saddr @protected{version} accept")
    for (version, length), found in sorted(elements.items()):
        family, kind = FAMILIES[version]
        mask = ip_network(("0.0.0.0" if version == 4 else "::", length)).netmask
        listed = braces(",\n".join(found))
        sets.append(f"set banned{version}_{length} " + braces(f"type {kind}; flags timeout; counter; elements = {listed};"))
        checks.append(f'{family} saddr & {mask} @banned{version}_{length} counter name "dropped" drop')
    body = [*sets, "chain bans " + braces("\n".join(checks)), "chain input " + braces("\n".join(rules))]
    return f"add table inet {name}\ndelete table inet {name}\ntable inet {name} " + braces("\n".join(body)) + "\n"


def braces(text: str) -> str:
    return "{\n" + text + "\n}"
