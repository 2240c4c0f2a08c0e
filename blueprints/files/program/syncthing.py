"""Starts, configures and asks this service's Syncthing."""

import json
import os
import secrets
import socket
from dataclasses import dataclass
from http.client import HTTPConnection, HTTPException
from pathlib import Path
from typing import Any, NoReturn
from urllib.parse import urlencode
from xml.etree import ElementTree

from judge import covers
from kit_host import Refused, bracketed, write
from settings import ENGINE, FIXED, LISTEN_ADDRESS, MEMORY, NODE, folders, joined

CONFIG = ENGINE / "config.xml"
SOCKET = ENGINE / "api.sock"
KEY = ENGINE / "api.key"
# Each node keeps changing a file here. No folder of a spec can have this name.
MARKS = "_marks"


@dataclass(frozen=True)
class Device:
    name: str
    id: str
    address: str


def url_of(address: str) -> str:
    return f"tcp://{bracketed(address)}:{FIXED['listenPort']}"


def stored_config() -> ElementTree.Element:
    # The format of Syncthing 1.18, which refuses newer ones. Later versions convert it.
    return ElementTree.parse(CONFIG).getroot() if CONFIG.exists() else ElementTree.Element("configuration", version="35")


def outdated(config: ElementTree.Element) -> list[ElementTree.Element]:
    """The folders whose index is from an earlier join."""
    markers = {name: join["marker"] for name, join in joined().items()}
    return [one for one in config.findall("folder") if markers.get(one.get("id")) not in (None, one.findtext("markerName"))]


def has_index(name: str) -> bool:
    """Of the folder's current join."""
    return any(one.findtext("markerName") == joined()[name]["marker"] for one in stored_config().findall("folder"))


OPTIONS = {
    "listenAddress": url_of(LISTEN_ADDRESS),
    # Nothing talks to anyone but the service's nodes.
    "globalAnnounceEnabled": "false",
    "localAnnounceEnabled": "false",
    "relaysEnabled": "false",
    "natEnabled": "false",
    "stunKeepaliveStartS": "0",
    "urAccepted": "-1",
    "crashReportingEnabled": "false",
    "autoUpgradeIntervalH": "0",
    "startBrowser": "false",
    "restartOnWakeup": "false",
    "reconnectionIntervalS": "5",
    "progressUpdateIntervalS": "2",
    # Marks must get through while the host or other folders are busy.
    "setLowPriority": "false",
    "maxFolderConcurrency": "-1",
    # The default, 1 %, is many gigabytes on a large disk.
    "minHomeDiskFree": "50",
}


def start() -> NoReturn:
    """Writes the options first, so Syncthing never runs with its defaults. Folders and devices are the monitor's job."""
    if MEMORY.all().get("hasIndex") and not (CONFIG.exists() and any(ENGINE.glob("index-*.db/CURRENT"))):
        # Without the index, files that were deleted elsewhere would look new.
        CONFIG.unlink(missing_ok=True)
        MEMORY.remember(joined={}, hasIndex=False)
    if not KEY.exists():
        write(KEY, secrets.token_hex(32))
    # If a removal was rolled back.
    MEMORY.remember(hasLeft=False)
    config = stored_config()
    for folder in outdated(config):
        # Syncthing then drops the index. With it, each missing file would be deleted on all nodes.
        config.remove(folder)
    gui = {"address": str(SOCKET), "unixSocketPermissions": "0600", "apikey": KEY.read_text()}
    for section, values in (("options", OPTIONS), ("gui", gui)):
        for old in config.findall(section):
            config.remove(old)
        element = ElementTree.SubElement(config, section)
        for name, value in values.items():
            ElementTree.SubElement(element, name).text = value
    config.find("options/minHomeDiskFree").set("unit", "MB")
    write(CONFIG, ElementTree.tostring(config, encoding="unicode"))
    # STMONITORED: no second process that restarts it and uploads crash logs. TZ: the times in names of kept files.
    environment = {"HOME": str(ENGINE), "STMONITORED": "yes", "TZ": "UTC"}
    flags = ["--no-browser", "--no-restart", "--no-upgrade", "--no-default-folder", "--logflags=0"]
    os.umask(0o022)
    os.execve("/usr/bin/syncthing", ["syncthing", "serve", f"--home={ENGINE}", *flags], environment)


def ask(path: str, method: str = "GET", body: Any = None, timeout: float = 5, **query: object) -> Any:
    """Raises Refused with Syncthing's reason, and OSError if it doesn't answer."""
    connection = HTTPConnection("localhost")
    try:
        connection.sock = socket.socket(socket.AF_UNIX)
        connection.sock.settimeout(timeout)
        connection.sock.connect(str(SOCKET))
        content = None if body is None else json.dumps(body).encode()
        connection.request(method, f"/rest/{path}?{urlencode(query)}", content, {"X-API-Key": KEY.read_text()})
        response = connection.getresponse()
        text = response.read().decode(errors="replace").strip()
    except HTTPException as error:
        raise ConnectionError("incomplete answer from Syncthing") from error
    finally:
        connection.close()
    if response.status != 200:
        raise Refused(f"Syncthing: {text}")
    return json.loads(text or "null")


def connections() -> int | None:
    """With other nodes. None if Syncthing isn't running."""
    try:
        return sum(one["connected"] for one in ask("system/connections")["connections"].values())
    except (FileNotFoundError, ConnectionRefusedError):
        return None
    except (OSError, Refused):
        return 0


def folder_config(name: str, path: Path, marker: str, ids: list[str]) -> dict[str, Any]:
    return {
        "id": name,
        "path": str(path),
        "type": "sendreceive",
        "paused": False,
        "devices": [{"deviceID": one} for one in ids],
        # Syncthing stops if this is missing. It only creates its default marker.
        "markerName": marker,
        "fsWatcherEnabled": True,
        "fsWatcherDelayS": 1,
        "rescanIntervalS": 600,
        "pullerPauseS": 5,
        "autoNormalize": False,
        "caseSensitiveFS": True,
        "copyOwnershipFromParent": True,
        "minDiskFree": {"value": 10, "unit": "MB"},
        "maxConflicts": -1,
        # The monitor deletes old versions. Syncthing's cleanoutDays counts from a file's last change, not its deletion.
        "versioning": {"type": "simple", "params": {"keep": "100"}},
    }


def configure(own_id: str, devices: list[Device]) -> None:
    """Gives Syncthing these devices and the folders that have joined, without a restart."""
    by_id = {device.id: device for device in devices if device.id != own_id}
    ids = [own_id, *by_id]
    found, joins = ask("config"), joined()
    known = {one["id"]: one for one in found["folders"] if one["id"] != MARKS}
    # Those that left keep their index for a rollback. The index of an earlier join must never get the new marker.
    shared = {name: one | {"paused": True} for name, one in known.items()}
    for folder in folders(shared=True):
        marker = joins.get(folder.name, {}).get("marker")
        if marker and known.get(folder.name, {}).get("markerName", marker) == marker:
            shared[folder.name] = folder_config(folder.name, folder.path, marker, ids)
    marks = {"maxConflicts": 0, "versioning": {"type": ""}, "disableFsync": True, "rescanIntervalS": 5}
    wanted = {
        "devices": [
            {"deviceID": own_id, "name": NODE},
            *({"deviceID": one.id, "name": one.name, "addresses": [url_of(one.address)], "paused": False} for one in by_id.values()),
        ],
        "folders": [folder_config(MARKS, ENGINE / MARKS, ".stfolder", ids) | marks, *shared.values()],
    }
    if not covers(found, wanted):
        ask("config", "PUT", found | wanted, timeout=60)
