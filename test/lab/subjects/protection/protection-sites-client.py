"""Ten clients a second. Each asks the local resolver and tries one address only. Results go to /root/attempts."""

import json
import random
import sys
import threading
import time
from http.client import HTTPConnection, HTTPException

import dns.exception
import dns.message
import dns.query


def attempt(name: str) -> None:
    result = {"at": time.time() * 1000, "address": "", "served": False}
    try:
        answer = dns.query.tcp(dns.message.make_query(name, "A"), "127.0.0.1", timeout=10)
        result["address"] = random.choice(list(answer.answer[0])).address
        connection = HTTPConnection(result["address"], timeout=3)
        connection.request("GET", "/", headers={"Host": name})
        result["served"] = connection.getresponse().read() == b"served"
    except (OSError, HTTPException, IndexError, dns.exception.DNSException):
        pass
    with open("/root/attempts", "a") as file:
        file.write(f"{json.dumps(result)}\n")


while True:
    threading.Thread(target=attempt, args=[sys.argv[1]]).start()
    time.sleep(0.1)
