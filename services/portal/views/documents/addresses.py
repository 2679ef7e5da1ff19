"""Reads the postal address for a letter in a case. Only the membership service stores it."""

from collections.abc import Sequence
from dataclasses import dataclass

from services.portal.client.cases.postings import Posting
from services.portal.web.i18n import _
from services.portal.web.page import Page


@dataclass(frozen=True)
class LetterAddress:
    """The lines of an address, or the reason why there are none."""

    lines: Sequence[str] = ()
    warning: str = ""


async def read_address(page: Page, posting: Posting | None) -> LetterAddress:
    """Return the address for a paper that goes by post. It is empty for all visitors but case officers."""
    if not (posting and page.has_role("case_officer")):
        return LetterAddress()

    address = await page.optional(page.api.postings.address(posting.addressee))
    if address is None:
        return LetterAddress(warning=_("The member’s postal address cannot be read right now."))
    if not address.lines:
        warning = _(
            "No postal address is on file for this member. Find one, such as its registered office, and address the "
            "envelope by hand. If you ask a registrar, do not mention the case."
        )
        return LetterAddress(warning=warning)
    return LetterAddress(address.lines)
