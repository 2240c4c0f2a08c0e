"""`capture.py WORD...` reads all packets that enter the lab's bridges, until its input ends.

It prints how many had each word, and how many went between two addresses, by their ports.
Resets aren't counted.
"""

import json
import select
import socket
import sys
from collections import Counter

ALL_PROTOCOLS, IPV4, FORCED_BUFFER, RESET = 3, 0x800, 33, 0x04

tap = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(ALL_PROTOCOLS))
tap.setsockopt(socket.SOL_SOCKET, FORCED_BUFFER, 2**26)
words, pairs = Counter(dict.fromkeys(sys.argv[1:], 0)), Counter()
print("capturing", flush=True)
while sys.stdin not in select.select([tap, sys.stdin], [], [])[0]:
    packet, (_, protocol, kind, *_) = tap.recvfrom(70000)
    if protocol != IPV4 or kind == socket.PACKET_OUTGOING:
        continue
    words.update(word for word in sys.argv[1:] if word.encode() in packet)
    is_udp, is_tcp = packet[9] == socket.IPPROTO_UDP, packet[9] == socket.IPPROTO_TCP
    if is_udp or (is_tcp and not packet[33] & RESET):
        ports = " ".join(str(int.from_bytes(packet[at : at + 2], "big")) for at in (20, 22))
        pairs[f"{socket.inet_ntoa(packet[12:16])} {socket.inet_ntoa(packet[16:20])} {ports}"] += 1
print(json.dumps({"words": words, "flows": pairs}))
