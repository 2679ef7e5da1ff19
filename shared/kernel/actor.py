"""Callers: their subject, roles and mandates."""

from dataclasses import dataclass
from enum import IntEnum, StrEnum
from typing import Final, Literal

from shared.kernel.addresses import is_mail_address
from shared.kernel.errors import NotFound


class Role(StrEnum):
    """The roles of callers. A token grants all except ``public``, ``applicant`` and ``representative``."""

    PUBLIC = "public"
    APPLICANT = "applicant"
    REPRESENTATIVE = "representative"
    REGISTRAR = "registrar"
    CASE_OFFICER = "case_officer"
    MEDIATOR = "mediator"
    BALLOT_OFFICER = "ballot_officer"
    SECRETARY = "secretary"
    AUTHORITY = "authority"
    OPERATOR = "operator"


TOKEN_ROLES = frozenset(Role) - {Role.PUBLIC, Role.APPLICANT, Role.REPRESENTATIVE}


class Former(IntEnum):
    """Whose mandates count besides those of present members: nobody's, those of units that have left, or also earlier ones."""

    NOBODY = 0
    LEFT = 1
    EARLIER = 2


class Scope(StrEnum):
    """What a mandate allows. ``all`` includes the other three and the administration of the member's own data."""

    VOTE = "vote"
    CASES = "cases"
    CIRCULARS = "circulars"
    ALL = "all"


READS_ALL: Final = "reads_all"
"""What a system has that may read its unit's matters, votes and agenda. It is no scope, so that no release lets it act."""

Grant = Scope | Literal["reads_all"]


@dataclass(frozen=True, slots=True, order=True)
class Subject:
    """A person or machine, identified by the claims ``iss`` and ``sub`` of its tokens."""

    issuer: str
    sub: str

    def __str__(self) -> str:
        return f"{self.issuer} {self.sub}"

    @classmethod
    def parse(cls, text: str) -> "Subject":
        """The inverse of ``str``. An issuer contains no space."""
        issuer, _, sub = text.partition(" ")
        return cls(issuer, sub)


@dataclass(frozen=True, slots=True)
class Issuer:
    """The issuer of access tokens. If it has changed, people stay who they were.

    ``former``: the address in their subjects. ``claim``: the claim of a token with what was ``sub`` there. ``names_addresses``:
    True if subjects are e-mail addresses, which are in small letters. ``is_for_trials``: True if anybody can sign in as anybody.
    """

    address: str
    former: str = ""
    claim: str = "sub"
    names_addresses: bool = False
    is_for_trials: bool = False

    @property
    def known_as(self) -> str:
        """The address in the subjects of its people."""
        return self.former or self.address

    def subject(self, sub: str, issuer: str | None = None) -> Subject:
        """The subject with the claim ``sub``. ``issuer``: the address of its issuer, by default this one."""
        if issuer is None or (issuer == self.address and self.claim == "sub"):
            issuer = self.known_as
        is_address = self.names_addresses and issuer == self.known_as
        return Subject(issuer, sub.lower() if is_address else sub)

    def address_of(self, subject: Subject) -> str | None:
        """The e-mail address with which ``subject`` signs in here. None if it has none."""
        is_known = self.names_addresses and subject.issuer == self.known_as
        return subject.sub if is_known and is_mail_address(subject.sub) else None


@dataclass(frozen=True, slots=True)
class Actor:
    """The caller of a request. ``subject`` is None for the public.

    A signed-in caller has either roles in the organ or a member that it represents, or neither. ``names_member``: False if the
    caller represents one or several, and the request did not say for which one it acts. ``is_former``: True for a
    representative of an earlier membership, who sees what came before its end. ``has_left``: True for a unit that only
    ``Access.after_exit`` admits. ``only_case``: the case for which two officers have named the caller. Only the routes that show
    such a case look it up. ``only_reads``: True for a system that ``READS_ALL`` admits.
    """

    subject: Subject | None = None
    roles: frozenset[Role] = frozenset()
    member_id: str | None = None
    names_member: bool = True
    is_former: bool = False
    has_left: bool = False
    only_case: str | None = None
    only_reads: bool = False

    @property
    def is_signed_in(self) -> bool:
        """Whether the caller sent a valid token."""
        return self.subject is not None

    @property
    def must_choose(self) -> bool:
        """Whether the caller represents several members and has named none. Only public routes admit such callers."""
        return self.member_id is None and not self.names_member

    def has(self, *roles: Role) -> bool:
        """Whether the caller has at least one of ``roles``."""
        return not self.roles.isdisjoint(roles)


PUBLIC = Actor()


def subject_of(actor: Actor) -> Subject:
    """The subject of a signed-in caller. Raises NotFound for the public."""
    if actor.subject is None:
        raise NotFound
    return actor.subject


def member_of(actor: Actor) -> str:
    """The id of the member that a representative acts for. Raises NotFound for all other callers."""
    if actor.member_id is None:
        raise NotFound
    return actor.member_id
