"""Rules for inviting members by e-mail.

A contact address can be any shared mailbox, so its mandate covers only circulars.
"""

from dataclasses import dataclass
from datetime import datetime
from enum import StrEnum

from services.membership.register.domain.mandate import Appointment, MandateKind
from shared.kernel.actor import Issuer, Scope


class AccessStatus(StrEnum):
    """Whether a member uses the site.

    - `signed_in`: a person who has a valid mandate has used it.
    - `invited`: a person has a valid mandate, but has not used it yet.
    - `no_access`: no person has a valid mandate.
    """

    SIGNED_IN = "signed_in"
    INVITED = "invited"
    NO_ACCESS = "no_access"


class InvitationObstacle(StrEnum):
    """Why a member's contact address cannot be invited.

    - `has_mandate`: the address already has a mandate for this member.
    - `manages_itself`: a representative with the scope `all` has signed in, and decides who else gets access.
    - `no_address`: the member has no contact address.
    - `address_refused`: the mail server has reported that the address does not exist.
    - `officer`: the address belongs to an officer, who cannot act for a member.
    - `mandate_ended`: a mandate of this address was ended. It is invited again only if the request names the member.
    """

    HAS_MANDATE = "has_mandate"
    MANAGES_ITSELF = "manages_itself"
    NO_ADDRESS = "no_address"
    ADDRESS_REFUSED = "address_refused"
    OFFICER = "officer"
    MANDATE_ENDED = "mandate_ended"


@dataclass(frozen=True, slots=True)
class Invitee:
    """A member whose contact address can be invited."""

    id: str
    legal_name_zh: str
    legal_name_en: str
    contact_email: str
    contact_person: str | None

    def appointment(self, issuer: Issuer, now: datetime) -> Appointment:
        return Appointment(
            kind=MandateKind.ENTRUSTED,
            subject=issuer.subject(self.contact_email),
            name=self.contact_person or self.contact_email,
            scopes=frozenset({Scope.CIRCULARS}),
            valid_from=now,
        )
