"""An application that inserts ten rows a second. Over HTTP, it lists those that the database confirmed."""

import json
import os
import socket
import time
from http.server import BaseHTTPRequestHandler, HTTPServer
from threading import Thread

import psycopg2

confirmed = []


class Report(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps(confirmed if self.path == "/confirmed" else "ok").encode())

    def log_message(self, *_):
        pass


Thread(target=HTTPServer(("", 8080), Report).serve_forever, daemon=True).start()
connection = None
while True:
    time.sleep(0.1)
    sent = time.time() * 1000
    row = f"{socket.gethostname()}-{sent:.0f}"
    try:
        connection = connection or psycopg2.connect(os.environ["DATABASE"], connect_timeout=3)
        connection.autocommit = True
        connection.cursor().execute("insert into rows values (%s)", [row])
        confirmed.append({"row": row, "sent": sent, "at": time.time() * 1000})
    except psycopg2.Error:
        connection = None
