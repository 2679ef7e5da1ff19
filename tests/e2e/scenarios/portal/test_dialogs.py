"""The sentence of each confirmation dialog agrees with what happens when the form is then sent."""

from datetime import date, timedelta
from urllib.parse import urlencode

import pytest
import pytest_asyncio

from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.eventually import eventually
from tests.support.pages.case_banner import in_words
from tests.support.pages.paperwork import APPEAL, FACTS, MEMBERS, OTHER, RESPONDENT, Paperwork
from tests.support.pages.portal_client import PortalClient, page_of

pytestmark = pytest.mark.asyncio(loop_scope="module")

ACCUSED = MEMBERS[RESPONDENT][1]
GO_BACK = "Go back and change the date."


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def work(suite):
    work = await Paperwork.start(suite)
    await work.observe_holidays()
    return work


async def dialog(client, path, **fields):
    """Return what the confirmation of the form at ``path`` says for these fields."""
    response = await client.get(f"/en{path}/effect?{urlencode(fields)}")
    return " ".join(response.json()["sentences"])


async def in_days(work, days):
    today = date.fromisoformat((await work.secretary.get("/v1/register"))["as_of"])
    return str(today + timedelta(days=days))


def day_after(day, days=1):
    return str(date.fromisoformat(day) + timedelta(days=days))


async def scheduled_end(work, place):
    """Return the day on which the register will end a membership, or None."""
    member = await work.scenario.unit(place).get(f"/v1/members/{work.scenario.units[place]}")
    endings = member["details"]["announced_endings"]
    return endings[0]["effective_on"] if endings else None


# Publishing an amendment


def publisher(work):
    return PortalClient(work.suite, "publisher", Role.SECRETARY)


async def adopted(work, provision, text, **fields):
    """Return the page of an adopted amendment that is based on the latest version."""
    versions = await work.secretary.list_all("/v1/convention/versions")
    proposal = {
        "base_version": versions[0]["version"],
        "changes": [{"kind": "replace", "id": provision, "texts": {"zh": text}}],
        "title": {"zh": "修改公约"},
        "reasons": {"zh": "更为清楚。"},
    }
    submitted = await work.secretary.post("/v1/proposals", proposal | fields, 201)
    await work.adopt_unanimously(submitted)
    return page_of(submitted)


async def effective_date_of(work, page):
    number = (await work.secretary.get(f"/v1{page}"))["convention_version"]
    return (await work.secretary.get(f"/v1/convention?version={number}"))["version"]["in_force_on"]


async def test_an_amendment_is_promised_only_for_the_days_that_are_then_accepted(work):
    client, page = publisher(work), await adopted(work, "art_5", "新的条文。")
    form = f"{page}/promulgation"
    latest = day_after((await work.secretary.get(f"/v1{page}"))["promulgate_by"])

    assert f"to {in_words(latest)}" in await client.text(form)
    assert GO_BACK in await dialog(client, form, in_force_on=day_after(latest))
    assert (await client.submit(form, {"in_force_on": day_after(latest)})).status_code != 303

    assert f"takes effect on {in_words(latest)}." in await dialog(client, form, in_force_on=latest)
    await client.complete(form, {"in_force_on": latest})
    assert await effective_date_of(work, page) == latest


async def test_an_amendment_that_builds_on_a_scheduled_one_is_promised_for_that_day(work):
    client, day = publisher(work), await in_days(work, 200)
    scheduled = await adopted(work, "art_6", "将来的条文。", in_force_on=day)
    await client.complete(f"{scheduled}/promulgation")
    page = await adopted(work, "art_6", "将来的条文，再作修改。")

    sentence = await dialog(client, f"{page}/promulgation")
    await client.complete(f"{page}/promulgation")

    assert f"takes effect on {in_words(day)}." in sentence
    assert await effective_date_of(work, page) == day


# Publishing a result


async def officer(work, number):
    return await PortalClient.of_caller(work.suite, work.scenario.officer(number))


@pytest.mark.parametrize(("by", "is_rulings_author"), [(2, True), (1, False)])
async def test_the_text_of_a_result_awaits_approval_if_the_dialog_says_so(
    work, by, is_rulings_author
):
    case = await work.served_case()
    await work.decide(case)

    sentence = await dialog(await officer(work, by), f"{page_of(case)}/publication")
    terms = await work.scenario.officer(by).get(f"/v1{page_of(case)}/publication")
    number = (await work.publish(case, by=by))["result_number"]

    result = await work.scenario.unit(OTHER).get(f"/v1/case-results/{number}")
    assert f"{ACCUSED} has breached the convention" in sentence
    assert work.scenario.units[RESPONDENT] in str(result)
    assert ("second case officer" not in sentence) == (FACTS in str(result)) == is_rulings_author
    assert terms["own_text_needs_approval"] != is_rulings_author


# Ruling on a case, and on an appeal


async def wait_for_scheduled_end(work, *, exists):
    """Wait until the register has, or does not have, a day for the respondent's expulsion, and return it."""

    async def has_followed():
        return bool(await scheduled_end(work, RESPONDENT)) == exists

    await eventually(has_followed)
    return await scheduled_end(work, RESPONDENT)


async def appeal(work, case):
    respondent = work.scenario.unit(RESPONDENT)
    await work.scenario.do(respondent, case, "reconsideration-request", text=APPEAL, complete=True)
    await work.scenario.assign(4, case, "reviewer")


async def rule(work, case, action, **choices):
    """Send the form of a ruling with these choices, and return what its dialog said before."""
    client = await officer(work, 2 if action == "decision" else 4)
    form = f"{page_of(case)}/{action}"
    sentence = await dialog(client, form, **choices)
    await client.complete(form, {"text": "理由如上。", **choices})
    return sentence


@pytest_asyncio.fixture(loop_scope="module")
async def undecided(work):
    case = await work.served_case()
    await work.prepare_expulsion(case)
    return case


@pytest.mark.parametrize(
    ("days", "reservation"),
    [(None, "or later if it can still appeal then"), (3, "before its time to appeal has run out")],
)
async def test_an_expulsion_is_set_for_the_day_of_the_dialog_until_an_appeal_lifts_it(
    work, undecided, days, reservation
):
    entered = await in_days(work, days) if days else ""

    sentence = await rule(work, undecided, "decision", measure="cancellation", effective_on=entered)

    day = await wait_for_scheduled_end(work, exists=True)
    assert f"is set to end on {in_words(day)}, {reservation}." in sentence

    await appeal(work, undecided)
    await wait_for_scheduled_end(work, exists=False)
    assert "An appeal before the membership ends puts this on hold." in sentence

    sentence = await rule(work, undecided, "reconsideration", outcome="annulled")
    standing = await work.scenario.officer(4).get(f"{path_of(undecided)}/standing")
    assert sentence.endswith("is lifted. No sanction applies.")
    assert standing["measure"] is None


async def test_an_upheld_expulsion_is_set_for_the_day_of_the_dialog(work, undecided):
    await work.decide_expulsion(undecided, await in_days(work, 40))
    await wait_for_scheduled_end(work, exists=True)
    await appeal(work, undecided)
    await wait_for_scheduled_end(work, exists=False)

    sentence = await rule(work, undecided, "reconsideration", outcome="confirmed")

    day = await wait_for_scheduled_end(work, exists=True)
    assert sentence == f"Membership of {ACCUSED} is set to end on {in_words(day)}."


# Withdrawing


async def test_a_withdrawal_is_promised_only_for_a_day_after_the_notice_period_and_its_holiday(
    work,
):
    await work.change_rule("withdrawal.notice_term", days=10)
    unit = work.scenario.units[OTHER]
    client, form = PortalClient.of_unit(work.suite, unit), f"/members/{unit}/withdrawal"
    await work.declare_day_off(await in_days(work, 10))
    too_early = await in_days(work, 11)

    async def is_warned():
        return GO_BACK in await dialog(client, form, effective_on=too_early)

    await eventually(is_warned)
    assert (await client.submit(form, {"effective_on": too_early})).status_code != 303

    sentence = await dialog(client, form)
    await client.complete(form)
    assert f"is set to end on {in_words(await scheduled_end(work, OTHER))}" in sentence
