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
# What slapd checks by itself, with the modules argon2 and pw-sha2.
SCHEMES = re.compile(rb"S?MD5|S?SHA(256|384|512)?|ARGON2|CRYPT", re.IGNORECASE)
# The methods in crypt(5) whose hashes start with "$".
CRYPT_METHODS = re.compile(rb"\$(1|2[abxy]|3|5|6|7|g?y|sha1|md5)[$,]")
BARE_HASH = re.compile(rb"\$(1|2[abxy]|5|6|y|apr1|argon2(i|d|id)|pbkdf2[a-z0-9-]*)\$.{20,}")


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
