"""An application with three kinds of Redis client. directory-redis-subject.ts runs it.

load PREFIX: writes and reads until SIGTERM, then prints what each client saw.
call WORD...: runs one command through the tunnel.
"""

import json
import signal
import sys
import threading
import time
from pathlib import Path

from redis import Redis, Sentinel, exceptions
from redis.backoff import ConstantBackoff
from redis.retry import Retry

FILES = Path("/etc/shoal-redis-client/cache-client")
LOGIN = {"password": Path("/root/redis-password").read_text(), "socket_timeout": 2, "decode_responses": True}
TLS = {"ssl": True, "ssl_ca_certs": str(FILES / "ca.pem")}
ERRORS = [exceptions.ConnectionError, exceptions.TimeoutError, exceptions.ReadOnlyError]


class CountedBackoff(ConstantBackoff):
    # The library copies the object for each connection.
    waits = threading.local()

    def compute(self, failures: int) -> float:
        self.waits.any = True
        return super().compute(failures)


def connect(kind: str) -> Redis:
    """An operation fails after 20 more tries, 250 ms apart."""
    # By default, the library would also retry a dead address 20 times before it asks the Sentinels again.
    options = LOGIN | {"retry": Retry(CountedBackoff(0.25), 20, tuple(ERRORS)), "retry_on_error": list(ERRORS)}
    # With a pool, this version of the library doesn't retry connecting.
    if kind == "stunnel":
        return Redis("127.0.0.1", 16379, single_connection_client=True, **options)
    if kind == "haproxy":
        return Redis("127.0.0.1", 6380, single_connection_client=True, **options, **TLS)
    addresses = [(line.split(":")[0], 26379) for line in (FILES / "sentinels").read_text().split()]
    return Sentinel(addresses, sentinel_kwargs=LOGIN | TLS).master_for("cache", **options, **TLS)


def work(kind: str, prefix: str, stop: threading.Event, seen: dict[str, dict]) -> None:
    client, confirmed, errors, retried, gap = connect(kind), [], [], 0, 0.0
    last, number = time.monotonic(), 0
    while not stop.wait(0.02):
        number += 1
        CountedBackoff.waits.any = False
        try:
            key = f"{prefix}:{kind}:{number}"
            client.set(key, number)
            confirmed.append(key)
            gap, last = max(gap, time.monotonic() - last), time.monotonic()
            if client.get(key) != str(number):
                errors.append("a read missed the write before it")
            client.set(f"{prefix}:{kind}", number)
            retried += CountedBackoff.waits.any
        except exceptions.RedisError as error:
            errors.append(repr(error))
    lost = connect("stunnel").mget(confirmed).count(None)
    seen[kind] = {"confirmed": len(confirmed), "failed": len(errors), "retried": retried, "lost": lost, "longestGap": gap, "errors": sorted({*errors})}


if sys.argv[1] == "call":
    print(json.dumps(connect("stunnel").execute_command(*sys.argv[2:])))
else:
    stop, seen = threading.Event(), {}
    signal.signal(signal.SIGTERM, lambda *_: stop.set())
    threads = [threading.Thread(target=work, args=(kind, sys.argv[2], stop, seen)) for kind in ("sentinel", "stunnel", "haproxy")]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    print(json.dumps(seen))
