"""What the monitor has measured, over HTTP, for the agent and for the other nodes."""

import json

from kit_http import Listener, QuietHandler
from monitor import Monitor


def answer(monitor: Monitor, path: str) -> tuple[int, str, dict[str, str]]:
    """Status, body and headers."""
    if path == "/check-database":
        monitor.check_database()
    if path in ("/state", "/check-database"):
        return 200, json.dumps(monitor.state()), {}
    if path == "/metrics":
        lines = (
            f"# TYPE keycloak_{name} {'counter' if name.endswith('_total') else 'gauge'}\nkeycloak_{name} {value}\n"
            for name, value in monitor.figures().items()
        )
        return 200, "".join(lines), {}
    if path == "/health":
        problem = monitor.health()
    elif path.startswith("/provided/"):
        is_tried = monitor.tried["digest"] == path.removeprefix("/provided/")
        problem = monitor.tried["problem"] if is_tried else "the realms are being set up"
    else:
        return 404, "no such path", {}
    if problem:
        return 503, problem, {"Shoal-Reason": problem}
    warnings = "; ".join(monitor.warnings())
    return 200, warnings, {"Shoal-Warning": warnings} if warnings else {}


def serve() -> None:
    monitor = Monitor()
    address = monitor.settings["address"]

    class Handler(QuietHandler):
        def do_GET(self) -> None:
            status, body, headers = answer(monitor, self.path)
            self.send_response(status)
            self.send_header("Content-Type", "text/plain; charset=utf-8")
            for name, value in headers.items():
                # The library encodes headers as Latin-1.
                self.send_header(name, " ".join(value.split()).encode().decode("latin-1"))
            self.end_headers()
            self.wfile.write(body.encode())

    listener = Listener(address, monitor.settings["healthPort"], Handler)
    monitor.start()
    listener.serve_forever()
