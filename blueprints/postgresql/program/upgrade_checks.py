"""What must be true before a major upgrade."""

import hmac
import shutil
from contextlib import closing
from pathlib import Path

import host
import switchover
import upgrade_data
import upgrade_rules
from api import ask_monitor
from database import Server
from judge import Refused
from upgrade_rules import NodeFacts


def facts_path() -> str:
    """Where a monitor serves `own_facts`. Its port is open to clients, who needn't know them."""
    return "/upgrade/" + hmac.new(host.state().get("password", "").encode(), b"upgrade", "sha256").hexdigest()


def own_facts() -> NodeFacts:
    versions = [path.parts[-3] for path in host.PROGRAMS.glob("*/bin/pg_upgrade")]
    controls = {one: Path(f"/usr/share/postgresql/{one}/extension").glob("*.control") for one in versions}
    packages = host.run("dpkg-query", "--show", "patroni", "pgbackrest").split()
    return NodeFacts(
        extensions={version: [file.stem for file in files] for version, files in controls.items()},
        packages=dict(zip(packages[0::2], packages[1::2], strict=True)),
        free_bytes=shutil.disk_usage(host.HOME).free,
        pinned=host.read("current.json")["majorVersion"],
        has_kept_data=upgrade_data.KEPT.exists(),
    )


def facts_of(address: str) -> NodeFacts | None:
    for _ in range(5):
        if answer := ask_monitor(address, facts_path()):
            return NodeFacts(**answer)
    return None


def used_extensions(primary: Server) -> set[str]:
    names = set()
    for (database,) in primary.query(
        "select datname from pg_database where datallowconn and datconnlimit >= -1"
    ):
        with closing(Server(database=database)) as server:
            names |= {name for (name,) in server.query("select extname from pg_extension")}
    return names


def check(primary: Server, version: int) -> int:
    """Returns the size of the data. Raises Refused with all that is wrong."""
    size = int(primary.query("select sum(pg_database_size(oid)) from pg_database")[0][0])
    extensions, nodes = used_extensions(primary), switchover.servers()
    problems = []
    for name in filter(host.holds_data, host.read("current.json")["all"]):
        facts = facts_of(nodes[name].address or "") if name in nodes else None
        if facts is None:
            found = ["doesn't answer, or runs an older version of the blueprint"]
        else:
            found = upgrade_rules.problems(facts, version, extensions, size)
            if name != host.NAME and (lag := switchover.problem_of(nodes[name], primary)):
                found.append(lag)
        problems += [f"{name} {problem}" for problem in found]
    if primary.query("select 1 from pg_tablespace where spcname not in ('pg_default', 'pg_global')"):
        problems.append("The server has tablespaces, which Shoal can't upgrade")
    if slots := primary.query("select slot_name from pg_replication_slots where slot_type = 'logical'"):
        problems.append(
            f"Drop these logical slots first, which would be lost: {', '.join(name for (name,) in slots)}"
        )
    if problems:
        raise Refused("\n".join([*problems, "Nothing was changed."]))
    upgrade_data.check(version)
    return size
