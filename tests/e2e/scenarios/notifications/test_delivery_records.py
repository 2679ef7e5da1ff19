"""The pages tell the secretary whom e-mail has not reached, and which replies the office has entered."""

import pytest

from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.notifications.bounces import BOUNCE
from tests.support.pages.portal_client import PortalClient, page_of
from tests.support.requests.world import a_circular
from tests.support.scenario import Scenario, association

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def draft_to_all_of(scenario: Scenario) -> dict:
    body = a_circular(reply_slip="姓名", audience={"kind": "members", "members": scenario.units})
    return await scenario.with_role(Role.SECRETARY).post("/v1/circulars", body, 201)


async def record_of(scenario: Scenario, circular: dict) -> str:
    (notice,) = await scenario.with_role(Role.SECRETARY).list_all(
        f"/v1/notices?about_id={circular['id']}"
    )
    return f"/notices/{notice['id']}"


async def let_address_bounce(scenario: Scenario, place: int) -> None:
    path, change = f"/v1/members/{scenario.units[place]}", {"contact_email": "a@unit.example"}
    await scenario.with_role(Role.REGISTRAR).request(
        "PATCH", path, change, headers={"If-Match": "*"}, expect=200
    )

    async def has_bounced() -> bool:
        operator = scenario.with_role(Role.OPERATOR)
        await operator.request("POST", "/v1/receivers/bounces", content=BOUNCE, expect=204)
        endpoints = await scenario.unit(place).list_all("/v1/webhook-endpoints")
        return any(endpoint["status"] == "disabled" for endpoint in endpoints)

    await eventually(has_bounced)


async def test_a_member_whose_address_has_bounced_gets_a_printed_copy(suite: Suite) -> None:
    async with association(suite, 2) as scenario:
        office = PortalClient(suite, "li", Role.SECRETARY)
        bounced, reached = [
            (await office.api.get(f"/v1/members/{unit}"))["legal_name_zh"]
            for unit in scenario.units
        ]
        await let_address_bounce(scenario, 0)
        draft = await draft_to_all_of(scenario)
        assert "without a working e-mail address: 1." in await office.text(
            f"{page_of(draft)}/issue"
        )

        sent = await office.complete(f"{page_of(draft)}/issue")

        record = await record_of(scenario, draft)
        assert "E-mail has not reached some recipients" in sent
        for page in (f"{record}/letters", f"{record}/copies"):
            text = await office.text(page, "zh")
            assert (bounced in text, reached in text) == (True, False)
        for page in (record, f"{record}/letters", f"/members/{scenario.units[0]}"):
            assert (await office.text(page)).count("E-mail bounced") == 1
        for sheet in ("addressees", "letters"):
            assert (
                "邮件被退回" in (await office.download(f"/zh/sheets{record}/{sheet}.csv")).decode()
            )


async def test_the_record_marks_an_entered_reply_and_shows_no_reading(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        office = PortalClient(suite, "li", Role.SECRETARY)
        circular = await office.api.act(await draft_to_all_of(scenario), "issue")
        record = await record_of(scenario, circular)

        await office.complete(f"{record}/replies/{scenario.units[0]}", {"q0": "王敏"})

        assert "Read on – " in await office.text(record)
        for page in (record, page_of(circular), f"/members/{scenario.units[0]}"):
            assert "Entered by the office" in await office.text(page)
