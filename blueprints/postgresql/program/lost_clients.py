"""
Ends the sessions of clients whose host is lost, so that their locks are released.

TCP keepalives only cover idle connections: with data in flight, the kernel retries for 15 minutes. The
setting tcp_user_timeout would shorten that, but it also cuts off clients that only pause their reading.
"""

import time
from contextlib import closing
from pathlib import Path

import host
from database import Server
from judge import Lasting
from tcp_table import unanswered_peers

TABLE = Path("/proc/net/tcp6" if ":" in host.LISTEN_ADDRESS else "/proc/net/tcp")
# A packet that is lost now and then isn't worth a connection to the server.
LEAST_SECONDS = 4

# Over a Unix socket, only reset_val has the configured values.
KEEPALIVES = "select name, reset_val::int from pg_settings where name like 'tcp_keepalives_%'"
TERMINATE = """
select pg_terminate_backend(pid) from pg_stat_activity where client_addr = %s::inet and client_port = %s::int
"""


class LostClients:
    def __init__(self) -> None:
        self._suspected, self._lost = Lasting(), Lasting()
        self._limit = float("inf")

    def end_sessions(self) -> None:
        """A busy connection gets as much time as the keepalives give an idle one."""
        now, silent = time.monotonic(), unanswered_peers(TABLE.read_text(), host.settings["port"])
        lost = self._lost.filter(now, silent, self._limit)
        if not self._suspected.filter(now, silent, LEAST_SECONDS):
            return
        with closing(Server()) as server:
            settings = dict(server.query(KEEPALIVES))
            idle, interval, count = (
                settings[f"tcp_keepalives_{one}"] for one in ("idle", "interval", "count")
            )
            # 0 stands for the system's default, which is longer than the kernel retries.
            self._limit = idle + interval * count if idle else float("inf")
            for peer in lost:
                address, port = peer.split()
                if server.query(TERMINATE, address, port):
                    print(f"ended a session of {address}, which acknowledges nothing", flush=True)
