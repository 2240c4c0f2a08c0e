"""Gives a new password for replication and Sentinel to the running servers."""

from kit_peers import peers
from local import MEMORY, PEER_PASSWORD, REDIS, SENTINEL, SERVICE, USER, peer_password_rules, secret


def apply() -> None:
    """Only the connections of other hosts than the service's nodes are closed."""
    # Neighbors behind NAT connect from their private addresses.
    private = MEMORY.all().get("private", {})
    addresses = {address for peer in peers(MEMORY) for address in (peer.address, private.get(peer.name))}
    for server in (REDIS, SENTINEL):
        server("ACL SETUSER", USER, *peer_password_rules())
        for client in server("CLIENT LIST"):
            is_known = "U" in client["flags"] or client["addr"].rpartition(":")[0].strip("[]") in addresses
            if client["user"] == USER and not is_known:
                server("CLIENT KILL", "ID", client["id"])
    REDIS("CONFIG SET", "masterauth", secret())
    SENTINEL("SENTINEL SET", SERVICE, "auth-pass", secret())
    SENTINEL("SENTINEL", "CONFIG", "SET", "sentinel-pass", secret())


def follow() -> None:
    PEER_PASSWORD.follow(apply)
