"""
The realm code of the blueprint keycloak against a real Keycloak. keycloak-realms.test.ts runs it.

Arguments: Keycloak's URL, its version, and the secret of the client "shoal"; then those of unittest.
"""

import base64
import copy
import http.client
import json
import random
import re
import socketserver
import sys
import tempfile
import threading
import unittest
from pathlib import Path
from urllib.parse import urlsplit

import host

url, version, secret = urlsplit(sys.argv[1]), *sys.argv[2:4]
home = tempfile.TemporaryDirectory()
host.HOME, host.AUTHORITY = Path(home.name), None

import compare  # noqa: E402
import provide  # noqa: E402
import realms  # noqa: E402
import safeguards  # noqa: E402
from admin import Admin, Connection  # noqa: E402
from judge import Refused  # noqa: E402

# The development mode has no TLS.
Connection.connect = http.client.HTTPConnection.connect

SETTINGS = {"address": url.hostname, "options": {"https-port": url.port}, "version": version}
SETTINGS |= {"moreOptions": {}, "node": "a"}
api = Admin(SETTINGS, secret)


def mapper(name, claim):
    config = {"claim.name": claim, "claim.value": "x", "access.token.claim": "true"}
    kind = {"protocol": "openid-connect", "protocolMapper": "oidc-hardcoded-claim-mapper"}
    return {"name": name, "config": config} | kind


def provider(alias):
    return {"alias": alias, "providerId": "github", "config": {"clientId": "a", "clientSecret": "b"}}


FIRST = {
    "displayName": "Shop",
    "attributes": {"team": "a"},
    "clients": [{"clientId": "app", "secret": "one", "protocolMappers": [mapper("m", "a")]}],
    "roles": {"realm": [{"name": "reader"}], "client": {"app": [{"name": "viewer"}]}},
    "groups": [{"name": "first", "subGroups": [{"name": "inner"}]}],
    "users": [{"username": "ann", "enabled": True, "groups": ["/first"]}],
    "identityProviders": [provider("one")],
}
MORE = {
    "clients": [
        {"clientId": "web", "publicClient": True, "redirectUris": ["/back"]},
        {"clientId": "job", "secret": "two", "serviceAccountsEnabled": True},
        {"clientId": "other-realm", "secret": "three"},
        {"clientId": "https://sp.example/saml", "protocol": "saml"},
        {
            "clientId": "api",
            "secret": "four",
            "serviceAccountsEnabled": True,
            "authorizationServicesEnabled": True,
            "authorizationSettings": {"resources": [{"name": "orders"}]},
        },
    ],
    "roles": {
        "realm": [{"name": "writer", "composites": {"realm": ["reader"], "client": {"web": ["editor"]}}}],
        "client": {"app": [{"name": "owner"}], "web": [{"name": "editor"}], "other-realm": [{"name": "a"}]},
    },
    "groups": [
        {"name": "second", "realmRoles": ["writer"], "subGroups": [{"name": "below"}]},
        {"name": "R&D / Büro", "attributes": {"floor": ["2"]}},
    ],
    "users": [
        {"username": "Bob", "enabled": True, "groups": ["/second/below"], "clientRoles": {"app": ["owner"]}},
        {"username": "service-account-job", "serviceAccountClientId": "job", "realmRoles": ["reader"]},
    ],
    "identityProviders": [provider("two")],
}


OTHER_REALM = {
    "displayName": "Other",
    "displayNameHtml": "<b>Other</b>",
    "sslRequired": "none",
    "passwordPolicy": "length(20)",
    "defaultSignatureAlgorithm": "PS256",
    "loginTheme": "keycloak",
    "supportedLocales": ["de", "fr"],
    "defaultLocale": "de",
    "eventsListeners": ["email"],
    "enabledEventTypes": ["LOGIN"],
    "otpPolicyAlgorithm": "HmacSHA256",
    "webAuthnPolicyRpId": "id.example",
    "webAuthnPolicySignatureAlgorithms": ["ES384"],
    "browserFlow": "direct grant",
    "browserSecurityHeaders": {"xFrameOptions": "DENY"},
    "smtpServer": {
        "host": "mail.example",
        "from": "id@example.com",
        "auth": True,
        "user": "a",
        "password": "b",
    },
    "attributes": {"team": "a", "a/b": "c", "adminEventsExpiration": "60"},
}
OTHER_CLIENT = {
    "name": "Other",
    "rootUrl": "https://app.example",
    "redirectUris": ["https://app.example/*"],
    "webOrigins": ["https://app.example"],
    "attributes": {"pkce.code.challenge.method": "S256"},
    "protocolMappers": [mapper("m", "a")],
}
# These exclude another switch, or need a feature of the server.
FIXED = ("duplicateEmailsAllowed", "verifiableCredentialsEnabled", "scimApiEnabled")
# Keycloak makes or deletes things for these, such as a client's secret.
CREATING = (
    "adminPermissionsEnabled",
    "organizationsEnabled",
    "publicClient",
    "bearerOnly",
    "serviceAccountsEnabled",
)


def other_values(live, choose):
    step = choose.randint(2, 9)
    numbers = {key: value for key, value in live.items() if isinstance(value, int)}
    return {
        key: not value if isinstance(value, bool) else value + step
        for key, value in numbers.items()
        if key not in FIXED + CREATING
    }


def without_empty(values):
    """Keycloak can only empty a text, not remove it."""
    return {key: value for key, value in values.items() if value not in ("", [])}


def joined(first, second):
    if isinstance(first, dict):
        return second | first | {key: joined(first[key], second[key]) for key in first if key in second}
    return first + second


def flat(value, place=""):
    """Each value by its place, without what Keycloak makes up anew for each realm."""
    if isinstance(value, list) and value and isinstance(value[0], dict):
        names = ("clientId", "alias", "username", "name", "subType")
        value = {" ".join(one[key] for key in names if one.get(key)): one for one in value}
    if not isinstance(value, dict):
        return {place: sorted(value) if isinstance(value, list) else value}
    made_up = (
        r"(id|_id|containerId|parentId|internalId|createdTimestamp|.*creation\.time|shoal\..*|saml[._].*)"
    )
    # The creation of a realm adds this to its clients, with the value that also applies without it.
    made_up += "|post.logout.redirect.uris"
    parts = [flat(one, f"{place}/{key}") for key, one in value.items() if not re.fullmatch(made_up, str(key))]
    return {key: one for part in parts for key, one in part.items()}


def export(name):
    return api.call("POST", f"/{name}/partial-export?exportClients=true&exportGroupsAndRoles=true")


def contents(name):
    realm = export(name)
    for user in api.all(f"/{name}/users"):
        mappings = api.call("GET", f"/{name}/users/{user['id']}/role-mappings")
        groups = api.call("GET", f"/{name}/users/{user['id']}/groups")
        realm.setdefault("users", []).append(user | mappings | {"groups": groups})
    return flat(json.loads(json.dumps(realm).replace(name, "REALM")))


class Mailbox(socketserver.StreamRequestHandler):
    """Notes the password, and ends there."""

    def handle(self):
        for answer in ("220 mail", "250-mail\r\n250 AUTH PLAIN"):
            self.wfile.write(f"{answer}\r\n".encode())
            line = self.rfile.readline()
        self.server.passwords.append(base64.b64decode(line.split()[-1]).split(b"\0")[-1].decode())
        self.wfile.write(b"535 no\r\n")


class Realms(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.name = self.id().split(".test_")[1].replace("_", "-")[:40]
        api.log_in()
        api.call("DELETE", f"/{self.name}", allowed=404)

    def wanted(self, definition, **more):
        return {"secret": secret, "realms": {self.name: {"definition": definition} | more}, "keys": {}}

    def live(self, path=""):
        return api.call("GET", f"/{self.name}{path}")

    def problems(self, definition):
        return provide.problems(SETTINGS, self.wanted(definition), api)

    def apply(self, definition, **more):
        """On two nodes, as in a rollout. The second must find nothing to do."""
        states = []
        for _ in range(2):
            provide.APPLIED.unlink(missing_ok=True)
            provide.provide(SETTINGS, self.wanted(definition, **more))
            api.log_in()
            states.append(contents(self.name))
        self.assert_same(*states)
        self.assertEqual(self.problems(definition), [])

    def assert_same(self, found, expected):
        places = sorted(key for key in found | expected if found.get(key) != expected.get(key))
        self.assertEqual({key: found.get(key) for key in places}, {key: expected.get(key) for key in places})

    def assert_as_if_created_from(self, definition):
        other = f"whole-{self.name}"
        api.call("DELETE", f"/{other}", allowed=404)
        api.call("POST", "", definition | {"realm": other, "enabled": True})
        api.log_in()
        # As the admin console saves it, which writes down some defaults.
        realms.protect(api, other, {}, False)
        for client in api.all(f"/{other}/clients"):
            if client.get("description") == "new":
                api.call("PUT", f"/{other}/clients/{client['id']}", client)
        self.assert_same(contents(self.name), contents(other))

    def test_a_login_has_a_client_until_it_is_removed(self):
        def apply(*hosts, client="shoal-login-sso"):
            login = {"realm": self.name, "clientId": client, "secret": "s", "redirectUris": list(hosts)}
            wanted = self.wanted(FIRST) | {"logins": [login] if hosts else []}
            provide.provide(SETTINGS, wanted)
            api.log_in()
            self.assertEqual(provide.problems(SETTINGS, wanted, api), [])
            return wanted, self.live(f"/clients?clientId={client}")[0]

        provide.APPLIED.unlink(missing_ok=True)
        wanted, first = apply("https://a.example/cb")
        self.assertEqual((first["enabled"], first["defaultClientScopes"]), (True, []))
        by_hand = {"name": "Wiki", "redirectUris": ["*"]}
        api.call("PUT", f"/{self.name}/clients/{first['id']}", first | by_hand)
        self.assertRegex(
            provide.problems(SETTINGS, wanted, api)[0], "shoal-login-sso is missing or was changed"
        )
        removed = apply()[1]
        self.assertEqual((removed["enabled"], removed["redirectUris"]), (False, []))
        self.assertTrue(self.live("/clients?clientId=app")[0]["enabled"])
        back = apply("https://b.example/cb")[1]
        self.assertEqual([back[key] for key in ("enabled", "name")], [True, "Wiki"])
        self.assertEqual(back["redirectUris"], ["https://b.example/cb"])
        with self.assertRaisesRegex(Refused, "Shoal didn't create the client app"):
            apply("https://a.example/cb", client="app")

    def test_a_group_is_added(self):
        self.apply({"groups": [{"name": "first"}]})
        self.apply({"groups": [{"name": "first"}, {"name": "second"}]})
        self.assertEqual([group["name"] for group in self.live("/groups")], ["first", "second"])

    def test_each_kind_is_added_and_returns_as_it_was(self):
        self.apply(FIRST)
        whole = copy.deepcopy(joined(FIRST, MORE))
        roles = {"realmRoles": ["reader"], "clientRoles": {"web": ["editor"]}, "attributes": {"a": ["b"]}}
        whole["groups"][0]["subGroups"][0]["subGroups"] = [{"name": "a / ü"} | roles]
        whole["groups"][0]["subGroups"].append({"name": "late", "subGroups": [{"name": "later"}]})
        whole["users"].append({"username": "eve", "groups": ["/first/late"]})
        self.apply(whole)
        self.assert_as_if_created_from(whole)
        before = contents(self.name)
        for definition in (FIRST, {}, whole):
            self.apply(definition)
            self.assertEqual(len(self.live("/users")), 3)
        # Keycloak writes down some defaults when it first saves a client.
        saved = re.compile("/clients/.*/attributes/|job/defaultClientScopes")
        states = (contents(self.name), before)
        self.assert_same(*({key: one[key] for key in one if not saved.search(key)} for one in states))

    def test_settings_and_clients_change_and_other_kinds_stay(self):
        whole = joined(FIRST, MORE)
        self.apply(whole)
        changed = copy.deepcopy(whole) | {"displayName": "New", "attributes": {"team": "b"}}
        for client in changed["clients"]:
            client["description"] = "new"
        changed["clients"][0] |= {"secret": "new", "protocolMappers": [mapper("m", "b"), mapper("n", "c")]}
        changed["clients"][1] |= {"redirectUris": [], "attributes": {"pkce.code.challenge.method": "S256"}}
        changed["clients"][3]["serviceAccountsEnabled"] = True
        expected = copy.deepcopy(changed)
        changed["users"][0]["enabled"] = changed["identityProviders"][0]["enabled"] = False
        changed["roles"]["realm"][0]["description"] = "new"
        changed["groups"][0]["realmRoles"] = ["reader"]
        self.apply(changed)
        self.assert_as_if_created_from(expected)
        self.assertEqual(self.live("/clients?clientId=app")[0]["secret"], "new")
        changed["clients"][0]["protocolMappers"] = []
        self.apply(changed)

    def client(self, name):
        return self.live(f"/clients?clientId={name}")[0]

    def test_each_kind_of_setting_is_taken_back(self):
        """Random values for random parts of all that a realm and two clients have."""
        plain = {"clients": [{"clientId": "app", "secret": "one"}, {"clientId": "sp", "protocol": "saml"}]}
        self.apply(plain)
        for client in plain["clients"]:
            # As the admin console saves it.
            api.call("PUT", f"/{self.name}/clients/{self.client(client['clientId'])['id']}", {})
        before, choose = without_empty(contents(self.name)), random.Random(106)
        realm = other_values(self.live(), choose) | OTHER_REALM
        app = other_values(self.client("app"), choose) | OTHER_CLIENT
        self.assertGreater(len(realm), 70)
        for share in (1, 0.5, 0.5, 0.2):
            own, more = ({key: part[key] for key in part if choose.random() < share} for part in (realm, app))
            attributes = {"saml.authnstatement": "false", "saml.assertion.signature": "true"}
            clients = [plain["clients"][0] | more, plain["clients"][1] | {"attributes": attributes}]
            self.apply(own | {"clients": clients})
            self.assertNotEqual(without_empty(contents(self.name)), before)
            self.apply(plain)
            self.assert_same(without_empty(contents(self.name)), before)
            found = [self.client("sp")["attributes"].get(key) for key in attributes]
            self.assertEqual(found, ["true", None])

    def test_only_a_new_saml_client_is_made_to_take_posts(self):
        first, later = ({"clientId": name, "protocol": "saml"} for name in ("first", "later"))
        key = "saml.force.post.binding"
        self.apply({"clients": [first]})
        self.assertEqual(self.client("first")["attributes"][key], "true")
        # As an earlier version of the blueprint has left it.
        api.call("PUT", f"/{self.name}/clients/{self.client('first')['id']}", {"attributes": {key: ""}})
        self.apply({"clients": [first, later]})
        found = [self.client(name)["attributes"].get(key) or None for name in ("first", "later")]
        self.assertEqual(found, [None, "true"])

    def test_a_removed_client_is_disabled_until_it_returns(self):
        self.apply(FIRST)
        api.call("POST", f"/{self.name}/clients", {"clientId": "theirs", "description": "by hand"})
        theirs = {"clientId": "theirs", "description": "from the spec"}
        self.apply(joined(FIRST, {"clients": [theirs]}), overwrite=True)
        self.apply({})
        self.assertFalse(self.client("app")["enabled"])
        self.assertEqual(
            [self.client("theirs")[key] for key in ("enabled", "description")], [True, "by hand"]
        )
        self.assertEqual([user["username"] for user in self.live("/users")], ["ann"])
        self.apply(FIRST)
        self.assertEqual([self.client("app")[key] for key in ("enabled", "secret")], [True, "one"])

    def test_a_removed_identity_provider_is_disabled_until_it_returns(self):
        def enabled():
            return {one["alias"]: one["enabled"] for one in self.live("/identity-provider/instances")}

        self.apply(FIRST)
        api.call("POST", f"/{self.name}/identity-provider/instances", provider("theirs"))
        whole = joined(FIRST, {"identityProviders": [provider("two"), provider("theirs")]})
        self.apply(whole)
        self.apply({})
        self.assertEqual(enabled(), {"one": False, "two": False, "theirs": True})
        self.apply(whole)
        self.assertEqual(enabled(), {"one": True, "two": True, "theirs": True})

    def test_a_realm_that_leaves_the_spec_keeps_only_its_users(self):
        self.apply(FIRST | {"registrationAllowed": True})
        provide.provide(SETTINGS, self.wanted({}) | {"realms": {}})
        self.assertEqual([self.live()[key] for key in ("enabled", "registrationAllowed")], [True, False])
        self.assertEqual((self.client("app")["enabled"], len(self.live("/users"))), (False, 1))

    def test_what_people_made_or_changed_stays(self):
        self.apply(FIRST)
        api.call("PUT", f"/{self.name}", self.live() | {"displayName": "Hand", "rememberMe": True})
        path = f"/{self.name}/clients/{self.client('app')['id']}/protocol-mappers/models"
        api.call("POST", path, mapper("theirs", "t"))
        self.apply(
            {"rememberMe": True, "clients": [{"clientId": "app", "protocolMappers": [mapper("n", "b")]}]}
        )
        self.assertEqual(sorted(one["name"] for one in api.call("GET", path)), ["n", "theirs"])
        self.apply({"clients": [{"clientId": "app"}]})
        self.assertEqual([one["name"] for one in api.call("GET", path)], ["theirs"])
        self.assertEqual([self.live()[key] for key in ("displayName", "rememberMe")], ["Hand", True])

    def test_a_change_that_fails_halfway_is_taken_back(self):
        self.apply(FIRST)
        broken = {"registrationAllowed": True, "clients": [FIRST["clients"][0] | {"baseUrl": "javascript:x"}]}
        with self.assertRaisesRegex(Refused, "can't set client app baseUrl"):
            self.apply(FIRST | broken)
        self.assertTrue(self.live()["registrationAllowed"])
        self.apply(FIRST)
        self.assertFalse(self.live()["registrationAllowed"])

    def test_a_record_of_the_last_release_disables_only_clients_that_leave_the_spec_later(self):
        self.apply({"clients": [{"clientId": "left"}, {"clientId": "app"}]})
        record = json.loads(self.live()["attributes"][realms.RECORD])
        old = {name: {key: one[key] for key in ("spec", "live")} for name, one in record["objects"].items()}
        realms.set_attribute(api, self.name, realms.RECORD, record | {"objects": old})
        self.apply({"clients": [{"clientId": "app"}]})
        self.apply({})
        self.assertEqual([self.client(name)["enabled"] for name in ("left", "app")], [True, False])

    def test_every_realm_resists_guessing_and_records_events(self):
        api.call("DELETE", "/by-hand", allowed=404)
        api.call("POST", "", {"realm": "by-hand", "enabled": True})
        self.apply({"bruteForceProtected": False})
        for name in ("master", "by-hand"):
            live = api.call("GET", f"/{name}")
            found = {key: compare.at(live, tuple(key.split("/"))) for key in safeguards.REALM}
            self.assertEqual(found, safeguards.REALM)
        self.assertEqual(
            [self.live()[key] for key in ("bruteForceProtected", "eventsEnabled")], [False, True]
        )
        self.apply({})
        self.assertTrue(self.live()["bruteForceProtected"])

    def test_what_people_deleted_does_not_return(self):
        self.apply(FIRST)
        api.call("DELETE", f"/{self.name}/users/{self.live('/users')[0]['id']}")
        api.call("DELETE", f"/{self.name}/groups/{self.live('/group-by-path/first/inner')['id']}")
        self.apply(joined(FIRST, {"groups": [{"name": "second"}], "users": [{"username": "bob"}]}))
        self.assertEqual([user["username"] for user in self.live("/users")], ["bob"])
        self.assertEqual(self.live("/group-by-path/first")["subGroupCount"], 0)

    def test_the_device_flow_keeps_its_settings(self):
        definition = {"oauth2DeviceCodeLifespan": 120, "oauth2DevicePollingInterval": 9}
        self.apply(definition)
        self.assertEqual(self.live() | definition, self.live())
        self.apply(definition | {"oauth2DeviceCodeLifespan": 130})
        self.assertEqual(self.live()["oauth2DeviceCodeLifespan"], 130)

    def test_each_number_and_switch_changes_and_outlasts_a_record(self):
        self.apply({})
        changed = {
            key: not value if isinstance(value, bool) else value + 2
            for key, value in self.live().items()
            if isinstance(value, int) and key not in FIXED
        }
        self.assertGreater(len(changed), 50)
        self.apply(changed)
        self.assertEqual({key: self.live().get(key) for key in changed}, changed)
        before = contents(self.name)
        realms.set_attribute(api, self.name, "shoal.keys", {})
        self.assert_same(contents(self.name), before)

    def test_a_change_by_hand_is_only_overwritten_on_request(self):
        self.apply(FIRST)
        api.call("PUT", f"/{self.name}", self.live() | {"displayName": "Hand"})
        self.assertRegex(self.problems(FIRST)[0], "was changed in Keycloak: displayName[.]")
        with self.assertRaisesRegex(Refused, "overwrite what somebody set in Keycloak: displayName[.]"):
            self.apply(FIRST | {"displayName": "New"})
        self.apply(FIRST | {"displayName": "New"}, overwrite=True)
        self.assertEqual(self.live()["displayName"], "New")

    def test_what_cannot_change_is_named(self):
        self.apply(FIRST)
        with self.assertRaisesRegex(Refused, "clientScopes can only be set when a realm is created"):
            self.apply(FIRST | {"clientScopes": [{"name": "a"}]})
        with self.assertRaisesRegex(Refused, "doesn't change client app defaultClientScopes"):
            self.apply({"clients": [{"clientId": "app", "defaultClientScopes": ["email"]}]})
        self.apply(FIRST)

    def test_the_mail_server_gets_the_password_after_a_move(self):
        user = {"username": "ann", "enabled": True, "email": "ann@shop.example"}
        login = {"from": "id@shop.example", "auth": True, "user": "id", "password": "for mail"}
        for _ in range(2):
            with socketserver.TCPServer((url.hostname, 0), Mailbox) as server:
                server.passwords = []
                threading.Thread(target=server.handle_request, daemon=True).start()
                place = {"host": url.hostname, "port": server.server_address[1]}
                self.apply({"users": [user], "smtpServer": login | place})
                path = f"/{self.name}/users/{self.live('/users')[0]['id']}/execute-actions-email"
                api.call("PUT", path, ["UPDATE_PASSWORD"], allowed=500)
                self.assertEqual(server.passwords, ["for mail"])

    def test_an_export_is_applied_and_changed(self):
        self.apply(joined(FIRST, MORE))
        text = json.dumps(export(self.name), indent=2).replace("**********", "real")
        api.call("DELETE", f"/{self.name}")
        self.apply(text)
        realm = json.loads(text) | {"oauth2DeviceCodeLifespan": 120, "clientSessionIdleTimeout": 60}
        own = next(client for client in realm["clients"] if client["clientId"] == "realm-management")
        for client in realm["clients"]:
            client |= {} if client is own else {"description": "new"}
        self.apply(joined(realm, {"groups": [{"name": "third"}]}))
        own["description"] = "new"
        with self.assertRaisesRegex(Refused, "can't set client realm-management description: .* 403"):
            self.apply(realm)


unittest.main(argv=sys.argv[:1] + sys.argv[4:], buffer=True, warnings="ignore")
