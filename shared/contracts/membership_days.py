"""The events of membership about days off."""

from datetime import date

from shared.contracts.base import Event, MemberId


class WithdrawalMoved(
    Event, type="membership.member.withdrawal_moved.v1", aggregate="member", about="member_id"
):
    """The last day of the notice that a unit gave has become a day off. Its membership ends on ``effective_on``."""

    member_id: MemberId
    effective_on: date
