"""Reads the kernel's list of TCP connections. Nothing here reads a clock, a file or the network."""

import struct
from ipaddress import ip_address

ESTABLISHED = 1


def unanswered_peers(table: str, port: int) -> list[str]:
    """
    The peers of a local port that don't acknowledge what is sent to them, each as "ADDRESS PORT".

    `table`: /proc/net/tcp or tcp6. A peer that only reads slowly answers the probes of its full window.
    """
    peers = []
    for line in table.splitlines()[1:]:
        _, local, remote, state, queues, _, retransmits, _, probes, *_ = line.split()
        is_sending = int(state, 16) == ESTABLISHED and int(queues.split(":")[0], 16) > 0
        if is_sending and int(local.split(":")[1], 16) == port and (int(retransmits, 16) or int(probes)):
            digits, peer_port = remote.split(":")
            words = (struct.pack("=I", int(digits[at : at + 8], 16)) for at in range(0, len(digits), 8))
            peers.append(f"{ip_address(b''.join(words))} {int(peer_port, 16)}")
    return peers
