"""
Keeps the WAL that an absent replica will need. Patroni drops its slot within seconds.

All nodes keep it, so that it survives a failover. The backup repository isn't used instead: a restore_command
that hangs on its storage would hold up replication and promotions.
"""

import shutil

import host
from database import Server
from judge import WAL_FILE_BYTES, Sample
from sizing import USUAL_WAL, wal_for_absent_replica

FACTS = """
select (select setting::int from pg_settings where name = 'wal_keep_size'),
       (select setting::int from pg_settings where name = 'max_slot_wal_keep_size'),
       (select sum(size)::bigint from pg_ls_waldir())
"""
OLDEST = "select min(right(name, 16)) from pg_ls_waldir() where name ~ '^[0-9A-F]{24}$'"


def adjust(server: Server, primary: Sample) -> None:
    current = host.read("current.json")
    absent = {*current["all"]} - {*current["voters"], *primary.senders, primary.name, host.NAME}
    kept, limit, size = server.query(FACTS)[0]
    free = shutil.disk_usage(host.HOME).free
    wanted = wal_for_absent_replica(limit, free >> 20, size >> 20) if absent else USUAL_WAL
    if wanted == kept:
        return
    server.query(f"alter system set wal_keep_size = {wanted}")
    server.query("select pg_reload_conf()")


def gap_problem(replica: Sample, primary: Server) -> str | None:
    """For a replica that doesn't stream."""
    oldest = primary.query(OLDEST)[0][0]
    if replica.position >= (int(oldest[:8], 16) << 32) + int(oldest[8:], 16) * WAL_FILE_BYTES:
        return None
    command = f"shoal service run {host.SERVICE} rebuild --node {replica.name}"
    return f"needs WAL that {primary.name} no longer has. Run: {command}"
