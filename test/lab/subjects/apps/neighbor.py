"""An application that takes memory or processor time on request, in several processes."""

import os
import sys
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

kept = [b"x" * (int(os.environ.get("HOLD", "0")) << 20)]


def leak() -> None:
    """No process is large, so a choice by the size of processes hits a neighbor."""
    for _ in range(30):
        for _ in range(100):
            kept.append(b"x" * (1 << 20))
            time.sleep(0.005)
        if os.fork() != 0:
            time.sleep(600)
        kept.clear()
    time.sleep(600)


def spin(seconds: float, processes: int) -> float:
    """Returns the cores that the processes got. All use one core, and leave the others alone."""
    end = time.monotonic() + seconds
    children = []
    for _ in range(processes):
        pid = os.fork()
        if pid == 0:
            os.sched_setaffinity(0, {min(os.sched_getaffinity(0))})
            while time.monotonic() < end:
                pass
            os._exit(0)
        children.append(pid)
    usages = [os.wait4(pid, 0)[2] for pid in children]
    return sum(usage.ru_utime + usage.ru_stime for usage in usages) / seconds


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        match self.path.split("/")[1:]:
            case ["leak"]:
                leak()
            case ["spin", seconds, processes]:
                body = str(spin(float(seconds), int(processes)))
            case _:
                body = "ok"
        self.send_response(200)
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, *_: object) -> None:
        pass


if sys.argv[1:] == ["leak"]:
    leak()
ThreadingHTTPServer(("", int(os.environ["PORT"])), Handler).serve_forever()
