"""Finds a server that still answers its clients but accepts no new one, and ends it."""

import os
import signal
import socket
import time
from contextlib import suppress
from pathlib import Path

import host
import switchover
from api import Etcd
from judge import Refused

PROBE_SECONDS = 2


def is_hanging() -> bool:
    """A server closes a connection that sends nothing. That needs no free slot, and it isn't logged."""
    try:
        with socket.socket(socket.AF_UNIX) as probe:
            probe.settimeout(PROBE_SECONDS)
            probe.connect(f"/run/postgresql/.s.PGSQL.{host.settings['port']}")
            probe.shutdown(socket.SHUT_WR)
            probe.recv(1)
    except TimeoutError:
        return True
    except BlockingIOError:
        # The queue of connections is full. A burst can cause that too, so wait as long as for others.
        time.sleep(PROBE_SECONDS)
        return True
    except OSError:
        # It isn't running, which Patroni sees.
        return False
    return False


def kill_patroni(number: int = signal.SIGKILL) -> None:
    """systemd then kills the server, and starts both again."""
    pid = int((host.HOME / "patroni.pid").read_text())
    if f"/{host.COMMAND}.service" not in Path(f"/proc/{pid}/cgroup").read_text():
        raise Refused(f"process {pid} isn't Patroni")
    os.kill(pid, number)


def unit_processes() -> set[int]:
    """Patroni, the server, and whatever they have started."""
    found = set()
    for name in filter(str.isdigit, os.listdir("/proc")):
        with suppress(OSError):
            if f"/{host.COMMAND}.service\n" in Path(f"/proc/{name}/cgroup").read_text():
                found.add(int(name))
    return found


def kill_all() -> None:
    """
    Afterwards nothing here can confirm a write. It needs no disk, and doesn't wait: a process that is blocked
    on the disk stays, but never runs its program again.
    """
    killed: set[int] = set()
    while running := unit_processes() - killed:
        for pid in sorted(running):
            with suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        killed |= running


def end() -> None:
    """Restarts the server. A primary gives up its role."""
    kill_patroni()
    etcd = Etcd()
    recorded = switchover.succession(etcd)
    # Once that replica is promoted, nothing that is left here can confirm a write.
    if recorded.primary == host.NAME and recorded.synchronous:
        etcd.delete_if("leader", host.NAME)
