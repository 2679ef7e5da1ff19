"""A mail server's replies, as the results of attempts."""

from aiosmtplib import SMTPDataError, SMTPRecipientRefused, SMTPSenderRefused

from services.notifications.mail.outbound import rejection_outcome
from services.notifications.notices.domain.attempt import AttemptOutcome, AttemptResponse

ACCEPTED = AttemptResponse(AttemptOutcome.DELIVERED, 250)
SENDER_REFUSED = rejection_outcome(SMTPSenderRefused(550, "Blocked", "we@y"), "x@y")


def at_rcpt(code: int, words: str) -> AttemptResponse:
    return rejection_outcome(SMTPRecipientRefused(code, words, "x@y"), "x@y")


def after_data(code: int, words: str) -> AttemptResponse:
    return rejection_outcome(SMTPDataError(code, words), "x@y")
