"""Importing codes of conduct in any numbering style: the parser proposes line marks and flags its guesses for
review.
"""

import re

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from services.amendments.convention.domain.changes import InsertProvision, apply_text_changes
from services.amendments.convention.domain.labels import CHINESE
from services.amendments.convention.domain.provision import ConventionText
from services.amendments.optional.formats.markdown import as_marks
from services.amendments.text_import.domain.marks import UNDECIDED
from services.amendments.text_import.domain.outline import DOUBT_NUMBER_MISSING
from services.amendments.text_import.domain.text import read_published_text
from services.amendments.text_import.domain.tree import TOO_DEEP, WRONG_ID
from tests.support.amendments.text_parsing import (
    letters_and_digits,
    mark_page,
    parse_accepting_guesses,
)
from tests.unit.amendments import codes


def printed_labels(text: ConventionText) -> list[str]:
    """Return the label of each provision, as printed in the binding language."""
    return [text.label(provision, text.binding) for provision in text.provisions]


@pytest.mark.parametrize("form", codes.CODES)
def test_all_numbering_styles_are_imported_completely_with_few_guesses(form: str) -> None:
    page, decisions, ids = codes.CODES[form]
    marked, doubts = mark_page(page)
    read = parse_accepting_guesses(page)
    text = read.text
    found = " ".join(re.sub(r"^art_\d+(?=_)", "", id) for id in text.by_id)
    assert (len(doubts), found) == (decisions, ids), marked
    exports = as_marks(text, "zh") + as_marks(text, "en")
    around = ("Code of the", "茶叶行业自律公约", "Charter", "A. Smith")
    assert all(part.text.startswith(around) for part in read.left_out)
    assert sorted(letters_and_digits(exports)) == sorted(
        letters_and_digits(re.sub("(?m)^// .*", "", read.marked))
    )
    assert read_published_text(exports, text.titles).text == text


def test_labels_keep_their_style_and_inserted_items_continue_it() -> None:
    assert printed_labels(parse_accepting_guesses(codes.PREAMBLE_AND_ANNEX).text) == [
        *("", "Rule 1", "Rule 2", "Rule 2A", "Annex 1")
    ]
    assert printed_labels(parse_accepting_guesses(codes.FORMAL).text) == [
        "第壹章",
        "第一条",
        "第贰章",
        "第二条",
    ]
    new = [InsertProvision(id, {"en": "New."}) for id in ("art_1_2_3", "art_2_3")]
    assert printed_labels(
        apply_text_changes(parse_accepting_guesses(codes.DECIMALS).text, new)
    ) == [*("1", "1.1", "1.2", "(a)", "(b)", "(c)", "1.3", "2", "2.1", "2.2", "2.3")]


def test_articles_can_be_inserted_into_a_text_with_a_preamble_and_chapters() -> None:
    text = parse_accepting_guesses("序言\n各方订立本公约。\n" + codes.FORMAL).text
    new = [InsertProvision(id, {"zh": "新的一条。"}) for id in ("art_1-1", "art_901-1")]
    assert (
        " ".join(apply_text_changes(text, new).by_id)
        == "art_901 art_901-1 ch_1 art_1 art_1-1 ch_2 art_2"
    )


def test_a_wrong_guess_is_corrected_by_its_mark() -> None:
    """In this text, number 4 is skipped on purpose, and the last line is not part of the code."""
    marked, doubts = mark_page(
        codes.LETTERS_WITH_CONTINUOUS_NUMBERS + "Our office is open on Mondays."
    )
    assert doubts == {6: DOUBT_NUMBER_MISSING}
    assert mark_page(marked) == (marked, {6: UNDECIDED})
    text = parse_accepting_guesses(marked.replace("+ Our", "// Our")).text
    assert text.get("art_6").texts["en"] == "Anybody can complain."


def test_marks_can_be_typed_with_a_chinese_keyboard_and_saved_by_windows() -> None:
    page = "\ufeff＃第一章　总则\r\n＃＃ 第一条 守法。\r\n＋还有。\r\n／／打印\r\n、、分享\r\n？＃＃第二条 诚信。\r\n"
    assert mark_page(page) == (
        "# 第一章　总则\n## 第一条 守法。\n+ 还有。\n// 打印\n// 分享\n? ## 第二条 诚信。",
        {6: UNDECIDED},
    )


def test_a_provision_keeps_its_id_if_its_number_changes() -> None:
    page = "# Rule 1 Be fair. {art_1}\n# Rule 2 Be new.\n# Rule 3 Do not bet. {art_2}"
    text = parse_accepting_guesses(page).text
    assert [*text.by_id] == ["art_1", "art_901", "art_2"]
    assert printed_labels(text) == ["Rule 1", "Rule 2", "Rule 3"]
    assert mark_page(page.replace("art_2", "art_1"))[1] == {3: WRONG_ID}


def test_an_id_is_never_too_long_to_be_cited() -> None:
    page = "\n".join(f"{'#' * level} Rule 1 Be fair." for level in range(1, 10))
    assert mark_page(page)[1] == {9: TOO_DEEP}


NUMBERS = {
    "en": "||||Article {}|Part {}|Rule {}A|Annex {}|{}.|{}|({})|1.{}|(a)|(b)|(i)|(ii)|A.|B.|-",
    "zh": "||||第{}条|第{}章|第{}节|附件{}|{}.|（{}）|一、|二、|（一）|（二）|第一条之一",
}
MARKS = ["", "", "", "", "", "", "", "\n", "\n", "# ", "## ", "+ ", "#+ ", "// ", "? # "]


@st.composite
def pages(draw: st.DrawFn) -> str:
    """Generate pages with arbitrary numbering in any order. Each line contains a unique word."""
    language = draw(st.sampled_from(["zh", "en"]))
    line = st.tuples(
        st.sampled_from(MARKS),
        st.sampled_from(NUMBERS[language].split("|")),
        st.integers(1, 3),
        st.sampled_from(["。", "：", "；", ""] if language == "zh" else [".", ":", "; and", ""]),
    )
    words = ["文字", "很长的文字" * 7] if language == "zh" else ["Words", "more words " * 7]
    return "\n".join(
        f"{mark}{number.format(value)} {draw(st.sampled_from(words))}w{n}w{end}"
        for n, (mark, number, value, end) in enumerate(draw(st.lists(line, min_size=1, max_size=9)))
    )


@pytest.mark.slow
@settings(max_examples=150)
@given(pages())
def test_accepting_all_guesses_keeps_every_line_and_gives_unique_ids(page: str) -> None:
    page += "\n# 完" if CHINESE.search(page) else "\n# End"
    first = mark_page(page)[0]
    assert letters_and_digits(first) == letters_and_digits(page)
    decided = re.sub(r"(?m)^\? ", "", first)
    again, errors = mark_page(decided)
    assert again == decided
    assert set(errors.values()) <= {TOO_DEEP}
    if not errors:
        text = parse_accepting_guesses(page).text
        assert len(text.by_id) == len(text.provisions)
        kept = re.findall(r"w\d+w", re.sub("(?m)^// .*", "", decided))
        assert sorted(re.findall(r"w\d+w", as_marks(text, text.binding))) == sorted(kept)
    silent = {*re.findall(r"(?m)^// .*(w\d+w)[.。]$", first)}
    assert silent <= {*re.findall(r"(?m)^// .*(w\d+w)[.。]$", page)}
