"""Removals: content that was blocked or erased, and access that was ended or reduced. A restore must not undo them.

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
Digest = Annotated[str, Field(pattern=r"^[0-9a-f]{64}$")]
EnumValue = Annotated[str, Field(pattern=r"^[a-z_]+$")]
"""A value of an enum, possibly one of a later release."""

_RANDOM_DIGITS = 8
"""How many of an id's last digits are random. The digits before them are a time and a counter."""


def derived_id(record_id: str, number: int = 1) -> str:
    """Return the id for a record that a restore creates in place of another, or as its ``number``-th copy.

    It sorts right after ``record_id``, so the list treats both records alike. A new id would look like a later change.
    """
    prefix, _, digits = record_id.partition("_")
    return f"{prefix}_{int(digits, 16) + number:032x}"


def origin_of(record_id: str) -> str:
    """Return the part that an id shares with those derived from it."""
    return record_id[:-_RANDOM_DIGITS]


def sql_origin_of(column: str) -> str:
    """Return ``origin_of`` as an SQL expression."""
    return f"left({column}, -{_RANDOM_DIGITS})"


class Removal(BaseModel, frozen=True):
    """A line of the removal list: the record ``id`` was blocked, erased, ended or reduced ``at`` that time.

    - ``kind``: the name of a ``RemovalKind``, possibly one of a later release.
    - ``published_at``: identifies the edition of a case's result, because a restore reuses edition numbers.
    - ``departures``: how often an officer has left.
    - ``entry_digest``: the SHA-256 of the id and the entry in ``GONGYUE_OFFICERS`` of an officer who was removed or
      lost a role. It identifies the person if the backup predates the record.
    - ``keep_webhooks``: the webhooks that outlive a mandate.

    For a reduced mandate, ``id`` is its holder's first mandate, because a backup may lack the later ones.

    - ``replaced_from``, ``replaced_until``: the period that the reduced mandate had left.
    - ``replacement_id``, ``scopes``, ``reads_all``, ``valid_until``: the mandate that replaced it.

    For a lost role:

    - ``permission``: the role, or the id of an external person's only case.
    - ``granted_at``: when the officer had received it.

    For a recusal or a challenged mediator:

    - ``person_digest``: the SHA-256 of the id and the person's subject.
    - ``member_id``, ``matter_ids``: the unit whose matters are hidden, or else the matters of the hidden case file.
    - ``matter_kinds``: the id prefixes of the hidden matters.
    - ``is_lifted``: whether the recusal no longer applies. This overrides its earlier lines.
    """

    kind: EnumValue
    id: RecordId
    at: AwareDatetime
    published_at: AwareDatetime | None = None
    departures: Annotated[int, Field(ge=0, lt=2**31)] = 0
    entry_digest: Digest | None = None
    keep_webhooks: tuple[RecordId, ...] = ()

    replaced_from: AwareDatetime | None = None
    replaced_until: AwareDatetime | None = None
    replacement_id: RecordId | None = None
    scopes: tuple[EnumValue, ...] = ()
    reads_all: bool = False
    valid_until: AwareDatetime | None = None

    permission: EnumValue | RecordId | None = None
    granted_at: AwareDatetime | None = None

    person_digest: Digest | None = None
    member_id: RecordId | None = None
    matter_ids: tuple[RecordId, ...] = ()
    matter_kinds: tuple[EnumValue, ...] = ()
    is_lifted: bool = False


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
