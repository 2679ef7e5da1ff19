"""Tells the services that recent changes may be lost, after ``gongyue restore`` or ``gongyue recover``."""

from collections.abc import Sequence

from deploy.consistency.survey import open_databases
from shared.service.declaration import Service


async def note_data_loss(services: Sequence[Service]) -> list[str]:
    """Let the stopped services prepare for lost changes, and return their lines for the operator."""
    lines: list[str] = []
    async with open_databases(services) as databases:
        for service in services:
            if service.note_data_loss:
                async with databases[service.name].begin() as tx:
                    lines += await service.note_data_loss(tx)
    return lines
