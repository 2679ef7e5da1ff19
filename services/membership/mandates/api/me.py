"""The ``/v1/me`` route, which returns the caller's identity and permissions."""

from collections.abc import Sequence
from typing import Annotated, Any, Literal

from fastapi import APIRouter, Depends
from pydantic import Field

from services.membership.mandates import store
from services.membership.mandates.api.first_use import CurrentNoteUse
from services.membership.mandates.schemas import MANDATE, MandateOut
from services.membership.members.api import CurrentContext
from services.membership.register.domain.mandate import effective_scopes
from shared.http.access import SIGNED_IN
from shared.http.route import ServiceRoute
from shared.http.views import SUBJECT, SubjectOut, View, response_example
from shared.kernel.actor import Actor, Role, Scope

router = APIRouter(prefix="/v1/me", tags=["representatives"], route_class=ServiceRoute)

_UNIT: dict[str, Any] = {**MANDATE, "may_read": sorted(Scope), "may_do": sorted(Scope)}


class OwnMandateOut(MandateOut):
    """A unit that you represent, and your permissions for it. For a former member, these permissions last only for a
    limited period.
    """

    model_config = response_example(_UNIT)

    may_read: Annotated[
        Sequence[Scope], Field(description="The scopes in which you have read access.")
    ]
    may_do: Annotated[
        Sequence[Scope],
        Field(
            description="The scopes in which you can act for the unit. Empty while you have an officer role."
        ),
    ]


class MeOut(View):
    """The caller's identity, roles and mandates. Each operation's `x-access` states the role or scope that it
    requires.
    """

    model_config = response_example(
        {"object": "me", "subject": {**SUBJECT}, "name": "张磊", "roles": [], "mandates": [_UNIT]}
    )

    object: Literal["me"] = "me"
    subject: SubjectOut
    name: Annotated[
        str | None,
        Field(
            description="Your name as an officer, or else the name in your latest mandate. Null if you have neither."
        ),
    ]
    roles: Annotated[Sequence[Role], Field(description="Your roles as an officer.")]
    mandates: Sequence[OwnMandateOut]


@router.get("", dependencies=[Depends(SIGNED_IN)], summary="Get your identity and permissions")
async def read_me(ctx: CurrentContext, note_use: CurrentNoteUse) -> MeOut:
    """Returns your name, officer roles and mandates, for example for a portal's home page.

    The actions that you can currently take on a specific object are listed in that object's `allowed_actions`.
    """
    me = ctx.own_subject
    held = await ctx.db.rows(store.MANDATES_HELD, subject=me, day=None)
    note_use(held)
    in_office = await ctx.db.value(
        "SELECT name FROM officers WHERE subject = :subject", subject=str(me)
    )
    names = [in_office, *(row.name for row in reversed(held))]
    return MeOut(
        subject=SubjectOut.of(me),
        name=next(filter(None, names), None),
        roles=sorted(ctx.actor.roles),
        mandates=[_mandate(row, ctx.actor) for row in held],
    )


def _mandate(row: Any, actor: Actor) -> OwnMandateOut:
    reads, does = effective_scopes(
        row.scopes, reads_all=row.reads_all, is_member=row.is_member, is_officer=bool(actor.roles)
    )
    return OwnMandateOut.from_row(
        row, object="mandate", scopes=sorted(row.scopes), may_read=reads, may_do=does
    )
