"""Routes with which registrars check the names that members enter, and the public reads the names on documents."""

from datetime import date, datetime
from typing import Annotated, Any, Literal

from fastapi import APIRouter, Depends, Query
from pydantic import Field

from services.membership.members.api import CurrentContext
from services.membership.members.domain.declared_names import NameStatus, name_status
from services.membership.members.store import declared_names as store
from services.membership.names import usecases
from services.membership.names.domain import corrected_details, names_for_documents
from services.membership.names.errors import NameAlreadyChecked
from services.membership.names.store import read_identities, read_recorded_names
from services.membership.register.api import REGISTRAR, MemberId
from shared.contracts import base
from shared.http.access.rules import PUBLIC_ACCESS
from shared.http.declarations import declares
from shared.http.dependencies import id_path
from shared.http.lists.paging import CurrentPager, Page
from shared.http.responses.views import LONG_AGO, MEMBER_ID, URL, View, response_example
from shared.http.route import ServiceRoute
from shared.http.strict import CLEANED, Moment
from shared.kernel.errors import NotFound
from shared.kernel.pending import OfficerIsConcerned

router = APIRouter(
    prefix="/v1/declared-names",
    tags=["members"],
    dependencies=[Depends(REGISTRAR)],
    route_class=ServiceRoute,
)
public_router = APIRouter(
    prefix="/v1/members",
    tags=["members"],
    dependencies=[Depends(PUBLIC_ACCESS)],
    route_class=ServiceRoute,
)
register_router = APIRouter(
    prefix="/v1/register",
    tags=["register"],
    dependencies=[Depends(PUBLIC_ACCESS)],
    route_class=ServiceRoute,
)

NameId = Annotated[str, id_path("nam")]
_NewName = Annotated[str | None, Field(description="Null if this name needs no check.")]
_EXAMPLE_ID = "nam_019a0c5f3b7e7c4d8a21f0e5d6c7b8ae"


class DeclaredNameOut(View):
    """A new name that a member has entered itself. It is valid at once, and a registrar checks it afterwards."""

    model_config = response_example(
        {
            "id": _EXAMPLE_ID,
            "object": "declared_name",
            "url": f"{URL}/declared-names/{_EXAMPLE_ID}",
            "member_id": MEMBER_ID,
            "legal_name_zh": "北京示例数据科技有限公司",
            "legal_name_en": None,
            "effective_on": "2026-03-10",
            "declared_at": LONG_AGO,
            "status": "unchecked",
        }
    )

    id: str
    object: Literal["declared_name"] = "declared_name"
    url: str
    member_id: str
    legal_name_zh: _NewName
    legal_name_en: _NewName
    effective_on: date
    declared_at: datetime
    status: NameStatus


class NameStatusOut(View):
    """Whether a registrar has checked the name on a document."""

    model_config = response_example({"object": "name_status", "status": "confirmed"})

    object: Literal["name_status"] = "name_status"
    status: NameStatus


class RecordedNameOut(View):
    """A member's names on the documents that were issued after `recorded_at`."""

    legal_name_zh: str
    legal_name_en: str
    recorded_at: datetime
    status: Annotated[NameStatus, Field(description="Never `rejected`.")]


class CorrectedDetailOut(View):
    """A name that was rejected, or an identifier that was corrected, with the time in which documents got it."""

    field: Annotated[str, Field(description="`legal_name_zh`, `legal_name_en` or `identifier`.")]
    issued_after: datetime
    issued_until: datetime | None
    corrected_at: Annotated[
        datetime | None, Field(description="Null if the time was not recorded.")
    ]


class RecordedMemberOut(View):
    """A current or former member, with its current identifier and its names, oldest first."""

    id: str
    identifier: str
    names: list[RecordedNameOut]
    corrections: list[CorrectedDetailOut]


class RecordedMembersOut(View):
    """The recorded names of the requested members."""

    model_config = response_example(
        {
            "items": [
                {
                    "id": MEMBER_ID,
                    "identifier": "91110000600037341L",
                    "names": [
                        {
                            "legal_name_zh": "北京示例网络科技有限公司",
                            "legal_name_en": "Beijing Example Network Technology Co., Ltd.",
                            "recorded_at": LONG_AGO,
                            "status": "confirmed",
                        }
                    ],
                    "corrections": [],
                }
            ]
        }
    )

    items: list[RecordedMemberOut]


@router.get("", summary="List members' new names that await a check")
async def list_declared_names(ctx: CurrentContext, pager: CurrentPager) -> Page[DeclaredNameOut]:
    """Lists the names that members have entered and that no registrar has confirmed or rejected, oldest first.

    A scheduled name that was replaced before its day, or whose member left before then, is not listed.
    """
    return await pager.page(ctx.db, store.UNCHECKED, lambda row: _view(row, ctx.url))


@router.get("/{name_id}", summary="Get a member's new name")
@declares(NotFound)
async def read_declared_name(name_id: NameId, ctx: CurrentContext) -> DeclaredNameOut:
    """Returns a name that a member has entered, with the result of its check."""
    return _view(await store.get_declared_name(ctx.db, name_id), ctx.url)


@router.post("/{name_id}/confirmation", summary="Confirm a member's new name")
@declares(NameAlreadyChecked, NotFound, OfficerIsConcerned)
async def confirm_name(name_id: NameId, ctx: CurrentContext) -> DeclaredNameOut:
    """Confirms the name. Certificates with this name then have the `name_status` `confirmed`."""
    decided = await usecases.decide_name(ctx.tx, name_id, NameStatus.CONFIRMED, ctx.actor)
    return _view(decided, ctx.url)


@router.post("/{name_id}/rejection", summary="Reject a member's new name")
@declares(NameAlreadyChecked, NotFound)
async def reject_name(name_id: NameId, ctx: CurrentContext) -> DeclaredNameOut:
    """Rejects the name. The member gets its last confirmed name back on all days, even if it has left. A current member
    is notified. The name is left out of the member's history, the register's changes and the public search.

    Certificates that have been issued with the name keep the `name_status` `rejected` for good, even if a registrar
    enters the same name later.
    """
    decided = await usecases.decide_name(ctx.tx, name_id, NameStatus.REJECTED, ctx.actor)
    return _view(decided, ctx.url)


@public_router.get("/{member_id}/name-status", summary="Check the member's name on a document")
async def read_name_status(
    member_id: MemberId,
    issued_at: Annotated[Moment, Query(description="When the document was issued.")],
    ctx: CurrentContext,
    legal_name_zh: Annotated[
        str, CLEANED, Query(description="The Chinese name on the document.")
    ] = "",
    legal_name_en: Annotated[
        str, CLEANED, Query(description="The English name on the document.")
    ] = "",
) -> NameStatusOut:
    """Returns the status of the name on a no-violation certificate. A membership certificate includes it as
    `name_status`.

    The status is `confirmed` unless the member has entered the name itself and no registrar has confirmed it. This does
    not check that the member has ever had the name, so verify the certificate first.
    """
    declared = await store.names_declared_by(ctx.db, member_id)
    status = name_status(legal_name_zh, legal_name_en, declared, issued_at)
    return ctx.no_store(NameStatusOut(status=status))


@register_router.get("/names", summary="List members' names for documents")
async def list_recorded_names(
    ctx: CurrentContext,
    id: Annotated[
        list[base.MemberId],
        Query(
            min_length=1,
            max_length=50,
            description="The members. Repeat the parameter for each id, as in `id=…&id=…`.",
        ),
    ],
) -> RecordedMembersOut:
    """Returns the names of up to 50 current or former members, in the order in which the register recorded them. A
    decision, settlement or sanction notice has the last name that was recorded before its issue.

    Unlike `as_of` in the member list, this is not affected by a later change with a past `valid_from`. Rejected names
    and unknown ids are left out. `corrections` says which documents must be marked as corrected.
    """
    members = await read_identities(ctx.db, id)
    recorded = await read_recorded_names(ctx.db, id)
    declared = await store.names_declared_by(ctx.db, *id)

    items = []
    for member in members:
        declared_by_member = [name for name in declared if name.member_id == member.id]
        names = names_for_documents(recorded[member.id], declared_by_member)
        views = [RecordedNameOut.from_row(name) for name in names]
        corrected = corrected_details(recorded[member.id], declared_by_member)
        corrections = [CorrectedDetailOut.from_row(detail) for detail in corrected]
        items.append(RecordedMemberOut.from_row(member, names=views, corrections=corrections))
    return ctx.no_store(RecordedMembersOut(items=items))


def _view(declared: Any, url: str) -> DeclaredNameOut:
    return DeclaredNameOut.from_row(
        declared, object="declared_name", url=f"{url}/v1/declared-names/{declared.id}"
    )
