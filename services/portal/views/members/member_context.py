"""What the pages about one member share."""

from collections.abc import Iterable
from hashlib import sha256
from typing import Any

from fastapi import Response

from services.portal.client.endpoints import OptionalCalls
from services.portal.client.lookups import Ratio, Term
from services.portal.client.membership.members import Member
from services.portal.web.forms import ActionTexts, Form
from services.portal.web.i18n import _, _l, _lp
from services.portal.web.page import Back, Page
from shared.kernel.switches import TWO_PERSON_RULE, is_on

ENDING_KINDS = {
    "withdrawn": _lp("termination", "Withdrawal"),
    "cancelled": _lp("termination", "Expulsion"),
    "merged": _lp("termination", "Merger"),
    "dissolved": _lp("termination", "Dissolution"),
    "mistake": _l("Entered by mistake"),
}
OUTCOMES = {
    "retracted": _l("It was withdrawn before it took effect."),
    "replaced": _l("It was replaced by a later entry."),
    "moot": _l("The membership had already ended in another way."),
    "annulled": _l("It was reversed. The membership continues without a break."),
    "lapsed": _l("It lapsed because the surviving member left first."),
}
"""Why a termination has no effect."""


def acts_for(page: Page, member_id: str) -> bool:
    return page.has_role("member") and page.visitor.member == member_id


def manages(page: Page, member_id: str) -> bool:
    """Return whether the visitor acts for this member with full permissions, even if the member has left."""
    return acts_for(page, member_id) and page.may("all")


async def rules_of(page: Page) -> dict[str, Ratio | Term]:
    """Return the rules of procedure by key, or nothing if they cannot be read."""
    rulebook = await OptionalCalls()(page.site.texts.rulebook())
    return {rule.key: rule.value for rule in rulebook.entries} if rulebook else {}


async def needs_approval(page: Page) -> bool:
    """Return whether two-person approval is on. If the rules cannot be read, assume that it is."""
    share = (await rules_of(page)).get(TWO_PERSON_RULE)
    return not isinstance(share, Ratio) or is_on(TWO_PERSON_RULE, share)


async def lacks_second_registrar(page: Page) -> bool:
    """Return whether two-person approval is on, although the association is known to have only one registrar."""
    if not (page.site.signs_in_by_mail and await needs_approval(page)):
        return False

    staff = await OptionalCalls().items(page.api.officers.listing())
    registrars = [officer for officer in staff if "registrar" in (officer.roles or ())]
    return len(registrars) == 1


async def author_names(page: Page, accounts: Iterable[str]) -> dict[str, str]:
    """Return registrars' names by account, marking those who have left the association, as an approver should know."""
    names = await page.officer_names(accounts)
    former_account_hashes = page.site.officers.former
    return {
        account: _("%(name)s (no longer in office)", name=name)
        if sha256(account.encode()).hexdigest() in former_account_hashes
        else name
        for account, name in names.items()
    }


async def render_member_form(
    page: Page,
    form: Form,
    action: ActionTexts,
    member: Member,
    template: str = "form.html",
    /,
    **context: Any,
) -> Response:
    """Render a form that leads back to the member's page."""
    back = Back(f"members/{member.id}", member.name)
    is_alone = bool(context.get("needs_approval")) and await lacks_second_registrar(page)
    return await page.render_form(
        form, action, back, template, member=member, is_alone=is_alone, **context
    )
