"""Runs keepalived, and listens to the adverts that reach this host."""

import json
import os
import signal
import socket
import subprocess
import time
from contextlib import suppress
from dataclasses import asdict
from pathlib import Path
from typing import Any

import network
from kit_host import CONFIG, write
from network import Place

NAME = f"keepalived-{CONFIG.name}"
RUN = Path("/run") / NAME
PLACES = RUN / "places.json"
PROTOCOL = 112


def block(head: str, lines: list[str]) -> list[str]:
    return [head + " {", *(f"    {line}" for line in lines), "}"]


def configuration(settings: dict[str, Any], device: str, places: list[Place], peers: list[str]) -> str:
    own, router = settings["address"], settings["routerId"]
    # keepalived ignores adverts whose addresses differ from its own, as they would during a rollout that changes them.
    # So adverts carry only a placeholder, which no program takes for an address of the host.
    placeholder = f"fe80::112:{router}/128" if ":" in own else f"127.112.0.{router}/32 dev lo scope host"
    instance = [
        "state BACKUP",
        "nopreempt",
        f"interface {device}",
        f"virtual_router_id {router}",
        "priority 100",
        f"advert_int {settings['advertMs'] / 1000:.2f}",
        "higher_prio_send_advert true",
        "garp_master_delay 1",
        "garp_master_refresh 60",
        f"unicast_src_ip {own}",
        # Without any peer, keepalived would use multicast.
        *block("unicast_peer", peers or ["fe80::112:0" if ":" in own else "127.0.0.1"]),
        *block("virtual_ipaddress", [placeholder]),
        *block("virtual_ipaddress_excluded", [f"{network.alone(place.address)} dev {place.device}" for place in places]),
        *block("track_file", ["barred weight 0", "bonus weight 1"]),
    ]
    lines = [
        *block("global_defs", ["vrrp_version 3", "vrrp_priority -20", "max_auto_priority -1"]),
        *block("track_file barred", [f"file {RUN}/barred"]),
        *block("track_file bonus", [f"file {RUN}/bonus"]),
        *block("vrrp_instance shoal", instance),
    ]
    return "\n".join(lines) + "\n"


def put(name: str, text: str) -> bool:
    """Writes a file if its content differs, and returns whether it did."""
    with suppress(FileNotFoundError):
        if (RUN / name).read_text() == text:
            return False
    write(RUN / name, text)
    return True


def steer(is_barred: bool, bonus: int) -> None:
    put("bonus", f"{bonus}\n")
    put("barred", f"{int(is_barred)}\n")


def release() -> None:
    """Removes the addresses that a killed keepalived leaves behind, and the remains of a move."""
    if not PLACES.exists():
        return
    places = [Place(**place) for place in json.loads(PLACES.read_text())]
    for place in places:
        network.remove(place.address, place.device)
    network.stop_lingering(NAME, places)
    network.forward(NAME, places, {}, 0)


class Keepalived:
    def __init__(self) -> None:
        self._process: subprocess.Popen[bytes] | None = None
        self._started_at = float("-inf")

    @property
    def is_up(self) -> bool:
        """It has run long enough to handle signals and to receive adverts."""
        return self._process is not None and self._process.poll() is None and time.monotonic() - self._started_at > 1.5

    def keep_running(self, text: str, places: list[Place]) -> None:
        """A reload leaves the addresses where they are."""
        if self.is_up and put("keepalived.conf", text):
            self._process.send_signal(signal.SIGHUP)
        if self.is_up or time.monotonic() - self._started_at < 3:
            return
        self.kill()
        steer(True, 0)
        put("keepalived.conf", text)
        put(PLACES.name, json.dumps([asdict(place) for place in places]))
        files = [f"--use-file={RUN}/keepalived.conf", f"--pid={RUN}/main.pid", f"--vrrp_pid={RUN}/vrrp.pid"]
        options = ["--dont-fork", "--dont-respawn", "--vrrp", "--log-console", "--no-syslog"]
        self._process = subprocess.Popen(["keepalived", *options, *files], start_new_session=True)
        self._started_at = time.monotonic()

    def kill(self) -> None:
        if self._process is None:
            return
        with suppress(ProcessLookupError):
            os.killpg(self._process.pid, signal.SIGKILL)
        self._process.wait()
        self._process = None
        for name in ("main.pid", "vrrp.pid"):
            (RUN / name).unlink(missing_ok=True)
        for place in json.loads(PLACES.read_text()):
            network.remove(place["address"], place["device"])


class Adverts:
    """The kernel gives this socket a copy of each advert that has passed the firewall."""

    def __init__(self, own: str, router: int) -> None:
        self._socket = socket.socket(socket.AF_INET6 if ":" in own else socket.AF_INET, socket.SOCK_RAW, PROTOCOL)
        self._socket.setblocking(False)
        self._router = bytes([router])

    def senders(self) -> set[str]:
        """Since the last call."""
        found = set()
        with suppress(BlockingIOError):
            for _ in range(1000):
                packet, sender = self._socket.recvfrom(128)
                start = (packet[0] & 15) * 4 if self._socket.family == socket.AF_INET else 0
                if packet[start + 1 : start + 2] == self._router:
                    found.add(sender[0])
        return found
