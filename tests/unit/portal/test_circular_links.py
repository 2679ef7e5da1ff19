"""Web addresses are links in a circular's body, and nowhere else on a paper."""

from datetime import date
from zoneinfo import ZoneInfo

import pytest
from lxml import html

from services.portal.client.models import Text
from services.portal.documents.model import Document, Paper
from services.portal.documents.word import word_file
from services.portal.web.i18n import using_language
from services.portal.web.templating import environment
from shared.kernel.letter_text import circular_text, letter_text
from tests.support.pages.documents import printed_papers, read_word

ADDRESS = "https://a.example/1"
BODIES = {
    "paragraph": f"资料见{ADDRESS}。<b>请下载</b>",
    "salutation": f"各单位（{ADDRESS}）：",
    "heading": f"一、{ADDRESS}",
    "cell": f"会场\t网址\n甲\t{ADDRESS}",
    "first row": f"甲\t{ADDRESS}\n乙\t待定",
}


def paper_of(split, body):
    with using_language("zh"):
        return Paper(Document("通知", date(2027, 3, 1), split(body)))


def page_of(paper):
    template = environment("zh", ZoneInfo("UTC")).get_template("documents/paper.html")
    return f"<main>{template.module.paper(paper)}</main>"


@pytest.mark.parametrize("body", BODIES.values(), ids=BODIES)
def test_an_address_is_a_link_in_a_circular_but_not_in_another_letter(body):
    circular, letter = (page_of(paper_of(split, body)) for split in (circular_text, letter_text))

    assert html.fromstring(circular).xpath("//a/@href") == [ADDRESS]
    assert html.fromstring(letter).xpath("//a") == []


def test_links_change_neither_the_printed_text_nor_the_word_file():
    body = "\n".join(BODIES.values())
    linked, plain = paper_of(circular_text, body), paper_of(letter_text, body)

    assert printed_papers(page_of(linked)) == printed_papers(page_of(plain))
    assert read_word(word_file([linked], "zh")).lines == read_word(word_file([plain], "zh")).lines


def test_a_body_outside_a_paper_has_links_and_names_its_language():
    template = environment("en", ZoneInfo("UTC")).from_string("{{ body|linked }}")

    shown = html.fromstring(template.render(body=Text(zh=BODIES["paragraph"])))

    assert shown.xpath("a/@href") == [ADDRESS]
    assert (shown.get("lang"), shown.text_content()) == ("zh-CN", BODIES["paragraph"])
