"""Providers that the operator writes: a command or a webhook."""

import base64
import json
import os
import signal
import subprocess
from abc import ABC, abstractmethod
from contextlib import suppress
from http.client import HTTPException
from ipaddress import IPv4Address, IPv6Address
from ssl import SSLCertVerificationError
from urllib.parse import urlsplit
from urllib.request import HTTPHandler, HTTPSHandler, OpenerDirector, ProxyHandler, Request

from kit_host import Refused
from provider import Conflict, Records, Unavailable

TIMEOUT = 20
MAX_ANSWER_BYTES = 1 << 16
TRIAL = Records(frozenset(["trial"]), 60)


class Hook(ABC):
    @abstractmethod
    def call(self, action: str, request: dict) -> bytes: ...

    def get(self, name: str, kind: str) -> Records:
        output = self.call("get", {"fqdn": name, "type": kind})
        normal = {"A": IPv4Address, "AAAA": IPv6Address, "TXT": lambda value: value.strip('"')}[kind]
        try:
            answer = json.loads(output)
            values = answer["values"]
            if not isinstance(values, list) or not all(isinstance(value, str) for value in values):
                raise TypeError
            return Records(frozenset(str(normal(value)) for value in values), int(answer["ttl"]) if values else 0)
        except (ValueError, TypeError, KeyError):
            raise Refused(f'The hook\'s answer to get {name} {kind} is invalid. Expected JSON with "ttl" and a list "values".') from None

    def set(self, name: str, kind: str, before: Records, after: Records) -> None:
        values, previous = sorted(after.values), sorted(before.values)
        self.call("set", {"fqdn": name, "type": kind, "ttl": after.ttl, "values": values, "previous": previous})

    def verify(self, records: list[tuple[str, str]]) -> None:
        """Only writes an unused TXT record: writing values back could undo another node's change."""
        for name, kind in records:
            if not self.get(name, kind).values and kind == "TXT":
                with suppress(Conflict):
                    self.set(name, kind, Records(), TRIAL)
                    self.set(name, kind, TRIAL, Records(ttl=TRIAL.ttl))


class CommandHook(Hook):
    def __init__(self, command: str, secret: str) -> None:
        self._command = command
        self._secret = secret

    def call(self, action: str, request: dict) -> bytes:
        arguments = [self._command, action, request["fqdn"], request["type"]]
        if action == "set":
            arguments += [str(request["ttl"]), *request["values"]]
        environment = os.environ | {"SHOAL_DNS_SECRET": self._secret}
        pipes = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
        try:
            process = subprocess.Popen(arguments, env=environment, start_new_session=True, **pipes)
        except OSError as error:
            raise Refused(f"Can't run {self._command}: {error.strerror}.") from None
        with process:
            try:
                output, errors = process.communicate(timeout=TIMEOUT)
            except subprocess.TimeoutExpired:
                # Also its children, which could otherwise write outdated records later.
                os.killpg(process.pid, signal.SIGKILL)
                raise Unavailable(f"{self._command} {action} took longer than {TIMEOUT} s.") from None
        if process.returncode == 0:
            return output
        text = errors.decode(errors="replace")
        secret = self._secret.strip()
        lines = (text.replace(secret, "[secret]") if secret else text).strip().splitlines()
        error = Unavailable if process.returncode == os.EX_TEMPFAIL else Refused
        raise error(f"{self._command} {action} exited with {process.returncode}: {lines[-1][:200] if lines else 'no message'}")


class Webhook(Hook):
    def __init__(self, url: str, user: str, secret: str) -> None:
        self._url = urlsplit(url)
        # Unlike urlopen, it follows no redirect, and returns any status.
        self._opener = OpenerDirector()
        for handler in (ProxyHandler(), HTTPHandler(), HTTPSHandler()):
            self._opener.add_handler(handler)
        self._opener.addheaders = []
        self._headers = {"Content-Type": "application/json"}
        if secret:
            self._headers["Authorization"] = f"Basic {base64.b64encode(f'{user}:{secret}'.encode()).decode()}"

    def call(self, action: str, request: dict) -> bytes:
        who = f"The webhook at {self._url.netloc}"
        post = Request(f"{self._url.geturl().rstrip('/')}/{action}", json.dumps(request).encode(), self._headers)
        try:
            with self._opener.open(post, timeout=TIMEOUT) as response:
                status, body = response.status, response.read(MAX_ANSWER_BYTES)
        except (OSError, HTTPException) as error:
            if isinstance(reason := getattr(error, "reason", None), SSLCertVerificationError):
                raise Refused(f"{who} has an invalid certificate: {reason.verify_message}.") from None
            through = "" if post.host == self._url.netloc else f" through the proxy {post.host}"
            raise Unavailable(f"{who} doesn't answer{through}.") from None
        if 200 <= status < 300:
            return body
        if status == 409 and action == "set":
            raise Conflict
        if status in (401, 403):
            raise Refused(f"{who} refused the credentials ({status}). Check the parameters user and secret.")
        raise (Unavailable if status == 429 or status >= 500 else Refused)(f"{who} answered {action} with {status}.")
