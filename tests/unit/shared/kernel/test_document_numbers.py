"""Parsing the office's own document numbers."""

import pytest

from shared.kernel.document_numbers import DocumentNumber, DocumentNumberIncomplete


@pytest.mark.parametrize(
    "typed",
    ["云互协〔2027〕3号", "云互协[2027]3号", "云互协（２０２７）３号", "云互协 【2027】 3 号"],
)
def test_the_usual_chinese_form_gets_its_standard_brackets(typed):
    assert DocumentNumber.parse(typed) == DocumentNumber("云互协〔2027〕3号", "云互协", 2027, 3)


@pytest.mark.parametrize(
    ("typed", "parts", "renumbered"),
    [
        ("云互协〔2027〕第09号", ("云互协", 2027, 9), "云互协〔2028〕第10号"),
        ("2027年第1号", ("", 2027, 1), "2028年第10号"),
        ("（2027）云调字第4号", ("云调字", 2027, 4), "（2028）云调字第10号"),
        ("YIA/2027/003", ("yia", 2027, 3), "YIA/2028/010"),
        ("No. 120/2027", ("no", 2027, 120), "No. 10/2028"),
        ("B2B-2027-2027", ("b2b", 2027, 2027), "B2B-2028-10"),
        ("Circular 7", ("circular", 0, 7), "Circular 10"),
    ],
)
def test_other_forms_stay_as_typed(typed, parts, renumbered):
    number = DocumentNumber.parse(typed)
    assert (number.text, (number.prefix, number.year, number.serial)) == (typed, parts)
    assert number.renumbered(2028, 10) == renumbered


@pytest.mark.parametrize(
    "typed", ["云互协", "云互协〔2027〕号", "云互协〔2027〕三号", "A-12345678901"]
)
def test_a_number_needs_a_serial_number(typed):
    with pytest.raises(DocumentNumberIncomplete):
        DocumentNumber.parse(typed)


@pytest.mark.parametrize(
    "typed",
    [
        "电协字〔27〕17号",
        "电协字〔27〕26号",
        "电协字〔27〕28号",
        "二〇二七年第3号",
        "SX27015",
        "SX20271",
        "SX2027015",
        "20271105-3",
        "No. 5/27",
    ],
)
def test_a_number_with_an_unrecognized_year_is_continued_only_in_that_year(typed):
    number = DocumentNumber.parse(typed)
    assert [year for year in range(2026, 2031) if number.can_continue_in(year)] == [2027]


@pytest.mark.parametrize(
    "typed", ["Circular 27", "Circular 270", "B2B-27", "三届第27号", "二十五届3号", "YIA/2027/27"]
)
def test_a_number_with_a_recognized_year_or_none_is_continued_in_a_new_year(typed):
    assert DocumentNumber.parse(typed).can_continue_in(2028)
