"""Before this node leaves, the others get what was written here."""

import time
from contextlib import suppress

import shared
import syncthing
from judge import lagging
from kit_host import Refused
from kit_peers import Peer
from settings import ADDRESS, CALLS, COMMAND, MEMORY, NODE, Folder, folders, others

# Syncthing allocates memory for a whole page.
PAGE = 10_000


def needed_by(device: str, folder: Folder) -> set[tuple[str, str]]:
    """According to the index that the device itself sent."""
    answer = syncthing.ask("db/remoteneed", timeout=30, folder=folder.name, device=device, perpage=PAGE)
    return {(file["name"], str(file["version"])) for file in answer["files"] or []}


def receives(peer: Peer, folder: Folder, own_id: str) -> bool:
    """A node that already has the new spec has dropped this one. The call makes it connect again for a while."""
    with suppress(OSError, Refused):
        if peer.address:
            hello = CALLS.ask(peer.address, "leaving", {"name": NODE, "id": own_id, "address": ADDRESS}, timeout=2)
            return hello["works"] and folder.name in hello["receives"]
    return False


def has_lost(peer: Peer, folder: Folder) -> bool:
    """Its index still lists the files."""
    with suppress(OSError, Refused):
        if peer.address:
            return folder.name in CALLS.ask(peer.address, "hello", timeout=2).get("lost", [])
    return False


def deliver(folder: Folder, end: float) -> None:
    syncthing.ask("db/scan", "POST", timeout=max(1, end - time.monotonic()), folder=folder.name)
    own_id = syncthing.ask("system/status")["myID"]
    missing: dict[str, set[tuple[str, str]]] = {}
    while True:
        ids = MEMORY.all().get("devices", {})
        staying = [peer for peer in others() if peer.name in ids and (peer.runs or not peer.is_online)]
        for peer in staying:
            needed, before = needed_by(ids[peer.name], folder), missing.get(peer.name)
            # Once the list is complete, later changes don't count. Otherwise a busy folder would never be done.
            missing[peer.name] = needed if before is None or PAGE in (len(before), len(needed)) else before & needed
        counts = {peer.name: len(missing[peer.name]) for peer in staying}
        behind = lagging(counts, {peer.name for peer in staying if counts[peer.name] and receives(peer, folder, own_id)})
        if not behind:
            return
        if time.monotonic() > end:
            lacking = ", ".join(f"at least {counts[name]} on {name}" for name in behind)
            raise Refused(f"changes to the folder {folder.name} are still missing: {lacking}. Retry when they have arrived")
        time.sleep(0.5)


def hand_over(seconds: float) -> None:
    end = time.monotonic() + seconds
    for folder in folders(shared=True):
        if MEMORY.all().get("devices") and not shared.absence(folder) and syncthing.has_index(folder.name):
            try:
                deliver(folder, end)
            except OSError as error:
                raise Refused(f"can't check that other nodes have the folder {folder.name}: Syncthing is busy or down ({error})") from error


def leave() -> None:
    for folder in folders(shared=True):
        if MEMORY.all().get("devices") and (problem := shared.ignoring(folder)):
            raise Refused(f"folder {folder.name}: {problem}")
        staying = [peer for peer in others() if peer.runs or not peer.is_online]
        if staying and not shared.absence(folder) and all(has_lost(peer, folder) for peer in staying):
            raise Refused(f"{staying[0].name} has lost the folder {folder.name}, and only this node has it. First run there: {COMMAND} rejoin {folder.name}")
    hand_over(80)
    MEMORY.remember(hasLeft=True)
