"""What a certificate's printed form and its public page both show."""

import asyncio
import re
from typing import Any

from services.portal.client.certificates import Certificate, CertificateOrClearance, CertificatesApi
from services.portal.client.endpoints import OptionalCalls
from services.portal.views.members.qr_code import offline_link
from services.portal.web.page import Page
from shared.kernel.ids import short_id


async def certificate_context(page: Page, issued: CertificateOrClearance) -> dict[str, Any]:
    """Load the template variables. The issuer and the convention have the names that applied on the day of issue."""
    kind = "certificate" if isinstance(issued, Certificate) else "clearance"
    api = CertificatesApi(page.connection.as_public())

    # The certificate is complete without the offline proof, so a failure here must not put a warning on the paper.
    without_warning = OptionalCalls()
    log, proof, issuer, convention, name_status = await asyncio.gather(
        without_warning(api.log()),
        without_warning(page.api.public.proof(f"{kind}/{issued.id}")),
        page.optional(page.api.public.association(issued.issued_at)),
        _convention_name(page, api, issued),
        page.optional(api.name_status(issued)),
    )

    return {
        "certificate": issued,
        "is_clearance": kind == "clearance",
        "number": _number(page, issued),
        "issuer": issuer,
        "convention": convention,
        "name_status": name_status,
        "log": log,
        "is_log_unavailable": without_warning.failed,
        "offline_link": offline_link(issued.original, log.keys, proof) if log and proof else None,
    }


def _number(page: Page, issued: CertificateOrClearance) -> str:
    """Return the number that people quote, such as ``20270310-C7B8AE``: the day of issue and the id's reference."""
    day = page.formats.local_date(issued.issued_at)
    return f"{day:%Y%m%d}-{short_id(issued.id).removeprefix('#')}"


async def _convention_name(page: Page, api: CertificatesApi, issued: CertificateOrClearance) -> str:
    """Return the title for use in a sentence, or an empty string if it cannot be read."""
    convention = await page.optional(
        api.convention_title(page.formats.local_date(issued.issued_at))
    )
    if convention is None and not page.optional.failed:  # no version was in force yet
        convention = await page.optional(api.convention_title())
    if convention is None:
        return ""

    title = page.formats.plain(convention.titles)
    if convention.is_summary:  # its title ends with a remark that it is not the text
        title = re.sub(r"\s*[(（].*", "", title)
    return re.sub(r"^《(.*)》$", r"\1", title).removeprefix("The ")
