"""Factories of valid requests for the operations on amendment proposals and their ballots."""

from datetime import datetime, timedelta
from itertools import count
from typing import Any

from sqlalchemy import text

from deploy.demo.caller import if_match, path_of
from services.amendments.convention.store import get_base
from services.amendments.proposals.store.entries import members_on
from services.amendments.proposals.usecases.ballots import act_on_deadline
from shared.kernel.actor import Role
from tests.support.eventually import eventually
from tests.support.requests.world import Request, Who, World

Json = dict[str, Any]

NUMBERS = count(1)
_DUE_NOW = text("UPDATE proposals SET due_at = procedure_now() WHERE id = :id")
_HOLD = text("UPDATE proposals SET due_at = :now, data_lost_at = :now WHERE id = :id")


async def proposal_body(world: World) -> Json:
    """Return the request body for an amendment proposal with a unique text."""
    async with world.database("amendments").begin() as tx:
        base = await get_base(tx)
    texts = {"zh": f"第{next(NUMBERS)}种写法。", "en": "Another wording."}
    return {
        "base_version": base.number,
        "changes": [{"kind": "replace", "id": "art_5", "texts": texts}],
        "title": {"zh": "修改第五条"},
        "reasons": {"zh": "更为清楚。"},
    }


async def submitted_proposal(world: World, **parts: Any) -> Json:
    """Submit a proposal for the association as a secretary other than ``SECRETARY``. ``parts`` overrides request
    fields.
    """
    colleague = world.caller("colleague", Role.SECRETARY)
    made: Json = await colleague.post(
        "/v1/proposals", await proposal_body(world) | parts, expect=201
    )
    return made


async def proposal_needing_support(world: World) -> Json:
    """Create a member's amendment proposal that still needs more supporters."""
    await world.imported_member()
    await world.wait_for_rosters()
    made: Json = await world.as_(Who.OTHER).post(
        "/v1/proposals", await proposal_body(world), expect=201
    )
    return made


async def proposal_with_open_ballot(world: World, **parts: Any) -> Json:
    """Create an amendment proposal whose ballot is open.

    By default the proposal inserts a new article, so that it does not have to wait for another test's ballot.
    """
    await world.wait_for_rosters()
    async with world.database("amendments").begin() as tx:
        taken = (await get_base(tx)).text.by_id
    free = next(id for number in count(1) if (id := f"art_{number}") not in taken)
    texts = {"zh": f"第{next(NUMBERS)}条新的规定。", "en": "A new provision."}
    inserting = {"changes": [{"kind": "insert", "id": free, "texts": texts}]}
    return await _next_stage(world, await submitted_proposal(world, **inserting | parts))


async def adopted_proposal(world: World, **parts: Any) -> Json:
    """Create an adopted amendment proposal on which the members ``world.own`` and ``world.other`` have voted."""
    ballot = await proposal_with_open_ballot(world, **parts)
    for who, choice in ((Who.FULL, "for"), (Who.OTHER, "abstain")):
        await world.as_(who).request(
            "PUT", f"{path_of(ballot)}/vote", {"choice": choice}, expect=200
        )
    return await _next_stage(world, ballot)


async def _next_stage(world: World, proposal: Json) -> Json:
    """Expire the deadline of the proposal's current stage, and return the proposal once its status has changed."""
    async with world.database("amendments").begin() as tx:
        await tx.run(_DUE_NOW, id=proposal["id"])
    async with world.database("amendments").begin() as tx:
        await act_on_deadline(tx, proposal["id"])

    async def is_there() -> Json:
        shown: Json = await world.as_(Who.SECRETARY).get(path_of(proposal))
        return {} if shown["status"] in (proposal["status"], "closed") else shown

    return await eventually(is_there)


async def submit_proposal(world: World) -> Request:
    return Request("POST", "/v1/proposals", Who.SECRETARY, await proposal_body(world))


async def create_draft(world: World) -> str:
    """Create a proposal draft for the member ``world.own`` and return its API path."""
    return path_of((await world.send(await draft_proposal(world))).json())


async def draft_proposal(world: World) -> Request:
    await world.wait_for_rosters()
    return Request("POST", "/v1/proposal-drafts", Who.FULL, await proposal_body(world))


async def list_proposal_drafts(world: World) -> Request:
    await create_draft(world)
    return Request("GET", "/v1/proposal-drafts", Who.FULL)


async def rebase_changes(world: World) -> Request:
    await world.wait_for_rosters()
    body = {"base_version": 1, "changes": (await proposal_body(world))["changes"]}
    return Request("POST", "/v1/proposal-drafts/rebase", Who.FULL, body)


async def read_earliest_effective_date(world: World) -> Request:
    await world.wait_for_rosters()
    return Request("GET", "/v1/proposal-drafts/earliest-effective-date", Who.FULL)


async def read_proposal_draft(world: World) -> Request:
    return Request("GET", await create_draft(world), Who.PUBLIC)


async def list_draft_collisions(world: World) -> Request:
    return Request("GET", f"{await create_draft(world)}/collisions", Who.FULL)


async def change_proposal_draft(world: World) -> Request:
    return Request("PUT", await create_draft(world), Who.FULL, await proposal_body(world))


async def discard_proposal_draft(world: World) -> Request:
    return Request("DELETE", await create_draft(world), Who.FULL)


async def replace_draft_address(world: World) -> Request:
    return Request("POST", f"{await create_draft(world)}/new-address", Who.FULL)


async def submit_proposal_draft(world: World) -> Request:
    return Request("POST", f"{await create_draft(world)}/submission", Who.FULL)


async def enter_misprint(world: World) -> Request:
    await world.wait_for_rosters()
    body = await proposal_body(world)
    async with world.database("amendments").begin() as tx:
        words = (await get_base(tx)).text.get("art_7").texts["zh"]
    body["changes"] = [{"kind": "replace", "id": "art_7", "texts": {"zh": f"{words}。"}}]
    made = await world.as_(Who.SECRETARY).post("/v1/proposal-drafts", body, expect=201)
    return Request("POST", f"{path_of(made)}/correction", Who.SECRETARY)


async def enter_minutes(world: World) -> Request:
    path = (await enter_misprint(world)).path.replace("/correction", "/minutes")
    async with world.database("amendments").begin() as tx:
        count = {"held_on": str(tx.today), "consenting": await members_on(tx, tx.today)}
    body = {**count, "against": 0, "abstaining": 0, "minutes": "成员大会一致通过。"}
    return Request("POST", path, Who.SECRETARY, body)


async def object_to_proposal(world: World) -> Request:
    answer = await world.send(request := await enter_misprint(world))
    if answer.status_code == 202:
        answer = await world.caller("colleague", Role.SECRETARY).request(
            "POST", f"{path_of(answer.json())}/agreement"
        )
    draft = await world.as_(Who.SECRETARY).get(request.path.removesuffix("/correction"))
    return Request("PUT", f"/v1/proposals/{draft['proposal_id']}/objection", Who.FULL)


async def retract_proposal_objection(world: World) -> Request:
    return Request("DELETE", (await object_to_proposal(world)).path, Who.FULL)


async def count_open_ballots(_: World) -> Request:
    return Request("GET", "/v1/proposals/open-ballots", Who.REGISTRAR)


async def list_proposals(_: World) -> Request:
    return Request("GET", "/v1/proposals", Who.PUBLIC)


async def read_proposal(world: World) -> Request:
    return Request("GET", path_of(await adopted_proposal(world)), Who.PUBLIC)


async def read_effect(world: World) -> Request:
    return Request("GET", f"{path_of(await adopted_proposal(world))}/effect", Who.PUBLIC)


async def read_proposal_redline(world: World) -> Request:
    return Request("GET", f"{path_of(await adopted_proposal(world))}/redline", Who.PUBLIC)


async def list_collisions(world: World) -> Request:
    return Request("GET", f"{path_of(await submitted_proposal(world))}/collisions", Who.FULL)


async def list_supporters(world: World) -> Request:
    return Request("GET", f"{path_of(await proposal_needing_support(world))}/supports", Who.FULL)


async def support_proposal(world: World) -> Request:
    return Request("PUT", f"{path_of(await proposal_needing_support(world))}/supports", Who.FULL)


async def retract_support(world: World) -> Request:
    supporting = await support_proposal(world)
    await world.send(supporting)
    return Request("DELETE", supporting.path, Who.FULL)


async def withdraw_proposal(world: World) -> Request:
    return Request("POST", f"{path_of(await submitted_proposal(world))}/withdrawal", Who.SECRETARY)


async def abandon_proposal(world: World) -> Request:
    return Request(
        "POST", f"{path_of(await proposal_needing_support(world))}/abandonment", Who.OTHER
    )


async def extend_ballot(world: World) -> Request:
    ballot = await proposal_with_open_ballot(world)
    later = datetime.fromisoformat(ballot["closes_at"]) + timedelta(days=3)
    body = {"last_day": later.date().isoformat(), "reason": "机房中断。"}
    path = f"{path_of(ballot)}/extension"
    return Request("POST", path, Who.BALLOT_OFFICER, body, headers=if_match(ballot))


async def held_ballot(world: World) -> Json:
    ballot = await proposal_with_open_ballot(world)
    async with world.database("amendments").begin() as tx:
        await tx.run(_HOLD, id=ballot["id"])
    return ballot


async def confirm_ballot_count(world: World) -> Request:
    path = f"{path_of(await held_ballot(world))}/count-confirmation"
    return Request("POST", path, Who.BALLOT_OFFICER)


async def withdraw_held_ballot(world: World) -> Request:
    path = f"{path_of(await held_ballot(world))}/ballot-withdrawal"
    return Request("POST", path, Who.BALLOT_OFFICER)


async def cast_vote(world: World) -> Request:
    return Request(
        "PUT",
        f"{path_of(await proposal_with_open_ballot(world))}/vote",
        Who.FULL,
        {"choice": "for"},
    )


async def list_votes_of_unit(world: World) -> Request:
    await adopted_proposal(world)
    return Request("GET", f"/v1/votes/{world.own}", Who.FULL)


async def list_own_votes(world: World) -> Request:
    return Request("GET", f"{path_of(await adopted_proposal(world))}/vote", Who.FULL)


async def read_record(world: World) -> Request:
    return Request("GET", f"{path_of(await adopted_proposal(world))}/record", Who.PUBLIC)


async def read_promulgation_days(world: World) -> Request:
    return Request("GET", f"{path_of(await adopted_proposal(world))}/promulgation", Who.SECRETARY)


async def promulgate_proposal(world: World) -> Request:
    return Request(
        "POST", f"{path_of(await adopted_proposal(world))}/promulgation", Who.SECRETARY, {}
    )


PROPOSAL_REQUESTS = (
    submit_proposal,
    draft_proposal,
    list_proposal_drafts,
    rebase_changes,
    read_earliest_effective_date,
    read_proposal_draft,
    list_draft_collisions,
    change_proposal_draft,
    discard_proposal_draft,
    replace_draft_address,
    submit_proposal_draft,
    enter_misprint,
    enter_minutes,
    object_to_proposal,
    retract_proposal_objection,
    count_open_ballots,
    list_proposals,
    read_proposal,
    read_proposal_redline,
    read_effect,
    list_collisions,
    list_supporters,
    support_proposal,
    retract_support,
    withdraw_proposal,
    abandon_proposal,
    extend_ballot,
    confirm_ballot_count,
    withdraw_held_ballot,
    cast_vote,
    list_own_votes,
    list_votes_of_unit,
    read_record,
    read_promulgation_days,
    promulgate_proposal,
)
