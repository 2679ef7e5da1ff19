"""User-facing error messages in Chinese and English."""

import re

import pytest

from deploy.service_definitions import services
from services.membership.mandates.errors import ClaimCodeNotValid
from services.membership.register.errors import WithdrawalDayTooEarly
from shared.http.errors.problems import language_of
from shared.kernel.errors import Refusal
from shared.kernel.lifecycle import NotAllowedNow

NAME = re.compile("``(.+?)``")
ALL = {refusal for service in services() for refusal in service.all_errors()}


@pytest.mark.parametrize("refusal", sorted(ALL, key=str))
def test_errors_have_a_title_and_a_message_in_both_languages(
    refusal: type[Refusal],
) -> None:
    own = vars(refusal)
    assert all(own["title"])
    assert own["zh"].endswith("。")
    english = (refusal.__doc__ or "").partition("\n\n")[0]
    assert set(NAME.findall(own["zh"])) <= set(NAME.findall(english))


def test_placeholders_in_error_messages_are_filled_in() -> None:
    early = WithdrawalDayTooEarly(earliest_on="2026-12-20")
    assert early.explained("zh") == "退出最早于 2026-12-20 生效。"
    assert early.explained("en") == "The withdrawal cannot take effect before 2026-12-20."
    refused = NotAllowedNow(allowed_actions=["approval", "refusal"])
    assert refused.explained("en").endswith("Possible now: approval, refusal.")


def test_known_reason_has_its_own_message() -> None:
    assert ClaimCodeNotValid(reason="expired").explained("en") == "This code has expired."


@pytest.mark.parametrize(
    ("accepted", "language"),
    [
        ("", "en"),
        ("zh-CN,zh;q=0.9,en;q=0.8", "zh"),
        ("en;q=0.5, zh-Hans", "zh"),
        ("en;q=0,zh;q=0.1", "zh"),
        ("zh;q=0", "en"),
        ("de, fr;q=0.9", "en"),
        ("en, zh", "en"),
        ("zh;q=high", "zh"),
    ],
)
def test_language_is_chosen_by_weight_rather_than_position(accepted: str, language: str) -> None:
    assert language_of(accepted) == language


def test_no_error_message_cites_a_hard_coded_article() -> None:
    message = [
        kind().explained(language, code)
        for kind in ALL
        if kind.__init__ is Refusal.__init__
        for language in ("zh", "en")
        for code in ("none", *kind.reasons)
    ]
    assert [
        text for text in message if re.search(r"Art\. ?\d|第[一二三四五六七八九十\d]+条", text)
    ] == []
