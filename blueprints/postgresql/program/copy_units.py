"""
The commands drill, copy and drop-copy. They run as root, and only start and stop two transient units.

The first unit owns the copy and runs its server, without a network: see copy_server.py. The second one
fetches and checks the data, and can write nowhere else: see copy_fetch.py.
"""

import os
import secrets
import shutil
import signal
import subprocess
import sys
from argparse import ArgumentParser

import host
from copy_place import COPIES, UNIT_PREFIX, Place
from judge import Refused

COMMAND = f"/usr/local/sbin/{host.COMMAND}"
COMMON = [
    "User=postgres",
    "Nice=10",
    "CPUWeight=10",
    "IOSchedulingClass=idle",
    "OOMScoreAdjust=900",
    "NoNewPrivileges=yes",
    "ProtectSystem=strict",
    "ProtectHome=read-only",
    "PrivateTmp=yes",
    "PrivateIPC=yes",
]


def start(unit: str, properties: list[str], *words: str) -> None:
    options = [f"--unit={unit}", *(f"--property={one}" for one in COMMON + properties)]
    host.run("systemd-run", "--quiet", "--collect", *options, COMMAND, *words)


def stop(units: str) -> None:
    subprocess.run(["systemctl", "stop", units], stderr=subprocess.DEVNULL)


def start_server(place: Place) -> None:
    properties = [
        "Type=exec",
        "PrivateNetwork=yes",
        # These hide the real data, and the sockets of this host's services.
        f"TemporaryFileSystem=/run:ro /var:ro {host.HOME}:ro",
        f"BindPaths={COPIES}",
        f"RuntimeDirectory={place.runtime.name}",
        "RuntimeDirectoryMode=0700",
        f"ExecStopPost={shutil.which('rm')} -rf {place.folder}",
    ]
    network = os.stat("/proc/self/ns/net").st_ino
    start(place.unit, properties, "serve-copy", place.id, str(os.getpid()), str(network))


def fetch(place: Place, *words: str) -> tuple[int, str]:
    unit = place.unit.replace(".service", "-fetch.service")
    properties = [
        "Type=oneshot",
        f"BindsTo={place.unit}",
        f"After={place.unit}",
        f"ReadWritePaths={COPIES} {place.runtime}",
    ]
    try:
        start(unit, properties, "fetch-copy", place.id, *words)
        code, _, line = place.result.read_text().partition(" ")
        return int(code), line
    except (Refused, OSError):
        return 1, f"The copy has ended early. On {host.NAME}, see: journalctl -u '{UNIT_PREFIX}{place.id}*'"


def make(source: str, token: str | None, accepts_empty: bool = False) -> int:
    """Without a token, the copy is deleted after its checks."""
    place, is_held = Place.of(token) if token else Place(f"test{secrets.token_hex(8)}"), False
    # The agent ends an action with this signal.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("The copy was terminated"))
    stop(place.unit)
    try:
        start_server(place)
        code, line = fetch(place, source, *["--hold"] * bool(token), *["--accept-empty"] * accepts_empty)
        is_held = bool(token) and code == 0
    finally:
        if not is_held:
            stop(place.unit)
    print(line)
    return code


def main() -> int:
    parser = ArgumentParser(prog=host.COMMAND)
    below = parser.add_subparsers(required=True, dest="command")
    drill, copy, drop = map(below.add_parser, ("drill", "copy", "drop-copy"))
    drill.add_argument("--accept-empty", action="store_true", help="accept databases that were emptied")
    copy.add_argument("source", choices=["backup", "live"], help="the newest backup, or the present data")
    copy.add_argument("token", help="what clients must present")
    drop.add_argument("token", nargs="?", help="that of the copy (default: all copies)")
    given = parser.parse_args()
    if os.getuid() != 0:
        raise Refused("Run this as root.")
    if given.command == "drill":
        return make("backup", None, given.accept_empty)
    if given.command == "copy":
        return make(given.source, given.token)
    # The pattern leaves out drills.
    stop(Place.of(given.token).unit if given.token else f"{UNIT_PREFIX}[0-9a-f]*")
    print("The copy is deleted.")
    return 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except Refused as refusal:
        sys.exit(str(refusal))
