"""What the spec says about this service."""

import grp
import pwd
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from kit_host import Memory, Refused, read
from kit_peers import Calls, Peer, peers

FIXED = read("settings.json")
SERVICE: str = FIXED["service"]
NODE: str = FIXED["node"]
ADDRESS: str = FIXED["address"]
# Behind NAT, it differs from ADDRESS, which other nodes use.
LISTEN_ADDRESS: str = FIXED.get("listenAddress", ADDRESS)
COMMAND = f"files-{SERVICE}"
HOME = Path(FIXED["home"])
ENGINE = HOME / "engine"
USER: str = FIXED["user"]
CALLS = Calls(FIXED["hostname"], FIXED["peerPort"])
MEMORY = Memory(ENGINE / "memory.json")


@dataclass(frozen=True)
class Folder:
    name: str
    path: Path
    # Its entry in the parameter `folders`.
    spec: dict[str, Any]

    @property
    def mode(self) -> int:
        return int(self.spec.get("mode", "0755"), 8)

    def ids(self) -> tuple[int, int]:
        """Of owner and group."""
        owner, group = self.spec.get("owner", "root"), self.spec.get("group")
        try:
            user = pwd.getpwnam(owner)
        except KeyError:
            raise Refused(f"folder {self.name}: this host has no user {owner}") from None
        try:
            return user.pw_uid, grp.getgrnam(group).gr_gid if group else user.pw_gid
        except KeyError:
            raise Refused(f"folder {self.name}: this host has no group {group}") from None


def current() -> dict[str, Any]:
    """The parameters that change without a restart."""
    return read("current.json")


def folders(shared: bool) -> list[Folder]:
    entries = current()["folders"].items()
    return [Folder(name, Path(spec["path"]), spec) for name, spec in entries if spec.get("shared", False) == shared]


def folder_named(name: str, shared: bool = True) -> Folder:
    known = {folder.name: folder for folder in folders(shared)}
    if name not in known:
        raise Refused(f"no {'shared' if shared else 'versioned'} folder {name}; available: {', '.join(known) or 'none'}")
    return known[name]


def joined() -> dict[str, dict[str, str]]:
    """The shared folders that this node takes part in. By name: `path` and `marker`."""
    return MEMORY.all().get("joined", {})


def from_here(address: str) -> str:
    """Where this node reaches the node with that address, which can be this one."""
    return LISTEN_ADDRESS if address == ADDRESS else address


def others() -> list[Peer]:
    return [peer for peer in peers(MEMORY) if peer.name != NODE]
