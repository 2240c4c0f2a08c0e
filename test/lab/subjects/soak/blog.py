#!/usr/bin/python3
"""The soak's second application. It shares only nodes and load balancers with the first."""

import json
import os
import signal
import socket
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

RELEASE = "@RELEASE@"
ANSWER = json.dumps({"node": socket.gethostname(), "release": RELEASE, "pid": os.getpid()}).encode()


class Blog(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.send_header("Content-Length", str(len(ANSWER)))
        self.end_headers()
        self.wfile.write(ANSWER)

    def log_message(self, *_):
        pass


if "broken" in RELEASE:
    sys.exit("this release doesn't start")
ThreadingHTTPServer.daemon_threads = False
with ThreadingHTTPServer(("", int(os.environ["PORT"])), Blog) as server:
    signal.signal(signal.SIGTERM, lambda *_: threading.Thread(target=server.shutdown).start())
    server.serve_forever()
