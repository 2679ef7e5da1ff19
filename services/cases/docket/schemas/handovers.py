"""The response model for changes of the parties to a dispute."""

from datetime import datetime
from typing import Annotated, Any

from pydantic import Field

from services.cases.docket.domain.lifecycle import Capacity
from services.cases.docket.domain.place_history import places_in
from services.cases.docket.domain.procedures import DISPUTE
from services.cases.docket.store.allowed_actions import matter_from_row
from shared.http.responses.views import View


class HandoverOut(View):
    """A merger or withdrawal by which a party gave up its place in a dispute."""

    successor_id: Annotated[
        str | None,
        Field(
            description="The member that took the place. Null after a withdrawal, or if it is not known."
        ),
    ]
    handed_over_at: Annotated[datetime, Field(description="When the place was given up.")]
    reversed_at: Annotated[
        datetime | None,
        Field(description="When the reversal of a merger undid the handover. Null if it stands."),
    ]


def handovers_by_party(row: Any) -> dict[str, list[HandoverOut]]:
    """Return the mergers and withdrawals on each side of a dispute, by original party. Empty for other matters."""
    parties = [party for party in row.participants if party["capacity"] == Capacity.PARTY]
    if not any(party["until"] or party["place"] for party in parties):
        return {party["holder"]: [] for party in parties}  # shortcut for most rows of a long list

    return {
        place.first_holder: [
            HandoverOut(
                successor_id=handover.successor,
                handed_over_at=handover.at,
                reversed_at=handover.reversed_at,
            )
            for handover in place.handovers
        ]
        for place in places_in(matter_from_row(row, DISPUTE), Capacity.PARTY)
    }
