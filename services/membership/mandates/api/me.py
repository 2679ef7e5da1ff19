"""``/v1/me``: who the caller is, and what it may do."""

from collections.abc import Sequence
from typing import Annotated, Any, Literal

from fastapi import APIRouter, Depends
from pydantic import Field

from services.membership.mandates import store
from services.membership.mandates.schemas import MANDATE, MandateOut
from services.membership.members.api import CurrentContext
from services.membership.register.domain.mandate import powers_of
from shared.http.access import SIGNED_IN
from shared.http.route import ServiceRoute
from shared.http.views import SUBJECT, SubjectOut, View, shown
from shared.kernel.actor import Actor, Role, Scope

router = APIRouter(prefix="/v1/me", tags=["representatives"], route_class=ServiceRoute)

_UNIT: dict[str, Any] = {**MANDATE, "may_read": sorted(Scope), "may_do": sorted(Scope)}


class OwnMandateOut(MandateOut):
    """A unit that you represent, and what you may do for it. A former member keeps these rights only for a term."""

    model_config = shown(_UNIT)

    may_read: Annotated[Sequence[Scope], Field(description="The scopes in which you can read.")]
    may_do: Annotated[
        Sequence[Scope],
        Field(description="The scopes in which you can act. None while you have a role."),
    ]


class MeOut(View):
    """The caller. `x-access` of an operation names the role or the scope that it needs."""

    model_config = shown(
        {"object": "me", "subject": {**SUBJECT}, "name": "张磊", "roles": [], "mandates": [_UNIT]}
    )

    object: Literal["me"] = "me"
    subject: SubjectOut
    name: Annotated[
        str | None, Field(description="As an officer, else in your latest mandate. Null: neither.")
    ]
    roles: Annotated[Sequence[Role], Field(description="Your roles as an officer.")]
    mandates: Sequence[OwnMandateOut]


@router.get("", dependencies=[Depends(SIGNED_IN)], summary="Who you are, and what you may do")
async def read_me(ctx: CurrentContext) -> MeOut:
    """For the first page of a portal. What you can do with one object now is in its `allowed_actions`."""
    me = ctx.own_subject
    held = await ctx.db.rows(store.MANDATES_HELD, subject=me, day=None)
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
    reads, does = powers_of(
        row.scopes, reads_all=row.reads_all, is_member=row.is_member, is_officer=bool(actor.roles)
    )
    return OwnMandateOut.from_row(
        row, object="mandate", scopes=sorted(row.scopes), may_read=reads, may_do=does
    )
