"""Request and response models for the members' access to the site."""

from datetime import date
from typing import Annotated, Literal

from pydantic import Field

from services.membership.access.domain import AccessStatus, InvitationObstacle
from shared.contracts.base import MemberId
from shared.http.responses.views import MEMBER_ID, View, request_example, response_example
from shared.http.strict import Body


class MemberAccessOut(View):
    """Whether a current member can sign in, and whether it has done so."""

    model_config = response_example(
        {
            "object": "member_access",
            "member_id": MEMBER_ID,
            "legal_name_zh": "北京示例网络科技有限公司",
            "legal_name_en": "Beijing Example Network Technology Co., Ltd.",
            "contact_email": "liaison@unit.example",
            "status": "signed_in",
            "first_used_on": "2026-03-10",
            "has_full_rights": False,
            "not_invitable_because": "has_mandate",
        }
    )

    object: Literal["member_access"] = "member_access"
    member_id: str
    legal_name_zh: str
    legal_name_en: str
    contact_email: str
    status: AccessStatus
    first_used_on: Annotated[
        date | None,
        Field(
            description="When one of the valid mandates was first used. The web pages report this with `POST /v1/me/sign-in`."
        ),
    ]
    has_full_rights: Annotated[
        bool,
        Field(description="Whether a representative has a valid mandate with the scope `all`."),
    ]
    not_invitable_because: Annotated[
        InvitationObstacle | None, Field(description="Null if the contact address can be invited.")
    ]


class AccessSummaryOut(View):
    """The number of current members with each status, that can be invited, and that have no full rights."""

    model_config = response_example(
        {
            "signed_in": 12,
            "invited": 30,
            "no_access": 8,
            "can_be_invited": 5,
            "unreachable": 3,
            "without_full_rights": 41,
        }
    )

    signed_in: int
    invited: int
    no_access: int
    can_be_invited: int
    unreachable: Annotated[
        int, Field(description="Members that have no access and cannot be invited.")
    ]
    without_full_rights: int


class InviteContacts(Body):
    """The members whose contact addresses to invite."""

    model_config = request_example({"member_id": None})

    member_id: Annotated[
        MemberId | None,
        Field(description="Invite only this member. By default, all that can be invited."),
    ] = None


class ContactsInvitedOut(View):
    """The number of members whose contact addresses were invited."""

    model_config = response_example({"invited": 5})

    invited: int
