"""The service's settings, and its connections to the agent and the kernel."""

import json
import os
import socket
import subprocess
from http.client import HTTPConnection, HTTPException
from pathlib import Path
from typing import Any

from kit_host import Refused, read
from ruleset import Table, table_of

SETTINGS = read("settings.json")
HOME = Path(SETTINGS["home"])
# The agent's last list, for a start without the agent.
SAVED_LIST = HOME / "list.json"
SAVED_DRY_RUN = HOME / "dry-run.json"


class OldAgent(Refused):
    pass


def exchange(connection: HTTPConnection, path: str, headers: dict[str, str], body: object = None) -> tuple[int, bytes]:
    """GET, or POST if there is a body. Raises OSError."""
    try:
        if body is None:
            connection.request("GET", path, headers=headers)
        else:
            connection.request("POST", path, json.dumps(body), {**headers, "Content-Type": "application/json"})
        answer = connection.getresponse()
        return answer.status, answer.read()
    except HTTPException as error:
        raise OSError(f"incomplete answer: {type(error).__name__}") from error
    finally:
        connection.close()


def ask_agent(path: str, body: object = None) -> Any:
    connection = HTTPConnection("localhost")
    try:
        with socket.socket(socket.AF_UNIX) as link:
            link.settimeout(40)
            link.connect(os.path.normpath(SETTINGS["agentSocket"]))
            connection.sock = link
            status, text = exchange(connection, path, {}, body)
    except OSError as error:
        raise Refused(f"the agent doesn't answer: {error.strerror or error}") from error
    if status in (404, 405):
        raise OldAgent("This node's agent has no list of bans. Upgrade Shoal on this node, then apply again.")
    if status >= 300:
        raise Refused(f"the agent answered with status {status}")
    return json.loads(text)


def nft(*words: str, script: str = "") -> str:
    """Returns the output. Of an error, only the first line tells the cause."""
    done = subprocess.run(["/usr/sbin/nft", *words], input=script, capture_output=True, text=True, timeout=60, env={"LC_ALL": "C"})
    if done.returncode != 0:
        cause = done.stderr.partition("\n")[0].rpartition("Error: ")[2]
        raise Refused(f"nft failed: {cause or done.returncode}")
    return done.stdout


def kernel_table() -> Table:
    try:
        return table_of(nft("--json", "list", "table", "inet", SETTINGS["table"]))
    except Refused as error:
        if "No such file or directory" in str(error):
            return Table()
        raise


def saved(path: Path) -> Any:
    """None if the file is missing or damaged."""
    try:
        return json.loads(path.read_text())
    except (FileNotFoundError, ValueError):
        return None
