"""Sizes memory and kept WAL by the host, in megabytes. Nothing here reads a clock, a file or the network."""

# wal_keep_size while all replicas stream.
USUAL_WAL = 1024


def memory_settings(memory: int) -> dict[str, int]:
    """Half of what a dedicated server would take, because other services share the host."""
    return {
        "shared_buffers": min(max(memory // 8, 128), 8192),
        "effective_cache_size": memory // 2,
        "maintenance_work_mem": min(max(memory // 32, 64), 1024),
    }


def wal_for_absent_replica(limit: int, free: int, wal: int) -> int:
    """`limit`: max_slot_wal_keep_size, or -1 for none. `wal`: its size now. Half of the room stays free."""
    room = (free + wal) // 2 // 1024 * 1024
    return max(USUAL_WAL, room if limit < 0 else min(limit, room))
