"""Simulates Redis nodes through failed copies, emptied folders and power cuts: redis-elections.py FIRST LAST.

The arguments are seeds. Even ones mix two versions of Redis. Each host runs the blueprint's own node.py,
start.py and judge.py. Redis, Sentinel, the calls between nodes and the clock are models.
"""

import random
import sys
from collections import Counter
from functools import cache
from importlib.util import find_spec
from pathlib import Path
from tempfile import TemporaryDirectory
from types import ModuleType, SimpleNamespace

from kit_host import Refused

FAILOVER_AFTER = 5
STORM_SECONDS = 150
CALM_SECONDS = 60
seen = Counter()


@cache
def code_of(name):
    return find_spec(name).loader.get_code(name)


def load(name, imports, **replaced):
    """A module of the blueprint for one host."""
    sys.modules.update(imports)
    module = ModuleType(name)
    exec(code_of(name), vars(module))
    vars(module).update(replaced, print=lambda _: None)
    return module


class Redis:
    """One run of the server. `has_data` is the truth, which the blueprint can't read."""

    def __init__(self, host, lines):
        self.host, self.world = host, host.world
        self.config = dict(line.split(" ", 1) for line in lines if line)
        self.run_id = self.stream = self.world.new_id()
        self.former_stream, self.offset = None, 0
        self.has_data, self.has_aof = host.has_files, True
        self.is_primary = self.is_linked = self.can_resume = False
        self.follows = None

    def info(self):
        link = {"master_host": self.follows, "master_link_status": "up" if self.is_linked else "down"}
        return ({} if self.is_primary else link) | {
            "role": "master" if self.is_primary else "slave",
            "redis_version": self.host.version,
            "run_id": self.run_id,
            "master_replid": self.stream,
            "master_repl_offset": self.offset,
            "loading": 0,
            "aof_enabled": int(self.has_aof),
            "aof_last_write_status": "ok",
            "aof_rewrite_in_progress": 0,
            "aof_rewrite_scheduled": 0,
        }

    def promote(self, by):
        self.world.require(self.has_data, f"{self.host.name} leads without its data, by {by}")
        self.is_primary, self.is_linked, self.can_resume, self.follows = True, False, True, None
        self.former_stream, self.stream = (self.stream, self.offset), self.world.new_id()
        seen[f"promotions by {by}"] += 1

    def follow(self, name):
        self.is_primary, self.is_linked, self.follows = False, False, name

    def replicate(self):
        host = self.world.hosts.get(self.follows)
        source = host and host.redis
        if not source or not source.is_primary:
            self.is_linked = False
        elif self.is_linked and self.stream == source.stream:
            self.offset = source.offset
        elif self.config.get("masteruser"):
            self.connect(source)

    def connect(self, source):
        stream, end = source.former_stream
        is_known = self.stream == source.stream or (self.stream == stream and self.offset <= end)
        if not self.can_resume or not is_known:
            # As in Redis 7.0: the data goes first. The offset, the stream's ID and the files stay.
            self.has_data = self.has_aof = self.can_resume = self.is_linked = False
            if source.host.version > self.host.version:
                seen["copies from a newer Redis"] += 1
                return
            if self.world.now < self.host.copies_fail_until:
                seen["failed copies"] += 1
                return
            self.has_data = self.host.has_files = source.has_data
            self.has_aof = True
        self.stream, self.offset = source.stream, source.offset
        self.is_linked = self.can_resume = True


class Host:
    def __init__(self, world, name, version, home):
        self.world, self.name, self.version = world, name, version
        self.has_files, self.redis, self.node = name == "a", None, None
        self.off_until = self.copies_fail_until = 0
        self.memory = {"secret": "x", "choice": [1, "a"], "position": [1, 0] if name == "a" else None}
        self.manifest = home / "data/appendonlydir/appendonly.aof.manifest"
        self.manifest.parent.mkdir(parents=True, exist_ok=True)
        self.manifest.unlink(missing_ok=True)
        (home / "settings.conf").touch()
        local = SimpleNamespace(
            **dict.fromkeys(["CALLS", "PORT", "SENTINEL", "SERVICE", "password_rules"]),
            NODE=name,
            ADDRESS=name,
            LISTEN_ADDRESS=name,
            USER="shoal",
            HOME=home,
            DATA=home / "data",
            REDIS=self,
            OUTDATED=home / "outdated",
            MEMORY=SimpleNamespace(all=lambda: self.memory, remember=self.memory.update),
            SETTINGS={"failoverAfter": FAILOVER_AFTER, "maxMemory": "1gb"},
            secret=lambda: "x",
            first_secret=lambda: "x",
            peer_password_rules=list,
            sha256=str,
        )
        sentinel = SimpleNamespace(choice=self.choice, facts=self.facts, adopt=self.adopt, set_quorum=int)
        imports = {"local": local, "sentinel": sentinel, "group": SimpleNamespace(Group=lambda: world)}
        self.start = load("start", imports, CONFIG=home, run_server=self.run, is_restoring=lambda: False)
        clock = SimpleNamespace(monotonic=lambda: world.now, time=lambda: world.now)
        self.program = load("node", {"start": self.start}, time=clock, max_lag=lambda: 15)

    # What the blueprint knows as REDIS.
    socket = None

    def run(self, _file, _port, _socket, _rights, lines):
        self.redis = Redis(self, lines)
        # Without files, Redis creates empty ones.
        self.manifest.touch()

    def info(self):
        return self.redis.info() if self.redis else {}

    def shut_down(self):
        self.redis = None

    def __call__(self, command, *words):
        if not self.redis:
            raise Refused("Redis is down")
        if command == "CONFIG SET":
            self.redis.config.update(zip(words[::2], map(str, words[1::2]), strict=True))
        elif command == "PUBLISH":
            self.redis.offset += 100
        elif words == ("NO", "ONE"):
            self.redis.promote("the blueprint")
        elif command == "REPLICAOF":
            self.redis.follow(words[0])
        return self.info()

    # Its Sentinel.
    def choice(self):
        epoch, primary = self.memory["choice"]
        return {"epoch": epoch, "primary": primary, "last_epoch": epoch}

    def facts(self):
        return {"has_sentinel": True, "misses_primary": self.world.silence >= FAILOVER_AFTER}

    def adopt(self, epoch, primary):
        self.memory["choice"] = [epoch, primary]


class World:
    """It is also each node's Group."""

    must_forget = False

    def __init__(self, seed, folder):
        self.seed, self.random, self.now, self.silence = seed, random.Random(seed), 0, 0
        self.members = self.possible_members = list("abcde"[: self.random.choice([3, 3, 5])])
        newer = self.random.sample(self.members[1:], self.random.choice([1, 2])) if seed % 2 == 0 else []
        self.hosts = {
            name: Host(self, name, "8.0.2" if name in newer else "7.0.15", folder / name)
            for name in self.members
        }

    def new_id(self):
        return f"{self.random.getrandbits(64):x}"

    def require(self, is_true, fault):
        if not is_true:
            sys.exit(f"seed {self.seed}, second {self.now}: {fault}")

    def running(self):
        return [host for host in self.hosts.values() if host.node]

    def survey(self, own):
        return [own, *(host.node.state() for host in self.running() if host.name != own.name)]

    def fault(self):
        host = self.random.choice(list(self.hosts.values()))
        kind = self.random.choice(["crash", "power cut", "power cut", "copy", "copy", "copy", "folder"])
        if kind == "copy":
            host.copies_fail_until = self.now + self.random.randint(1, 60)
            if host.redis and not host.redis.is_primary:
                # It has fallen out of the primary's backlog.
                host.redis.is_linked = host.redis.can_resume = False
            return
        host.redis = None
        if kind == "power cut":
            host.node, host.off_until = None, self.now + self.random.randint(1, 45)
        elif kind == "folder" and any(other.has_files for other in self.hosts.values() if other is not host):
            host.has_files = False
            host.manifest.unlink(missing_ok=True)
            seen["emptied folders"] += 1

    def sentinels(self):
        """They promote the newest replica whose priority isn't 0, and redirect the others."""
        running = self.running()
        epoch, name = max((host.memory["choice"] for host in running), default=[0, "a"])
        primary = self.hosts[name].redis
        self.silence = 0 if primary and primary.is_primary else self.silence + 1
        replicas = [host.redis for host in running if host.redis and host.name != name]
        fit = [redis for redis in replicas if redis.config["replica-priority"] != "0"]
        if self.silence >= FAILOVER_AFTER and len(running) > len(self.hosts) / 2 and fit:
            primary = max(fit, key=lambda redis: redis.offset if redis.can_resume else 1)
            primary.promote("Sentinel")
            self.silence, name = 0, primary.host.name
            for host in running:
                host.adopt(epoch + 1, name)
        for redis in replicas:
            if self.silence == 0 and redis is not primary and redis.follows != name and self.now % 10 == 0:
                redis.follow(name)

    def second(self):
        self.now += 1
        if 20 < self.now < STORM_SECONDS and self.random.random() < 0.15:
            self.fault()
        hosts = [host for host in self.hosts.values() if self.now >= host.off_until]
        for host in self.random.sample(hosts, len(hosts)):
            host.node = host.node or host.program.Node()
            if host.redis:
                host.redis.replicate()
            elif self.random.random() < 0.7:
                host.start.run_redis()
            # A monitor can miss a round, but not two in a row.
            if self.now % 2 or self.random.random() < 0.8:
                host.node.steer()
        self.sentinels()

    def run(self):
        while self.now < STORM_SECONDS + CALM_SECONDS + 20:
            self.second()
        problems = [host.node.problem for host in self.hosts.values() if host.node.problem]
        # Only an operator can choose between the newest data and a version that all nodes can copy.
        self.require(all("runs Redis 8.0.2" in one for one in problems), f"it doesn't recover: {problems}")
        seen["histories that wait for an upgrade"] += bool(problems)


first, last = map(int, sys.argv[1:])
with TemporaryDirectory() as folder:
    for seed in range(first, last + 1):
        World(seed, Path(folder)).run()
print(", ".join(f"{count} {what}" for what, count in sorted(seen.items())))
if seen["copies from a newer Redis"]:
    sys.exit("a node deleted its data for a copy from a newer Redis")
