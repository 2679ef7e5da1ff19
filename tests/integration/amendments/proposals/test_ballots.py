"""Ballots: the voter roll, extensions, reminders and counting (Art. 27)."""

from datetime import datetime
from typing import Any

import httpx
import pytest
import pytest_asyncio

from deploy.demo.caller import Caller, if_match, path_of
from services.amendments.proposals.errors import UnknownProposalOfRoll
from services.amendments.proposals.store.votes import non_voters
from shared.contracts.membership import Ending
from shared.kernel.actor import Role, Scope, Subject
from shared.kernel.ids import new_id
from shared.stores.roster.changes import rebuild_roster
from tests.support.amendments.office import AmendmentsOffice, Json, a_draft
from tests.support.suite import ISSUER, status_and_code
from tests.unit.amendments.ballots import verify_record

ROLL_REQUESTED = "amendments.roll.requested.v1"
FAR_FUTURE = "2127-01-01"


@pytest_asyncio.fixture(loop_scope="session")
async def ballot(office: AmendmentsOffice) -> Json:
    """An open ballot of three members."""
    await office.members(3)
    return await office.open()


async def test_officers_see_how_many_members_on_the_roll_cannot_vote_online(office):
    (voter,) = await office.members(1)
    await office.members(2, Scope.CASES)

    ballot = await office.open()

    assert ballot["voters_without_access"] == 2
    assert (await office.as_member(voter).get(path_of(ballot)))["voters_without_access"] is None


async def test_cancelling_the_membership_of_an_opponent_does_not_let_a_rejected_amendment_become_law(
    office: AmendmentsOffice,
) -> None:
    """Two of four units vote in favor. The unit that voted against loses its membership, but the result is still two of
    four.
    """
    units = await office.members(4)
    ballot = await office.open()
    await office.votes(ballot, units[:2])
    await office.vote(ballot, units[2], "against")

    await office.end_membership(units[2], Ending.CANCELLED)
    decided = await office.count(ballot)

    assert decided["status"] == "rejected"
    assert decided["tally"] == {
        "units": 4,
        "consenting": 2,
        "against": 1,
        "abstaining": 0,
        "needed": 3,
        "reached": False,
    }
    assert status_and_code(await office.promulgate(decided)) == (409, "not_allowed_now")


async def test_the_vote_of_a_unit_that_left_still_counts(office: AmendmentsOffice) -> None:
    """10 of 15 units vote in favor, which is exactly two thirds. One of them leaves before the ballot closes."""
    units = await office.members(15)
    ballot = await office.open()
    await office.votes(ballot, units[:10])
    await office.end_membership(units[0])
    decided = await office.count(ballot)
    assert (decided["status"], decided["tally"]["consenting"]) == ("adopted", 10)


async def vote_unanimously_and_wait_for_the_close(
    office: AmendmentsOffice, ballot: Json
) -> list[Json]:
    """Return the receipts. The timer that counts the votes has not run yet."""
    receipts = await office.votes(ballot, office.current_members())
    await office.at(ballot["closes_at"])
    return receipts


@pytest.mark.slow
async def test_voting_ends_at_the_closing_time_even_before_the_count(
    office: AmendmentsOffice, ballot: Json
) -> None:
    await vote_unanimously_and_wait_for_the_close(office, ballot)

    late_vote = await office.vote(ballot, office.current_members()[0], "against")

    assert status_and_code(late_vote) == (409, "voting_closed")
    assert (await office.read(ballot))["status"] == "closed"


async def test_a_ballot_gets_a_verifiable_result_without_any_other_service(
    office: AmendmentsOffice, ballot: Json
) -> None:
    """No events are delivered after the opening."""
    first, second, _ = await vote_unanimously_and_wait_for_the_close(office, ballot)

    assert await office.run_timer("proposals") == 1

    decided = await office.read(ballot)
    assert decided["status"] == "adopted"
    record = await office.public.get(f"{path_of(ballot)}/record")
    assert verify_record(record, receipts=[first, second], seal=decided["seal"]).errors == []


@pytest.mark.slow
async def test_the_event_of_a_result_carries_its_seal_its_count_and_the_url_of_its_record(
    office: AmendmentsOffice, ballot: Json
) -> None:
    await office.votes(ballot, office.current_members())

    decided = await office.count(ballot)

    (event,) = await office.announced("amendments.proposal.decided.v1")
    assert event["seal"] == decided["seal"]
    assert event["consenting"] == 3
    assert event["record_url"] == f"{path_of(ballot)}/record"


async def test_only_units_that_have_been_members_since_the_opening_can_vote(
    office: AmendmentsOffice,
) -> None:
    early = await office.members(2)
    ballot = await office.open()
    (late,) = await office.members(1)
    assert (ballot["needed"]["needed"], ballot["needed"]["of"]) == (2, 2)
    assert status_and_code(await office.vote(ballot, late)) == (403, "not_on_the_roll")
    await office.end_membership(early[0])
    office.register.accede(early[0])
    office.register.appoint(early[0], Subject(ISSUER, f"rep of {early[0]}"), Scope.VOTE)
    await office.sync_roster()
    assert status_and_code(await office.vote(ballot, early[0])) == (403, "not_on_the_roll")


@pytest_asyncio.fixture(loop_scope="session")
async def awaiting_roll(office: AmendmentsOffice) -> Json:
    """A proposal whose notice period has ended, and whose roll was requested. The roster has two members."""
    await office.members(2)
    proposal = await office.propose()
    await office.at(proposal["due_at"])
    await office.run_timer("proposals")
    return proposal


@pytest.mark.slow
async def test_the_roll_is_not_requested_again_when_the_timer_runs_again(
    office: AmendmentsOffice, awaiting_roll: Json
) -> None:
    await office.run_timer("proposals")

    assert len(await office.announced(ROLL_REQUESTED)) == 1


async def certify_a_roll_with_a_member_that_the_roster_lacks(
    office: AmendmentsOffice, proposal: Json
) -> None:
    office.register.accede()
    await office.certify(proposal)


async def test_a_ballot_opens_only_when_the_roster_matches_the_certified_roll(
    office: AmendmentsOffice, awaiting_roll: Json
) -> None:
    await certify_a_roll_with_a_member_that_the_roster_lacks(office, awaiting_roll)
    assert (await office.read(awaiting_roll))["status"] == "notice"

    await office.sync_roster()
    await office.run_timer("proposals")

    opened = await office.read(awaiting_roll)
    assert opened["status"] == "open"
    assert opened["needed"]["of"] == 3


@pytest.mark.slow
async def test_a_repeated_roll_does_not_open_the_ballot_again(
    office: AmendmentsOffice, awaiting_roll: Json
) -> None:
    await certify_a_roll_with_a_member_that_the_roster_lacks(office, awaiting_roll)
    await office.sync_roster()
    await office.run_timer("proposals")  # opens the ballot

    await office.certify(awaiting_roll)

    assert len(await office.announced("amendments.proposal.opened.v1")) == 1


async def test_a_roll_for_an_unknown_proposal_is_refused(office: AmendmentsOffice) -> None:
    with pytest.raises(UnknownProposalOfRoll):
        await office.certify({"id": new_id("prp")})


async def lose_from_roster(office: AmendmentsOffice, unit: str) -> None:
    await office.scalar("DELETE FROM roster_periods WHERE member_id = :unit RETURNING 1", unit=unit)


async def assert_the_roster_is_being_rebuilt(office: AmendmentsOffice) -> None:
    assert await office.scalar("SELECT is_rebuilt FROM roster_state")


async def test_an_incomplete_roster_is_rebuilt_before_a_ballot_opens(
    office: AmendmentsOffice,
) -> None:
    """The certified roll shows that a member is missing in the roster."""
    units = await office.members(3)
    proposal = await office.propose()
    await office.at(proposal["due_at"])
    await office.run_timer("proposals")
    await lose_from_roster(office, units[2])

    await office.certify(proposal)
    assert (await office.read(proposal))["status"] == "notice"
    await assert_the_roster_is_being_rebuilt(office)

    await office.sync_roster(again=True)
    await office.certify(proposal)
    assert (await office.read(proposal))["status"] == "open"


async def rebuild_the_roster_up_to(office: AmendmentsOffice, members: int) -> None:
    """Start a rebuild, and replay only the first members. Each has two changes: its accession and a mandate."""
    async with office.database.begin() as tx:
        await rebuild_roster(tx)
    async with office.database.begin() as tx:
        await office.apply_changes(tx, office.register.changes[: 2 * members])


async def assert_two_of_30_supporters_do_not_call_a_ballot(
    office: AmendmentsOffice, proposal: Json, second_supporter: str
) -> None:
    """Two would be more than a tenth of the incomplete roster."""
    path = f"{path_of(proposal)}/supports"
    await office.as_member(second_supporter).request("PUT", path, expect=200)
    assert (await office.read(proposal))["status"] == "gathering"


async def test_supporters_and_votes_are_not_counted_while_the_roster_is_rebuilt(
    office: AmendmentsOffice,
) -> None:
    units = await office.members(30)
    ballot = await office.open()
    proposal = await office.propose(office.as_member(units[0]), a_draft("art_6"))

    await rebuild_the_roster_up_to(office, members=5)

    await assert_two_of_30_supporters_do_not_call_a_ballot(office, proposal, units[1])
    assert status_and_code(await office.vote(ballot, units[0])) == (409, "roster_not_ready")

    await office.sync_roster(again=True)
    assert (await office.vote(ballot, units[0])).status_code == 200


async def test_supporters_are_not_counted_against_a_roster_that_has_lost_members(
    office: AmendmentsOffice,
) -> None:
    """The rows of both supporters are still there, and would be more than a tenth."""
    units = await office.members(30)
    proposal = await office.propose(office.as_member(units[0]), a_draft("art_6"))
    await office.execute("DELETE FROM roster_periods WHERE member_id = ANY (:ids)", ids=units[5:])
    async with office.database.begin() as tx:
        await rebuild_roster(tx)

    await assert_two_of_30_supporters_do_not_call_a_ballot(office, proposal, units[1])


async def request_extension(officer: Caller, ballot: Json, last_day: str) -> httpx.Response:
    body = {"last_day": last_day, "reason": "停电"}
    return await officer.request(
        "POST", f"{path_of(ballot)}/extension", body, headers=if_match(ballot)
    )


async def extend_to_the_limit(office: AmendmentsOffice, ballot: Json) -> Json:
    """Extend the ballot as the ballot officer, to the latest day that the API names."""
    too_long = await request_extension(office.ballot_officer, ballot, FAR_FUTURE)
    extended = await request_extension(office.ballot_officer, ballot, too_long.json()["latest_on"])
    return dict(extended.raise_for_status().json())


async def test_an_officer_who_proposed_supported_or_voted_cannot_extend_the_ballot(
    office: AmendmentsOffice,
) -> None:
    """This also applies if the officer did so with a token as a member's representative."""
    proposer, supporter, voter, *_ = await office.members(11)
    proposal = await office.propose(office.as_member(proposer))
    await office.as_member(supporter).request("PUT", f"{path_of(proposal)}/supports", expect=200)
    ballot = await office.open(proposal)
    await office.votes(ballot, [voter])

    for unit, code in (
        (proposer, "proposer_extends"),
        (supporter, "proposer_extends"),
        (voter, "voter_extends"),
    ):
        officer = office.app.as_(f"rep of {unit}", Role.BALLOT_OFFICER)
        refused = await request_extension(officer, ballot, FAR_FUTURE)
        assert status_and_code(refused) == (403, code)


async def test_a_ballot_can_be_extended_only_up_to_the_limit(
    office: AmendmentsOffice, ballot: Json
) -> None:
    too_long = await request_extension(office.ballot_officer, ballot, FAR_FUTURE)

    assert status_and_code(too_long) == (422, "extension_too_long")
    assert "extension" in (await office.ballot_officer.get(path_of(ballot)))["allowed_actions"]

    extended = await extend_to_the_limit(office, ballot)

    (listed,) = await office.ballot_officer.list_all("/v1/proposals")
    assert "extension" not in extended["allowed_actions"] + listed["allowed_actions"]


async def test_an_extension_is_recorded_and_changes_the_closing_time_on_later_receipts_only(
    office: AmendmentsOffice, ballot: Json
) -> None:
    early_voter, late_voter, _ = office.current_members()
    await office.votes(ballot, [early_voter])

    extended = await extend_to_the_limit(office, ballot)

    assert extended["closes_at"] > ballot["closes_at"] == extended["announced_closes_at"]
    assert [extension["reason"] for extension in extended["extensions"]] == ["停电"]

    (before,) = (await office.as_member(early_voter).get(f"{path_of(ballot)}/vote"))["items"]
    (after,) = await office.votes(ballot, [late_voter])
    assert before["closes_at"] == ballot["closes_at"]
    assert after["closes_at"] == extended["closes_at"]


async def test_an_officer_who_extended_the_ballot_cannot_vote(
    office: AmendmentsOffice, ballot: Json
) -> None:
    await extend_to_the_limit(office, ballot)
    unit = office.current_members()[0]
    office.register.appoint(unit, Subject(ISSUER, "ballot officer"), Scope.VOTE)
    await office.sync_roster()

    same_person = office.app.as_("ballot officer", member=unit)
    vote = await same_person.request("PUT", f"{path_of(ballot)}/vote", {"choice": "for"})

    assert status_and_code(vote) == (403, "officer_votes")


async def test_votes_are_confirmed_by_a_timer_and_not_at_once(
    office: AmendmentsOffice, ballot: Json
) -> None:
    """An event for each vote would reveal how many units have voted."""
    (receipt,) = await office.votes(ballot, office.current_members()[:1])

    assert await office.announced("amendments.proposal.votes_cast.v1") == []
    assert await office.run_timer("confirmations") == 1
    (confirmation,) = await office.announced("amendments.proposal.votes_cast.v1")
    assert confirmation["voters"] == [{"member_id": receipt["unit"]}]


async def next_reminder_at(office: AmendmentsOffice) -> Any:
    """Return the time of the only ballot's next reminder, or None."""
    return await office.scalar("SELECT remind_at FROM proposals")


async def test_members_that_have_not_voted_are_reminded_three_times(
    office: AmendmentsOffice, ballot: Json
) -> None:
    """The second reminder comes three days before the close, and the third on the last day."""
    voter, non_voter, former_member = office.current_members()
    await office.votes(ballot, [voter])
    await office.at(await next_reminder_at(office))
    await office.end_membership(former_member)

    assert await office.run_timer("reminders") == 1
    assert await office.run_timer("reminders") == 0, "the reminder was repeated"
    (reminder,) = await office.announced("amendments.proposal.reminder_due.v1")
    assert reminder["non_voters"] == [{"member_id": non_voter}]

    closes_at = datetime.fromisoformat(reminder["closes_at"])
    for days_left in (3, 0):
        next_at = await next_reminder_at(office)
        assert (closes_at - next_at).days == days_left
        await office.at(next_at)
        assert await office.run_timer("reminders") == 1

    assert await next_reminder_at(office) is None
    assert len(await office.announced("amendments.proposal.reminder_due.v1")) == 3


async def annul_all_three_entries(office: AmendmentsOffice) -> list[str]:
    """Return the units: one that then gets a new entry, one whose entry is restored, and one that stays out."""
    replaced, restored, gone = office.current_members()
    for unit in (replaced, restored, gone):
        office.register.end(unit, entered_by_mistake=True)
    office.register.reinstate(restored)
    office.register.accede(replaced)
    office.register.appoint(replaced, Subject(ISSUER, f"rep of {replaced}"), Scope.VOTE)
    await office.sync_roster()
    return [replaced, restored, gone]


async def assert_only_units_that_are_members_again_can_vote(
    office: AmendmentsOffice, ballot: Json, replaced: str, restored: str, gone: str
) -> None:
    assert (await office.as_member(replaced).get(path_of(ballot)))["allowed_actions"] == ["vote"]
    async with office.database.begin() as tx:
        assert await non_voters(tx, ballot["id"]) == sorted([replaced, restored])

    await office.votes(ballot, [replaced, restored])
    assert status_and_code(await office.vote(ballot, gone)) == (404, "not_found")


async def assert_the_result_counts_all_three_units(office: AmendmentsOffice, ballot: Json) -> None:
    decided = await office.count(ballot)

    assert (decided["tally"]["consenting"], decided["tally"]["units"]) == (2, 3)
    assert decided["annulled_entries"] == 2, "only the restored entry is no longer annulled"
    record = await office.public.get(f"{path_of(ballot)}/record")
    assert verify_record(record, seal=decided["seal"]).errors == []


async def test_a_unit_whose_entry_was_annulled_stays_on_the_roll_and_votes_only_as_a_member_again(
    office: AmendmentsOffice, ballot: Json
) -> None:
    units = await annul_all_three_entries(office)

    await assert_only_units_that_are_members_again_can_vote(office, ballot, *units)
    await assert_the_result_counts_all_three_units(office, ballot)


async def test_a_registrar_learns_how_many_ballots_are_open(office: AmendmentsOffice) -> None:
    registrar = office.app.as_("registrar", Role.REGISTRAR)
    await office.members(1)
    ballot = await office.open()
    assert await registrar.get("/v1/proposals/open-ballots") == {"count": 1}
    await office.at(ballot["closes_at"])
    assert await registrar.get("/v1/proposals/open-ballots") == {"count": 0}


async def test_a_ballot_waits_while_there_are_no_members(office: AmendmentsOffice) -> None:
    (only_member,) = await office.members(1)
    proposal = await office.propose()
    office.register.end(only_member, entered_by_mistake=True)
    await office.sync_roster()

    await office.at(proposal["due_at"])
    await office.certify(proposal)
    assert (await office.read(proposal))["status"] == "notice"

    await office.members(2)
    await office.certify(proposal)
    assert (await office.read(proposal))["status"] == "open"
