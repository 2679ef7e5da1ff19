"""For whom a visitor acts. The choice is in a cookie, so it changes for all windows: each page names it, and each form carries it."""

import asyncio
import re
import time
from collections.abc import Mapping
from typing import Any

from starlette.datastructures import FormData

from services.portal.api import NO_MEMBER, Api, Refused, Visitor

CACHE_SECONDS = 600
WAIT_SECONDS = 2


class ActsForAnother(Refused):
    """A form was filled in for another unit than the one that is chosen now."""

    def __init__(self) -> None:
        super().__init__(409, {"code": "acts_for_another"})


def chosen_by(visitor: Visitor) -> str | None:
    """The id of the unit, ``none`` for the person itself, or None if the visitor has no such choice."""
    if visitor.roles or not visitor.token:
        return None
    return NO_MEMBER if visitor.is_private else visitor.member


def check_unit(form: FormData, visitor: Visitor) -> None:
    """Raises ActsForAnother. A form that names no unit is for the chosen one."""
    if form.get("acting_for") not in (None, chosen_by(visitor)):
        raise ActsForAnother


class KnownUnits:
    """``names``: those of the units for which people act, by id. They are from the public register, and kept for some minutes."""

    def __init__(self) -> None:
        self.names: dict[str, Mapping[str, Any]] = {}
        self._old_at: dict[str, float] = {}

    async def refresh(self, api: Api) -> None:
        """Read the names of the visitor's unit if they are unknown or old. If the API is away, the old ones stay."""
        id, now = chosen_by(api.visitor) or "", time.monotonic()
        if not re.fullmatch("mem_[0-9a-f]{32}", id) or now < self._old_at.get(id, now):
            return
        try:
            async with asyncio.timeout(WAIT_SECONDS):
                unit = await api.as_public().get(f"members/{id}")
        except (Refused, TimeoutError):
            return
        self.names[id] = {name: unit.get(name) for name in ("legal_name_zh", "legal_name_en")}
        self._old_at[id] = now + CACHE_SECONDS
