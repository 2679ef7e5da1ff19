"""How to join, the list of applications, and an application's page."""

import asyncio

from fastapi import APIRouter, Response

from services.portal.client.lookups import Rulebook, Term
from services.portal.client.membership.applications import Application
from services.portal.views.documents.applications import CAN_BE_SIGNED
from services.portal.views.joining.application_forms import (
    ACTIONS,
    DELETE_DOCUMENT,
    DOCUMENTS,
    GROUNDS,
    NEW,
)
from services.portal.web.i18n import _, ngettext, pgettext
from services.portal.web.page import PublicPage
from services.portal.web.progress import Stage, progress_line

router = APIRouter()

CURRENT_STAGE = {"submitted": "review", "returned": "review", "approved": "signature"}


@router.get("/join")
async def how_to_join(page: PublicPage) -> Response:
    rulebook = await page.optional(page.site.texts.rulebook())
    return await page.render(
        "applications/join.html",
        review_term=term_text(rulebook, "application.review_term"),
        signature_term=term_text(rulebook, "application.signature_term"),
        new=NEW,
    )


@router.get("/applications")
async def application_list(
    page: PublicPage, status: str = "", q: str = "", cursor: str | None = None
) -> Response:
    applications = await page.api.applications.listing(cursor, status=status, q=q)
    return await page.render("applications/list.html", applications=applications, new=NEW)


@router.get("/applications/{id}")
async def application_page(page: PublicPage, id: str) -> Response:
    application, documents, rulebook, _approval_banners = await asyncio.gather(
        page.api.applications.get(id),
        page.api.applications.documents(id),
        page.optional(page.site.texts.rulebook()),
        page.load_approval_requests("membership", f"applications/{id}"),
    )
    names, officers = await asyncio.gather(
        # The members that had the applicant's identifier before it was corrected.
        page.member_names(application.formerly_used_by or ()),
        page.officer_names([application.decided_by.sub] if application.decided_by else []),
    )

    return await page.render(
        "applications/application.html",
        application=application,
        documents=documents.items,
        stages=stages_of(application),
        sectors=rulebook.sector_names if rulebook else {},
        retention=term_text(rulebook, "keeping.applications"),
        names=names,
        decided_by=next(iter(officers.values()), ""),
        actions=ACTIONS,
        add_documents=DOCUMENTS,
        delete_document=DELETE_DOCUMENT,
        grounds=GROUNDS,
        can_be_signed=CAN_BE_SIGNED,
    )


def stages_of(application: Application) -> list[Stage]:
    """Build the progress line. It ends early if the application did not lead to membership."""
    labels = {
        "application": pgettext("stage", "Application"),
        "review": pgettext("application stage", "Review"),
        "signature": pgettext("application stage", "Signature"),
        "membership": pgettext("stage", "Membership"),
    }
    endings = {
        "refused": pgettext("application stage", "Refusal"),
        "retracted": pgettext("application stage", "Withdrawal"),
        "closed": pgettext("application stage", "Closure"),
    }
    if application.status in endings:
        labels = {"application": labels["application"], "end": endings[application.status]}

    dates = {
        "application": application.created_at,
        "review": application.decided_at,
        "signature": application.signed_at,
        "membership": application.signed_at,
        "end": application.decided_at if application.reasons else application.updated_at,
    }
    return progress_line(labels, CURRENT_STAGE.get(application.status), dates)


def term_text(rulebook: Rulebook | None, key: str) -> str:
    """Describe the period ``key``. The text is empty if the period is not set or not known."""
    rules = rulebook.entries if rulebook else ()
    term = next((rule.value for rule in rules if rule.key == key), None)
    if not isinstance(term, Term) or not (term.months or term.days):
        return ""

    months = ngettext("%(num)d month", "%(num)d months", term.months)
    days = ngettext("%(num)d day", "%(num)d days", term.days)
    if term.months and term.days:
        return _("%(months)s and %(days)s", months=months, days=days)
    return months if term.months else days
