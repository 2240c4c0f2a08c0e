"""Recognizes what other directory servers put into their exports. No I/O."""

import re

# Of OpenDJ, 389 Directory Server and password policies. Those servers maintain them, and no client sets them.
BOOKKEEPING = re.compile(
    r"ds-(sync|pwp|entry)-.+|etag|ismemberof|numsubordinates|entryid|parentid|dsentrydn|nsuniqueid"
    r"|pwd(changedtime|failuretime|graceusetime|history|lastsuccess|policysubentry|reset|updatetime)"
    r"|password(expirationtime|expwarned|graceusertime|history|retrycount|allowchangetime)"
    r"|retrycountresettime|accountunlocktime",
    re.IGNORECASE,
)
# They keep a user from logging in, unless their value is "false".
LOCKS = re.compile(
    r"ds-pwp-account-(disabled|expiration-time)|nsaccountlock|pwd(accountlocked|start|end)time", re.IGNORECASE
)
# This server's names for what its password policy keeps of a file.
POLICY_STATE = {
    name.lower(): name for name in ("pwdAccountLockedTime", "pwdStartTime", "pwdEndTime", "pwdChangedTime")
} | {"ds-pwp-account-expiration-time": "pwdEndTime"}
# OpenDJ accepts these in any case, slapd only TRUE and FALSE.
BOOLEANS = dict.fromkeys((b"true", b"yes", b"on", b"1"), b"TRUE")
BOOLEANS |= dict.fromkeys((b"false", b"no", b"off", b"0"), b"FALSE")
# What slapd checks by itself, with the modules argon2 and pw-sha2.
SCHEMES = re.compile(rb"S?MD5|S?SHA(256|384|512)?|ARGON2|CRYPT", re.IGNORECASE)
# The methods in crypt(5) whose hashes start with "$".
CRYPT_METHODS = re.compile(rb"\$(1|2[abxy]|3|5|6|7|g?y|sha1|md5)[$,]")
BARE_HASH = re.compile(rb"\$(1|2[abxy]|5|6|y|apr1|argon2(i|d|id)|pbkdf2[a-z0-9-]*)\$.{20,}")


def boolean(value: bytes) -> bytes:
    """In slapd's spelling, if it is one."""
    return BOOLEANS.get(value.strip().lower(), value)


def policy_state(name: str, value: bytes) -> tuple[str, bytes] | None:
    """The attribute and value that mean the same to this server's password policy."""
    word = name.lower()
    if word in POLICY_STATE:
        return POLICY_STATE[word], value.strip()
    # OpenDJ's history has no length, and slapd can't read it.
    if word == "pwdhistory" and re.match(rb"[^#]+#[^#]+#\d+#", value):
        return "pwdHistory", value
    # A new password would remove pwdAccountLockedTime.
    if LOCKS.fullmatch(name) and boolean(value) != b"FALSE":
        return "pwdEndTime", b"19700101000000Z"
    return None


def unusable_scheme(password: bytes) -> str | None:
    """Why slapd can't check this userPassword. The text has no part of a plain password."""
    match = re.match(rb"\{([^}]+)\}(.*)", password, re.DOTALL)
    if not match:
        # slapd would take the hash itself as the password.
        return "a hash without a scheme" if BARE_HASH.match(password) else None
    scheme, rest = match.groups()
    if not SCHEMES.fullmatch(scheme):
        is_name = re.fullmatch(rb"[A-Z][A-Z0-9_-]{1,30}", scheme)
        return "{" + scheme.decode() + "}" if is_name else "an unknown scheme"
    if scheme.upper() == b"CRYPT" and rest.startswith(b"$") and not CRYPT_METHODS.match(rest):
        return "{CRYPT} with an unknown method"
    return None
