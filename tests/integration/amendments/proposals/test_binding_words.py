"""The words, numbers and dates that reach a ballot are those that the author meant (Art. 27, 31)."""

from datetime import date, timedelta

from deploy.demo.caller import path_of
from tests.support.amendments.convention_changes import ADOPTION_CHANGE, IMPORTS
from tests.support.amendments.office import AmendmentsOffice, Json, a_draft

DRAFTS = "/v1/proposal-drafts"
BALLOT_DAYS = 47
"""The day of the call is followed by 15 days of notice, the day of the opening and 30 days of voting."""


def inserting(zh: str, *others: Json, **parts: object) -> Json:
    change = {"kind": "insert", "id": "art_4-1", "texts": {"zh": zh}}
    return a_draft(changes=[change, *others], **parts)


def citing(label: str) -> Json:
    return {"kind": "replace", "id": "art_3", "texts": {"zh": f"还应当遵守{label}。"}}


async def publish(office: AmendmentsOffice, draft: Json) -> None:
    published = await office.promulgate(await office.adopt(draft))
    published.raise_for_status()


async def outdate(office: AmendmentsOffice) -> None:
    """Publish version 2 with two paragraphs in Art. 5, and version 3, which changes the first."""
    await office.members(1)
    await publish(office, a_draft(zh="期限为二年。\n应当公告。"))
    await publish(office, a_draft(zh="期限为五年。\n应当公告。", base_version=2))


async def test_a_draft_for_an_earlier_version_is_saved_on_the_latest(
    office: AmendmentsOffice,
) -> None:
    await outdate(office)

    body = a_draft(zh="期限为二年。\n应当及时公告。", base_version=2)
    saved = await office.secretary.post(DRAFTS, body, 201)

    assert saved["base_version"] == 3
    assert saved["changes"][0]["texts"]["zh"] == "期限为五年。\n应当及时公告。"


async def test_a_draft_that_conflicts_with_a_later_version_is_refused(
    office: AmendmentsOffice,
) -> None:
    await outdate(office)

    body = a_draft(zh="期限为三年。\n应当公告。", base_version=2)
    refused = await office.secretary.post(DRAFTS, body, 409)

    assert (refused["code"], refused["latest_version"]) == ("base_outdated", 3)


async def test_rebasing_leaves_no_trace_in_the_audit_log(office: AmendmentsOffice) -> None:
    await office.secretary.post(f"{DRAFTS}/rebase", {"base_version": 1})

    acts = await office.secretary.get(f"/operations/amendments/acts?resource={DRAFTS}")
    assert acts["items"] == []


async def test_a_proposal_that_cites_its_new_article_conflicts_with_one_for_the_same_number(
    office: AmendmentsOffice,
) -> None:
    await office.members(1)
    games = await office.propose(draft=inserting("游戏经营者不得诱导充值。"))
    streams = await office.propose(draft=inserting("不得虚构观众人数。", citing("第四条之一")))

    rivals = await office.secretary.list_all(f"{path_of(streams)}/collisions")

    assert [rival["id"] for rival in rivals] == [games["id"]]


async def test_a_proposal_ends_when_the_number_that_it_cites_is_taken(
    office: AmendmentsOffice,
) -> None:
    await office.members(1)
    games = await office.adopt(inserting("游戏经营者不得诱导充值。"))
    streams = await office.propose(draft=inserting("不得虚构观众人数。", citing("第四条之一")))

    await office.promulgate(games)

    assert (await office.read(streams))["status"] == "overtaken"


async def test_a_draft_that_cites_a_taken_number_is_refused_until_it_cites_the_free_one(
    office: AmendmentsOffice,
) -> None:
    await office.members(1)
    await publish(office, inserting("游戏经营者不得诱导充值。"))

    body = inserting("直播。", citing("第四条之一"), base_version=2)
    refused = await office.secretary.post(DRAFTS, body, 422)
    saved = await office.secretary.post(DRAFTS, inserting("直播。", citing("第四条之二")), 201)

    assert (refused["code"], refused["free_label"]) == ("cited_number_unavailable", "第四条之二")
    assert saved["changes"][0]["id"] == "art_4-2"


async def test_a_draft_lists_the_provisions_that_cite_one_that_it_repeals(
    office: AmendmentsOffice,
) -> None:
    body = a_draft(changes=[{"kind": "repeal", "id": "art_9"}, citing("第九条")])

    saved = await office.secretary.post(DRAFTS, body, 201)

    assert saved["references_to_repealed"] == [{"source": "art_3", "target": "art_9"}]
    assert "submission" in saved["allowed_actions"]


async def day_after_ballot(office: AmendmentsOffice) -> date:
    async with office.database.begin() as tx:
        return tx.today + timedelta(days=BALLOT_DAYS)


async def test_a_draft_whose_date_precedes_the_end_of_its_ballot_cannot_be_submitted(
    office: AmendmentsOffice,
) -> None:
    earliest = await day_after_ballot(office)
    body = a_draft(in_force_on=str(earliest - timedelta(days=1)))
    draft = await office.secretary.post(DRAFTS, body, 201)

    refused = await office.secretary.post(f"{path_of(draft)}/submission", expect=409)

    assert (refused["code"], refused["earliest_on"]) == ("back_dated", str(earliest))


async def test_the_earliest_date_is_met_if_nothing_is_delayed(office: AmendmentsOffice) -> None:
    await office.members(1)
    earliest = (await office.secretary.get(f"{DRAFTS}/earliest-effective-date"))["earliest_on"]

    await publish(office, a_draft(in_force_on=earliest))

    assert (await office.public.get("/v1/convention"))["version"]["in_force_on"] == earliest


async def test_a_proposal_says_from_when_it_applies_if_an_extension_overtakes_its_date(
    office: AmendmentsOffice,
) -> None:
    await office.members(1)
    voted = await day_after_ballot(office)
    ballot = await office.open(await office.propose(draft=a_draft(in_force_on=str(voted))))
    extension = {"last_day": str(voted + timedelta(days=4)), "reason": "机房中断。"}

    extended = await office.ballot_officer.act(ballot, "extension", extension)
    await office.votes(ballot, office.current_members())
    published = (await office.promulgate(await office.count(ballot))).json()

    delayed_to = str(voted + timedelta(days=5))
    assert [shown["delayed_to"] for shown in (ballot, extended, published)] == [
        None,
        delayed_to,
        delayed_to,
    ]


def with_share(share: str) -> Json:
    text = f"第一条 守法。\n第二条 修改须经{share}以上成员同意。"
    return {"title": {"zh": "公约"}, "text": text, "in_force_on": "2020-01-01"}


async def test_a_text_with_another_share_is_imported_only_with_its_majority(
    empty: AmendmentsOffice,
) -> None:
    body = with_share("四分之三")

    refused = await empty.secretary.post(IMPORTS, body, 422)

    assert refused["code"] == "majority_not_stated"
    await empty.secretary.post(IMPORTS, body | {"rule_changes": [ADOPTION_CHANGE]}, 201)


async def test_a_dry_run_lists_the_shares_and_needs_no_majority(empty: AmendmentsOffice) -> None:
    checked = await empty.secretary.post(f"{IMPORTS}?dry_run=true", with_share("四分之三"), 201)

    assert checked["share_sentences"] == ["修改须经四分之三以上成员同意。"]


async def test_a_text_with_the_default_share_needs_no_majority(empty: AmendmentsOffice) -> None:
    await empty.secretary.post(IMPORTS, with_share("三分之二"), 201)
