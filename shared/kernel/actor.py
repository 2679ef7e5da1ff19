"""Types that describe the caller of a request: identity, roles and mandate scopes."""

from dataclasses import dataclass
from enum import IntEnum, StrEnum
from typing import Final, Literal

from shared.kernel.addresses import is_mail_address
from shared.kernel.errors import NotFound
from shared.kernel.versions import ReadPosition


class Role(StrEnum):
    """A caller's role. All roles except ``public``, ``applicant`` and ``representative`` are granted by the token."""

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


class FormerMemberAccess(IntEnum):
    """How far an access check also accepts the mandates (representatives' authorizations) of ended memberships.

    ``NOBODY`` accepts only current members. ``LEFT`` also accepts units that have left. ``EARLIER`` additionally
    accepts mandates from a unit's earlier memberships.
    """

    NOBODY = 0
    LEFT = 1
    EARLIER = 2


class Scope(StrEnum):
    """A permission that a mandate grants to a member's representative.

    ``all`` includes the other three scopes and the management of the member's own data.
    """

    VOTE = "vote"
    CASES = "cases"
    CIRCULARS = "circulars"
    ALL = "all"


READS_ALL: Final = "reads_all"
"""The permission that gives a member's system read-only access to the member's matters, votes and agenda.

It is deliberately not a ``Scope``, so that no release treats it as a permission to act.
"""

Grant = Scope | Literal["reads_all"]


@dataclass(frozen=True, slots=True, order=True)
class Subject:
    """The identity of a person or machine, made up of the ``iss`` and ``sub`` claims of its tokens."""

    issuer: str
    sub: str

    def __str__(self) -> str:
        return f"{self.issuer} {self.sub}"

    @classmethod
    def parse(cls, text: str) -> Subject:
        """Parse the ``"<issuer> <sub>"`` format that ``str()`` produces. An issuer never contains a space."""
        issuer, _, sub = text.partition(" ")
        return cls(issuer, sub)


@dataclass(frozen=True, slots=True)
class Issuer:
    """The identity provider that issues access tokens, with settings that preserve identities when it changes.

    - ``former``: the previous issuer URL, which stays in use in subjects.
    - ``claim``: the token claim that holds the ``sub`` value from the previous issuer.
    - ``names_addresses``: True if ``sub`` values are e-mail addresses, which are lowercased.
    - ``is_for_trials``: True for a trial provider that lets anyone sign in as any user.
    """

    address: str
    former: str = ""
    claim: str = "sub"
    names_addresses: bool = False
    is_for_trials: bool = False

    @property
    def known_as(self) -> str:
        """The issuer URL used in subjects: the previous URL if there is one, otherwise the current URL."""
        return self.former or self.address

    def subject(self, sub: str, issuer: str | None = None) -> Subject:
        """Return the normalized ``Subject`` for the claim value ``sub``.

        ``issuer`` is the URL of the subject's issuer, and defaults to this issuer.
        """
        if issuer is None or (issuer == self.address and self.claim == "sub"):
            issuer = self.known_as
        is_address = self.names_addresses and issuer == self.known_as
        return Subject(issuer, sub.lower() if is_address else sub)

    def email_of(self, subject: Subject) -> str | None:
        """Return the e-mail address that ``subject`` signs in with at this issuer, or None if there is none."""
        is_known = self.names_addresses and subject.issuer == self.known_as
        return subject.sub if is_known and is_mail_address(subject.sub) else None


@dataclass(frozen=True, slots=True)
class Actor:
    """The caller of a request. ``subject`` is None for an anonymous caller.

    A signed-in caller has staff roles, represents a member, or neither.

    - ``names_member``: False if the caller represents one or more members, but the request did not say which one it is
      made for.
    - ``is_former``: True for a representative from an earlier membership, who may see only data from before that
      membership ended.
    - ``has_left``: True if the caller represents a former member and was admitted only through ``Access.after_exit``.
    - ``only_case``: the case that two officers have appointed the caller to. Only the routes that show such a case look
      it up.
    - ``only_reads``: True for a system that was admitted through the read-only permission ``READS_ALL``.
    - ``is_remembered``: True if the token comes from a remembered device, which may only read and answer circulars.
    - ``has_read``: what the caller had read before writing, if the request says so. Only the routes of matters set it.
    """

    subject: Subject | None = None
    roles: frozenset[Role] = frozenset()
    member_id: str | None = None
    names_member: bool = True
    is_former: bool = False
    has_left: bool = False
    only_case: str | None = None
    only_reads: bool = False
    is_remembered: bool = False
    has_read: ReadPosition | None = None

    @property
    def is_signed_in(self) -> bool:
        """Whether the caller sent a valid token."""
        return self.subject is not None

    @property
    def must_choose(self) -> bool:
        """Whether the caller represents several members and has not selected one. Only public routes allow this."""
        return self.member_id is None and not self.names_member

    def has(self, *roles: Role) -> bool:
        """Check whether the caller has at least one of ``roles``."""
        return not self.roles.isdisjoint(roles)


PUBLIC = Actor()


def subject_of(actor: Actor) -> Subject:
    """Return the identity of a signed-in caller. Raise ``NotFound`` for an anonymous caller."""
    if actor.subject is None:
        raise NotFound
    return actor.subject


def member_of(actor: Actor) -> str:
    """Return the id of the member that the caller represents. Raise ``NotFound`` if there is none."""
    if actor.member_id is None:
        raise NotFound
    return actor.member_id
