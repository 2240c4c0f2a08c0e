"""An application with PostgreSQL, and (`visit CA ADDRESS...`) visitors who post it a password."""

import json
import os
import socket
import ssl
import sys
import time
from contextlib import closing
from http.client import HTTPConnection, HTTPException
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Event, Thread
from uuid import uuid4


def sql(statement, *values):
    import psycopg2

    with (
        closing(psycopg2.connect(os.environ["DATABASE_URL"], connect_timeout=3)) as connection,
        connection,
        connection.cursor() as cursor,
    ):
        cursor.execute(statement, values)
        return [row[0] for row in cursor] if cursor.description else []


class Shop(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    wbufsize = 65536

    def answer(self):
        match self.path.split("/")[1:]:
            case ["create"]:
                return sql("create table if not exists orders (id text)")
            case ["order", number]:
                sql("insert into orders values (%s)", number)
            case ["orders"]:
                return sql("select id from orders")
            case ["large"]:
                return "x" * 50_000_000
        return socket.gethostname()

    def do_GET(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        try:
            status, body = 200, json.dumps(self.answer()).encode()
        except Exception as error:
            status, body = 409, str(error).encode()
        self.send_response(status)
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body)

    def do_POST(self):
        self.do_GET()

    def log_message(self, *_):
        pass


def order(address, context, number):
    with closing(HTTPConnection("shop.example")) as connection:
        plain = socket.create_connection((address, 443), 5)
        connection.sock = context.wrap_socket(plain, server_hostname="shop.example")
        connection.request("POST", f"/order/{number}", "password=hunter2", {"Cookie": "session=biscuit"})
        response = connection.getresponse()
        body = response.read().decode()
        if response.status != 200:
            raise HTTPException(f"{response.status} {body[:80]}")
        return json.loads(body)


def visit(ca, *addresses):
    """Until the input ends. Prints a line for each order."""
    context, stop = ssl.create_default_context(cadata=ca), Event()

    def repeat(address):
        while not stop.wait(0.25):
            found = {"address": address, "id": uuid4().hex, "began": time.time() * 1000}
            try:
                found["node"] = order(address, context, found["id"])
            except (OSError, HTTPException) as error:
                found["error"] = str(error)
            sys.stdout.write(json.dumps(found | {"ended": time.time() * 1000}) + "\n")
            sys.stdout.flush()

    for address in addresses:
        Thread(target=repeat, args=[address]).start()
    sys.stdin.read()
    stop.set()


if sys.argv[1:2] == ["visit"]:
    visit(*sys.argv[2:])
else:
    ThreadingHTTPServer(("", int(os.environ["PORT"])), Shop).serve_forever()
