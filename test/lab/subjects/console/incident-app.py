"""An application that fails as the file /srv/faults/NAME says. With DATABASE, it reads from PostgreSQL."""

import os
import socket
import sys
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import psycopg2

SWITCH = Path("/srv/faults", os.environ["NAME"])


def fault():
    return SWITCH.read_text().split() if SWITCH.exists() else []


def work():
    match fault():
        case ["bug"]:
            raise KeyError("price")
        case ["connect", host, port]:
            socket.create_connection((host, int(port)), timeout=1).close()
        case ["write"]:
            Path("/srv/uploads/last").write_bytes(b"x" * 1_000_000)
    if "DATABASE" in os.environ:
        with closing(psycopg2.connect(os.environ["DATABASE"], connect_timeout=2)) as connection:
            connection.cursor().execute("select 1")


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        status = 200
        try:
            if self.path == "/work":
                work()
        except (KeyError, OSError, psycopg2.Error) as error:
            status = 500
            print(f"{type(error).__name__}: {str(error).splitlines()[0]}", flush=True)
        self.send_response(status)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_):
        pass


if fault() == ["crash"]:
    sys.exit("fatal: the license file is missing")
# As in production servers, the kernel keeps accepting connections while the process is frozen.
ThreadingHTTPServer.request_queue_size = 2048
print("ready", flush=True)
ThreadingHTTPServer(("", int(os.environ["LISTEN"])), Handler).serve_forever()
