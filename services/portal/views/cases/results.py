"""The published results of cases, each as an official notice (通报).

The message in the inbox carries no content. Its page shows the current edition, so a correction reaches every reader.
"""

import asyncio
from collections.abc import Iterable, Mapping

from fastapi import APIRouter, Response

from services.portal.client.cases.results import Result
from services.portal.client.lookups import RecordedMember
from services.portal.documents.result_notes import standing_label
from services.portal.documents.sanction_notice import notice_title
from services.portal.views.cases import labels
from services.portal.views.cases.provisions import citable_provisions
from services.portal.views.documents.responses import recorded_members
from services.portal.views.documents.results import choose_edition, read_editions, sanction_notice
from services.portal.web.citations import AppliedCitation
from services.portal.web.fields import RadioField, TextAreaField
from services.portal.web.forms import FORM, ActionTexts, Form
from services.portal.web.i18n import _, _l, localized
from services.portal.web.page import Back, CurrentPage, Page
from services.portal.web.params import OptionalInt
from services.portal.web.refusals import ActionUnavailable
from services.portal.web.refused_notices import read_refused_notices

router = APIRouter(prefix="/case-results")

BLOCKING = ActionTexts(
    _l("Withdraw the text"),
    _l(
        "Use this if the text was published by mistake. Once a second case officer approves, members are "
        "notified and see your reason instead. The provisions, the sanction and the name of a member in breach remain "
        "visible, and the text stays in the case file. You can then publish a corrected text."
    ),
    _l("The text has been withdrawn. To publish a new one, correct the result on the case’s page."),
)
ALL_EDITIONS = "all"


class ResultBlockingForm(Form):
    edition = RadioField(_l("Which edition?"), default=ALL_EDITIONS)
    reasons = TextAreaField(
        _l("Reason"), _l("All members can read it. Do not quote the withdrawn text."), rows=3
    )


@router.get("")
async def result_list(
    page: CurrentPage,
    q: str = "",
    provision: str = "",
    measure: str = "",
    unit: str = "",
    year: OptionalInt = None,
    cursor: str | None = None,
) -> Response:
    """List the published results that match the filters, with the members and provisions that they name."""
    results, provisions = await asyncio.gather(
        page.api.results.listing(
            cursor, q=q, provision=provision, measure=measure, unit=unit, year=year
        ),
        citable_provisions(page),
    )

    named = [result.named_member_id for result in results.items if result.named_member_id]
    members = await page.optional(recorded_members(page, named)) or {}
    return await page.render(
        "results/list.html",
        results=results,
        titles={result.number: _title_of(result, members) for result in results.items},
        standings=standing_labels(page, results.items),
        applied={
            result.number: await _applied_provisions(page, result) for result in results.items
        },
        provisions=provisions,
        labels=labels,
    )


@router.get("/{number}")
async def result_page(
    page: CurrentPage, number: int, view: str = "", edition: OptionalInt = None
) -> Response:
    """Show a published result or, with ``view=handling``, how its case was handled."""
    if view != "handling":
        return await render_result(page, number, edition=edition)

    editions, handling = await asyncio.gather(
        read_editions(page, number), page.api.results.handling(number)
    )
    return await page.render(
        "results/handling.html", result=editions[0], handling=handling, labels=labels
    )


@router.api_route("/{number}/blocking", methods=FORM)
async def withdraw_text(page: CurrentPage, number: int) -> Response:
    """Withdraw the published text of one edition of a result, or of all editions."""
    editions = await read_editions(page, number)
    # "blocking" is the API's name for withdrawing a text.
    withdrawable = [result for result in editions if "blocking" in result.allowed_actions]
    form = await page.form(ResultBlockingForm)
    # A submitted form is left to the API, which recognizes a double click.
    if not (withdrawable or form.is_submitted):
        raise ActionUnavailable(None)

    listed = editions if form.is_submitted else withdrawable
    form.edition.choices = {ALL_EDITIONS: _("All editions")} | {
        str(result.edition): _("Edition %(number)s", number=result.edition) for result in listed
    }
    form.edition.is_omitted = len(editions) == 1

    back = Back(f"case-results/{number}", editions[0].reference)
    if await form.is_valid():
        with form.sending() as api:
            edition = int(form.edition.value) if form.edition.value.isdecimal() else None
            await api.results.block(number, form.reasons.value, edition)
            return page.redirect(back.path, BLOCKING.done)

    return await page.render_form(
        form, BLOCKING, back, "results/blocking.html", editions=withdrawable
    )


async def render_result(
    page: Page,
    number: int | str,
    notice_id: str | None = None,
    is_unread: bool = False,
    edition: int | None = None,
) -> Response:
    """Render a result, by default in its current edition. ``notice_id`` is the inbox message that announced it."""
    path = f"case-results/{number}"
    editions, refused, _approval_banners = await asyncio.gather(
        read_editions(page, int(number)),
        read_refused_notices(page),
        page.load_approval_requests("cases", path),
    )

    result = choose_edition(editions, edition)
    can_withdraw = any("blocking" in published.allowed_actions for published in editions)
    return await page.render(
        "results/result.html",
        result=result,
        editions=editions,
        notice=await sanction_notice(page, editions, result),
        notice_id=notice_id,
        is_unread=is_unread,
        refused=[notice for notice in refused if notice.subject_path == path],
        proof=await page.proof_link(f"notice/{notice_id}") if notice_id else None,
        blocking=BLOCKING if can_withdraw else None,
    )


async def _applied_provisions(page: Page, result: Result) -> list[AppliedCitation]:
    return [
        await page.site.texts.applied(applied.provision, applied.convention_version)
        for applied in result.applied
    ]


def standing_labels(page: Page, results: Iterable[Result]) -> dict[int, str]:
    """Return a few words on where each result stands, by its number."""
    return {
        result.number: standing_label(result.developments, page.formats.day) for result in results
    }


def _title_of(result: Result, members: Mapping[str, RecordedMember]) -> str:
    member = members.get(result.named_member_id or "")
    return notice_title(result, localized(member.at(result.published_at).name) if member else "")
