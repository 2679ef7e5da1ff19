"""Limits on the work and memory that large inputs cause. `make bench only=large_bodies` measures the run times."""

from dataclasses import replace
from datetime import date

import pytest

from services.amendments.convention.domain.changes import InsertProvision, apply_text_changes
from services.amendments.convention.domain.redline import DiffBudget, diff_texts
from services.amendments.days_off.domain.parser import DayTexts, parse_days
from services.amendments.text_import.domain.marks import parse_marked_lines
from services.amendments.text_import.domain.text import read_published_text
from services.notifications.notices.domain.reply_slip import parse_questions
from services.portal.views.convention.doubts import with_decisions
from shared.kernel.addresses import normalize_email
from shared.kernel.errors import MAX_LISTED_ERRORS, Invalid
from shared.kernel.names import normalize_name, normalize_pasted
from shared.lists.cells import LazyRows, non_blank_rows
from shared.lists.columns import column_for_header
from shared.lists.csv_files import csv_sheet
from shared.lists.headers import find_header
from shared.lists.table import find_table
from tests.support.checks import large_inputs as large
from tests.support.checks.cost import executed_lines, peak_megabytes
from tests.unit.membership.imports.workbook import workbook_rows

pytestmark = pytest.mark.slow


def test_inserting_200_articles_does_not_rebuild_the_text_each_time() -> None:
    text = read_published_text(large.convention(10_000), {"zh": "公约", "en": None}).text
    changes = [InsertProvision(one["id"], one["texts"]) for one in large.insertions(10)]
    with executed_lines("convention/domain") as lines:
        changed = apply_text_changes(text, changes)
    assert [p.id for p in changed.provisions[-200:]] == [change.id for change in changes]
    assert replace(changed, provisions=changed.provisions[:-200]) == text
    assert lines.value < 500_000


def test_a_comparison_becomes_coarser_when_its_budget_is_used_up() -> None:
    old, new = large.prose(300), large.prose(300, 5).replace("法律", "法令")
    fine, coarse = diff_texts(old, new), diff_texts(old, new, DiffBudget(steps=1))
    assert len(coarse) < len(fine)
    assert "".join(step.old_text for step in coarse) == old
    assert "".join(step.new_text for step in coarse) == new


def test_duplicate_questions_are_numbered_in_linear_time() -> None:
    with executed_lines("reply_slip") as lines:
        questions = parse_questions("姓名 (3)\n" + "姓名\n" * 1_000) or ()
    assert [one.text for one in questions[:4]] == ["姓名 (3)", "姓名", "姓名 (2)", "姓名 (4)"]
    assert len({one.text for one in questions}) == 1_001
    assert lines.value < 50_000


def test_a_merged_cell_is_not_copied_for_each_row() -> None:
    file = large.merged_notes(rows=100)
    with peak_megabytes() as memory:
        rows = list(workbook_rows(file))
    assert rows[-1][1][-1] == rows[1][1][-1] != ""
    assert memory.value < 30


def test_the_rows_of_a_list_are_not_held_in_memory() -> None:
    file = large.many_cells(1_000_000)
    with peak_megabytes() as memory:
        sheet = csv_sheet(file)
        table = find_table(LazyRows(lambda: non_blank_rows(sheet.rows)))
    assert table.count == sum(1 for _ in table.rows) > 2_000
    assert memory.value < 8


@pytest.mark.parametrize("normalize", [normalize_email, normalize_name, normalize_pasted])
def test_a_long_run_of_combining_marks_is_not_sorted(normalize) -> None:
    marks = large.combining_marks(4_000)
    assert normalize(marks) == marks
    assert normalize("e\u0301") == "é"


def test_validation_error_builds_a_limited_number_of_details() -> None:
    errors = ({"code": number} for number in range(10**6))
    assert len(Invalid(errors=errors).errors) == next(errors)["code"] == MAX_LISTED_ERRORS


# A pattern that takes quadratic time would need many minutes for each of the following inputs.
RUN = 500_000


@pytest.mark.parametrize("bracket", "（([【")
def test_a_header_with_many_open_brackets_is_read(bracket: str) -> None:
    assert column_for_header(f"单位名称（必填）{bracket * RUN}") == "legal_name_zh"


def test_a_group_of_columns_with_many_spaces_is_read() -> None:
    upper = ["单位名称", "信用代码", f"a{' ' * RUN}b", ""]

    header = find_header([(1, upper), (2, ["", "", "电话", "邮箱"])], 2)

    assert header.names == ["单位名称", "信用代码", "电话", "邮箱"]


def test_a_label_with_many_spaces_is_read() -> None:
    page = f"§ 1 甲。\n§{' ' * RUN}2 乙。"

    text = read_published_text(page, {"zh": "公约", "en": None}).text

    assert list(text.by_id) == ["art_1", "art_2"]


def test_many_empty_bold_marks_are_read() -> None:
    (line,) = parse_marked_lines(f"{'** **' * RUN}甲")

    assert line.text.endswith("甲")


def test_decisions_do_not_search_the_whole_text_each() -> None:
    lines = [f"? + 第{number}款" for number in range(1_000)]
    decisions = [(line, "//") for line in reversed(lines)]

    with executed_lines("convention/doubts") as executed:
        decided = with_decisions("\n".join(lines), decisions)

    assert decided == "\n".join(lines).replace("? +", "//")
    assert executed.value < 50_000


def test_a_holiday_notice_with_many_spaces_in_a_date_is_read() -> None:
    notice = f"2027年10月1日放假。\n国务院 2026年11月1{' ' * RUN}日 印"

    parsed = parse_days(DayTexts(year=2027, days_off=notice))

    assert (date(2027, 10, 1), True) in parsed.entries
