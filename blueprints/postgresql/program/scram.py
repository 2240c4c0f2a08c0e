"""Compares a password with PostgreSQL's stored form of it (RFC 5802). Nothing here has a side effect."""

import hashlib
import hmac
import re
import stringprep
import unicodedata
from base64 import b64decode
from functools import lru_cache

VERIFIER = re.compile(r"SCRAM-SHA-256\$(\d+):([^$]+)\$([^:]+):.+")


@lru_cache(maxsize=512)
def matches(password: str, verifier: str | None) -> bool:
    """`verifier`: pg_authid.rolpassword. A hash of another kind allows no login here."""
    found = VERIFIER.fullmatch(verifier or "")
    if found is None:
        return False
    rounds, salt, stored = int(found[1]), b64decode(found[2]), b64decode(found[3])
    # PostgreSQL takes the password as it is if SASLprep forbids one of its characters.
    keys = (
        hashlib.pbkdf2_hmac("sha256", one.encode(), salt, rounds) for one in {password, prepared(password)}
    )
    return any(hashlib.sha256(hmac.digest(key, b"Client Key", "sha256")).digest() == stored for key in keys)


def prepared(password: str) -> str:
    """By the mappings of SASLprep (RFC 4013)."""
    spaced = (" " if stringprep.in_table_c12(one) else one for one in password)
    return unicodedata.normalize("NFKC", "".join(one for one in spaced if not stringprep.in_table_b1(one)))
