"""``/v1/officers``: who works for the organ. Two people decide it (house rule ``organ.four_eyes``)."""

from collections.abc import Sequence
from hashlib import sha256
from typing import Annotated, Literal

from fastapi import APIRouter, Depends
from pydantic import Field

from services.membership.members.api import CurrentContext
from services.membership.officers.domain import DECIDERS, address_typed
from services.membership.officers.errors import (
    AccountTaken,
    KeptInSettings,
    LastOfficer,
    NoOffice,
    NotAnAddress,
)
from services.membership.officers.store import ALL, officer_in, read_officers
from services.membership.officers.usecases import Office, Staffing, officer_among, report_code
from shared.contracts.membership import CodeUse
from shared.http.access import SIGNED_IN, role
from shared.http.approvals import PENDING_APPROVAL
from shared.http.declarations import declares
from shared.http.dependencies import id_path
from shared.http.etags import RequiredIfMatch
from shared.http.paging import CurrentPager, Page
from shared.http.route import ServiceRoute
from shared.http.strict import Body, Line, Sub
from shared.http.throttling import Quota
from shared.http.views import View, sent
from shared.kernel.actor import TOKEN_ROLES, Role, Subject
from shared.kernel.errors import NotFound
from shared.kernel.ids import id_pattern
from shared.kernel.officer import Officer

OFFICERS = role(*TOKEN_ROLES)
READ, DECIDE = [Depends(OFFICERS)], [Depends(role(*DECIDERS, seen_by=OFFICERS))]
OfficerId = Annotated[str, id_path("ofc")]
GivenRole = Literal[
    "registrar", "secretary", "case_officer", "mediator", "ballot_officer", "operator"
]
Account = Annotated[Sub, Field(description="The e-mail address, or `sub` at your own provider.")]

router = APIRouter(prefix="/v1/officers", tags=["Officers"], route_class=ServiceRoute)


class _WithOffice(Body):
    roles: Annotated[
        list[GivenRole],
        Field(default_factory=list, max_length=6, description="None with your own provider."),
    ]
    only_case: Annotated[
        str | None,
        Field(
            pattern=id_pattern("cas"),
            max_length=64,
            description="The one case of a person from outside.",
        ),
    ] = None

    def office(self) -> Office:
        """Both fields."""
        return [Role(one) for one in self.roles], self.only_case


class _Person(Body):
    name: Line
    account: Account


class AppointOfficer(_WithOffice, _Person):
    """An officer, or a person from outside who decides or reviews one case."""

    model_config = sent(
        {"name": "李敏", "account": "li@association.example", "roles": ["registrar"]}
    )


class _OtherPerson(Body):
    name: Line | None = None
    account: Account | None = None


class ChangeOfficer(_WithOffice, _OtherPerson):
    """Leave out what stays. `roles` and `only_case` are replaced together."""

    model_config = sent({"account": "li.min@association.example"})


class OfficerOut(View):
    """A person who works for the organ, or did so."""

    id: str
    object: Literal["officer"] = "officer"
    url: str
    status: Annotated[
        Literal["in_office", "for_one_case", "left"],
        Field(description="`for_one_case` also after that case, which only its service knows."),
    ]
    name: str
    sub: Annotated[str, Field(description="In tokens. It stays if the account changes.")]
    account: str
    roles: Annotated[
        Sequence[Literal[GivenRole, "authority"]] | None,
        Field(description="Null if they come from your own provider."),
    ]
    only_case: str | None
    set_as: Annotated[str | None, Field(description="The person's entry in `GONGYUE_OFFICERS`.")]
    departures: Annotated[int, Field(description="How often the person has left office.")]
    allowed_actions: Sequence[str]


class OfficerNameOut(View):
    """`digest`: the SHA-256 of the `sub` of an officer, so that only those who know an account learn whose it is."""

    digest: str
    name: str
    has_left: Annotated[
        bool, Field(description="Show this to an officer who confirms what this one has entered.")
    ]


class OfficerNamesOut(View):
    """The names that stand for accounts."""

    items: Sequence[OfficerNameOut]


def _staffing(ctx: CurrentContext) -> Staffing:
    return Staffing(ctx.tx, ctx.actor, ctx.suite.signs_in_by_mail)


def _subject(ctx: CurrentContext, account: str) -> Subject:
    return ctx.issuer.subject(address_typed(account) if ctx.suite.signs_in_by_mail else account)


def _listed(ctx: CurrentContext, one: Officer) -> OfficerOut:
    can_leave = (one.roles or one.only_case) and not one.has(Role.AUTHORITY)
    actions = ["change", "dismissal"] if can_leave else ["change"]
    present = "for_one_case" if one.only_case and not one.roles else "in_office"
    return OfficerOut.from_row(
        one,
        object="officer",
        url=f"{ctx.url}/v1/officers/{one.id}",
        status=present if one.is_in_office else "left",
        sub=one.subject.sub,
        roles=None if one.roles is None else sorted(given.value for given in one.roles),
        allowed_actions=actions if ctx.actor.has(*DECIDERS) else [],
    )


def _shown(ctx: CurrentContext, one: Officer) -> OfficerOut:
    return ctx.versioned(_listed(ctx, one), one.version)


class ReportCode(Body):
    """What you do. It has no code: only sign-in knows them."""

    model_config = sent({"what": "printed"})

    what: CodeUse
    officer_id: Annotated[
        str | None, Field(pattern=id_pattern("ofc"), description="With `given`: the colleague.")
    ] = None


@router.post(
    "/self/codes",
    dependencies=[Depends(SIGNED_IN), Depends(Quota(per_hour=20))],
    status_code=204,
    summary="Tell all officers of a code or a new phone",
)
@declares(NotFound)
async def report_officer_code(body: ReportCode, ctx: CurrentContext) -> None:
    """Sign-in by e-mail calls this in your name before it shows codes or takes a new phone. 404 if you are no officer."""
    await report_code(ctx.tx, ctx.own_subject, body.what, body.officer_id)


@router.get("", dependencies=READ, summary="List the officers")
async def list_officers(ctx: CurrentContext, pager: CurrentPager) -> Page[OfficerOut]:
    """Also those who have left."""
    return await pager.page(ctx.db, ALL, lambda row: _listed(ctx, officer_in(row)))


@router.get("/names", dependencies=[Depends(SIGNED_IN)], summary="The names of officers")
async def list_officer_names(ctx: CurrentContext) -> OfficerNamesOut:
    """For pages that show who did something. An officer without a name is left out."""
    return OfficerNamesOut(
        items=[
            OfficerNameOut(
                digest=sha256(one.subject.sub.encode()).hexdigest(),
                name=one.name,
                has_left=not one.is_in_office,
            )
            for one in await read_officers(ctx.db)
            if one.name not in one.accounts
        ]
    )


@router.get("/self", dependencies=[Depends(SIGNED_IN)], summary="Your own entry as an officer")
@declares(NotFound)
async def read_own_office(ctx: CurrentContext) -> OfficerOut:
    """404 if you never were an officer. Sign-in by e-mail asks this, and puts `sub` and `roles` into the token."""
    own = ctx.own_subject
    for one in await read_officers(ctx.db):
        if own.issuer == one.subject.issuer and own.sub in one.accounts:
            return _shown(ctx, one)
    raise NotFound


@router.get("/{officer_id}", dependencies=READ, summary="Read an officer")
async def read_officer(officer_id: OfficerId, ctx: CurrentContext) -> OfficerOut:
    """Name, account and roles."""
    return _shown(ctx, officer_among(await read_officers(ctx.db), officer_id))


@router.post(
    "",
    dependencies=DECIDE,
    status_code=201,
    summary="Appoint an officer",
    responses=PENDING_APPROVAL,
)
@declares(
    AccountTaken,
    KeptInSettings,
    LastOfficer,
    NoOffice,
    NotAnAddress,
    etag=True,
    location=True,
    approval=True,
)
async def appoint_officer(body: AppointOfficer, ctx: CurrentContext) -> OfficerOut:
    """Another secretary or registrar must agree. With a case and no role, the person sees only this case.

    With your own provider, this gives an account a name, or a case.
    """
    made = await _staffing(ctx).appoint(_subject(ctx, body.account), body.name, body.office())
    return ctx.created(_shown(ctx, made))


@router.patch(
    "/{officer_id}", dependencies=DECIDE, summary="Change an officer", responses=PENDING_APPROVAL
)
@declares(
    AccountTaken, KeptInSettings, LastOfficer, NoOffice, NotAnAddress, etag=True, approval=True
)
async def change_officer(
    officer_id: OfficerId, body: ChangeOfficer, expected: RequiredIfMatch, ctx: CurrentContext
) -> OfficerOut:
    """Another secretary or registrar must agree, unless only the name changes. With a new address, the person keeps all cases."""
    account = _subject(ctx, body.account).sub if body.account else None
    office = body.office() if body.model_fields_set & {"roles", "only_case"} else None
    changed = await _staffing(ctx).change(officer_id, body.name, account, office, expected)
    return _shown(ctx, changed)


@router.post(
    "/{officer_id}/dismissal",
    dependencies=DECIDE,
    summary="Let an officer go",
    responses=PENDING_APPROVAL,
)
@declares(KeptInSettings, LastOfficer, etag=True, approval=True)
async def dismiss_officer(officer_id: OfficerId, ctx: CurrentContext) -> OfficerOut:
    """When another secretary or registrar agrees, the officer is out within seconds, also with a token that is still valid."""
    return _shown(ctx, await _staffing(ctx).dismiss(officer_id))
