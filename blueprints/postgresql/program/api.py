"""The HTTP interfaces of etcd and Patroni."""

import json
import socket
from base64 import b64decode, b64encode
from contextlib import closing
from dataclasses import dataclass
from http.client import HTTPConnection, HTTPException
from typing import Any
from urllib.parse import urlsplit

import host
from judge import Marks, Refused


class Unreachable(Refused):
    """`is_closed`: the host answered that nothing listens there."""

    def __init__(self, url: str, cause: Exception) -> None:
        super().__init__(f"{url}: {cause}")
        self.is_closed = isinstance(cause, ConnectionRefusedError)


def request(method: str, url: str, body: Any = None, timeout: float = 5, **headers: str) -> tuple[int, str]:
    parts = urlsplit(url)
    connection = HTTPConnection(parts.netloc)
    try:
        # Closing it has no effect once TLS has taken it over.
        with socket.create_connection((host.route(connection.host), connection.port), timeout) as plain:
            plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            connection.sock = host.tls().wrap_socket(plain, server_hostname=connection.host)
        connection.request(method, parts.path, None if body is None else json.dumps(body), headers)
        response = connection.getresponse()
        return response.status, response.read().decode()
    except (OSError, HTTPException) as error:
        raise Unreachable(f"{parts.scheme}://{parts.netloc}", error) from error
    finally:
        connection.close()


def patroni(address: str, method: str, path: str, body: Any = None, timeout: float = 5) -> tuple[int, str]:
    login = encode(f"shoal:{host.state()['password']}")
    url = host.url(address, host.settings["patroniPort"]) + path
    return request(method, url, body, timeout, Authorization=f"Basic {login}")


def ask_monitor(address: str, path: str) -> dict[str, Any] | None:
    """None if it is silent. Unlike etcd, monitors answer without a majority."""
    try:
        with closing(HTTPConnection(address, host.settings["healthPort"], timeout=1)) as connection:
            connection.request("GET", path)
            return dict(json.load(connection.getresponse()))
    except (OSError, HTTPException, ValueError, TypeError):
        return None


def versions(address: str) -> dict[str, str]:
    """Of the programs that run on a node, by name. Empty if it doesn't answer."""
    try:
        status = json.loads(patroni(address, "GET", "/patroni")[1])
        major, minor = divmod(status["server_version"], 10000)
        return {"PostgreSQL": f"{major}.{minor}", "Patroni": status["patroni"]["version"]}
    except (Refused, KeyError):
        return {}


def encode(text: str) -> str:
    return b64encode(text.encode()).decode()


@dataclass(frozen=True)
class Member:
    id: str
    # Empty until it has started once.
    name: str
    address: str
    is_learner: bool


class Etcd:
    """One member of the service's own etcd."""

    def __init__(self, address: str = host.ADDRESS, timeout: float = 5) -> None:
        self.address = address
        self._timeout = timeout

    def call(self, path: str, **body: Any) -> Any:
        url = host.url(self.address, host.settings["etcdPort"])
        status, text = request("POST", f"{url}/v3/{path}", body, self._timeout)
        if status != 200:
            raise Refused(f"etcd at {self.address}: {json.loads(text)['message'] if text[:1] == '{' else text.strip()}")
        return json.loads(text)

    def members(self) -> list[Member]:
        return [
            Member(one["ID"], one.get("name", ""), urlsplit(one["peerURLs"][0]).hostname or "", one.get("isLearner", False))
            for one in self.call("cluster/member/list")["members"]
        ]

    def get(self, key: str) -> str | None:
        """Needs a majority of the members."""
        found = self.call("kv/range", key=self._key(key)).get("kvs")
        return None if found is None else b64decode(found[0].get("value", "")).decode()

    def put(self, key: str, value: str) -> None:
        self.call("kv/put", key=self._key(key), value=encode(value))

    def put_for(self, key: str, value: str, seconds: int) -> None:
        """The key expires, whatever the hosts' clocks say."""
        self.call("kv/put", key=self._key(key), value=encode(value), lease=self.call("lease/grant", TTL=seconds)["ID"])

    def delete_if(self, key: str, value: str) -> None:
        is_same = {"key": self._key(key), "target": "VALUE", "result": "EQUAL", "value": encode(value)}
        self.call("kv/txn", compare=[is_same], success=[{"request_delete_range": {"key": self._key(key)}}])

    def marks(self) -> Marks:
        found = self.call("kv/range", key=self._key("shoal-mark/"), range_end=self._key("shoal-mark0")).get("kvs", [])
        return {b64decode(one["key"]).decode().rpartition("/")[2]: int(b64decode(one["value"])) for one in found}

    def replace_mark(self, before: int, mark: int) -> None:
        """Only if it is still `before`, because a request that timed out can arrive after the next one."""
        key = self._key(f"shoal-mark/{host.NAME}")
        is_same = {"target": "VALUE", "value": encode(str(before))} if before else {"target": "VERSION", "version": 0}
        self.call("kv/txn", compare=[{"key": key, "result": "EQUAL", **is_same}], success=[{"request_put": {"key": key, "value": encode(str(mark))}}])

    def generation(self) -> int | None:
        """None: it has no majority."""
        try:
            return int(self.get("shoal-generation") or 0)
        except Refused:
            return None

    def is_up(self) -> bool:
        """The etcd of another generation doesn't count."""
        return self.generation() == host.generation()

    @staticmethod
    def _key(name: str) -> str:
        """Beside Patroni's keys."""
        return encode(f"/service/{host.SERVICE}/{name}")
