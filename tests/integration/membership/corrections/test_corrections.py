"""Two registrars correct errors of a member import in the register, in bulletins and in the other services."""

import csv
import io

from deploy.demo.caller import if_match
from deploy.demo.member_list import invented_member_list
from shared.contracts.membership import MemberAcceded, MemberRecordChanged
from shared.kernel.actor import Role
from tests.support.membership.bulletins import advance_to_next_month, bulletin_edition
from tests.support.membership.office import DAY, MembershipOffice, facts

EVIDENCE = {"evidence": "入会登记表〔2014〕第 31 号"}


async def test_correcting_an_imported_join_date_publishes_an_erratum(
    office: MembershipOffice,
) -> None:
    """The imported join date is recent, so a bulletin has already published it."""
    wrong = await office.today()
    rows = list(csv.reader(io.StringIO(invented_member_list(1).decode("utf-8-sig"))))
    rows[1][rows[0].index("acceded_on")] = wrong.isoformat()
    file = io.StringIO()
    csv.writer(file).writerows(rows)
    await office.import_file(file.getvalue().encode())
    (unit,) = await office.registrar.list_all("/v1/members")
    path, right = f"/v1/members/{unit['id']}", wrong - 400 * DAY
    await advance_to_next_month(office)
    assert [m["on"] for m in (await bulletin_edition(office, 1))["movements"]] == [f"{wrong}"]

    seen = await office.registrar.get(path)
    body = {"member_since": f"{right}", **EVIDENCE}
    entered = await office.registrar.post(f"{path}/correction", body, headers=if_match(seen))
    assert entered["member_since"] == f"{wrong}"
    second = office.app.as_("second", Role.REGISTRAR)
    assert "correction-confirmation" not in entered["allowed_actions"]
    assert "correction-confirmation" in (await second.get(path))["allowed_actions"]
    done = await second.post(f"{path}/correction-confirmation", headers=if_match(entered))
    assert done["member_since"] == f"{right}"
    (past,) = await office.public.list_all(f"/v1/members?as_of={right}")
    assert past["id"] == unit["id"]
    erratum = await bulletin_edition(office, 2)
    assert erratum["erratum_of"] == 1
    assert f"{right}" in erratum["correction"]["en"]
    *_, event = await office.published_events(MemberAcceded)
    assert (event.data["basis"], event.data["effective_on"]) == ("import", f"{right}")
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
    wrong, right = {"identifier": other.identifier}, {"identifier": office.unit().identifier}
    headers = if_match(await office.read(unit))
    problem = await office.registrar.post(
        f"{unit.path}/correction", {**wrong, **EVIDENCE}, headers=headers, expect=409
    )
    assert facts(problem, "member_id") == ("identifier_taken", other.member_id)
    entered = await office.registrar.post(
        f"{unit.path}/correction", {**right, **EVIDENCE}, headers=headers
    )
    assert entered["details"]["awaited_correction"]["identifier"] == right["identifier"]
    taken_back = await office.registrar.request(
        "DELETE", f"{unit.path}/correction", headers=if_match(entered), expect=200
    )
    assert taken_back.json()["identifier"] == unit.identifier
