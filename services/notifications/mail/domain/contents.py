"""What each kind of e-mail says, and what its button is called."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import date
from zoneinfo import ZoneInfo

from services.notifications.notices.domain.notice import (
    CIRCULAR_ISSUED,
    CIRCULAR_REMINDER,
    Notice,
    NoticeCategory,
    Wording,
)
from shared.kernel.email_content import EmailContent, EmailSection
from shared.kernel.letter_text import circular_text, paragraphs
from shared.kernel.text import Text, chinese_date
from shared.kernel.time_limits import civil_day

BALLOT_OPENED = "amendments.proposal.opened.v1"
RESULT_PUBLISHED = "cases.matter.result_published.v1"
HOME_LINK = "/v1/"

REPLY = Text("填写回执", "Please reply")
CONFIRM = Text("确认收悉", "Please confirm receipt")
RESPOND = Text("反馈", "Please respond")
VOTE = Text("前往投票", "Please vote")
CORRECTED = Wording(
    "本通知已更正，请勿再以本通知为准，也无需反馈。更正情况另行告知。",
    "This circular has been corrected, and needs no answer. Another message has the details.",
)


@dataclass(frozen=True, slots=True, kw_only=True)
class MailedCircular:
    """A circular in its parts. Its notice has them in a single text, which is hashed.

    ``title`` is that of the notice. ``attachments`` and ``questions`` have the file names and the reply slip's texts.
    """

    title: Wording
    body: Wording
    attachments: tuple[str, ...] = ()
    questions: tuple[str, ...] = ()
    due_on: date | None = None
    number: str | None = None
    mistake: str | None = None
    is_correction: bool = False

    @property
    def action(self) -> Text:
        """What a recipient that must respond does. After a correction, some reply and others only confirm."""
        if self.is_correction:
            return Text("查看更正并反馈", "Please respond to the correction")
        return REPLY if self.questions else Text(f"前往{CONFIRM.zh}", CONFIRM.en)


def notice_content(notice: Notice, circular: MailedCircular | None, zone: ZoneInfo) -> EmailContent:
    """Return the e-mail about a notice. ``circular`` is the one that it delivers, or is about.

    A confidential body is omitted, because other people may read the e-mail. The issue date is part of the text,
    because the e-mail may be sent up to a week later.
    """
    issued_on = civil_day(notice.issued_at, zone)
    if circular and notice.kind == CIRCULAR_ISSUED:
        if notice.is_corrected:  # the mistake may have been to address this recipient
            circular = MailedCircular(title=circular.title, number=circular.number, body=CORRECTED)
        return circular_content(circular, issued_on)

    body = Wording("", "") if has_confidential_body(notice) else notice.body
    texts = [(notice.title.zh, body.zh), (notice.title.en or "", body.en or "")]
    if circular and not circular.title.en:
        del texts[1]

    content = text_content(texts, notice.link)
    if notice.kind == BALLOT_OPENED:
        content = replace(content, button=VOTE)
    elif circular and notice.kind == CIRCULAR_REMINDER:
        content = replace(content, button=circular.action)

    return replace(
        content,
        subject=" ".join(filter(None, (notice.number, content.subject))),
        number=notice.number,
        issued_on=issued_on,
    )


def circular_content(circular: MailedCircular, issued_on: date) -> EmailContent:
    """Return the e-mail that delivers a circular. Without an English title, its only English is beside the button."""
    zh = circular.body.zh
    en = circular.body.en or ""
    if circular.mistake:
        zh = f"更正说明：{circular.mistake}\n\n{zh}"
        en = en and f"What was wrong: {circular.mistake}\n\n{en}"

    sections = [EmailSection(circular.title.zh, circular_text(zh))]
    if circular.title.en:
        sections.append(EmailSection(circular.title.en, circular_text(en)))

    request = []
    button = Text("查看通知及附件" if circular.attachments else "查看通知", "Open the circular")
    if circular.due_on:
        asked = REPLY if circular.questions else CONFIRM
        deadline = _deadline(RESPOND if circular.is_correction else asked, circular.due_on)
        request.append(deadline.zh)
        if circular.questions:
            request.append(f"回执内容：{'；'.join(circular.questions)}")
        button = Text(circular.action.zh, deadline.en)

    return EmailContent(
        subject=" ".join(filter(None, (circular.number, circular.title.zh))),
        sections=sections,
        number=circular.number,
        attachments=circular.attachments,
        issued_on=issued_on,
        request=request,
        button=button,
    )


def draft_content(draft: MailedCircular, today: date) -> EmailContent:
    """Return the e-mail that members would get for a draft, marked as a test."""
    content = circular_content(draft, today)
    return replace(
        content,
        subject=f"【测试】{content.subject}",
        warning="测试邮件：本邮件仅发给您本人，成员单位不会收到。",
    )


def text_content(texts: Sequence[Sequence[str]], link: str) -> EmailContent:
    """Return an e-mail with a title and a body for each language. ``link`` is the API path of its subject."""
    sections = [EmailSection(title, paragraphs(body)) for title, body in texts if title]
    button = Text("查看详情", "View the details")
    if link == HOME_LINK:
        button = Text("登录平台", "Sign in")
    return EmailContent(subject=sections[0].title, sections=sections, button=button)


def has_confidential_body(notice: Notice) -> bool:
    """Check whether a notice's body must stay out of e-mails and group chats because it is about a case.

    The notice of a published result is an exception: it has neither the company nor the facts, and tells members to
    sign in.
    """
    return notice.category is NoticeCategory.CASE and notice.kind != RESULT_PUBLISHED


def current_body(notice: Notice) -> Wording:
    """Return the body of a notice, unless it is a circular that has been corrected since it was queued."""
    return CORRECTED if notice.kind == CIRCULAR_ISSUED and notice.is_corrected else notice.body


def stated_deadline(notice: Notice) -> date | None:
    """Return the last day to acknowledge or reply to a notice, unless it has none that applies, or is about a case."""
    is_stated = not notice.is_deadline_void and notice.category is not NoticeCategory.CASE
    return notice.acknowledge_by.on if notice.acknowledge_by and is_stated else None


def deadline_sentence(notice: Notice) -> Text:
    """Return the sentence that states a notice's deadline, or an empty text."""
    day = stated_deadline(notice)
    return _deadline(REPLY if notice.questions else CONFIRM, day) if day else Text("", "")


def _deadline(request: Text, day: date) -> Text:
    return Text(
        f"请于{chinese_date(day)}前（含当日）{request.zh}。",
        f"{request.en} by {day.day} {day:%B %Y}.",
    )
