"""Routes that open, investigate and decide a violation case (Art. 22, 23)."""

from services.cases.docket.api import (
    CaseId,
    CurrentContext,
)
from services.cases.docket.domain import acts
from services.cases.docket.domain.lifecycle import Action
from services.cases.docket.errors import (
    ACTION_ERRORS,
    DOCUMENT_ERRORS,
    STATEMENT_ERRORS,
    CapacityNotNeeded,
    CaseWaits,
    ConditionMissing,
    CrossReport,
    DoneBefore,
    EffectTooEarly,
    EntriesUnconfirmed,
    FindingsIncomplete,
    HasAnotherCapacity,
    HearingTermRuns,
    NamesSecretUnit,
    NotARecordedLetter,
    NotDecided,
    NotHeardOnThis,
    NotHeardYet,
    NotServed,
    OutsidersOnlyJudge,
    PaperNotDelivered,
    ReceiptOutOfRange,
    SourceUnknown,
    TermOver,
    TookPart,
    WrongCapacity,
)
from services.cases.docket.schemas.bodies import MarkLetterInError, Statement
from services.cases.docket.schemas.views import MatterOut
from services.cases.docket.usecases.error_marks import mark_letter
from services.cases.officers.errors import RepresentsUnit
from services.cases.violations.api.routers import ACCUSES, case_router
from services.cases.violations.errors import (
    ConductInFuture,
    OutsideMembership,
    ProvisionRepealed,
    RespondentNotCovered,
    UnknownProvision,
)
from services.cases.violations.schemas import (
    AssignOfficer,
    Decide,
    JoinToCase,
    MakeFindings,
    OpenCase,
    RecordCaseLetter,
    Respond,
    Serve,
)
from services.cases.violations.usecases import (
    decision,
    investigation,
    letters,
    officers,
)
from shared.http.declarations import declares
from shared.http.responses.etags import IfMatch, RequiredIfMatch
from shared.http.routes.document_numbers import NUMBER_ERRORS

router = case_router()


@router.post(
    "",
    status_code=201,
    summary="Open a violation case on the association's initiative",
    openapi_extra=ACCUSES,
)
@declares(
    *DOCUMENT_ERRORS,
    ConductInFuture,
    OutsideMembership,
    ProvisionRepealed,
    RespondentNotCovered,
    SourceUnknown,
    UnknownProvision,
    WrongCapacity,
    etag=True,
    location=True,
)
async def open_violation_case(body: OpenCase, ctx: CurrentContext) -> MatterOut:
    """Opens a case without a formal report, for example after a tip, an inspection or a withdrawn report. `source_id`
    identifies the matter that led to it. A self-assessment must be the respondent's own, and then needs no review.
    """
    return await ctx.matter(
        await investigation.open_own_case(
            ctx.tx,
            ctx.actor,
            respondent=body.respondent,
            content=body.reasons(),
            conduct=[allegation.conduct() for allegation in body.allegations],
            source_id=body.source_id,
        ),
        created=True,
    )


@router.post("/{id}/assignment", summary="Assign yourself to a violation case")
@declares(
    *ACTION_ERRORS,
    CapacityNotNeeded,
    CrossReport,
    HasAnotherCapacity,
    NamesSecretUnit,
    OutsidersOnlyJudge,
    RepresentsUnit,
    TookPart,
    etag=True,
)
async def assign_case_officer(id: CaseId, body: AssignOfficer, ctx: CurrentContext) -> MatterOut:
    """Makes you the case's investigator, decider or reviewer; these must be three different people. You replace the
    previous officer in that capacity. That officer is notified, as is the respondent if the allegations have been
    served.

    An officer who opened the case, wrote its allegations or published its result cannot decide or review it. A replaced
    officer can take the case back. An external person appointed for this case (`POST /v1/officers`) can decide or
    review it.
    """
    return await ctx.matter(
        await officers.assign_officer(ctx.tx, id, ctx.actor, body.content(acts.Assignment))
    )


@router.post(
    "/{id}/service",
    summary="Formally deliver the allegations to the accused member",
    openapi_extra=ACCUSES,
)
@declares(
    *STATEMENT_ERRORS,
    *NUMBER_ERRORS,
    ConductInFuture,
    NamesSecretUnit,
    OutsideMembership,
    ProvisionRepealed,
    RespondentNotCovered,
    UnknownProvision,
    etag=True,
)
async def serve_allegations(id: CaseId, body: Serve, ctx: CurrentContext) -> MatterOut:
    """Formally sends the allegations to the respondent, who can then read them and their documents. This starts the
    respondent's deadline, `violation.response_term`.
    """
    conduct = None
    if body.allegations is not None:
        conduct = [allegation.conduct() for allegation in body.allegations]
    return await ctx.matter(
        await investigation.serve_allegations(ctx.tx, id, ctx.actor, body.reasons(), conduct)
    )


@router.post("/{id}/response", summary="Respond to the allegations or findings")
@declares(*STATEMENT_ERRORS, NotServed, etag=True)
async def answer_allegations(id: CaseId, body: Respond, ctx: CurrentContext) -> MatterOut:
    """Adds the respondent's statement to the case. The respondent can submit any number of statements. The case
    proceeds after the deadline, or as soon as a statement is marked `complete`.
    """
    return await ctx.enter(id, Action.RESPONSE, body)


@router.post("/{id}/incoming-letter", summary="Record the accused member's letter")
@declares(
    *STATEMENT_ERRORS,
    DoneBefore,
    NamesSecretUnit,
    NotDecided,
    NotServed,
    ReceiptOutOfRange,
    TermOver,
    etag=True,
)
async def record_case_letter(id: CaseId, body: RecordCaseLetter, ctx: CurrentContext) -> MatterOut:
    """Adds a statement or a request for reconsideration that came by post. Available to case officers. The entry has
    the member's id, and `received_on` and `is_in_time` in its details. The member is notified; only officers see who
    recorded the letter. A recorded statement is never `complete`.

    A request for reconsideration must have arrived within `violation.reconsideration_term`. The member then has at least
    `violation.response_term` to add to it. It puts a membership cancellation on hold if it arrived before the day on
    which the membership ends, and is recorded at most seven days after that day. The register then undoes the ending.
    `stay` in the entry's details says which applies. You can then no longer review the case, and the other case officers
    are notified.

    A text that names a reporter is refused (`names_secret_unit`), because it may be the reporter's letter. Never remove
    the name: the member would see which one is missing. Check the sender, and repeat the request with `is_verbatim`.
    The titles of the documents are always checked.
    """
    return await ctx.matter(
        await letters.record_letter(
            ctx.tx,
            case_id=id,
            action=Action(body.action),
            actor=ctx.actor,
            content=body.reasons(),
            received_on=body.received_on,
            is_verbatim=body.is_verbatim,
        )
    )


@router.post("/{id}/letter-in-error", summary="Mark a recorded letter as entered in error")
@declares(DoneBefore, NotARecordedLetter, WrongCapacity, etag=True)
async def mark_letter_in_error(
    id: CaseId, body: MarkLetterInError, ctx: CurrentContext
) -> MatterOut:
    """Hides a recorded letter and its scans from the member, for example because another member sent it. Available to
    case officers, in any status. Officers still see the letter, and decisions no longer quote it.

    The docket gets a `reminder` with `letter_in_error` in its details, followed by an internal `note` with the reason.
    The member and the other case officers are notified. The status, the deadlines and any stay of a cancellation are
    unchanged, so the review of a marked appeal goes on. If a mark is wrong, record the letter again.
    """
    return await ctx.matter(await mark_letter(ctx.tx, id, ctx.actor, body.entry, body.reason))


@router.post("/{id}/session", summary="Record an oral hearing")
@declares(*STATEMENT_ERRORS, NamesSecretUnit, etag=True)
async def record_hearing(id: CaseId, body: Statement, ctx: CurrentContext) -> MatterOut:
    """Adds the minutes of a hearing to the case. The respondent and the association can read them."""
    return await ctx.enter(id, Action.SESSION, body)


@router.post("/{id}/note", summary="Add an internal note to a violation case")
@declares(*STATEMENT_ERRORS, etag=True)
async def add_note(id: CaseId, body: Statement, ctx: CurrentContext) -> MatterOut:
    """Adds a note that only case officers can read. A note can also record a referral to a state authority
    (Art. 25).

    Send the case's `ETag` in `If-Match`, so that a submission which has arrived since stays in the agenda. The note is
    added in any case.
    """
    return await ctx.enter(id, Action.NOTE, body)


@router.post("/{id}/findings", summary="Record the findings of an investigation")
@declares(
    *STATEMENT_ERRORS,
    FindingsIncomplete,
    NamesSecretUnit,
    NotHeardYet,
    NotServed,
    OutsideMembership,
    PaperNotDelivered,
    ProvisionRepealed,
    UnknownProvision,
    etag=True,
)
async def make_findings(
    id: CaseId, body: MakeFindings, expected: RequiredIfMatch, ctx: CurrentContext
) -> MatterOut:
    """Records one finding for each allegation, after the respondent has had the opportunity to be heard. This starts
    the respondent's deadline for comments, `violation.hearing_term`.
    """
    content = body.content(acts.Findings)
    return await ctx.matter(
        await investigation.make_findings(ctx.tx, id, ctx.actor, content, expected)
    )


@router.post("/{id}/returning", summary="Return a case to the investigator")
@declares(*STATEMENT_ERRORS, etag=True)
async def return_case(
    id: CaseId, body: Statement, expected: IfMatch, ctx: CurrentContext
) -> MatterOut:
    """Sends the case back for further investigation. The decider can do this if the findings are insufficient."""
    return await ctx.enter(id, Action.RETURNING, body, expected)


@router.post("/{id}/decision", summary="Decide a violation case and its sanction")
@declares(
    *STATEMENT_ERRORS,
    *NUMBER_ERRORS,
    CaseWaits,
    ConditionMissing,
    EffectTooEarly,
    EntriesUnconfirmed,
    FindingsIncomplete,
    HearingTermRuns,
    NamesSecretUnit,
    NotHeardOnThis,
    NotHeardYet,
    NotServed,
    PaperNotDelivered,
    TookPart,
    etag=True,
)
async def decide_case(
    id: CaseId, body: Decide, expected: RequiredIfMatch, ctx: CurrentContext
) -> MatterOut:
    """Records the decision, imposing one of the two measures (sanctions) or none. A measure requires a breach and an
    adverse effect, both verified (Art. 23).

    Use `findings` to override individual findings of the investigator in the respondent's favor.
    """
    return await ctx.matter(
        await decision.decide(ctx.tx, id, ctx.actor, body.content(acts.Decision), expected)
    )


@router.post("/{id}/discontinuance", summary="Discontinue a violation case without a decision")
@declares(*STATEMENT_ERRORS, CaseWaits, NamesSecretUnit, TookPart, etag=True)
async def discontinue_case(
    id: CaseId, body: Statement, expected: RequiredIfMatch, ctx: CurrentContext
) -> MatterOut:
    """Ends a case that was opened by mistake. You must not be the officer who opened it or wrote its allegations.

    If the allegations have been served, you must still publish a result. Otherwise, the respondent never learns of the
    case, and its reports are screened again.
    """
    content = body.content(acts.Discontinuance)
    return await ctx.matter(await decision.discontinue(ctx.tx, id, ctx.actor, content, expected))


@router.post("/{id}/joining", summary="Merge a violation case into another case")
@declares(*STATEMENT_ERRORS, CaseWaits, NamesSecretUnit, NotServed, SourceUnknown, etag=True)
async def join_cases(
    id: CaseId, body: JoinToCase, expected: RequiredIfMatch, ctx: CurrentContext
) -> MatterOut:
    """Merges this case into another case about the same facts. The other case continues, with the reports of both.
    It lists the respondent's statements in this case as `merged-statements`.

    To carry over allegations from this case, serve them in the other case. If the decider of the other case opened or
    served this one, that assignment ends, and a `note` with `removed_decider` in its details says so.
    """
    content = body.content(acts.CaseJoining)
    return await ctx.matter(
        await investigation.join_cases(ctx.tx, id, ctx.actor, content, expected)
    )
