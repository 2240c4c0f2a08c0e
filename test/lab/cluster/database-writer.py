"""Inserts numbered rows as an application would, until SIGTERM. Then it prints what was confirmed, as JSON."""

import json
import signal
import sys
import time
from threading import Event

import psycopg2

stop = Event()
signal.signal(signal.SIGTERM, lambda *_: stop.set())
number = int(sys.argv[1])
confirmed, failed, longest_gap = [], 0, 0.0
connection = None
last = time.monotonic()
while not stop.wait(0.05):
    number += 1
    try:
        connection = connection or psycopg2.connect(target_session_attrs="read-write", connect_timeout=2)
        with connection, connection.cursor() as cursor:
            cursor.execute("insert into rows values (%s, md5(random()::text))", [number])
    except psycopg2.Error:
        connection, failed = None, failed + 1
        continue
    confirmed.append(number)
    longest_gap, last = max(longest_gap, time.monotonic() - last), time.monotonic()
print(json.dumps({"confirmed": confirmed, "failed": failed, "longestGap": max(longest_gap, time.monotonic() - last)}))
