"""Makes the directory refuse the people whom an admin has disabled in Keycloak."""

import base64
import re
import time
from typing import Any

import directory_search
from admin import Admin
from directory_settings import Settings, login
from judge import digest

# An event has the time and the clock of the request's start, so it can appear late.
OVERLAP_MS = 120_000
# 2080 to 2100. OpenLDAP's password policy can't compare times after 2106.
FIRST_LOCK, LOCK_SECONDS = 3_471_292_800, 20 * 365 * 86400
NO_SUCH_ATTRIBUTE, NO_SUCH_OBJECT = 16, 32


def lock_time(realm: str) -> str:
    """
    The value of pwdStartTime. Each realm has its own, so it can't enable someone whom another has disabled.
    pwdEndTime would hide the person from Keycloak, where nobody could then enable them.
    """
    return time.strftime("%Y%m%d%H%M%SZ", time.gmtime(FIRST_LOCK + int(digest(realm), 16) % LOCK_SECONDS))


def follow(admin: Admin, realm: str, directory: Settings, urls: str, since_ms: int) -> int:
    """Handles the users whom admins have saved after that time. Returns the time for the next call."""
    began = round(time.time() * 1000)
    query = f"resourceTypes=USER&operationTypes=CREATE&operationTypes=UPDATE&dateFrom={max(since_ms, 1)}"
    events = admin.all(f"/{realm}/admin-events", query)
    for path in {event["resourcePath"] for event in events}:
        if re.fullmatch(r"users/[\w-]+", path) and (
            user := admin.call("GET", f"/{realm}/{path}", allowed=404)
        ):
            store(user, realm, directory, urls)
    return began - OVERLAP_MS


def store(user: dict[str, Any], realm: str, directory: Settings, urls: str) -> None:
    for name in user.get("attributes", {}).get("LDAP_ENTRY_DN", []):
        # Keycloak also shows someone as disabled whom the directory hides. That must not outlast the reason.
        if not user["enabled"] and directory_search.is_hidden(directory, urls, name):
            continue
        change = (
            f"{'delete' if user['enabled'] else 'replace'}: pwdStartTime\npwdStartTime: {lock_time(realm)}"
        )
        ldif = f"dn:: {base64.b64encode(name.encode()).decode()}\nchangetype: modify\n{change}\n"
        directory_search.run(
            "ldapmodify", login(directory), urls, [], ldif, (NO_SUCH_ATTRIBUTE, NO_SUCH_OBJECT)
        )
