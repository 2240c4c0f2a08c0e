"""What the monitor has measured, over HTTP, for the agent and for load balancers."""

import json
import os
import signal
import socket
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import copy_place
import generations
import host
import reverts
import revocation
import upgrade_checks
from monitor import Monitor


def metrics(monitor: Monitor) -> str:
    if host.IS_VOTER:
        return f"postgresql_up {int(monitor.votes)}\n"
    own = monitor.own
    figures = {"up": int(own is not None), "primary": int(monitor.is_primary()), **monitor.figures}
    if own is not None:
        figures["position_bytes"] = own.position
        lag = 0 if own.is_primary else monitor.lag.seconds(time.monotonic())
        figures.update({} if lag is None else {"replication_lag_seconds": round(lag, 1)})
        figures["streaming_replicas"] = len(own.senders)
    return "".join(f"postgresql_{name} {value}\n" for name, value in figures.items())


def is_accepting() -> bool:
    """The server writes its state here as soon as it begins to shut down. The monitor's next sample would be too late."""
    try:
        return (host.HOME / "data/postmaster.pid").read_text().split()[-1:] == ["ready"]
    except FileNotFoundError:
        return False


def answer(monitor: Monitor, path: str) -> tuple[bool, str] | None:
    if path == "/health":
        return monitor.health()
    if path == "/disk":
        return True, json.dumps(monitor.watchdog.report())
    if path == "/metrics":
        return True, metrics(monitor)
    # The other answers read from the disk. A primary that nobody replaces can still serve some reads.
    if (problem := monitor.watchdog.problem()) is not None:
        return path == "/primary" and monitor.is_primary(), problem
    if path == "/primary":
        is_primary = monitor.is_primary() and is_accepting() and not host.is_superseded()
        return is_primary, "primary" if is_primary else "not the primary"
    if path == "/marks":
        return True, json.dumps(reverts.remembered())
    if path == "/generation":
        return True, json.dumps(generations.announcement(generations.highest()))
    if path == upgrade_checks.facts_path():
        return True, json.dumps(vars(upgrade_checks.own_facts()))
    if path.startswith("/provided/"):
        is_done = host.IS_VOTER or monitor.provided == path.removeprefix("/provided/")
        return is_done, "done" if is_done else f"the databases aren't set up: {monitor.problems.get('databases', 'in progress')}"
    return None


def header(text: str) -> str:
    """One line of UTF-8. The library encodes headers as Latin-1."""
    return " ".join(text.split()).encode().decode("latin-1")


def serve() -> None:
    monitor = Monitor()

    class Handler(BaseHTTPRequestHandler):
        timeout = 10

        def do_GET(self) -> None:
            # First, so that a primary never answers with a generation that has just replaced it.
            is_read = self.path == "/primary" and not monitor.watchdog.is_hung()
            generation = generations.highest(None if is_read else monitor.watchdog.state)
            found = answer(monitor, self.path)
            is_good, text = found or (False, "no such path")
            self.send_response(200 if is_good else 404 if found is None else 503)
            self.send_header("Content-Type", "text/plain; charset=utf-8")
            if self.path != "/metrics":
                self.send_header("Shoal-Reason", header(text))
            if self.path == "/primary":
                self.send_header("Shoal-Generation", str(generation))
            if self.path == "/health" and is_good and monitor.warnings:
                self.send_header("Shoal-Warning", header("; ".join(monitor.warnings)))
            self.end_headers()
            self.wfile.write(f"{text.strip()}\n".encode())

        def do_CONNECT(self) -> None:
            copy = copy_place.enter(self.path.removeprefix("/copy/")) if self.path.startswith("/copy/") else None
            self.send_response(404 if copy is None else 200)
            self.end_headers()
            if copy is not None:
                copy_place.relay(self.connection, self.rfile.read1, copy)

        def log_message(self, *_: object) -> None:
            pass

    class Listener(ThreadingHTTPServer):
        address_family = socket.AF_INET6 if ":" in host.LISTEN_ADDRESS else socket.AF_INET
        request_queue_size = 1024

        def server_bind(self) -> None:
            """Without the lookup of this host's name, which can take long."""
            self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            self.socket.bind(self.server_address)

        def handle_error(self, *_: object) -> None:
            """HAProxy resets the connections of its checks."""

    listener = Listener((host.LISTEN_ADDRESS, host.settings["healthPort"]), Handler)

    def stop(*_: object) -> None:
        """A thread that is blocked on the disk outlives the process, and would keep the port from the next one."""
        listener.socket.close()
        os._exit(0)

    signal.signal(signal.SIGTERM, stop)
    monitor.start()
    threading.Thread(target=revocation.watch, daemon=True).start()
    listener.serve_forever()
