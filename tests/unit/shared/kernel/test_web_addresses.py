"""Which part of a text becomes a link."""

import pytest
from lxml import html

from shared.kernel.web_addresses import html_with_links

ADDRESS = "https://files.example/s/1AbCdEf?pwd=ab12"


def links_in(text: str) -> list[str]:
    """Return the texts of the links, after checking that each leads where it says and that no text has changed."""
    paragraph = html.fromstring(f"<p>{html_with_links(text)}</p>")
    assert paragraph.text_content() == text
    assert [(link.tag, link.get("href")) for link in paragraph] == [
        ("a", f"http://{link.text}" if link.text.lower().startswith("www.") else link.text)
        for link in paragraph
    ]
    return [link.text for link in paragraph]


@pytest.mark.parametrize("address", [ADDRESS, "https://files.example", "www.files.example"])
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
        "WWW.Files.Example:8080/a?b=1",
        "https://www.a.example/go?to=www.b.example",
    ],
)
def test_a_whole_address_is_one_link(address: str) -> None:
    assert links_in(f"({address}).") == [address]


@pytest.mark.parametrize("separator", [" ", "、", ",", ";"])
@pytest.mark.parametrize("address", [ADDRESS, "www.files.example/a"])
def test_each_address_of_a_list_is_a_link(address: str, separator: str) -> None:
    assert links_in(separator.join([address, address])) == [address, address]


@pytest.mark.parametrize("start", ["https://files.example", "www.files.example"])
@pytest.mark.parametrize(
    "rest",
    ["/下载/表格.doc", "/a/表格.doc", "/?name=表格", ".中国/a", "/2026年/表.doc", "/?名称=1"],
)
def test_an_address_that_continues_in_chinese_stays_plain(start: str, rest: str) -> None:
    assert links_in(f"见{start}{rest}") == []


def test_a_sentence_can_continue_directly_after_a_path() -> None:
    assert links_in("详见www.a.cn/2026年度报告，打印/复印均可") == ["www.a.cn/2026"]


@pytest.mark.parametrize(
    ("address", "rest"),
    [
        ("https://files.example/", "。请下载"),
        ("https://files.example/?key=YQ==", "（密码）"),
        ("https://files.example/a.pdf", ".请下载"),
    ],
)
def test_chinese_punctuation_or_a_dot_after_the_path_ends_an_address(
    address: str, rest: str
) -> None:
    assert links_in(address + rest) == [address]


@pytest.mark.parametrize(
    "piece",
    ["www.", "www.a,", "www.a.b/(", "www.a.b@", "www-", "http://a", "http://a.b/[", "www.a.b/中"],
)
def test_a_megabyte_of_near_misses_is_searched(piece: str) -> None:
    """A pattern that takes quadratic time would need hours for this."""
    text = piece * (2**20 // len(piece))

    assert html_with_links(f"{text} {ADDRESS}").endswith(f"{ADDRESS}</a>")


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
        "ftp://www.files.example",
        "files.example",
        "www.example",
        "awww.files.example",
        "office@www.files.example",
        "www.office.desk@files.example",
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
