"""Rules for one-time codes. A claim code gives a member its legal representative, and invitations add more people."""

import hashlib
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime

from services.membership.mandates.errors import (
    AlreadyReleased,
    ClaimCodeNotValid,
    ClaimedByIssuer,
)
from services.membership.members.errors import SecondRegistrarNeeded
from services.membership.register.domain.facts import Fact
from services.membership.register.domain.mandate import (
    Appointment,
    covered_until,
)
from services.membership.register.domain.member import Member
from services.membership.register.domain.particulars import particulars_row_on
from services.membership.register.domain.period import RegisterMoment
from shared.kernel.actor import Scope, Subject
from shared.kernel.credit_code import normalize_code
from shared.kernel.errors import Refusal
from shared.kernel.lifecycle import Withheld, withheld_by

_LOOK_ALIKES = str.maketrans("OIL", "011", " -")


def digest_of(code: str) -> str:
    """Return the SHA-256 hex digest of a normalized one-time code.

    Case, spaces and dashes are ignored. O is read as 0, and I and L are read as 1.
    """
    return hashlib.sha256(normalize_code(code).translate(_LOOK_ALIKES).encode()).hexdigest()


@dataclass(slots=True)
class ClaimCode:
    """A one-time code that makes its holder a representative of a member. Only the code's hash is stored.

    - ``invitation``: the mandate that a representative offers. None for a code issued by a registrar, which makes its
      holder the legal representative.
    - ``batch_id``: the batch of codes that were issued together and are released (approved) together.
    - ``reasons``: why a member that already has a representative needs a code.
    - ``released_by``: the approving registrar, or None while approval is pending. If the rulebook requires no second
      registrar, this is the issuer.
    - ``subject``: the person whom a member import named by e-mail address. No one receives such a code: it is redeemed
      for that person when it is released.
    - ``refusal``: the reason why that automatic redemption failed.
    - ``addressee``: the name of the legal representative in the register when a registrar issued the code, if
      it was recorded.
    - ``succeeds_on``: if the code is for a successor, the day from which its approval ends the predecessor's mandate
      and it can be redeemed. Only a registrar can void such a code. ``vacated_at`` is when that end was carried out.
    """

    id: str
    member_id: str
    digest: str
    batch_id: str
    reasons: str | None
    issued_by: Subject
    issued_at: datetime
    expires_at: datetime
    released_by: Subject | None = None
    used_at: datetime | None = None
    superseded_at: datetime | None = None
    invitation: Appointment | None = None
    subject: Subject | None = None
    refusal: str | None = None
    addressee: str | None = None
    succeeds_on: date | None = None
    vacated_at: datetime | None = None

    def redeem(self, by: Subject, now: datetime) -> None:
        """Mark the code as used. Raises an error from ``REDEMPTION_RULES`` if it cannot be redeemed."""
        for rule in REDEMPTION_RULES:
            rule(self, by, now)
        self.used_at = now


def appoint_named(
    code: ClaimCode, member: Member, mandate_id: str, at: RegisterMoment
) -> Sequence[Fact]:
    """Appoint the person named in a member import (``code.subject``) as the legal representative of ``member``.

    If the code cannot be redeemed, or the member has left or already has a representative, no one is appointed and
    ``code.refusal`` is set to the reason.
    """
    if code.subject is None:
        return ()

    try:
        member.require_active_period(at.now)
        if has_real_representative(member, at.now):
            raise ClaimCodeNotValid(reason="represented")
        name = addressee_of(code, member, at.today)
        code.redeem(code.subject, at.now)
    except Refusal as error:
        code.refusal = str(error.facts.get("reason", error.code))
        return ()
    return member.claim(mandate_id, code.subject, name, at.now)


def addressee_of(code: ClaimCode, member: Member, today: date) -> str:
    """Return the name of the legal representative whom ``code`` is for.

    Raises ``ClaimCodeNotValid`` if the register names a different person. A successor's code does not depend on the
    register, which the predecessor can edit, but is not valid before its day.
    """
    if code.succeeds_on and code.addressee:
        if today < code.succeeds_on:
            day = code.succeeds_on.isoformat()
            raise ClaimCodeNotValid(reason="not_yet_effective", effective_on=day)
        return code.addressee

    name = particulars_row_on(today, member.particulars).particulars.legal_representative
    if not _is_unaddressed(code) and code.addressee != name:
        raise ClaimCodeNotValid(reason="representative_changed")
    return name


def _is_unaddressed(code: ClaimCode) -> bool:
    """Check whether a code names no addressee, and so is valid for any legal representative.

    This applies to members with no name in the register, and to printed codes whose addressee was never recorded.
    """
    return code.addressee is None


def is_represented(member: Member, now: datetime) -> bool:
    """Check whether ``member`` has a representative with a valid mandate for all scopes."""
    return any(mandate.allows(Scope.ALL) for mandate in member.mandates_at(now))


def placeholder_sub(member: Member) -> str:
    """Return the account name (``sub``) of the placeholder legal representative that an imported member gets in a
    demo.
    """
    return f"dev:{member.id}"


def has_real_representative(member: Member, now: datetime) -> bool:
    """Check whether ``member`` has a representative with all scopes, ignoring placeholder demo accounts.

    This is used for imports with e-mail addresses. A real installation can have placeholders too, as whom no one can
    sign in. Their appointments are in the register's hash chain.
    """
    real_mandates = (
        mandate
        for mandate in member.mandates_at(now)
        if mandate.subject.sub != placeholder_sub(member)
    )
    return any(mandate.allows(Scope.ALL) for mandate in real_mandates)


def check_still_needed(code: ClaimCode, member: Member, now: datetime) -> None:
    """Raise ``ClaimCodeNotValid`` if ``member`` had no representative when the code was issued but has had one since.

    This lets a member hold several codes at once, for example one from a letter and one from a reminder. The spare one
    stays void after the first representative has left, who may still have it.
    """
    if code.invitation is not None or code.reasons is not None:
        return
    if is_represented(member, now):
        raise ClaimCodeNotValid(reason="represented")

    if any(
        mandate.allows(Scope.ALL)
        and min(mandate.ends_at or now, now) > max(mandate.valid_from, code.issued_at)
        for mandate in member.held_mandates(now)
    ):
        raise ClaimCodeNotValid(reason="superseded")


def has_inviter(invitation: ClaimCode, member: Member, now: datetime) -> bool:
    """Check whether the inviter has had the scope ``all`` without a break since the invitation, in one membership."""
    if member.period_at(now) is None:
        return False

    held = member.held_mandates(now)
    end = covered_until(invitation.issued_by, [Scope.ALL], held, invitation.issued_at)
    return end is None or end > now


def check_not_removed_since(code: ClaimCode, member: Member, by: Subject, now: datetime) -> None:
    """Raise ``ClaimCodeNotValid`` if ``by`` has been removed from the member since the code was issued.

    An edit is no removal, and neither is a change of the contact address.
    """
    own = [mandate for mandate in member.mandates if mandate.subject == by]
    for mandate in own:
        removed_at = mandate.removed_at
        if (
            removed_at
            and max(code.issued_at, mandate.valid_from) < removed_at <= now
            and not mandate.is_contact
            and not any(other.is_valid_at(removed_at) for other in own)
        ):
            raise ClaimCodeNotValid(reason="removed")


def check_release(issued_by: Subject, released_by: Subject | None, by: Subject) -> None:
    """Check that the registrar ``by`` may release (approve) a batch of claim codes.

    Raises ``AlreadyReleased``, or ``SecondRegistrarNeeded`` if ``by`` issued the codes.
    """
    if released_by is not None:
        raise AlreadyReleased
    if by == issued_by:
        raise SecondRegistrarNeeded


def actions_on_codes(
    by: Subject, issued_by: Subject, released_by: Subject | None, *, is_empty: bool
) -> tuple[list[str], Withheld]:
    """Return the actions of the registrar ``by`` on a batch of claim codes, as a tuple of (allowed, withheld).

    Withheld actions must be taken by another registrar. ``is_empty`` means that a later import has replaced all codes
    in the batch.
    """
    actions = [] if is_empty or released_by else ["release"]
    withheld = withheld_by(lambda _: check_release(issued_by, released_by, by), actions)
    allowed = [] if withheld else actions
    return allowed, withheld


def check_unused(code: ClaimCode, _by: Subject, _now: datetime) -> None:
    """Raise ``ClaimCodeNotValid`` if the code has already been used."""
    if code.used_at is not None:
        raise ClaimCodeNotValid(reason="used")


def check_not_superseded(code: ClaimCode, _by: Subject, _now: datetime) -> None:
    """Raise ``ClaimCodeNotValid`` if a newer code has replaced this code, or if the invitation was withdrawn."""
    if code.superseded_at is not None:
        raise ClaimCodeNotValid(reason="superseded")


def check_not_expired(code: ClaimCode, _by: Subject, now: datetime) -> None:
    """Raise ``ClaimCodeNotValid`` if the code has expired, that is, at or after ``expires_at``."""
    if code.expires_at <= now:
        raise ClaimCodeNotValid(reason="expired")


def check_not_claimed_by_issuer(code: ClaimCode, by: Subject, _now: datetime) -> None:
    """Raise ``ClaimedByIssuer`` if ``by`` issued or approved the code.

    This prevents registrars from making themselves legal representatives.
    """
    if by in (code.issued_by, code.released_by):
        raise ClaimedByIssuer


def check_released(code: ClaimCode, _by: Subject, _now: datetime) -> None:
    """Raise ``ClaimCodeNotValid`` if a second registrar has not yet released (approved) the code."""
    if code.released_by is None:
        raise ClaimCodeNotValid(reason="not_released")


REDEMPTION_RULES = (
    check_unused,
    check_not_superseded,
    check_not_expired,
    check_not_claimed_by_issuer,
    check_released,
)
