"""Which part of a text becomes a link."""

import pytest
from lxml import html

from shared.kernel.web_addresses import html_with_links

ADDRESS = "https://files.example/s/1AbCdEf?pwd=ab12"


def links_in(text: str) -> list[str]:
    """Return the targets of the links, after checking that each is its link's text and that no text has changed."""
    paragraph = html.fromstring(f"<p>{html_with_links(text)}</p>")
    assert paragraph.text_content() == text
    assert [(link.tag, link.get("href")) for link in paragraph] == [
        ("a", link.text) for link in paragraph
    ]
    return [link.text for link in paragraph]


@pytest.mark.parametrize("address", [ADDRESS, "https://files.example"])
@pytest.mark.parametrize(
    "text",
    [
        "资料见{}。请于会前下载。",
        "见{}下载",
        "{}，邮箱office@unit.example",
        "（{}）",
        "【{}】！",
        "“{}”",
        "{}\u3000密码",
        "{}(密码1234)",
        "{},请下载",
        "See {}.",
        "Is it {}?!",
        "({}), or",
        "[{}]and",
        "'{}'",
        '<a href="{}">',
        '{}"onclick="x',
        "{}\nNext line",
    ],
)
def test_an_address_ends_before_chinese_text_and_closing_punctuation(
    text: str, address: str
) -> None:
    assert links_in(text.format(address)) == [address]


@pytest.mark.parametrize(
    "address",
    [
        "http://192.0.2.1:8080/",
        "HTTPS://Files.Example/A",
        "https://a.example/wiki/Code_(law)",
        "https://a.example/?ids[]=1,2&copy=%E4%B8%AD#/part_",
        "https://a.example/@office?to=a@b.example",
        "https://a.example?to=a@b.example",
        "https://a.example/go?to=https://b.example/x==",
    ],
)
def test_a_whole_address_is_one_link(address: str) -> None:
    assert links_in(f"({address}).") == [address]


@pytest.mark.parametrize("separator", [" ", "、", ",", ";"])
def test_each_address_of_a_list_is_a_link(separator: str) -> None:
    assert links_in(separator.join([ADDRESS, ADDRESS])) == [ADDRESS, ADDRESS]


@pytest.mark.parametrize(
    "text",
    [
        "https://bank.example@other.example/",
        "https://bank.example:(1)@other.example/?to=https://bank.example",
        "https://bank.example@例子.example",
        "https:///bank.example@other.example",
    ],
)
def test_an_address_with_an_at_sign_before_its_host_stays_plain(text: str) -> None:
    assert links_in(text) == []


@pytest.mark.parametrize(
    "text",
    [
        "javascript:alert(1)",
        "ftp://files.example",
        "www.files.example",
        "以https://开头",
        "https://www.例子.example",
        "https：//files.example",
        "ｈｔｔｐｓ://files.example",
        "http\u017f://files.example",
        "<b>&amp;</b>",
    ],
)
def test_other_text_stays_plain(text: str) -> None:
    assert links_in(text) == []


def test_a_link_passes_on_neither_the_referrer_nor_the_window() -> None:
    assert html.fromstring(html_with_links(ADDRESS)).get("rel") == "noopener noreferrer"
