"""Finds a server that accepts no new connection, although it may still serve those that it has."""

import socket
import ssl
import time
from contextlib import suppress

TIMEOUT_SECONDS = 2
FAILURE_THRESHOLD = 3

# Nothing is sent, so the certificate doesn't matter. An expired one is no reason for a failover.
TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname = False
TLS.verify_mode = ssl.CERT_NONE


class Probe:
    """For one listener. `address` is an IP address and a port, or the path of a Unix socket."""

    def __init__(self, address: tuple[str, int] | str, has_tls: bool) -> None:
        self._address = address
        self._has_tls = has_tls
        # In a row. Tries are counted instead of time, because this process may have stood still too.
        self.failures = 0

    @property
    def is_failing(self) -> bool:
        return self.failures >= FAILURE_THRESHOLD

    def run(self) -> None:
        """Connects once. A failure always takes TIMEOUT_SECONDS."""
        end = time.monotonic() + TIMEOUT_SECONDS
        if self._is_accepted():
            self.failures = 0
        else:
            time.sleep(max(0, end - time.monotonic()))
            self.failures += 1

    def _is_accepted(self) -> bool:
        family = socket.AF_INET6 if ":" in self._address[0] else socket.AF_INET
        try:
            with socket.socket(socket.AF_UNIX if isinstance(self._address, str) else family) as connection:
                connection.settimeout(TIMEOUT_SECONDS)
                connection.connect(self._address)
                # The kernel completes a connection by itself, so wait for the server to react.
                if self._has_tls:
                    with TLS.wrap_socket(connection) as secured, suppress(OSError):
                        # An orderly end keeps the server's log quiet. Keycloak never answers it.
                        secured.settimeout(0.2)
                        secured.unwrap()
                else:
                    connection.shutdown(socket.SHUT_WR)
                    connection.recv(1)
        except OSError as error:
            # A server whose table of connections is full accepts one, and closes it.
            return not isinstance(error, TimeoutError | BlockingIOError | ConnectionRefusedError)
        return True
