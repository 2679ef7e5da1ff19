"""The steps of reading one line of a holiday notice."""

from datetime import date

import pytest

from services.amendments.days_off.domain import modifiers, words
from services.amendments.days_off.domain.lines import MAX_STATUSES, LineReading
from services.amendments.days_off.domain.tokens import MAX_TOKENS, Ambiguous, Tokenizer, YearContext


def tokens_of(line):
    return Tokenizer(line.translate(words.FOLDED), YearContext(2040)).tokens


def test_range_is_one_token_whatever_stands_between_its_ends():
    (dates,) = modifiers.of_kind(tokens_of("2月11號(農曆除夕,週六)起至13號"), "date")
    assert dates.days == [date(2040, 2, day) for day in (11, 12, 13)]


def test_names_of_holidays_are_not_taken_for_modifiers():
    for name in (
        "除夕",
        "妇女节",
        "非洲解放日",
        "不丹国庆日",
        "Non-Violence Day",
        "Natividad del Señor",
    ):
        modifiers.reject_date_qualifiers(tokens_of(f"5月1日 {name}"))
    for phrase in ("除非", "妇女", "不过节", "Not this year"):
        with pytest.raises(Ambiguous):
            modifiers.reject_date_qualifiers(tokens_of(f"5月1日 {phrase}"))


def test_lines_that_would_take_long_to_check_are_rejected():
    with pytest.raises(ValueError, match="1月1日"):
        tokens_of("1月1日、" * MAX_TOKENS)
    with pytest.raises(ValueError, match=str(MAX_STATUSES)):
        LineReading(tokens_of("1月1日 休 " * (MAX_STATUSES + 1)), default=True)
