"""Routes under ``/v1/me``: the caller's identity and permissions."""

from collections.abc import Sequence
from datetime import date
from typing import Annotated, Any, Literal

from fastapi import APIRouter, Depends, Query
from pydantic import Field

from services.membership.mandates import store
from services.membership.mandates.domain.disclaimers import OfficerRecord
from services.membership.mandates.schemas import MANDATE, MandateOut
from services.membership.members.api import CurrentContext
from services.membership.register.domain.mandate import effective_scopes
from shared.http.access.rules import SIGNED_IN
from shared.http.declarations import declares
from shared.http.responses.views import SUBJECT, SubjectOut, View, response_example
from shared.http.route import ServiceRoute
from shared.kernel.actor import Actor, Role, Scope

router = APIRouter(prefix="/v1/me", tags=["representatives"], route_class=ServiceRoute)

_EXAMPLE_MANDATE: dict[str, Any] = {
    **MANDATE,
    "may_read": sorted(Scope),
    "may_do": sorted(Scope),
    "is_used": True,
}


class OwnMandateOut(MandateOut):
    """A unit that you represent, and your permissions for it. For a former member, these permissions last only for a
    limited period.
    """

    model_config = response_example(_EXAMPLE_MANDATE)

    may_read: Annotated[
        Sequence[Scope], Field(description="The scopes in which you have read access.")
    ]
    may_do: Annotated[
        Sequence[Scope],
        Field(
            description="The scopes in which you can act for the unit. Empty while you have an officer role."
        ),
    ]
    is_used: Annotated[
        bool, Field(description="False until you call `POST /v1/me/sign-in` with this mandate.")
    ]
    is_disclaimed: Annotated[
        bool | None,
        Field(
            description="Whether you have disclaimed the mandate with `POST /v1/disclaimers`. Null unless you are an officer."
        ),
    ] = None


class OwnSummaryOut(View):
    """What a home page needs in order to skip the lists that are empty."""

    today: Annotated[date, Field(description="The date in the association's time zone.")]
    has_applications: Annotated[
        bool, Field(description="Whether you are a party to an application.")
    ]
    has_deletion_requests: Annotated[
        bool, Field(description="Whether there is a request to delete your personal data.")
    ]
    has_appointed_case: Annotated[
        bool, Field(description="Whether you were appointed from outside to decide a case.")
    ]
    alone_for: Annotated[
        list[str],
        Field(
            description="The ids of the members that you represent in all matters, and that have never had another representative and have no open invitation."
        ),
    ]


class MeOut(View):
    """The caller's identity, roles and mandates. Each operation's `x-access` states the role or scope that it
    requires.
    """

    model_config = response_example(
        {
            "object": "me",
            "subject": {**SUBJECT},
            "name": "张磊",
            "roles": [],
            "mandates": [_EXAMPLE_MANDATE],
            "summary": None,
        }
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
    summary: Annotated[OwnSummaryOut | None, Field(description="Null without `summary=true`.")] = (
        None
    )


@router.get("", dependencies=[Depends(SIGNED_IN)], summary="Get your identity and permissions")
@declares(remembered=True)
async def read_me(
    ctx: CurrentContext,
    summary: Annotated[bool, Query(description="Also return `summary`.")] = False,
) -> MeOut:
    """Returns your name, officer roles and mandates, for example for a portal's home page.

    The actions that you can currently take on a specific object are listed in that object's `allowed_actions`.
    """
    me = ctx.own_subject
    mandates = await ctx.db.rows(store.MANDATES_HELD, subject=me, day=None)
    officer_record = await store.read_office(ctx.db, me)
    names = [officer_record.name, *(row.name for row in reversed(mandates))]

    own_summary = None
    if summary and not ctx.actor.is_remembered:
        records = await store.own_records(ctx.db, ctx.actor)
        own_summary = OwnSummaryOut.from_row(
            records, has_appointed_case=officer_record.only_case is not None
        )

    return MeOut(
        summary=own_summary,
        subject=SubjectOut.of(me),
        name=next(filter(None, names), None),
        roles=sorted(ctx.actor.roles),
        mandates=[_own_mandate_view(row, ctx.actor, officer_record) for row in mandates],
    )


@router.post(
    "/sign-in",
    dependencies=[Depends(SIGNED_IN)],
    status_code=204,
    summary="Report that you have signed in",
)
@declares(remembered=True)
async def report_sign_in(ctx: CurrentContext) -> None:
    """Marks your valid mandates as used, so that registrars see in `/v1/member-access` that your members have signed
    in. A frontend calls this when `/v1/me` has a mandate whose `is_used` is false.

    This operation does not sign you in. For that, see [how to get an access token](/docs#token).

    Only the first use is recorded, because later times could reveal who wrote an anonymous complaint.
    """
    if not ctx.actor.roles:
        mandates = await ctx.db.rows(store.MANDATES_HELD, subject=ctx.own_subject, day=None)
        await store.note_first_use(ctx.tx, [row.id for row in mandates])


def _own_mandate_view(row: Any, actor: Actor, office: OfficerRecord) -> OwnMandateOut:
    is_officer = bool(actor.roles or office.only_case)
    may_read, may_do = effective_scopes(
        row.scopes, reads_all=row.reads_all, is_member=row.is_member, is_officer=bool(actor.roles)
    )
    return OwnMandateOut.from_row(
        row,
        object="mandate",
        scopes=sorted(row.scopes),
        may_read=may_read,
        may_do=may_do,
        is_used=row.first_used_at is not None,
        is_disclaimed=row.member_id in office.disclaimed if is_officer else None,
    )
