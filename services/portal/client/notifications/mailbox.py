"""The state of outgoing e-mail."""

from datetime import datetime

from services.portal.client.models import Model, Text

RESULT_PUBLISHED = "cases.matter.result_published.v1"


class RefusedNotice(Model):
    """A notice whose text the mail server refuses. It has no id, kind, title or link if the visitor may not read it."""

    notice_id: str | None
    kind: str | None
    title: Text | None
    link: str | None
    is_corrected: bool
    refusal: str
    emails_sent: int
    emails_total: int
    give_up_at: datetime
    is_given_up: bool

    @property
    def is_result(self) -> bool:
        return self.kind == RESULT_PUBLISHED

    @property
    def subject_path(self) -> str:
        """The path of the page that the notice is about, such as ``circulars/cir_…``."""
        return (self.link or "").rpartition("/v1/")[2]


class Mailbox(Model):
    """The state of outgoing e-mail. ``fault`` is set while the association cannot send e-mail."""

    fault: str | None = None
    since: datetime | None = None
    emails_waiting: int | None = None
    refuses_content: bool | None = None
    may_be_one_text: bool | None = None
    refused_notices: list[RefusedNotice] | None = None
