"""Events of the cases service about officers who are away."""

from shared.contracts.base import Classification, Event


class ColleagueSteppedIn(
    Event,
    type="cases.work.taken_over.v1",
    aggregate="work",
    about="turn_id",
    classification=Classification.CONFIDENTIAL,
):
    """A colleague has taken over a matter from the person who signs in with ``email``. Unless ``is_taken``, one is only sought."""

    turn_id: str
    email: str
    kind: str
    matter_id: str
    is_taken: bool
