"""People find the house rules, and the pages say what waits, what is a draft and what a trial cannot do."""

import re
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any

import jwt
import pytest
import pytest_asyncio
from markupsafe import Markup

from deploy.trial.provider import DemonstrationProvider
from shared.kernel.actor import Role
from shared.kernel.rulebook import REFERENCE_RULEBOOK
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.pages.portal_client import PortalClient, main_of, page_of, text_of
from tests.support.requests.world import a_circular
from tests.support.scenario import association
from tests.support.scenarios.house_rules import change_rule
from tests.support.suite import SUITE

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def test_the_public_reads_each_rule_in_words_with_its_source(suite: Suite) -> None:
    text = await PortalClient(suite).text("/rulebook")

    sources = re.findall(
        "Stated in the convention|Changed only by a ballot|Set by the association", text
    )
    assert len(sources) == len(REFERENCE_RULEBOOK.entries)
    assert "Two-person approval Which actions need approval? on " in text
    assert "public holidays (China) off " in text
    assert re.search(r"双人审批 \S+ 已开启", await PortalClient(suite).text("/rulebook", "zh"))
    assert "Majority needed for an amendment at least 2/3 of all members" in text


async def test_only_secretaries_get_forms_and_only_for_house_rules(suite: Suite) -> None:
    secretary = PortalClient(suite, "s", Role.SECRETARY)
    registrar = PortalClient(suite, "r", Role.REGISTRAR)
    house = {rule.key for rule in REFERENCE_RULEBOOK.entries.values() if rule.given_by == "house"}

    assert set(re.findall(r'\?rule=([^"]+)', await secretary.html("/rulebook"))) == house
    assert "?rule=" not in await registrar.html("/rulebook")
    assert "<form" not in await secretary.html("/rulebook?rule=amendment.adoption")


async def test_approvals_and_the_convention_link_to_the_rules(suite: Suite) -> None:
    registrar = PortalClient(suite, "r", Role.REGISTRAR)

    assert 'href="/en/rulebook"' in await registrar.html("/pending-acts")
    assert 'href="/en/rulebook"' in await registrar.html("/convention")


CHANGES = {
    "dispute.answer_term": ({"days": 20}, "Response to a dispute” is changed to: 20 days"),
    "holidays.CN": ({"switch": "on"}, "(China)” is switched on"),
    "keeping.contacts": ({"months": 36}, "contact details” is changed to: 36 months"),
    "organ.four_eyes": ({"switch": "off"}, "approval” is switched off"),
    "case.reminder_share": ({"denominator": 3}, "is changed to: after 1/3 of the period"),
}
"""For house rules of different kinds, the fields of a new value and the words that state the change."""


@pytest.fixture
def author(suite: Suite) -> PortalClient:
    return PortalClient(suite, "s", Role.SECRETARY)


@pytest.fixture
def second(suite: Suite) -> PortalClient:
    return PortalClient(suite, "r", Role.REGISTRAR)


@asynccontextmanager
async def pending_change(author: PortalClient, key: str) -> AsyncIterator[str]:
    """Submit the short form of a rule, yield the page of the act that awaits approval, and retract the act."""
    value, _ = CHANGES[key]
    sent = await change_rule(author, key, **value)
    assert sent.status_code == 303, main_of(sent)

    act = sent.headers["location"].removeprefix("/en")
    try:
        yield act
    finally:
        await author.complete(f"{act}/retraction")


@pytest.mark.parametrize("key", CHANGES)
async def test_a_change_of_a_rule_is_a_task_only_for_the_second_officer(
    author: PortalClient, second: PortalClient, key: str
) -> None:
    async with pending_change(author, key) as act:
        assert f"{act}/agreement" not in await author.html(act)
        assert act not in await author.html("/agenda?mine=true")
        assert "must be done by another staff member" in await author.text("/agenda")
        assert act in await second.html("/agenda?mine=true")
        assert act in await second.html("/rulebook")


@pytest.mark.parametrize("key", CHANGES)
async def test_the_second_officer_reads_the_change_of_a_rule_in_words_with_its_reasons(
    author: PortalClient, second: PortalClient, key: str
) -> None:
    value, text = CHANGES[key]

    async with pending_change(author, key) as act:
        page = await second.html(act)

    assert text in Markup(page).striptags()
    assert "工作需要。" in page.partition("<details")[0], "the reasons are not folded away"
    if "switch" in value:  # it is stored as a fraction or a number of days
        assert not re.search(r"\b([12]/2|[01] days?)\b", Markup(page).striptags())


async def test_the_second_officer_is_notified_of_a_change_of_a_rule(
    author: PortalClient, second: PortalClient
) -> None:
    async def is_told() -> bool:
        return "修改工作规则" in await second.text("/inbox", "zh")

    async with pending_change(author, "dispute.answer_term"):
        await eventually(is_told)


async def test_a_refused_value_stays_in_the_short_form(suite: Suite) -> None:
    sent = await change_rule(
        PortalClient(suite, "s", Role.SECRETARY), "dispute.answer_term", days=2
    )
    assert sent.status_code == 422
    assert all(part in main_of(sent) for part in ('role="alert"', 'value="2"', "工作需要。"))


async def test_a_trial_says_why_roles_do_not_change(suite: Suite) -> None:
    secretary = PortalClient(suite, "s", Role.SECRETARY)
    named = await secretary.api.post("/v1/officers", {"name": "林晓", "account": "lin"}, 201)
    assert "试用时不能变更职务" in await secretary.text("/officers", "zh")
    for page in ("/officers/new", f"{page_of(named)}/change"):
        assert (await secretary.open_form(page)).names.isdisjoint({"roles", "only_case"})
    assert "departures" not in await secretary.text(page_of(named))


async def test_a_member_of_the_example_keeps_its_place_in_the_bar(suite: Suite) -> None:
    """The register, in which this unit is not, does not decide it."""
    provider = DemonstrationProvider(suite.issuer, SUITE, suite.http, {"member-a": "mem_1"})
    claims = jwt.decode(await provider.token_of("member-a"), options={"verify_signature": False})
    assert claims["sub"] == "dev:mem_1"


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def secretary(suite: Suite) -> PortalClient:
    """A secretary of an association that has a member to write to."""
    async with association(suite, 1):
        return PortalClient(suite, "dev:secretary", Role.SECRETARY)


@pytest_asyncio.fixture(loop_scope="module")
async def wrong(secretary: PortalClient) -> dict[str, Any]:
    """An issued circular in two languages, which needs no acknowledgement."""
    draft = a_circular(body={"zh": "六月三日。", "en": "The third of June."})
    draft["acknowledgement_required"] = False
    return await secretary.api.act(await secretary.api.post("/v1/circulars", draft, 201), "issue")


async def draft_a_correction(secretary: PortalClient, wrong: dict[str, Any]) -> dict[str, Any]:
    return await secretary.api.act(wrong, "correction", {"mistake": "日期。"}, 201)


async def test_starting_a_correction_leads_to_a_draft_that_is_still_to_be_sent(
    secretary: PortalClient, wrong: dict[str, Any]
) -> None:
    page = page_of(wrong)

    sent = await secretary.submit(f"{page}/correction", {"mistake": "日期。"})

    copy = f"/circulars/{(await secretary.api.get(f'/v1{page}'))['correction_id']}"
    assert sent.headers["location"].startswith(f"/en{copy}")
    assert "You must still edit and send it" in text_of(await secretary.follow(sent))


async def test_a_draft_correction_shows_the_english_text_so_that_it_is_corrected_too(
    secretary: PortalClient, wrong: dict[str, Any]
) -> None:
    copy = page_of(await draft_a_correction(secretary, wrong))

    for place in (copy, f"{copy}/issue"):
        assert "The third of June." in await secretary.text(place, "zh")
    form = await secretary.html(f"{copy}/change")
    assert "Correct it as well" in form
    assert "The third of June." in form.partition('<details class="folded" open>')[2]


async def test_a_corrected_circular_shows_no_internal_ids_and_no_links_that_do_not_apply(
    secretary: PortalClient, wrong: dict[str, Any]
) -> None:
    assert f'{page_of(wrong)}/correction"' in await secretary.html(page_of(wrong))
    await secretary.api.act(await draft_a_correction(secretary, wrong), "issue")
    circular_id, account = "cir_", "dev:"

    text = await secretary.text(page_of(wrong), "zh")

    assert [raw for raw in (circular_id, account) if raw in text] == []
    page = await secretary.html(page_of(wrong))
    assert f'{page_of(wrong)}/correction"' not in page
    assert "Open the draft correction" not in page
    assert "Not replied" not in page


async def test_a_request_to_block_links_to_the_circular_and_warns_of_the_deletion(
    secretary: PortalClient, wrong: dict[str, Any]
) -> None:
    page = page_of(wrong)

    waits = await secretary.api.act(wrong, "blocking", {"reasons": "误发。"}, 202)

    asked = await secretary.html(page_of(waits))
    assert "deleted permanently" in asked
    assert f'href="/en{page}"' in asked


async def test_the_list_of_circulars_marks_corrected_and_blocked_ones(
    suite: Suite, secretary: PortalClient, wrong: dict[str, Any]
) -> None:
    await secretary.api.act(await draft_a_correction(secretary, wrong), "issue")
    waits = await secretary.api.act(wrong, "blocking", {"reasons": "误发。"}, 202)
    await PortalClient(suite, "r", Role.REGISTRAR).api.approve(waits)

    listed = await secretary.text("/circulars")

    assert all(mark in listed for mark in ("Withdrawn", "Replaced by a correction", "Correction"))
