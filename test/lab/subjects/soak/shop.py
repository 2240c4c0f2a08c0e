#!/usr/bin/python3
"""The soak's application (`serve`), its worker (`work`) and its tasks (`migrate`, `report`).

It does only what the guides ask for: it retries Redis for 5 s, and never retries PostgreSQL or a call.
"""

import json
import os
import signal
import socket
import sys
import threading
import time
from contextlib import closing
from http.client import HTTPConnection, HTTPException
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg2
import redis

RELEASE = "@RELEASE@"
CACHE = redis.Redis("127.0.0.1", 16379, password=os.environ["CACHE_PASSWORD"], socket_timeout=3)


def sql(statement, *values):
    with closing(psycopg2.connect(os.environ["DATABASE"], connect_timeout=20)) as connection:
        connection.autocommit = True
        cursor = connection.cursor()
        cursor.execute(statement, values)
        return [row[0] for row in cursor] if cursor.description else []


def cache(*command):
    end = time.monotonic() + 5
    while True:
        try:
            return CACHE.execute_command(*command)
        except (redis.ConnectionError, redis.TimeoutError, redis.ReadOnlyError):
            if time.monotonic() > end:
                raise
            time.sleep(0.1)


def call_prices():
    with closing(HTTPConnection(os.environ["PRICES"], timeout=20)) as connection:
        connection.request("GET", "/price")
        answer = connection.getresponse()
        text = answer.read()
        if text != b"3":
            raise HTTPException(f"prices answered {answer.status} {text!r}")


def respond(path):
    if "PRICES" in os.environ and path != "/healthz":
        call_prices()
    match path.split("/")[1:]:
        case [""] if "broken" in RELEASE:
            return 500, {}
        case ["sale"] if "without-sale" in RELEASE:
            return 404, {}
        case ["order", number]:
            primary = sql("insert into orders values (%s) returning host(inet_server_addr())", number)[0]
            cache("SADD", "orders", number)
            return 200, {"primary": primary}
        case ["slow-order", number]:
            answer = respond(f"/order/{number}")
            time.sleep(7)
            return answer
        case ["stored"]:
            return 200, {
                "database": sql("select id from orders"),
                "cache": [int(number) for number in cache("SMEMBERS", "orders")],
            }
        case ["progress"]:
            return 200, sql("select coalesce(json_object_agg(job, at), '{}') from progress")[0]
    return 200, {}


class Shop(BaseHTTPRequestHandler):
    def do_GET(self):
        try:
            status, body = respond(self.path)
        except (psycopg2.Error, redis.RedisError, HTTPException, OSError) as error:
            status, body = 500, {"error": f"{type(error).__module__}: {error}"}
        text = json.dumps(
            {**body, "node": socket.gethostname(), "release": RELEASE, "pid": os.getpid()}
        ).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    def do_POST(self):
        self.do_GET()

    def log_message(self, *_):
        pass


def record(job):
    sql(
        "insert into progress values (%s, %s) on conflict (job) do update set at = excluded.at",
        job,
        time.time() * 1000,
    )


match sys.argv[1]:
    case "serve":
        ThreadingHTTPServer.daemon_threads = False
        ThreadingHTTPServer.request_queue_size = 128
        with ThreadingHTTPServer(("", int(os.environ["PORT"])), Shop) as server:
            signal.signal(signal.SIGTERM, lambda *_: threading.Thread(target=server.shutdown).start())
            server.serve_forever()
    case "migrate":
        sql("create table if not exists orders (id bigint)")
        sql("create table if not exists progress (job text primary key, at float)")
    case "report":
        record("task")
    case "work":
        while True:
            try:
                record("worker")
            except psycopg2.Error as error:
                print(error, flush=True)
            time.sleep(3)
