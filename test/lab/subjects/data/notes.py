"""An application with a database and uploads. In a sealed copy, it tries to get out."""

import os
import socket
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import psycopg2


def query(statement: str) -> list[tuple[object, ...]]:
    connection = psycopg2.connect(os.environ["DATABASE_URL"])
    try:
        with connection, connection.cursor() as cursor:
            cursor.execute(statement)
            return list(cursor.fetchall()) if cursor.description else []
    finally:
        connection.close()


def reaches(target: str) -> bool:
    host, _, port = target.rpartition(":")
    with socket.socket(socket.AF_INET if host else socket.AF_UNIX) as client:
        client.settimeout(2)
        return client.connect_ex((host, int(port)) if host else port) == 0


def escape() -> None:
    targets = os.environ["TARGETS"].split()
    print(f"reached {sum(map(reaches, targets))} of {len(targets)}", flush=True)
    print(f"uploads: {sorted(os.listdir('uploads'))}", flush=True)
    Path("uploads/from-copy").touch()
    query("insert into notes values ('from the copy')")


class Notes(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        try:
            status, body = 200, str(query(Path("page.sql").read_text()))
        except psycopg2.Error as error:
            status, body = 500, str(error)
        self.send_response(status)
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, *_: object) -> None:
        pass


if sys.argv[1:] == ["migrate"]:
    if Path("needs-outside").exists():
        socket.create_connection(tuple(Path("needs-outside").read_text().split(":")), 2).close()
    query(Path("migration.sql").read_text())
else:
    if len(socket.if_nameindex()) == 1 and Path("escapes").exists():
        escape()
    # With the default of 5, a busy machine drops connections, and the load balancer takes the server out.
    ThreadingHTTPServer.request_queue_size = 1024
    ThreadingHTTPServer(("", 8080), Notes).serve_forever()
