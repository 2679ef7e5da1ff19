"""Circulars have files, which everyone who can read the circular can download."""

from typing import Any

from deploy.demo.caller import if_match, path_of
from services.notifications.circulars.domain.circular import MAX_CIRCULAR_DOCUMENTS
from tests.support.notifications.circulars import to_members
from tests.support.notifications.office import NotificationsOffice
from tests.support.suite import status_and_code

PDF = b"%PDF-1.7 " + bytes(600_000)


async def attach(
    office: NotificationsOffice, circular: dict[str, Any], title: str, content: bytes
) -> Any:
    """Add a file to a circular. Returns the response."""
    return await office.secretary.request(
        "POST",
        f"{path_of(circular)}/documents?title={title}",
        content=content,
        headers={"Content-Type": "application/pdf"},
    )


async def issue(office: NotificationsOffice, circular: dict[str, Any]) -> dict[str, Any]:
    issued: dict[str, Any] = await office.secretary.post(
        f"{path_of(circular)}/issue", headers=if_match(circular)
    )
    return issued


async def assert_the_preview_and_the_notice_name_the_file(
    office: NotificationsOffice, reader: str, preview: dict[str, Any]
) -> None:
    assert preview["body"]["zh"].endswith("附件：自查表 2026.pdf")

    (notice,) = await office.inbox(reader)
    shown = await office.as_member(reader).get(f"/v1/inbox/{notice['id']}")
    assert shown["body"] == preview["body"]


async def assert_an_addressee_can_download_the_file(
    office: NotificationsOffice, reader: str, documents: str, attached: dict[str, Any]
) -> None:
    (listed,) = (await office.as_member(reader).get(documents))["items"]
    assert (listed["title"], listed["size"]) == ("自查表 2026.pdf", len(PDF))

    file = await office.as_member(reader).request(
        "GET", f"{documents}/{attached['id']}", expect=200
    )
    assert file.content == PDF


async def assert_another_member_cannot_see_the_file(
    office: NotificationsOffice, other: str, documents: str, attached: dict[str, Any]
) -> None:
    for path in (documents, f"{documents}/{attached['id']}"):
        assert (await office.as_member(other).request("GET", path)).status_code == 404


async def test_the_attachments_left_in_the_draft_are_named_in_the_notice_and_reach_only_addressees(
    office: NotificationsOffice,
) -> None:
    reader, other = await office.add_member(), await office.add_member()
    draft = await office.draft(audience=to_members(reader))
    attached = (await attach(office, draft, "自查表 2026.pdf", PDF)).json()
    removed = (await attach(office, draft, "wrong.pdf", b"x")).json()
    documents = f"{path_of(draft)}/documents"
    await office.secretary.request("DELETE", f"{documents}/{removed['id']}", expect=204)
    preview = await office.secretary.get(f"{path_of(draft)}/preview")

    await issue(office, draft)

    await assert_the_preview_and_the_notice_name_the_file(office, reader, preview)
    await assert_an_addressee_can_download_the_file(office, reader, documents, attached)
    await assert_another_member_cannot_see_the_file(office, other, documents, attached)


async def test_attachments_are_immutable_after_issue(office: NotificationsOffice) -> None:
    await office.add_member()
    draft = await office.draft()
    attached = (await attach(office, draft, "rules.pdf", PDF)).json()
    await issue(office, draft)

    addition = await attach(office, draft, "late.pdf", b"x")
    deletion = await office.secretary.request(
        "DELETE", f"{path_of(draft)}/documents/{attached['id']}"
    )

    assert status_and_code(addition) == (409, "not_allowed_now")
    assert status_and_code(deletion) == (409, "not_allowed_now")


async def test_a_correction_gets_its_own_copy_of_the_attachments(
    office: NotificationsOffice,
) -> None:
    await office.add_member()
    draft = await office.draft()
    (await attach(office, draft, "rules.pdf", PDF)).raise_for_status()
    issued = await issue(office, draft)

    correction = await office.secretary.post(
        f"{path_of(issued)}/correction", headers=if_match(issued), expect=201
    )

    originals, copies = f"{path_of(draft)}/documents", f"{path_of(correction)}/documents"
    (copied,) = (await office.secretary.get(copies))["items"]
    file = await office.secretary.request("GET", f"{copies}/{copied['id']}", expect=200)
    assert file.content == PDF

    await office.secretary.request("DELETE", f"{copies}/{copied['id']}", expect=204)
    assert len((await office.secretary.get(originals))["items"]) == 1


async def test_a_circular_has_a_limited_number_of_files(office: NotificationsOffice) -> None:
    draft = await office.draft()
    for number in range(MAX_CIRCULAR_DOCUMENTS):
        assert (await attach(office, draft, f"{number}.pdf", b"x")).status_code == 201
    assert status_and_code(await attach(office, draft, "more.pdf", b"x")) == (
        409,
        "too_many_documents",
    )
