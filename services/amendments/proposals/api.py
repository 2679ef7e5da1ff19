"""``/v1/proposals`` and ``/v1/votes``: proposals, ballots, and the voting history of a unit (Art. 27, 29)."""

import asyncio
from datetime import datetime
from typing import Annotated, Any, Literal

from fastapi import APIRouter, Depends, Query, Request, Response
from fastapi.responses import StreamingResponse
from pydantic import Field

from services.amendments.context import AmendmentsContext, CurrentContext
from services.amendments.convention.domain.changes import apply
from services.amendments.convention.errors import (
    BackDated,
    ChangesNotApplicable,
    ConventionNotImported,
    InForceTooLate,
)
from services.amendments.convention.schemas.parts import PROPOSAL_ID
from services.amendments.convention.schemas.texts import RedlineOut
from services.amendments.convention.store import get_version
from services.amendments.proposals.domain.allowed_actions import Standing
from services.amendments.proposals.domain.entry_record import entry_record
from services.amendments.proposals.domain.lifecycle import ProposalAction, ProposalStatus
from services.amendments.proposals.domain.proposal import Proposal
from services.amendments.proposals.domain.vote import Choice
from services.amendments.proposals.errors import (
    AnnexNumberTaken,
    BaseOutdated,
    ExtensionNotLater,
    ExtensionTooLong,
    NotOnTheRoll,
    NotSupporting,
    NotTheOrgansProposal,
    NotYourProposal,
    OfficerVotes,
    OtherProposalFirst,
    ProposerExtends,
    ProposerPromulgates,
    RosterNotReady,
    VoterExtends,
    VotingClosed,
    VotingNotOpen,
)
from services.amendments.proposals.schemas.proposals import (
    ExtendBallot,
    Promulgate,
    ProposalOut,
    SubmitProposal,
    SupporterOut,
)
from services.amendments.proposals.schemas.records import BallotRecordOut, EntryRecordOut
from services.amendments.proposals.schemas.votes import CastVote, OwnVotesOut, ReceiptOut
from services.amendments.proposals.store import views
from services.amendments.proposals.store.proposals import get_proposal
from services.amendments.proposals.store.rivals import rivals_of
from services.amendments.proposals.store.views import BALLOTS_OF_UNIT
from services.amendments.proposals.store.votes import get_votes
from services.amendments.proposals.usecases import ballots, proposals, votes
from services.amendments.proposals.usecases.promulgations import promulgate
from services.amendments.proposals.usecases.records import record_head, record_pieces
from services.amendments.proposals.usecases.votes import Cast
from shared.db.database import Database
from shared.db.rows import from_row
from shared.db.rulebooks import find_rulebook
from shared.http.access import Access, MemberNotNamed, NoMandate, RepresentedNow, role
from shared.http.bodies import LARGE_JSON
from shared.http.declarations import declares
from shared.http.dependencies import CurrentActor, id_path
from shared.http.etags import IfMatch, RequiredIfMatch
from shared.http.group_commit import BatchAccess, GroupCommits, mandates_in_batch
from shared.http.paging import CurrentPager, Page
from shared.http.route import ServiceRoute
from shared.http.views import LONG_AGO, URL, SubjectOut, View, shown
from shared.http.withheld import WithheldOut, leads_to
from shared.kernel.actor import READS_ALL, Former, Role, Scope, subject_of
from shared.kernel.errors import NotFound
from shared.kernel.lifecycle import NotAllowedNow

READERS = Access(
    roles=frozenset({Role.SECRETARY, Role.BALLOT_OFFICER, Role.AUTHORITY}),
    scope=Scope.VOTE,
    systems=True,
)


class ProposalsContext(AmendmentsContext):
    """Shows proposals. One becomes public when its ballot is counted."""

    @property
    def sees_all(self) -> bool:
        """Whether the caller can also see proposals without a counted ballot."""
        actor = self.actor
        return actor.member_id is not None or actor.must_choose or actor.has(*READERS.roles)

    async def row(self, proposal_id: str) -> Any:
        """The row of a proposal. Raises NotFound, also if the caller may not see the proposal."""
        decided = not self.sees_all
        row = await views.read_proposal(self.db, self.actor, proposal_id, decided=decided)
        if row is None:
            raise NotFound
        return row

    async def proposal(self, proposal_id: str, *, created: bool = False) -> ProposalOut:
        """One proposal. Raises NotFound."""
        shown = await self.listed_proposal(await self.row(proposal_id))
        self.versioned(shown, shown.version)
        return self.created(shown) if created else shown

    async def proposals(self, rows: Page[Any]) -> Page[ProposalOut]:
        """A page of proposals."""
        items = [await self.listed_proposal(row) for row in rows.items]
        return Page(items=items, next_cursor=rows.next_cursor)

    async def listed_proposal(self, row: Any) -> ProposalOut:
        """A proposal in a list."""
        proposal = from_row(Proposal, row)
        standing, status = from_row(Standing, row), proposal.status_at(row.now)
        actions = standing.open_to(self.actor, proposal, status)
        if ProposalAction.EXTENSION in actions:
            rulebook = await find_rulebook(self.db, proposal.rule.basis.rulebook_version)
            if rulebook and not proposal.can_be_extended(rulebook, self.db.zone):
                actions.remove(ProposalAction.EXTENSION)
        acts_for_unit = self.actor.member_id is not None and not self.actor.only_reads
        if acts_for_unit and proposal.takes_objections(row.now):
            actions.append("objection-retraction" if row.objects else "objection")
        shown = ProposalOut.of(proposal, row, actions, self.url, self.db.zone)
        withheld = standing.withheld_from(self.actor, proposal, status)
        shown.withheld_actions = WithheldOut.all_of(withheld)
        return shown


CurrentProposalsContext = Annotated[ProposalsContext, Depends(ProposalsContext.of_request)]

PROPOSING, VOTING, READING = "Propose amendments", "Vote", "Read proposals"
EVERYONE = Access(public=True, scope=Scope.VOTE, systems=True)
PROPOSERS = Access(roles=frozenset({Role.SECRETARY}), scope=Scope.VOTE, seen_by=READERS)
UNITS = Access(scope=Scope.VOTE, systems=True, seen_by=READERS)
VOTERS = BatchAccess(scope=Scope.VOTE, seen_by=READERS)
SECRETARY = role(Role.SECRETARY, seen_by=READERS)
OFFICER = role(Role.BALLOT_OFFICER, seen_by=READERS)

router = APIRouter(
    prefix="/v1/proposals", dependencies=[Depends(LARGE_JSON)], route_class=ServiceRoute
)
votes_router = APIRouter(prefix="/v1/proposals", route_class=ServiceRoute)

ProposalId = Annotated[str, id_path("prp")]


async def _database(request: Request) -> Database:
    database: Database = request.app.state.database
    return database


@router.post(
    "",
    dependencies=[Depends(PROPOSERS)],
    status_code=201,
    summary="Propose an amendment",
    tags=[PROPOSING],
    openapi_extra=leads_to(ProposerPromulgates(), Role.SECRETARY),
)
@declares(
    AnnexNumberTaken,
    BackDated,
    BaseOutdated,
    ChangesNotApplicable,
    ConventionNotImported,
    InForceTooLate,
    etag=True,
    location=True,
)
async def submit_proposal(body: SubmitProposal, ctx: CurrentProposalsContext) -> ProposalOut:
    """The secretary proposes for the organ, a representative for a member.

    A member's proposal needs supporters: by default, one tenth of all members for an amendment, and one member for an annex.
    As soon as there are enough, the ballot is called. The content of a proposal cannot be changed after its submission.
    To read it and show it to others first, use `POST /v1/proposal-drafts`.
    """
    proposal = await proposals.submit_proposal(ctx.tx, ctx.actor, body.base_version, body.draft())
    return await ctx.proposal(proposal.id, created=True)


@router.get("", dependencies=[Depends(EVERYONE)], summary="Proposals", tags=[READING])
@declares(MemberNotNamed)
async def list_proposals(
    ctx: CurrentProposalsContext,
    pager: CurrentPager,
    status: Annotated[
        ProposalStatus | None, Query(description="Only proposals with this status.")
    ] = None,
    open_to_me: Annotated[
        bool,
        Query(description="Only proposals that your unit can still support or vote on."),
    ] = False,
) -> Page[ProposalOut]:
    """Newest first. Members, the organ and the authority see all proposals, others only those with a counted ballot."""
    if open_to_me and ctx.actor.must_choose:
        raise MemberNotNamed
    given: dict[str, Any] = {"status": status.value} if status else {}
    rows = await pager.page(
        ctx.db,
        views.proposals_shown(
            decided=not ctx.sees_all, status=status is not None, open_to_me=open_to_me
        ),
        lambda row: row,
        **views.caller(ctx.actor),
        **given,
    )
    return await ctx.proposals(rows)


@router.get(
    "/{proposal_id}", dependencies=[Depends(EVERYONE)], summary="A proposal", tags=[READING]
)
@declares(NotFound)
async def read_proposal(proposal_id: ProposalId, ctx: CurrentProposalsContext) -> ProposalOut:
    """The proposal with its ballot. Nothing about the votes is shown before the ballot closes."""
    return await ctx.proposal(proposal_id)


@router.get(
    "/{proposal_id}/redline",
    dependencies=[Depends(EVERYONE)],
    summary="The changes in a proposal, word by word",
    tags=[READING],
)
@declares(NotFound)
async def read_proposal_redline(
    proposal_id: ProposalId, ctx: CurrentProposalsContext
) -> RedlineOut:
    """The proposed text compared with the version on which the proposal is based."""
    proposal = from_row(Proposal, await ctx.row(proposal_id))
    base = (await get_version(ctx.db, proposal.base_version)).text
    return await RedlineOut.of(base, await asyncio.to_thread(apply, base, proposal.draft.changes))


@router.get(
    "/{proposal_id}/collisions",
    dependencies=[Depends(READERS)],
    summary="Other proposals that change the same paragraphs or rules",
    tags=[READING],
)
async def list_collisions(
    proposal_id: ProposalId, ctx: CurrentProposalsContext, pager: CurrentPager
) -> Page[ProposalOut]:
    """Members can vote on all of these proposals. The one with the most votes becomes law and ends the others. With equal votes,
    that is the one that was proposed first. No ballot opens on a paragraph that an adopted amendment is about to change.

    Proposals that change different paragraphs of a provision, or insert provisions under the same number, all become law.
    """
    rivals = await rivals_of(ctx.db, from_row(Proposal, await ctx.row(proposal_id)))
    rows = await pager.page(
        ctx.db,
        views.proposals_shown(decided=False, among=True),
        lambda row: row,
        **views.caller(ctx.actor),
        ids=[rival.id for rival in rivals],
    )
    return await ctx.proposals(rows)


@router.get(
    "/{proposal_id}/supports",
    dependencies=[Depends(READERS)],
    summary="The members that support a proposal",
    tags=[READING],
)
async def list_supporters(
    proposal_id: ProposalId, ctx: CurrentProposalsContext, pager: CurrentPager
) -> Page[SupporterOut]:
    """In the order in which they declared their support."""
    await get_proposal(ctx.db, proposal_id)
    return await pager.page(ctx.db, views.SUPPORTERS_SHOWN, SupporterOut.from_row, id=proposal_id)


@router.put(
    "/{proposal_id}/supports",
    dependencies=[Depends(UNITS)],
    summary="Support a proposal",
    tags=[PROPOSING],
)
@declares(NotAllowedNow, etag=True)
async def support_proposal(proposal_id: ProposalId, ctx: CurrentProposalsContext) -> ProposalOut:
    """You support the proposal for your unit. As soon as there are enough supporters, the ballot is called."""
    await proposals.support_proposal(ctx.tx, proposal_id, ctx.actor)
    return await ctx.proposal(proposal_id)


@router.delete(
    "/{proposal_id}/supports",
    dependencies=[Depends(UNITS)],
    summary="Take back your support",
    tags=[PROPOSING],
)
@declares(NotAllowedNow, NotSupporting, etag=True)
async def retract_support(proposal_id: ProposalId, ctx: CurrentProposalsContext) -> ProposalOut:
    """Possible until the ballot is called. If no supporter is left, the proposal is `withdrawn` for good."""
    await proposals.retract_support(ctx.tx, proposal_id, ctx.actor)
    return await ctx.proposal(proposal_id)


@router.post(
    "/{proposal_id}/withdrawal",
    dependencies=[Depends(SECRETARY)],
    summary="Withdraw a proposal of the organ",
    tags=[PROPOSING],
)
@declares(NotAllowedNow, NotTheOrgansProposal, etag=True)
async def withdraw_proposal(
    proposal_id: ProposalId, expected: IfMatch, ctx: CurrentProposalsContext
) -> ProposalOut:
    """Possible until the ballot opens."""
    await proposals.withdraw_proposal(ctx.tx, proposal_id, expected)
    return await ctx.proposal(proposal_id)


@router.post(
    "/{proposal_id}/abandonment",
    dependencies=[Depends(UNITS)],
    summary="Withdraw a proposal of your unit",
    tags=[PROPOSING],
)
@declares(NotAllowedNow, NotYourProposal, etag=True)
async def abandon_proposal(proposal_id: ProposalId, ctx: CurrentProposalsContext) -> ProposalOut:
    """Possible until the ballot is called, also if other units support it. The proposal is then `withdrawn` for good."""
    await proposals.abandon_proposal(ctx.tx, proposal_id, ctx.actor)
    return await ctx.proposal(proposal_id)


@router.post(
    "/{proposal_id}/extension",
    dependencies=[Depends(OFFICER)],
    summary="Extend a ballot",
    tags=[VOTING],
    openapi_extra=leads_to(OfficerVotes(), Role.BALLOT_OFFICER),
)
@declares(
    ExtensionNotLater, ExtensionTooLong, NotAllowedNow, ProposerExtends, VoterExtends, etag=True
)
async def extend_ballot(
    proposal_id: ProposalId,
    body: ExtendBallot,
    expected: RequiredIfMatch,
    ctx: CurrentProposalsContext,
) -> ProposalOut:
    """The extension applies to all units. All extensions together can last at most `ballot.extension_term`.

    An officer who proposed or supported the amendment, or voted on it, cannot extend the ballot.
    """
    await ballots.extend_ballot(
        ctx.tx, proposal_id, body.last_day, body.reason, ctx.actor, expected
    )
    return await ctx.proposal(proposal_id)


@router.get(
    "/{proposal_id}/vote", dependencies=[Depends(UNITS)], summary="Your unit's votes", tags=[VOTING]
)
async def list_own_votes(proposal_id: ProposalId, ctx: CurrentProposalsContext) -> OwnVotesOut:
    """All votes of your unit with their receipts, newest first. The response is 404 if your unit has not voted."""
    return OwnVotesOut.of_all(await get_votes(ctx.db, proposal_id, ctx.own_member))


@votes_router.put(
    "/{proposal_id}/vote", summary="Vote", tags=[VOTING], dependencies=[Depends(VOTERS)]
)
@declares(NotOnTheRoll, OfficerVotes, RosterNotReady, VotingClosed, VotingNotOpen)
async def cast_vote(
    commits: GroupCommits,
    actor: CurrentActor,
    proposal_id: ProposalId,
    body: CastVote,
    represented: Annotated[RepresentedNow, Depends(mandates_in_batch)],
) -> ReceiptOut:
    """You vote for your unit. You can change the vote until the ballot closes, and only the last vote counts (Art. 27).

    To abstain has the effect of a vote against. After the close, all votes of each unit are in the public record.

    The response is the receipt of the stored vote. A repeated vote with the same choice returns the same receipt.
    """
    # ``take_votes`` gets this vote together with those that arrive with it, in one transaction.
    try:
        receipt = await commits.submit(votes.take_votes, proposal_id, Cast(actor, body.choice))
    except NotFound:
        # The batch knows only voters. To a system that reads the ballot, 404 would not be true.
        if actor.member_id in await represented(subject_of(actor), READS_ALL, Former.NOBODY, None):
            raise NoMandate from None
        raise
    return ReceiptOut.of(proposal_id, receipt)


@router.get(
    "/{proposal_id}/record",
    dependencies=[Depends(EVERYONE)],
    summary="The public record of the ballot",
    tags=[READING],
    response_model=None,
    responses={
        200: {
            "description": "The record. Recount it with `gongyue verify`, or by the recipe in `/docs/proofs`.",
            "model": BallotRecordOut | EntryRecordOut,
        },
    },
)
@declares(NotFound)
async def read_record(
    proposal_id: ProposalId,
    ctx: CurrentProposalsContext,
    database: Annotated[Database, Depends(_database)],
) -> Response:
    """The roll, the rule, all votes with their hash chain, the result and the seal.

    The response is 404 until the votes have been counted. A proposal that was adopted `without_ballot` has a record of
    another `format`, without votes.
    """
    proposal = await get_proposal(ctx.db, proposal_id)
    if proposal.entry and proposal.opened_at is None:
        return Response(entry_record(proposal), media_type="application/json")
    pieces = record_pieces(database, proposal_id, record_head(proposal))
    return StreamingResponse(pieces, media_type="application/json")


@router.post(
    "/{proposal_id}/promulgation",
    dependencies=[Depends(SECRETARY)],
    summary="Promulgate an adopted amendment",
    tags=[PROPOSING],
)
@declares(
    BackDated,
    ChangesNotApplicable,
    ConventionNotImported,
    InForceTooLate,
    NotAllowedNow,
    OtherProposalFirst,
    ProposerPromulgates,
    etag=True,
)
async def promulgate_proposal(
    proposal_id: ProposalId,
    expected: IfMatch,
    ctx: CurrentProposalsContext,
    body: Promulgate | None = None,
) -> ProposalOut:
    """The amendment becomes the next version of the convention, with what other amendments have changed since.

    If nobody promulgates it, it takes effect by itself on the day after `promulgate_by`. Under the two-person rule
    (`organ.four_eyes`), it cannot begin later than that, unless the proposal names its first day. Without that rule, you can
    choose any day within `promulgation.in_force_term`. Of two that collide, only the one with more votes can be promulgated.

    If another amendment has inserted a provision under the same number since the submission, this one gets the next number.
    Versions that begin later are published once more, with this amendment in their text. A secretary who proposed or supported
    the amendment cannot promulgate it.
    """
    day = body.in_force_on if body else None
    await promulgate(ctx.tx, proposal_id, ctx.actor, day, expected)
    return await ctx.proposal(proposal_id)


VOTE_HISTORY_READERS = Access(
    public=True, scope=Scope.VOTE, systems=True, own="member_id", former=True
)

unit_votes_router = APIRouter(prefix="/v1/votes", tags=["Vote"], route_class=ServiceRoute)


class UnitVoteOut(View):
    """A ballot on whose roll the unit stands, and its vote that counts. `url`: the proposal."""

    model_config = shown(
        {
            "object": "vote",
            "url": f"{URL}/proposals/{PROPOSAL_ID}",
            "title_zh": "修改第十三条",
            "title_en": "Amend Article 13",
            "opened_at": LONG_AGO,
            "choice": "for",
            "acted_at": LONG_AGO,
            "subject": None,
        }
    )

    object: Literal["vote"] = "vote"
    url: str
    title_zh: str | None
    title_en: str | None
    opened_at: datetime
    choice: Annotated[Choice | None, Field(description="Null if the unit has not voted.")]
    acted_at: datetime | None
    subject: Annotated[
        SubjectOut | None, Field(description="Who voted for it. Only the unit itself sees this.")
    ]


@unit_votes_router.get(
    "/{member_id}", dependencies=[Depends(VOTE_HISTORY_READERS)], summary="How a unit voted"
)
async def list_votes_of_unit(
    member_id: Annotated[str, id_path("mem")], ctx: CurrentContext, pager: CurrentPager
) -> Page[UnitVoteOut]:
    """The latest ballot first. Everyone sees counted ballots, whose records are public. Only the unit itself sees the others."""
    is_own = ctx.actor.member_id == member_id

    def view(row: Any) -> UnitVoteOut:
        return UnitVoteOut.from_row(
            row,
            object="vote",
            url=f"{ctx.url}/v1/proposals/{row.id}",
            title_zh=row.draft.title.get("zh"),
            title_en=row.draft.title.get("en"),
            subject=SubjectOut.of(row.acted_by) if is_own and row.acted_by else None,
        )

    return await pager.page(ctx.db, BALLOTS_OF_UNIT, view, member_id=member_id, is_own=is_own)
