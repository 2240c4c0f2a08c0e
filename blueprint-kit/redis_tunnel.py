"""Runs stunnel from a local port without TLS to the current primary, for redis and redis-client."""

import os
import socket
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor, as_completed
from http.client import HTTPConnection, HTTPException
from pathlib import Path

from kit_host import CONFIG, read, write
from kit_monitor import Measurement, Watch, repeat, serve
from kit_probe import Probe

SETTINGS = read("tunnel.json")
RUNTIME = Path(os.environ["RUNTIME_DIRECTORY"])
# During a switchover, new connections wait for the next primary, for at most this many seconds.
HOLD = 3
PROBE_SOCKET = RUNTIME / "probe.sock"
# For how long a restart of stunnel is reported.
REPORT_SECONDS = 60


def is_primary(address: str) -> bool | None:
    """None if its monitor doesn't answer."""
    connection = HTTPConnection(address, SETTINGS["monitorPort"], timeout=1)
    try:
        connection.request("GET", "/primary")
        return connection.getresponse().status == 200
    except (OSError, HTTPException):
        return None
    finally:
        connection.close()


def find_primary() -> str | None:
    addresses = [line.rpartition(":")[0].strip("[]") for line in (CONFIG / "sentinels").read_text().split()]
    pool = ThreadPoolExecutor(len(addresses) + 1)
    asked = {pool.submit(is_primary, address): address for address in addresses}
    pool.shutdown(wait=False)
    return next((asked[answer] for answer in as_completed(asked) if answer.result()), None)


class Tunnel:
    def __init__(self) -> None:
        self._primary: str | None = None
        self._process: subprocess.Popen[bytes] | None = None
        self._listener: socket.socket | None = None
        self._seen_at = time.monotonic()
        self._probe = Probe(str(PROBE_SOCKET), has_tls=False)
        self._hung_at = float("-inf")
        repeat(self._kill_if_hanging, 1)

    def _kill_if_hanging(self) -> None:
        """`follow` starts it again. Connections that wait for it are kept."""
        if process := self._process:
            self._probe.run()
            if self._probe.is_failing:
                print("stunnel accepts no new connections; restarting it")
                self._probe.failures, self._hung_at = 0, time.monotonic()
                process.kill()

    def _stop(self) -> None:
        """A reload would keep the connections to the former primary."""
        if self._process:
            self._process.kill()
            self._process.wait()
        self._process = None

    def _start(self) -> None:
        self._stop()
        self._listener = self._listener or socket.create_server(
            ("127.0.0.1", SETTINGS["tunnelPort"]), backlog=4096
        )
        lines = [
            "foreground = yes",
            # Older builds of Debian would write one to /var/run.
            "pid =",
            "syslog = no",
            "debug = warning",
            "[redis]",
            "client = yes",
            f"accept = 127.0.0.1:{SETTINGS['tunnelPort']}",
            f"connect = {self._primary}:{SETTINGS['port']}",
            f"CAfile = {CONFIG / 'ca.pem'}",
            "verifyChain = yes",
            f"checkHost = {SETTINGS['hostname']}",
            "TIMEOUTconnect = 2",
            "socket = r:SO_KEEPALIVE=yes",
            # One loop accepts for both sections. This one leads nowhere, so probes don't load the primary.
            "[probe]",
            "client = yes",
            "debug = emerg",
            f"accept = {PROBE_SOCKET}",
            "connect = /dev/null",
        ]
        PROBE_SOCKET.unlink(missing_ok=True)
        write(RUNTIME / "stunnel.conf", "\n".join([*lines, ""]))
        # stunnel takes the listening socket as it would from systemd.
        script = 'LISTEN_PID=$$ LISTEN_FDS=1 exec stunnel4 "$0" 3<&0 < /dev/null'
        self._process = subprocess.Popen(
            ["sh", "-c", script, RUNTIME / "stunnel.conf"], stdin=self._listener.fileno()
        )

    def follow(self) -> Measurement:
        """It keeps a silent primary until there is another one, because only its monitor may be down."""
        if self._process and self._process.poll() is not None:
            self._stop()
            return Measurement("stunnel ended; see its log")
        answer = self._primary and is_primary(self._primary)
        if answer is False:
            self._stop()
        found = self._primary if answer else find_primary()
        if found:
            self._seen_at = time.monotonic()
            if found != self._primary or not self._process:
                print(f"the primary is {found}")
                self._primary = found
                self._start()
        elif self._listener and not self._process and time.monotonic() - self._seen_at > HOLD:
            self._listener.close()
            self._listener = None
        is_lost = time.monotonic() - self._seen_at > 20
        warnings = [f"no primary of {SETTINGS['service']} answers"] if is_lost else []
        if time.monotonic() - self._hung_at < REPORT_SECONDS:
            warnings.append("stunnel accepted no new connections, and was restarted")
        return Measurement(None, warnings, {"primary_found": bool(found)})


if SETTINGS["healthPort"]:
    serve("127.0.0.1", SETTINGS["healthPort"], "redis_client", Watch(Tunnel().follow, every=0.2), {})
else:
    repeat(Tunnel().follow, 0.2)
    while True:
        time.sleep(3600)
