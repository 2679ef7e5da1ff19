"""The events of membership about acts that need two officers."""

from typing import Literal

from shared.contracts.base import Event
from shared.contracts.pending import PendingActAdvanced

Entered = Literal["correction", "revocation", "ending", "reversal", "claim_codes"]


class MembershipActAdvanced(
    PendingActAdvanced,
    type="membership.pending_act.advanced.v1",
    aggregate="pending_act",
    about="act_id",
):
    """An act in the membership service waits for a second officer, or has stopped waiting."""


class ReturnRequested(
    Event, type="membership.comeback.requested.v1", aggregate="comeback", about="comeback_id"
):
    """A registrar lets a unit come back that had left. ``email``: its last contact address.

    ``legal_representative``: who is to act for it. ``is_decided``: no second registrar has to agree.
    """

    comeback_id: str
    email: str
    legal_name_zh: str
    legal_name_en: str
    member_id: str
    legal_representative: str
    is_decided: bool


class EntryWaits(Event, type="membership.entry.waits.v1", aggregate="entry", about="entry_id"):
    """What a registrar has entered waits for a second one at ``path``, below ``/v1``. The names are null for several units."""

    entry_id: str
    what: Entered
    path: str
    legal_name_zh: str | None
    legal_name_en: str | None
