"""The writes that members make: for each its request to the API, and its form."""

from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

from deploy.demo.association import CONDUCT, NO_CONFLICT, TEXT
from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.bench.growth.ballots import proposal_body
from tests.bench.growth.office import GrowthClients, do
from tests.support.cases.stages import COMPLETE_RESPONSE, REPORTED, STATEMENT
from tests.support.pages.html_form import Fields
from tests.support.requests.member import INVITATION
from tests.support.requests.world import a_mandate

Values = Mapping[str, str]
"""The values of the placeholders in a ``Write``."""

FILE = b"%PDF-1.7" + bytes(100_000)


@dataclass(frozen=True, slots=True)
class Write:
    """A write of a member, with placeholders such as ``{member}`` in its addresses and texts.

    ``request`` is the method and the path below ``/v1``, and ``form`` is the path of the page, if there is one. The
    API first gets ``FILE`` at ``upload``, and ``{file}`` is its id. Before the measurement, ``prepare`` creates the
    record that the write needs. The request ``undo`` is sent before and after it. ``by`` is the account.
    """

    name: str
    request: str
    body: Any = None
    form: str = ""
    fields: Fields = field(default_factory=dict)
    upload: str = ""
    prepare: Callable[[GrowthClients, Values], Awaitable[Values]] | None = None
    undo: str = ""
    by: str = "dev:{member}"


async def _find_assessment(office: GrowthClients, values: Values) -> Values:
    own = await office.representative(values["member"]).get("/v1/assessments")
    return {"assessment": own["items"][0]["id"]}


async def _approve_correction(office: GrowthClients, values: Values) -> Values:
    request = await office.secretary.get(f"/v1/amendments-pending-acts/{values['correction']}")
    if request["status"] == "waiting":
        await do(office.secretary, request, "agreement")
    newest, *_ = (await office.secretary.get("/v1/proposals"))["items"]
    return {"change": newest["id"]}


async def _appoint_colleague(office: GrowthClients, values: Values) -> Values:
    member = values["member"]
    mandate = await office.representative(member).post(
        f"/v1/members/{member}/representatives",
        a_mandate(f"former-{member}@unit.example"),
        expect=201,
    )
    return {"mandate": mandate["id"]}


async def _invite_colleague(office: GrowthClients, values: Values) -> Values:
    member = values["member"]
    invitation = await office.representative(member).post(
        f"/v1/members/{member}/invitations", INVITATION, expect=201
    )
    return {"code": invitation["code"]}


async def _receive_dispute(office: GrowthClients, values: Values) -> Values:
    body = {"parties": [values["member"]], "text": TEXT}
    dispute = await office.representative(values["other"]).post("/v1/disputes", body, expect=201)
    return {"dispute": dispute["id"]}


async def _receive_allegations(office: GrowthClients, values: Values) -> Values:
    clerk = office.officer(Role.CASE_OFFICER, 3)
    investigator = office.officer(Role.CASE_OFFICER)

    body = {"respondent": values["member"], **STATEMENT, "allegations": [CONDUCT]}
    case = await clerk.post("/v1/violation-cases", body, expect=201)
    await do(investigator, case, "assignment", {"capacity": "investigator", **NO_CONFLICT})
    await do(investigator, case, "service", STATEMENT)
    return {"case": case["id"]}


async def _approve_application(office: GrowthClients, values: Values) -> Values:
    applicant = office.person(f"dev:applicant-{values['member']}")
    (application,) = (await applicant.get("/v1/applications"))["items"]
    await do(office.registrar, application, "approval")
    return {"application": path_of(application).removeprefix("/v1")}


_PARTICULARS = {
    "legal_name_zh": "示例{identifier}有限公司",
    "sectors": ["application_service"],
    "legal_representative": "张磊",
    "contact_email": "liaison@{identifier}.example",
}
_PETITION = {"title": "统一接口", "text": "请反映。"}
_COLLEAGUE = {"kind": "entrusted", "name": "李敏", "scopes": ["vote"]}

NOTICES = (
    Write("sign in for the first time", "POST /me/sign-in"),
    Write("read a notice", "POST /inbox/{notice}/read", form="/inbox/{notice}/read"),
    Write(
        "acknowledge a notice",
        "POST /inbox/{notice}/acknowledgement",
        form="/inbox/{notice}/acknowledgement",
    ),
    Write(
        "reply with a file",
        "PUT /inbox/{invitation}/reply",
        {"answers": [{"是否参加": "参加", "盖章件": "{file}"}]},
        upload="/inbox/{invitation}/reply/files?title=a.pdf",
        form="/inbox/{invitation}/reply",
        fields={"q0": "参加", "q2": ("a.pdf", FILE)},
    ),
    Write(
        "change a reply",
        "PUT /inbox/{invitation}/reply",
        {"answers": [{"是否参加": "不参加"}]},
        form="/inbox/{invitation}/reply",
        fields={"q0": "不参加"},
    ),
    Write("mark all as read", "POST /inbox/read", form="/inbox/read"),
    Write(
        "mute a category",
        "PUT /inbox/muted",
        {"inbox": [], "email": ["register"]},
        form="/inbox/muted",
        fields={"email": ["register"]},
    ),
    Write(
        "subscribe to the calendar",
        "PUT /membership-agenda/calendar",
        {"secret": "{secret}"},
        form="/agenda/calendar",
    ),
    Write(
        "register a webhook",
        "POST /webhook-endpoints",
        {"target_url": "{receiver}"},
        form="/webhook-endpoints/new",
        fields={"target_url": "{receiver}"},
    ),
    Write("submit a petition", "POST /petitions", _PETITION, "/petitions/new", _PETITION),
)
AMENDMENTS = (
    Write(
        "vote",
        "PUT /proposals/{ballot}/vote",
        {"choice": "for"},
        form="/proposals/{ballot}/vote",
        fields={"choice": "for"},
    ),
    Write(
        "support a proposal",
        "PUT /proposals/{proposal}/supports",
        form="/proposals/{proposal}/support",
        undo="DELETE /proposals/{proposal}/supports",  # or the proposal would get enough support
    ),
    Write(
        "object to a correction",
        "PUT /proposals/{change}/objection",
        form="/proposals/{change}/objection",
        prepare=_approve_correction,
    ),
    Write("save a draft", "POST /proposal-drafts", proposal_body(2, 9)),
    Write("submit a proposal", "POST /proposals", proposal_body(2, 8)),
)
MATTERS = (
    Write("get a clearance", "POST /clearances/{member}", form="/clearances/{member}"),
    Write(
        "answer an inspection",
        "POST /inspections/{inspection}/assessments",
        STATEMENT,
        form="/inspections/{inspection}/assessments",
        fields=STATEMENT,
    ),
    Write(
        "add to a self-assessment",
        "POST /assessments/{assessment}/answer",
        STATEMENT,
        form="/assessments/{assessment}/answer",
        fields=STATEMENT,
        prepare=_find_assessment,
    ),
    Write(
        "file a dispute",
        "POST /disputes",
        {"parties": ["{other}"], "text": TEXT},
        form="/disputes/new",
        fields={"parties": "{other}", "title": "数据", "text": TEXT},
    ),
    Write(
        "answer in a dispute",
        "POST /disputes/{dispute}/response",
        STATEMENT,
        form="/disputes/{dispute}/response",
        fields=STATEMENT,
        prepare=_receive_dispute,
    ),
    Write(
        "file a report",
        "POST /reports",
        {"respondent": "{other}", **REPORTED},
        form="/reports/new",
        fields={
            "respondent": "{other}",
            "allegations-0-facts": TEXT,
            "allegations-0-from_on": CONDUCT["from_on"],
            "text": TEXT,
        },
    ),
    Write(
        "answer allegations",
        "POST /violation-cases/{case}/response",
        COMPLETE_RESPONSE,
        form="/violation-cases/{case}/response",
        fields=COMPLETE_RESPONSE,
        prepare=_receive_allegations,
    ),
)
REGISTER = (
    Write(
        "change a phone number",
        "PATCH /members/{member}",
        {"contact_phone": "010-12345678"},
        form="/members/{member}/change",
        fields={"contact_phone": "010-12345678"},
    ),
    Write(
        "appoint a colleague",
        "POST /members/{member}/representatives",
        a_mandate("colleague@{identifier}.example"),
        form="/members/{member}/representatives",
        fields={**_COLLEAGUE, "account": "colleague@{identifier}.example"},
    ),
    Write(
        "remove a colleague",
        "POST /members/{member}/representatives/{mandate}/removal",
        form="/members/{member}/representatives/{mandate}/removal",
        prepare=_appoint_colleague,
    ),
    Write(
        "invite a colleague",
        "POST /members/{member}/invitations",
        INVITATION,
        form="/members/{member}/invitations",
        fields=_COLLEAGUE,
    ),
    Write(
        "enter an access code",
        "POST /claims",
        {"code": "{code}"},
        form="/claims/new",
        fields={"code": "{code}"},
        prepare=_invite_colleague,
        by="dev:invited-{member}",
    ),
    Write(
        "get a certificate",
        "POST /members/{member}/certificates",
        form="/members/{member}/certificates",
    ),
    Write(
        "apply",
        "POST /applications",
        {
            "identifier": "{identifier}",
            "particulars": _PARTICULARS,
            "legal_representative_subject": {"sub": "dev:applicant-{member}"},
            "accepts_rules": True,
        },
        form="/applications/new",
        fields={
            "identifier": "{identifier}",
            **_PARTICULARS,
            "is_legal_representative": "true",
            "accepts_rules": True,
        },
        by="dev:applicant-{member}",
    ),
    Write(
        "sign the instrument of accession",
        "POST {application}/instrument",
        form="{application}/instrument",
        prepare=_approve_application,
        by="dev:applicant-{member}",
    ),
    Write("withdraw", "POST /members/{member}/withdrawal", {}, "/members/{member}/withdrawal"),
)
WRITES = (*NOTICES, *AMENDMENTS, *MATTERS, *REGISTER)
"""In the order in which the same members make them."""
