"""The query behind ``/v1/events``, which members poll instead of receiving webhooks."""

from functools import cache
from typing import Any

from sqlalchemy import ColumnElement, Integer, Select, bindparam, case, cast, func, select, true

from services.notifications.delivery.store.recovery import MESSAGES_OF_MEMBER
from services.notifications.delivery.tables import webhook_messages
from services.notifications.endpoints.store import is_covered, reads_everything
from services.notifications.notices.store.audiences import END_OF_MANDATE
from services.notifications.notices.tables import notices
from shared.contracts.membership import MemberEnded
from shared.db.base import IdText

_IS_NOTICE = webhook_messages.c.notice_id.is_not(None)


@cache
def readable_events(*, earlier: bool) -> Select[Any]:
    """Build the query for a page of a member's event feed, limited to what the caller (``subject``) may read.

    A system client gets all messages. ``earlier`` means that the unit has joined again since the membership for which
    ``subject`` was appointed. The feed then ends with that membership, like the inbox.
    """
    is_readable = case(
        (_IS_NOTICE, is_covered(earlier=earlier)),
        # These events link to the list of representatives, which requires the scope ``all``.
        (
            webhook_messages.c.type.startswith("membership.representative."),
            reads_everything(earlier=earlier),
        ),
        else_=true(),
    )

    events = MESSAGES_OF_MEMBER.where(is_readable)
    if earlier:
        events = events.where(_is_of_earlier_membership())
    return events.limit(bindparam("limit"))


def _is_of_earlier_membership() -> ColumnElement[bool]:
    """Build the SQL condition that a message is no newer than the end of the membership that ``subject`` served in.

    Some messages about a member's own data have no register version, so they are compared by id.
    """
    end_message = webhook_messages.alias("ended").c
    version = cast(func.json_extract_path_text(end_message.data, "register_version"), Integer)
    end_message_id = select(func.max(end_message.id)).where(
        end_message.member_id == bindparam("member_id", type_=IdText),
        end_message.type == MemberEnded.type,
        version <= END_OF_MANDATE,
    )

    return case(
        (_IS_NOTICE, notices.c.register_version < END_OF_MANDATE),
        else_=webhook_messages.c.id <= end_message_id.scalar_subquery(),
    )
