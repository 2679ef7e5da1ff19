"""The limit of open file descriptors, and how to recognise that this machine has run out of resources."""

import errno
import resource

RESERVED_DESCRIPTORS = 256
"""Descriptors reserved for everything except webhooks: database, broker, files and incoming requests."""

_OUT_OF_RESOURCES = frozenset({errno.EMFILE, errno.ENFILE, errno.ENOBUFS, errno.ENOMEM})


def raised_limit() -> int:
    """Raise this process's limit of open descriptors to the permitted maximum and return it."""
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    if soft != hard:
        resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
    return 1_000_000 if hard == resource.RLIM_INFINITY else hard


def affordable(fast: int, slow: int, limit: int) -> tuple[int, int]:
    """Reduce the numbers of fast and slow places so that ``limit`` allows one connection for each place."""
    left = limit - RESERVED_DESCRIPTORS
    fast = max(1, min(fast, left // 4))
    return fast, max(1, min(slow, left - fast))


def is_resource_error(error: OSError) -> bool:
    """True if this machine has run out of descriptors or memory, so that the receiver is not at fault."""
    return error.errno in _OUT_OF_RESOURCES
