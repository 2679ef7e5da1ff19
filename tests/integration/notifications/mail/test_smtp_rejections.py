"""Classification of SMTP rejections. Only some of them mean that the address does not exist."""

import pytest

from services.notifications.mail.outbound import Mailer
from services.notifications.notices.domain.attempt import AttemptOutcome
from shared.mail_pool import MailPool
from tests.support.notifications.mailbox import mailbox

SENDER, RECIPIENT = "notices@gongyue.example", "a@unit.example"
EMAIL = f"To: {RECIPIENT}\r\nMessage-ID: <1@gongyue.example>\r\n\r\nx\r\n".encode()
GONE, REFUSED = AttemptOutcome.GONE, AttemptOutcome.REFUSED


@pytest.mark.parametrize(
    ("where", "answer", "outcome"),
    [
        (SENDER, "550 5.7.1 Sender not allowed", REFUSED),
        (SENDER, "550 5.1.1 Unknown sender", REFUSED),
        (SENDER, "530 5.7.0 Authentication required", REFUSED),
        (RECIPIENT, "554 5.7.1 Relay access denied", REFUSED),
        (RECIPIENT, "550 5.7.1 Your server is on a block list", REFUSED),
        (RECIPIENT, "552 5.2.2 Mailbox full", REFUSED),
        (RECIPIENT, "550 Requested action not taken", REFUSED),
        (RECIPIENT, "450 5.1.1 Try later", REFUSED),
        (RECIPIENT, "550 5.2.1 This user is receiving mail at too high a rate", REFUSED),
        (RECIPIENT, "550 5.1.1 Sender address rejected: User unknown", REFUSED),
        ("DATA", "552 5.3.4 Message too large", REFUSED),
        ("DATA", "554 5.7.1 Looks like spam", REFUSED),
        (RECIPIENT, "550 5.1.1 <a@unit.example> unknown", GONE),
        (RECIPIENT, "556 5.1.10 The domain takes no e-mail", GONE),
        (RECIPIENT, "550 5.2.1 Mailbox disabled", GONE),
        (RECIPIENT, "563 Rcptto is on the account-level bounce suppression list", GONE),
        ("DATA", "550 5.1.1 Unknown", GONE),
    ],
)
async def test_only_specific_smtp_status_codes_mark_an_address_as_gone(
    where: str, answer: str, outcome: AttemptOutcome
) -> None:
    async with mailbox() as box:
        mailer = Mailer(MailPool(box.url))
        box.refusals = {where: answer}
        refused = await mailer.send(SENDER, RECIPIENT, EMAIL)
        box.refusals = {}
        taken = await mailer.send(SENDER, RECIPIENT, EMAIL)
        mailer.close()
    code, _, words = answer.partition(" ")
    assert (refused.outcome, refused.status) == (outcome, int(code))
    assert refused.body.decode() == words.replace(RECIPIENT, "…")
    assert taken.outcome is AttemptOutcome.DELIVERED


@pytest.mark.parametrize(("where", "is_missing"), [(SENDER, False), (RECIPIENT, True)])
async def test_user_not_found_marks_an_address_missing_only_in_reply_to_rcpt_to(
    where: str, is_missing: bool
) -> None:
    async with mailbox() as box:
        mailer = Mailer(MailPool(box.url))
        box.refusals = {where: "550 User not found"}
        answer = await mailer.send(SENDER, RECIPIENT, EMAIL)
        mailer.close()
    assert (answer.outcome, answer.is_missing) == (REFUSED, is_missing)
