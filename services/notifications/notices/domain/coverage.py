"""Which mandate covers which notice, and which notices cannot wait for the morning."""

from shared.kernel.actor import Scope

SCOPES = (
    ("cases.matter.result_published.", Scope.CIRCULARS),
    ("cases.", Scope.CASES),
    ("amendments.proposal.", Scope.VOTE),
    ("membership.member.", Scope.ALL),
    ("membership.mandate.", Scope.ALL),
    ("membership.representative.", Scope.ALL),
)
"""The scope that is needed to act on a notice, by the beginning of its kind. The first row that fits counts."""

OTHERWISE = Scope.CIRCULARS

ALSO_READS = {Scope.CIRCULARS: Scope.VOTE}
"""A mandate with the first scope can also read the notices that need the second, but gets no e-mail about them."""

URGENT = frozenset(
    {"membership.member.record_changed.v1", "membership.member.claim_code_issued.v1"}
)
"""Somebody may be taking the unit out or over. The legal representative must not hear of it after the holidays."""

AFTER_EXIT = "inbox.after_exit_term"
"""The term in which the representatives of a former member still read its notices."""


def scope_for(kind: str) -> Scope:
    """The scope with which a person reads a notice of this ``kind``, and gets it by e-mail."""
    return next((scope for start, scope in SCOPES if kind.startswith(start)), OTHERWISE)
