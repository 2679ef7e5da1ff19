"""A text and its files are withdrawn under one approval."""

from typing import Any

import pytest_asyncio

from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.notifications.office import NotificationsOffice


@pytest_asyncio.fixture(loop_scope="session")
async def circular(office: NotificationsOffice) -> dict[str, Any]:
    await office.add_member()
    draft = await office.draft()
    for title in ("名单.pdf", "议程.pdf"):
        await office.secretary.post(
            f"{path_of(draft)}/documents",
            params={"title": title},
            content=title.encode(),
            expect=201,
        )
    return dict(await office.act(draft, "/issue"))


async def files_of(office: NotificationsOffice, circular: Any) -> dict[str, str]:
    listed = await office.secretary.get(f"{path_of(circular)}/documents")
    return {file["title"]: file["id"] for file in listed["items"]}


async def request_with_list(office: NotificationsOffice, circular: Any) -> Any:
    body = {"reasons": "误发。", "document_ids": [(await files_of(office, circular))["名单.pdf"]]}
    return await office.act(circular, "/blocking", body, expect=202)


async def approve(office: NotificationsOffice, request: Any) -> None:
    await office.app.as_("registrar", Role.REGISTRAR).approve(request)


async def test_the_approver_sees_the_named_files_and_only_those_are_erased(office, circular):
    request = await request_with_list(office, circular)
    assert "名单.pdf" in [change["new"] for change in request["changes"]]

    await approve(office, request)

    assert list(await files_of(office, circular)) == ["议程.pdf"]
    assert (await office.secretary.get(path_of(circular)))["is_withdrawn"]


async def test_the_request_can_be_approved_after_its_file_was_withdrawn_separately(
    office, circular
):
    request = await request_with_list(office, circular)
    path = f"/documents/{(await files_of(office, circular))['名单.pdf']}/blocking"
    await approve(office, await office.act(circular, path, {"reasons": "误附。"}, expect=202))

    await approve(office, request)

    assert (await office.secretary.get(path_of(circular)))["is_withdrawn"]
