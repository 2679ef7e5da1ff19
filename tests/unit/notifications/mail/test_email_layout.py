"""The headers and body of e-mails about notices."""

import re
from dataclasses import replace
from datetime import date, datetime
from email import message_from_bytes, policy
from zoneinfo import ZoneInfo

import pytest
from lxml import html

from services.notifications.mail.domain.contents import MailedCircular, notice_content
from services.notifications.mail.domain.headers import MailingList, add_recipient_headers
from services.notifications.notices.domain.notice import CIRCULAR_REMINDER, NoticeCategory, Wording
from services.notifications.optional.group_robots.domain import parts_for_group
from shared.emails.layout import EmailLayout
from shared.kernel.association import Association, SenderIdentity
from tests.unit.notifications.examples import draft, issue

ZONE = ZoneInfo("Asia/Shanghai")
ENCODED_WORD = re.compile(rb"=\?utf-8\?[bq]\?[^?\s]*\?=")
LINK = "https://x.example/n"
ADDRESS = "https://files.example/s/1AbCdEf?pwd=ab12"
SENDER = SenderIdentity("x@x.example", Association("云川协会"))

ISSUED = issue(draft())
MEETING = MailedCircular(
    title=Wording("关于召开会员大会的通知", None),
    body=Wording("各会员单位：\n时间\t内容\n9:00\t签到\n特此通知。", None),
    attachments=("议程.pdf", "回执.docx"),
    questions=("是否参加",),
    due_on=date(2026, 3, 20),
    number="云协〔2026〕3号",
)
CASE_RESULT = replace(
    ISSUED,
    kind="cases.result.published.v1",
    category=NoticeCategory.CASE,
    number="V-000001",
    title=Wording("案件结果", "Result"),
    body=Wording("甲公司违反公约", "Company A broke the rules"),
)


def content_of(notice=ISSUED, circular=None):
    return EmailLayout(notice_content(notice, circular, ZONE), SENDER).render(LINK)


def email_of(notice=ISSUED, circular=None, part_of=None):
    """Return the parsed e-mail about ``notice`` for one recipient."""
    sent = add_recipient_headers(
        content_of(notice, circular), "a@unit.example", "1@x.example", part_of
    )
    return message_from_bytes(sent, policy=policy.default)


def body_of(notice=ISSUED, circular=None):
    return html.fromstring(email_of(notice, circular).get_body("html").get_content()).body


def texts_of(notice=ISSUED, circular=None):
    """Return the plain text, and the text that the HTML shows."""
    plain = email_of(notice, circular).get_body("plain").get_content()
    return [plain, body_of(notice, circular).text_content()]


def test_email_has_the_address_and_message_id_of_its_recipient():
    email = email_of(CASE_RESULT)

    assert email["To"] == "a@unit.example"
    assert email["Message-ID"] == "<1@x.example>"


def test_email_about_a_case_has_its_title_and_number_but_not_its_body():
    assert email_of(CASE_RESULT)["Subject"] == "V-000001 案件结果"
    for text in texts_of(CASE_RESULT):
        assert "案件结果" in text
        assert "甲公司" not in text
        assert "Company A" not in text


def test_a_circular_has_the_association_its_number_its_title_and_its_text_in_this_order():
    for text in texts_of(circular=MEETING):
        assert re.search("云川协会.*3号.*会员大会的通知.*各会员单位", text, re.DOTALL)


def test_a_circular_states_its_number_and_its_deadline_once():
    for text in texts_of(circular=MEETING):
        assert (text.count("云协〔2026〕3号"), text.count("3月20日")) == (1, 1)


def test_a_circular_names_its_attachments():
    for text in texts_of(circular=MEETING):
        assert re.search("附件：.*议程.pdf.*回执.docx", text, re.DOTALL)


def test_pasted_rows_are_a_table():
    (table,) = body_of(circular=MEETING).xpath(".//table[not(@role)]")
    plain, _ = texts_of(circular=MEETING)

    assert [[cell.text for cell in row] for row in table] == [["时间", "内容"], ["9:00", "签到"]]
    assert "时间 | 内容\r\n9:00 | 签到" in plain


def test_a_chinese_circular_has_one_english_line():
    plain, shown = texts_of(circular=MEETING)

    for text in (plain.replace(LINK, ""), shown):
        assert re.findall(r"\b[A-Za-z]+ [\w ]+\.", text) == ["Please reply by 20 March 2026."]


def test_the_reminder_of_a_chinese_circular_has_no_english_text():
    reminder = replace(ISSUED, kind=CIRCULAR_REMINDER, title=Wording("请反馈", "A reminder"))

    assert not any("A reminder" in text for text in texts_of(reminder, MEETING))


def test_a_correction_does_not_ask_for_a_reply_that_may_be_carried_over():
    for text in texts_of(circular=replace(MEETING, is_correction=True)):
        assert "3月20日前（含当日）反馈。" in text


def test_a_translation_follows_the_chinese_text():
    circular = replace(MEETING, title=Wording("通知", "Meeting"), body=Wording("请参加。", "Come."))

    for text in texts_of(circular=circular):
        assert re.search("请参加。.*Meeting.*Come", text, re.DOTALL)


@pytest.mark.parametrize(
    ("notice", "circular", "label"),
    [
        (ISSUED, MEETING, "填写回执"),
        (ISSUED, replace(MEETING, questions=()), "前往确认收悉"),
        (ISSUED, replace(MEETING, is_correction=True), "查看更正并反馈"),
        (ISSUED, replace(MEETING, due_on=None), "查看通知及附件"),
        (replace(ISSUED, kind=CIRCULAR_REMINDER), MEETING, "填写回执"),
        (replace(ISSUED, kind="amendments.proposal.opened.v1"), None, "前往投票"),
        (CASE_RESULT, None, "查看详情"),
    ],
)
def test_the_only_link_is_a_button_that_says_what_to_do(notice, circular, label):
    links = body_of(notice, circular).xpath(".//a")

    assert [(link.text, link.get("href")) for link in links] == [(label, LINK)]


def test_a_circular_that_was_corrected_meanwhile_says_so_instead_of_its_text():
    corrected = replace(ISSUED, is_corrected=True, body=MEETING.body)
    (_, post), _ = parts_for_group(corrected)

    for text in (*texts_of(corrected, MEETING), post):
        assert "本通知已更正" in text
        assert "签到" not in text


def test_the_html_has_no_style_sheet_and_sets_no_color_of_the_page():
    page = html.fromstring(email_of(circular=MEETING).get_body("html").get_content())

    assert page.xpath("//style | //link | //@class") == []
    assert page.xpath("//*[@bgcolor or contains(@style, 'background')]/a/@href") == [LINK]


@pytest.mark.parametrize(
    "body", ["长" * 2000, ".", "100 %s {{ 7 * 7 }}", "--=_alternative--🎉", "<script>&amp;"]
)
def test_any_text_arrives_as_it_was_typed_in_valid_mime(body):
    circular = replace(MEETING, body=Wording(body, None), attachments=(body, "b"))
    content = content_of(circular=circular)

    email = message_from_bytes(content, policy=policy.strict)

    assert [part.get_content_type() for part in email.iter_parts()] == ["text/plain", "text/html"]
    assert all(text.count(body) >= 2 for text in texts_of(circular=circular))
    assert re.fullmatch(rb"([ -~]{0,78}\r\n)+", content)


def test_an_address_in_a_circulars_body_is_a_link():
    title = Wording("关于https://title.example的通知", None)
    circular = replace(MEETING, title=title, body=Wording(f"资料见{ADDRESS}。", None))

    assert body_of(circular=circular).xpath(".//@href") == [ADDRESS, LINK]


def test_an_address_in_another_notice_is_no_link():
    kind = "notifications.petition.submitted.v1"
    notice = replace(ISSUED, kind=kind, body=Wording(f"资料见{ADDRESS}。", None))

    assert body_of(notice).xpath(".//@href") == [LINK]


def test_issue_date_is_shown_in_the_associations_time_zone():
    late = datetime(2027, 10, 2, 0, 30, tzinfo=ZONE)

    for text in texts_of(replace(ISSUED, issued_at=late), MEETING):
        assert "2027年10月2日" in text


def test_mailing_list_email_has_list_id_and_list_unsubscribe_headers():
    email = email_of(CASE_RESULT, part_of=MailingList("register", "https://x.example/leave"))

    assert email["List-Id"] == "<register.x.example>"
    assert email["List-Unsubscribe"] == "<https://x.example/leave>"
    assert email_of(CASE_RESULT)["List-Id"] is None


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
    notice = replace(CASE_RESULT, number="SX-2027-31", title=Wording(title, None))
    header = re.search(rb"(?m)^Subject:.*(\n .*)*", content_of(notice))[0].strip()
    assert max(map(len, header.split(b"\r\n"))) <= 78
    assert max(map(len, ENCODED_WORD.findall(header)), default=0) <= 75
    assert b"?==?" not in header
    email = email_of(notice)
    assert (email["Subject"], email["Bcc"]) == (" ".join(f"SX-2027-31 {title}".split()), None)
