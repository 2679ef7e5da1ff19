"""Classification of SMTP errors as problems with the association's own mailbox."""

import pytest

from shared.kernel.mailbox import MailboxFault, classify_smtp_error

PASSWORD, LIMIT, SENDER, AWAY = MailboxFault


@pytest.mark.parametrize(
    ("answer", "step", "fault"),
    [
        ("535 Login fail. Account is abnormal, or password is incorrect", PASSWORD, PASSWORD),
        ("535 Error: daily login frequency limited", PASSWORD, PASSWORD),
        ("454 4.7.0 Temporary authentication failure", PASSWORD, AWAY),
        ("530 5.7.0 Authentication required", None, PASSWORD),
        ("550 5.4.5 Daily user sending limit exceeded", None, LIMIT),
        ("550 Sender frequency limited", None, LIMIT),
        ("550 Too many attempts. Unable to send. Try again later", None, LIMIT),
        ("554 MI:STC 163 smtp7", None, LIMIT),
        ("550 RP:QRC 163 smtp7", None, LIMIT),
        ("554 5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException", None, LIMIT),
        ("451 Try again tomorrow", SENDER, LIMIT),
        ("550 5.1.1 Unknown sender", SENDER, SENDER),
        ("421 Service not available", None, AWAY),
        ("552 5.2.2 Mailbox over quota", None, None),
        ("450 4.2.1 This user gets too many messages", None, None),
        ("450 Greylisted", None, None),
        ("550 User not found", None, None),
        ("554 5.7.1 Looks like spam", None, None),
    ],
)
def test_only_errors_that_block_all_email_count_as_mailbox_errors(
    answer: str, step: MailboxFault | None, fault: MailboxFault | None
) -> None:
    code, _, words = answer.partition(" ")
    assert classify_smtp_error(int(code), words, step) is fault
