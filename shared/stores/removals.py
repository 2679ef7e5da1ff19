"""Removals: content that was blocked or erased, and access that was ended. A restore must not undo them.

Each service declares its kinds of removal. ``gongyue backup`` lists them, and ``gongyue restore`` repeats them.
"""

from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass
from typing import Annotated

from pydantic import AwareDatetime, BaseModel, Field

from shared.db.transaction import Transaction
from shared.kernel.actor import Subject
from shared.kernel.text import Text

REASON = "恢复备份后重新执行 (repeated after a restore)"
"""Stands in for the original reason, which may contain personal data and so is not listed."""

RESTORE = Subject("gongyue", "restore")
"""Stands in for the person who made the removal."""

RecordId = Annotated[str, Field(pattern=r"^[a-z]{3}_[0-9a-f]{32}$")]


class Removal(BaseModel, frozen=True):
    """A line of the removal list: the record ``id`` was blocked, erased or ended ``at`` that time.

    - ``kind``: the name of a ``RemovalKind``, possibly one of a later release.
    - ``published_at``: identifies the edition of a case's result, because a restore reuses edition numbers.
    - ``departures``: how often an officer has left.
    - ``entry_digest``: the SHA-256 of the id and the entry in ``GONGYUE_OFFICERS`` of an officer who was removed on
      the page. It identifies the person if the backup predates the record.
    - ``keep_webhooks``: the webhooks that outlive a mandate.
    """

    kind: Annotated[str, Field(pattern=r"^[a-z_]+$")]
    id: RecordId
    at: AwareDatetime
    published_at: AwareDatetime | None = None
    departures: Annotated[int, Field(ge=0, lt=2**31)] = 0
    entry_digest: Annotated[str, Field(pattern=r"^[0-9a-f]{64}$")] | None = None
    keep_webhooks: tuple[RecordId, ...] = ()


@dataclass(frozen=True, slots=True)
class Repeated:
    """The listed removals that a database lacked, and what the operator must do as a result."""

    removals: Sequence[Removal]
    advice: Sequence[Text] = ()


@dataclass(frozen=True, slots=True, kw_only=True)
class RemovalKind:
    """One kind of removal in a service.

    - ``query``: selects all removals of this kind, with the fields of ``Removal`` except ``kind``. Its column
      ``label`` is only shown to the operator.
    - ``repeat``: carries out those of the listed removals that the database lacks, without approval or notices.
    """

    name: str
    title: Text
    query: str
    repeat: Callable[[Transaction, Sequence[Removal]], Awaitable[Repeated]]
