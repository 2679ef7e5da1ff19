"""``/v1/petitions``: members state wishes and demands, and the organ passes them on and answers them (Art. 19)."""

from collections.abc import Sequence
from typing import Annotated, Any

from fastapi import APIRouter, Depends, Query

from services.notifications.desk import NotificationsDesk
from services.notifications.petitions import store, usecases
from services.notifications.petitions.domain import Petition, PetitionStatus, Step, StepKind
from services.notifications.petitions.errors import AnswerUnchanged, PetitionsUnknown
from services.notifications.petitions.schemas import (
    AnswerPetitions,
    CorrectAnswer,
    ForwardPetitions,
    PetitionOut,
    PetitionsOut,
    SubmitPetition,
)
from shared.db.rows import from_row
from shared.db.searching import words_of
from shared.http.access import Access, role
from shared.http.declarations import declares
from shared.http.dependencies import id_path
from shared.http.kept_requests import KEPT
from shared.http.paging import CurrentPager, Page
from shared.http.route import WorkRoute
from shared.http.strict import Line
from shared.kernel.actor import Role, Scope
from shared.kernel.lifecycle import NotAllowedNow


class PetitionsDesk(NotificationsDesk):
    """Shows petitions."""

    def petition(self, petition: Petition) -> PetitionOut:
        """A petition with the steps that the caller may see."""
        return PetitionOut.of(petition, self.actor, self.url)


CurrentPetitionsDesk = Annotated[PetitionsDesk, Depends(PetitionsDesk.of_request)]

READERS = Access(roles=frozenset({Role.SECRETARY}), scope=Scope.CIRCULARS, former=True)
MEMBERS = Access(scope=Scope.CIRCULARS, seen_by=READERS)
SECRETARY = role(Role.SECRETARY, seen_by=READERS)

router = APIRouter(
    prefix="/v1/petitions", tags=["Pass on wishes and demands of members"], route_class=WorkRoute
)

PetitionId = Annotated[str, id_path("pet")]


def _seen_by(desk: PetitionsDesk) -> dict[str, Any]:
    return {} if desk.is_secretary else {"reader": desk.own_member}


@router.post("", dependencies=[Depends(MEMBERS)], status_code=201, summary="Submit a petition")
@declares(location=True)
async def submit_petition(body: SubmitPetition, desk: CurrentPetitionsDesk) -> PetitionOut:
    """A wish or demand of your unit. The secretary passes it on or answers it, and you get a notice of each step."""
    petition = await usecases.submit_petition(desk.work, desk.actor, body.title, body.text)
    return desk.created(desk.petition(petition))


@router.get("", dependencies=[Depends(READERS)], summary="Petitions, the latest first")
async def list_petitions(
    desk: CurrentPetitionsDesk,
    pager: CurrentPager,
    status: Annotated[
        PetitionStatus | None, Query(description="Only petitions with this status.")
    ] = None,
    q: Annotated[Line | None, Query(description="Words in the title.")] = None,
) -> Page[PetitionOut]:
    """The secretary sees all petitions, a unit its own and those of the units that have merged into it."""
    wanted = {"status": status, "words": words_of(q)}
    filters = _seen_by(desk) | {name: value for name, value in wanted.items() if value}
    return await pager.page(
        desk.reading,
        store.petitions_shown(frozenset(filters)),
        lambda row: desk.petition(from_row(Petition, row)),
        **filters,
    )


@router.get("/{petition_id}", dependencies=[Depends(READERS)], summary="One petition")
async def read_petition(petition_id: PetitionId, desk: CurrentPetitionsDesk) -> PetitionOut:
    """With every step of the organ."""
    return desk.petition(await store.get_petition(desk.reading, id=petition_id, **_seen_by(desk)))


@router.post(
    "/forwarding", dependencies=[Depends(SECRETARY)], summary="Record that petitions were forwarded"
)
@declares(NotAllowedNow, PetitionsUnknown)
async def forward_petitions(body: ForwardPetitions, desk: CurrentPetitionsDesk) -> PetitionsOut:
    """Petitions about the same subject can be forwarded together, also several times."""
    step = Step(
        kind=StepKind.FORWARDING,
        at=desk.work.now,
        by=desk.own_subject,
        text=body.text,
        department=body.department,
        receipt=body.receipt,
    )
    return await _taken(body.petitions, step, desk)


@router.post("/answer", dependencies=[Depends(SECRETARY)], summary="Answer petitions")
@declares(NotAllowedNow, PetitionsUnknown)
async def answer_petitions(body: AnswerPetitions, desk: CurrentPetitionsDesk) -> PetitionsOut:
    """All named petitions get the same answer. Only two secretaries can correct it."""
    step = Step(kind=StepKind.ANSWER, at=desk.work.now, by=desk.own_subject, text=body.text)
    return await _taken(body.petitions, step, desk)


@router.post(
    "/{petition_id}/correction",
    dependencies=[Depends(SECRETARY)],
    summary="Correct the answer to a petition",
    responses=KEPT,
)
@declares(AnswerUnchanged, approval=True)
async def correct_answer(
    petition_id: PetitionId, body: CorrectAnswer, desk: CurrentPetitionsDesk
) -> PetitionOut:
    """It needs a second secretary. The new answer is a further step, the former one stays, and the member is told."""
    step = Step(kind=StepKind.ANSWER, at=desk.work.now, by=desk.own_subject, text=body.text)
    return desk.petition(await usecases.correct_answer(desk.work, petition_id, step))


async def _taken(ids: Sequence[str], step: Step, desk: PetitionsDesk) -> PetitionsOut:
    taken = await usecases.take_step(desk.work, ids, step)
    return PetitionsOut(items=[desk.petition(one) for one in taken])
