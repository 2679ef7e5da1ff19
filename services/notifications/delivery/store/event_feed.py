"""The query behind ``/v1/events``, which members poll instead of receiving webhooks."""

from functools import cache
from typing import Any

from sqlalchemy import (
    ColumnElement,
    Integer,
    Select,
    and_,
    bindparam,
    case,
    cast,
    func,
    select,
    true,
)

from services.notifications.delivery.store.recovery import MESSAGES_OF_MEMBER
from services.notifications.delivery.tables import webhook_messages
from services.notifications.endpoints.store import is_covered, reads_everything
from services.notifications.notices.domain.coverage import REPRESENTATIVE_EVENTS
from services.notifications.notices.store.audiences import END_OF_MANDATE
from services.notifications.notices.tables import notices
from shared.contracts.membership import MemberEnded
from shared.db.base import IdText

_IS_NOTICE = webhook_messages.c.notice_id.is_not(None)


def is_readable(*, earlier: bool) -> ColumnElement[bool]:
    """Build the SQL condition that ``subject`` may read a message of ``member_id``, joined to its notice if it has one."""
    is_about_representative = and_(
        webhook_messages.c.type.startswith(REPRESENTATIVE_EVENTS), ~webhook_messages.c.is_test
    )
    return case(
        (_IS_NOTICE, is_covered(earlier=earlier)),
        (is_about_representative, reads_everything(earlier=earlier)),
        else_=true(),
    )


@cache
def readable_events(*, earlier: bool) -> Select[Any]:
    """Build the query for a page of a member's event feed, limited to what the caller (``subject``) may read.

    A system client gets all messages. ``earlier`` means that the unit has joined again since the membership for which
    ``subject`` was appointed. The feed then ends with that membership, like the inbox.
    """
    events = MESSAGES_OF_MEMBER.where(is_readable(earlier=earlier))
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
