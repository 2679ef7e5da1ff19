"""The routes ``/v1/<service>-agenda``: each service lists what falls due in its part. Pages and calendars join the parts."""

from collections.abc import Awaitable, Callable, Iterable, Sequence
from dataclasses import replace
from datetime import date, datetime, timedelta
from typing import Annotated, Any, Literal

from fastapi import APIRouter, Depends, Path, Query, Request
from pydantic import AwareDatetime, Field, StringConstraints

from shared.db.calendars import end_calendar, open_calendar, owner_of
from shared.db.mandates import Represented
from shared.db.transaction import Reader
from shared.http.access import PUBLIC_ACCESS, Access
from shared.http.declarations import declares
from shared.http.dependencies import CurrentActor, CurrentReader, CurrentTransaction, PublicUrl
from shared.http.route import ServiceRoute
from shared.http.strict import NOT_A_NUMBER, Body
from shared.http.views import BasisOut, View, sent, shown
from shared.http.withheld import WithheldActions, WithheldOut
from shared.kernel.actor import TOKEN_ROLES, Actor, Former, Scope
from shared.kernel.agenda import LONG_AGO, Due, Span
from shared.kernel.errors import NotFound
from shared.kernel.terms import civil_day, end_of

DAYS = 90
DEFAULT_LIMIT, MOST = 100, 500
RANDOM = r"^[A-Za-z0-9_-]{43}$"

Coming = Callable[[Reader, Actor, Span], Awaitable[Sequence[Due]]]
"""What falls due, as far as a caller can see it. It can contain more than the span."""

Limit = Annotated[
    int,
    Query(
        ge=1,
        le=MOST,
        description="The maximum number of items. There are more if these end at the same time.",
    ),
]
After = Annotated[
    Annotated[AwareDatetime, NOT_A_NUMBER] | None,
    Query(description="`until` of the previous answer, to get what falls due later."),
]
About = Annotated[
    str | None,
    Query(
        pattern=r"^[a-z-]{1,30}/[a-z0-9_]{1,60}$",
        description="Only what concerns one object: its path below `/v1`, such as `disputes/dsp_…`.",
    ),
]
Overdue = Annotated[
    bool,
    Query(
        description="Also the duties that stay after their term until they are done. See `then`."
    ),
]


class OpenCalendar(Body):
    """The secret of a calendar address: 32 random bytes in URL-safe base64, without padding."""

    model_config = sent({"secret": "n4bQgYhMfWWaL-qgxVrQFaO_TxsrC4Is0V1sFbDwCgg"})

    secret: Annotated[str, StringConstraints(pattern=RANDOM)]


class DueOut(BasisOut):
    """A deadline, and what happens by itself if nobody acts before its end."""

    url: str
    title_zh: str | None
    title_en: str | None
    due_on: Annotated[date, Field(description="The last day.")]
    ends_at: datetime
    binds: Annotated[list[str], Field(description="Who must act or can act until then.")]
    is_mine: Annotated[bool, Field(description="True if this includes you or your unit.")]
    then: Annotated[
        str | None,
        Field(
            description="What the service does then. Null: only the chance to act is over. "
            "`review`: nothing; a person says whether it is done. "
            "`waiting`, `second_officer` (only with `overdue=true`): nothing; the item stays until it is done, also after its last day."
        ),
    ]
    reminders: list[datetime]
    withheld_actions: WithheldActions = ()
    waits_for: Annotated[
        str | None,
        Field(
            description="Set if it is not your turn, also if `is_mine` is true. Who or what comes first: `other_party`, "
            "`mediator_pool`, the `opening` of a ballot, an `other_proposal`, or only `time`."
        ),
    ] = None


class AgendaOut(View):
    """Everything that falls due until ``until``, the next first."""

    model_config = shown(
        {
            "object": "agenda",
            "until": "2027-01-14T16:00:00Z",
            "has_more": False,
            "items": [
                {
                    "url": "https://gongyue.example/v1/disputes/dsp_019a0c5f3b7e7c4d8a21f0e5d6c7b8c1",
                    "title_zh": "关于搜索结果排序的争议。",
                    "title_en": None,
                    "rule": "dispute.answer_term",
                    "article": "21",
                    "rulebook_version": 1,
                    "due_on": "2026-10-31",
                    "ends_at": "2026-10-31T16:00:00Z",
                    "binds": ["party"],
                    "is_mine": True,
                    "then": "ending",
                    "reminders": ["2026-10-16T01:00:00Z", "2026-10-31T01:00:00Z"],
                }
            ],
        }
    )

    object: Literal["agenda"] = "agenda"
    until: datetime
    has_more: Annotated[
        bool, Field(description="True if more follows. Send `until` as `after` to get it.")
    ]
    items: list[DueOut]


def agenda_router(service: str, allowed: Access, coming: Coming) -> APIRouter:
    """The agenda of ``service`` for the callers that are ``allowed``, and their calendars."""
    router = APIRouter(
        prefix=f"/v1/{service}-agenda", tags=["See what falls due"], route_class=ServiceRoute
    )
    own = [Depends(allowed)]

    @router.get("", name=f"read_{service}_agenda", summary="What falls due", dependencies=own)
    async def read_agenda(
        db: CurrentReader,
        actor: CurrentActor,
        public_url: PublicUrl,
        days: Annotated[int, Query(ge=1, le=366)] = DAYS,
        mine: Annotated[bool, Query(description="Only what you or your unit can act on.")] = False,
        limit: Limit = DEFAULT_LIMIT,
        after: After = None,
        about: About = None,
        overdue: Overdue = False,
    ) -> AgendaOut:
        """What happens in the next days if nobody acts, as far as you can see it."""
        until = await _end_of_day(db, days)
        span = Span(until, limit, after or LONG_AGO, mine, about, overdue)
        return _agenda(span, await coming(db, actor, span), public_url, db)

    _add_calendar(router, service, allowed, coming)
    return router


def _add_calendar(router: APIRouter, service: str, allowed: Access, coming: Coming) -> None:
    # An officer keeps the address when the roles change, so each service must know it.
    owners = replace(allowed, roles=TOKEN_ROLES)
    own: dict[str, Any] = {"status_code": 204, "dependencies": [Depends(owners)]}
    everyone = [Depends(PUBLIC_ACCESS)]

    @router.put("/calendar", name=f"open_{service}_calendar", summary="Open a calendar", **own)
    async def open_own_calendar(
        body: OpenCalendar, tx: CurrentTransaction, actor: CurrentActor
    ) -> None:
        """Programs can read it at `calendar/{secret}` without a token. Your previous secret ends."""
        await open_calendar(tx, actor, body.secret)

    @router.delete("/calendar", name=f"end_{service}_calendar", summary="End a calendar", **own)
    async def end_own_calendar(tx: CurrentTransaction, actor: CurrentActor) -> None:
        """Its secret is no longer valid."""
        await end_calendar(tx, actor)

    @router.get(
        "/calendar/{secret}",
        name=f"read_{service}_calendar",
        summary="Read a calendar",
        dependencies=everyone,
    )
    @declares(NotFound)
    async def read_calendar(
        secret: Annotated[str, Path(pattern=RANDOM)],
        request: Request,
        db: CurrentReader,
        public_url: PublicUrl,
        limit: Limit = MOST,
        after: After = None,
    ) -> AgendaOut:
        """What binds its owner by name, as a representative or in today's roles, without titles: other companies store calendars.

        Roles from your own provider do not count, because the suite does not hear when they end.
        """
        represented = request.app.state.service.represented
        owner, mine = await _owner(db, secret, allowed, represented)
        until = await _end_of_day(db, DAYS)
        span = Span(until, limit, after or LONG_AGO, mine)
        found = await coming(db, owner, span)
        return _agenda(span, found, public_url, db, with_titles=False)


async def _owner(
    db: Reader, secret: str, allowed: Access, represented: Represented
) -> tuple[Actor, bool]:
    """The owner of a calendar, and whether it has only duties. Raises NotFound, also if its mandate has ended."""
    owner, is_officer = await owner_of(db, secret) or (None, False)
    if owner is None or owner.subject is None:
        raise NotFound
    if owner.member_id is not None:
        given = owner.subject, allowed.scope or Scope.ALL, Former(allowed.former), owner.member_id
        if not await represented(db, *given):
            raise NotFound
    return owner, is_officer or owner.member_id is not None


async def _end_of_day(db: Reader, days: int) -> datetime:
    return end_of(await db.read_today() + timedelta(days=days), db.zone)


def _agenda(
    span: Span, found: Iterable[Due], url: str, db: Reader, *, with_titles: bool = True
) -> AgendaOut:
    wanted, until = span.first_of(found)
    items = [
        DueOut(
            **BasisOut.of(due.basis).model_dump(),
            url=f"{url}/v1/{due.path}",
            title_zh=due.title_zh if with_titles else None,
            title_en=due.title_en if with_titles else None,
            due_on=civil_day(due.ends_at - due.ends_at.resolution, db.zone),
            ends_at=due.ends_at,
            binds=list(due.binds),
            is_mine=due.is_mine,
            then=due.then,
            reminders=list(due.reminders),
            withheld_actions=WithheldOut.all_of(due.withheld),
            waits_for=due.waits_for,
        )
        for due in wanted
    ]
    return AgendaOut(until=until, has_more=until < span.until, items=items)
