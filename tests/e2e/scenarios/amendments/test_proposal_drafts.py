"""Amendment proposals in the portal, from drafting to withdrawal, with forms submitted as by a browser without
JavaScript.
"""

import asyncio
from datetime import date, timedelta
from html.parser import HTMLParser
from typing import Any

import httpx
import pytest
import pytest_asyncio
from markupsafe import Markup

from shared.kernel.actor import Role
from tests.support.portal_client import PortalClient, main_of, page_of
from tests.support.scenario import Scenario, association
from tests.support.topologies import Suite

pytestmark = pytest.mark.asyncio(loop_scope="module")

NEW = "/proposals?do=new"
WORDS = {"title.zh": "修改公约", "reasons.zh": "更为清楚。"}


class Form(HTMLParser):
    """The only form on a page. ``fields`` holds the values that a browser would submit."""

    def __init__(self, reader: PortalClient, path: str, html: str) -> None:
        super().__init__()
        self.reader, self.path, self.text = reader, path, Markup(html).striptags()
        self.fields: dict[str, str] = {}
        self._name = ""
        self.feed(html.partition("</form>")[0])

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        has = {name: value or "" for name, value in attrs}
        if tag == "input" and (has["type"] not in ("radio", "checkbox") or "checked" in has):
            self.fields[has["name"]] = has["value"]
        elif tag in ("select", "textarea"):
            self._name = has["name"]
        elif tag == "option" and (self._name not in self.fields or "selected" in has):
            self.fields[self._name] = has["value"]

    def handle_data(self, data: str) -> None:
        if self.lasttag == "textarea":
            self.fields.setdefault(self._name, data.strip())

    async def send(self, typed: dict[str, str]) -> httpx.Response:
        fields = {name: text.replace("\n", "\r\n") for name, text in (self.fields | typed).items()}
        return await self.reader.submit_form(self.path, **fields)

    async def then(self, **typed: str) -> "Form":
        """Press a button that adds or removes a row, and return the updated form."""
        answer = await self.send({"more": "pick", **typed})
        return Form(self.reader, self.path, main_of(answer))

    async def save(self, typed: dict[str, str]) -> Any:
        """Submit the form and return the resulting draft or proposal from the API."""
        answer = await self.send(typed)
        assert answer.status_code == 303, Markup(main_of(answer)).striptags()[:500]
        return await self.reader.api.get(answer.headers["location"].replace("/en/", "/v1/"))


async def form_at(reader: PortalClient, path: str) -> Form:
    return Form(reader, path, await reader.html(path))


async def create_draft(author: PortalClient, provision: str, zh: str) -> Any:
    form = await form_at(author, f"{NEW}&provision={provision}")
    return await form.save({**WORDS, "changes.0.texts.zh": zh})


async def submit_draft(author: PortalClient, draft: Any) -> Any:
    return await (await form_at(author, page_of(draft))).save({})


def edit_path(draft: Any) -> str:
    return f"{page_of(draft)}?do=PUT {page_of(draft)[1:]}"


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def scenario(suite: Suite) -> Scenario:
    """An association large enough that a proposal needs three supporters."""
    async with association(suite, 21) as made:
        return made


@pytest.fixture
def author(suite: Suite, scenario: Scenario) -> PortalClient:
    return PortalClient.of_unit(suite, scenario.units[0])


async def test_form_prefills_current_text_and_treats_unedited_translation_as_outdated(
    author: PortalClient,
) -> None:
    (present,) = (await author.api.get("/v1/convention/articles/3"))["provisions"]
    assert 'href="/en/proposals?do=new&amp;provision=art_3"' in await author.html("/convention")
    form = await form_at(author, f"{NEW}&provision=art_3")
    assert {x: form.fields[f"changes.0.texts.{x}"] for x in ("zh", "en")} == present["texts"]

    refused = Form(author, form.path, main_of(await form.send(WORDS)))
    assert "Nothing changes" in refused.text
    draft = await refused.save({"changes.0.texts.zh": "第一款。\n\n　　第二款。"})
    assert draft["changes"][0]["texts"] == {"zh": "第一款。\n第二款。", "en": None}
    assert "does not show the change that is proposed" in await author.text(page_of(draft))

    again = await form_at(author, edit_path(draft))
    del again.fields["changes.0.texts.en:unless"]
    kept = await again.save({})
    assert (kept["id"], kept["changes"][0]["texts"]["en"]) == (draft["id"], present["texts"]["en"])


async def test_pressing_enter_does_not_remove_a_change(author: PortalClient) -> None:
    html = await author.html(f"{NEW}&provision=art_3")
    assert html.index("<button") == html.index("<button hidden>") < html.index("drop:changes.0")


async def test_provisions_are_inserted_and_repealed_without_typing_an_id(
    author: PortalClient,
) -> None:
    form = await form_at(author, NEW)
    for pick, how in (
        ("art_7", "after"),
        ("art_7", "after"),
        ("art_9", "inside"),
        ("ch_2", "after"),
        ("annex", "replace"),
        ("art_4", "repeal"),
    ):
        form = await form.then(pick=pick, how=how)
    form = await form.then(more="drop:changes.0")
    assert "New, after Article 7" in form.text
    draft = await form.save({**WORDS, **{f"changes.{n}.texts.zh": "新。" for n in range(4)}})
    assert [(one["kind"], one["id"], one["parent"]) for one in draft["changes"]] == [
        ("insert", "art_7-1", None),
        ("insert", "art_9_5", None),
        ("insert", "art_5-1", "ch_2"),
        ("insert", "anx_1", None),
        ("repeal", "art_4", None),
    ]


async def test_adding_or_removing_an_article_adds_or_removes_its_rules(
    author: PortalClient,
) -> None:
    form = await (await form_at(author, NEW)).then(pick_rule="amendment.adoption")
    form = await (await form.then(pick="art_29")).then(pick_rule="ballot.voting_term")
    typed = {f"changes.{n}.texts.zh": "四分之三。" for n in (0, 1)}
    typed |= {"rule_changes.1.value.numerator": "3", "rule_changes.1.value.denominator": "4"}
    draft = await form.save({**WORDS, **typed, "rule_changes.3.value.days": "45"})
    shown = await author.text(page_of(draft))
    for value in ("at least 1/10", "at least 3/4", "more than 0/1", "45 days", "in the past"):
        assert value in shown
    form = await (await form_at(author, edit_path(draft))).then(more="drop:changes.0")
    rules = (await form.save({}))["rule_changes"]
    assert [rule["key"] for rule in rules] == ["annex.initiative", "ballot.voting_term"]


async def test_a_draft_is_readable_by_url_but_listed_only_for_its_author(
    suite: Suite, scenario: Scenario, author: PortalClient
) -> None:
    she, colleague = (PortalClient(suite, name, Role.SECRETARY) for name in ("she", "colleague"))
    other, public = PortalClient.of_unit(suite, scenario.units[1]), PortalClient(suite)
    for writer in (author, she):
        draft = await create_draft(writer, "art_6", "尚未公开。")
        page = page_of(draft)
        assert f"/en{page}" in await writer.text(page)
        assert page in await writer.html("/proposals")
        for reader in (public, other, colleague):
            assert "尚未公开" in await reader.text(page)
            assert "<form" not in await reader.html(page)
            assert page not in await reader.html("/proposals")
        assert (await colleague.api.request("POST", f"/v1{page}/submission")).status_code == 404
        acts = await colleague.api.get("/operations/amendments/acts?resource=/v1/proposal-drafts")
        assert acts["items"] == []
        gone = await writer.submit_form(page, f"DELETE {page[1:]}")
        assert page not in await writer.html(gone.headers["location"].removeprefix("/en"))
        await public.api.get(f"/v1{page}", expect=404)


async def test_a_draft_is_submitted_only_once_and_not_from_a_stale_form(
    author: PortalClient,
) -> None:
    draft = await create_draft(author, "art_8", "第一稿。")
    seen = await form_at(author, page_of(draft))
    await (await form_at(author, edit_path(draft))).save({"changes.0.texts.zh": "第二稿。"})
    assert (await seen.send({})).status_code == 412
    path = f"/v1{page_of(draft)}"
    answers = await asyncio.gather(
        *(author.api.request("POST", f"{path}/submission") for _ in "abc")
    )
    assert sorted(answer.status_code for answer in answers) == [201, 409, 409]
    (proposal,) = (answer.json() for answer in answers if answer.is_success)
    assert page_of(proposal) in await author.html(page_of(draft))
    assert page_of(draft) not in await author.html("/proposals")
    await author.api.request("DELETE", path, expect=409)


async def test_resubmitting_after_a_validation_error_still_detects_a_concurrent_edit(
    author: PortalClient,
) -> None:
    path = edit_path(await create_draft(author, "art_8", "第一稿。"))
    form = await form_at(author, path)
    await (await form_at(author, path)).save({"changes.0.texts.zh": "同事的。"})
    for title, status in (("长" * 2000, 422), ("改正", 412), ("改正", 303)):
        answer = await form.send({"title.zh": title})
        assert answer.status_code == status
        form = Form(author, path, main_of(answer))


async def test_two_new_annexes_get_different_numbers(author: PortalClient) -> None:
    drafts = [await create_draft(author, "annex", "分支行业的规则") for _ in "ab"]
    assert "your unit alone can be enough" in await author.text(page_of(drafts[0]))
    made = [await submit_draft(author, draft) for draft in drafts]
    assert len({proposal["changes"][0]["id"] for proposal in made}) == 2
    for draft in drafts:
        assert draft["changes"][0]["id"] == "anx_1"


async def test_a_unit_can_withdraw_its_proposal_until_the_ballot_is_called(
    scenario: Scenario, author: PortalClient
) -> None:
    for supporters, status in ((1, 303), (2, 409)):
        page = page_of(
            await submit_draft(author, await create_draft(author, "art_10", "另一写法。"))
        )
        for place in range(1, supporters + 1):
            await scenario.unit(place).put(f"/v1{page}/supports")
        await scenario.unit(1).post(f"/v1{page}/abandonment", expect=403)
        assert ("Withdraw the proposal" in await author.text(page)) == (status == 303)
        assert (
            await author.submit_form(page, f"POST {page[1:]}/abandonment")
        ).status_code == status
        found = await author.api.get(f"/v1{page}")
        assert found["status"] == ("withdrawn" if status == 303 else "notice")


async def test_conflicting_proposals_link_to_each_other_and_effective_date_is_saved(
    author: PortalClient,
) -> None:
    today = date.fromisoformat((await author.api.get("/v1/register"))["as_of"])
    day = str(today + timedelta(days=200))
    form = await form_at(author, f"{NEW}&provision=art_20")
    draft = await form.save({**WORDS, "changes.0.texts.zh": "以后。", "in_force_on": day})
    assert (await form_at(author, edit_path(draft))).fields["in_force_on"] == day
    later = await submit_draft(author, draft)
    assert later["in_force_on"] == day
    alone = await author.text(page_of(later))
    assert ("it applies from" in alone, "collide" in alone) == (True, False)
    rival = await submit_draft(author, await create_draft(author, "art_20", "现在。"))
    for one, other in ((later, rival), (rival, later)):
        assert f'href="/en{page_of(other)}"' in await author.html(page_of(one))


async def test_an_article_amended_meanwhile_is_shown_before_resubmission(
    scenario: Scenario, author: PortalClient
) -> None:
    proposal = await submit_draft(author, await create_draft(author, "art_11", "我的写法。"))
    draft = await create_draft(author, "art_11", "我的写法。")
    await scenario.amend("art_11")
    again = f"/proposals?do=new&again={proposal['id']}"
    assert again.replace("&", "&amp;") in await author.html(page_of(proposal))
    assert "Submit the proposal" not in await author.text(page_of(draft))
    await author.api.post(f"/v1{page_of(draft)}/submission", expect=409)
    for path in (again, edit_path(draft)):
        form = await (await form_at(author, path)).then()
        assert "Compare: it reads 第1版之后的新条文。" in form.text
        made = await submit_draft(author, await form.save({}))
        assert (made["base_version"], made["changes"]) == (2, proposal["changes"])
