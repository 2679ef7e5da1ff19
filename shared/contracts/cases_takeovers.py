"""Events of the cases service about officers who are away."""

from typing import Literal

from shared.contracts.base import Classification, Event


class ColleagueSteppedIn(
    Event,
    type="cases.work.taken_over.v1",
    aggregate="work",
    about="turn_id",
    classification=Classification.CONFIDENTIAL,
):
    """A colleague has taken over a matter from the person who signs in with ``email``. Or one is ``sought`` for it."""

    turn_id: str
    email: str
    kind: Literal["disputes", "violation-cases"]
    matter_id: str
    stand_in: Literal["sought", "found"]
