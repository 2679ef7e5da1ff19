"""The headers and body of e-mails about notices."""

import re
from dataclasses import replace
from datetime import datetime
from email import message_from_bytes, policy
from email.message import EmailMessage
from zoneinfo import ZoneInfo

import pytest

from services.notifications.mail.domain.email_layout import (
    MailingList,
    add_recipient_headers,
    deadline_sentence,
    render_email,
    render_notice_email,
)
from services.notifications.notices.domain.notice import Notice, NoticeCategory, Wording
from shared.kernel.association import SenderIdentity
from tests.unit.notifications.examples import draft, issue

ZONE = ZoneInfo("Asia/Shanghai")
ENCODED_WORD = re.compile(rb"=\?utf-8\?[bq]\?[^?\s]*\?=")


def content_of(notice: Notice) -> bytes:
    return render_notice_email(notice, "https://x.example/n", SenderIdentity("x@x.example"), ZONE)


def email_of(notice: Notice, part_of: MailingList | None = None) -> EmailMessage:
    """Return the parsed e-mail about ``notice`` for one recipient."""
    sent = add_recipient_headers(content_of(notice), "a@unit.example", "1@x.example", part_of)
    read = message_from_bytes(sent, policy=policy.default)
    assert isinstance(read, EmailMessage)
    return read


CASE_RESULT = replace(
    issue(draft()),
    kind="cases.result.published.v1",
    category=NoticeCategory.CASE,
    number="V-000001",
    title=Wording("案件结果", "Result"),
    body=Wording("甲公司违反公约", "Company A broke the rules"),
)


def test_email_has_the_address_and_message_id_of_its_recipient() -> None:
    email = email_of(CASE_RESULT)

    assert email["To"] == "a@unit.example"
    assert email["Message-ID"] == "<1@x.example>"


def test_email_about_a_case_has_only_title_number_day_and_link() -> None:
    email = email_of(CASE_RESULT)

    assert email["Subject"] == "V-000001 案件结果"
    text, _ = (part.get_content() for part in email.iter_parts())
    day = "发布日期 Issued on: 2026-03-10"
    assert [*filter(None, text.splitlines())] == ["案件结果", "Result", day, "https://x.example/n"]
    assert "甲公司" not in email.as_string() + text


@pytest.mark.parametrize(
    ("before", "closing"),
    [
        ("请参加。\n", "特此通知。"),
        ("请参加。", "特此通知。"),
        ("请参加。\n\u3000\u3000", "特此通知\n联系人：李明"),
        ("日期有误。\n", "特此更正。"),
        ("特此通知如下：\n请参加。", ""),
    ],
)
def test_the_deadline_comes_before_the_closing_formula(before: str, closing: str) -> None:
    notice = replace(
        issue(draft()),
        title=Wording("通知", "Circular"),
        body=Wording(before + closing, None),
    )
    text = next(email_of(notice).iter_parts()).get_content()
    expected = before + deadline_sentence(notice).zh + closing
    assert "确认收悉" in expected
    assert "".join(expected.split()) in "".join(text.split())


@pytest.mark.parametrize(
    "body",
    ["长" * 2000, "a\r\nb\rc\n.\n100 %s", "--=_alternative--\n🎉"],
    ids=["long", "line breaks", "boundary"],
)
def test_body_is_valid_mime_with_the_same_text_as_from_the_standard_library(body: str) -> None:
    content = render_email([("通知", body)], "https://x.example/n", SenderIdentity("x@x.example"))
    expected = EmailMessage(policy=policy.SMTP)
    expected.set_content(f"通知\n\n{body}\n\nhttps://x.example/n\n", cte="base64")

    email = message_from_bytes(content, policy=policy.strict)
    text, html = email.iter_parts()
    assert email.get_content_type() == "multipart/alternative"
    assert (text["Content-Type"], text.get_content()) == (
        expected["Content-Type"],
        expected.get_content(),
    )
    assert html.get_content_type() == "text/html"
    assert re.fullmatch(rb"([ -~]{0,78}\r\n)+", content)


def test_html_is_escaped() -> None:
    notice = replace(issue(draft()), body=Wording("<script>&", None))
    _, html = (part.get_content() for part in email_of(notice).iter_parts())
    assert "<p>&lt;script&gt;&amp;</p>" in html


ADDRESS = "https://files.example/s/1AbCdEf?pwd=ab12"
WITH_ADDRESSES = replace(
    issue(draft()),
    title=Wording("关于https://title.example的通知", "Circular"),
    body=Wording(f"资料见{ADDRESS}。请于会前下载。", f"See {ADDRESS}."),
)


def test_an_address_in_a_circulars_body_is_a_link_in_the_html_part() -> None:
    text, html = (part.get_content() for part in email_of(WITH_ADDRESSES).iter_parts())

    assert re.findall('href="(.*?)"', html) == [ADDRESS, ADDRESS, "https://x.example/n"]
    assert WITH_ADDRESSES.body.zh in text


def test_an_address_in_another_notice_is_no_link() -> None:
    notice = replace(WITH_ADDRESSES, kind="notifications.petition.submitted.v1")

    _, html = (part.get_content() for part in email_of(notice).iter_parts())

    assert re.findall('href="(.*?)"', html) == ["https://x.example/n"]


def test_issue_date_is_shown_in_the_associations_time_zone() -> None:
    late = datetime(2027, 10, 2, 0, 30, tzinfo=ZONE)
    for part in email_of(replace(issue(draft()), issued_at=late)).iter_parts():
        assert "Issued on: 2027-10-02" in part.get_content()


def test_mailing_list_email_has_list_id_and_list_unsubscribe_headers() -> None:
    email = email_of(issue(draft()), MailingList("register", "https://x.example/leave"))
    assert email["List-Id"] == "<register.x.example>"
    assert email["List-Unsubscribe"] == "<https://x.example/leave>"
    assert email_of(issue(draft()))["List-Id"] is None


@pytest.mark.parametrize(
    "title",
    [
        "关于组织各成员单位开展二〇二七年度用户个人信息保护情况自查自纠工作并按期报送自查报告的通知"
        * 2,
        "第2期 [更正] (draft) AI 内容标识 Labelling of AI content 意见征集 AI 示例科技有限公司 检查",
        "Labelling 第三十一条 修改《公约》 🎉 of R-2026-001 🎉 of content",
        "👩‍👩‍👧 🎉" * 20,
        "On the protection of the users' information: a notice to all members of the convention "
        * 2,
        "两行\r\nBcc: all@unit.example",
    ],
)
def test_subject_survives_header_encoding(title: str) -> None:
    """The header must also comply with RFC 2047, because some servers reject overlong or unseparated encoded words."""
    notice = replace(issue(draft()), document_number="SX-2027-31", title=Wording(title, None))
    header = re.search(rb"(?m)^Subject:.*(\n .*)*", content_of(notice))[0].strip()
    assert max(map(len, header.split(b"\r\n"))) <= 78
    assert max(map(len, ENCODED_WORD.findall(header)), default=0) <= 75
    assert b"?==?" not in header
    email = email_of(notice)
    assert (email["Subject"], email["Bcc"]) == (" ".join(f"SX-2027-31 {title}".split()), None)


def test_a_circular_says_that_its_link_leads_to_the_attachments() -> None:
    for part in email_of(issue(draft())).iter_parts():
        assert "请登录查看通知及附件" in part.get_content()
