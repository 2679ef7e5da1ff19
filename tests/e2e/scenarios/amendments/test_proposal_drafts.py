"""Amendment proposals in the portal, from drafting to withdrawal, with forms submitted as by a browser without
JavaScript.
"""

import asyncio
import json
from datetime import date, timedelta
from typing import Any

import httpx
import pytest
import pytest_asyncio

from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.pages.html_form import Fields, HtmlForm
from tests.support.pages.portal_client import PortalClient, page_of, text_of
from tests.support.scenario import Scenario, association
from tests.support.scenarios.proposals import (
    NEW_DRAFT_PAGE,
    NOTICE_DAYS,
    TITLE_AND_REASONS,
    VOTING_DAYS,
    create_draft,
    read_saved,
)

pytestmark = pytest.mark.asyncio(loop_scope="module")

ANNEX = {
    **TITLE_AND_REASONS,
    "title": "网络游戏自律协议",
    "clauses": "实行实名注册。\r\n\r\n公示抽取概率。",
}
ANNEX_PAGE = "/proposal-drafts/annex"
NEW_SECTOR = {"sector": "*", "other_sector": "网络游戏"}
SECONDING_DAYS = 90
CALLS_BALLOT = "This calls a ballot of all members"


async def save(author: PortalClient, page: httpx.Response, fields: Fields | None = None) -> Any:
    return await read_saved(author, await author.send(HtmlForm(page), fields))


async def edit(author: PortalClient, page: httpx.Response, **fields: str) -> httpx.Response:
    """Add or remove a row, and return the editor."""
    shown = await author.send(HtmlForm(page), fields)
    assert shown.status_code == 200, text_of(shown)[:500]
    return shown


async def submit_draft(author: PortalClient, draft: Any) -> Any:
    return await read_saved(author, await author.submit(f"{page_of(draft)}/submission"))


def edit_path(draft: Any) -> str:
    return f"{page_of(draft)}/change"


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def scenario(suite: Suite) -> Scenario:
    """An association large enough that a proposal needs three supporters."""
    async with association(suite, 21) as made:
        return made


@pytest.fixture
def author(suite: Suite, scenario: Scenario) -> PortalClient:
    return PortalClient.of_unit(suite, scenario.units[0])


async def test_the_form_prefills_the_current_text_in_both_languages(author: PortalClient) -> None:
    (present,) = (await author.api.get("/v1/convention/articles/3"))["provisions"]

    form = await author.open_form(f"{NEW_DRAFT_PAGE}?provision=art_3")

    assert form.values["changes-0-texts"] == [present["texts"]["zh"]]
    assert form.values["changes-0-texts_en"] == [present["texts"]["en"]]


async def test_a_draft_is_refused_until_it_changes_the_text(author: PortalClient) -> None:
    refused = await author.submit(f"{NEW_DRAFT_PAGE}?provision=art_3", TITLE_AND_REASONS)
    assert "Nothing changes" in text_of(refused)
    assert HtmlForm(refused).invalid == {"changes-0-texts"}

    draft = await save(author, refused, {"changes-0-texts": "第一款。\r\n\r\n　　第二款。"})
    assert draft["changes"][0]["texts"] == {"zh": "第一款。\n第二款。", "en": None}


async def test_an_unedited_translation_is_outdated_until_the_author_confirms_it(
    author: PortalClient,
) -> None:
    (present,) = (await author.api.get("/v1/convention/articles/3"))["provisions"]
    draft = await create_draft(author, "art_3", "另一写法。")
    assert "does not include the proposed change" in await author.text(page_of(draft))

    fits = {"changes-0-translation_fits": True}
    kept = await read_saved(author, await author.submit(edit_path(draft), fits))
    assert (kept["id"], kept["changes"][0]["texts"]["en"]) == (draft["id"], present["texts"]["en"])

    saved_again = await read_saved(author, await author.submit(edit_path(draft)))
    assert saved_again["changes"] == kept["changes"]


async def test_pressing_enter_does_not_remove_a_change(author: PortalClient) -> None:
    html = await author.html(f"{NEW_DRAFT_PAGE}?provision=art_3")
    first = html.index('<button type="submit" hidden>')
    assert html.index("<button") == first < html.index('name="remove"')


async def test_adding_a_change_requires_choosing_a_provision(author: PortalClient) -> None:
    page = await author.submit(NEW_DRAFT_PAGE, {"press": "provision"})
    assert HtmlForm(page).invalid == {"provision"}


async def editor_with(author: PortalClient, *changes: tuple[str, str]) -> httpx.Response:
    """Return a new draft's editor with a row for each provision and kind of change."""
    page = await author.get_page(NEW_DRAFT_PAGE)
    for provision, how in changes:
        page = await edit(author, page, provision=provision, how=how, press="provision")
    return page


async def test_provisions_are_inserted_and_repealed_without_typing_an_id(
    author: PortalClient,
) -> None:
    changes = ("art_7", "after"), ("art_9", "inside"), ("ch_2", "after"), ("art_4", "repeal")
    texts = {f"changes-{n}-texts": "新。" for n in range(3)}

    draft = await save(author, await editor_with(author, *changes), TITLE_AND_REASONS | texts)

    assert [(change["kind"], change["id"], change["parent"]) for change in draft["changes"]] == [
        ("insert", "art_7-1", None),
        ("insert", "art_9_5", None),
        ("insert", "art_5-1", "ch_2"),
        ("repeal", "art_4", None),
    ]


async def test_removing_the_first_of_two_insertions_leaves_its_id_to_the_second(
    author: PortalClient,
) -> None:
    page = await editor_with(author, ("art_7", "after"), ("art_7", "after"))

    page = await edit(author, page, remove="changes-0")

    assert "Add after Article 7" in text_of(page)
    draft = await save(author, page, TITLE_AND_REASONS | {"changes-0-texts": "新。"})
    assert [change["id"] for change in draft["changes"]] == ["art_7-1"]


async def editor_with_rules(author: PortalClient) -> httpx.Response:
    """Return an editor with Articles 27 and 29, their three rules, and the voting period."""
    page = await edit(author, await author.get_page(NEW_DRAFT_PAGE), rule="amendment.adoption")
    page = await edit(author, page, provision="art_29")
    return await edit(author, page, rule="ballot.voting_term")


TYPED_RULES = {
    "rule_changes-0-decision": "stays",
    "rule_changes-1-decision": "changes",
    "rule_changes-1-comparison": "at_least",
    "rule_changes-2-decision": "stays",
    **TITLE_AND_REASONS,
    **{f"changes-{n}-texts": "四分之三。" for n in (0, 1)},
    "rule_changes-1-numerator": "3",
    "rule_changes-1-denominator": "4",
    "rule_changes-3-days": "45",
}


async def test_the_author_must_say_whether_each_rule_of_a_changed_article_stays(
    author: PortalClient,
) -> None:
    fields = TITLE_AND_REASONS | {"changes-0-texts": "二分之一。"}

    refused = await author.submit(f"{NEW_DRAFT_PAGE}?provision=art_27", fields)

    assert refused.status_code == 422
    assert HtmlForm(refused).invalid >= {"rule_changes-0-decision", "rule_changes-1-decision"}


async def test_editing_a_draft_asks_again_about_the_rules_that_stayed(author: PortalClient) -> None:
    draft = await save(author, await editor_with_rules(author), TYPED_RULES)

    values = (await author.open_form(edit_path(draft))).values

    assert [values.get(f"rule_changes-{n}-decision") for n in range(3)] == [None, ["changes"], None]


async def test_the_editor_shows_the_items_of_an_article(author: PortalClient) -> None:
    *_, item = (await author.api.get("/v1/convention/articles/9"))["provisions"]

    shown = await author.text(f"{NEW_DRAFT_PAGE}?provision=art_9")

    assert f"（四） {item['texts']['zh']}" in shown


async def test_a_draft_names_the_provisions_that_cite_a_repealed_one(author: PortalClient) -> None:
    page = await editor_with(author, ("art_12", "replace"), ("art_9", "repeal"))

    draft = await save(
        author, page, TITLE_AND_REASONS | {"changes-0-texts": "违反第九条的，通报。"}
    )

    assert "Article 12 cites Article 9." in await author.text(page_of(draft))


async def test_removing_an_insertion_does_not_renumber_one_that_is_cited(
    author: PortalClient,
) -> None:
    page = await editor_with(author, ("art_7", "after"), ("art_7", "after"))
    page = await edit(author, page, remove="changes-0")

    typed = TITLE_AND_REASONS | {"changes-0-texts": "第七条之二自明年起施行。"}
    refused = await author.send(HtmlForm(page), typed)

    assert "The free number is 第七条之一" in text_of(refused)


async def test_a_citation_that_follows_the_refusal_names_the_same_of_two_new_articles(
    author: PortalClient,
) -> None:
    page = await editor_with(author, ("art_7", "after"), ("art_7", "after"), ("art_7", "after"))
    page = await edit(author, page, remove="changes-0")
    typed = {"changes-0-texts": "甲。", "changes-1-texts": "第七条之三自明年起施行。"}
    refused = await author.send(HtmlForm(page), TITLE_AND_REASONS | typed)
    assert "The free number is 第七条之二" in text_of(refused)

    draft = await save(author, refused, {"changes-1-texts": "第七条之二自明年起施行。"})

    assert [change["id"] for change in draft["changes"]] == ["art_7-1", "art_7-2"]


async def test_a_voting_period_of_zero_days_is_refused_and_can_be_corrected(
    author: PortalClient,
) -> None:
    page = await editor_with_rules(author)

    refused = await author.send(HtmlForm(page), TYPED_RULES | {"rule_changes-3-days": "0"})
    assert HtmlForm(refused).invalid == {"rule_changes-3-days"}

    draft = await save(author, refused, {"rule_changes-3-days": "45"})
    assert "45 days" in await author.text(page_of(draft))


async def test_a_draft_shows_the_rules_of_its_articles_with_their_values_and_effect(
    author: PortalClient,
) -> None:
    draft = await save(author, await editor_with_rules(author), TYPED_RULES)

    shown = await author.text(page_of(draft))

    unchanged_rules = ("Unchanged: at least 1/10", "Unchanged: one member is enough")
    changed_rules = ("“at least 2/3 of all members” to “at least 3/4", "“30 days” to “45 days”")
    effect_on_earlier_ballots = "in the past"
    for value in (*unchanged_rules, *changed_rules, effect_on_earlier_ballots):
        assert value in shown


async def test_removing_an_article_from_a_draft_removes_its_rules(author: PortalClient) -> None:
    draft = await save(author, await editor_with_rules(author), TYPED_RULES)
    article_27 = "changes-0"

    page = await edit(author, await author.get_page(edit_path(draft)), remove=article_27)

    rules = (await save(author, page, {"rule_changes-0-decision": "stays"}))["rule_changes"]
    assert [rule["key"] for rule in rules] == ["annex.initiative", "ballot.voting_term"]


async def assert_only_the_author_lists_and_changes_a_draft(
    writer: PortalClient, readers: dict[PortalClient, int], page: str
) -> None:
    assert f"/en{page}" in await writer.text(page)
    assert page in await writer.html("/proposals")
    assert page in await writer.html("/proposal-drafts")

    for reader, refusal in readers.items():
        assert "尚未公开" in await reader.text(page)
        assert page not in await reader.html(page) + await reader.html("/proposals")
        for action in ("change", "submission", "removal", "new-address"):
            assert (await reader.get_page(f"{page}/{action}")).status_code == refusal


async def assert_a_colleague_cannot_submit_or_trace_a_draft(
    colleague: PortalClient, page: str
) -> None:
    assert (await colleague.api.request("POST", f"/v1{page}/submission")).status_code == 404
    acts = await colleague.api.get("/operations/amendments/acts?resource=/v1/proposal-drafts")
    assert acts["items"] == []


async def assert_a_removed_draft_is_neither_listed_nor_readable(
    writer: PortalClient, public: PortalClient, page: str
) -> None:
    assert page not in (await writer.follow(await writer.submit(f"{page}/removal"))).text
    await public.api.get(f"/v1{page}", expect=404)


async def test_anyone_with_the_url_reads_a_draft_but_only_its_author_manages_it(
    suite: Suite, scenario: Scenario, author: PortalClient
) -> None:
    she, colleague = (PortalClient(suite, name, Role.SECRETARY) for name in ("she", "colleague"))
    other = PortalClient.of_unit(suite, scenario.units[1])
    public = PortalClient(suite)

    for writer in (author, she):
        page = page_of(await create_draft(writer, "art_6", "尚未公开。"))
        await assert_only_the_author_lists_and_changes_a_draft(
            writer, {public: 303, other: 403, colleague: 403}, page
        )
        await assert_a_colleague_cannot_submit_or_trace_a_draft(colleague, page)
        await assert_a_removed_draft_is_neither_listed_nor_readable(writer, public, page)


async def test_the_list_of_drafts_redirects_the_public_to_the_proposals(suite: Suite) -> None:
    public = PortalClient(suite)
    assert (await public.get_page("/proposal-drafts")).headers["location"] == "/en/proposals"


async def test_a_draft_cannot_be_submitted_from_a_stale_form(author: PortalClient) -> None:
    draft = await create_draft(author, "art_8", "第一稿。")
    seen = await author.open_form(f"{page_of(draft)}/submission")

    await author.complete(edit_path(draft), {"changes-0-texts": "第二稿。"})

    assert (await author.send(seen)).status_code == 412


async def test_concurrent_submissions_of_a_draft_make_one_proposal(author: PortalClient) -> None:
    path = f"/v1{page_of(await create_draft(author, 'art_8', '第二稿。'))}"

    answers = await asyncio.gather(
        *(author.api.request("POST", f"{path}/submission") for _ in range(3))
    )

    assert sorted(answer.status_code for answer in answers) == [201, 409, 409]


async def test_a_submitted_draft_is_unlisted_and_links_to_its_proposal(
    author: PortalClient,
) -> None:
    draft = await create_draft(author, "art_8", "第二稿。")

    proposal = await submit_draft(author, draft)

    assert page_of(proposal) in await author.html(page_of(draft))
    assert page_of(draft) not in await author.html("/proposals")


async def test_a_submitted_draft_does_not_link_an_officer_to_a_proposal_that_is_closed_to_them(
    suite: Suite, author: PortalClient
) -> None:
    draft = await create_draft(author, "art_8", "第二稿。")
    proposal = await submit_draft(author, draft)

    html = await PortalClient(suite, "registrar", Role.REGISTRAR).html(page_of(draft))

    assert page_of(proposal) not in html
    assert "Only members can read it" in html


async def test_a_submitted_draft_cannot_be_deleted(author: PortalClient) -> None:
    draft = await create_draft(author, "art_8", "第二稿。")
    await submit_draft(author, draft)

    await author.api.request("DELETE", f"/v1{page_of(draft)}", expect=409)


async def test_resubmitting_after_a_validation_error_still_detects_a_concurrent_edit(
    author: PortalClient,
) -> None:
    path = edit_path(await create_draft(author, "art_8", "第一稿。"))
    form = await author.open_form(path)
    await author.complete(path, {"changes-0-texts": "同事的。"})
    for title, status in (("长" * 2000, 412), ("长" * 2000, 422), ("改正", 303)):
        answer = await author.send(form, {"title": title})
        assert answer.status_code == status
        form = form if answer.is_redirect else HtmlForm(answer)
    assert (await read_saved(author, answer))["changes"][0]["texts"]["zh"] == "同事的。"


async def draft_annex(author: PortalClient, sector: dict[str, str]) -> Any:
    return await read_saved(author, await author.submit(ANNEX_PAGE, ANNEX | sector))


async def draft_two_annexes(author: PortalClient) -> tuple[Any, list[Any]]:
    """Return an existing sector, and the drafts of an annex for it and of an annex for a new sector."""
    sector, *_ = (await author.api.get("/v1/rulebook"))["sectors"]
    choices = ({"sector": sector["key"]}, NEW_SECTOR)
    return sector, [await draft_annex(author, choice) for choice in choices]


async def test_the_proposals_page_links_to_the_annex_form(author: PortalClient) -> None:
    assert f'href="/en{ANNEX_PAGE}"' in await author.html("/proposals")


async def test_an_annex_needs_a_sector(author: PortalClient) -> None:
    assert HtmlForm(await author.submit(ANNEX_PAGE, ANNEX)).invalid >= {"sector"}


@pytest.mark.parametrize(
    "line", ["第一条 明码标价。", "（一）虚构原价；", "一、明码标价。", "1.明码标价。", "2.1 标价"]
)
async def test_a_clause_cannot_begin_with_a_number(author: PortalClient, line: str) -> None:
    refused = await author.submit(ANNEX_PAGE, ANNEX | NEW_SECTOR | {"clauses": f"守法。\n{line}"})

    assert refused.status_code == 422
    assert HtmlForm(refused).invalid == {"clauses"}


async def test_a_clause_can_begin_with_a_quantity_or_a_citation(author: PortalClient) -> None:
    lines = ["24小时内答复。", "1.5倍赔偿。", "一律实名注册。", "第九条规定的义务不变。"]

    draft = await draft_annex(author, NEW_SECTOR | {"clauses": "\n".join(lines)})

    assert [change["texts"]["zh"] for change in draft["changes"][2:]] == lines


async def test_an_annex_can_have_a_translation(author: PortalClient) -> None:
    english = {
        "other_sector_en": "Games",
        "title_en": "Code",
        "clauses_en": "Register.\nShow odds.",
    }

    draft = await draft_annex(author, NEW_SECTOR | english)

    assert [change["texts"]["en"] for change in draft["changes"]] == [
        "Code",
        "This annex applies to members in the sector “Games”.",
        "Register.",
        "Show odds.",
    ]


async def test_the_translation_of_an_annex_needs_a_line_for_each_clause(
    author: PortalClient,
) -> None:
    refused = await author.submit(ANNEX_PAGE, ANNEX | NEW_SECTOR | {"clauses_en": "Register."})

    assert HtmlForm(refused).invalid == {"clauses_en"}


async def test_the_first_clause_of_an_annex_names_its_sector(author: PortalClient) -> None:
    sector, drafts = await draft_two_annexes(author)

    assert sector["name_zh"] in drafts[0]["changes"][1]["texts"]["zh"]
    assert [(one["id"], one["texts"]["zh"]) for one in drafts[1]["changes"]] == [
        ("anx_1", "网络游戏自律协议"),
        ("anx_1_1", "本附件适用于“网络游戏”分支行业的成员单位。"),
        ("anx_1_2", "实行实名注册。"),
        ("anx_1_3", "公示抽取概率。"),
    ]


async def test_the_clauses_of_an_annex_are_renumbered_after_removing_and_adding_one(
    author: PortalClient,
) -> None:
    draft = await draft_annex(author, NEW_SECTOR)

    page = await edit(author, await author.get_page(edit_path(draft)), remove="changes-2")
    page = await edit(author, page, press="anx_1")  # adds a clause to the annex
    changed = await save(author, page, {"changes-3-texts": "限制夜间时段。"})

    assert [one["id"] for one in changed["changes"]] == [one["id"] for one in draft["changes"]]


async def test_removing_an_annex_from_a_draft_removes_its_clauses(author: PortalClient) -> None:
    page = await author.get_page(edit_path(await draft_annex(author, NEW_SECTOR)))

    assert "changes-0-id" not in HtmlForm(await edit(author, page, remove="changes-0")).names


async def test_one_member_calls_a_ballot_on_an_annex_and_is_told_so_first(
    author: PortalClient,
) -> None:
    _, drafts = await draft_two_annexes(author)

    assert CALLS_BALLOT in await author.text(f"{page_of(drafts[0])}/submission")


async def test_each_submitted_annex_gets_a_free_number(author: PortalClient) -> None:
    _, drafts = await draft_two_annexes(author)

    made = [await submit_draft(author, draft) for draft in drafts]

    assert [proposal["changes"][1]["id"] for proposal in made] == ["anx_1_1", "anx_2_1"]


async def test_an_action_that_calls_a_ballot_says_so_first(
    suite: Suite, scenario: Scenario, author: PortalClient
) -> None:
    secretary = PortalClient(suite, "she", Role.SECRETARY)
    own = await create_draft(secretary, "art_12", "另一写法。")
    assert CALLS_BALLOT in await secretary.text(f"{page_of(own)}/submission")

    draft = await create_draft(author, "art_12", "另一写法。")
    shown = await author.text(f"{page_of(draft)}/submission")
    assert (CALLS_BALLOT in shown, "as soon as 2 more members" in shown) == (False, True)
    path = f"{page_of(await submit_draft(author, draft))}/support"
    for place, is_last in ((1, False), (2, True)):
        member = PortalClient.of_unit(suite, scenario.units[place])
        assert (CALLS_BALLOT in await member.text(path)) == is_last
        assert ("the ballot has been called" in await member.complete(path)) == is_last


async def test_a_unit_can_withdraw_its_proposal_until_the_ballot_is_called(
    scenario: Scenario, author: PortalClient
) -> None:
    for supporters, status in ((1, 303), (2, 409)):
        page = page_of(
            await submit_draft(author, await create_draft(author, "art_10", "另一写法。"))
        )
        form = await author.open_form(f"{page}/abandonment")
        for place in range(1, supporters + 1):
            await scenario.unit(place).put(f"/v1{page}/supports")
        await scenario.unit(1).post(f"/v1{page}/abandonment", expect=403)
        assert ("Withdraw the proposal" in await author.text(page)) == (status == 303)
        assert (await author.send(form)).status_code == status
        found = await author.api.get(f"/v1{page}")
        assert found["status"] == ("withdrawn" if status == 303 else "notice")


async def draft_with_effective_date(author: PortalClient, provision: str) -> tuple[Any, str]:
    """Return a draft that takes effect in 200 days, and that day."""
    today = date.fromisoformat((await author.api.get("/v1/register"))["as_of"])
    day = str(today + timedelta(days=200))
    fields = {**TITLE_AND_REASONS, "changes-0-texts": "以后。", "in_force_on": day}
    sent = await author.submit(f"{NEW_DRAFT_PAGE}?provision={provision}", fields)
    return await read_saved(author, sent), day


async def test_a_drafts_effective_date_carries_over_to_the_proposal(author: PortalClient) -> None:
    draft, day = await draft_with_effective_date(author, "art_17")
    assert (await author.open_form(edit_path(draft))).values["in_force_on"] == [day]

    later = await submit_draft(author, draft)

    assert later["in_force_on"] == day
    assert "as its effective date" in await author.text(page_of(later))


async def test_the_forms_name_the_earliest_effective_date_for_a_ballot(
    author: PortalClient,
) -> None:
    today = date.fromisoformat((await author.api.get("/v1/register"))["as_of"])
    fields = {**TITLE_AND_REASONS, "changes-0-texts": "以后。", "in_force_on": str(today)}
    draft = await read_saved(
        author, await author.submit(f"{NEW_DRAFT_PAGE}?provision=art_2", fields)
    )

    earliest = today + timedelta(days=NOTICE_DAYS + VOTING_DAYS)
    for path in (edit_path(draft), f"{page_of(draft)}/submission"):
        assert f"{earliest.day} {earliest:%B %Y}" in await author.text(path)


async def test_conflicting_proposals_link_to_each_other(author: PortalClient) -> None:
    draft, _ = await draft_with_effective_date(author, "art_20")
    later = await submit_draft(author, draft)
    alone = await author.text(page_of(later))
    assert "Conflicting" not in alone

    rival = await submit_draft(author, await create_draft(author, "art_20", "现在。"))

    for proposal, other in ((later, rival), (rival, later)):
        assert f'href="/en{page_of(other)}"' in await author.html(page_of(proposal))


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def outdated(suite: Suite, scenario: Scenario) -> tuple[Any, Any]:
    """A proposal and a draft on Article 11, which another amendment has changed since."""
    author = PortalClient.of_unit(suite, scenario.units[0])
    submitted, draft = [await create_draft(author, "art_11", "我的写法。") for _ in range(2)]
    proposal = await submit_draft(author, submitted)
    await scenario.amend("art_11")
    return proposal, draft


@pytest.mark.soak
async def test_an_outdated_proposal_says_why_it_ended_and_offers_to_start_again(
    author: PortalClient, outdated: tuple[Any, Any]
) -> None:
    proposal, _ = outdated

    assert "has ended because it conflicts with" in await author.text(page_of(proposal))
    assert f"{NEW_DRAFT_PAGE}?again={proposal['id']}" in await author.html(page_of(proposal))


@pytest.mark.soak
async def test_an_outdated_draft_cannot_be_submitted(
    author: PortalClient, outdated: tuple[Any, Any]
) -> None:
    _, draft = outdated

    assert "Submit the proposal" not in await author.text(page_of(draft))
    await author.api.post(f"/v1{page_of(draft)}/submission", expect=409)


@pytest.mark.soak
async def test_a_draft_warns_its_author_but_not_the_public_of_a_rival_ballot_or_amendment(
    suite: Suite, scenario: Scenario, author: PortalClient
) -> None:
    secretary = PortalClient(suite, "she", Role.SECRETARY)
    ballot = page_of(await submit_draft(secretary, await create_draft(secretary, "art_14", "甲。")))
    draft = page_of(await create_draft(author, "art_14", "乙。"))

    async def assert_warning(words: str) -> None:
        for path in (draft, f"{draft}/submission"):
            assert words in await author.text(path)
            assert f'href="/en{ballot}"' in await author.html(path)
        # The public can read the draft by its URL, but may not read an unfinished proposal.
        assert ballot not in await PortalClient(suite).html(draft)

    await scenario.advance_days(NOTICE_DAYS)
    await assert_warning("Members are already voting on a conflicting proposal")

    for place in range(len(scenario.units)):
        await scenario.unit(place).put(f"/v1{ballot}/vote", {"choice": "for"})
    await scenario.advance_days(VOTING_DAYS)
    await assert_warning("An amendment has been adopted but not published yet")


async def open_ballot(suite: Suite, scenario: Scenario, provision: str) -> str:
    """Let the secretary propose a change, wait until voting opens, and return the ballot's page."""
    secretary = PortalClient(suite, "she", Role.SECRETARY)
    proposal = await submit_draft(secretary, await create_draft(secretary, provision, "甲。"))
    await scenario.advance_days(NOTICE_DAYS)
    return page_of(proposal)


async def test_one_tap_casts_or_changes_a_vote_and_the_receipt_has_the_latest(
    suite: Suite, scenario: Scenario, author: PortalClient
) -> None:
    ballot = await open_ballot(suite, scenario, "art_15")

    assert "Your vote has been recorded" in await author.complete(ballot, {"choice": "for"})
    shown = await author.complete(ballot, {"choice": "abstain"})

    assert "Your vote has been changed" in shown
    assert "Your organization voted “Abstain”" in shown
    latest, _earlier = (await author.api.get(f"/v1{ballot}/vote"))["items"]
    del latest["counts"]
    assert json.loads(await author.download(f"/en{ballot}/receipt.json")) == latest


async def test_the_secretary_sees_no_turnout_while_the_ballot_is_open(
    suite: Suite, scenario: Scenario, author: PortalClient
) -> None:
    secretary = PortalClient(suite, "she", Role.SECRETARY)
    ballot = await open_ballot(suite, scenario, "art_13")
    before = await secretary.html(ballot)

    for choice in ("for", "abstain"):
        await author.complete(ballot, {"choice": choice})

    assert await secretary.html(ballot) == before


async def test_a_replaced_or_late_vote_does_not_count_in_the_result(
    suite: Suite, scenario: Scenario, author: PortalClient
) -> None:
    ballot = await open_ballot(suite, scenario, "art_19")
    for choice in ("for", "abstain"):
        await author.complete(ballot, {"choice": choice})
    form = await author.open_form(ballot)

    await scenario.advance_days(VOTING_DAYS)

    assert "The ballot is closed" in text_of(await author.send(form, {"choice": "for"}))
    result = await PortalClient(suite).text(ballot)
    assert "0 of 21 in favour, 14 needed" in result
    assert "did not get enough votes" in result


async def test_a_proposal_without_seconders_ends_and_says_why(
    scenario: Scenario, author: PortalClient
) -> None:
    unseconded = page_of(await submit_draft(author, await create_draft(author, "art_16", "乙。")))

    await scenario.advance_days(SECONDING_DAYS + 1)

    assert "did not get enough seconders" in await author.text(unseconded)
