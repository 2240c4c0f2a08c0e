"""This host's addresses, and the nftables rules of a planned move. The kernel ends what a crash leaves behind."""

import json
import socket
import struct
from contextlib import suppress
from dataclasses import dataclass
from ipaddress import ip_address, ip_interface
from typing import Any

from kit_host import Refused, bracketed, run

# The output of `ip -json address`.
Links = list[dict[str, Any]]


@dataclass(frozen=True)
class Place:
    """Where a floating address belongs."""

    address: str
    device: str
    # This host's own address of the same family on that device.
    via: str | None


def links() -> Links:
    return json.loads(run("ip", "-json", "address", timeout=5))


def alone(address: str) -> str:
    """Without a network, so that the host never uses it for connections of its own."""
    return str(ip_interface(address))


def entries(found: Links) -> list[tuple[str, str]]:
    """Pairs of device and address with prefix length, except those of the loopback device."""
    return [
        (link["ifname"], f"{entry['local']}/{entry['prefixlen']}")
        for link in found
        for entry in link["addr_info"]
        if "LOOPBACK" not in link["flags"] and "local" in entry
    ]


def device_of(address: str, found: Links) -> str:
    for device, entry in entries(found):
        if ip_interface(entry).ip == ip_address(address):
            return device
    raise Refused(f"no interface has this node's address {address}. VRRP doesn't work through NAT")


def locate(address: str, interface: str, floating: list[str], found: Links) -> Place:
    """`interface`: empty to find it by the address's network."""
    wanted = ip_address(address)
    own = [(device, ip_interface(entry)) for device, entry in entries(found) if entry not in map(alone, floating)]
    if any(entry.ip == wanted for _, entry in own):
        raise Refused(f"{address} is a fixed address of this host. Choose an unused address")
    if interface and all(link["ifname"] != interface for link in found):
        raise Refused(f"this host has no interface {interface}. It has: {', '.join(link['ifname'] for link in found)}")
    device = interface or next((device for device, entry in own if wanted in entry.network), None)
    if device is None:
        networks = ", ".join(f"{entry.network} ({device})" for device, entry in own if not entry.is_link_local)
        raise Refused(f"{address} is in none of this host's networks: {networks}. Correct it, or set the parameter interface")
    near = [entry for name, entry in own if name == device and entry.version == wanted.version]
    best = max(near, key=lambda entry: wanted in entry.network, default=None)
    return Place(address, device, best and str(best.ip))


def holds(places: list[Place], found: Links) -> bool:
    return any((place.device, alone(place.address)) in entries(found) for place in places)


def without_link(places: list[Place], found: Links) -> list[str]:
    return sorted({place.device for place in places} - {link["ifname"] for link in found if "LOWER_UP" in link["flags"]})


def remove(address: str, device: str) -> None:
    with suppress(Refused):
        run("ip", "address", "delete", alone(address), "dev", device)


def announce(place: Place, found: Links) -> None:
    """Sends a gratuitous ARP request, or an unsolicited neighbor advertisement."""
    mac = bytes.fromhex(next(link["address"] for link in found if link["ifname"] == place.device).replace(":", ""))
    address = ip_address(place.address)
    if address.version == 4:
        with socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM) as sender:
            request = struct.pack("!HHBBH6s4s6x4s", 1, 0x800, 6, 4, 1, mac, address.packed, address.packed)
            sender.sendto(request, (place.device, 0x806, 0, 0, b"\xff" * 6))
        return
    with socket.socket(socket.AF_INET6, socket.SOCK_RAW, socket.IPPROTO_ICMPV6) as sender:
        sender.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_MULTICAST_HOPS, 255)
        advertisement = struct.pack("!B3xB3x16sBB6s", 136, 0x20, address.packed, 2, 1, mac)
        sender.sendto(advertisement, ("ff02::1", 0, 0, socket.if_nametoindex(place.device)))


def connections(places: list[Place], *options: str) -> int:
    """Counts the open TCP connections to the addresses."""
    sources = " or ".join(f"src {bracketed(place.address)}" for place in places)
    states = "state connected exclude time-wait exclude fin-wait-2".split()
    return len(run("ss", "-Htn", *options, *states, f"( {sources} )", timeout=10).splitlines())


def set_table(family: str, name: str, lines: list[str]) -> None:
    """Replaces a table in one step. Without `lines`, removes it."""
    table = f"table {family} {name}"
    content = [table + " {", *lines, "}"] if lines else []
    run("nft", "-f", "-", input="\n".join([f"add {table}", f"delete {table}", *content, ""]), timeout=10)


def moving(kind: str, places: list[Place], seconds: int) -> str:
    """A set that has the addresses for this long."""
    addresses = ", ".join(place.address for place in places)
    return "set moving { type %s; timeout %ds; elements = { %s }; }" % (kind, seconds, addresses)


def forward(name: str, places: list[Place], via: dict[str, str], seconds: int) -> None:
    """Sends packets of TCP connections that this host doesn't have to the former holder. Empty `via` ends it."""
    for family, version in (("ip", 4), ("ip6", 6)):
        some = [place for place in places if place.address in via and ip_address(place.address).version == version]
        kind, key = f"ipv{version}_addr", f"{family} saddr . tcp sport . tcp dport"
        lines = [
            moving(kind, some, seconds),
            # nftables can't tell the socket of a handshake from one in TIME_WAIT, and with SYN cookies there is none.
            "set opening { type %s . inet_service . inet_service; flags dynamic; timeout 5s; size 262144; }" % kind,
            # Before connection tracking, for which these packets are invalid.
            "chain move { type filter hook prerouting priority -290;",
            f"{family} daddr != @moving accept",
            "meta l4proto != tcp accept",
            "tcp flags & syn != 0 update @opening { %s }" % key,
            "tcp flags & syn != 0 accept",
            # A socket with an address of its own is a connection, not the listener.
            "socket wildcard 0 accept",
            f"{key} @opening accept",
            *(
                # Packing drops a zone, which could be any text.
                f'iifname "{place.device}" {family} daddr {place.address} '
                f'dup to {ip_address(ip_address(via[place.address]).packed)} device "{place.device}" drop'
                for place in some
            ),
            "}",
        ]
        set_table(family, name, lines if some else [])


def linger(name: str, places: list[Place], seconds: int) -> None:
    """Keeps the addresses on the loopback device, for open connections. ARP must not mention them any more."""
    some = [place for place in places if ip_address(place.address).version == 4]
    lines = [
        moving("ipv4_addr", some, seconds + 5),
        "chain move { type filter hook output priority 0;",
        "arp saddr ip != @moving accept",
        "arp operation reply drop",
        *(f"arp saddr ip {place.address} arp saddr ip set {place.via or '0.0.0.0'}" for place in some),
        "}",
    ]
    set_table("arp", name, lines if some else [])
    for place in places:
        run("ip", "address", "replace", alone(place.address), "dev", "lo", "valid_lft", str(seconds), "preferred_lft", "0")


def stop_lingering(name: str, places: list[Place]) -> None:
    for place in places:
        remove(place.address, "lo")
    set_table("arp", name, [])
