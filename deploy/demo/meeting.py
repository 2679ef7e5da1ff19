"""The example association's invitation to its annual meeting: a circular with a reply form."""

from collections.abc import Sequence

from deploy.demo.caller import Caller

INVITATION = {
    "category": "self_discipline",
    "subcategory": "meeting",
    "title": {"zh": "关于召开年会的通知", "en": "Invitation to the annual meeting"},
    "body": {
        "zh": "年会定于下月20日9时在协会三楼会议室举行，会期一天。",
        "en": "We meet for one day at the association's office, at 9:00 on the 20th of next month.",
    },
    "audience": {"kind": "all"},
    "reply_slip": "是否参加：参加/不参加\n用餐人数：数字\n盖章件：文件\n每人\n姓名\n住宿：单住/合住/不住",
}
REPLIES = (
    [{"是否参加": "参加", "用餐人数": 2, "姓名": "王敏", "住宿": "单住"}, {"姓名": "李强"}],
    [{"是否参加": "不参加"}],
    [{"是否参加": "参加", "用餐人数": 1, "姓名": "张华", "住宿": "合住"}],
)


async def invite(secretary: Caller, replying: Sequence[Caller]) -> None:
    """Send the meeting invitation, and submit its reply form for each representative in ``replying``."""
    circular = await secretary.post("/v1/circulars", INVITATION, expect=201)
    await secretary.act(circular, "issue")
    (notice,) = (await secretary.get(f"/v1/notices?about_id={circular['id']}"))["items"]

    for index, representative in enumerate(replying):
        reply = {"answers": REPLIES[index % len(REPLIES)]}
        await representative.request("PUT", f"/v1/inbox/{notice['id']}/reply", reply, expect=200)
