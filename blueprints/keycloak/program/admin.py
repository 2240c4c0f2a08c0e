"""This node's Keycloak over HTTPS."""

import http.client
import json
import secrets
import ssl
import time
from typing import Any
from urllib.parse import urlencode

import host
import server
from judge import Refused

CLIENT = "shoal"


class NoAccess(Refused):
    pass


class Connection(http.client.HTTPConnection):
    """With TLS. Behind NAT, the certificate is for another address than Keycloak listens on."""

    def __init__(self, settings: dict[str, Any], port: int, timeout: float) -> None:
        super().__init__(settings["address"], port, timeout=timeout)
        self.context = ssl.create_default_context(cafile=host.AUTHORITY)
        self.certified = settings.get("publicAddress", settings["address"])

    def connect(self) -> None:
        super().connect()
        self.sock = self.context.wrap_socket(self.sock, server_hostname=self.certified)


class Port:
    """One connection, which is kept. Not for several threads at once."""

    def __init__(self, settings: dict[str, Any], option: str, timeout: float) -> None:
        self.connection = Connection(settings, settings["options"][option], timeout)
        self.used = 0.0

    def send(self, method: str, path: str, body: bytes | None = None, headers: dict[str, str] = {}) -> tuple[int, str]:
        if time.monotonic() - self.used > 20:
            self.connection.close()
        try:
            self.connection.request(method, path, body, headers)
            answer = self.connection.getresponse()
            return answer.status, answer.read().decode(errors="replace")
        except (OSError, http.client.HTTPException) as error:
            self.connection.close()
            raise Refused(f"Keycloak doesn't answer: {getattr(error, 'strerror', None) or error}")
        finally:
            self.used = time.monotonic()


class Admin:
    """The admin API."""

    def __init__(self, settings: dict[str, Any], secret: str, client: str = CLIENT, timeout: float = 300) -> None:
        self.port = Port(settings, "https-port", timeout)
        self.login = {"grant_type": "client_credentials", "client_id": client, "client_secret": secret}
        self.token, self.expires = "", 0.0

    def log_in(self) -> None:
        form = {"Content-Type": "application/x-www-form-urlencoded"}
        status, text = self.port.send("POST", "/realms/master/protocol/openid-connect/token", urlencode(self.login).encode(), form)
        if status in (400, 401):
            raise NoAccess(f'Keycloak refuses the client "{CLIENT}". Run: {host.COMMAND} reset --yes')
        if status != 200:
            raise Refused(f"Keycloak answered a login with {status}")
        answer = json.loads(text)
        self.token, self.expires = answer["access_token"], time.monotonic() + answer["expires_in"] / 2

    def call(self, method: str, path: str, body: Any = None, allowed: int = 0) -> Any:
        """A path below /admin/realms. Returns None for an empty answer, or for the status `allowed`."""
        if time.monotonic() > self.expires:
            self.log_in()
        headers = {"Authorization": f"Bearer {self.token}", "Content-Type": "application/json"}
        status, text = self.port.send(method, f"/admin/realms{path}", None if body is None else json.dumps(body).encode(), headers)
        if status == allowed:
            return None
        if status >= 400:
            raise Refused(f"Keycloak answered {method} /admin/realms{path} with {status}: {reason(text)}")
        return json.loads(text) if text else None

    def all(self, path: str, query: str = "") -> list[Any]:
        found: list[Any] = []
        while True:
            page = self.call("GET", f"{path}?first={len(found)}&max=500&{query}")
            found += page
            if len(page) < 500:
                return found


def reason(text: str) -> str:
    try:
        answer = json.loads(text)
        return str(answer.get("errorMessage") or answer.get("error_description") or answer["error"])[:300]
    except (ValueError, KeyError, AttributeError):
        return "see the log source keycloak"


def with_access(settings: dict[str, Any], secret: str) -> Admin:
    """Creates the client or sets its secret, if needed: in an adopted database, and after the secret has changed."""
    admin = Admin(settings, secret)
    try:
        admin.log_in()
    except NoAccess:
        repair(settings, secret)
    return admin


def repair(settings: dict[str, Any], secret: str) -> None:
    print(f'Setting up the client "{CLIENT}"')
    name, once = f"{CLIENT}-setup-{secrets.token_hex(4)}", secrets.token_urlsafe()
    words = ["bootstrap-admin", "service", "--optimized", "--no-prompt", "--client-id", name, "--client-secret:env", "ONCE"]
    server.tool(settings, server.prepared(settings), words, {"ONCE": once})
    helper = Admin(settings, once, name)

    def path_of(client: str) -> str:
        return f"/master/clients/{helper.call('GET', f'/master/clients?clientId={client}')[0]['id']}"

    try:
        client = {"clientId": CLIENT, "secret": secret, "enabled": True, "publicClient": False}
        client |= {"serviceAccountsEnabled": True, "standardFlowEnabled": False, "clientAuthenticatorType": "client-secret"}
        helper.call("POST", "/master/clients", client, allowed=409)
        helper.call("PUT", path_of(CLIENT), client)
        user = helper.call("GET", f"{path_of(CLIENT)}/service-account-user")["id"]
        helper.call("POST", f"/master/users/{user}/role-mappings/realm", [helper.call("GET", "/master/roles/admin")])
    finally:
        helper.call("DELETE", path_of(name))
