"""This node's settings, and its Redis and Sentinel."""

import hashlib
import threading
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import Any

from redis import Redis, RedisError

from kit_host import Memory, Refused, read
from kit_logins import remembered
from kit_password import PeerPassword
from kit_peers import Calls

SETTINGS = read("settings.json")
SERVICE: str = SETTINGS["service"]
NODE: str = SETTINGS["node"]
ADDRESS: str = SETTINGS["address"]
# Behind NAT, it differs from ADDRESS, which other nodes use.
LISTEN_ADDRESS: str = SETTINGS.get("listenAddress", ADDRESS)
PORT: int = SETTINGS["port"]
COMMAND = f"redis-{SERVICE}"
HOME = Path(SETTINGS["home"])
DATA = HOME / "data"
# Exists from this node's removal until it has current data again. It names the nodes that stayed.
OUTDATED = HOME / "outdated"
MEMORY = Memory(HOME / "memory.json")
CALLS = Calls(SETTINGS["hostname"], SETTINGS["peerPort"])
# For replication, Sentinel and this program. So they don't depend on the applications' password.
USER = "shoal"


def from_here(address: str) -> str:
    """Where this node reaches the node with that address, which can be this one."""
    return LISTEN_ADDRESS if address == ADDRESS else address


def first_secret() -> str:
    """Identifies the service. It is also the password of USER until a node is removed from the cluster."""
    if found := MEMORY.all().get("secret"):
        return found
    raise Refused("this node has lost its files, and waits for another node to join it again")


PEER_PASSWORD = PeerPassword(NODE, MEMORY, CALLS, first_secret)
secret = PEER_PASSWORD.used


def peer_password_rules() -> list[str]:
    """For USER."""
    return ["resetpass", *(f"#{sha256(password)}" for password in PEER_PASSWORD.accepted())]


def sha256(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


def own_hashes() -> list[str]:
    return [sha256(password) for password in read("passwords.json")["passwords"] if password]


def password_rules() -> list[str]:
    """For the applications' user."""
    return ["resetpass", *(f"#{one}" for one in sorted({*own_hashes(), *remembered(MEMORY)}))]


class Server:
    """Calls a local server through its Unix socket. Raises Refused."""

    def __init__(self, title: str) -> None:
        self._title = title
        self._lock = threading.Lock()
        self.socket = HOME / f"{title.lower()}.sock"

    @cache
    def _client(self, password: str, _is_kept: bool) -> Redis:
        return Redis(unix_socket_path=str(self.socket), username=USER, password=password, socket_timeout=2, decode_responses=True)

    def __call__(self, *words: object) -> Any:
        # Threads share one kept connection, because a full Redis gives no other. Only after a slow call do they ask for more.
        is_kept = self._lock.acquire(timeout=0.5)
        try:
            return self._client(secret(), is_kept).execute_command(*words)
        except RedisError as error:
            raise Refused(f"{self._title} failed at {words[0]}: {error}") from error
        finally:
            if is_kept:
                self._lock.release()

    def info(self) -> dict[str, Any]:
        """Empty if the server doesn't answer."""
        try:
            return self("INFO")
        except Refused:
            return {}

    def shut_down(self) -> None:
        """systemd starts it again."""
        # It closes the connection instead of answering.
        with suppress(Refused):
            self("SHUTDOWN", "NOSAVE")


REDIS = Server("Redis")
SENTINEL = Server("Sentinel")
