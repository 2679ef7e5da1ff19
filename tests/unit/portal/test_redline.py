"""The comparison of two texts of the convention."""

from markupsafe import Markup

from services.amendments.convention.domain.redline import diff_texts
from services.portal.client.amendments.redlines import ProvisionRedline, RedlineSegment
from services.portal.client.models import Text
from services.portal.web.templating import environment
from tests.support.postgres import ZONE

CHINESE = ("须经三分之二以上同意。", "须经四分之三以上同意。")
ENGLISH = ("at least two thirds agree", "at least three quarters agree")


def runs(old: str, new: str) -> list[RedlineSegment]:
    return [
        RedlineSegment(kind=one.kind, old=one.old_text, new=one.new_text)
        for one in diff_texts(old, new)
    ]


def item(english: tuple[str, str]) -> ProvisionRedline:
    return ProvisionRedline(
        id="art_27_2",
        kind="item",
        label=Text(zh="（二）", en="(2)"),
        difference="changed",
        zh=runs(*CHINESE),
        en=runs(*english),
        is_translation_older=english[0] == english[1],
    )


def read(language: str, macro: str, *arguments: object) -> str:
    macros = environment(language, ZONE).get_template("convention_text/redline.html").module
    return Markup(getattr(macros, macro)(*arguments)).striptags()


def test_a_redline_can_be_read_without_colours_and_lines() -> None:
    """In print, in copied text and read aloud, only the words are left."""
    assert [read("en", "marked_text", item(ENGLISH), language) for language in ("zh", "en")] == [
        "须经[删去：三分之二] [增加：四分之三]以上同意。",
        "at least [deleted: two thirds] [inserted: three quarters] agree",
    ]


def test_an_item_is_shown_with_its_article() -> None:
    labels = {"art_27": Text(zh="第二十七条", en="Article 27")}
    assert read("en", "redline", [item(ENGLISH)], labels).startswith("Article 27 (2) ")


def test_the_space_between_sentences_stays_outside_the_brackets() -> None:
    added = item(("Tell them.", "Tell them. Do it soon."))
    assert read("en", "marked_text", added, "en") == "Tell them. [inserted: Do it soon.]"


def test_the_legend_explains_struck_out_text_only_if_there_is_some() -> None:
    added = item(("Tell them.", "Tell them. Do it soon."))
    assert "Underlined: inserted Struck out: deleted" in read("en", "redline", [item(ENGLISH)])
    assert "Underlined: inserted Tell them." in read("en", "redline", [added])


def test_a_chinese_page_includes_only_a_translation_that_changes() -> None:
    unchanged = item((ENGLISH[0], ENGLISH[0]))
    assert "three quarters" in read("zh", "redline", [item(ENGLISH)])
    assert "two thirds" not in read("zh", "redline", [unchanged])
    assert "two thirds agree This translation is older" in read("en", "redline", [unchanged])
