"""The mandate scope (permission) that each kind of notice requires, and the kinds of notices that are urgent."""

from shared.kernel.actor import Scope

SCOPES = (
    ("cases.matter.result_published.", Scope.CIRCULARS),
    ("cases.", Scope.CASES),
    ("amendments.proposal.", Scope.VOTE),
    ("membership.member.", Scope.ALL),
    ("membership.mandate.", Scope.ALL),
    ("membership.representative.", Scope.ALL),
)
"""The mandate scope required to act on a notice, by the prefix of the notice's kind. The first match applies."""

DEFAULT_NOTICE_SCOPE = Scope.CIRCULARS

ALSO_READS = {Scope.CIRCULARS: Scope.VOTE}
"""Maps a mandate scope to another scope whose notices it may also read, without receiving e-mail about them."""

URGENT_KINDS = frozenset(
    {"membership.member.record_changed.v1", "membership.member.claim_code_issued.v1"}
)
"""The kinds of notices that are e-mailed without waiting for office hours.

They can mean that someone is taking over the unit or ending its membership, so the legal representative must not learn
of it only after the holidays.
"""

AFTER_EXIT = "inbox.after_exit_term"
"""The rulebook key for how long the representatives of a former member can still read its notices."""


REPRESENTATIVE_EVENTS = "membership.representative."
"""The prefix of the events that link to the list of representatives, which requires the scope ``all``."""


def scopes_reading(event_type: str, *, is_notice: bool) -> list[Scope]:
    """Return the scopes of which a person needs one to read a webhook message.

    A message that is not a notice is about a change to the member's own data.
    """
    if is_notice:
        required = scope_for(event_type)
        others = [granted for granted, readable in ALSO_READS.items() if readable is required]
        return [Scope.ALL, required, *others]
    if event_type.startswith(REPRESENTATIVE_EVENTS):
        return [Scope.ALL]
    return list(Scope)


def scope_for(kind: str) -> Scope:
    """Return the mandate scope that a representative needs to read notices of this ``kind`` and get them by e-mail."""
    return next(
        (scope for prefix, scope in SCOPES if kind.startswith(prefix)), DEFAULT_NOTICE_SCOPE
    )
