"""The public page to which a certificate's QR code leads. It needs no sign-in, because the id is the secret."""

import asyncio
import re
from http import HTTPStatus

from fastapi import APIRouter, Response

from services.portal.api import Refused
from services.portal.client.certificates import Certificate, CertificateOrClearance
from services.portal.client.membership.members import Period
from services.portal.client.root import Client
from services.portal.views.members.certificate_context import certificate_context
from services.portal.web.page import Page, PublicPage
from shared.kernel.ids import id_pattern

router = APIRouter()

UNKNOWN = ("certificate_unknown", "clearance_unknown")
"""The only errors which say that a certificate does not exist. Any other 404 may come from a misrouted request."""


@router.get("/verify/{id}")
async def verification_page(page: PublicPage, id: str) -> Response:
    response = await _verify(page, "".join(id.lower().split()))  # it may have been typed from paper
    response.headers.update({"Cache-Control": "no-store", "X-Robots-Tag": "noindex"})
    return response


async def _verify(page: Page, id: str) -> Response:
    """Render whether the certificate is genuine, is unknown, or cannot be checked at the moment."""
    api = Client(page.connection.as_public())
    try:
        issued = await _find_certificate(api, id)
    except Refused:
        status = HTTPStatus.SERVICE_UNAVAILABLE
        return await page.render("members/unverified.html", status, is_unknown=False)
    if issued is None:
        return await page.render("members/unverified.html", HTTPStatus.NOT_FOUND, is_unknown=True)

    context, differs = await asyncio.gather(
        certificate_context(page, issued), page.optional(_differs_from_register(api, issued))
    )
    return await page.render("members/verified.html", **context, differs=differs)


async def _find_certificate(api: Client, id: str) -> CertificateOrClearance | None:
    """Return the certificate, or None if there is none. Raises ``Refused`` if the API cannot tell."""
    try:
        if re.match(id_pattern("crt"), id):
            return await api.certificates.verify(id)
        if re.match(id_pattern("clr"), id):
            return await api.certificates.verify_clearance(id)
    except Refused as refusal:
        if refusal.code not in UNKNOWN:
            raise
    return None


async def _differs_from_register(api: Client, issued: CertificateOrClearance) -> bool:
    """Return whether the public register has another name, identifier or period of membership than the certificate.

    For a clearance, only the name and the identifier count: the end of a membership could hint at a later sanction.
    """
    member = await api.members.get(issued.member_id)
    if member.name != issued.name or issued.identifier not in (None, member.identifier):
        return True
    if not isinstance(issued, Certificate):
        return False

    history = await api.members.history(issued.member_id)
    return not any(_confirms(period, issued) for period in history.periods)


def _confirms(period: Period, certificate: Certificate) -> bool:
    """Return whether this period of membership agrees with the dates on the certificate."""
    if period.opened_on != certificate.member_since:
        return False
    if certificate.ended_on:
        return period.ended_on == certificate.ended_on
    return period.ended_on is None or period.ended_on >= certificate.as_of
