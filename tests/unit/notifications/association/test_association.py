"""Validation of the association's emblem (``seal``), and its name and signature in e-mails."""

from email import message_from_bytes, policy
from email.header import decode_header, make_header
from email.message import EmailMessage

import pytest

from services.notifications.association.domain import check_seal, media_type_of
from services.notifications.association.errors import SealRefused
from services.notifications.mail.domain.contents import text_content
from shared.emails.layout import EmailLayout
from shared.kernel.association import Association, SenderIdentity, from_header

MAILBOX = "Office <office@x.example>"
PNG = b"\x89PNG\r\n\x1a\n...IEND\xaeB`\x82"
JPEG = b"\xff\xd8\xff\xe0...\xff\xd9"


def email_from(association: Association) -> EmailMessage:
    sender = SenderIdentity(MAILBOX, association, "https://x.example")
    sent = EmailLayout(text_content([("通知", "正文")], "/v1/"), sender).render(
        "https://x.example/zh/"
    )
    read = message_from_bytes(sent, policy=policy.default)
    assert isinstance(read, EmailMessage)
    return read


def test_image_type_is_detected_from_the_content() -> None:
    assert (media_type_of(PNG), media_type_of(JPEG)) == ("image/png", "image/jpeg")


@pytest.mark.parametrize("content", [b"", b"<svg/>", b"GIF89a", b"%PDF" + PNG, PNG[:10], JPEG[:-2]])
def test_emblem_must_be_a_complete_png_or_jpeg(content: bytes) -> None:
    with pytest.raises(SealRefused) as refusal:
        check_seal(content)
    assert "not a complete PNG or JPEG" in refusal.value.explained("en")


def test_emblem_larger_than_500_kb_is_rejected() -> None:
    check_seal(PNG.ljust(500 * 1024))
    with pytest.raises(SealRefused) as refusal:
        check_seal(PNG.ljust(500 * 1024 + 1))
    assert "larger than 500 kB" in refusal.value.explained("en")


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
def test_association_name_is_safely_encoded_in_the_from_header(name: str) -> None:
    association = Association(name)
    email = email_from(association)
    assert [one.addr_spec for one in email["From"].addresses] == ["office@x.example"]
    assert email["Bcc"] is None
    header = from_header(SenderIdentity(MAILBOX, association)).decode("ascii")
    assert max(map(len, header.splitlines())) <= 76
    read = str(make_header(decode_header(header.removeprefix("From: "))))
    assert read == f"{' '.join(name.split())} <office@x.example>"


def test_email_signature_has_names_contact_details_and_emblem() -> None:
    association = Association("协会", "A & <B>", "示例路1号", "123", seal_sha256="ab")
    text, html = (part.get_content() for part in email_from(association).iter_parts())
    assert text.splitlines()[-5:] == ["-- ", "协会", "A & <B>", "示例路1号", "电话：123"]
    assert '<img src="https://x.example/v1/association/seals/ab"' in html
    assert "协会<br>A &amp; &lt;B&gt;<br>" in html


def test_unnamed_association_uses_the_configured_sender_and_no_signature() -> None:
    email = email_from(Association())
    text, html = (part.get_content() for part in email.iter_parts())
    assert email["From"] == MAILBOX
    assert "-- " not in text
    assert "<img" not in html
