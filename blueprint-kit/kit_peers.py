"""The other nodes of the service, and calls to them. Both sides must have the service's certificate."""

import json
import socket
import ssl
import threading
from collections.abc import Callable
from dataclasses import dataclass
from functools import lru_cache
from http.client import HTTPConnection, HTTPException
from typing import Any

from kit_host import CONFIG, Memory, Refused, read
from kit_http import Listener, QuietHandler

CERTIFICATE = CONFIG / "node.pem"
AUTHORITY = CONFIG / "ca.pem"
# Empty if the agent or the controller is older than 0.3.0.
CRL = CONFIG / "crl.pem"
MAX_QUESTION_BYTES = 16 << 20


@dataclass(frozen=True)
class Peer:
    name: str
    # The last one that is known; None if this node has never seen it.
    address: str | None
    # By gossip. Its service can run while its agent doesn't.
    is_online: bool
    # Its agent reports the service, healthy or not.
    runs: bool
    is_draining: bool


def peers(memory: Memory) -> list[Peer]:
    """All nodes of the service in the spec, including this one, sorted by name."""
    current = read("peers.json")
    online = current["online"]
    known = memory.all().get("addresses", {}) | {name: facts["address"] for name, facts in online.items()}
    memory.remember(addresses={name: known[name] for name in current["all"] if name in known})
    return [
        Peer(
            name,
            known.get(name),
            name in online,
            name in online and online[name]["runs"],
            name in online and online[name]["drains"],
        )
        for name in current["all"]
    ]


def read_crl() -> str:
    """During an upgrade, the program is written before this file."""
    return CRL.read_text() if CRL.exists() else ""


def tls(purpose: ssl.Purpose = ssl.Purpose.SERVER_AUTH) -> ssl.SSLContext:
    """The certificate is renewed while programs run."""
    return tls_of(
        purpose, *(file.stat().st_mtime_ns for file in (CERTIFICATE, AUTHORITY, CRL) if file.exists())
    )


@lru_cache(maxsize=2)
def tls_of(purpose: ssl.Purpose, *_changed_at: int) -> ssl.SSLContext:
    context = ssl.create_default_context(purpose, cafile=AUTHORITY)
    context.verify_mode = ssl.CERT_REQUIRED
    if read_crl():
        context.load_verify_locations(CRL)
        context.verify_flags |= ssl.VERIFY_CRL_CHECK_LEAF
    context.load_cert_chain(CERTIFICATE)
    return context


@dataclass(frozen=True)
class Calls:
    # The name that clients verify. Other services' certificates can have it too.
    hostname: str
    port: int

    def peer_name(self) -> str:
        """What a peer's certificate must have. During an upgrade, the program is written before the file."""
        return str(read("peers.json").get("peerName", self.hostname))

    def ask(self, address: str, name: str, question: Any = None, timeout: float = 5) -> Any:
        """Raises Refused with the other node's reason, and OSError if that doesn't answer."""
        connection = HTTPConnection(self.hostname, self.port)
        try:
            connection.sock = socket.create_connection((address, self.port), min(timeout, 5))
            connection.sock = tls().wrap_socket(connection.sock, server_hostname=self.peer_name())
            connection.sock.settimeout(timeout)
            connection.request("POST", f"/{name}", json.dumps(question).encode())
            response = connection.getresponse()
            answer = json.load(response)
        except (HTTPException, ValueError) as error:
            raise ConnectionError(f"incomplete answer from {address}") from error
        finally:
            connection.close()
        if response.status != 200:
            raise Refused(answer)
        return answer

    def serve(self, address: str, answers: dict[str, Callable[[Any], Any]]) -> None:
        """Answers in the background. Questions and answers are JSON; a function can raise Refused."""
        peer_name = self.peer_name

        class Handler(QuietHandler):
            def setup(self) -> None:
                self.request.settimeout(self.timeout)
                self.request = tls(ssl.Purpose.CLIENT_AUTH).wrap_socket(self.request, server_side=True)
                super().setup()

            def finish(self) -> None:
                super().finish()
                self.request.close()

            def answer(self) -> Any:
                size = int(self.headers.get("Content-Length", 0))
                if not 0 < size <= MAX_QUESTION_BYTES:
                    raise Refused("the question is empty or too large")
                question = self.rfile.read(size)
                name = peer_name()
                if ("DNS", name) not in self.request.getpeercert().get("subjectAltName", ()):
                    raise Refused(f"the certificate isn't for {name}")
                if self.path[1:] not in answers:
                    raise Refused(f"unknown question {self.path[1:]}; the other node runs another version")
                return answers[self.path[1:]](json.loads(question))

            def do_POST(self) -> None:
                try:
                    status, body = 200, json.dumps(self.answer())
                except (Refused, OSError) as refusal:
                    status, body = 409, json.dumps(str(refusal))
                self.send_response(status)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body.encode())

        threading.Thread(target=Listener(address, self.port, Handler).serve_forever, daemon=True).start()
