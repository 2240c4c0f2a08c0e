"""Runs the server of a sealed copy: `serve-copy ID CALLER NETWORK`. The copy is deleted when this ends."""

import os
import socket
import socketserver
import sys
import threading
import time
from pathlib import Path

import backup_room
import host
import private_server
from copy_place import Place, relay
from judge import Refused

HELD_SECONDS = 3600
# The superuser has the password of the real one, which also needs a node's certificate.
LOGINS = """
local all postgres peer
host all postgres all reject
hostssl samerole all all scram-sha-256
"""
SETTINGS = [
    "listen_addresses=127.0.0.1",
    "ssl=on",
    f"ssl_cert_file={host.CERTIFICATE}",
    f"ssl_key_file={host.CERTIFICATE}",
    f"max_connections={host.settings['maxConnections']}",
    "shared_buffers=128MB",
    "huge_pages=off",
    "fsync=off",
    # No subscriptions, and no jobs of extensions such as pg_cron.
    "max_worker_processes=0",
]


class Entrance(socketserver.BaseRequestHandler):
    def handle(self) -> None:
        server = socket.create_connection(("127.0.0.1", host.settings["port"]))
        relay(self.request, self.request.recv, server)


def wait_for(flag: Path, caller: Path) -> None:
    while not flag.exists():
        if not caller.exists() and not flag.exists():
            raise Refused("the command that started this copy has ended")
        time.sleep(0.1)


def serve(place: Place, caller: Path) -> None:
    wait_for(place.restored, caller)
    # Extensions need the libraries that the service loads.
    (place.data / "postgresql.conf").write_text(f"include '{host.CONFIG}/postgresql.conf'\n")
    (place.data / "pg_hba.conf").write_text(LOGINS)
    entrance = socketserver.ThreadingUnixStreamServer(str(place.entrance), Entrance, bind_and_activate=False)
    entrance.daemon_threads, entrance.request_queue_size = True, 128
    settings, port = private_server.SCRATCH + SETTINGS, host.settings["port"]
    with (
        backup_room.limited("the copy", place.folder, 0),
        private_server.running(place.data, *settings, port=port, folder=place.runtime) as server,
    ):
        wait_for(place.held, caller)
        entrance.server_bind()
        entrance.server_activate()
        threading.Thread(target=entrance.serve_forever, daemon=True).start()
        deadline = time.monotonic() + HELD_SECONDS
        while server.poll() is None and time.monotonic() < deadline:
            time.sleep(1)


def main(id: str, caller: str, network: str) -> None:
    place = Place(id)
    try:
        # Where systemd can't create a network namespace, it continues without one.
        if os.stat("/proc/self/ns/net").st_ino == int(network):
            raise Refused("this host has no network namespaces")
        serve(place, Path("/proc", caller))
    except Refused as refusal:
        # For copy_fetch.py to report.
        place.result.write_text(f"{75 if isinstance(refusal, backup_room.NoRoom) else 1} {refusal}")
        print(refusal)
        while Path("/proc", caller).exists():
            time.sleep(0.1)


if __name__ == "__main__":
    main(*sys.argv[2:])
