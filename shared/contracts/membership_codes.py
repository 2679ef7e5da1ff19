"""The event of membership about what stands in for the phone of an officer."""

from typing import Literal

from shared.contracts.base import Event

CodeUse = Literal["printed", "given", "new_phone"]


class OfficerCodeReported(
    Event, type="membership.officer_code.reported.v1", aggregate="officer_code", about="officer_id"
):
    """An officer prints codes, gets one from a colleague, or sets up a new phone. ``by_name``: who does it, or gives the code."""

    officer_id: str
    name: str
    what: CodeUse
    by_name: str
