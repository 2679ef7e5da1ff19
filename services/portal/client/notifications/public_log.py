"""The public log, with which anybody can check that records were not rewritten."""

from datetime import datetime

from services.portal.client.endpoints import Endpoints
from services.portal.client.models import Model


class LogKey(Model):
    verifier: str
    is_witness: bool


class Log(Model):
    url: str
    size: int
    signed_at: datetime
    checkpoint: str
    keys: list[LogKey]


class PublicLogApi(Endpoints):
    async def get(self) -> Log:
        return await self._get(Log, "log")
