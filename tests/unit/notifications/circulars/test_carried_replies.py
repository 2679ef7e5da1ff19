"""Which answers a correction keeps, and who must answer again."""

from datetime import UTC, datetime

import pytest

from services.notifications.circulars.domain.carried_replies import Rewording, SlipChanges
from services.notifications.circulars.domain.reply import Reply, ReplyFile
from services.notifications.circulars.errors import RewordingUnknown
from services.notifications.notices.domain.reply_slip import parse_questions

NOW = datetime(2026, 10, 9, tzinfo=UTC)
MEETING = "来否：来/不来\n每人\n姓名\n职物"
ATTENDING = [{"来否": "来", "姓名": "王敏", "职物": "经理"}, {"姓名": "李强", "职物": "法务"}]
DECLINING = [{"来否": "不来"}]


def changes(old, new, *rewordings):
    return SlipChanges(parse_questions(old), parse_questions(new), rewordings)


def carry(old, new, answers, *rewordings):
    """Return the remaining answers, and whether the member must answer again."""
    carried = changes(old, new, *rewordings).carry(Reply(answers, (), NOW, by_office=False))
    return carried.reply and carried.reply.answers, carried.must_answer_again


@pytest.mark.parametrize(
    "new",
    [
        "来否：不来/来\n每人\n职物\n姓名",
        "来否：来/不来/待定\n每人\n姓名\n职物",
        "来否：来/不来（可多选）\n每人\n姓名\n职物",
    ],
    ids=["moved", "added option", "multiple"],
)
def test_unchanged_questions_and_options_keep_their_answers(new):
    assert carry(MEETING, new, ATTENDING) == (ATTENDING, False)


def test_a_reworded_question_is_asked_again_and_the_others_keep_their_answers():
    remaining = [{"来否": "来", "姓名": "王敏"}, {"姓名": "李强"}]
    assert carry(MEETING, MEETING.replace("职物", "职务"), ATTENDING) == (remaining, True)


def test_a_question_with_the_same_meaning_keeps_its_answers():
    answers, must_answer_again = carry(
        MEETING, MEETING.replace("职物", "职务"), ATTENDING, Rewording("职物", None, "职务")
    )
    assert ([row["职务"] for row in answers], must_answer_again) == (["经理", "法务"], False)


def test_a_new_column_does_not_concern_a_member_that_listed_nobody():
    assert carry(MEETING, f"{MEETING}\n手机", DECLINING) == (DECLINING, False)


def test_a_new_question_must_be_answered():
    assert carry("来否：来/不来", "来否：来/不来\n住宿", DECLINING) == (DECLINING, True)


def test_a_removed_question_needs_no_new_answer():
    assert carry(MEETING, "来否：来/不来", ATTENDING) == ([{"来否": "来"}], False)


def test_a_blank_question_that_becomes_the_first_must_be_answered():
    assert carry("来否：来/不来\n备注", "备注\n来否：来/不来", DECLINING) == (DECLINING, True)


def test_a_question_of_another_kind_is_asked_again():
    assert carry("收入", "收入：小数", [{"收入": "357"}]) == (None, True)


def test_a_whole_number_stays_the_answer_to_a_decimal_question():
    assert carry("收入：数字", "收入：小数", [{"收入": 357}]) == ([{"收入": "357"}], False)


@pytest.mark.parametrize(
    ("answer", "expected"),
    [
        ("357", ([{"收入": 357}], False)),
        ("120.00", ([{"收入": 120}], False)),
        ("356.8", (None, True)),
    ],
)
def test_a_decimal_stays_only_if_it_is_a_whole_number(answer, expected):
    assert carry("收入：小数", "收入：数字", [{"收入": answer}]) == expected


OPTIONAL_FILE = "来否：来/不来\n盖章件：文件"
REQUIRED_FILE = '来否：来/不来\n{"text": "盖章件", "kind": "file", "required_if": ["来"]}'


@pytest.mark.parametrize(("answer", "must_answer_again"), [("来", True), ("不来", False)])
def test_a_reply_that_lacks_a_newly_required_answer_is_kept_and_asked_again(
    answer, must_answer_again
):
    answers = [{"来否": answer}]
    assert carry(OPTIONAL_FILE, REQUIRED_FILE, answers) == (answers, must_answer_again)


def test_an_answer_that_the_office_left_empty_is_not_asked_again_under_the_same_rule():
    assert carry(REQUIRED_FILE, REQUIRED_FILE, [{"来否": "来"}]) == ([{"来否": "来"}], False)


@pytest.mark.parametrize(
    ("old", "new"),
    [
        (
            "问：甲/乙/丙（可多选）",
            '{"text": "问", "kind": "choice", "options": ["甲", "乙", "丙"], "multiple": true, "max_answers": 2}',
        ),
        ('{"text": "问", "kind": "file", "max_answers": 3}', "问：文件"),
    ],
    ids=["options", "files"],
)
def test_an_answer_above_a_new_limit_is_kept_and_asked_again(old, new):
    answers = [{"问": "甲\n乙\n丙"}]
    assert carry(old, new, answers) == (answers, True)
    assert changes(old, new).asked_again == ["问"]


def test_only_members_that_chose_a_reworded_option_are_asked_again():
    old, new = "来否：参家/不来", "来否：参加/不来"
    assert carry(old, new, [{"来否": "参家"}]) == (None, True)
    assert carry(old, new, DECLINING) == (DECLINING, False)


def test_an_option_with_the_same_meaning_keeps_its_answers_only_in_its_own_question():
    old, new = "甲：是/否\n乙：是/否", "甲：同意/否\n乙：同意/否"
    carried = carry(old, new, [{"甲": "是", "乙": "是"}], Rewording("甲", "是", "同意"))
    assert carried == ([{"甲": "同意"}], True)


def test_the_remaining_options_of_a_multiple_choice_are_kept_in_the_new_order():
    old, new = "论坛：甲/乙/丙（可多选）", "论坛：丙/丁/甲（可多选）"
    assert carry(old, new, [{"论坛": "甲\n乙\n丙"}]) == ([{"论坛": "丙\n甲"}], True)


@pytest.mark.parametrize(
    ("chosen", "expected"), [("甲", ([{"论坛": "甲"}], False)), ("甲\n乙", (None, True))]
)
def test_a_choice_that_becomes_single_keeps_only_a_single_option(chosen, expected):
    assert carry("论坛：甲/乙（可多选）", "论坛：甲/乙", [{"论坛": chosen}]) == expected


def test_a_column_that_becomes_a_question_keeps_only_an_undisputed_answer():
    new = "来否：来/不来\n职物\n每人\n姓名"
    assert carry(MEETING, new, ATTENDING[:1]) == (ATTENDING[:1], False)
    assert carry(MEETING, new, ATTENDING) == (
        [{"来否": "来", "姓名": "王敏"}, {"姓名": "李强"}],
        True,
    )


def test_a_question_does_not_inherit_the_answers_of_a_removed_namesake():
    answers = [{"单位": "甲", "电话": "总机", "电话 (2)": "手机"}]
    assert carry("单位\n电话\n每人\n电话", "单位\n每人\n电话", answers) == ([{"单位": "甲"}], True)


def test_a_reply_loses_the_file_of_a_question_that_is_asked_again():
    file = ReplyFile("doc_1", "回执.pdf", 1, "a" * 64)
    reply = Reply([{"单位": "甲", "盖章件": "doc_1"}], (file,), NOW, by_office=False)
    assert changes("单位\n盖章件：文件", "单位\n签字件：文件").carry(reply).reply.files == ()


def test_a_second_correction_does_not_excuse_a_member_from_answering_again():
    reply = Reply(DECLINING, (), NOW, by_office=False)
    assert changes(MEETING, MEETING).carry(reply, was_incomplete=True).must_answer_again


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("单位\n职物\n电话", "职务\n单位", []),
        ("单位\n元：小数", "单位\n万元：小数\n住宿", ["万元", "住宿"]),
        ("收入：小数", "收入：数字", ["收入"]),
        ("收入：数字", "收入：小数", []),
        (OPTIONAL_FILE, REQUIRED_FILE, ["盖章件"]),
        (REQUIRED_FILE, REQUIRED_FILE, []),
        ("论坛：甲/乙/丙", "论坛：甲/乙", ["论坛"]),
        ("论坛：甲/乙（可多选）", "论坛：甲/乙", ["论坛"]),
        ("单位\n每人\n电话", "单位\n电话", ["电话"]),
    ],
    ids=[
        "same meaning",
        "reworded and added",
        "narrower kind",
        "wider kind",
        "new rule",
        "same rule",
        "removed option",
        "single",
        "asked once",
    ],
)
def test_the_questions_that_are_asked_again_are_named(old, new, expected):
    assert changes(old, new, Rewording("职物", None, "职务")).asked_again == expected


def test_only_new_questions_of_the_same_kind_are_candidates():
    (change,) = changes("单位\n职物", "单位\n职务\n人数：数字").changed
    assert (change.question, change.candidates, change.is_decided) == ("职物", ("职务",), False)


@pytest.mark.parametrize(
    "rewordings",
    [
        [Rewording("不存在", None, "丙")],
        [Rewording("甲", None, "单位")],
        [Rewording("甲", None, "人数")],
        [Rewording("甲", None, "丙"), Rewording("乙", None, "丙")],
    ],
    ids=["unknown", "unchanged target", "other kind", "twice"],
)
def test_a_decision_that_does_not_fit_is_refused(rewordings):
    with pytest.raises(RewordingUnknown):
        changes("单位\n甲\n乙", "单位\n丙\n人数：数字", *rewordings).check_decisions_fit()
