"""Forwarding and answering members' petitions (Art. 19)."""

from datetime import UTC, datetime

import pytest

from services.notifications.petitions.domain import Petition, PetitionStatus, PetitionStep, StepKind
from shared.kernel.actor import Subject
from shared.kernel.lifecycle import NotAllowedNow

NOW = datetime(2026, 12, 1, tzinfo=UTC)


def test_petition_can_be_forwarded_repeatedly_until_it_is_answered() -> None:
    petition = Petition("pet_1", "mem_1", "Title", "Text", NOW, NOW)
    forwarding, answer = (
        PetitionStep(kind=kind, at=NOW, by=Subject("i", "s"), text=None)
        for kind in (StepKind.FORWARDING, StepKind.ANSWER)
    )
    for step in (forwarding, forwarding, answer):
        petition.add_step(step)
    assert (petition.status, len(petition.steps)) == (PetitionStatus.ANSWERED, 3)
    with pytest.raises(NotAllowedNow):
        petition.add_step(forwarding)
