"""Chinese and Roman numerals."""

from services.amendments.convention.domain.numerals import from_western, roman
from shared.kernel.chinese_numerals import chinese, from_chinese


def test_all_numerals_from_1_to_999_can_be_converted_back() -> None:
    assert [from_chinese(chinese(n)) for n in range(1, 1000)] == list(range(1, 1000))
    assert [from_western(roman(n)) for n in range(1, 1000)] == list(range(1, 1000))


def test_chinese_numerals_have_the_form_that_is_used_in_laws() -> None:
    written = {10: "十", 11: "十一", 20: "二十", 31: "三十一", 100: "一百", 101: "一百零一"}
    written |= {110: "一百一十", 111: "一百一十一"}
    assert {n: chinese(n) for n in written} == written


def test_other_texts_are_not_accepted_as_numerals() -> None:
    assert from_chinese("一百〇一") == 101
    for wrong in ("", "十十", "一十", "二百一", "百", "IIII", "9"):
        assert from_chinese(wrong) is None
    for wrong in ("", "0", "09", "1000", "IIII", "９", "²"):
        assert from_western(wrong) is None
