"""The founding of a convention: the initiating units sign, and the text is published (Art. 26)."""

import asyncio
from datetime import timedelta
from random import Random

from deploy.demo.member_list import invented_identifier
from tests.support.amendments.convention import convention_import_body
from tests.support.amendments.convention_changes import CONVENTION, IMPORTS
from tests.support.amendments.founding import ONE_VOTE_ADOPTS, an_initiating_unit
from tests.support.amendments.office import AmendmentsOffice, Json
from tests.support.suite import status_and_code

FOUNDING = "/v1/founding"


async def name_units(office: AmendmentsOffice, count: int, **overrides: str) -> Json:
    """Import a text that awaits founding and name ``count`` initiating units. ``overrides`` applies to the first
    unit.
    """
    await office.secretary.post(IMPORTS, convention_import_body(awaits_founding=True), expect=201)
    rng = Random(count)
    units = [an_initiating_unit(invented_identifier(rng), f"legal {n}") for n in range(count)]
    units[0] |= overrides
    named: Json = await office.secretary.post(FOUNDING, {"units": units}, expect=201)
    return named


async def test_the_last_signature_makes_the_convention_valid(empty: AmendmentsOffice) -> None:
    """All units sign at the same time. A single event announces them as members."""
    named = await name_units(empty, 12)
    assert (named["status"], len(named["units"])) == ("named", 12)
    signatories = [empty.app.as_(f"legal {n}") for n in range(12)]
    early = await empty.secretary.request("POST", f"{FOUNDING}/publication")
    assert status_and_code(early) == (409, "not_allowed_now")
    signed = await asyncio.gather(*(s.post(f"{FOUNDING}/signatures") for s in signatories))
    assert sorted(answer["status"] for answer in signed) == ["named"] * 11 + ["valid"]
    (founded,) = await empty.announced("amendments.convention.founded.v1")
    assert len(founded["initiating_units"]) == 12
    again = await signatories[0].request("POST", f"{FOUNDING}/signatures")
    assert status_and_code(again) == (409, "signed_already")
    stranger = await empty.app.as_("stranger").request("POST", f"{FOUNDING}/signatures")
    assert status_and_code(stranger) == (404, "not_found")


async def test_a_late_publication_is_recorded_as_late_but_valid(empty: AmendmentsOffice) -> None:
    await name_units(empty, 1)
    await empty.app.as_("legal 0").post(f"{FOUNDING}/signatures")
    assert not (await empty.public.get(CONVENTION))["is_in_force"]
    await empty.at(empty.register.now + timedelta(days=40))
    assert (await empty.public.get(FOUNDING))["is_late"]
    published = await empty.secretary.post(f"{FOUNDING}/publication")
    assert (published["status"], published["is_late"]) == ("published", True)
    shown = await empty.public.get(CONVENTION)
    assert (shown["version"]["version"], shown["is_in_force"]) == (1, True)


async def test_the_public_sees_no_email_addresses_of_the_initiating_units(
    empty: AmendmentsOffice,
) -> None:
    await name_units(empty, 2)

    first, _ = (await empty.public.get(FOUNDING))["units"]

    assert first["emails"] == []


async def assert_a_reimport_with_the_same_rules_keeps_the_signature(
    empty: AmendmentsOffice,
) -> None:
    await empty.secretary.post(IMPORTS, convention_import_body(awaits_founding=True), expect=201)

    assert (await empty.public.get(FOUNDING))["units"][0]["signed_at"]


async def assert_a_reimport_with_other_rules_voids_the_signature(empty: AmendmentsOffice) -> None:
    other_rules = convention_import_body(awaits_founding=True, rule_changes=[ONE_VOTE_ADOPTS])

    await empty.secretary.post(IMPORTS, other_rules, expect=201)

    first, _ = (await empty.public.get(FOUNDING))["units"]
    assert first["signed_at"] is None


async def assert_only_the_new_rules_can_be_signed(empty: AmendmentsOffice, old: Json) -> None:
    old_version = {"rulebook_version": old["rulebook_version"]}

    stale = await empty.app.as_("legal 0").request("POST", f"{FOUNDING}/signatures", old_version)

    assert status_and_code(stale) == (409, "text_changed")
    for n in range(2):
        await empty.app.as_(f"legal {n}").post(f"{FOUNDING}/signatures", expect=200)


async def test_units_must_sign_again_after_a_reimport_only_if_the_rules_changed(
    empty: AmendmentsOffice,
) -> None:
    await name_units(empty, 2)
    await empty.app.as_("legal 0").post(f"{FOUNDING}/signatures")

    await assert_a_reimport_with_the_same_rules_keeps_the_signature(empty)
    old = (await empty.public.get(CONVENTION))["version"]
    await assert_a_reimport_with_other_rules_voids_the_signature(empty)
    await assert_only_the_new_rules_can_be_signed(empty, old)


async def test_units_and_text_cannot_be_changed_once_all_have_signed(
    empty: AmendmentsOffice,
) -> None:
    await name_units(empty, 2)
    for n in range(2):
        await empty.app.as_(f"legal {n}").post(f"{FOUNDING}/signatures")
    other_units = {"units": [an_initiating_unit(invented_identifier(Random(9)), "legal 9")]}
    other_rules = convention_import_body(awaits_founding=True, rule_changes=[ONE_VOTE_ADOPTS])

    naming = await empty.secretary.request("POST", FOUNDING, other_units)
    reimport = await empty.secretary.request("POST", IMPORTS, other_rules)

    assert status_and_code(naming) == (409, "founding_begun")
    assert status_and_code(reimport) == (409, "convention_in_use")


async def test_signed_convention_is_published_automatically_after_the_deadline(
    empty: AmendmentsOffice,
) -> None:
    await name_units(empty, 1)
    await empty.app.as_("legal 0").post(f"{FOUNDING}/signatures")
    (due,) = (await empty.secretary.get("/v1/amendments-agenda?mine=true"))["items"]
    assert await empty.run_timer("founding") == 0
    await empty.at(due["ends_at"])
    assert [await empty.run_timer("founding") for _ in range(2)] == [1, 0]
    assert (await empty.public.get(CONVENTION))["is_in_force"]


async def test_a_convention_in_force_cannot_be_founded(office: AmendmentsOffice) -> None:
    units = {"units": [an_initiating_unit(invented_identifier(Random(1)), "legal 0")]}
    assert status_and_code(await office.secretary.request("POST", FOUNDING, units)) == (
        409,
        "already_valid",
    )
    await office.public.get(FOUNDING, expect=404)


async def test_two_units_with_the_same_name_are_named_in_a_dry_run_and_when_saved(
    empty: AmendmentsOffice,
):
    await empty.secretary.post(IMPORTS, convention_import_body(awaits_founding=True), expect=201)
    units = [an_initiating_unit(invented_identifier(Random(n)), f"legal {n}") for n in range(2)]
    body = {"units": [unit | {"legal_name_zh": "青山示例有限公司"} for unit in units]}
    for query, status in (("?dry_run=true", 404), ("", 200)):
        named = await empty.secretary.post(FOUNDING + query, body, expect=201)
        assert [one["kind"] for one in named["warnings"]] == ["namesake"] * 2
        assert (await empty.public.request("GET", FOUNDING)).status_code == status
