"""Issuing and printing certificates of membership, of past membership, and of no published violation."""

import asyncio

from fastapi import APIRouter, Response

from services.portal.client.certificates import CertificateOrClearance
from services.portal.client.endpoints import path_of
from services.portal.client.membership.members import History, Member
from services.portal.views.members.certificate_context import certificate_context
from services.portal.views.members.member_context import manages, render_member_form
from services.portal.views.members.qr_code import qr_code
from services.portal.web.forms import FORM, ActionTexts, Form
from services.portal.web.i18n import _l
from services.portal.web.page import CurrentPage, Page, PublicPage
from services.portal.web.refusals import ActionUnavailable

router = APIRouter()

_ISSUED = _l("The certificate has been issued.")
_ISSUE = _l("Issue the certificate")
MEMBERSHIP = ActionTexts(
    _l("Get a certificate of membership"),
    _l(
        "It states that the organization is a member today, and since when. You can print it or save it as a PDF. "
        "Anybody can verify it by scanning its QR code. Once issued, it cannot be edited or deleted."
    ),
    _ISSUED,
    _ISSUE,
)
PAST_MEMBERSHIP = ActionTexts(
    _l("Get a certificate of past membership"),
    _l(
        "It states the first and last day of the latest membership that has ended, but not why it ended. "
        "Anybody can verify it by scanning its QR code. Once issued, it cannot be edited or deleted."
    ),
    _ISSUED,
    _ISSUE,
)
CLEARANCE = ActionTexts(
    _l("Get a no-violation certificate"),
    _l(
        "It states that no published result has found a violation of the convention by the organization. "
        "Anybody can verify it by scanning its QR code. Once issued, it cannot be edited or deleted."
    ),
    _ISSUED,
    _ISSUE,
)


@router.api_route("/members/{id}/certificates", methods=FORM)
async def issue_certificate(page: CurrentPage, id: str) -> Response:
    member = await page.api.members.get(id)
    form = await page.form(Form, member, "certificates")

    if await form.is_valid():
        with form.sending() as api:
            return _redirect_to_certificate(page, await api.certificates.issue(id))

    return await render_member_form(page, form, MEMBERSHIP, member, "members/issue.html")


@router.api_route("/members/{id}/past-certificates", methods=FORM)
async def issue_past_certificate(page: CurrentPage, id: str) -> Response:
    member, history = await asyncio.gather(page.api.members.get(id), page.api.members.history(id))
    form = await page.form(Form)
    if not (form.is_submitted or _may_certify_past(page, member, history)):
        raise ActionUnavailable(None)

    if await form.is_valid():
        with form.sending() as api:
            return _redirect_to_certificate(page, await api.certificates.issue_past(id))

    return await render_member_form(page, form, PAST_MEMBERSHIP, member, "members/issue.html")


@router.api_route("/clearances/{id}", methods=FORM)
async def issue_clearance(page: CurrentPage, id: str) -> Response:
    page.require("member", "case_officer")
    member = await page.api.members.get(id)
    form = await page.form(Form)
    if not (form.is_submitted or _may_ask_for_clearance(page, id)):
        raise ActionUnavailable(None)

    if await form.is_valid():
        with form.sending() as api:
            return _redirect_to_certificate(page, await api.certificates.issue_clearance(id))

    return await render_member_form(page, form, CLEARANCE, member, "members/issue.html")


@router.get("/members/{id}/certificates/{certificate_id}")
async def certificate_page(page: PublicPage, id: str, certificate_id: str) -> Response:
    return await _render_certificate(page, await page.api.certificates.get(id, certificate_id))


@router.get("/clearances/{id}/{clearance_id}")
async def clearance_page(page: PublicPage, id: str, clearance_id: str) -> Response:
    return await _render_certificate(page, await page.api.certificates.clearance(id, clearance_id))


async def may_issue_clearance(page: Page, member_id: str) -> bool:
    """Return whether the visitor may ask for a no-violation certificate, and no published result stands against it."""
    if not _may_ask_for_clearance(page, member_id):
        return False
    results = await page.optional(page.api.member_record.results(member_id, limit=1))
    return results is not None and not results.items


def offered_certificates(
    page: Page, member: Member, history: History, *, is_clear: bool
) -> dict[str, ActionTexts]:
    """Return the certificates that the visitor can issue, by the path of their form."""
    path = f"members/{member.id}"
    forms = {}
    if "certificates" in member.allowed_actions:
        forms[f"{path}/certificates"] = MEMBERSHIP
    if _may_certify_past(page, member, history):
        forms[f"{path}/past-certificates"] = PAST_MEMBERSHIP
    if is_clear and _may_ask_for_clearance(page, member.id):
        forms[f"clearances/{member.id}"] = CLEARANCE
    return forms


def _may_ask_for_clearance(page: Page, member_id: str) -> bool:
    return page.has_role("case_officer") or manages(page, member_id)


def _may_certify_past(page: Page, member: Member, history: History) -> bool:
    has_ended = any(period.ended_on for period in history.periods)
    return has_ended and (page.has_role("registrar") or manages(page, member.id))


def _redirect_to_certificate(page: Page, issued: CertificateOrClearance) -> Response:
    return page.redirect(path_of(issued.url), _ISSUED)


async def _render_certificate(page: Page, issued: CertificateOrClearance) -> Response:
    address = page.site.url + page.formats.url("verify", issued.id)
    return await page.render(
        "members/certificate.html",
        **await certificate_context(page, issued),
        address=address,
        code=qr_code(address),
    )
