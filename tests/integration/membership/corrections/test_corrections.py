"""Two registrars correct errors of a member import in the register, in bulletins and in the other services."""

import csv
import io
from datetime import date

from deploy.demo.caller import if_match
from deploy.demo.member_list import invented_member_list
from shared.contracts.membership import MemberAcceded, MemberRecordChanged
from shared.kernel.actor import Role
from tests.support.membership.bulletins import advance_to_next_month, bulletin_edition
from tests.support.membership.office import DAY, Json, MembershipOffice, facts

EVIDENCE = {"evidence": "入会登记表〔2014〕第 31 号"}


async def import_member(office: MembershipOffice, acceded_on: date) -> Json:
    rows = list(csv.reader(io.StringIO(invented_member_list(1).decode("utf-8-sig"))))
    rows[1][rows[0].index("acceded_on")] = acceded_on.isoformat()
    file = io.StringIO()
    csv.writer(file).writerows(rows)
    await office.import_file(file.getvalue().encode())
    (member,) = await office.registrar.list_all("/v1/members")
    return member


async def enter_join_date(office: MembershipOffice, path: str, day: date) -> Json:
    """Enter a correction of the member's join date as the first registrar."""
    headers = if_match(await office.registrar.get(path))
    body = {"member_since": f"{day}", **EVIDENCE}
    return await office.registrar.post(f"{path}/correction", body, headers=headers)


async def test_corrected_join_date_applies_once_a_second_registrar_confirms_it(
    office: MembershipOffice,
) -> None:
    wrong = await office.today()
    member = await import_member(office, wrong)
    path, right = f"/v1/members/{member['id']}", wrong - 400 * DAY
    second = office.app.as_("second", Role.REGISTRAR)

    entered = await enter_join_date(office, path, right)
    assert entered["member_since"] == f"{wrong}"
    assert "correction-confirmation" not in entered["allowed_actions"]
    assert "correction-confirmation" in (await second.get(path))["allowed_actions"]

    confirmed = await second.post(f"{path}/correction-confirmation", headers=if_match(entered))
    assert confirmed["member_since"] == f"{right}"
    (past,) = await office.public.list_all(f"/v1/members?as_of={right}")
    assert past["id"] == member["id"]


async def test_correcting_an_imported_join_date_publishes_an_erratum_and_events(
    office: MembershipOffice,
) -> None:
    """The imported join date is recent, so a bulletin has already published it."""
    wrong = await office.today()
    member = await import_member(office, wrong)
    path, right = f"/v1/members/{member['id']}", wrong - 400 * DAY
    await advance_to_next_month(office)
    assert [m["on"] for m in (await bulletin_edition(office, 1))["movements"]] == [f"{wrong}"]

    entered = await enter_join_date(office, path, right)
    second = office.app.as_("second", Role.REGISTRAR)
    await second.post(f"{path}/correction-confirmation", headers=if_match(entered))

    erratum = await bulletin_edition(office, 2)
    assert erratum["erratum_of"] == 1
    assert f"{right}" in erratum["correction"]["en"]

    *_, acceded = await office.published_events(MemberAcceded)
    assert acceded.data["basis"] == "import"
    assert acceded.data["effective_on"] == f"{right}"
    (notice,) = await office.published_events(MemberRecordChanged)
    assert notice.data["changes"] == ["member_since"]


async def test_identifier_with_wrong_check_digit_needs_confirmation_by_two_registrars(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    code = office.unit().identifier
    body = {"identifier": code[:-1] + ("0" if code[-1] != "0" else "1"), **EVIDENCE}
    path, headers = f"{unit.path}/correction", if_match(await office.read(unit))
    problem = await office.registrar.post(path, body, headers=headers, expect=422)
    assert facts(problem, "reason") == ("identifier_not_valid", "check digit")
    body["identifier_confirmed"] = True
    entered = await office.registrar.post(path, body, headers=headers)
    assert entered["details"]["awaited_correction"]["identifier_confirmed"]
    second = office.app.as_("second", Role.REGISTRAR)
    done = await second.post(f"{path}-confirmation", headers=if_match(entered))
    assert done["identifier"] == body["identifier"]


async def test_correction_rejects_the_identifier_of_another_unit(office: MembershipOffice) -> None:
    unit, other = await office.member(), await office.member()
    body = {"identifier": other.identifier, **EVIDENCE}
    headers = if_match(await office.read(unit))

    problem = await office.registrar.post(
        f"{unit.path}/correction", body, headers=headers, expect=409
    )

    assert facts(problem, "member_id") == ("identifier_taken", other.member_id)
    assert if_match(await office.read(unit)) == headers


async def test_pending_correction_can_be_retracted(office: MembershipOffice) -> None:
    unit, identifier = await office.member(), office.unit().identifier
    path, headers = f"{unit.path}/correction", if_match(await office.read(unit))

    entered = await office.registrar.post(
        path, {"identifier": identifier, **EVIDENCE}, headers=headers
    )
    assert entered["details"]["awaited_correction"]["identifier"] == identifier

    retracted = await office.registrar.request(
        "DELETE", path, headers=if_match(entered), expect=200
    )
    assert retracted.json()["identifier"] == unit.identifier
