"""This node's settings and files."""

import fcntl
import json
import os
import ssl
import subprocess
from base64 import b64decode
from functools import lru_cache
from pathlib import Path
from typing import Any

from judge import Refused, disk_problem, major_version
from placement import Placement

CONFIG = Path(__file__).resolve().parent.parent


def read(name: str) -> Any:
    """A file that the blueprint writes."""
    return json.loads((CONFIG / name).read_text())


settings: dict[str, Any] = read("settings.json")
SERVICE: str = settings["service"]
NAME: str = settings["node"]
ADDRESS: str = settings["address"]
# Behind NAT, the host doesn't have the address that others use.
LISTEN_ADDRESS: str = settings["listenAddress"]
# It only runs etcd.
IS_VOTER: bool = settings["isVoter"]
COMMAND = f"postgresql-{SERVICE}"
HOME = Path(settings["home"])
DATA = HOME / "data"
ETCD_DATA = HOME / "etcd"
# Flags: this node was reverted to older data; the others were; its etcd must start again without its data.
REVERTED, AHEAD, REJOIN = HOME / "reverted", HOME / "ahead", HOME / "rejoin"
# Flag: no majority can be reached, so its etcd must not run. See reverts.py.
CUT_OFF = HOME / "cut-off"
PROGRAMS = Path("/usr/lib/postgresql")
CERTIFICATE = str(CONFIG / "node.pem")
AUTHORITY = str(CONFIG / "ca.pem")
CRL = CONFIG / "crl.pem"


def state() -> dict[str, Any]:
    """
    What this node remembers.

    membership: "first", "waiting" (a voter, for the first), "joined" or "left"; password: the superuser's; hosts: where to find the others;
    voters: the addresses of etcd's voting members, by name;
    generation, fork, newer (a generation that it has yet to join) and former (the nodes before it): see generations.py;
    hasAllWrites: whether it was the primary or synchronous when it last reached a majority;
    sites: of the nodes, also while they are offline; newDefaults: whether the service was created with 1.3.0 or later;
    configured: the shared settings that it published last; peers: the nodes in the spec when it last tidied up;
    version: the major version of the service's data; marks and sent: see reverts.py; etcdProblem, patroniProblem: why that doesn't run;
    backupsSince: when the data was restored, or created in spite of backups; see backups.stanza;
    archivedElsewhere: whether WAL has bypassed the local repository since its last backup;
    databases, formerDatabases and isRollback: see provision.py; provided: the databases that it gave to the primary last.
    """
    try:
        return json.loads((HOME / "state.json").read_text())
    except FileNotFoundError:
        return {}


def remember(**changes: Any) -> None:
    with open(HOME / "state.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        before = state()
        if before | changes == before:
            return
        with open(HOME / "state.partial", "w") as file:
            json.dump(before | changes, file)
            file.flush()
            os.fsync(file.fileno())
        (HOME / "state.partial").replace(HOME / "state.json")
        # A rename that is lost in a power cut would look like a revert.
        directory = os.open(HOME, os.O_RDONLY)
        try:
            os.fsync(directory)
        finally:
            os.close(directory)


def generation() -> int:
    return state().get("generation", 0)


def is_superseded() -> bool:
    known = state()
    return known.get("newer", 0) > known.get("generation", 0)


def holds_data(name: str) -> bool:
    return name not in read("current.json")["voters"]


def placement() -> Placement:
    current, known = read("current.json"), state()
    sites = known.get("sites", {}) | {name: peer["site"] for name, peer in current["online"].items() if peer["site"]} | {NAME: current["site"]}
    with_data = {name: site for name, site in sites.items() if name in current["all"] and name not in current["voters"]}
    return Placement(with_data, current["synchronousReplica"], known.get("newDefaults", False))


def url(address: str, port: int) -> str:
    return f"https://[{address}]:{port}" if ":" in address else f"https://{address}:{port}"


def route(address: str) -> str:
    """Where to connect. Not every router sends a host's packets back to it. Certificates still name `address`."""
    return LISTEN_ADDRESS if address == ADDRESS else address


def crl() -> bytes:
    """As DER. It is empty if the agent or the controller is older than 0.3.0."""
    return b64decode("".join(CRL.read_text().splitlines()[1:-1]))


def is_listed(serial: int, revoked: bytes) -> bool:
    """Serials are 16 random bytes, so they can be found without parsing the CRL."""
    return serial.to_bytes(16, "big") in revoked


def tls() -> ssl.SSLContext:
    """The certificate is renewed while this runs."""
    return tls_of(os.stat(CERTIFICATE).st_mtime_ns)


@lru_cache(maxsize=1)
def tls_of(_changed_at: int) -> ssl.SSLContext:
    context = ssl.create_default_context(cafile=AUTHORITY)
    context.load_cert_chain(CERTIFICATE)
    return context


def disk() -> str | None:
    """What is wrong with the disk that holds the data."""
    facts = os.statvfs(HOME)
    return disk_problem(str(HOME), facts.f_bavail * facts.f_frsize, facts.f_blocks * facts.f_frsize, bool(facts.f_flag & os.ST_RDONLY))


def has_data() -> bool:
    """A voter ignores what is left from an earlier membership."""
    return not IS_VOTER and (DATA / "PG_VERSION").exists()


def version() -> int:
    """The major version to run. A node whose data was deleted needs the same one for its next copy."""
    existing = int((DATA / "PG_VERSION").read_text()) if has_data() else state().get("version")
    installed = [int(float(path.parent.parent.name)) for path in PROGRAMS.glob("*/bin/postgres")]
    return major_version(existing, read("current.json").get("majorVersion"), installed)


def programs() -> Path:
    return PROGRAMS / str(version()) / "bin"


def run(*command: str | Path, **options: Any) -> str:
    """Returns the output. Raises Refused with the program's error."""
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, **options)
    if done.returncode == 0:
        return done.stdout
    lines = done.stdout.strip().splitlines() or [f"exit code {done.returncode}"]
    error = next((line for line in lines if "error" in line.lower() or "FATAL" in line), lines[-1])
    raise Refused(f"{Path(command[0]).name} failed: {error.strip()}")
