"""A consultation with a reply, in a scenario with all services."""

from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.requests.world import a_circular
from tests.support.scenario import Scenario


async def replied_consultation(scenario: Scenario) -> str:
    """Send a consultation to the first member, which replies. Return the API path of the circular."""
    secretary = scenario.with_role(Role.SECRETARY)
    content = a_circular(
        title={"zh": "关于征求备案办法意见的通知"},
        audience={"kind": "members", "members": [scenario.units[0]]},
        reply_slip="意见",
    )
    circular = await secretary.act(await secretary.post("/v1/circulars", content, 201), "issue")

    (notice,) = await secretary.list_all(f"/v1/notices?about_id={circular['id']}")
    await scenario.unit(0).put(
        f"/v1/inbox/{notice['id']}/reply", {"answers": [{"意见": "建议延长过渡期。"}]}
    )
    return path_of(circular)


async def forward_replies(scenario: Scenario, path: str, department: str) -> None:
    today = (await scenario.public().get("/v1/register"))["as_of"]
    sending = {"department": department, "sent_on": today, "receipt": "收文118号"}
    await scenario.with_role(Role.SECRETARY).post(f"{path}/forwarding", sending)
