"""Runs Debian's CrowdSec with a configuration of its own, and reads its decisions."""

import json
import os
import re
import shutil
import time
from http.client import HTTPConnection
from pathlib import Path

from judge import seconds_of_go
from kit_host import Refused, no_link, run, write
from local import SETTINGS, exchange

SHARED = Path("/usr/share/crowdsec")
HOME = Path(SETTINGS["crowdsecHome"])
KEY = HOME / "key"
# A decision only has to last until it is read. The ban has its own duration.
DECISION_SECONDS = 60
# The API answers before CrowdSec reads any line. A decision about this client, which is never banned, proves that it does.
PROBE_CLIENT = "127.0.0.1"
PROBE_SCENARIO = {
    "type": "trigger",
    "name": "shoal/probe",
    "description": "Shows that CrowdSec reads its input",
    "filter": f"evt.Meta.source_ip == '{PROBE_CLIENT}'",
    "labels": {"remediation": "true"},
}


def scenario_files(name: str) -> list[Path]:
    """Of a scenario or a collection in Debian's copy of the hub."""
    scenario, collection = (SHARED / "hub" / kind / f"{name}.yaml" for kind in ("scenarios", "collections"))
    if scenario.exists():
        return [scenario]
    if not collection.exists():
        raise Refused(f'CrowdSec has no scenario or collection "{name}". See {SHARED}/hub for the names.')
    lists = re.findall(r"^(?:scenarios|collections):\s*\n((?:\s*- .*\n)+)", collection.read_text(), re.MULTILINE)
    return [file for member in re.findall(r"- +(\S+)", "".join(lists)) for file in scenario_files(member)]


def parser() -> object:
    """Gives the lines of `line_for_crowdsec` the fields that the hub's HTTP scenarios expect."""
    fields = [
        ("meta", "source_ip", "client"),
        ("meta", "http_status", "status"),
        ("meta", "http_path", "path"),
        ("meta", "http_verb", "method"),
        ("parsed", "request", "path"),
        ("parsed", "verb", "method"),
        ("parsed", "target_fqdn", "host"),
        ("parsed", "http_user_agent", "userAgent"),
        ("parsed", "http_referer", "referer"),
    ]
    return {
        "name": "shoal/access-log",
        "filter": "evt.Line.Labels.type == 'shoal'",
        "onsuccess": "next_stage",
        "statics": [
            {"meta": "service", "value": "http"},
            {"meta": "log_type", "value": "http_access-log"},
            *({kind: name, "expression": f"JsonExtractUnescape(evt.Line.Raw, '{key}')"} for kind, name, key in fields),
        ],
    }


def configuration() -> object:
    """It has no `online_client`, which turns the central API off."""
    return {
        "common": {"log_media": "stdout", "log_level": "warning", "log_dir": str(HOME), "working_dir": str(HOME)},
        "config_paths": {
            "config_dir": f"{HOME}/config",
            "data_dir": f"{HOME}/data",
            "hub_dir": f"{HOME}/hub",
            "index_path": f"{HOME}/hub/.index.json",
            "simulation_path": f"{HOME}/simulation.yaml",
        },
        "crowdsec_service": {"acquisition_path": f"{HOME}/acquis.yaml"},
        "cscli": {"output": "raw"},
        "db_config": {"type": "sqlite", "db_path": f"{HOME}/data/crowdsec.db", "use_wal": True, "flush": {"max_items": 5000, "max_age": "1h"} },
        "api": {
            "client": {"credentials_path": f"{HOME}/credentials.yaml"},
            "server": {
                "log_level": "error",
                "listen_uri": f"127.0.0.1:{SETTINGS['crowdsecPort']}",
                "profiles_path": f"{HOME}/profiles.yaml",
                "console_path": f"{HOME}/console.yaml",
            },
        },
        "prometheus": {"enabled": False},
    }


def start() -> None:
    """Builds CrowdSec's folder from nothing, with new keys, and becomes CrowdSec."""
    for old in HOME.iterdir():
        shutil.rmtree(old) if old.is_dir() else old.unlink()
    shutil.copytree(SHARED / "data", HOME / "data")
    # The scenario expects another name than Debian's file has.
    shutil.copy(SHARED / "data/path_traversal.txt", HOME / "data/http_path_traversal.txt")
    shutil.copytree("/etc/crowdsec/patterns", HOME / "config/patterns")
    profile = {
        "name": "ban",
        "filters": ['Alert.Remediation == true && Alert.GetScope() == "Ip"'],
        "decisions": [{"type": "ban", "duration": f"{DECISION_SECONDS}s"}],
    }
    files = {
        "config.yaml": json.dumps(configuration()),
        "profiles.yaml": json.dumps(profile),
        "acquis.yaml": json.dumps({"filenames": [SETTINGS["feed"]], "labels": {"type": "shoal"} }),
        "simulation.yaml": "simulation: false",
        "credentials.yaml": "",
        "hub/.index.json": json.dumps({kind: {} for kind in ("parsers", "scenarios", "postoverflows", "collections")}),
        "config/scenarios/probe.yaml": json.dumps(PROBE_SCENARIO),
        "config/parsers/s01-parse/shoal.yaml": json.dumps(parser()),
        "config/parsers/s02-enrich/http-logs.yaml": (SHARED / "hub/parsers/s02-enrich/crowdsecurity/http-logs.yaml").read_text(),
    }
    for name in SETTINGS["scenarios"]:
        files |= {f"config/scenarios/{file.parent.name}-{file.name}": file.read_text() for file in scenario_files(name)}
    for name, text in files.items():
        (HOME / name).parent.mkdir(parents=True, exist_ok=True)
        (HOME / name).write_text(text)
    config = ("-c", f"{HOME}/config.yaml")
    run("cscli", *config, "machines", "add", "shoal", "--auto")
    write(KEY, run("cscli", *config, "bouncers", "add", "shoal").strip())
    os.execvp("crowdsec", ["crowdsec", *config])


def decisions() -> dict[tuple[int, str], tuple[str, float]]:
    """By id and address: the scenario, and when it was decided in seconds since 1970."""
    try:
        with open(KEY, opener=no_link) as file:
            headers = {"X-Api-Key": file.read(200), "User-Agent": "shoal/1"}
        # Taken first, so that a slow answer can't make a decision look newer than the removal of its ban.
        now = time.time()
        status, text = exchange(HTTPConnection("127.0.0.1", SETTINGS["crowdsecPort"], timeout=10), "/v1/decisions", headers)
    except OSError as error:
        raise Refused("CrowdSec doesn't answer") from error
    if status != 200:
        raise Refused(f"CrowdSec answered with status {status}")
    return {
        (each["id"], each["value"]): (each["scenario"], now + seconds_of_go(each["duration"]) - DECISION_SECONDS)
        for each in json.loads(text) or []
    }
