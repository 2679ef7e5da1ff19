"""Parsing the URL of a webhook endpoint: unusual URLs are refused with a reason."""

import re
from urllib.parse import urlsplit

import pytest
from hypothesis import given
from hypothesis import strategies as st

from services.notifications.endpoints.domain.target import (
    DINGTALK,
    FEISHU,
    ROBOTS,
    WECOM,
    TargetRules,
    WebhookTarget,
    parse_target,
    robot_prefix,
    robot_target,
)
from services.notifications.endpoints.errors import TargetRefused

PRODUCTION = TargetRules(own_hosts=frozenset({"gongyue.example.cn"}))
DEVELOPMENT = TargetRules(ports=frozenset(), plain_http=True, ip_literals=True)

REFUSED = {
    "http://example.com/": "scheme",
    "ftp://example.com/": "scheme",
    "gopher://example.com/": "scheme",
    "file:///etc/passwd": "scheme",
    "http+unix://%2Frun%2Fdocker.sock/": "scheme",
    "javascript:alert(1)": "form",
    "example.com": "form",
    "//example.com/": "form",
    "https:/example.com": "form",
    "https:example.com": "form",
    "": "form",
    "https://": "host",
    "https:///hook": "host",
    "https://:443/": "host",
    "https://example.com:/": "form",
    "https://example.com:443:443/": "form",
    "https://example.com:4４3/": "form",
    "https://example.com:+443/": "form",
    "https://example.com:444/": "port",
    "https://example.com:0/": "port",
    "https://example.com:99999/": "port",
    "https://example.com:22/": "port",
    "https://example.com:5432/": "port",
    "https://example.com:5672/": "port",
    "https://example.com:6379/": "port",
    "https://user@example.com/": "credentials",
    "https://user:password@example.com/": "credentials",
    "https://@example.com/": "credentials",
    "https://example.com/#part": "fragment",
    "https://example.com#@evil.com/": "fragment",
    "https://example.com\\@evil.com/": "characters",
    "https://example.com\\.evil.com/": "characters",
    "https://exa mple.com/": "characters",
    "https://example.com/a b": "characters",
    " https://example.com/": "characters",
    "https://example.com/\r\nX: y": "characters",
    "https://example.com\t/": "characters",
    "https://example.com/\0": "characters",
    "https://exam\u200bple.com/": "characters",
    "https://exam\u202eple.com/": "characters",
    "https://example.com/\u3000": "characters",
    "https://example.com/路径": "path",
    "https://example.com/%zz": "path",
    'https://example.com/"': "path",
    "https://example.com/<a>": "path",
    "https://localhost/": "host",
    "https://LOCALHOST/": "host",
    "https://a.localhost/": "host",
    "https://localhost./": "host",
    "https://example.com./": "host",
    "https://.example.com/": "host",
    "https://a..example.com/": "host",
    "https://postgres/": "host",
    "https://-a.example.com/": "host",
    "https://a-.example.com/": "host",
    "https://a_b.example.com/": "host",
    "https://a%2eexample.com/": "host",
    f"https://{'a' * 64}.example.com/": "host",
    f"https://{'a.' * 127}com/": "host",
    "https://example。com/": "host",
    "https://127。0。0。1/": "host",
    "https://１２７.０.０.１/": "host",
    "https://①②⑦.0.0.1/": "ip_literal",
    "https://ｅｘａｍｐｌｅ.com/": "host",
    "https://straße.example/": "host",
    "https://βόλος.example/": "host",
    "https://\u212a.example.com/": "host",
    "https://Bücher.example/": "host",
    "https://127.0.0.1/": "ip_literal",
    "https://8.8.8.8/": "ip_literal",
    "https://127.1/": "ip_literal",
    "https://0/": "ip_literal",
    "https://2130706433/": "ip_literal",
    "https://0x7f000001/": "ip_literal",
    "https://0x7f.0.0.1/": "ip_literal",
    "https://0177.0.0.1/": "ip_literal",
    "https://127.0.0.0x1/": "ip_literal",
    "https://127.0.0.0x/": "ip_literal",
    "https://1.2.3.4.5/": "ip_literal",
    "https://[::1]/": "ip_literal",
    "https://[::ffff:7f00:1]/": "ip_literal",
    "https://[fe80::1%25eth0]/": "ip_literal",
    "https://[::1/": "form",
    "https://[example.com]/": "ip_literal",
    "https://[]/": "ip_literal",
    "https://gongyue.example.cn/": "own_host",
    "https://GONGYUE.example.cn/": "own_host",
}

ACCEPTED = {
    "https://example.com": WebhookTarget(True, "example.com", 443, "/"),
    "HTTPS://Hooks.Example.COM:8443/A/b?c=D": WebhookTarget(
        True, "hooks.example.com", 8443, "/A/b?c=D"
    ),
    "https://example.com:443/": WebhookTarget(True, "example.com", 443, "/"),
    "https://example.com?token=%2F": WebhookTarget(True, "example.com", 443, "/?token=%2F"),
    "https://例子.公司.cn/": WebhookTarget(True, "xn--fsqu00a.xn--55qx5d.cn", 443, "/"),
    "https://xn--fsqu00a.cn/": WebhookTarget(True, "xn--fsqu00a.cn", 443, "/"),
    "https://bücher.example/": WebhookTarget(True, "xn--bcher-kva.example", 443, "/"),
    "https://1and1.example1/": WebhookTarget(True, "1and1.example1", 443, "/"),
}


@pytest.mark.parametrize(("url", "reason"), REFUSED.items())
def test_invalid_url_is_refused_with_a_reason(url: str, reason: str) -> None:
    with pytest.raises(TargetRefused) as refused:
        parse_target(url, PRODUCTION)
    assert refused.value.facts == {"reason": reason}


@pytest.mark.parametrize(("url", "target"), ACCEPTED.items())
def test_valid_url_is_parsed(url: str, target: WebhookTarget) -> None:
    assert parse_target(url, PRODUCTION) == target


def test_url_can_have_at_most_2048_characters() -> None:
    url = "https://example.com/".ljust(2048, "a")
    assert parse_target(url, PRODUCTION).url == url
    with pytest.raises(TargetRefused, match="target_refused") as refused:
        parse_target(url + "a", PRODUCTION)
    assert refused.value.facts == {"reason": "length"}


@pytest.mark.parametrize(
    ("url", "authority"),
    [
        ("http://127.0.0.1:9000/hook", "127.0.0.1:9000"),
        ("http://[::1]:9000/", "[::1]:9000"),
        ("https://[2606:4700:0::1]/", "[2606:4700::1]"),
        ("http://receiver:80/", "receiver"),
        ("http://localhost:9000/", "localhost:9000"),
    ],
)
def test_development_allows_http_ip_addresses_and_local_names(url: str, authority: str) -> None:
    target = parse_target(url, DEVELOPMENT)
    assert target.authority == authority
    assert target.is_tls == url.startswith("https")


@pytest.mark.parametrize("host", ["127.1", "0", "0x7f000001", "0177.0.0.1", "[fe80::1%25lo]"])
def test_development_refuses_unusual_notations_of_ip_addresses(host: str) -> None:
    with pytest.raises(TargetRefused) as refused:
        parse_target(f"http://{host}/", DEVELOPMENT)
    assert refused.value.facts == {"reason": "ip_literal"}


URL_TEXT = st.text("aA1.:/@#?%[]\\-_ \t\0é。．１例x", max_size=30)


@given(st.builds("https://{}{}".format, URL_TEXT, st.sampled_from(["", ".com", ".com/", ":443/"])))
def test_accepted_url_is_ascii_and_unambiguous(
    url: str,
) -> None:
    try:
        target = parse_target(url, PRODUCTION)
    except TargetRefused:
        return
    assert re.fullmatch(r"[a-z0-9.-]+\.[a-z0-9-]*[a-z][a-z0-9-]*", target.host)
    assert re.fullmatch(r"[!-~]+", target.path)
    assert urlsplit(target.url).hostname == target.host
    assert parse_target(target.url, PRODUCTION) == target


@pytest.mark.parametrize("robot", ROBOTS)
def test_chat_bot_is_recognized_by_its_complete_url(robot: str) -> None:
    url = f"{robot}693a91f6-7bc4_97a0"
    assert robot_prefix(url) == robot
    assert robot_target(url).url == url


@pytest.mark.parametrize(
    "url",
    [
        *ROBOTS,
        WECOM.replace("https", "http") + "a",
        f"{WECOM}a&debug=1",
        f"{DINGTALK}a\r\nX: y",
        f"{FEISHU}../../im/v1/messages",
        "https://QYAPI.weixin.qq.com:8443/",
    ],
)
def test_other_urls_on_chat_bot_hosts_are_rejected(url: str) -> None:
    assert robot_prefix(url) is None
    with pytest.raises(TargetRefused):
        parse_target(url, DEVELOPMENT)


def test_lookalike_of_a_chat_bot_host_is_an_ordinary_webhook() -> None:
    url = "https://oapi.dingtalk.com.unit.example/robot/send?access_token=a"
    assert robot_prefix(url) is None
    assert parse_target(url, PRODUCTION).url == url
