"""Starts etcd and Patroni, for their systemd units."""

import json
import os
import signal
import sys
from pathlib import Path

import backups
import etcd_process
import generations
import host
import membership
import reverts
import revocation
import upgrade_job
from api import Etcd
from judge import seconds_of
from sizing import USUAL_WAL, memory_settings

# etcd demands a port even here.
SOCKET = "etcd.sock:0"
# Patroni would replace a lower max_connections with 100.
LEAST_CONNECTIONS = 25


def etcd() -> int:
    client, peer = (host.url(host.ADDRESS, host.settings[key]) for key in ("etcdPort", "etcdPeerPort"))
    options = {
        "name": host.NAME,
        "data-dir": host.ETCD_DATA,
        # stunnel serves it to others. etcd's own check of a client's host name breaks its JSON interface.
        "listen-client-urls": f"unix://{SOCKET}",
        "advertise-client-urls": client,
        "listen-peer-urls": host.url(host.LISTEN_ADDRESS, host.settings["etcdPeerPort"]),
        "initial-advertise-peer-urls": peer,
        # Milliseconds. Heartbeats are most of an idle etcd's work.
        "heartbeat-interval": 250,
        "election-timeout": 1250,
        # Otherwise a member that returns from a partition deposes the leader. The default since etcd 3.5.
        "pre-vote": "true",
        "auto-compaction-retention": "1h",
        "snapshot-count": 10000,
        "logger": "zap",
        "log-level": "warn",
        # The CA also signs for other services. Only this one's certificates have this name.
        "peer-cert-allowed-hostname": host.settings["host"],
        # Behind NAT, a neighbor's connection can come from an address that its certificate doesn't have.
        "experimental-peer-skip-client-san-verification": "true",
        "peer-client-cert-auth": "true",
        "peer-cert-file": host.CERTIFICATE,
        "peer-key-file": host.CERTIFICATE,
        "peer-trusted-ca-file": host.AUTHORITY,
    }
    os.chdir(host.HOME)
    # After a crash it is still there, and etcd wouldn't start.
    (host.HOME / SOCKET).unlink(missing_ok=True)
    return etcd_process.run(["etcd", *(f"--{key}={value}" for key, value in options.items()), *revocation.etcd_options()])


def shared_settings() -> dict:
    """What Patroni only reads from etcd, because it must be the same on all nodes."""
    ttl = seconds_of(host.settings["failoverAfter"])
    loop = max(1, ttl // 10)
    parameters = {"max_connections": max(host.settings["maxConnections"], LEAST_CONNECTIONS), "wal_keep_size": f"{USUAL_WAL // 1024}GB"}
    is_logical = host.settings.get("walLevel") == "logical"
    return {
        "ttl": ttl,
        "loop_wait": loop,
        "retry_timeout": (ttl - loop) // 2,
        "synchronous_mode": True,
        "failsafe_mode": True,
        "primary_start_timeout": ttl,
        "postgresql": {
            "use_pg_rewind": True,
            "parameters": parameters | ({"wal_level": "logical"} if is_logical else {}),
        },
        # Patroni drops the slots that it doesn't know.
        **({"ignore_slots": [{"type": "logical"}]} if is_logical else {}),
    }


def publish_settings(etcd: Etcd) -> None:
    """Only after a change here. Otherwise a node that reboots during a rollout would restore the old settings."""
    if host.state().get("configured") != shared_settings():
        etcd.put("config", json.dumps(shared_settings()))
        host.remember(configured=shared_settings())


def size_memory() -> None:
    """A service that was created before 1.3.0 keeps PostgreSQL's defaults."""
    megabytes = int(Path("/proc/meminfo").read_text().split()[1]) // 1024
    sizes = memory_settings(megabytes) if host.state().get("newDefaults") else {}
    revocation.write(host.HOME / "memory.conf", "".join(f"{name} = {size}MB\n" for name, size in sizes.items()).encode())


def guarded_programs() -> Path:
    """PostgreSQL's programs, with a pg_rewind that refuses to follow a reverted majority. Patroni has no hook for that."""
    folder, real = host.HOME / "bin", host.programs()
    folder.mkdir(exist_ok=True)
    for program in real.iterdir():
        (folder / program.name).unlink(missing_ok=True)
        (folder / program.name).symlink_to(host.CONFIG / program.name if program.name == "pg_rewind" else program)
    return folder


def patroni() -> None:
    # A reload for a new certificate must not end the wait for etcd. Patroni sets its own handler.
    signal.signal(signal.SIGHUP, signal.SIG_IGN)
    (host.HOME / "patroni.pid").unlink(missing_ok=True)
    upgrade_job.resume()
    own = membership.become_voter(generations.follow)
    reverts.wait_until_replaced(own)
    if host.IS_VOTER:
        # The unit must run, because the others are part of it.
        (host.HOME / "patroni.pid").write_text(str(os.getpid()))
        os.execvp("sleep", ["sleep", "infinity"])
    publish_settings(own)
    size_memory()
    host.remember(version=host.version())
    password = host.state()["password"]
    environment = {f"PATRONI_{part}_PASSWORD": password for part in ("SUPERUSER", "REPLICATION", "RESTAPI")}
    environment |= {"PATRONI_RESTAPI_USERNAME": "shoal", "PATRONI_POSTGRESQL_BIN_DIR": str(guarded_programs())}
    environment["STANZA"] = backups.stanza()
    (host.HOME / "patroni.pid").write_text(str(os.getpid()))
    command = [sys.executable, "-BEs", str(Path(__file__).with_name("patroni_hooks.py")), str(host.CONFIG / "patroni.yaml")]
    os.execve(sys.executable, command, os.environ | environment)
