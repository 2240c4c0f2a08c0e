"""An application with PostgreSQL and Redis (`serve`), its task (`report`) and its client (`order URL...`)."""

import json
import os
import socket
import sys
import time
from contextlib import closing, suppress
from http.client import HTTPException
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from itertools import count, cycle
from urllib.request import urlopen

import psycopg2
import redis


def sql(statement, *values):
    with (
        closing(psycopg2.connect(os.environ["DATABASE"], connect_timeout=3)) as connection,
        connection,
        connection.cursor() as cursor,
    ):
        cursor.execute(statement, values)
        return [row[0] for row in cursor] if cursor.description else []


class Shop(BaseHTTPRequestHandler):
    def do_GET(self):
        cache = redis.Redis("127.0.0.1", 16379, password=os.environ["CACHE_PASSWORD"], socket_timeout=3)
        status, body = 200, socket.gethostname()
        try:
            match self.path.split("/")[1:]:
                case ["create"]:
                    sql("create table if not exists orders (id bigint)")
                    sql("create table if not exists reports (at float)")
                case ["order", number]:
                    sql("insert into orders values (%s)", number)
                    cache.sadd("orders", number)
                case ["stored"]:
                    body = {
                        "database": sql("select id from orders"),
                        "cache": [int(number) for number in cache.smembers("orders")],
                        "reports": sql("select at from reports"),
                    }
        except (psycopg2.Error, redis.RedisError) as error:
            status, body = 409, str(error)
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def log_message(self, *_):
        pass


match sys.argv[1:]:
    case ["serve", port]:
        ThreadingHTTPServer(("", int(port)), Shop).serve_forever()
    case ["report"]:
        sql("insert into reports values (%s)", time.time() * 1000)
    case ["order", *urls]:
        for number, url in zip(count(1), cycle(urls)):
            sent = time.time() * 1000
            with suppress(OSError, HTTPException), urlopen(f"{url}/order/{number}", timeout=2) as answer:
                print(
                    json.dumps(
                        {
                            "id": number,
                            "url": url,
                            "node": json.load(answer),
                            "sent": sent,
                            "confirmed": time.time() * 1000,
                        }
                    ),
                    flush=True,
                )
            time.sleep(0.2)
