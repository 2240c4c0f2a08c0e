"""Moves the data of a stand-alone Keycloak on this host into the service's database. It runs as root."""

import json
import os
import pwd
import re
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import Any

import database
import host
import server
from judge import Refused

STATE = host.CONFIG / "adoption.json"


def unit_is(what: str, unit: str) -> bool:
    return subprocess.run(["systemctl", "--quiet", f"is-{what}", unit], stderr=subprocess.DEVNULL).returncode == 0


def is_adopted(unit: str) -> bool:
    return host.load(STATE).get("isDone", False) and not unit_is("active", unit)


def running(unit: str) -> dict[str, Any]:
    """How the unit's Java process was started."""
    group = server.run(["systemctl", "show", "--value", "--property=ControlGroup", unit]).stdout.strip()
    for process in Path("/proc").glob("[0-9]*") if group else []:
        try:
            words = (process / "cmdline").read_text().split("\0")[:-1]
            home = next((word.split("=", 1)[1] for word in words if word.startswith("-Dkc.home.dir=")), None)
            if home is None or not any(line.endswith(f":{group}") for line in (process / "cgroup").read_text().splitlines()):
                continue
            variables = dict(entry.split("=", 1) for entry in (process / "environ").read_text().split("\0") if "=" in entry)
            # The real IDs: those of the directory would be root's for a set-uid program.
            user, own_group = map(int, re.findall(r"^[UG]id:\s+(\d+)", (process / "status").read_text(), re.M))
            return {"home": (process / "cwd" / home).resolve(), "words": words, "variables": variables, "user": user, "group": own_group}
        except (OSError, UnicodeDecodeError):
            continue
    raise Refused(f"adopt: {unit} doesn't run Keycloak on this node. Start it; it must be version 17 or newer")


def arguments(words: list[str], pattern: str) -> list[str]:
    """The options whose names match, each as --name=value."""
    return [
        word if "=" in word else f"{word}={words[index + 1]}" for index, word in enumerate(words) if re.fullmatch(pattern, word.split("=")[0])
    ]


def export(old: dict[str, Any], work: Path) -> Path:
    """From a copy, because the export rebuilds the installation."""
    os.chown(work, old["user"], old["group"])
    as_old = {"user": old["user"], "group": old["group"], "extra_groups": os.getgrouplist(pwd.getpwuid(old["user"]).pw_name, old["group"])}
    server.run(["cp", "-RL", "--preserve=timestamps,mode", old["home"], work / "copy"], **as_old)
    words = [*arguments(old["words"], "--config-file|-cf"), "export", *arguments(old["words"], "--(db|features|vault)(-.*)?")]
    variables = {name: value for name, value in old["variables"].items() if name != "KC_OPTIMIZED"}
    server.run([work / "copy/bin/kc.sh", *words, f"--dir={work / 'data'}", "--users=different_files"], env=variables, cwd=work, **as_old)
    shutil.rmtree(work / "copy")
    return work / "data"


def adopt(unit: str) -> None:
    if len(host.read("peers.json")["all"]) > 1:
        raise Refused("adopt needs a service with only one node. After the adoption, remove adopt and add the others")
    settings = host.read("settings.json")
    # An earlier attempt was interrupted.
    if host.load(STATE) and not unit_is("active", unit):
        undo()
    if database.has_realms(settings):
        raise Refused("adopt needs an empty database, but this one has realms. Name a new one in database.name")
    old = running(unit)
    added = [path.name for folder in ("providers", "themes") for path in (old["home"] / folder).glob("*") if path.name != "README.md"]
    if added and settings["extensions"] == "":
        raise Refused(f"adopt: {old['home']} has providers or themes ({added[0]}). Copy both folders to each node, and set extensions")
    state = {"unit": unit, "wasEnabled": unit_is("enabled", unit), "isDone": False}
    host.store(STATE, state)
    print(f"Stopping {unit}, and exporting its data")
    server.run(["systemctl", "disable", "--now", unit])
    with tempfile.TemporaryDirectory(dir="/var/tmp") as work:
        data = export(old, Path(work))
        server.run(["chown", "-hR", "keycloak:", work])
        server.run([f"/usr/local/sbin/{host.COMMAND}", "load-export", data])
        print(f"Imported the realms {', '.join(sorted(path.name.removesuffix('-realm.json') for path in data.glob('*-realm.json')))}")
    host.store(STATE, state | {"isDone": True})


def load_export(data: Path) -> None:
    """As the user keycloak."""
    for file in data.glob("*-realm.json"):
        realm = json.loads(file.read_text())
        # It would override the public name.
        realm.get("attributes", {}).pop("frontendUrl", None)
        file.write_text(json.dumps(realm))
    settings = host.read("settings.json")
    server.tool(settings, server.prepared(settings), ["import", "--optimized", f"--dir={data}", "--override=false"])


def undo() -> None:
    state = host.load(STATE)
    if not state:
        return
    server.run(["systemctl", "stop", f"{host.COMMAND}.service"], allowed=5)
    if state["wasEnabled"]:
        server.run(["systemctl", "enable", state["unit"]])
    server.run(["systemctl", "start", state["unit"]])
    STATE.unlink()
