"""Options and multiple choice through the API, and the format in which they are stored."""

from deploy.demo.caller import path_of
from tests.integration.notifications.circulars.reply_forms import ReplyForm

SLIP = "参加的分论坛（可多选）：□数据 □安全 □出海\n每人\n餐次：午餐/晚餐（可多选）"
FORUMS = "参加的分论坛（可多选）"


async def test_the_preview_shows_choices_with_slashes_and_times_as_they_were_written(office):
    lines = (
        "住宿：□单间（480元/晚） □标间（260元/人/晚） □不住宿",
        "参会日期：3/15、3/16",
        "上午9：00是否到场：是/否",
        "参加的分论坛（可多选）：□数据 □安全 □出海",
    )
    draft = await office.draft(reply_slip="\n".join(lines))
    questions = (await office.secretary.get(f"{path_of(draft)}/preview"))["questions"]
    assert [(one["text"], one["options"], one["multiple"]) for one in questions] == [
        ("住宿", ["单间（480元/晚）", "标间（260元/人/晚）", "不住宿"], False),
        ("参会日期", ["3/15", "3/16"], False),
        ("上午9：00是否到场", ["是", "否"], False),
        (FORUMS, ["数据", "安全", "出海"], True),
    ]


async def assert_a_reply_has_one_option_per_line_and_can_be_sent_again(form, unit):
    """Return the reply."""
    reply = (await form.office.as_member(unit).get(f"/v1/inbox/{form.notice_id}"))["reply"]
    assert reply["answers"] == [{FORUMS: "数据\n安全"}, {"餐次": "午餐\n晚餐"}]

    await form.reply(unit, *reply["answers"])


async def assert_the_export_has_the_options_in_one_cell(form):
    table = await form.office.secretary.request(
        "GET", f"{form.path}/replies", headers={"Accept": "text/csv"}, expect=200
    )
    assert "数据\n安全" in table.text


async def assert_the_totals_count_every_chosen_option(form):
    """The totals are not grouped by a first question that allows several options."""
    totals = await form.office.secretary.get(f"{form.path}/reply-totals")

    assert (totals["replied"], totals["people"], totals["by_first_answer"]) == (2, 2, [])
    assert [
        (one["answered"], [option["count"] for option in one["options"]])
        for one in totals["questions"]
    ] == [(2, [2, 1, 0]), (2, [1, 2])]


async def test_a_reply_with_several_options_is_shown_exported_and_counted(office):
    first, second = await office.add_member(), await office.add_member()
    form = await ReplyForm.issue(office, SLIP)

    await form.reply(first, {FORUMS: ["安全", "数据"], "餐次": []}, {"餐次": ["午餐", "晚餐"]})
    by_phone = {"answers": [{FORUMS: "数据", "餐次": ["晚餐"]}]}
    await office.secretary.request("PUT", f"{form.path}/replies/{second}", by_phone, expect=204)

    await assert_a_reply_has_one_option_per_line_and_can_be_sent_again(form, first)
    await assert_the_export_has_the_options_in_one_cell(form)
    await assert_the_totals_count_every_chosen_option(form)
