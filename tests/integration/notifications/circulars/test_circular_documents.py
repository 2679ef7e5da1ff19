"""Circulars have files, which everyone who can read the circular can download."""

from dataclasses import dataclass
from typing import Any

import pytest
import pytest_asyncio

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


@dataclass
class IssuedCircular:
    addressee: str
    other_member: str
    preview: dict[str, Any]
    documents_path: str
    file_path: str


@pytest_asyncio.fixture(loop_scope="session")
async def circular(office: NotificationsOffice) -> IssuedCircular:
    """A circular to one of two members. It has one file, because a second was removed from the draft."""
    addressee, other = await office.add_member(), await office.add_member()
    draft = await office.draft(audience=to_members(addressee))
    attached = (await attach(office, draft, "自查表 2026.pdf", PDF)).json()
    removed = (await attach(office, draft, "wrong.pdf", b"x")).json()
    documents = f"{path_of(draft)}/documents"
    await office.secretary.request("DELETE", f"{documents}/{removed['id']}", expect=204)
    preview = await office.secretary.get(f"{path_of(draft)}/preview")

    await issue(office, draft)
    return IssuedCircular(addressee, other, preview, documents, f"{documents}/{attached['id']}")


async def test_an_addressee_gets_exactly_the_files_that_were_left_in_the_draft(
    office: NotificationsOffice, circular: IssuedCircular
) -> None:
    addressee = office.as_member(circular.addressee)

    (listed,) = (await addressee.get(circular.documents_path))["items"]
    file = await addressee.request("GET", circular.file_path, expect=200)

    assert (listed["title"], listed["size"]) == ("自查表 2026.pdf", len(PDF))
    assert file.content == PDF


async def test_a_member_that_is_not_an_addressee_cannot_see_the_files(
    office: NotificationsOffice, circular: IssuedCircular
) -> None:
    other = office.as_member(circular.other_member)

    for path in (circular.documents_path, circular.file_path):
        assert (await other.request("GET", path)).status_code == 404


@pytest.mark.slow
async def test_the_preview_and_the_notice_name_the_attached_file(
    office: NotificationsOffice, circular: IssuedCircular
) -> None:
    (notice,) = await office.inbox(circular.addressee)
    shown = await office.as_member(circular.addressee).get(f"/v1/inbox/{notice['id']}")

    assert circular.preview["body"]["zh"].endswith("附件：自查表 2026.pdf")
    assert shown["body"] == circular.preview["body"]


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
