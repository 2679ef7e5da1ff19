"""Annulling imported entries as entered by mistake."""

from dataclasses import dataclass, replace

import pytest
import pytest_asyncio

from services.membership.imports.usecases.imports import run_imports
from services.membership.personal_data.store.held import find_held_data
from shared.contracts.membership import EntryAnnulled, MemberEnded
from shared.contracts.membership_contacts import ContactsRestored
from shared.kernel.actor import Role
from tests.support.membership.bulletins import advance_to_next_month, bulletin_edition
from tests.support.membership.member_lists import member_list_csv
from tests.support.membership.office import DAY, Json, Unit
from tests.support.membership.rulebooks import one_registrar_decides
from tests.support.pages.html_form import HtmlForm
from tests.support.suite import ISSUER

REASON = {"reason": "误将意向单位名单导入。"}


async def imported(office, count=2, query=""):
    """Import members, each with a representative ``dev:<member id>``."""
    units = [office.unit() for _ in range(count)]
    file, csv = member_list_csv(*units), {"Content-Type": "text/csv"}
    job = await office.registrar.post(f"/v1/imports?{query}", content=file, headers=csv, expect=202)
    await run_imports(office.database, development_issuer=ISSUER)
    path = f"/v1/imports/{job['id']}"
    entries = await office.registrar.list_all(f"{path}/entries")
    return path, [replace(u, member_id=e["member_id"]) for u, e in zip(units, entries, strict=True)]


async def bars(office, path):
    return [one["barred_because"] for one in await office.registrar.list_all(f"{path}/entries")]


async def listed(office, query=""):
    return [one["id"] for one in await office.public.list_all(f"/v1/members?{query}")]


@dataclass
class PendingAnnulment:
    real_member: Unit
    entries: list[Unit]
    certificate_of_first_entry: Json
    request: Json


@pytest_asyncio.fixture(loop_scope="session")
async def annulment(office):
    """One real member, and two imported entries from 2014-08-21 whose annulment awaits a second registrar."""
    real_member = await office.member()
    path, entries = await imported(office)
    certificate = await office.registrar.post(f"{entries[0].path}/certificates", expect=201)
    request = await office.registrar.post(f"{path}/annulment", REASON, expect=202)
    return PendingAnnulment(real_member, entries, certificate, request)


async def approve(office, annulment):
    await office.app.as_("second", Role.REGISTRAR).approve(annulment.request)


async def test_an_annulment_takes_effect_only_once_a_second_registrar_approves(office, annulment):
    units = annulment.real_member, *annulment.entries
    assert sorted(await listed(office)) == sorted(unit.member_id for unit in units)

    await approve(office, annulment)

    assert await listed(office) == [annulment.real_member.member_id]


async def test_the_register_shows_annulled_entries_as_never_joined(office, annulment):
    entry = annulment.entries[0]

    await approve(office, annulment)

    for query in ("as_of=2014-08-21", "as_of=2020-01-01", "status=ceased"):
        assert await listed(office, query) == []
    by_day = await office.public.list_all("/v1/register/movements?by_day=true")
    assert [movement["member_id"] for movement in by_day] == [annulment.real_member.member_id]
    assert (await office.public.get(entry.path))["entered_by_mistake"]
    assert (await office.public.get(f"{entry.path}/history"))["periods"] == []


@pytest.mark.slow
async def test_the_figures_do_not_count_annulled_entries(office, annulment):
    await approve(office, annulment)

    today = await office.today()
    figures = await office.registrar.get(
        f"/v1/membership-figures?from_day=2014-01-01&to_day={today}"
    )
    counts = {figure["name"]: figure["count"] for figure in figures["figures"][:3]}
    assert counts == {"members_count": 1, "members_joined": 1, "members_ceased": 0}
    assert len((await office.public.get("/v1/register/growth"))["points"]) == 1


@pytest.mark.slow
async def test_the_certificate_of_an_annulled_entry_is_no_longer_found(office, annulment):
    certificate = annulment.certificate_of_first_entry

    await approve(office, annulment)

    await office.public.get(f"/v1/certificates/{certificate['id']}", expect=404)


@pytest.mark.slow
async def test_the_representative_of_an_annulled_entry_loses_the_mandate(office, annulment):
    representative = office.app.as_(f"dev:{annulment.entries[0].member_id}")

    await approve(office, annulment)

    assert await representative.list_all("/v1/mandates") == []


@pytest.mark.slow
async def test_the_events_of_an_annulment_end_each_entry_on_its_first_day(office, annulment):
    await approve(office, annulment)

    endings = [event.data for event in await office.published_events(MemberEnded)]
    assert [(ending["effective_on"], ending["entered_by_mistake"]) for ending in endings] == [
        ("2014-08-21", True)
    ] * 2
    assert len(await office.published_events(EntryAnnulled)) == 2


@pytest.mark.slow
async def test_the_next_bulletin_counts_annulled_entries_as_neither_joins_nor_exits(
    office, annulment
):
    await approve(office, annulment)

    await advance_to_next_month(office)

    bulletin = await bulletin_edition(office, 1)
    assert (bulletin["joined_count"], bulletin["ceased_count"]) == (1, 0), "only the real member"


async def test_an_annulment_ends_the_access_code_and_leaves_nobody_to_invite(office):
    await one_registrar_decides(office)
    path, (unit,) = await imported(office, 1)
    issued = await office.registrar.post(f"{unit.path}/claim-code", {"reasons": "x"}, 201)
    await office.registrar.post(f"{path}/annulment", REASON)
    await office.app.as_("li.min").post("/v1/claims", {"code": issued["code"]}, 409)
    assert await office.registrar.list_all("/v1/member-access") == []


async def test_an_entry_is_protected_by_a_sign_in_and_after_thirty_days(office):
    await one_registrar_decides(office)
    path, (used, mistaken, late) = await imported(office, 3)
    await office.app.as_(f"dev:{used.member_id}").request("POST", "/v1/me/sign-in", expect=204)
    one = {**REASON, "member_id": used.member_id}
    assert (await office.registrar.post(f"{path}/annulment", one, 409))[
        "code"
    ] == "nothing_to_annul"

    await office.skip(30 * DAY)
    await office.registrar.post(f"{path}/annulment", {**REASON, "member_id": mistaken.member_id})
    assert await bars(office, path) == ["signed_in", "ended", None]
    await office.skip(DAY)
    await office.registrar.post(f"{path}/annulment", REASON, 409)
    assert await listed(office) == [used.member_id, late.member_id]


async def test_a_unit_can_be_imported_again_with_an_earlier_date_or_apply(office):
    path, (again, applying) = await imported(office, query="joins_today=true")
    pending = await office.registrar.post(f"{path}/annulment", REASON, expect=202)
    await office.app.as_("second", Role.REGISTRAR).approve(pending)

    assert (await office.import_file(member_list_csv(again)))["status"] == "done"
    assert (await office.read(again))["member_since"] == "2014-08-21"
    assert await listed(office, "as_of=2020-01-01") == [again.member_id]
    assert await bars(office, path) == ["ended", "ended"], "the later import opened another period"
    await office.member(replace(applying, member_id=""))
    assert await listed(office) == [again.member_id, applying.member_id]


async def assert_the_reversal_restores_the_mandate_and_is_published(office, units):
    """Both entries were annulled, and then the first was restored."""
    assert len(await office.app.as_(f"dev:{units[0].member_id}").list_all("/v1/mandates")) == 1
    told = [one.data["is_reversed"] for one in await office.published_events(EntryAnnulled)]
    assert told == [False, False, True]


async def test_an_annulment_and_its_reversal_each_get_an_erratum_and_the_reversal_restores_the_mandate(
    office,
):
    """Editions 1 and 2 are monthly. Edition 3 corrects the annulment, and edition 4 the reversal of one entry."""
    await one_registrar_decides(office)
    await office.member()
    await advance_to_next_month(office)
    await office.skip(20 * DAY)
    path, units = await imported(office, query="joins_today=true")
    await advance_to_next_month(office)

    await office.registrar.post(f"{path}/annulment", REASON)
    erratum = await bulletin_edition(office, 3)
    assert (erratum["erratum_of"], erratum["members_count"]) == (2, 1)
    assert all(unit.name in erratum["correction"]["zh"] for unit in units)

    ending = (await office.read(units[0]))["details"]["periods"][-1]["ending_id"]
    await office.registrar.post(f"/v1/endings/{ending}/reversal", {"evidence": "入会批复"})
    assert (await bulletin_edition(office, 4))["members_count"] == 2
    await assert_the_reversal_restores_the_mandate_and_is_published(office, units)


async def test_the_form_of_a_written_withdrawal_names_the_earliest_date_and_moves_none(office):
    unit, today = await office.member(), await office.today()
    earliest = (await office.registrar.get("/v1/endings/earliest-dates"))["written_withdrawal_on"]
    async with office.portal_client("registrar", Role.REGISTRAR) as browser:
        form = HtmlForm(await browser.get(f"/en/members/{unit.member_id}/written-withdrawal"))
        letter = {"evidence": "退会函", "letter_on": str(today - 7 * DAY)}
        early = await browser.post(**form.request(letter | {"effective_on": str(today)}))
        assert (early.status_code, "has had time to object" in early.text) == (422, True)
        await browser.post(**form.request(letter | {"effective_on": earliest}))
    (ending,) = await office.registrar.list_all("/v1/endings")
    assert ending["effective_on"] == earliest
    assert ending["evidence"] == f"退会函 (dated {letter['letter_on']})"


async def test_an_entry_is_protected_by_an_action_through_the_api(office):
    path, (active, idle) = await imported(office)
    await office.app.as_(f"dev:{active.member_id}").post(f"{active.path}/certificates", expect=201)
    await office.registrar.post(f"{idle.path}/certificates", expect=201)
    assert await bars(office, path) == ["signed_in", None]


async def reimport_by_mistake(office, unit):
    """Import a former member from an old list, with another name and address. Return the import's path."""
    await one_registrar_decides(office)
    file = member_list_csv(replace(unit, name="旧名单上的名称有限公司"))
    job = await office.import_file(file, query="&joins_today=true")
    assert job["status"] == "done"
    return f"/v1/imports/{job['id']}"


async def held_contacts(office):
    async with office.database.begin() as tx:
        return [data for data in await find_held_data(tx) if data.place.field == "contact_email"]


async def assert_contact_details_are_retained_from_the_day_of_leaving(office, left_on):
    contact, _ = await held_contacts(office)
    assert (contact.over_on, contact.is_last) == (left_on, True)


async def assert_the_withdrawal_can_still_be_reversed(office, shown):
    """Once the withdrawal is reversed, the annulled entry cannot be restored as well."""
    withdrawal, annulment = (f"/v1/endings/{p['ending_id']}" for p in shown["details"]["periods"])
    assert (await office.registrar.get(withdrawal))["allowed_actions"] == ["reversal"]
    await office.registrar.post(f"{withdrawal}/reversal", {"evidence": "并未退会"})
    assert (await office.registrar.get(annulment))["allowed_actions"] == []
    await office.registrar.post(f"{annulment}/reversal", {"evidence": "入会批复"}, 409)


async def assert_the_bulletin_reports_no_renaming(office):
    await advance_to_next_month(office)
    assert (await bulletin_edition(office, 1))["renamed_count"] == 0


@pytest.mark.parametrize("days_later", [pytest.param(0, marks=pytest.mark.slow), 3])
async def test_an_annulled_entry_leaves_a_former_member_as_it_was(office, days_later):
    unit = await office.member()
    await office.withdraw(unit)
    left_on = await office.today()
    history = await office.public.get(f"{unit.path}/history")
    await office.skip(days_later * DAY)
    await office.registrar.post(f"{await reimport_by_mistake(office, unit)}/annulment", REASON)

    shown = await office.read(unit)
    assert (shown["ceased_on"], shown["entered_by_mistake"]) == (str(left_on), False)
    assert await office.public.get(f"{unit.path}/history") == history
    assert len(await office.chair(unit).list_all("/v1/mandates")) == 1
    await assert_contact_details_are_retained_from_the_day_of_leaving(office, left_on)
    await assert_the_withdrawal_can_still_be_reversed(office, shown)
    await assert_the_bulletin_reports_no_renaming(office)


@pytest.mark.parametrize("appeal_first", [False, pytest.param(True, marks=pytest.mark.slow)])
@pytest.mark.slow
async def test_annulling_a_mistaken_import_does_not_undo_a_reinstatement_on_appeal(
    office, appeal_first
):
    """A member is expelled, and imported again by mistake the next day.

    Then, in either order, an appeal overturns the expulsion and a registrar annuls the import.
    """
    unit = await office.member()
    before = await office.read(unit)
    await office.skip(DAY)
    expulsion = await office.cancel(unit, deciders=[])
    reinstatement = office.annulment_of(expulsion, "never_ceased")
    await office.skip(DAY)
    mistaken_import = await reimport_by_mistake(office, unit)

    if appeal_first:
        await office.deliver(office.cases, reinstatement)
    await office.registrar.post(f"{mistaken_import}/annulment", REASON)
    if not appeal_first:
        await office.deliver(office.cases, reinstatement)

    after = await office.read(unit)
    for name in ("status", "member_since", "legal_name_zh"):
        assert after[name] == before[name]

    # The legal representative can act for the member again.
    await office.chair(unit).post(f"{unit.path}/certificates", expect=201)
    assert (await office.withdraw(unit))["status"] == "ceased"


async def test_retention_of_an_annulled_entry_counts_from_the_annulment(office):
    await one_registrar_decides(office)
    path, _ = await imported(office, 1)
    await office.registrar.post(f"{path}/annulment", REASON)
    assert [contact.over_on for contact in await held_contacts(office)] == [await office.today()]


async def readmit_and_annul_a_mistaken_import(office, unit):
    """Expel a member and import it again by mistake two days later. Return the day of its readmission.

    An appeal readmits the unit from the day between the two. Then a registrar annuls the import.
    """
    await office.skip(DAY)
    expulsion = await office.cancel(unit, deciders=[])
    await office.skip(2 * DAY)
    mistaken_import = await reimport_by_mistake(office, unit)

    day = await office.today() - DAY
    readmission = office.annulment_of(expulsion, "readmitted")
    await office.deliver(office.cases, readmission.model_copy(update={"readmitted_from": day}))
    await office.registrar.post(f"{mistaken_import}/annulment", REASON)
    return day


@pytest.mark.slow
async def test_annulling_a_mistaken_import_does_not_undo_a_readmission_on_appeal(office):
    unit = await office.member()

    day = await readmit_and_annul_a_mistaken_import(office, unit)

    shown = await office.read(unit)
    assert (shown["status"], shown["member_since"]) == ("member", str(day))
    assert shown["legal_name_zh"] == unit.name


@pytest.mark.slow
async def test_a_readmitted_units_annulled_import_gets_an_erratum_with_the_right_day(office):
    unit = await office.member()
    await office.skip(DAY)
    expulsion = await office.cancel(unit, deciders=[])
    await office.skip(DAY)
    mistaken_import = await reimport_by_mistake(office, unit)
    await advance_to_next_month(office)
    day = await office.today()
    readmission = office.annulment_of(expulsion, "readmitted")
    await office.deliver(office.cases, readmission.model_copy(update={"readmitted_from": day}))

    await office.registrar.post(f"{mistaken_import}/annulment", REASON)

    editions = await office.registrar.list_all("/v1/bulletins")
    (number,) = (one["number"] for one in editions if one["erratum_of"])
    erratum = await bulletin_edition(office, number)
    assert f"joined on {day}, not on" in erratum["correction"]["en"]


@pytest.mark.slow
async def test_annulling_an_import_does_not_revive_a_readmission_that_an_expulsion_has_ended(
    office,
):
    unit = await office.member()
    await readmit_and_annul_a_mistaken_import(office, unit)
    await office.cancel(unit, deciders=[])
    second_import = await reimport_by_mistake(office, unit)

    await office.registrar.post(f"{second_import}/annulment", REASON)

    assert (await office.read(unit))["status"] == "ceased"


async def test_an_annulment_publishes_the_address_with_which_a_former_member_left(office):
    unit = await office.member()
    await office.withdraw(unit)
    await office.registrar.post(f"{await reimport_by_mistake(office, unit)}/annulment", REASON)

    (event,) = await office.published_events(ContactsRestored)
    assert event.data["contacts"] == [
        {"member_id": unit.member_id, "email": "liaison@unit.example"}
    ]
