"""Deletes expired entries."""

from datetime import datetime, timezone

import ldap
from ldap.controls.libldap import AssertionControl
from ldap.schema import AttributeType

from directory import connect
from kit_host import Refused

GENERALIZED_TIME = "1.3.6.1.4.1.1466.115.121.1.24"
BATCH = 10_000


def clean(attribute: str, condition: str, now: float) -> int:
    """Returns how many it deleted. An entry stays while it has children."""
    expired = f"(&({attribute}<={datetime.fromtimestamp(now, timezone.utc):%Y%m%d%H%M%SZ})(hasSubordinates=FALSE){condition})"
    deleted = 0
    with connect() as local:
        schema = local.schema()
        if not schema.get_obj(AttributeType, attribute) or any(
            schema.get_inheritedattr(AttributeType, attribute, name) != wanted
            for name, wanted in (("syntax", GENERALIZED_TIME), ("ordering", "generalizedTimeOrderingMatch"))
        ):
            raise Refused(f"{attribute} must be in the schema, as a Generalized Time with ORDERING generalizedTimeOrderingMatch")
        if schema.get_obj(AttributeType, attribute).usage != 0:
            raise Refused(f"the server sets {attribute} itself. Use an attribute that holds the time of expiry")
        while names := [dn for dn, _ in local.entries(["1.1"], expired, BATCH)]:
            before = deleted
            for dn in names:
                try:
                    # A client may have extended it since the search.
                    local.ldap.delete_ext_s(dn, [AssertionControl(True, expired)])
                    deleted += 1
                except (ldap.ASSERTION_FAILED, ldap.NO_SUCH_OBJECT, ldap.NOT_ALLOWED_ON_NONLEAF):
                    pass
            if deleted == before:
                break
    return deleted
