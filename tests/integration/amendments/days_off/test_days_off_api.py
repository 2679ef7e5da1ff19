"""Recording holidays through the API: how lines are read, and the preview."""

from datetime import date, timedelta

WEEKDAYS = "一二三四五六日"
# Each line has the fields A, B and C for dates, with the days off and the working days that it means.
ONCE_INVERTED = [
    ("延长{year}年春节假期至{A}（农历正月初十，{a}），{B}（{b}）起正常上班。", "A", "B"),
    ("劳动节：{A}放假，{B}（{b}）补休，{C}（{c}）上班。", "AB", "C"),
    ("{A}（放假）\n{C}（补班）", "A", "C"),
    ("{year}/{A_}\t休\n{year}/{C_}\t班", "A", "C"),
    ("{C}（{c}）为工作日。", "", "C"),
    ("{A}不上班", "A", ""),
    ("{C}不放假", "", "C"),
]


async def august_days(office):
    """Return a Monday, a Tuesday and a Saturday next August, which has no public holidays."""
    year = date.fromisoformat((await office.secretary.get("/v1/days-off"))["today"]).year + 1
    monday = date(year, 8, 15) - timedelta(days=date(year, 8, 15).weekday())
    return {"A": monday, "B": monday + timedelta(days=1), "C": monday + timedelta(days=5)}


async def test_days_off_and_working_days_of_a_notice_are_not_confused(office):
    days = await august_days(office)
    year = days["A"].year
    fields = {"year": year}
    for name, day in days.items():
        fields[name], fields[f"{name}_"] = f"8月{day.day}日", f"8/{day.day}"
        fields[name.lower()] = f"星期{WEEKDAYS[day.weekday()]}"

    for line, off, working in ONCE_INVERTED:
        body = {"year": year, "days_off": line.format(**fields)}
        pending = await office.secretary.post("/v1/days-off", body, expect=202)

        meant = {
            label: " to ".join(str(days[name]) for name in names)
            for label, names in (("Days off", off), ("Working days", working))
            if names
        }
        assert {
            change["name"]["en"]: change["new"]["en"] for change in pending["changes"]
        } == meant, line


async def assert_no_approval_or_audit_entry_exists(office):
    secretary = office.secretary
    assert (await secretary.get("/v1/amendments-pending-acts"))["items"] == []
    async with office.app.database.begin() as tx:
        assert await tx.value("SELECT count(*) FROM acts WHERE operation = 'enter_days_off'") == 0


async def assert_a_half_day_is_refused_with_its_line(secretary, monday, saturday):
    body = {"year": monday.year, "working_days": f"{saturday}\n{monday} 半天"}
    problem = await secretary.post("/v1/days-off", body, expect=422)
    assert (problem["code"], problem["line"], problem["word"]) == ("days_ambiguous", 2, "半天")
    assert problem["errors"][0]["pointer"] == "/working_days"


async def test_days_are_saved_as_previewed_but_not_by_a_dry_run_or_from_an_ambiguous_line(office):
    monday, _, saturday = (await august_days(office)).values()
    path, secretary = f"/v1/days-off?year={monday.year}", office.secretary
    before = await secretary.get(path)
    body = {"year": monday.year, "days_off": f"{monday} 团建", "working_days": str(saturday)}

    preview = await secretary.post("/v1/days-off?dry_run=true", body)

    assert preview["changes"] == [
        {"day": str(monday), "was_off": False, "is_off": True, "is_removed": False},
        {"day": str(saturday), "was_off": True, "is_off": False, "is_removed": False},
    ]
    assert preview["warnings"] == [
        {"code": "text_skipped", "pointer": "/days_off", "line": 1, "text": "团建"}
    ]
    assert await secretary.get(path) == before
    await assert_no_approval_or_audit_entry_exists(office)

    await office.second_secretary.approve(await secretary.post("/v1/days-off", body, expect=202))

    assert await secretary.get(path) == preview | {"changes": [], "warnings": []}
    await assert_a_half_day_is_refused_with_its_line(secretary, monday, saturday)
