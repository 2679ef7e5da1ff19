"""Request and response models for sending the replies to a circular to a department."""

from datetime import date, datetime
from typing import Annotated, Self

from pydantic import Field

from services.notifications.circulars.domain.forwarding import ReplyForwarding
from shared.http.responses.views import View, request_example
from shared.http.strict import Body, Day, Prose, SingleLine


class ForwardReplies(Body):
    """The department that received the replies, the day on which they were sent, and the proof of receipt."""

    model_config = request_example(
        {"department": "通信管理局", "sent_on": "2026-10-13", "receipt": "收文〔2026〕118号"}
    )

    department: SingleLine
    sent_on: Day
    receipt: Annotated[
        SingleLine,
        Field(description="The department's receipt, or a note of where the receipt is filed."),
    ]


class MarkForwardingInError(Body):
    """The forwarding that should not have been recorded, and why."""

    model_config = request_example({"number": 1, "reason": "转交日期登记有误。"})

    number: Annotated[
        int, Field(strict=True, description="Its `number` in the circular's `forwardings`.")
    ]
    reason: Annotated[Prose, Field(description="Shown to all readers of the circular.")]


class ReplyForwardingOut(View):
    """The record that the replies to a circular were sent to a department. Only secretaries see `by`."""

    number: int
    department: str
    sent_on: date
    receipt: str
    recorded_at: datetime
    by: str | None
    in_error_because: Annotated[
        str | None, Field(description="The reason, if the record is marked as entered in error.")
    ]

    @classmethod
    def of(cls, number: int, forwarding: ReplyForwarding, *, for_secretary: bool) -> Self:
        return cls.from_row(
            forwarding,
            number=number,
            recorded_at=forwarding.at,
            by=forwarding.by.sub if for_secretary else None,
            in_error_because=forwarding.error_mark.reason if forwarding.error_mark else None,
        )
