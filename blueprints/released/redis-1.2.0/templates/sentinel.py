"""What this node's Sentinel knows, and how it is told about a new primary."""

from typing import Any

from kit_host import Refused
from local import HOME, MEMORY, PORT, SENTINEL, SERVICE

FILE = HOME / "sentinel.conf"


def saved() -> list[list[str]]:
    """The words after `sentinel` in each line of its file. It saves each change at once."""
    lines = FILE.read_text().splitlines() if FILE.exists() else []
    return [line.split()[1:] for line in lines if line.startswith("sentinel ")]


def choice() -> dict[str, Any]:
    """Fields of a State. They are also known while Sentinel doesn't run."""
    words = {line[0]: line for line in saved()}
    choices = [MEMORY.all().get("choice", [0, ""])]
    if "config-epoch" in words:
        choices.append([int(words["config-epoch"][2]), words["monitor"][2]])
    epoch, primary = max(choices)
    return {"epoch": epoch, "primary": primary, "last_epoch": max(epoch, int(words.get("current-epoch", [0, 0])[1]))}


def facts() -> dict[str, Any]:
    """Fields of a State."""
    try:
        flags = SENTINEL("SENTINEL MASTER", SERVICE)["flags"]
        return {
            "has_sentinel": True,
            "is_tilted": bool(SENTINEL("INFO", "sentinel")["sentinel_tilt"]),
            "misses_primary": "s_down" in flags,
            "is_switching": "failover_in_progress" in flags,
            "sentinels": [other["ip"] for other in SENTINEL("SENTINEL SENTINELS", SERVICE)],
            "replicas": [replica["ip"] for replica in SENTINEL("SENTINEL SLAVES", SERVICE)],
        }
    except Refused:
        return {}


def adopt(epoch: int, primary: str) -> None:
    """Passes a choice on as another Sentinel would, so that subscribed clients get +switch-master."""
    MEMORY.remember(choice=[epoch, primary])
    try:
        others = SENTINEL("SENTINEL SENTINELS", SERVICE)
        if others:
            words = (others[0]["ip"], others[0]["port"], others[0]["runid"], epoch, SERVICE, primary, PORT, epoch)
            SENTINEL("PUBLISH", "__sentinel__:hello", ",".join(map(str, words)))
        else:
            SENTINEL.shut_down()
    except Refused:
        # It gets the choice when it starts.
        pass


def set_quorum(quorum: int) -> None:
    if SENTINEL("SENTINEL MASTER", SERVICE)["quorum"] != quorum:
        SENTINEL("SENTINEL SET", SERVICE, "quorum", quorum)
