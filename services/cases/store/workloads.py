"""What one officer or mediator has taken on."""

from collections.abc import Sequence
from typing import Any

from services.cases.domain.lifecycle import Procedure
from services.cases.store.outsiders import taken_on_by
from services.cases.store.queries import kind_of, visible_matters
from services.cases.store.visibility import CallerTraits, caller
from shared.db.work import Reading
from shared.kernel.actor import Actor, Subject
from shared.kernel.errors import NotFound


async def get_subject(reading: Reading, officer_id: str) -> Subject:
    """The person behind an entry of the officers. Raises NotFound."""
    subject = await reading.value("SELECT subject FROM officers WHERE id = :id", id=officer_id)
    if subject is None:
        raise NotFound
    return Subject.parse(subject)


async def matters_of(
    reading: Reading, person: Subject, procedure: Procedure, actor: Actor
) -> Sequence[Any]:
    """The open matters of one kind that ``person`` has taken on and ``actor`` can see, the next last day first."""
    return await reading.rows(
        visible_matters(CallerTraits.of(actor), frozenset({"ids"}), by_last_day=True),
        ids=await taken_on_by(reading, person),
        **kind_of(procedure),
        **caller(actor, procedure.prefix),
    )


async def mediations_of(reading: Reading, person: Subject) -> Sequence[Any]:
    """The ``id`` and the ``due_on`` of each running mediation of a person, and whether a stand-in ``is_sought``."""
    return await reading.rows(
        """
        SELECT p.matter_id AS id, d.due_on, EXISTS (
            SELECT FROM participants WHERE matter_id = p.matter_id AND capacity = 'mediator_pool'
        ) AS is_sought
        FROM participants AS p JOIN deadlines AS d USING (matter_id)
        WHERE p.holder = :holder AND p.capacity = 'mediator' AND p.until IS NULL
          AND d.rule = 'dispute.mediation_term' AND d.met_at IS NULL AND d.missed_at IS NULL
        ORDER BY p.matter_id
        """,
        holder=str(person),
    )
