"""Request and response models for an officer's morning e-mail, and for the notices that the mail server refuses."""

from datetime import datetime
from typing import Annotated, Any, Literal, Self

from pydantic import Field

from services.notifications.mail.domain.refused_texts import GIVE_UP_AFTER, TextState
from services.notifications.notices.schemas import WordingOut
from shared.http.responses.views import View, request_example, response_example
from shared.http.strict import Body, Email


class WriteTo(Body):
    """The address at which an officer wants to receive the morning e-mail about unread notices."""

    model_config = request_example({"email": "li@association.example"})

    email: Email


class OfficerEmailOut(View):
    """The address at which an officer receives a morning e-mail when there are new unread notices."""

    model_config = response_example(
        {"object": "officer_email", "email": "li@association.example", "refusal": None}
    )

    object: Literal["officer_email"] = "officer_email"
    email: str | None
    refusal: Annotated[
        str | None,
        Field(
            description="The mail server's response if it rejected the latest e-mail, otherwise null."
        ),
    ]

    @classmethod
    def of(cls, row: Any) -> Self:
        """Build the response from an officer's address row. ``row`` is None if the officer gets no morning e-mail."""
        if row is None:
            return cls(email=None, refusal=None)
        return cls(email=row.address, refusal=row.refusal)


class RefusedNoticeOut(View):
    """A notice whose text the mail server refuses, usually as spam, while it accepts other e-mail.

    Members have the notice in their inbox. One of its e-mails is retried every hour, and the rest follow if it is
    accepted. `notice_id`, `kind`, `title` and `link` are null if you may not read the notice.
    """

    notice_id: str | None
    kind: Annotated[str | None, Field(description="The event type.")]
    title: WordingOut | None
    link: Annotated[
        str | None, Field(description="The URL of the object that the notice is about.")
    ]
    is_corrected: Annotated[
        bool, Field(description="True for a circular that a correction has replaced.")
    ]
    refusal: Annotated[str, Field(description="The mail server's latest response.")]
    emails_sent: Annotated[int, Field(description="How many of its e-mails were accepted.")]
    emails_total: Annotated[int, Field(description="How many e-mails were queued for it.")]
    give_up_at: Annotated[
        datetime,
        Field(
            description="When its remaining e-mails were given up, or the earliest time at which they will be. Nothing is given up while `is_refusing` is true."
        ),
    ]
    is_given_up: Annotated[bool, Field(description="True once its e-mails have been given up.")]

    @classmethod
    def of(cls, row: Any, public_url: str, *, is_named: bool) -> Self:
        """Build the response from a row of ``list_blamed_notices``."""
        names = {
            "notice_id": row.notice_id,
            "kind": row.kind,
            "title": row.title,
            "link": public_url + row.link,
        }
        is_given_up = row.state is TextState.GIVEN_UP
        deadline = row.since + GIVE_UP_AFTER

        return cls(
            **(names if is_named else dict.fromkeys(names)),
            is_corrected=row.is_corrected,
            refusal=row.refusal,
            emails_sent=row.sent,
            emails_total=row.total,
            give_up_at=max(deadline, row.refused_at) if is_given_up else deadline,
            is_given_up=is_given_up,
        )
