"""Recording holidays through the API: how lines are read, and the preview."""

from datetime import date, timedelta

# Wordings of a holiday notice, with the days off and the working days that each one means.
NOTICES = {
    "work resumes after an extended holiday": (
        "延长{year}年春节假期至{mon}（农历正月初十，星期一），{tue}（星期二）起正常上班。",
        ["mon"],
        ["tue"],
    ),
    "a compensatory day off (补休) is no working day": (
        "劳动节：{mon}放假，{tue}（星期二）补休，{sat}（星期六）上班。",
        ["mon", "tue"],
        ["sat"],
    ),
    "the kind of day is in brackets": ("{mon}（放假）\n{sat}（补班）", ["mon"], ["sat"]),
    "rows of a spreadsheet": ("{year}/{mon_short}\t休\n{year}/{sat_short}\t班", ["mon"], ["sat"]),
    "only a working day": ("{sat}（星期六）为工作日。", [], ["sat"]),
    "a negated working day is off": ("{mon}不上班", ["mon"], []),
    "a negated holiday is a working day": ("{sat}不放假", [], ["sat"]),
}


async def august_days(office):
    """Return a Monday, a Tuesday and a Saturday next August, which has no public holidays."""
    year = date.fromisoformat((await office.secretary.get("/v1/days-off"))["today"]).year + 1
    monday = date(year, 8, 15) - timedelta(days=date(year, 8, 15).weekday())
    return {"mon": monday, "tue": monday + timedelta(days=1), "sat": monday + timedelta(days=5)}


async def submit_notice(office, wording, days):
    """Submit a notice with these dates, and return the dates that the pending approval lists under each label."""
    fields = {"year": days["mon"].year}
    for name, day in days.items():
        fields[name], fields[f"{name}_short"] = f"8月{day.day}日", f"8/{day.day}"
    body = {"year": fields["year"], "days_off": wording.format(**fields)}
    pending = await office.secretary.post("/v1/days-off", body, expect=202)
    return {change["name"]["en"]: change["new"]["en"] for change in pending["changes"]}


async def test_days_off_and_working_days_of_a_notice_are_not_confused(office):
    days = await august_days(office)

    for reason, (wording, off, working) in NOTICES.items():
        meant = {
            label: " to ".join(str(days[name]) for name in names)
            for label, names in (("Days off", off), ("Working days", working))
            if names
        }
        assert await submit_notice(office, wording, days) == meant, reason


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


def assert_the_preview_lists_changes_and_skipped_text(preview, monday, saturday):
    assert preview["changes"] == [
        {"day": str(monday), "was_off": False, "is_off": True, "is_removed": False},
        {"day": str(saturday), "was_off": True, "is_off": False, "is_removed": False},
    ]
    assert preview["warnings"] == [
        {"code": "text_skipped", "pointer": "/days_off", "line": 1, "text": "团建"}
    ]


async def assert_a_dry_run_saves_nothing(office, path, before):
    secretary = office.secretary
    assert await secretary.get(path) == before
    await assert_no_approval_or_audit_entry_exists(office)


async def assert_approval_saves_the_previewed_days(office, path, body, preview):
    secretary = office.secretary
    await office.second_secretary.approve(await secretary.post("/v1/days-off", body, expect=202))
    assert await secretary.get(path) == preview | {"changes": [], "warnings": []}


async def test_days_are_saved_as_previewed_but_not_by_a_dry_run_or_from_an_ambiguous_line(office):
    monday, _, saturday = (await august_days(office)).values()
    path, secretary = f"/v1/days-off?year={monday.year}", office.secretary
    before = await secretary.get(path)
    body = {"year": monday.year, "days_off": f"{monday} 团建", "working_days": str(saturday)}

    preview = await secretary.post("/v1/days-off?dry_run=true", body)

    assert_the_preview_lists_changes_and_skipped_text(preview, monday, saturday)
    await assert_a_dry_run_saves_nothing(office, path, before)
    await assert_approval_saves_the_previewed_days(office, path, body, preview)
    await assert_a_half_day_is_refused_with_its_line(secretary, monday, saturday)
