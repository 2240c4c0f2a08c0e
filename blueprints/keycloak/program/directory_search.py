"""Searches a realm's directory for what Keycloak's API can't tell."""

import base64
import os
import subprocess
import time
from collections import defaultdict
from collections.abc import Collection

import host
from directory_settings import FILTER, LOCKED, Settings, groups_base, user_filter
from judge import Refused

Entry = dict[str, list[str]]

PEOPLE = "(objectClass=inetOrgPerson)"
EPOCH = "19700101000000Z"
SIZE_LIMIT_EXCEEDED, NO_SUCH_OBJECT = 4, 32


def run(
    program: str, login: tuple[str, str], urls: str, words: list[str], ldif: str, allowed: Collection[int]
) -> str:
    """`allowed`: LDAP's result codes besides success."""
    trust = {"LDAPTLS_CACERT": str(host.CONFIG / "ca.pem"), "LDAPTLS_REQCERT": "demand"}
    with open(os.memfd_create("password"), "wb", buffering=0) as password:
        password.write(login[1].encode())
        file = f"/proc/{os.getpid()}/fd/{password.fileno()}"
        try:
            # In a process of its own, because the library stops all threads while a server hangs.
            done = subprocess.run(
                [program, "-x", "-o", "nettimeout=3", "-H", urls, "-D", login[0], "-y", file, *words],
                input=ldif,
                capture_output=True,
                encoding="utf-8",
                errors="replace",
                env=os.environ | trust,
                timeout=10,
            )
        except subprocess.TimeoutExpired:
            raise Refused("it didn't answer within 10 s") from None
    if done.returncode not in (0, *allowed):
        raise Refused(" ".join(done.stderr.split()))
    return done.stdout


def search(
    directory: Settings, urls: str, base: str, query: str, attribute: str, most: int = 0
) -> list[Entry]:
    """The entries with their `dn` and one attribute, by names in lower case. `most`: 0 for all."""
    limit = ["-z", str(most)] if most else ["-E", "pr=100/noprompt"]
    words = ["-LLL", "-o", "ldif-wrap=no", "-b", base, *limit, query, attribute]
    allowed = [SIZE_LIMIT_EXCEEDED] if most else []
    text = run("ldapsearch", ("cn=reader", directory["password"]), urls, words, "", allowed)
    return [entry for block in text.split("\n\n") if (entry := entry_of(block))]


def entry_of(ldif: str) -> Entry:
    entry: Entry = {}
    for line in ldif.splitlines():
        name, separator, value = line.partition(": ")
        if separator and not name.startswith("#"):
            text = base64.b64decode(value).decode(errors="replace") if name.endswith(":") else value
            entry.setdefault(name.rstrip(":").lower(), []).append(text)
    return entry


def can_see_locks(directory: Settings, urls: str) -> bool:
    """A filter on an attribute that is unknown, or that the reader may not search, would match nobody."""
    always = "".join(f"(|{test}(!{test}))" for test in ("(pwdEndTime=*)", LOCKED))
    suffix = directory["suffix"]
    if search(directory, urls, suffix, f"(&{PEOPLE}{always})", "1.1", most=1):
        return True
    return not search(directory, urls, suffix, PEOPLE, "1.1", most=1)


def enabled_filter(directory: Settings, urls: str) -> str:
    """
    Matches the users who aren't disabled; empty if the directory can't tell. Filters have no clock,
    so it names the last end that has passed, and only changes when another one does.
    """
    if not can_see_locks(directory, urls):
        return ""
    now = time.strftime("%Y%m%d%H%M%SZ", time.gmtime())
    query = f"(&{PEOPLE}(pwdEndTime<={now})(!(pwdEndTime<={EPOCH})))"
    ended = search(directory, urls, directory["suffix"], query, "pwdEndTime")
    return filter_for([end for entry in ended for end in entry.get("pwdendtime", [])], now)


def filter_for(ends: list[str], now: str) -> str:
    """Times can also have a zone or a fraction. Those don't sort as text, so the present stands for them."""
    last = max((end if len(end) == len(EPOCH) and end[:-1].isdigit() else now for end in ends), default=EPOCH)
    return f"(!(|(pwdEndTime<={last}){LOCKED}))"


def is_hidden(directory: Settings, urls: str, name: str) -> bool:
    """Whether Keycloak's filter leaves out the entry with this DN, or it is gone."""
    query = user_filter(
        directory.get("settings", {}).get(FILTER, PEOPLE), "", enabled_filter(directory, urls)
    )
    words = ["-LLL", "-s", "base", "-b", name, query, "1.1"]
    return not run(
        "ldapsearch", ("cn=reader", directory["password"]), urls, words, "", [NO_SUCH_OBJECT]
    ).strip()


def namesakes(directory: Settings, urls: str) -> list[list[str]]:
    """The groups that have the same name, as lists of their DNs."""
    by_name: dict[str, list[str]] = defaultdict(list)
    for group in search(directory, urls, groups_base(directory), "(objectClass=groupOfNames)", "cn"):
        for name in {name.casefold() for name in group.get("cn", [])}:
            by_name[name] += group["dn"]
    return sorted(sorted(names) for names in by_name.values() if len(names) > 1)
