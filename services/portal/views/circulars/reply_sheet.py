"""The replies to a circular as an Excel workbook."""

from collections.abc import Iterator, Mapping, Sequence
from datetime import datetime
from decimal import Decimal
from zoneinfo import ZoneInfo

from services.portal.client.notifications.circulars import ReplyFormQuestion
from services.portal.client.notifications.notices import MemberReply
from services.portal.web.i18n import _, pgettext
from shared.http.responses.spreadsheet import as_xlsx
from shared.slips.file_names import ReplyFileNames


def replies_workbook(
    questions: Sequence[ReplyFormQuestion],
    members: Sequence[MemberReply],
    zone: ZoneInfo,
    passed_on_until: datetime | None,
) -> bytes:
    """Write a row for each person or comment, and one for each member that has not replied.

    Files have the names that they have in the ZIP archive.
    Replies from after ``passed_on_until`` are marked, so that they can be passed on in a second batch.
    """
    headings = [
        pgettext("reply sheet", "Unit"),
        *(question.text for question in questions),
        pgettext("reply sheet", "Replied"),
        pgettext("reply sheet", "Status"),
    ]
    file_names = ReplyFileNames([question.as_slip_question() for question in questions])
    rows = (
        row
        for member in members
        for row in _rows(questions, member, zone, file_names, _status(member, passed_on_until))
    )
    return as_xlsx(headings, rows, wide=1)


def _rows(
    questions: Sequence[ReplyFormQuestion],
    member: MemberReply,
    zone: ZoneInfo,
    file_names: ReplyFileNames,
    status: str,
) -> Iterator[list[object]]:
    """Yield a row for each row of a member's reply, or a single row without answers if it has not replied."""
    reply = member.reply
    if reply is None:
        yield [member.legal_name_zh, *(None for _question in questions), None, status]
        return

    titles = {file.id: file.title for file in reply.files}
    names = file_names.add_reply(member.legal_name_zh or "", reply.answers, titles)
    # A leading choice is repeated in each row, so that the people who attend can be filtered.
    leading = [
        question.text for question in questions[:1] if question.options and not question.repeated
    ]
    answered_at = f"{reply.answered_at.astimezone(zone):%Y-%m-%d %H:%M}"

    for row in reply.answers:
        answers = {text: reply.answers[0].get(text) for text in leading} | row
        cells = (_cell(question, answers.get(question.text), names) for question in questions)
        yield [member.legal_name_zh, *cells, answered_at, status]


def _cell(
    question: ReplyFormQuestion, answer: str | int | None, file_names: Mapping[str, str]
) -> object:
    if answer is None:
        return None
    if question.options:
        return _("; ").join(question.chosen_in(answer))
    if question.kind == "file":
        return _("; ").join(file_names[file_id] for file_id in question.chosen_in(answer))
    return Decimal(answer) if question.kind == "decimal" else answer


def _status(member: MemberReply, passed_on_until: datetime | None) -> str:
    reply = member.reply
    remarks = []
    if member.has_left:
        remarks.append(pgettext("reply sheet", "no longer a member"))
    if not reply:
        remarks.append(pgettext("reply sheet", "no reply"))
    if member.must_answer_again:
        remarks.append(pgettext("reply sheet", "must answer again"))
    elif reply and member.is_outstanding:
        remarks.append(pgettext("reply sheet", "not confirmed since the correction"))
    if reply and reply.by_office:
        remarks.append(pgettext("reply sheet", "entered by the office"))
    if reply and passed_on_until and reply.answered_at > passed_on_until:
        remarks.append(_("Newer than what was passed on"))
    return " · ".join(remarks)
