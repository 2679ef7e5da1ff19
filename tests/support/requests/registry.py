"""Registry of factories that build a valid request for every API operation. Each call creates its own test data."""

from collections.abc import Awaitable, Callable

import pytest

from deploy.demo.caller import if_match, path_of
from services.notifications.circulars.tables import missed_addressees
from services.notifications.mail.usecases.unsubscription import unsubscribe_token
from services.notifications.notices.domain.notice import NoticeCategory
from shared.http.app_state import service_state
from tests.support.messaging.events import add_poison_message
from tests.support.requests.agenda import agenda_requests
from tests.support.requests.association import ASSOCIATION_REQUESTS
from tests.support.requests.case import CASE_REQUESTS
from tests.support.requests.joining import JOINING_REQUESTS
from tests.support.requests.log import LOG_REQUESTS
from tests.support.requests.member import MEMBER_REQUESTS, get, post
from tests.support.requests.mistake import BLOCKING_REQUESTS, REFUSAL_REQUESTS
from tests.support.requests.officer import OFFICER_REQUESTS, WORKLOAD_REQUESTS
from tests.support.requests.oversight import OVERSIGHT_REQUESTS
from tests.support.requests.pending import pending_requests
from tests.support.requests.personal import PERSONAL_REQUESTS
from tests.support.requests.proposal import PROPOSAL_REQUESTS
from tests.support.requests.register import REGISTER_REQUESTS
from tests.support.requests.reply import REPLY_REQUESTS
from tests.support.requests.text import TEXT_REQUESTS
from tests.support.requests.webhook import WEBHOOK_REQUESTS
from tests.support.requests.world import Request, Who, World, a_circular

Factory = Callable[[World], Awaitable[Request]]
Operation = tuple[str, str]
"""An API operation, identified by service name and OpenAPI ``operationId``."""

REQUESTS: dict[Operation, Factory] = {}

LATER = "2199-12-31"
LATER_AT = "2199-12-31T00:00:00Z"
CSV = {"Content-Type": "text/csv"}


def request_for(service: str) -> Callable[[Factory], Factory]:
    """Return a decorator that registers a request factory for the operation of ``service`` with the function's name."""

    def keep(factory: Factory) -> Factory:
        REQUESTS[service, factory.__name__] = factory
        return factory

    return keep


@request_for("notifications")
async def draft_circular(_: World) -> Request:
    return post("/v1/circulars", Who.SECRETARY, a_circular())


@request_for("notifications")
async def list_circulars(_: World) -> Request:
    return get("/v1/circulars", Who.SECRETARY)


@request_for("notifications")
async def read_circular(world: World) -> Request:
    return get(path_of(await world.circular("issue")), Who.FULL)


@request_for("notifications")
async def edit_circular(world: World) -> Request:
    made = await world.circular()
    json = a_circular(category="policy")
    path = f"{path_of(made)}/draft"
    return Request("PUT", path, Who.SECRETARY, json, headers=if_match(made))


@request_for("notifications")
async def preview_circular(world: World) -> Request:
    return get(f"{path_of(await world.circular())}/preview", Who.SECRETARY)


@request_for("notifications")
async def discard_circular(world: World) -> Request:
    made = await world.circular()
    return post(f"{path_of(made)}/discarding", Who.SECRETARY, headers=if_match(made))


@request_for("notifications")
async def schedule_circular(world: World) -> Request:
    made = await world.circular()
    json = {"issue_at": LATER_AT}
    return post(f"{path_of(made)}/scheduling", Who.SECRETARY, json, headers=if_match(made))


@request_for("notifications")
async def unschedule_circular(world: World) -> Request:
    made = await world.circular("scheduling", {"issue_at": LATER_AT})
    return post(f"{path_of(made)}/unscheduling", Who.SECRETARY, headers=if_match(made))


@request_for("notifications")
async def issue_circular(world: World) -> Request:
    made = await world.circular()
    return post(f"{path_of(made)}/issue", Who.SECRETARY, headers=if_match(made))


@request_for("notifications")
async def correct_circular(world: World) -> Request:
    made = await world.circular("issue")
    return post(f"{path_of(made)}/correction", Who.SECRETARY, headers=if_match(made))


@request_for("notifications")
async def copy_circular(world: World) -> Request:
    return post(f"{path_of(await world.circular('issue'))}/copy", Who.SECRETARY)


@request_for("notifications")
async def enter_acknowledgement(world: World) -> Request:
    made = await world.circular("issue", acknowledgement_required=True)
    (notice,) = await world.as_(Who.SECRETARY).list_all(f"/v1/notices?about_id={made['id']}")
    return Request("PUT", f"/v1/notices/{notice['id']}/acknowledgements/{world.own}", Who.SECRETARY)


@request_for("notifications")
async def remove_acknowledgement(world: World) -> Request:
    entry = await enter_acknowledgement(world)
    await world.send(entry)
    return Request("DELETE", entry.path, Who.SECRETARY)


@request_for("notifications")
async def remind_of_circular(world: World) -> Request:
    made = await world.circular("issue", acknowledgement_required=True)
    return post(f"{path_of(made)}/reminder", Who.SECRETARY, headers=if_match(made))


@request_for("notifications")
async def list_notices(_: World) -> Request:
    return get("/v1/notices", Who.SECRETARY)


@request_for("notifications")
async def list_addressees(world: World) -> Request:
    path = f"/v1/notices?about_id={(await world.circular('issue'))['id']}"
    (notice,) = (await world.as_(Who.SECRETARY).get(path))["items"]
    return get(f"/v1/notices/{notice['id']}/addressees", Who.SECRETARY)


async def with_missed_member(world: World) -> str:
    """Issue a circular, record that it missed a member, and return the API path of its supplement."""
    path = (await list_addressees(world)).path
    async with world.database("notifications").begin() as tx:
        await tx.add(missed_addressees, {"notice_id": path.split("/")[3], "member_id": world.other})
    return path.replace("/addressees", "/supplement")


@request_for("notifications")
async def read_supplement(world: World) -> Request:
    return get(await with_missed_member(world), Who.SECRETARY)


@request_for("notifications")
async def draft_supplement(world: World) -> Request:
    return post(await with_missed_member(world), Who.SECRETARY)


@request_for("notifications")
async def list_receipts(world: World) -> Request:
    path = (await list_addressees(world)).path
    return get(path.replace("/addressees", "/receipts"), Who.SECRETARY)


@request_for("notifications")
async def list_member_receipts(world: World) -> Request:
    await world.notice()
    return get(f"/v1/notices/receipts?unit={world.own}", Who.SECRETARY)


@request_for("notifications")
async def count_inbox(_: World) -> Request:
    return get("/v1/inbox/counts", Who.FULL)


@request_for("notifications")
async def list_inbox(_: World) -> Request:
    return get("/v1/inbox", Who.FULL)


async def _petition(world: World) -> str:
    made = await world.as_(Who.FULL).post(
        "/v1/petitions", {"title": "统一接口", "text": "请反映。"}, expect=201
    )
    return str(made["id"])


@request_for("notifications")
async def submit_petition(_: World) -> Request:
    return post("/v1/petitions", Who.FULL, {"title": "统一接口", "text": "请反映。"})


@request_for("notifications")
async def enter_petition(world: World) -> Request:
    entry = {"member_id": world.own, "title": "统一接口", "text": "请反映。"}
    return post("/v1/petitions/entry", Who.SECRETARY, entry)


@request_for("notifications")
async def mark_petition_in_error(world: World) -> Request:
    made = (await world.send(await enter_petition(world))).json()
    answer = {"petitions": [made["id"]], "text": "已公布。"}
    await world.as_(Who.SECRETARY).post("/v1/petitions/answer", answer)
    return post(f"{path_of(made)}/entry-in-error", Who.SECRETARY, {"reason": "登记错了单位。"})


@request_for("notifications")
async def list_petitions(_: World) -> Request:
    return get("/v1/petitions", Who.FULL)


@request_for("notifications")
async def read_petition(world: World) -> Request:
    return get(f"/v1/petitions/{await _petition(world)}", Who.FULL)


@request_for("notifications")
async def forward_petitions(world: World) -> Request:
    json = {
        "petitions": [await _petition(world)],
        "department": "通信管理局",
        "receipt": "收文118号",
    }
    return post("/v1/petitions/forwarding", Who.SECRETARY, json)


@request_for("notifications")
async def answer_petitions(world: World) -> Request:
    json = {"petitions": [await _petition(world)], "text": "已公布统一接口。"}
    return post("/v1/petitions/answer", Who.SECRETARY, json)


@request_for("notifications")
async def read_feed(_: World) -> Request:
    return get("/v1/feed.atom")


@request_for("notifications")
async def list_wordings(_: World) -> Request:
    return get("/v1/wordings", Who.OPERATOR)


@request_for("notifications")
async def save_wording(_: World) -> Request:
    json = {"title": {"zh": "延期", "en": "Later"}, "body": {"zh": "延期。", "en": "Later."}}
    return Request("PUT", "/v1/wordings/amendments.proposal.extended.v1", Who.OPERATOR, json)


@request_for("notifications")
async def restore_wording(_: World) -> Request:
    return Request("DELETE", "/v1/wordings/amendments.proposal.extended.v1", Who.OPERATOR)


@request_for("notifications")
async def list_receivers(_: World) -> Request:
    return get("/v1/receivers?failing=true", Who.OPERATOR)


@request_for("notifications")
async def take_bounce(_: World) -> Request:
    return post("/v1/receivers/bounces", Who.OPERATOR, content=b"Action: failed")


@request_for("notifications")
async def read_muted(_: World) -> Request:
    return get("/v1/inbox/muted", Who.FULL)


@request_for("notifications")
async def mute_categories(_: World) -> Request:
    return Request("PUT", "/v1/inbox/muted", Who.FULL, {"inbox": [], "email": ["register"]})


@request_for("notifications")
async def read_officer_email(_: World) -> Request:
    return get("/v1/inbox/email", Who.REGISTRAR)


@request_for("notifications")
async def set_officer_email(_: World) -> Request:
    body = {"email": "li@association.example"}
    return Request("PUT", "/v1/inbox/email", Who.REGISTRAR, body)


@request_for("notifications")
async def end_officer_email(_: World) -> Request:
    return Request("DELETE", "/v1/inbox/email", Who.REGISTRAR)


@request_for("notifications")
async def unsubscribe(world: World) -> Request:
    return post(await unsubscribe_link(world), Who.PUBLIC)


@request_for("notifications")
async def read_unsubscription(world: World) -> Request:
    return get(await unsubscribe_link(world), Who.PUBLIC)


@request_for("notifications")
async def confirm_unsubscription(world: World) -> Request:
    return post(f"{await unsubscribe_link(world)}/confirmation", Who.PUBLIC)


async def unsubscribe_link(world: World) -> str:
    """Create a member and return the path of the unsubscribe link in its e-mails."""
    settings = service_state(world.apps["notifications"]).service.settings
    token = unsubscribe_token(
        settings.keyring, await world.create_member_with_representatives(), NoticeCategory.REGISTER
    )
    return f"/v1/inbox/unsubscriptions/{token}"


@request_for("notifications")
async def read_notice(world: World) -> Request:
    return get(await world.notice(), Who.FULL)


async def _attachment_upload(world: World) -> tuple[str, Request]:
    """Draft a circular. Return the path of its attachments and a request that uploads one."""
    path = f"{path_of(await world.circular())}/documents"
    file = {"content": b"%PDF-1.7", "headers": {"Content-Type": "application/pdf"}}
    return path, Request("POST", f"{path}?title=rules.pdf", Who.SECRETARY, **file)


@request_for("notifications")
async def add_circular_document(world: World) -> Request:
    return (await _attachment_upload(world))[1]


@request_for("notifications")
async def list_circular_documents(world: World) -> Request:
    return get(f"{path_of(await world.circular('issue'))}/documents", Who.FULL)


@request_for("notifications")
async def download_circular_document(world: World) -> Request:
    path, adding = await _attachment_upload(world)
    made = (await world.send(adding)).json()
    circular = path.removesuffix("/documents")
    await world.as_(Who.SECRETARY).post(f"{circular}/issue", headers={"If-Match": "*"})
    return get(f"{path}/{made['id']}", Who.FULL)


@request_for("notifications")
async def delete_circular_document(world: World) -> Request:
    path, adding = await _attachment_upload(world)
    made = (await world.send(adding)).json()
    return Request("DELETE", f"{path}/{made['id']}", Who.SECRETARY)


@request_for("notifications")
async def mark_all_read(_: World) -> Request:
    return post("/v1/inbox/read", Who.FULL)


@request_for("notifications")
async def mark_notice_read(world: World) -> Request:
    return post(f"{await world.notice()}/read", Who.FULL)


@request_for("notifications")
async def acknowledge_notice(world: World) -> Request:
    return post(f"{await world.notice()}/acknowledgement", Who.FULL)


REQUESTS.update(LOG_REQUESTS)
for _service, _factories in (
    ("membership", MEMBER_REQUESTS),
    ("membership", (*OFFICER_REQUESTS, *PERSONAL_REQUESTS)),
    ("membership", REGISTER_REQUESTS),
    ("membership", (*REFUSAL_REQUESTS, *JOINING_REQUESTS)),
    ("notifications", (*BLOCKING_REQUESTS, *REPLY_REQUESTS)),
    ("notifications", (*WEBHOOK_REQUESTS, *ASSOCIATION_REQUESTS)),
    ("cases", (*CASE_REQUESTS, *OVERSIGHT_REQUESTS, *WORKLOAD_REQUESTS)),
    ("amendments", (*TEXT_REQUESTS, *PROPOSAL_REQUESTS)),
):
    for _factory in _factories:
        request_for(_service)(_factory)


def _register_operator_requests(service: str) -> None:
    prefix = f"/operations/{service}"

    @request_for(service)
    async def read_gauges(_: World) -> Request:
        return get(f"{prefix}/gauges", Who.OPERATOR)

    @request_for(service)
    async def list_incoming_events(_: World) -> Request:
        return get(f"{prefix}/incoming-events", Who.OPERATOR)

    @request_for(service)
    async def list_outgoing_events(_: World) -> Request:
        return get(f"{prefix}/outgoing-events", Who.OPERATOR)

    @request_for(service)
    async def retry_incoming_event(world: World) -> Request:
        event_id = await world.dead_event(service)
        return post(f"{prefix}/incoming-events/{event_id}/retry", Who.OPERATOR)

    @request_for(service)
    async def discard_incoming_event(world: World) -> Request:
        event_id = await world.dead_event(service)
        return post(f"{prefix}/incoming-events/{event_id}/discarding", Who.OPERATOR)

    @request_for(service)
    async def list_poison_messages(_: World) -> Request:
        return get(f"{prefix}/poison-messages", Who.OPERATOR)

    @request_for(service)
    async def retry_poison_message(world: World) -> Request:
        async with world.database(service).begin() as tx:
            path = f"{prefix}/poison-messages/{await add_poison_message(tx)}"
        return post(f"{path}/retry", Who.OPERATOR)

    @request_for(service)
    async def discard_poison_message(world: World) -> Request:
        async with world.database(service).begin() as tx:
            path = f"{prefix}/poison-messages/{await add_poison_message(tx)}"
        return post(f"{path}/discarding", Who.OPERATOR)

    if service != "cases":  # cases has dockets instead of an audit log
        _register_audit_log_requests(service, prefix)


def _register_audit_log_requests(service: str, prefix: str) -> None:
    @request_for(service)
    async def list_acts(_: World) -> Request:
        return get(f"{prefix}/acts", Who.SECRETARY)

    @request_for(service)
    async def list_acts_for_unit(world: World) -> Request:
        return get(f"{prefix}/acts/{world.own}", Who.FULL)


for _service in ("amendments", "cases", "membership", "notifications"):
    _register_operator_requests(_service)
    REQUESTS |= {(_service, name): factory for name, factory in agenda_requests(_service)}

for _service in ("amendments", "cases", "membership", "notifications"):
    REQUESTS |= {(_service, name): factory for name, factory in pending_requests(_service)}

READS = {
    operation
    for operation in REQUESTS
    if operation[1].startswith(("list_", "get_", "read_", "preview_", "download_"))
}
"""The read-only operations."""


SAMPLE: tuple[Operation, ...] = (
    ("membership", "submit_application"),
    ("membership", "list_members"),
    ("membership", "change_particulars"),
    ("membership", "appoint_representative"),
    ("membership", "import_members"),
    ("cases", "file_dispute"),
    ("cases", "read_dispute"),
    ("cases", "list_violation_cases"),
    ("cases", "upload_document"),
    ("amendments", "read_article"),
    ("amendments", "submit_proposal"),
    ("amendments", "cast_vote"),
    ("notifications", "edit_circular"),
    ("notifications", "list_inbox"),
    ("notifications", "register_endpoint"),
    ("notifications", "list_incoming_events"),
)
"""Operations with each kind of input and access rule. A test of all operations runs these in a faster tier."""

SAMPLE_OR_ALL_READS = [
    pytest.param([one for one in SAMPLE if one in READS], id="sample"),
    pytest.param(sorted(READS), id="all", marks=pytest.mark.soak),
]
"""Parameters for tests of code that treats all routes alike, such as a middleware."""
