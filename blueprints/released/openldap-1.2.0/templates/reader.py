"""The entry cn=reader. slapd reads its file at each login, so new passwords need no restart."""

from functools import lru_cache

import node
import tools
from kit_host import read, write
from kit_logins import Logins, remembered

FOLDER = node.HOME / "reader"
hashed = lru_cache(maxsize=4)(tools.hashed)


def own_hashes() -> list[str]:
    return [hashed(password) for password in read("admin.json")["readers"] if password]


def write_entry() -> None:
    # Checking a hash is slow, so the likely ones come first.
    hashes = dict.fromkeys([*own_hashes(), *remembered(node.memory)])
    lines = [
        "dn: cn=reader",
        "objectClass: simpleSecurityObject",
        *(f"userPassword: {one}" for one in hashes),
    ]
    FOLDER.mkdir(exist_ok=True)
    write(FOLDER / "cn=reader.ldif", "\n".join([*lines, ""]))


def follow(logins: Logins) -> None:
    logins.follow(read("admin.json")["digest"], own_hashes())
