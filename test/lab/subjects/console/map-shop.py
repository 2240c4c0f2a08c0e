"""An application whose page /orders reads from PostgreSQL. Version 2 asks for a table that doesn't exist."""

import os
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg2

TABLE = "pg_database" if os.environ["VERSION"] == "1" else '"<b>orders</b>"'


class Shop(BaseHTTPRequestHandler):
    def do_GET(self):
        status = 200
        if self.path == "/log":
            print("the last line", flush=True)
        if self.path == "/orders":
            try:
                with closing(psycopg2.connect(os.environ["DATABASE"], connect_timeout=2)) as connection:
                    connection.cursor().execute(f"select count(*) from {TABLE}")
            except psycopg2.Error as error:
                status = 500
                print(str(error).splitlines()[0], flush=True)
        self.send_response(status)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_):
        pass


# As in production servers, the kernel keeps accepting connections while the process is frozen.
ThreadingHTTPServer.request_queue_size = 2048
print("the shop is open", flush=True)
ThreadingHTTPServer(("", 8080), Shop).serve_forever()
