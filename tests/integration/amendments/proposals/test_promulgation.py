"""Adopted amendments take effect automatically, and no officer can choose between conflicting ones (Art. 27, 31).

Setup steps raise ``SetupFailed`` or ``UnexpectedResponse``. A failed assertion in a test means that its rule is broken.
"""

from dataclasses import dataclass
from datetime import date, timedelta
from typing import Any

import pytest
import pytest_asyncio

from deploy.demo.caller import path_of
from tests.support.amendments.convention_changes import ADOPTION_CHANGE, INITIATIVE_CHANGE
from tests.support.amendments.office import AmendmentsOffice, Json, a_draft
from tests.support.suite import status_and_code

POSTPONED = "amendments.proposal.postponed.v1"
DOCUMENT_NUMBER = {"document_number": "No. 7"}


class SetupFailed(Exception):
    """A proposal did not reach the status that the test starts from."""


def require_status(proposal: Json, status: str) -> Json:
    if proposal["status"] != status:
        raise SetupFailed(f"expected the status {status!r}: {proposal}")
    return proposal


async def adopt(office: AmendmentsOffice, draft: Json | None = None) -> Json:
    return require_status(await office.adopt(draft), "adopted")


async def count_as_adopted(office: AmendmentsOffice, ballot: Json) -> Json:
    return require_status(await office.count(ballot), "adopted")


async def enact(office: AmendmentsOffice, draft: Json, **promulgation: str) -> Json:
    """Adopt a draft, promulgate it as the second secretary, and return the proposal."""
    adopted = await adopt(office, draft)
    return await office.second_secretary.post(f"{path_of(adopted)}/promulgation", promulgation)


async def open_and_vote(office: AmendmentsOffice, *ballots: tuple[Json, int]) -> list[Json]:
    """Open a ballot for each ``(draft, votes)`` pair, cast that many votes in favor, and return the proposals."""
    proposals = [await office.propose(draft=draft) for draft, _ in ballots]
    for proposal, (_, votes) in zip(proposals, ballots, strict=True):
        await office.votes(await office.open(proposal), office.current_members()[:votes])
    return proposals


async def advance_to(office: AmendmentsOffice, instant: str) -> None:
    await office.at(instant)
    while await office.run_timer("proposals"):
        pass


async def pass_deadline(office: AmendmentsOffice, proposal: Json) -> None:
    await advance_to(office, (await office.read(proposal))["due_at"])


def in_days(office: AmendmentsOffice, days: int) -> str:
    return str(office.register.today + timedelta(days=days))


async def provision_text(office: AmendmentsOffice, id: str = "art_5", on: str = "") -> str:
    """Return the Chinese text of a provision, as it is in force today or on the given date."""
    convention = await office.public.get(f"/v1/convention?on={on}" if on else "/v1/convention")
    texts = {provision["id"]: provision["texts"]["zh"] for provision in convention["provisions"]}
    return str(texts[id])


# Conflicting amendments


@pytest_asyncio.fixture(loop_scope="session")
async def weak_and_strong(office: AmendmentsOffice) -> list[Json]:
    """Two open ballots on Art. 5, with two and three of three votes in favor."""
    await office.members(3)
    return await open_and_vote(
        office, (a_draft(zh="弱。"), 2), (a_draft(zh="强。", title={"zh": "多数案"}), 3)
    )


@pytest_asyncio.fixture(loop_scope="session")
async def first_and_rival(office: AmendmentsOffice) -> list[Json]:
    """An amendment of Art. 5 that all three members adopted, and a later ballot on Art. 5 with two votes so far."""
    await office.members(3)
    (first,) = await open_and_vote(office, (a_draft(zh="先。"), 3))
    (rival,) = await open_and_vote(office, (a_draft(zh="后。"), 2))
    return [await count_as_adopted(office, first), rival]


async def test_conflicting_ballots_list_each_other_as_collisions(
    office: AmendmentsOffice, weak_and_strong: list[Json]
) -> None:
    weak, strong = weak_and_strong

    for proposal, rival in ((weak, strong), (strong, weak)):
        collisions = await office.secretary.get(f"{path_of(proposal)}/collisions")
        assert [collision["id"] for collision in collisions["items"]] == [rival["id"]]


async def test_conflicting_amendment_with_fewer_votes_must_wait_for_the_other(
    office: AmendmentsOffice, weak_and_strong: list[Json]
) -> None:
    weak, strong = weak_and_strong
    await count_as_adopted(office, weak)

    refused = await office.promulgate(weak)

    assert status_and_code(refused) == (409, "other_proposal_first")
    assert refused.json()["proposal_id"] == strong["id"]
    agenda = (await office.secretary.get("/v1/amendments-agenda?days=90"))["items"]
    assert {due["title_zh"]: (due["then"], due["waits_for"]) for due in agenda} == {
        "多数案": ("promulgation", None),
        "修改公约（须待“多数案”）": ("overtaking", "other_proposal"),
    }


async def test_conflicting_amendment_with_more_votes_takes_effect_automatically(
    office: AmendmentsOffice, weak_and_strong: list[Json]
) -> None:
    weak = await count_as_adopted(office, weak_and_strong[0])
    last_day = date.fromisoformat(weak["promulgate_by"])

    await advance_to(office, weak["due_at"])

    assert await provision_text(office) == "强。"
    assert (await office.read(weak))["status"] == "overtaken"
    version = (await office.public.get("/v1/convention"))["version"]
    assert version["in_force_on"] == str(last_day + timedelta(days=1))


async def test_amendment_cannot_be_promulgated_while_a_conflicting_ballot_is_open(
    office: AmendmentsOffice, first_and_rival: list[Json]
) -> None:
    first, _ = first_and_rival

    refused = await office.promulgate(first)

    assert status_and_code(refused) == (409, "other_proposal_first")


async def test_only_the_amendment_with_more_votes_is_offered_for_promulgation(
    office: AmendmentsOffice, weak_and_strong: list[Json]
) -> None:
    await count_as_adopted(office, weak_and_strong[0])

    weak, strong = [await office.second_secretary.get(path_of(one)) for one in weak_and_strong]

    assert (weak["allowed_actions"], weak["waits_for"]) == ([], strong["id"])
    assert (strong["allowed_actions"], strong["waits_for"]) == (["promulgation"], None)


async def test_the_public_does_not_learn_of_the_uncounted_ballot_that_an_amendment_waits_for(
    office: AmendmentsOffice, first_and_rival: list[Json]
) -> None:
    first, _ = first_and_rival

    assert (await office.public.get(path_of(first)))["waits_for"] is None


async def test_an_overtaken_proposal_names_the_winner_and_no_unrelated_amendment(
    office: AmendmentsOffice,
) -> None:
    await office.members(1)
    winner, unrelated = await open_and_vote(
        office, (a_draft(zh="胜。", title={"zh": "胜出案"}), 1), (a_draft("art_6"), 1)
    )
    await count_as_adopted(office, winner)
    loser = await office.propose(draft=a_draft(zh="负。"))

    for adopted in (unrelated, winner):
        (await office.promulgate(adopted)).raise_for_status()

    (ended,) = await office.announced("amendments.proposal.ended.v1")
    assert (await office.read(loser))["overtaken_by"] == winner["id"]
    assert ended["other_title_zh"] == "胜出案"


@pytest.mark.slow
async def test_adopted_amendment_postpones_a_new_conflicting_ballot_until_it_overtakes_it(
    office: AmendmentsOffice, first_and_rival: list[Json]
) -> None:
    first, rival = first_and_rival
    third = await office.propose(draft=a_draft(zh="再后。"))

    await advance_to(office, third["due_at"])
    await office.certify(third)

    assert (await office.read(third))["status"] == "notice"
    (postponement,) = await office.announced(POSTPONED)
    assert postponement["proposal_id"] == third["id"]
    assert postponement["waits"] == "ballot"

    await pass_deadline(office, first)

    assert await provision_text(office) == "先。"
    assert {(await office.read(loser))["status"] for loser in (rival, third)} == {"overtaken"}


async def extend_by_60_days(office: AmendmentsOffice, ballot: Json) -> None:
    await office.execute(
        "UPDATE proposals SET due_at = due_at + interval '60 days' WHERE id = :id", id=ballot["id"]
    )


async def test_promulgation_is_postponed_when_a_conflicting_ballot_is_extended(
    office: AmendmentsOffice,
) -> None:
    """The adopted amendment waits until the rival ballot closes. The rival fails, and the amendment takes effect."""
    await office.members(3)
    first, rival = await open_and_vote(office, (a_draft(zh="先。"), 2), (a_draft(zh="后。"), 1))
    await extend_by_60_days(office, rival)
    adopted = await count_as_adopted(office, first)

    await advance_to(office, adopted["due_at"])

    (postponement,) = await office.announced(POSTPONED)
    waiting, rival = await office.read(first), await office.read(rival)
    assert postponement["waits"] == "promulgation"
    assert postponement["due_on"] == waiting["promulgate_by"]
    assert waiting["due_at"] == rival["closes_at"]

    await advance_to(office, waiting["due_at"])

    assert await provision_text(office) == "先。"
    assert (await office.read(rival))["status"] == "rejected"


@pytest.mark.slow
async def test_amendment_with_fewest_votes_is_dropped_if_only_two_of_three_fit(
    office: AmendmentsOffice,
) -> None:
    """Each amendment deletes a different one of three paragraphs. Neither the timer nor a secretary can choose which is
    dropped.
    """
    await office.members(6)
    await enact(office, a_draft(zh="甲。\n乙。\n丙。"))
    votes_by_text = {"乙。\n丙。": 4, "甲。\n丙。": 5, "甲。\n乙。": 6}
    ballots = [(a_draft(zh=zh, base_version=2), votes) for zh, votes in votes_by_text.items()]
    weakest, *_ = await open_and_vote(office, *ballots)
    await count_as_adopted(office, weakest)

    refused = await office.promulgate(weakest)

    assert status_and_code(refused) == (409, "other_proposal_first")

    await pass_deadline(office, weakest)

    assert await provision_text(office) == "甲。"
    assert (await office.read(weakest))["status"] == "overtaken"


# Effective dates

# The version numbers after an urgent amendment has overtaken a scheduled one.
ORIGINAL, SCHEDULED, URGENT, COMBINED = 1, 2, 3, 4


@dataclass(frozen=True)
class ScheduledAmendment:
    """A promulgated amendment that changes Art. 27 from ``old_text`` to ``new_text`` on ``day``."""

    proposal: Json
    day: str
    old_text: str
    new_text: str


def art_27_draft(text: str, **parts: Any) -> Json:
    """Return a draft that replaces Art. 27. It must list the rules that the article states."""
    return a_draft("art_27", text, rule_changes=[ADOPTION_CHANGE, INITIATIVE_CHANGE], **parts)


def urgent_draft(scheduled: ScheduledAmendment) -> Json:
    """Return a draft without an effective date that adds a first paragraph to the scheduled text."""
    return art_27_draft(f"紧急。\n{scheduled.new_text}", base_version=2)


@pytest_asyncio.fixture(loop_scope="session")
async def scheduled(office: AmendmentsOffice) -> ScheduledAmendment:
    """Version 2, which adds a last paragraph to Art. 27 and takes effect 300 days after it was proposed."""
    await office.members(1)
    old_text, day = await provision_text(office, "art_27"), in_days(office, 300)
    new_text = f"{old_text}\n后来。"

    adopted = await adopt(office, art_27_draft(new_text, in_force_on=day))
    await pass_deadline(office, adopted)

    promulgated = require_status(await office.read(adopted), "promulgated")
    return ScheduledAmendment(promulgated, day, old_text, new_text)


@pytest_asyncio.fixture(loop_scope="session")
async def follow_up(office: AmendmentsOffice, scheduled: ScheduledAmendment) -> Json:
    """An adopted amendment that rewords the scheduled paragraph. An urgent amendment has been promulgated since."""
    draft = art_27_draft(f"{scheduled.old_text}\n改后。", base_version=2)
    (proposal,) = await open_and_vote(office, (draft, 1))
    await enact(office, urgent_draft(scheduled))
    return require_status(await office.read(proposal), "adopted")


async def test_a_proposal_cannot_set_an_effective_date_too_far_ahead(
    office: AmendmentsOffice,
) -> None:
    await office.members(1)
    draft = a_draft(in_force_on=in_days(office, 400))

    refused = await office.secretary.request("POST", "/v1/proposals", draft)

    assert status_and_code(refused)[1] == "in_force_too_late"


async def test_an_amendment_cannot_take_effect_before_the_date_that_the_members_voted_for(
    office: AmendmentsOffice,
) -> None:
    await office.members(1)
    adopted = await adopt(office, a_draft(in_force_on=in_days(office, 300)))

    refused = await office.promulgate(adopted, in_days(office, 5))

    assert status_and_code(refused) == (409, "back_dated")


async def test_an_urgent_amendment_applies_before_a_scheduled_one(
    office: AmendmentsOffice, scheduled: ScheduledAmendment
) -> None:
    await enact(office, urgent_draft(scheduled))

    assert await provision_text(office, "art_27") == f"紧急。\n{scheduled.old_text}"
    assert await provision_text(office, "art_27", scheduled.day) == f"紧急。\n{scheduled.new_text}"


async def versions_by_number(office: AmendmentsOffice) -> dict[int, Json]:
    versions = (await office.public.get("/v1/convention/versions"))["items"]
    return {version["version"]: version for version in versions}


@pytest.mark.slow
async def test_a_scheduled_version_is_replaced_by_one_that_follows_the_urgent_version(
    office: AmendmentsOffice, scheduled: ScheduledAmendment
) -> None:
    urgent = await enact(office, urgent_draft(scheduled))

    assert urgent["convention_version"] == URGENT
    assert (await office.read(scheduled.proposal))["convention_version"] == COMBINED
    versions = await versions_by_number(office)
    assert list(versions) == [COMBINED, URGENT, SCHEDULED, ORIGINAL], "newest first"
    assert {n: (v["previous"], v["replaced_by"]) for n, v in versions.items() if n != ORIGINAL} == {
        SCHEDULED: (ORIGINAL, COMBINED),
        URGENT: (ORIGINAL, None),
        COMBINED: (URGENT, None),
    }


@pytest.mark.slow
async def test_an_urgent_version_does_not_bring_the_scheduled_rulebook_forward(
    office: AmendmentsOffice, scheduled: ScheduledAmendment
) -> None:
    await enact(office, urgent_draft(scheduled))

    rulebook = {n: v["rulebook_version"] for n, v in (await versions_by_number(office)).items()}
    assert rulebook[URGENT] == rulebook[ORIGINAL]
    assert rulebook[SCHEDULED] == rulebook[COMBINED] == rulebook[ORIGINAL] + 1


@pytest.mark.slow
async def test_the_history_of_an_article_omits_a_replaced_version(
    office: AmendmentsOffice, scheduled: ScheduledAmendment
) -> None:
    await enact(office, urgent_draft(scheduled))

    history = await office.public.get("/v1/convention/articles/27/history")

    assert [entry["version"]["version"] for entry in history["entries"]] == [1, 3, 4]


@pytest.mark.slow
async def test_an_amendment_of_a_scheduled_paragraph_waits_for_its_effective_date(
    office: AmendmentsOffice, scheduled: ScheduledAmendment, follow_up: Json
) -> None:
    refused = (await office.promulgate(follow_up, in_days(office, 0))).json()

    assert refused["code"] == "back_dated"
    assert refused["earliest_on"] == scheduled.day

    await pass_deadline(office, follow_up)

    text_on_that_day = await provision_text(office, "art_27", scheduled.day)
    assert text_on_that_day == f"紧急。\n{scheduled.old_text}\n改后。"


@pytest.mark.slow
async def test_an_amendment_of_a_scheduled_paragraph_takes_effect_with_it_by_default(
    office: AmendmentsOffice, scheduled: ScheduledAmendment, follow_up: Json
) -> None:
    days = await office.second_secretary.get(f"{path_of(follow_up)}/promulgation")

    published = (await office.promulgate(follow_up)).raise_for_status().json()

    version = (await versions_by_number(office))[published["convention_version"]]
    assert days["earliest_on"] == days["latest_on"] == version["in_force_on"] == scheduled.day


@pytest.mark.slow
async def test_scheduled_versions_are_announced_on_their_day_unless_they_were_replaced(
    office: AmendmentsOffice, scheduled: ScheduledAmendment, follow_up: Json
) -> None:
    """Version 4 has replaced version 2, and the follow-up amendment becomes version 5."""
    await pass_deadline(office, follow_up)

    await office.at(f"{scheduled.day}T12:00:00+08:00")
    await office.run_timer("versions")

    events = await office.announced("amendments.convention.came_into_force.v1")
    assert [event["version"] for event in events] == [4, 5]


async def store_without_deadline_as_an_earlier_release_did(office: AmendmentsOffice) -> None:
    await office.execute("UPDATE proposals SET due_at = NULL, remind_at = NULL")


async def test_amendment_left_unpublished_by_an_earlier_release_gets_a_new_deadline(
    office: AmendmentsOffice,
) -> None:
    """The secretary gets the full 30 days and one reminder. Then the amendment is promulgated automatically."""
    await office.members(1)
    adopted = await adopt(office)
    await store_without_deadline_as_an_earlier_release_did(office)

    long_after_the_usual_deadline = f"{in_days(office, 200)}T12:00:00+08:00"
    await advance_to(office, long_after_the_usual_deadline)

    renewed = await office.read(adopted)
    assert renewed["status"] == "adopted"
    assert renewed["promulgate_by"] >= in_days(office, 30)
    assert len(await office.announced("amendments.proposal.promulgation_due.v1")) == 1

    await advance_to(office, renewed["due_at"])

    assert await provision_text(office) == "新的条文。"


# Document numbers


@pytest_asyncio.fixture(loop_scope="session")
async def numbered(office: AmendmentsOffice) -> Json:
    """An amendment that a secretary promulgated as No. 7."""
    await office.members(3)
    return await enact(office, a_draft(), **DOCUMENT_NUMBER)


@pytest_asyncio.fixture(loop_scope="session")
async def next_amendment(office: AmendmentsOffice, numbered: Json) -> Json:
    """An amendment that was adopted after No. 7, and is not yet promulgated."""
    return await adopt(office, a_draft(zh="再改。", base_version=numbered["convention_version"]))


async def test_only_an_officer_gives_a_promulgation_a_document_number(
    office: AmendmentsOffice, numbered: Json, next_amendment: Json
) -> None:
    await pass_deadline(office, next_amendment)

    automatic = await office.read(next_amendment)
    assert numbered["document_number"] == "No. 7"
    assert automatic["status"] == "promulgated"
    assert automatic["document_number"] is None


async def test_a_document_number_that_is_taken_is_refused_and_the_next_is_suggested(
    office: AmendmentsOffice, next_amendment: Json
) -> None:
    path = f"{path_of(next_amendment)}/promulgation"

    refused = await office.second_secretary.request("POST", path, DOCUMENT_NUMBER)

    assert status_and_code(refused) == (409, "document_number_taken")
    assert refused.json()["next_number"] == "No. 8"


@pytest.mark.slow
async def test_search_by_document_number_ignores_case_and_punctuation(
    office: AmendmentsOffice, numbered: Json, next_amendment: Json
) -> None:
    await pass_deadline(office, next_amendment)

    matches = await office.public.list_all("/v1/proposals?document_number=no7")

    assert [proposal["id"] for proposal in matches] == [numbered["id"]]
