"""Helper that records the State Council's annual notice of public holidays."""

from datetime import date, timedelta

from tests.e2e.year.people import People, format_date

HOLIDAYS = (("元旦", 1, 1, 1), ("清明节", 4, 4, 6), ("劳动节", 5, 1, 5), ("国庆节", 10, 1, 7))


async def paste_the_notice(they: People, year: int) -> date:
    """Paste a fictitious holiday notice into the days-off page, and return the Saturday that it makes a working day."""
    lines = []
    for name, month, first, last in HOLIDAYS:
        until = f"至{last}日" if last > first else ""
        lines.append(f"{name}：{month}月{first}日{until}放假。")
        they.days_off |= {date(year, month, day) for day in range(first, last + 1)}
    after = date(year, 10, 8)
    saturday = after + timedelta(days=(5 - after.weekday()) % 7)
    await they.reads(f"{year}年的放假调休安排尚未录入")
    notice = "\n".join(lines) + f"10月{saturday.day}日（周六）上班。"
    await they.press("录入节假日", {"days_off": notice})
    await they.reads("调整后的日历")
    await they.do("保存日期")
    await they.reads(format_date(saturday))
    return saturday
