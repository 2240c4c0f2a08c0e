"""Where a sealed copy is, and the way into it."""

import hashlib
import shutil
import socket
import threading
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

import host

COPIES = host.HOME / "copies"
UNIT_PREFIX = f"{host.COMMAND}_copy-"


@dataclass(frozen=True)
class Place:
    id: str

    @staticmethod
    def of(token: str) -> "Place":
        """Other users can see the id, so it must not reveal the token."""
        return Place(hashlib.sha256(f"{host.SERVICE} {token}".encode()).hexdigest()[:20])

    @property
    def unit(self) -> str:
        return f"{UNIT_PREFIX}{self.id}.service"

    @property
    def folder(self) -> Path:
        return COPIES / self.id

    @property
    def data(self) -> Path:
        return self.folder / "data"

    @property
    def runtime(self) -> Path:
        """systemd keeps it for as long as the unit runs. It has the sockets, and the files below."""
        return Path(f"/run/shoal-copy-{self.id}")

    @property
    def restored(self) -> Path:
        """Flag: the data is complete."""
        return self.runtime / "restored"

    @property
    def held(self) -> Path:
        """Flag: the checks have passed, and the copy stays for clients."""
        return self.runtime / "held"

    @property
    def result(self) -> Path:
        """The exit code, a space, and the last line."""
        return self.runtime / "result"

    @property
    def entrance(self) -> Path:
        """A socket that leads to the server's TCP port. PostgreSQL's own socket offers no TLS."""
        return self.runtime / "entrance"


def delete_leftovers() -> None:
    """Of copies whose unit has ended without cleaning up, as in a power cut."""
    for folder in COPIES.glob("*"):
        if not Place(folder.name).runtime.exists():
            shutil.rmtree(folder, ignore_errors=True)


def enter(token: str) -> socket.socket | None:
    """A connection to the copy. None: no copy has this token."""
    connection = socket.socket(socket.AF_UNIX)
    try:
        connection.connect(str(Place.of(token).entrance))
        return connection
    except OSError:
        connection.close()
        return None


def relay(client: socket.socket, receive: Callable[[int], bytes], server: socket.socket) -> None:
    """Passes data both ways until the server is done. `receive`: reads from the client."""

    def pump(read: Callable[[int], bytes], target: socket.socket, how: int) -> None:
        with suppress(OSError):
            while data := read(2**16):
                target.sendall(data)
        with suppress(OSError):
            target.shutdown(how)

    client.settimeout(None)
    for one in (client, server):
        if one.family != socket.AF_UNIX:
            one.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    with server:
        upstream = threading.Thread(target=pump, args=(receive, server, socket.SHUT_WR), daemon=True)
        upstream.start()
        pump(server.recv, client, socket.SHUT_RDWR)
        upstream.join()
