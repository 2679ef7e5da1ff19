"""Details of the pages for applying, importing and using access codes."""

import csv
import io
from random import Random
from typing import Any

import httpx
import pytest

from deploy.demo.member_list import invented_identifier
from services.portal.sign_in import ACTING_FOR_COOKIE
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.membership.unrepresented import revoke_test_accounts
from tests.support.pages.html_form import HtmlForm
from tests.support.pages.portal_client import PortalClient, text_of
from tests.support.scenario import association
from tests.support.scenarios.member_lists import import_list, member_workbook, new_member_row

pytestmark = pytest.mark.asyncio(loop_scope="module")

NEW = "/applications/new"


@pytest.fixture
def registrar(suite: Suite) -> PortalClient:
    return PortalClient(suite, "registrar", Role.REGISTRAR)


def application(seed: int, **changes: Any) -> dict[str, Any]:
    return {
        "legal_name_zh": f"云川第{seed}网络科技有限公司",
        "identifier": invented_identifier(Random(700 + seed)),
        "sectors": "application_service",
        "legal_representative": "张磊",
        "is_legal_representative": "true",
        "contact_email": "office@unit.example",
        "accepts_rules": True,
        **changes,
    }


def page_after(sent: httpx.Response) -> str:
    assert sent.status_code == 303, text_of(sent)
    return sent.headers["location"].removeprefix("/en")


@pytest.mark.parametrize(
    ("wrong", "field"),
    [
        ({"is_legal_representative": []}, "is_legal_representative"),
        ({"is_legal_representative": "false"}, "account"),
        ({"accepts_rules": False}, "accepts_rules"),
        ({"identifier": "9111"}, "identifier"),
        ({"legal_name_zh": "=公司"}, "legal_name_zh"),
        ({"documents": ("执照.pdf", bytes(20 * 2**20 + 1))}, "documents"),
    ],
)
async def test_a_refused_application_marks_only_the_wrong_field_and_keeps_the_input(
    suite: Suite, wrong: dict[str, Any], field: str
) -> None:
    applicant = PortalClient(suite, "hasty-applicant")
    sent = await applicant.submit(NEW, application(1, **wrong))
    form = HtmlForm(sent)
    assert (sent.status_code, field in form.invalid) == (422, True)
    assert form.invalid <= {field, "account", "clerk_name", "clerk_scopes"}
    assert form.values["legal_representative"] == ["张磊"]
    assert (await applicant.api.get("/v1/applications"))["items"] == []


async def test_all_errors_of_an_application_are_marked_at_once(suite: Suite) -> None:
    wrong = {"identifier": "123", "legal_name_zh": "=公司", "contact_email": "x"}
    sent = await PortalClient(suite, "hasty-applicant").submit(NEW, application(1, **wrong))
    assert HtmlForm(sent).invalid == wrong.keys()


async def returned_application(lawyer: PortalClient, registrar: PortalClient, seed: int) -> str:
    """Apply for the legal representative "boss", have the application returned, and return its page."""
    fields = {
        "is_legal_representative": "false",
        "account": "boss",
        "contact_phone": "010-62345678",
    }
    page = page_after(await lawyer.submit(NEW, application(seed, **fields)))
    await registrar.complete(f"{page}/returning", {"missing": "营业执照\n\n公章"})
    return page


async def test_a_returned_application_says_what_is_missing(
    suite: Suite, registrar: PortalClient
) -> None:
    lawyer = PortalClient(suite, "informed-lawyer")

    page = await returned_application(lawyer, registrar, seed=5)

    assert "<li>营业执照</li><li>公章</li>" in await lawyer.html(page)
    assert "The applicant adds what is missing" in await PortalClient(suite, "boss").text(page)
    resubmission = await lawyer.get_page(f"{page}/resubmission")
    assert "<li>营业执照</li>" in resubmission.text


async def test_a_returned_application_shows_only_what_the_applicant_entered(
    suite: Suite, registrar: PortalClient
) -> None:
    lawyer = PortalClient(suite, "reading-lawyer")
    page = await returned_application(lawyer, registrar, seed=6)

    form = await lawyer.open_form(f"{page}/resubmission")

    assert form.values["account"] == ["boss"]
    assert form.values["legal_name_en"] == [""]
    assert "English name" not in await lawyer.text(page)


async def test_a_resubmission_cannot_change_the_credit_code(
    suite: Suite, registrar: PortalClient
) -> None:
    lawyer = PortalClient(suite, "correcting-lawyer")
    page = await returned_application(lawyer, registrar, seed=7)

    form = await lawyer.open_form(f"{page}/resubmission")

    assert "identifier" not in form.names


async def test_a_resubmission_changes_only_the_field_that_was_cleared(
    suite: Suite, registrar: PortalClient
) -> None:
    lawyer = PortalClient(suite, "applying-lawyer")
    page = await returned_application(lawyer, registrar, seed=2)

    await lawyer.complete(f"{page}/resubmission", {"contact_phone": ""})

    stored = await lawyer.api.get(f"/v1{page}")
    assert stored["particulars"]["contact_phone"] is None
    assert stored["legal_representative_subject"]["sub"] == "boss"
    # The English name was blank from the start, so it is still the Chinese name.
    assert stored["particulars"]["legal_name_en"] == stored["particulars"]["legal_name_zh"]


async def test_a_resubmission_that_is_sent_twice_adds_its_file_once(
    suite: Suite, registrar: PortalClient
) -> None:
    lawyer = PortalClient(suite, "hasty-lawyer")
    page = await returned_application(lawyer, registrar, seed=8)
    form = await lawyer.open_form(f"{page}/resubmission")

    for _click in range(2):
        changes = {"contact_phone": "", "documents": ("执照.pdf", b"%PDF-1.7")}
        assert page_after(await lawyer.send(form, changes)) == page

    documents = (await lawyer.api.get(f"/v1{page}/documents"))["items"]
    assert [document["title"] for document in documents] == ["执照.pdf"]


async def test_an_authorized_signatory_signs_but_does_not_act_for_the_member(
    suite: Suite, registrar: PortalClient
) -> None:
    chief, agent = PortalClient(suite, "busy-chief"), PortalClient(suite, "signing-agent")
    page = page_after(await chief.submit(NEW, application(3)))
    assert "Leave blank for no end date." in await chief.text(f"{page}/mandate")
    mandate = {"name": "李娜", "account": "signing-agent", "valid_until": "2099-12-31"}
    assert "to 31 December 2099" in await chief.complete(f"{page}/mandate", mandate)
    await registrar.complete(f"{page}/approval")
    assert "张磊 must sign" in await registrar.text(page)
    assert "第一条" in await agent.text(f"{page}/instrument")
    sent = await agent.submit(f"{page}/instrument")
    assert ACTING_FOR_COOKIE not in sent.cookies
    assert "version 1 of the convention" in text_of(await agent.follow(sent))


async def test_the_registrar_still_reads_what_was_missing_after_the_resubmission(
    suite: Suite, registrar: PortalClient
) -> None:
    chief = PortalClient(suite, "forgetful-chief")
    page = page_after(await chief.submit(NEW, application(31)))
    await registrar.complete(f"{page}/returning", {"missing": "营业执照副本"})

    await chief.complete(f"{page}/resubmission")

    assert "Requested when the application was returned 营业执照副本" in await registrar.text(page)


async def test_an_applicant_deletes_a_document_on_the_applications_page(suite: Suite) -> None:
    chief = PortalClient(suite, "hasty-chief")
    fields = application(32, documents=("工资表.pdf", b"%PDF-1.7"))
    page = page_after(await chief.submit(NEW, fields))
    (document,) = (await chief.api.get(f"/v1{page}/documents"))["items"]
    assert f"{page}/document-deletion" in await chief.html(page)

    text = await chief.complete(f"{page}/document-deletion", {"document": document["id"]})

    assert "No documents have been added." in text


async def test_a_browser_may_fill_in_a_members_own_address_but_not_an_officers(
    suite: Suite, registrar: PortalClient
) -> None:
    async with association(suite, 1) as scenario:
        (unit,) = scenario.units
    path = f"/members/{unit}/change"

    officers, members = (
        await registrar.html(path),
        await PortalClient.of_unit(suite, unit).html(path),
    )

    for name in ("contact_person", "contact_phone", "postal_address"):
        assert f'autocomplete="none" id="{name}"' in officers
    assert "autocomplete" not in members


async def former_member(suite: Suite) -> dict[str, Any]:
    async with association(suite, 1) as scenario:
        return await scenario.unit(0).post(f"/v1/members/{scenario.units[0]}/withdrawal", {})


async def approve_as_second_registrar(suite: Suite, approval: str) -> None:
    second = PortalClient(suite, "second-registrar", Role.REGISTRAR).api
    await second.approve(await second.get(f"/v1{approval}"))


async def test_the_registrar_sees_that_an_applicant_withdrew_and_needs_a_second_approval(
    suite: Suite, registrar: PortalClient
) -> None:
    fields = application(10, identifier=(await former_member(suite))["identifier"])

    page = page_after(await PortalClient(suite, "returning-chief").submit(NEW, fields))

    assert "Withdrew" in await registrar.html(page)
    assert "a second registrar must also approve" in await registrar.text(f"{page}/approval")


async def test_a_former_member_rejoins_after_a_second_registrar_approves(
    suite: Suite, registrar: PortalClient
) -> None:
    left, chief = await former_member(suite), PortalClient(suite, "new-chief")
    page = page_after(await chief.submit(NEW, application(4, identifier=left["identifier"])))

    approval = page_after(await registrar.submit(f"{page}/approval"))
    assert f"{page}/approval" not in await registrar.html(page), "offered to the same registrar"

    await approve_as_second_registrar(suite, approval)
    assert (await chief.submit(f"{page}/instrument")).cookies[ACTING_FOR_COOKIE] == left["id"]


async def test_an_application_shows_its_rival_and_says_when_the_other_was_approved(
    suite: Suite, registrar: PortalClient
) -> None:
    fields = application(9, identifier=(await former_member(suite))["identifier"])
    page = page_after(await PortalClient(suite, "true-chief").submit(NEW, fields))
    rival = page_after(await PortalClient(suite, "rival").submit(NEW, fields))

    shown = await registrar.html(page)
    assert rival in shown

    approval = page_after(await registrar.submit(f"{page}/approval"))
    await approve_as_second_registrar(suite, approval)
    assert "Another application was approved" in await registrar.text(rival)


async def test_the_import_after_a_check_has_the_same_options(registrar: PortalClient) -> None:
    options = {"sector": "product_maker", "acceded_on": "2019-05-06"}
    row = new_member_row()
    file = {"file": ("名单.xlsx", member_workbook([row])), "joins_today": "false"}
    report = page_after(await registrar.submit("/imports", file | options))

    async def is_checked() -> bool:
        return "Checked, not imported" in await registrar.text(report)

    await eventually(is_checked)
    await registrar.submit(report, {"press": "import"})

    async def imported():
        return list((await registrar.api.get(f"/v1/members?q={row['信用代码']}"))["items"])

    (member,) = await eventually(imported)
    assert (member["sectors"], member["member_since"]) == (["product_maker"], "2019-05-06")


async def issue_access_codes(suite: Suite, registrar: PortalClient) -> httpx.Response:
    """Import a member without a representative, and return the mail merge file with its access code."""
    report = await import_list(suite, member_workbook([new_member_row() | {"法定代表人": None}]))
    await revoke_test_accounts(suite, report)
    return await registrar.submit(f"{report}/claim-codes", language="zh")


def only_letter_in(file: httpx.Response) -> dict[str, str]:
    (letter,) = csv.DictReader(io.StringIO(file.content.decode("utf-8-sig"), newline=""))
    return letter


async def test_the_file_of_access_codes_has_the_columns_for_a_letter(
    suite: Suite, registrar: PortalClient
) -> None:
    file = await issue_access_codes(suite, registrar)

    # Excel needs the byte order mark to read the file as UTF-8.
    assert file.content.startswith(
        "\ufeff中文名称,英文名称,统一社会信用代码,法定代表人,联系邮箱,联系电话,"
        "联系人,通讯地址,启用码,截止日期,在此网页输入\r\n".encode()
    )


async def test_a_letter_leads_to_the_page_for_entering_its_code(
    suite: Suite, registrar: PortalClient
) -> None:
    letter = only_letter_in(await issue_access_codes(suite, registrar))

    assert letter["在此网页输入"].endswith("/zh/mandates")
    assert "Sign in and enter the code" in await PortalClient(suite).text("/mandates")


async def unapproved_code(suite: Suite, registrar: PortalClient) -> tuple[str, Any]:
    """Return the access code from a letter, and its batch."""
    letter = only_letter_in(await issue_access_codes(suite, registrar))
    return letter["启用码"], (await registrar.api.get("/v1/claim-codes"))["items"][0]


async def approve_codes(suite: Suite, batch: Any) -> None:
    second = PortalClient(suite, "second-registrar", Role.REGISTRAR)
    await second.complete(f"/claim-codes/{batch['id']}/release")


async def test_the_holder_can_tell_a_mistyped_code_from_one_that_awaits_approval(
    suite: Suite, registrar: PortalClient
) -> None:
    code, _ = await unapproved_code(suite, registrar)
    holder = PortalClient(suite, "early-holder")

    for typed, error in (code[:-1], "not known"), (code, "must approve"):
        refused = await holder.submit("/claims/new", {"code": typed})
        assert (HtmlForm(refused).invalid, error in text_of(refused)) == ({"code"}, True)


async def test_a_code_from_the_letters_works_once_a_second_registrar_approves(
    suite: Suite, registrar: PortalClient
) -> None:
    code, batch = await unapproved_code(suite, registrar)
    assert "another registrar" in await registrar.text(f"/claim-codes/{batch['id']}")

    await approve_codes(suite, batch)

    holder = PortalClient(suite, "code-holder")
    used = await holder.submit("/claims/new", {"code": code, "name": "王芳"})
    assert used.cookies[ACTING_FOR_COOKIE] == batch["member_id"]


async def test_the_holder_must_give_a_name_if_the_list_had_no_legal_representative(
    suite: Suite, registrar: PortalClient
) -> None:
    code, batch = await unapproved_code(suite, registrar)
    await approve_codes(suite, batch)

    holder = PortalClient(suite, "nameless-holder")
    assert HtmlForm(await holder.submit("/claims/new", {"code": code})).invalid == {"name"}
