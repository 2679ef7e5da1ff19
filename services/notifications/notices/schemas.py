"""Response models and example values shared by the circular and notice APIs."""

from typing import Literal

from pydantic import ConfigDict

from services.notifications.notices.domain.notice import AcknowledgementDeadline
from shared.http.responses.views import DeadlineOut, View

CIRCULAR_ID = "cir_01a11a86bd51787f8a130c383dc0b2e5"
NOTICE_ID = "ntc_01a11a86c2d37b10a3a0f3c3b2f7a1d4"
DRAFTED_AT = "2026-10-08T07:31:02.118450Z"
ISSUED_AT = "2026-10-09T02:00:00.537120Z"
READ_AT = "2026-10-09T03:12:44.902311Z"
TITLE = {"zh": "关于落实用户信息保护规定的通知", "en": "On the protection of users' information"}
BODY = {"zh": "请各成员单位于十日内签收。", "en": "Please acknowledge within ten days."}
AUTHORITATIVE = {"authoritative": "zh"}
DEADLINE = {
    "on": "2026-10-19",
    "rule": "circular.acknowledgement_term",
    "article": "19",
    "rulebook_version": 1,
}


class WordingOut(View):
    """A text in Chinese, which is the `authoritative` version. `en` is the English translation, or null if there is
    none.
    """

    model_config = ConfigDict(from_attributes=True)

    zh: str
    en: str | None
    authoritative: Literal["zh"] = "zh"


def deadline_out(deadline: AcknowledgementDeadline | None) -> DeadlineOut | None:
    """Convert a deadline to its response model, or return None if there is no deadline."""
    return DeadlineOut.from_row(deadline.basis, on=deadline.on) if deadline else None
