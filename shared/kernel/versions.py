"""Optimistic locking: checking a resource's version against the version that the caller expects."""

from dataclasses import dataclass
from datetime import datetime

from shared.kernel.errors import Refusal
from shared.kernel.text import Text


class Outdated(Refusal):
    """This item has changed since you opened it. Review it, then submit your change again if it is still needed."""

    zh = "您打开页面后，内容已被修改。请重新查看，如仍需修改，再次提交。"
    title = Text("内容已变更", "The item has changed")


class ExpectedVersions:
    """The resource versions that the caller expects, for optimistic locking. None accepts any version."""

    def __init__(self, versions: frozenset[int] | None = None) -> None:
        self._versions = versions

    def check(self, version: int) -> None:
        """Raise ``Outdated`` if ``version`` is not one of the expected versions."""
        if self._versions is not None and version not in self._versions:
            raise Outdated


ANY_VERSION = ExpectedVersions()
NO_VERSION = ExpectedVersions(frozenset())


@dataclass(frozen=True, slots=True)
class ReadPosition:
    """How far a caller has read: ``version`` of the resource, and related resources as they were at ``related_at``."""

    resource_id: str
    version: int
    related_at: datetime | None = None
