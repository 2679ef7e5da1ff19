"""Validation of the association's emblem (``seal``), and its name and signature in e-mails."""

from email import message_from_bytes, policy
from email.header import decode_header, make_header
from email.message import EmailMessage

import pytest

from services.notifications.association.domain import check_seal, media_type_of
from services.notifications.association.errors import SealRefused
from services.notifications.mail.domain.email_layout import laid_out
from shared.kernel.association import Association, Sender, from_header

MAILBOX = "Office <office@x.example>"
PNG = b"\x89PNG\r\n\x1a\n...IEND\xaeB`\x82"
JPEG = b"\xff\xd8\xff\xe0...\xff\xd9"


def email_from(association: Association) -> EmailMessage:
    sender = Sender(MAILBOX, association, "https://x.example")
    sent = laid_out([("通知", "正文")], "https://x.example/zh/", sender)
    read = message_from_bytes(sent, policy=policy.default)
    assert isinstance(read, EmailMessage)
    return read


def test_a_picture_is_recognised_by_its_bytes() -> None:
    assert (media_type_of(PNG), media_type_of(JPEG)) == ("image/png", "image/jpeg")


@pytest.mark.parametrize("content", [b"", b"<svg/>", b"GIF89a", b"%PDF" + PNG, PNG[:10], JPEG[:-2]])
def test_other_files_and_broken_pictures_are_no_seal(content: bytes) -> None:
    with pytest.raises(SealRefused) as refusal:
        check_seal(content)
    assert "no complete PNG or JPEG" in refusal.value.explained("en")


def test_a_seal_has_at_most_the_size_that_the_refusal_names() -> None:
    check_seal(PNG.ljust(500 * 1024))
    with pytest.raises(SealRefused) as refusal:
        check_seal(PNG.ljust(500 * 1024 + 1))
    assert "more than 500 kB" in refusal.value.explained("en")


@pytest.mark.parametrize(
    "name",
    [
        "云川市互联网行业协会",
        '“云川”"协会", <boss@y.example>; (分会) \\',
        'The "First" Association, Inc. <boss@y.example>',
        "两行\r\nBcc: all@y.example",
        "=?utf-8?q?Other?=",
        "中国互联网行业自律公约执行机构" * 13,
    ],
)
def test_any_name_arrives_as_the_name_of_the_one_sender(name: str) -> None:
    association = Association(name)
    email = email_from(association)
    assert [one.addr_spec for one in email["From"].addresses] == ["office@x.example"]
    assert email["Bcc"] is None
    header = from_header(Sender(MAILBOX, association)).decode("ascii")
    assert max(map(len, header.splitlines())) <= 76
    read = str(make_header(decode_header(header.removeprefix("From: "))))
    assert read == f"{' '.join(name.split())} <office@x.example>"


def test_an_email_is_signed_with_names_office_and_seal() -> None:
    association = Association("协会", "A & <B>", "示例路1号", "123", seal_sha256="ab")
    text, html = (part.get_content() for part in email_from(association).iter_parts())
    assert text.splitlines()[-5:] == ["-- ", "协会", "A & <B>", "示例路1号", "电话 Telephone: 123"]
    assert '<img src="https://x.example/v1/association/seals/ab"' in html
    assert "协会<br>A &amp; &lt;B&gt;<br>" in html


def test_an_association_without_a_name_writes_as_the_settings_say() -> None:
    email = email_from(Association())
    text, html = (part.get_content() for part in email.iter_parts())
    assert email["From"] == MAILBOX
    assert text.splitlines()[-1] == "https://x.example/zh/"
    assert "<hr>" not in html
