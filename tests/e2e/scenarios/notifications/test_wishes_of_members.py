"""Entered requests and forwarded replies in the annual report and in the exports (Art. 19)."""

import csv
import io

import pytest
import pytest_asyncio
from openpyxl import load_workbook

from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.notifications.consultations import forward_replies, replied_consultation
from tests.support.pages.portal_client import PortalClient
from tests.support.scenario import association

pytestmark = pytest.mark.asyncio(loop_scope="module")


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def secretary(suite: Suite) -> PortalClient:
    """The secretary, who has entered three requests and recorded two forwardings of replies, each last one in error."""
    async with association(suite, 1) as scenario:
        api = scenario.with_role(Role.SECRETARY)
        entry = {"member_id": scenario.units[0], "title": "统一接口", "text": "请反映。"}
        first, _second, wrong = [
            await api.post("/v1/petitions/entry", entry, 201) for _ in range(3)
        ]
        sending = {"petitions": [first["id"]], "department": "通信管理局", "receipt": "收文7号"}
        await api.post("/v1/petitions/forwarding", sending)
        await api.post(f"/v1/petitions/{wrong['id']}/entry-in-error", {"reason": "重复。"})

        path = await replied_consultation(scenario)
        await forward_replies(scenario, path, "通信管理局")
        await forward_replies(scenario, path, "网信办")
        await api.post(f"{path}/forwarding-in-error", {"number": 2, "reason": "未转交。"})
    return PortalClient(suite, "secretary", Role.SECRETARY)


async def rows_of(secretary: PortalClient, name: str) -> list[dict[str, str]]:
    file = await secretary.download(f"/zh/sheets/{name}.csv")
    return list(csv.DictReader(io.StringIO(file.decode("utf-8-sig"))))


async def test_the_annual_report_counts_requests_and_forwardings(secretary: PortalClient) -> None:
    book = load_workbook(io.BytesIO(await secretary.download("/zh/report.xlsx")))

    assert list(book["数据"].values)[-3:] == [
        ("收到的意见和咨询", 2),
        ("转交有关部门的意见和咨询", 1),
        ("向有关部门转交回执的次数", 1),
    ]


async def test_the_export_of_requests_has_the_marks(secretary: PortalClient) -> None:
    latest, *_ = await rows_of(secretary, "petitions")

    assert (latest["状态"], latest["秘书处代登记"]) == ("误登记", "是")


async def test_the_export_of_circulars_has_the_valid_forwardings(secretary: PortalClient) -> None:
    (circular,) = await rows_of(secretary, "circulars")

    assert circular["回执转交情况"].partition(" ")[2] == "通信管理局 (收文118号)"
