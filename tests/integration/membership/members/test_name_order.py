"""The member list, sorted by name."""

import base64
import hmac
import json

import pytest

from shared.http.app_state import service_state

IN_PINYIN_ORDER = [
    "安庆",
    "長沙",
    "重庆",
    "大同",
    "廣州",
    "泸州",
    "宁波",
    "乾元",
    "衢州",
    "鑫达",
    "遵义",
]


async def enter(office, names):
    return [await office.member(office.unit(f"{name}样本科技有限公司")) for name in names]


async def listed_names(office, sort="name", limit=4):
    """Return the first two characters of each name, from all pages."""
    names, query = [], f"/v1/members?sort={sort}&limit={limit}"
    page = await office.public.get(query)
    while True:
        names += [member["legal_name_zh"][:2] for member in page["items"]]
        if not page["next_cursor"]:
            return names
        page = await office.public.get(f"{query}&cursor={page['next_cursor']}")


def released_cursor(office, sort, position):
    """Return the public's cursor as 0.5.0 signed it."""
    payload = json.dumps(position).encode()
    bound_to = json.dumps(["/v1/members", {"sort": sort}, "None", None]).encode()
    key = service_state(office.app.app).cursor_key
    signature = hmac.digest(key, bound_to + b"\0" + payload, "sha256")[:16]
    return base64.urlsafe_b64encode(signature + payload).decode().rstrip("=")


async def test_rare_and_traditional_characters_are_in_pinyin_order(office):
    await enter(office, sorted(IN_PINYIN_ORDER))

    assert await listed_names(office) == IN_PINYIN_ORDER
    assert await listed_names(office, "-name") == IN_PINYIN_ORDER[::-1]


@pytest.mark.slow
async def test_name_without_a_sort_key_is_sorted_at_once(office):
    _first, renamed, _last = await enter(office, ["安庆", "大同", "衢州"])
    await listed_names(office)

    async with office.app.database.begin() as tx:
        rename = "UPDATE particulars SET legal_name_zh = '鑫达有限公司' WHERE member_id = :id"
        await tx.run(rename, id=renamed.member_id)

    assert await listed_names(office) == ["安庆", "衢州", "鑫达"]


async def test_cursor_of_the_former_order_by_name_is_refused(office):
    cursor = released_cursor(office, "name", ["b0b2", "mem_0"])

    error = await office.public.get(f"/v1/members?sort=name&cursor={cursor}", expect=400)

    assert error["code"] == "cursor_invalid"


async def test_cursor_of_an_unchanged_order_stays_valid(office):
    first, second = await enter(office, ["安庆", "大同"])
    cursor = released_cursor(office, "created_at", [first.member_id])

    page = await office.public.get(f"/v1/members?sort=created_at&cursor={cursor}")

    assert [member["id"] for member in page["items"]] == [second.member_id]
