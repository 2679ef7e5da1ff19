"""Events that notify applicants of their application's progress, and registrars of applications awaiting review."""

from datetime import date, timedelta
from typing import Any

from deploy.demo.caller import if_match, path_of
from shared.contracts.membership import ApplicationAdvanced, ApplicationWaits
from tests.integration.membership.office import DAY, Office, an_application

NEWS = ApplicationAdvanced, ApplicationWaits


async def stages(office: Office) -> list[str]:
    """Return the stages of all published application events, in order."""
    return [event.data["stage"] for event in await office.announced(*NEWS)]


async def test_everyone_hears_of_a_returned_and_approved_application(office: Office) -> None:
    unit = office.unit()
    returned = await office.handle(await office.apply(unit), "returning", {"missing": ["执照"]})
    again = an_application(unit)
    again.pop("identifier")
    done: dict[str, Any] = await office.liaison(unit).post(
        f"{path_of(returned)}/resubmission", again, headers=if_match(returned)
    )
    approved = await office.handle(done, "approval")
    assert await stages(office) == ["submitted", "returned", "resubmitted", "approved"]
    told = (await office.announced(ApplicationAdvanced))[-1].data
    assert told["email"] == "liaison@unit.example"
    assert told["due_on"] == approved["signature_due_on"]


async def test_whoever_also_applied_hears_that_the_application_has_ended(office: Office) -> None:
    unit = office.unit()
    await office.apply(unit)
    await office.approved(unit)
    assert await stages(office) == ["submitted", "submitted", "approved", "superseded"]


async def test_an_applicant_hears_once_that_the_signature_is_missing(office: Office) -> None:
    approved = await office.approved(office.unit())
    due_on = approved["signature_due_on"]
    days = (date.fromisoformat(due_on) - await office.today()).days
    await office.advance((days - 8) * DAY)
    assert (await stages(office))[2:] == []
    await office.advance(3 * DAY)
    assert (await stages(office))[2:] == ["unsigned"]
    await office.advance(6 * DAY)
    assert (await stages(office))[2:] == ["unsigned", "lapsed"]


async def test_registrars_hear_once_that_a_review_is_late(office: Office) -> None:
    application = await office.apply(office.unit())
    days = (date.fromisoformat(application["review_due_on"]) - await office.today()).days
    await office.advance(days * DAY - timedelta(hours=1))
    assert await stages(office) == ["submitted"]
    await office.advance(5 * DAY)
    assert await stages(office) == ["submitted", "overdue"]
    for query, then in (("", None), ("?overdue=true", "waiting")):
        agenda = await office.registrar.get(f"/v1/membership-agenda{query}")
        assert [due["then"] for due in agenda["items"] if due["is_mine"]] == [then]


async def test_applications_for_one_company_name_each_other(office: Office) -> None:
    unit, another = office.unit("上海示例甲科技有限公司"), office.unit()
    first, second = await office.apply(unit), await office.apply(unit)
    await office.apply(another)
    for words in ("示例甲", unit.identifier[:12].lower()):
        found = (await office.registrar.get("/v1/applications", params={"q": words}))["items"]
        assert second["id"] in [a["id"] for a in found], words
        assert found[0]["other_applications"] is not None
    shown = await office.registrar.get(path_of(first))
    assert shown["other_applications"] == [second["id"]]
    assert (await office.liaison(unit).get(path_of(first)))["other_applications"] is None
