"""Parsing e-mail bounces, and detecting those that mean that an address does not exist."""

import pytest

from services.notifications.mail.domain.bounces import parse_bounces, suggests_no_such_address

REPORT = """\
MIME-Version: 1.0
Content-Type: multipart/report; report-type=delivery-status; boundary=x

--x
Content-Type: message/delivery-status

Reporting-MTA: dns; mail.test

{recipient}
Action: {action}
Status: {status}
Diagnostic-Code: {diagnostic}

--x--
"""
FINAL = "Final-Recipient: rfc822; A@unit.example"


def bounce_report(
    status: str, diagnostic: str, action: str = "failed", recipient: str = FINAL
) -> bytes:
    report = REPORT.format(action=action, status=status, diagnostic=diagnostic, recipient=recipient)
    return report.encode()


@pytest.mark.parametrize(
    ("status", "diagnostic", "no_such_address"),
    [
        ("5.1.1", "smtp; 550 5.1.1 User unknown", True),
        ("5.1.2 (bad host)", "x", True),
        ("5.1.3", "x", True),
        ("5.1.6", "x", True),
        ("5.1.10", "smtp; 556 5.1.10 Null MX", True),
        ("5.2.1", "x", True),
        ("5.0.0", "smtp; 550-5.1.1 No such account", True),
        ("5.0.0", "smtp; 550 No such account", False),
        ("5.0.0", "x", False),
        ("5.1.0", "x", False),
        ("5.1.8", "smtp; 550 5.1.8 Sender address rejected", False),
        ("5.1.11", "x", False),
        ("5.2.2", "smtp; 552 5.2.2 Mailbox full", False),
        ("5.3.4", "smtp; 552 5.3.4 Message too large", False),
        ("5.4.1", "smtp; 550 5.4.1 Relay access denied", False),
        ("5.7.1", "smtp; 550 5.7.1 On a block list", False),
        ("5.7.1", "smtp; 550 5.1.1 is what others say", False),
        ("4.4.7", "x", False),
        ("", "", False),
    ],
)
def test_only_some_codes_mean_that_an_address_does_not_exist(
    status: str, diagnostic: str, no_such_address: bool
) -> None:
    (returned,) = parse_bounces(bounce_report(status, diagnostic))
    assert (returned.address, returned.no_such_address) == ("A@unit.example", no_such_address)
    assert returned.is_missing >= no_such_address


@pytest.mark.parametrize(
    "words",
    [
        "Mailbox not found or access denied",
        "Mailbox not found. http://service.mail.qq.com/cgi-bin/help?subtype=1&&id=20022&&no=1000728",
        "User not found: …",
        "Invalid User",
        "RC:NE The email account does not exist.",
        "RC:LD The email account that you tried to reach does no exists.",
        "Local User […] not found.",
        "#2175041 unavailable mail user",
        "No Such User Here",
        "A non-existent account is among the recipients",
        "no mailbox by that name is currently available",
        "Requested action not taken: mailbox unavailable",
        "5.5.0 Requested action not taken: mailbox unavailable",
        "delivery error: dd This user doesn't have a yahoo.com account (…) [-5]",
    ],
)
def test_diagnostic_text_without_a_precise_code_can_suggest_an_unknown_address(
    words: str,
) -> None:
    assert suggests_no_such_address(words)
    (returned,) = parse_bounces(bounce_report("5.0.0", f"smtp; 550 {words}"))
    assert (returned.no_such_address, returned.is_missing) == (False, True)


@pytest.mark.parametrize(
    "words",
    [
        "",
        "Requested action not taken",
        "Mail content denied. http://service.mail.qq.com/cgi-bin/help?subtype=1&&id=20022&&no=1000726",
        "Ip frequency limited",
        "Mailbox full",
        "RP:TRC 163 smtp",
        "Sender address rejected: unknown",
        "Relay access denied",
        "5.7.1 Unknown user, or your server is on a block list",
        "5.2.2 This account is over quota, so it is unavailable",
    ],
)
def test_other_diagnostic_text_does_not_suggest_an_unknown_address(words: str) -> None:
    assert not suggests_no_such_address(words)
    (returned,) = parse_bounces(bounce_report("5.0.0", f"smtp; 550 {words}"))
    assert not returned.is_missing


@pytest.mark.parametrize(
    ("status", "diagnostic"),
    [
        ("5.2.1", "smtp; 550 5.2.1 This user is receiving mail at too high a rate"),
        ("5.1.3", "smtp; 554 5.7.0 Your server has a poor reputation"),
        ("5.1.1", "smtp; 550 5.7.1 Not authorized"),
        ("5.1.1", "smtp; 550 Your address is on a block list"),
        ("5.1.1", "smtp; 550 5.1.1 Sender address rejected: User unknown"),
        ("5.1.1", "smtp; 450 4.1.1 User unknown"),
        ("5.0.0", "smtp; 550 5.2.1 Mailbox unavailable, because it is full"),
        ("5.0.0", "smtp; 550 Mailbox unavailable: blocked as spam"),
    ],
)
def test_the_remote_servers_own_reason_overrules_the_status(status, diagnostic):
    (returned,) = parse_bounces(bounce_report(status, diagnostic))

    assert not returned.no_such_address
    assert not returned.is_missing


@pytest.mark.parametrize(
    ("final", "no_such_address"), [("clerk@home.example", False), ("DESK@unit.example", True)]
)
def test_a_bounce_proves_only_that_its_final_recipient_does_not_exist(final, no_such_address):
    recipients = f"Original-Recipient: rfc822; desk@unit.example\nFinal-Recipient: rfc822; {final}"

    (returned,) = parse_bounces(bounce_report("5.1.1", "x", recipient=recipients))

    assert returned.no_such_address is no_such_address


def test_a_word_in_the_address_is_no_other_reason():
    recipient = "Final-Recipient: rfc822; spam@unit.example"
    diagnostic = "smtp; 550 5.1.1 <spam@unit.example> unknown"

    (returned,) = parse_bounces(bounce_report("5.1.1", diagnostic, recipient=recipient))

    assert returned.no_such_address


def test_keywords_inside_the_recipient_address_are_ignored() -> None:
    recipient = "Final-Recipient: rfc822; unknown.user@unit.example"
    text = "smtp; 550 <unknown.user@unit.example>: refused"
    (returned,) = parse_bounces(bounce_report("5.0.0", text, recipient=recipient))
    assert not returned.is_missing


@pytest.mark.parametrize(
    ("original", "address"),
    [
        ("rfc822;contact@unit.example", "contact@unit.example"),
        ("RFC822; contact@unit.example", "contact@unit.example"),
        ("rfc822;", "A@unit.example"),
        ("x400; /S=contact/", "A@unit.example"),
    ],
)
def test_bounce_of_a_forwarded_email_is_attributed_to_the_original_recipient(
    original: str, address: str
) -> None:
    recipient = f"Original-Recipient: {original}\n{FINAL}"
    (returned,) = parse_bounces(bounce_report("5.1.1", "x", recipient=recipient))
    assert returned.address == address


def test_diagnostic_text_is_shortened_to_one_line_with_the_address_redacted() -> None:
    text = "smtp; 550 5.7.1 <a@UNIT.example>\n  refused" + " x" * 500
    (returned,) = parse_bounces(bounce_report("5.7.1", text))
    assert returned.words.startswith("5.7.1 smtp; 550 5.7.1 <…> refused x x")
    assert len(returned.words) <= 300


@pytest.mark.parametrize("report", [b"", b"Action: failed", b"\xff\x00", b"Final-Recipient: x"])
def test_content_that_is_not_a_delivery_report_yields_no_bounces(report: bytes) -> None:
    assert parse_bounces(report) == []


def test_a_delay_report_is_not_a_bounce() -> None:
    assert parse_bounces(bounce_report("4.4.1", "", action="delayed")) == []


UNKNOWN_USER = bounce_report("5.1.1", "smtp; 550 5.1.1 User unknown")


@pytest.mark.parametrize("filler", [b";", b"("])
def test_a_report_with_an_overlong_content_type_is_ignored(filler):
    assert parse_bounces(UNKNOWN_USER.replace(b"boundary=x", b"boundary=x;" + filler * 2000)) == []


@pytest.mark.parametrize("header", [b"Content-Transfer-Encoding", b"X-Antispam"])
def test_another_long_header_does_not_hide_a_bounce(header):
    (returned,) = parse_bounces(header + b": " + b"(" * 20_000 + b"\n" + UNKNOWN_USER)

    assert returned.no_such_address


@pytest.mark.parametrize(
    "before",
    [
        b"Content-Type: message/rfc822\n\n" * 2000,
        b"Content-Type: multipart/mixed; boundary=y\n\n" + b"--y\n\n" * 200 + b"--y\n",
        b"Received: x\n" * 10_000,
        b"Content-Type: multipart/mixed; boundary*=y; boundary*0=y\n\n",
    ],
    ids=["nesting", "parts", "lines", "malformed boundary"],
)
def test_a_report_that_no_mail_server_would_write_is_ignored(before):
    assert parse_bounces(before + UNKNOWN_USER) == []


def test_a_long_copy_of_the_original_does_not_hide_a_bounce():
    original = b"--x\nContent-Type: message/rfc822\n\n\n" + b"text\n" * 10_000 + b"--x--"

    (returned,) = parse_bounces(UNKNOWN_USER.replace(b"--x--", original))

    assert returned.no_such_address


def test_a_null_byte_does_not_reach_the_database():
    (returned,) = parse_bounces(
        bounce_report("5.1.1\0", "=?utf-8?q?a=00b?=", recipient=FINAL + "\0")
    )

    assert (returned.address, returned.words) == ("A@unit.example", "5.1.1 ab")
