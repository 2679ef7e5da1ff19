from datetime import datetime

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from shared.lists.number_formats import date_text, number_text

ACCOUNTING = r'_ "¥"* #,##0.00_ ;_ "¥"* \-#,##0.00_ ;_ "¥"* "-"??_ ;_ @_ '


@pytest.mark.parametrize(
    ("number", "code", "text"),
    [
        (10010, "000000", "010010"),
        (0.355, "0.0%", "35.5%"),
        (2.675, "0.00", "2.68"),
        (-1234.5, r"#,##0.00_);[Red]\(#,##0.00\)", "(1,234.50)"),
        (-5, "0.0", "-5.0"),
        (5000, ACCOUNTING, "¥5,000.00"),
        (0, ACCOUNTING, "¥-"),
        (5000, "[$¥-804]#,##0", "¥5,000"),
        (123456, r'0\.0,"万"', "12.3万"),
        (1062550001, r"000\-00000000", "010-62550001"),
        (7, '"HY-"0000', "HY-0007"),
        (5.5, 'G/通用格式"元"', "5.5元"),
        (5.5, 'General"元"', "5.5元"),
        (0.5, "#.##", ".5"),
        (1, '[=1]"已缴";[=0]"未缴";General', "已缴"),
        (12, "@", "12"),
        (12345, "0.00E+00", ""),
        (0.5, "# ?/?", ""),
    ],
)
def test_a_number_is_displayed_as_its_format_says(number, code, text):
    assert number_text(number, code) == text


@pytest.mark.parametrize(
    ("code", "text"),
    [
        ('yyyy"年"m"月";@', "2021年6月"),
        ("[$-409]mmm\\-yy", "Jun-21"),
        ("yyyy/mm/dd hh:mm", "2021/06/01 09:05"),
        ("mm-dd-yy", ""),
    ],
)
def test_a_date_is_displayed_as_its_format_says_unless_that_is_ambiguous(code, text):
    assert date_text(datetime(2021, 6, 1, 9, 5), code) == text  # noqa: DTZ001


@settings(max_examples=50)
@given(st.floats(-1e29, 1e29), st.text('0#?.,%;"[]<=1$\\_*/ymdhs元', max_size=12))
def test_no_format_makes_a_workbook_unreadable(number, code):
    assert isinstance(number_text(number, code) + date_text(datetime.min, code), str)  # noqa: DTZ901
