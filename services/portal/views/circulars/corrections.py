"""Keeps the date for replies in a correction. The API's draft has none, so the default period would apply."""

from contextlib import suppress
from datetime import date

from services.portal.api import Refused
from services.portal.client.notifications.circulars import (
    AudienceInput,
    Circular,
    DraftInput,
    IssuedCircular,
    TextInput,
)
from services.portal.client.root import Client
from services.portal.views.documents.circulars import read_reply_request
from services.portal.web.page import Page


async def read_due_date(page: Page, circular: Circular) -> date | None:
    """Return the current date for replies, which may come from the default period or have moved for a holiday."""
    request = await read_reply_request(page, circular)
    return request.acknowledge_by.on if request and request.acknowledge_by else None


async def keep_due_date(page: Page, correction: Circular, due_on: date | None) -> None:
    """Give a new correction the original's date for replies, if that is still ahead."""
    if not due_on or due_on <= page.formats.local_date(correction.created_at):
        return

    draft = DraftInput(
        category=correction.category,
        subcategory=correction.subcategory,
        title=TextInput(zh=correction.title.zh or "", en=correction.title.en),
        body=TextInput(zh=correction.body.zh or "", en=correction.body.en),
        audience=AudienceInput(**correction.audience.model_dump(exclude_none=True)),
        acknowledgement_required=True,
        acknowledge_by=due_on,
        reply_slip=correction.reply_slip,
        mistake=correction.mistake,
    )

    # If the form was sent twice, the ETag protects the draft's later edits. After any other error, the draft exists all
    # the same, and its page says that the date moves.
    api = Client(page.connection.with_headers({"If-Match": correction.etag}))
    with suppress(Refused):
        await api.circulars.change(correction.id, draft)


def is_unedited_copy(
    draft: Circular, original: IssuedCircular | None, original_due_on: date | None
) -> bool:
    """Check whether a draft is a correction that the secretary has not edited. ``keep_due_date`` adds one version."""
    if not original:
        return False

    has_same_text = (draft.title, draft.body) == (original.title, original.body)
    has_kept_date = original_due_on is not None and draft.acknowledge_by == original_due_on
    return has_same_text and draft.version == (2 if has_kept_date else 1)
