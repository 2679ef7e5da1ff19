"""The reason why a membership ended is hidden from the public and from other members."""

import re
from collections.abc import AsyncIterator

import httpx
import pytest

from deploy.demo.caller import path_of
from tests.support.checks.openapi_checks import document_of
from tests.support.membership.office import DAY, MembershipOffice, Unit

pytestmark = pytest.mark.slow

REASONS = re.compile(
    r"withdr[ae]w|withdrawal|cancel|merg|dissol|annul|reinstat|readmi|moot|expel|\bcas_",
    re.I,
)


async def units_with_all_endings(office: MembershipOffice) -> list[Unit]:
    """Create units with various kinds of termination, and advance the clock until a bulletin covers them."""
    staying = await office.member()
    withdrawn, cancelled, restored, readmitted, moot = [await office.member() for _ in range(5)]
    await office.withdraw(withdrawn)
    await office.cancel(cancelled)
    never_ceased = await office.cancel(restored)
    from_a_day = await office.cancel(readmitted)
    await office.withdraw(moot)
    await office.cancel(moot)
    today = await office.today()
    await office.advance(DAY)
    await office.deliver(office.cases, office.annulment_of(never_ceased, "never_ceased"))
    annulled = office.annulment_of(from_a_day, "readmitted")
    await office.deliver(office.cases, annulled.model_copy(update={"readmitted_from": today + DAY}))
    await office.advance(40 * DAY)
    correction = {"correction_zh": "更正", "correction_en": "Corrected"}
    await office.registrar.post("/v1/bulletins/1/errata", correction, expect=201)
    await office.withdraw(staying, await office.today() + 20 * DAY)
    leaving = await office.member()
    await office.cancel(leaving, effective_at=await office.now() + 20 * DAY)
    return [staying, withdrawn, cancelled, restored, readmitted, moot, leaving]


async def public_responses(
    office: MembershipOffice, units: list[Unit]
) -> AsyncIterator[tuple[str, httpx.Response]]:
    """Yield the path template and the response of every public request about the register."""
    requests = [
        ("/v1/members", "?status=member"),
        ("/v1/members", "?status=ceased"),
        ("/v1/members", f"?as_of={await office.today() - 20 * DAY}&status=ceased"),
        ("/v1/register", ""),
        ("/v1/register/growth", ""),
        ("/v1/register/movements", ""),
        ("/v1/endings/earliest-withdrawal", ""),
        ("/v1/register/names", "?" + "&".join(f"id={unit.member_id}" for unit in units)),
        ("/v1/bulletins", ""),
    ]
    for path, query in requests:
        yield path, await office.public.request("GET", path + query, expect=200)
    for bulletin in await office.public.list_all("/v1/bulletins"):
        for accept in ("application/json", "text/csv"):
            yield (
                "/v1/bulletins/{number}",
                await office.public.request(
                    "GET", path_of(bulletin), headers={"Accept": accept}, expect=200
                ),
            )
    for unit in units:
        yield "/v1/members/{member_id}", await office.public.request("GET", unit.path, expect=200)
        yield (
            "/v1/members/{member_id}/history",
            await office.public.request("GET", f"{unit.path}/history", expect=200),
        )
        named = f"{unit.path}/name-status?issued_at=2026-01-01T00:00:00Z"
        yield (
            "/v1/members/{member_id}/name-status",
            await office.public.request("GET", named, expect=200),
        )
    for unit in units[1:3]:  # one has withdrawn, and one was expelled
        issued = await office.registrar.post(f"{unit.path}/past-certificates", expect=201)
        yield (
            "/v1/certificates/{certificate_id}",
            await office.public.request("GET", f"/v1/certificates/{issued['id']}", expect=200),
        )


def assert_every_public_route_is_covered(office: MembershipOffice, checked_paths: set[str]) -> None:
    document = document_of(office.app.app)
    public_paths = {
        path
        for path, operations in document["paths"].items()
        if operations.get("get", {}).get("x-access") == "everyone"
    }
    # Calendar feed URLs are personal.
    assert checked_paths == {path for path in public_paths if "{secret}" not in path}


async def test_public_responses_never_reveal_why_a_membership_ended(
    office: MembershipOffice,
) -> None:
    units = await units_with_all_endings(office)

    checked_paths = set()
    async for template, answer in public_responses(office, units):
        checked_paths.add(template)
        assert not REASONS.search(answer.text), f"{template}: {REASONS.findall(answer.text)}"

    assert_every_public_route_is_covered(office, checked_paths)


async def test_other_members_do_not_see_why_a_unit_ceased(office: MembershipOffice) -> None:
    units = await units_with_all_endings(office)
    other = office.chair(await office.member())
    for unit in units:
        for path in (unit.path, f"{unit.path}/history"):
            assert not REASONS.search((await other.request("GET", path, expect=200)).text)


async def test_returned_unit_and_registrar_see_how_earlier_periods_ended(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    decided = await office.cancel(unit, deciders=[])
    for_the_registrar = await office.registrar.get(f"{unit.path}/history")
    (period,) = for_the_registrar["periods"]
    assert (period["ending"], period["ground_case_id"]) == ("cancelled", decided.case_id)
    back = await office.member(unit)
    for_the_unit = await office.chair(back).get(f"{unit.path}/history")
    assert [p["ending"] for p in for_the_unit["periods"]] == ["cancelled", None]


async def test_public_responses_have_the_same_fields_for_every_kind_of_termination(
    office: MembershipOffice,
) -> None:
    withdrawn, cancelled = await office.member(), await office.member()
    await office.withdraw(withdrawn)
    await office.cancel(cancelled)

    shapes = []
    for unit in (withdrawn, cancelled):
        shown = await office.public.get(unit.path)
        history = await office.public.get(f"{unit.path}/history")
        own = {"id", "url", "identifier", "created_at", "updated_at"}
        names = {"legal_name_zh", "legal_name_en"}
        shapes.append(
            (
                {key: value for key, value in shown.items() if key not in own | names},
                [period.keys() for period in history["periods"]],
            )
        )

    assert shapes[0] == shapes[1]
