"""Events that notify applicants of their application's progress, and registrars of applications awaiting review."""

from datetime import date, timedelta
from typing import Any

from deploy.demo.caller import if_match, path_of
from shared.contracts.membership import ApplicationAdvanced, ApplicationWaits, ApprovalRevoked
from tests.support.membership.office import DAY, MembershipOffice, an_application

APPLICATION_EVENTS = ApplicationAdvanced, ApplicationWaits


async def published_stages(office: MembershipOffice) -> list[str]:
    """Return the stages of all published application events, in order."""
    return [event.data["stage"] for event in await office.published_events(*APPLICATION_EVENTS)]


async def test_each_stage_of_a_returned_and_approved_application_is_published(
    office: MembershipOffice,
) -> None:
    unit = office.unit()
    returned = await office.handle(await office.apply(unit), "returning", {"missing": ["执照"]})
    again = an_application(unit)
    again.pop("identifier")
    done: dict[str, Any] = await office.liaison(unit).post(
        f"{path_of(returned)}/resubmission", again, headers=if_match(returned)
    )
    approved = await office.handle(done, "approval")
    assert await published_stages(office) == ["submitted", "returned", "resubmitted", "approved"]
    event_data = (await office.published_events(ApplicationAdvanced))[-1].data
    assert event_data["email"] == "liaison@unit.example"
    assert event_data["due_on"] == approved["signature_due_on"]


async def test_other_applicant_is_notified_when_application_is_superseded(
    office: MembershipOffice,
) -> None:
    unit = office.unit()
    await office.apply(unit)
    await office.approved(unit)
    assert await published_stages(office) == ["submitted", "submitted", "approved", "superseded"]


async def test_applicant_is_reminded_once_of_the_missing_signature(
    office: MembershipOffice,
) -> None:
    approved = await office.approved(office.unit())
    due_on = approved["signature_due_on"]
    days = (date.fromisoformat(due_on) - await office.today()).days
    await office.advance((days - 8) * DAY)
    assert (await published_stages(office))[2:] == []
    await office.advance(3 * DAY)
    assert (await published_stages(office))[2:] == ["unsigned"]
    await office.advance(6 * DAY)
    assert (await published_stages(office))[2:] == ["unsigned", "lapsed"]


async def test_registrars_are_notified_once_of_an_overdue_review(office: MembershipOffice) -> None:
    application = await office.apply(office.unit())
    days = (date.fromisoformat(application["review_due_on"]) - await office.today()).days
    await office.advance(days * DAY - timedelta(hours=1))
    assert await published_stages(office) == ["submitted"]
    await office.advance(5 * DAY)
    assert await published_stages(office) == ["submitted", "overdue"]
    for query, then in (("", None), ("?overdue=true", "waiting")):
        agenda = await office.registrar.get(f"/v1/membership-agenda{query}")
        assert [due["then"] for due in agenda["items"] if due["is_mine"]] == [then]


async def test_registrar_sees_other_applications_for_the_same_company(
    office: MembershipOffice,
) -> None:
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


async def test_a_mistaken_approval_is_not_announced_as_a_lack_of_authority(
    office: MembershipOffice,
) -> None:
    closing = {"reasons": "尚未核对营业执照。", "approved_by_mistake": True}
    submitted = await office.apply(office.unit())
    await office.handle(submitted, "closing", closing, expect=409)

    closed = await office.handle(await office.approve(submitted), "closing", closing)
    await office.handle(closed, "closing", closing, expect=409)

    stored = await office.registrar.get(path_of(closed))
    assert (stored["closed_because"], stored["approved_by_mistake"]) == ("not_authorised", True)
    assert await published_stages(office) == ["submitted", "approved"]
    (event,) = await office.published_events(ApprovalRevoked)
    assert event.data["email"] == "liaison@unit.example"
