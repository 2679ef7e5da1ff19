"""Becoming a member's representative."""

from services.portal.client.endpoints import Endpoints, non_empty_fields
from services.portal.client.models import Model


class Claimed(Model):
    member_id: str


class MandatesApi(Endpoints):
    async def claim(self, code: str, name: str) -> Claimed:
        """Redeem an access code or an invitation code."""
        return await self._send(
            "POST", Claimed, "claims", body=non_empty_fields(code=code, name=name)
        )
