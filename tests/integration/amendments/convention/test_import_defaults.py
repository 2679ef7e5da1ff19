"""What an import of the convention does if its dates or the rule on public holidays are left out."""

import pytest

from tests.support.amendments.convention import HOLIDAYS_OFF, TITLE, published_page
from tests.support.amendments.convention_changes import (
    CONVENTION,
    IMPORTS,
    INTERPRETATION,
    post_with_approval,
)
from tests.support.amendments.office import AmendmentsOffice, Json, a_draft

UNDATED = {"text": published_page(), "title": TITLE}
SIGNED = {**UNDATED, "in_force_on": "2020-01-01"}
OPT_OUT = "/v1/days-off/opt-out"


async def calendar(office: AmendmentsOffice) -> Json:
    found: Json = await office.secretary.get("/v1/days-off")
    return found


async def test_a_signed_text_without_a_date_is_refused(empty: AmendmentsOffice) -> None:
    refused = await empty.secretary.post(IMPORTS, UNDATED, expect=422)

    assert refused["code"] == "effective_date_missing"
    assert (await empty.public.get(CONVENTION))["is_summary"]


@pytest.mark.parametrize("field", ["valid_on", "in_force_on"])
async def test_one_date_stands_for_both(empty: AmendmentsOffice, field: str) -> None:
    imported = await empty.secretary.post(IMPORTS, {**UNDATED, field: "2019-05-06"}, expect=201)

    version = imported["version"]
    assert (version["valid_on"], version["in_force_on"]) == ("2019-05-06", "2019-05-06")


async def test_a_text_can_be_checked_without_a_date(empty: AmendmentsOffice) -> None:
    checked = await empty.secretary.post(f"{IMPORTS}?dry_run=true", UNDATED, expect=201)

    assert checked["version"]["in_force_on"] is None


async def test_after_an_import_a_deadline_moves_off_a_sunday(empty: AmendmentsOffice) -> None:
    await empty.at("2027-03-06T12:00:00+08:00")  # 15 days before Sunday, 21 March
    await empty.secretary.post(IMPORTS, SIGNED, expect=201)

    proposal = await empty.secretary.post("/v1/proposals", a_draft(), expect=201)

    assert proposal["due_on"] == "2027-03-22"


async def test_the_default_for_holidays_needs_no_second_officer(empty: AmendmentsOffice) -> None:
    await empty.members(1)

    await empty.secretary.post(IMPORTS, SIGNED, expect=201)

    assert (await calendar(empty))["is_observed"]


async def test_the_first_rulebook_keeps_holidays_off(empty: AmendmentsOffice) -> None:
    await empty.secretary.post(IMPORTS, SIGNED, expect=201)

    rules = (await empty.public.get("/v1/rulebook?version=1"))["entries"]

    assert [rule["value"]["days"] for rule in rules if rule["key"] == "holidays.CN"] == [0]


async def test_a_decision_is_needed_only_while_holidays_are_off(empty: AmendmentsOffice) -> None:
    await empty.secretary.post(IMPORTS, {**SIGNED, "rule_changes": [HOLIDAYS_OFF]}, expect=201)
    assert (await calendar(empty))["needs_decision"]

    await empty.secretary.post(IMPORTS, SIGNED, expect=201)
    assert not (await calendar(empty))["needs_decision"]


async def test_no_decision_is_needed_before_a_rule_can_be_set(empty: AmendmentsOffice) -> None:
    unsigned = {**UNDATED, "awaits_founding": True, "rule_changes": [HOLIDAYS_OFF]}

    await empty.secretary.post(IMPORTS, unsigned, expect=201)

    assert not (await calendar(empty))["needs_decision"]


async def test_turning_holidays_on_from_a_later_day_is_a_decision(office: AmendmentsOffice) -> None:
    await office.at("2027-03-06T12:00:00+08:00")
    rules = [{"key": "holidays.CN", "value": {"days": 1}}]
    later = {**INTERPRETATION, "rule_changes": rules, "effective_on": "2027-04-01"}

    await post_with_approval(office, "/v1/interpretations", later)

    shown = await calendar(office)
    assert (shown["is_observed"], shown["needs_decision"]) == (False, False)


async def test_keeping_holidays_off_is_a_decision(office: AmendmentsOffice) -> None:
    await office.secretary.post(OPT_OUT)

    shown = await calendar(office)
    assert (shown["is_observed"], shown["needs_decision"]) == (False, False)


async def test_holidays_that_are_kept_off_stay_off_in_a_new_import(
    office: AmendmentsOffice,
) -> None:
    await office.secretary.post(OPT_OUT)

    await office.secretary.post(IMPORTS, SIGNED, expect=201)

    assert not (await calendar(office))["is_observed"]


@pytest.mark.parametrize("key", ["holidays.CN", "ballot.notice_term"])
async def test_a_blank_period_is_refused_instead_of_counting_as_zero(
    empty: AmendmentsOffice, key: str
) -> None:
    blank = {**SIGNED, "rule_changes": [{"key": key, "value": {}}]}

    refused = await empty.secretary.post(IMPORTS, blank, expect=422)

    assert "/rule_changes/0/value" in {error["pointer"] for error in refused["errors"]}
