"""Confidential names must not appear in texts that are read outside the organ (Art. 22)."""

from typing import Any

import pytest

from services.cases.docket.domain.acts import Decision, Findings, ServedAllegations
from services.cases.docket.domain.lifecycle import Action, Capacity
from services.cases.docket.domain.procedures import VIOLATION_CASE
from services.cases.docket.domain.reporters import PostalSender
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


@pytest.mark.parametrize(
    ("name", "written"),
    [
        ("北京青禾网络科技有限公司", "青禾网络"),
        ("厦门市鹭江云创科技有限公司", "鹭江云创"),
        ("厦门市鹭江云创科技有限公司", "厦门鹭江云创科技有限公司"),
        ("广东省深圳市南山区青禾网络有限公司", "青禾网络"),
        ("哈尔滨青禾网络科技有限公司", "青禾网络"),
        ("云川雁浦信息技术有限公司", "雁浦信息"),
        ("青禾网络科技（北京）有限公司", "青禾网络"),
        ("北京青禾社区服务有限公司", "青禾社区"),
        ("青禾超市管理有限公司", "青禾超市"),
        ("北京青禾超市管理有限公司", "青禾超市"),
        ("北京青禾有限公司", "青禾有限公司"),
        ("北京市网络科技有限公司", "北京网络科技有限公司"),
    ],
)
def test_a_company_is_found_as_people_shorten_its_name(name: str, written: str) -> None:
    assert names_in(f"该公司抄袭{written}的页面。", secret=(name,)) == [name]


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("厦门市鹭江云创科技有限公司", "厦门市的一家科技公司，即某科技有限公司"),
        ("青禾网络科技有限公司", "一家网络科技有限公司"),
        ("北京数据安全技术有限公司", "违反数据安全技术规范"),
        ("中国互联网络信息中心", "中国互联网协会的互联网络信息服务"),
        ("广东省深圳市青禾网络有限公司", "位于广东省深圳市"),
    ],
)
def test_the_words_that_many_companies_share_pass(name: str, text: str) -> None:
    assert names_in(text, secret=(name,)) == []


def test_a_short_name_that_the_respondent_shares_passes() -> None:
    complainant, respondent = "北京青禾网络科技有限公司", "上海青禾网络传媒有限公司"

    assert names_in(f"{respondent}（下称青禾网络）", respondent, secret=(complainant,)) == []
    assert names_in("据青禾网络科技反映", respondent, secret=(complainant,)) == [complainant]


def test_a_registered_name_is_found_even_if_the_respondents_can_be_shortened_to_it() -> None:
    complainant = "青禾网络科技有限公司"

    assert names_in(complainant, f"北京{complainant}", secret=(complainant,)) == [complainant]


def secrets_of(sender: str) -> tuple[str, ...]:
    return tuple(PostalSender(sender, "示例街1号").secrets)


@pytest.mark.parametrize(
    "recorded",
    [
        "唐文博先生",
        "唐文博（消费者）",
        "王芳、唐文博等",
        "王芳 唐文博",
        "王芳女士和唐文博先生",
        "北京青禾网络科技有限公司 唐文博经理",
    ],
)
def test_a_sender_is_found_without_title_brackets_or_other_senders(recorded: str) -> None:
    assert names_in("该公司多次致电唐文博。", secret=secrets_of(recorded)) == ["唐文博"]


@pytest.mark.parametrize(
    ("recorded", "text"),
    [
        ("王先生", "王牌产品"),
        ("唐文博 先生", "李先生"),
        ("消费者（匿名）", "误导消费者"),
        ("北京协和医院", "一家医院"),
        (EN, "Red Fox Ltd."),
    ],
)
def test_the_common_parts_of_a_senders_name_pass(recorded: str, text: str) -> None:
    assert names_in(text, secret=secrets_of(recorded)) == []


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
    by_service = {Action.CLOSURE, Action.EFFECT, Action.REMINDER, Action.MISSED, Action.RESTART}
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
