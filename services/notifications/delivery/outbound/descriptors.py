"""Helpers for the limit on open file descriptors, and for detecting local resource exhaustion."""

import errno
import resource

RESERVED_DESCRIPTORS = 256
"""Number of file descriptors reserved for the database, the broker, files and incoming requests."""

UNLIMITED_DESCRIPTORS = 10_240
"""The limit that is used if there is no hard limit, as on macOS, which may refuse a higher one."""

_OUT_OF_RESOURCES = frozenset({errno.EMFILE, errno.ENFILE, errno.ENOBUFS, errno.ENOMEM})


def raise_descriptor_limit() -> int:
    """Raise this process's limit on open file descriptors to the hard limit, and return the new limit."""
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    limit = UNLIMITED_DESCRIPTORS if hard == resource.RLIM_INFINITY else hard
    if soft != resource.RLIM_INFINITY and soft < limit:
        resource.setrlimit(resource.RLIMIT_NOFILE, (limit, hard))
    return limit


def cap_delivery_slots(fast: int, slow: int, limit: int) -> tuple[int, int]:
    """Reduce the numbers of concurrent fast and slow deliveries to fit the file descriptor ``limit``.

    Each delivery slot needs one connection. Returns the new ``(fast, slow)`` slot counts.
    """
    available = limit - RESERVED_DESCRIPTORS
    fast = max(1, min(fast, available // 4))
    slow = max(1, min(slow, available - fast))
    return fast, slow


def is_resource_error(error: OSError) -> bool:
    """Check whether ``error`` means that this machine, not the receiver, has run out of file descriptors or memory."""
    return error.errno in _OUT_OF_RESOURCES
