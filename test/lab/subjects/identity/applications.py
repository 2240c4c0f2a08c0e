"""
Logs in to Keycloak as four libraries do it, and prints what the library has accepted as JSON.

Arguments: the library, the realm's URL, user, password, and for SAML the format of the NameID.
A SAML application reads the realm's metadata once, and keeps it in the working directory.
"""

import html
import json
import re
import sys
from pathlib import Path
from typing import Any

import requests

library, realm, user, password, *rest = sys.argv[1:]
APP, WIKI = "https://app.example/callback", "https://wiki.example"
ACS = f"{WIKI}/acs"
POST = "urn:oasis:names:tc:SAML:2.0:bindings:HTTP-POST"


def log_in(url: str) -> requests.Response:
    """As a browser, until Keycloak sends it back to the application."""
    browser = requests.Session()
    page = browser.get(url)
    form = re.search(r'action="([^"]+)"', page.text)
    if form is None:
        sys.exit(f"no login form: {page.status_code}")
    fields = {"username": user, "password": password}
    cookies = browser.cookies.get_dict()
    answer = requests.post(html.unescape(form[1]), fields, cookies=cookies, allow_redirects=False)
    if not answer.headers.get("location", "").startswith(APP) and "SAMLResponse" not in answer.text:
        sys.exit(f"refused with {answer.status_code}")
    return answer


def discovered() -> Any:
    return requests.get(f"{realm}/.well-known/openid-configuration").json()


def authlib() -> Any:
    from authlib.integrations.requests_client import OAuth2Session
    from authlib.jose import JsonWebKey, jwt
    from authlib.oidc.core import CodeIDToken

    server, client = discovered(), OAuth2Session("app", scope="openid", redirect_uri=APP)
    url, _ = client.create_authorization_url(server["authorization_endpoint"], nonce="once")
    back = log_in(url).headers["location"]
    token = client.fetch_token(server["token_endpoint"], authorization_response=back)
    keys = JsonWebKey.import_key_set(requests.get(server["jwks_uri"]).json())
    expected = {"nonce": "once", "client_id": "app"}
    claims = jwt.decode(token["id_token"], keys, CodeIDToken, {"iss": {"value": realm}}, expected)
    claims.validate(leeway=5)
    return claims


def oauthlib() -> Any:
    import jwt
    from requests_oauthlib import OAuth2Session

    server, client = (
        discovered(),
        OAuth2Session("app", scope="openid email profile".split(), redirect_uri=APP),
    )
    back = log_in(client.authorization_url(server["authorization_endpoint"])[0]).headers["location"]
    text = client.fetch_token(server["token_endpoint"], authorization_response=back)["id_token"]
    keys = {key["kid"]: key for key in requests.get(server["jwks_uri"]).json()["keys"]}
    key = jwt.PyJWK(keys[jwt.get_unverified_header(text)["kid"]]).key
    return jwt.decode(text, key, ["RS256"], audience="app", issuer=realm, leeway=5)


def metadata() -> str:
    file = Path("metadata.xml")
    if not file.exists():
        file.write_text(requests.get(f"{realm}/protocol/saml/descriptor").text)
    return file.read_text()


def saml_response(url: str) -> str:
    return str(re.findall(r'name="SAMLResponse" value="([^"]+)"', log_in(url).text)[0])


def onelogin() -> Any:
    from onelogin.saml2.auth import OneLogin_Saml2_Auth
    from onelogin.saml2.idp_metadata_parser import OneLogin_Saml2_IdPMetadataParser

    own = {"entityId": WIKI, "assertionConsumerService": {"url": ACS}, "NameIDFormat": rest[0]}
    security = {"wantAttributeStatement": False, "allowRepeatAttributeName": True}
    settings = {"strict": True, "sp": own, "security": security}
    settings["idp"] = OneLogin_Saml2_IdPMetadataParser.parse(metadata())["idp"]
    request: dict[str, Any] = {"https": "on", "http_host": "wiki.example", "script_name": "/acs"}
    url = OneLogin_Saml2_Auth(request, settings).login()
    client = OneLogin_Saml2_Auth(request | {"post_data": {"SAMLResponse": saml_response(url)}}, settings)
    client.process_response()
    if not client.is_authenticated():
        sys.exit(client.get_last_error_reason())
    return {"nameId": client.get_nameid()}


def pysaml2() -> Any:
    from saml2.client import Saml2Client
    from saml2.config import SPConfig

    own = {"endpoints": {"assertion_consumer_service": [(ACS, POST)]}}
    settings = {"entityid": WIKI, "service": {"sp": own}, "metadata": {"inline": [metadata()]}}
    client = Saml2Client(SPConfig().load(settings | {"accepted_time_diff": 5}))
    request, sent = client.prepare_for_authenticate(nameid_format=rest[0])
    response = saml_response(dict(sent["headers"])["Location"])
    return {"nameId": client.parse_authn_request_response(response, POST, {request: "/"}).name_id.text}


print(json.dumps({one.__name__: one for one in (authlib, oauthlib, onelogin, pysaml2)}[library]()))
