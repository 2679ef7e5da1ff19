"""The list of circulars shows the deadline that applies to each circular."""

from datetime import timedelta

from tests.support.notifications.office import NotificationsOffice


async def test_the_list_shows_the_default_deadline_calculated_at_issue(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    await office.issue(acknowledgement_required=True)
    (notice,) = await office.inbox(unit)
    await office.set_clock_offset(timedelta(days=10))
    for caller in (office.secretary, office.as_member(unit)):
        for query in ("", f"?unit={unit}"):
            (listed,) = await caller.list_all(f"/v1/circulars{query}")
            assert listed["acknowledge_by"] is None
            assert listed["due_on"] == notice["acknowledge_by"]["on"]


async def test_other_circulars_have_only_the_deadline_that_the_secretary_set(
    office: NotificationsOffice,
) -> None:
    await office.add_member()
    expected = {
        (await office.issue())["id"]: None,
        (await office.issue(acknowledge_by="2099-05-06"))["id"]: "2099-05-06",
        (await office.draft(acknowledgement_required=True))["id"]: None,
        (await office.draft(acknowledge_by="2099-05-07"))["id"]: "2099-05-07",
    }
    listed = await office.secretary.list_all("/v1/circulars")
    assert {one["id"]: one["due_on"] for one in listed} == expected
