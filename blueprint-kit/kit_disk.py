"""Tests a disk the way a database uses it for a commit."""

import errno
import os
from pathlib import Path

FAULTS = (errno.EIO, errno.EROFS, errno.ENOSPC)
PROBE_SECONDS = 2


def probe_disk(folder: Path) -> bool:
    """Whether the folder's disk takes a write. If that hangs, so does this call, and no signal ends it."""
    try:
        descriptor = os.open(folder / "probe", os.O_WRONLY | os.O_CREAT | os.O_NOFOLLOW, 0o600)
        try:
            os.pwrite(descriptor, os.urandom(512), 0)
            os.fdatasync(descriptor)
        finally:
            os.close(descriptor)
    except OSError as error:
        return error.errno not in FAULTS
    return True
