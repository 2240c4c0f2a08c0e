"""Writes a row for each POST, with ten connections. Each broken one fails a request: it never retries."""

import os
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from queue import Queue

import psycopg2

pool = Queue()
for _ in range(10):
    pool.put(None)


def write() -> int:
    connection = pool.get()
    try:
        connection = connection or psycopg2.connect(os.environ["DATABASE_URL"])
        with connection, connection.cursor() as cursor:
            cursor.execute("insert into rows values (current_setting('application_name'), clock_timestamp())")
        return 200
    except psycopg2.Error as error:
        print(str(error).splitlines()[0], flush=True)
        connection = None
        return 500
    finally:
        pool.put(connection)


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(write() if self.command == "POST" else 200)
        self.send_header("Content-Length", "0")
        self.end_headers()

    do_POST = do_GET

    def log_message(self, *_: object) -> None:
        pass


class Server(ThreadingHTTPServer):
    request_queue_size = 1024
    workers = ThreadPoolExecutor(100)

    def process_request(self, *request: object) -> None:
        self.workers.submit(self.process_request_thread, *request)


Server(("", int(os.environ["PORT"])), Handler).serve_forever()
