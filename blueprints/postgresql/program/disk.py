"""Tests the disk that holds the data, the way PostgreSQL uses it for a commit."""

import errno
import os

import host

FAULTS = (errno.EIO, errno.EROFS, errno.ENOSPC)


def probe() -> bool:
    """Whether the disk takes a write. If the disk hangs, so does this call, and no signal ends it."""
    try:
        descriptor = os.open(host.HOME / "probe", os.O_WRONLY | os.O_CREAT | os.O_NOFOLLOW, 0o600)
        try:
            os.pwrite(descriptor, os.urandom(512), 0)
            os.fdatasync(descriptor)
        finally:
            os.close(descriptor)
    except OSError as error:
        return error.errno not in FAULTS
    return True
