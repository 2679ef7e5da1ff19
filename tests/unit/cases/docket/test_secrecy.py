"""Confidential names must not appear in texts that are read outside the organ (Art. 22)."""

from typing import Any

import pytest

from services.cases.docket.domain.acts import Decision, Findings, ServedAllegations
from services.cases.docket.domain.lifecycle import Action, Capacity
from services.cases.docket.domain.procedures import VIOLATION_CASE
from services.cases.docket.domain.secrecy import (
    ORGAN,
    READ_BY_ALL_MEMBERS,
    check_names,
    hides_respondent,
    is_officer_text_for_others,
)
from services.cases.docket.errors import NamesSecretUnit
from services.cases.results.schemas import PackOut, ResultOut
from tests.unit.cases.examples import OFFICER, C, a_finding, a_matter, an_allegation, an_entry

ZH, EN = "北京蓝鲸（上海）网络科技有限公司", "Blue Whale Network Co., Ltd."
OPEN_AI = "中国电信"


def names_in(text: str, *known: str, secret: tuple[str, ...] = (ZH, EN, OPEN_AI)) -> list[str]:
    """The secret names that are found in ``text``."""
    try:
        check_names({"text": text}, secret, known)
    except NamesSecretUnit as refusal:
        found: Any = refusal.facts["names"]
        return list(found)
    return []


@pytest.mark.parametrize(
    ("text", "name"),
    [
        (f"据{ZH}反映。", ZH),
        ("据北京蓝鲸(上海)网络科技有限公司反映。", ZH),
        ("据北京蓝鲸【上海】网络科技反映。", ZH),
        ("据北 京 蓝 鲸 网络科技公司反映。", ZH),
        ("ＢＬＵＥ　ＷＨＡＬＥ　ＮＥＴＷＯＲＫ reported it", EN),
        ("The blue-whale network's report", EN),
        ("中国电信反映", OPEN_AI),
    ],
)
def test_a_name_is_found_however_it_is_typed(text: str, name: str) -> None:
    assert names_in(text) == [name]


@pytest.mark.parametrize(
    "text",
    ["被调查单位的网络科技产品。", "蓝鲸是一种动物。", "A whale network", "中国的电信业", ""],
)
def test_common_words_do_not_match_a_name(text: str) -> None:
    assert names_in(text) == []


def test_a_latin_name_is_found_only_as_whole_words() -> None:
    assert names_in("business in a city, Sinai", secret=("Sina",)) == []
    assert names_in("关于Sina的内容", secret=("Sina",)) == ["Sina"]


def test_secret_name_inside_a_known_name_is_allowed_but_not_the_reverse() -> None:
    branch = "中国电信广东公司"
    assert names_in(f"{branch}违反公约。", branch) == []
    assert names_in(f"{branch}和中国电信", branch) == [OPEN_AI]
    assert names_in(f"据{branch}反映", OPEN_AI, secret=(branch,)) == [branch]


def test_nested_texts_are_checked_and_the_error_points_to_them() -> None:
    body = {"findings": [{"reasons": "属实。"}, {"reasons": EN}], "documents": [{"title": ZH}]}
    with pytest.raises(NamesSecretUnit) as refused:
        check_names(body, [ZH, EN])
    places = [error["pointer"] for error in refused.value.errors]
    assert places == ["/findings/1/reasons", "/documents/0/title"]
    assert EN in refused.value.explained("en")


def test_every_capacity_is_inside_or_outside_the_organ() -> None:
    """Texts written or read in an unclassified capacity would not be checked for confidential names."""
    outside = (
        "party mediator mediator_pool reporter informant reported respondent inspected members"
    )
    assert set(Capacity) - ORGAN == set(map(Capacity, outside.split()))


def test_every_officer_action_visible_outside_the_organ_is_checked() -> None:
    checked = {
        action
        for action, rule in VIOLATION_CASE.rules.items()
        if any(is_officer_text_for_others(author, rule.visible_to) for author in rule.by)
    }
    kept = {Action.OPENING, Action.ASSIGNMENT, Action.NOTE, Action.RETURNING}
    by_others = {
        Action.RESPONSE,
        Action.CHALLENGE,
        Action.EXTENSION_REQUEST,
        Action.RECONSIDERATION_REQUEST,
    }
    by_service = {Action.CLOSURE, Action.EFFECT, Action.REMINDER, Action.MISSED}
    assert checked == VIOLATION_CASE.rules.keys() - kept - by_others - by_service


def test_every_text_that_members_read_comes_from_a_checked_action() -> None:
    """If a result shows another text, add the action that writes it to READ_BY_ALL_MEMBERS."""
    texts = {
        name
        for view in (ResultOut, PackOut)
        for name, field in view.model_fields.items()
        if "str" in str(field.annotation)
    }
    assert texts == {
        *("url", "member_id", "provisions", "head"),
        *("text_zh", "text_en", "summary_zh", "summary_en", "redactions", "rejected_challenges"),
        *("document_number", "standing", "cleared_member_id", "met_only_in_error"),
    }
    assert {Action.PUBLICATION, Action.ADDENDUM, Action.REJECTION} == READ_BY_ALL_MEMBERS


@pytest.mark.parametrize("breach", [True, False])
def test_a_result_hides_the_respondent_unless_a_breach_was_established(breach: bool) -> None:
    finding = a_finding(breach=breach, adverse=False)
    entries = [
        an_entry(Action.SERVICE, ServedAllegations([an_allegation()]), OFFICER),
        an_entry(Action.FINDINGS, Findings([finding]), OFFICER),
        an_entry(Action.DECISION, Decision(None), OFFICER),
    ]
    matter = a_matter(VIOLATION_CASE, {C: Capacity.RESPONDENT}, *entries)
    hidden = {action for action in Action if hides_respondent(matter, action)}
    assert hidden == ({Action.REJECTION} if breach else READ_BY_ALL_MEMBERS)
