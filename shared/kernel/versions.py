"""Optimistic locking: the version of a resource that the caller expects."""

from shared.kernel.errors import Refusal
from shared.kernel.text import Text


class Outdated(Refusal):
    """Somebody has changed this since you read it. Look at it again, then send yours again if it still makes sense."""

    zh = "在您打开之后，有人作了变更。请重新查看；如仍有必要，再次提交。"
    title = Text("内容已变更", "It has changed meanwhile")


class Expected:
    """The versions that the caller accepts. None accepts any version."""

    def __init__(self, versions: frozenset[int] | None = None) -> None:
        self._versions = versions

    def check(self, version: int) -> None:
        """Raise Outdated if ``version`` is not one of the expected ones."""
        if self._versions is not None and version not in self._versions:
            raise Outdated


ANY_VERSION = Expected()
NO_VERSION = Expected(frozenset())
