"""How one line of a reply slip is divided into a question and its options."""

import random
import re
from dataclasses import replace

import pytest

from services.notifications.notices.domain.reply_slip import parse_questions
from shared.slips.lines import AnswerKind, ReplySlipQuestion, write_line

AS_RELEASED = """
Here by 9:30: yes/no → Here by 9:30 | yes | no
场次:9:30/14:00 → 场次 | 9:30 | 14:00
场次：9：00/14：00 → 场次 | 9：00 | 14：00
场次：上午：主论坛/下午：分论坛 → 场次 | 上午：主论坛 | 下午：分论坛
问题1：10人/20人 → 问题1 | 10人 | 20人
满意度1-5：1/2/3/4/5 → 满意度1-5 | 1 | 2 | 3 | 4 | 5
套餐2：1人□2人 → 套餐2 | 1人 | 2人
套餐2：1人□单位 → 套餐2 | 1人 | 单位
人数：1/2 → 人数 | 1 | 2
评分：5/10 → 评分 | 5 | 10
到达时间：9/10点 → 到达时间 | 9 | 10点
住宿：1/2晚 → 住宿 | 1 | 2晚
年份：二○二六/二○二七 → 年份 | 二○二六 | 二○二七
论坛（请勿多选）：甲/乙 → 论坛（请勿多选） | 甲 | 乙
表决（单选，多选或不选无效）：甲/乙 → 表决（单选，多选或不选无效） | 甲 | 乙
规模：1-10/11-50/51-100 → 规模 | 1-10 | 11-50 | 51-100
年份：2026/2027 → 年份 | 2026 | 2027
年份：二○二六年/二○二七年 → 年份 | 二○二六年 | 二○二七年
周期：年/月/日 → 周期 | 年 | 月 | 日
区间：[0,10)/[10,20)/(20,30] → 区间 | [0,10) | [10,20) | (20,30]
1) 来否：是/否 → 1) 来否 | 是 | 否
住宿：□单住 □合住 → 住宿 | 单住 | 合住
住宿：单住□ 合住□ → 住宿 | 单住 | 合住
住宿：□单住/□合住 → 住宿 | 单住 | 合住
住宿：□单住/合住 → 住宿 | 单住 | 合住
请在□内打勾：□是 □否 → 请在□内打勾 | 是 | 否
□ 来否：是/否 → □ 来否 | 是 | 否
意见：A.同意/B.反对/其他 → 意见 | A.同意 | B.反对 | 其他
评价：○/△/× → 评价 | ○ | △ | ×
模式：单选/多选 → 模式 | 单选 | 多选
题型：A卷（单选）/B卷（多选） → 题型 | A卷（单选） | B卷（多选）
论坛（不可多选）：甲/乙 → 论坛（不可多选） | 甲 | 乙
论坛（最多选1项）：甲/乙 → 论坛（最多选1项） | 甲 | 乙
需要更多选择：是/否 → 需要更多选择 | 是 | 否
Multiple sites: yes/no → Multiple sites | yes | no
"""
"""Lines that release 4706886b reads in the same way."""

SEPARATORS_IN_THE_TEXT = """
住宿：□单间（480元/晚） □标间（260元/人/晚） □不住宿 → 住宿 | 单间（480元/晚） | 标间（260元/人/晚） | 不住宿
参会日期：3/15、3/16 → 参会日期 | 3/15 | 3/16
上午9：00是否到场：是/否 → 上午9：00是否到场 | 是 | 否
住宿：单间480元/晚/标间260元/人/晚/不住 → 住宿 | 单间480元/晚 | 标间260元/人/晚 | 不住
Room: $120/night / $80/person/night → Room | $120/night | $80/person/night
住宿（480元/晚，注：自费）：是/否 → 住宿（480元/晚，注：自费） | 是 | 否
《办法：试行》：同意/反对 → 《办法：试行》 | 同意 | 反对
场次：3/15上午/3/16下午/不参加 → 场次 | 3/15上午 | 3/16下午 | 不参加
场次：2027/3/15 / 2027/3/16 → 场次 | 2027/3/15 | 2027/3/16
比例：1/2、1/3 → 比例 | 1/2 | 1/3
时长：1/2天/1天 → 时长 | 1/2天 | 1天
按1：2配比：同意/反对 → 按1：2配比 | 同意 | 反对
问题1：是否参加：是/否 → 问题1：是否参加 | 是 | 否
议案1：修改章程：同意/反对 → 议案1：修改章程 | 同意 | 反对
议案3：2026年度报告 □同意 □反对 → 议案3：2026年度报告 | 同意 | 反对
表决：关于会费的议案 □同意 □反对 → 表决：关于会费的议案 | 同意 | 反对
参会人：法人和/或负责人/其他 → 参会人 | 法人和/或负责人 | 其他
Agree: Yes/No/N/A → Agree | Yes | No | N/A
方式：线上（https://a.example/b）/线下 → 方式 | 线上（https://a.example/b） | 线下
方式：☐线上/线下、☐不参加 → 方式 | 线上/线下 | 不参加
方式：○线上/线下 ○不参加 → 方式 | 线上/线下 | 不参加
方式：①线上/线下 ②不参加 → 方式 | ①线上/线下 | ②不参加
方式：A. 线上/线下 B. 不参加 → 方式 | A. 线上/线下 | B. 不参加
住宿：□是（□单间 □标间） □否 → 住宿 | 是（□单间 □标间） | 否
住宿：请选择 □单住 □合住 → 住宿：请选择 | 单住 | 合住
住宿 □单间：480 □标间：260 → 住宿 | 单间：480 | 标间：260
9：30是否到场 是□ 否□ → 9：30是否到场 | 是 | 否
1：2是否合适 □1号 □2号 → 1：2是否合适 | 1号 | 2号
是否参加：（是/否） → 是否参加 | 是 | 否
每人：单间/标间 → 每人 | 单间 | 标间
{"text": "每人", "kind": "choice", "options": ["□/", "a\\u202e\\nb"]} → 每人 | □/ | a b
"""

MULTIPLE = """
参加的分论坛（可多选）：□数据 □安全 □出海 → 参加的分论坛（可多选） | 数据 | 安全 | 出海
论坛(多选)：甲、乙 → 论坛(多选) | 甲 | 乙
【多选题】论坛 □甲 □乙 → 【多选题】论坛 | 甲 | 乙
论坛：（可多选）□甲 □乙 → 论坛 | 甲 | 乙
论坛：甲/乙，可多选 → 论坛 | 甲 | 乙
论坛：□甲 □乙 □丙（最多选2项） → 论坛（最多选2项） | 甲 | 乙 | 丙
Sessions (multiple): a/b → Sessions (multiple) | a | b
Sessions: a, b (Select all that apply) → Sessions | a | b
"""


def assert_choice(example, *, multiple):
    line, expected = example.split(" → ")
    text, *options = expected.split(" | ")
    question = ReplySlipQuestion(text, AnswerKind.CHOICE, tuple(options), multiple=multiple)
    assert [replace(read, max_answers=None) for read in parse_questions(line)] == [question]


@pytest.mark.parametrize("example", AS_RELEASED.strip().splitlines())
def test_a_line_that_a_release_read_correctly_gives_the_same_question(example):
    assert_choice(example, multiple=False)


@pytest.mark.parametrize("example", SEPARATORS_IN_THE_TEXT.strip().splitlines())
def test_a_slash_or_colon_within_a_question_or_option_does_not_divide_it(example):
    assert_choice(example, multiple=False)


@pytest.mark.parametrize("example", MULTIPLE.strip().splitlines())
def test_a_note_allows_several_options(example):
    assert_choice(example, multiple=True)


@pytest.mark.parametrize(
    "line",
    [
        "参会人员：姓名、职务",
        "意见：见 https://example.org/a",
        "是否同意“草案”",
        "到达日期：3/15",
        "场次：3/15/3/16",
        "出生日期：年/月/日",
        "单价：元/人",
        "上午9：00/下午2：00",
        "配比1：2/1：3",
        "9：30到达的车次/航班",
        "姓名：____ 职务/职称：____",
        "是否住宿：是/否 是否用餐：是/否",
        "住宿：□是 □否 用餐：□是 □否",
        "请就条款①和条款②提出意见",
        "意见：请就条款①和条款②提出意见",
        "日期：○年○月○日",
        "等级：A、B、C",
        "邮编：□□□□□□",
        "建议（可多选）",
        "{“text”: 1}",
    ],
)
def test_a_line_without_clear_options_asks_for_text(line):
    assert parse_questions(re.sub("[“”]", '"', line)) == (ReplySlipQuestion(line),)


def test_boxes_below_a_question_that_asks_for_a_choice_are_its_options():
    assert parse_questions("是否参加：\r\n□是 □否\r\n论坛（可多选）\n□甲\n □乙\n姓名") == (
        ReplySlipQuestion("是否参加", AnswerKind.CHOICE, ("是", "否")),
        ReplySlipQuestion("论坛（可多选）", AnswerKind.CHOICE, ("甲", "乙"), multiple=True),
        ReplySlipQuestion("姓名"),
    )


@pytest.mark.parametrize(
    "lines",
    [
        ["单位名称", "□参加 □不参加"],
        ["有何变更？", "□名称", "□地址"],
        ["是否参加：是/否", "□单住 □合住"],
        ["论坛（可多选）", "□来否：是/否"],
    ],
)
def test_other_boxes_stay_separate_questions(lines):
    assert parse_questions("\n".join(lines)) == tuple(parse_questions(one)[0] for one in lines)


def test_a_written_question_is_not_joined_to_the_one_above():
    texts = ["是否参加", "□是 □否"]
    slip = "\n".join(write_line(ReplySlipQuestion(text)) for text in texts)
    assert parse_questions(slip) == tuple(map(ReplySlipQuestion, texts))


SYNTAX = [*'/／□☐○①②：:（）()【】"、，_ ?', "A.", "B.", "3/15", "9：00", "元/晚", "和/或", "://"]


def test_the_parser_loses_no_text():
    """Each word is a different character, so the question and its options must hold them all, in order."""
    generator, choices = random.Random(12), 0
    for _ in range(3_000):
        words = (chr(0x9C00 + number) for number in range(100))
        pieces = generator.choices([*SYNTAX, *["：", "/", " □"] * 3], k=generator.randint(1, 8))
        line = next(words) + "".join(
            next(words) * generator.randint(0, 1) + piece + next(words) for piece in pieces
        )
        (question,) = parse_questions(line)
        read = question.text + "".join(question.options)
        assert [*filter(str.isalnum, read)] == [*filter(str.isalnum, line)], line
        choices += bool(question.options)
    assert choices > 500


def test_a_colon_or_slash_inside_a_label_or_an_option_does_not_split_it():
    labels = ("住宿", "上午9：00是否到场", "用餐（注：60元/人）", "按1：2配比", "Q1", "盖章/签字")
    options = (
        "单间（480元/晚）",
        "260元/人/晚",
        "2027/3/15",
        "14：30",
        "甲和/或乙",
        "N/A",
        "不参加",
    )
    generator = random.Random(12)

    for _ in range(300):
        label, chosen = generator.choice(labels), tuple(generator.sample(options, 3))
        first, between = generator.choice([("□", " □"), ("☐ ", "　☐ "), ("○", "○"), ("", " / ")])
        line = f"{label}：{first}{between.join(chosen)}"
        assert parse_questions(line) == (ReplySlipQuestion(label, AnswerKind.CHOICE, chosen),), line


@pytest.mark.parametrize(
    ("note", "maximum"),
    [
        ("最多选2项", 2),
        ("限选两项", 2),
        ("可多选，最多３项", 3),
        ("可多选，最多选2人", 2),
        ("请选1-3项", 3),
        ("choose up to two", 2),
        ("可多选，最多2人", 2),
        ("可多选，不超过2项", 2),
        ("可多选，限 2 个", 2),
        ("可多选，最多勾选2项", 2),
        ("最多可选3项", 3),
        ("multiple answers, at most 2", 2),
        ("可多选", None),
        ("至少请选2项", None),
        ("每天最多可选2项", None),
        ("上下午各限选2项", None),
        ("请选2项或更多", None),
        ("至少选2项", None),
        ("请选2项以上", None),
        ("可多选，每场最多15人", None),
    ],
)
def test_a_maximum_in_the_question_limits_its_options(note, maximum):
    (question,) = parse_questions(f"候选人（{note}）：甲/乙/丙/丁")
    assert (question.multiple, question.max_answers) == (True, maximum)


@pytest.mark.parametrize(
    "fields",
    [
        '"required": "yes"',
        '"required_if": "是"',
        '"max_answers": 2',
        '"kind": "file", "max_answers": 11',
        '"kind": "file", "max_answers": "2"',
    ],
)
def test_a_json_line_with_an_invalid_rule_is_shown_as_it_was_written(fields):
    (question,) = parse_questions(f'{{"text": "盖章件", {fields}}}')
    assert question.text.startswith("{")


def test_only_options_of_the_first_question_make_another_required():
    questions = parse_questions('来否：来/不来\n{"text": "姓名", "required_if": ["来", "也许"]}')
    assert questions[1].required_if == ("来",)
