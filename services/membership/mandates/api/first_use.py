"""Records that a representative has signed in for the first time, so that registrars see whom to follow up."""

from collections.abc import Callable, Iterable
from typing import Annotated, Any

from fastapi import BackgroundTasks, Depends, Request
from sqlalchemy import Row

from services.membership.mandates.store import note_first_use
from shared.db.database import Database
from shared.http.dependencies import CurrentActor

NoteUse = Callable[[Iterable[Row[Any]]], None]


async def _note_use(request: Request, tasks: BackgroundTasks, actor: CurrentActor) -> NoteUse:
    """Return a function that marks the caller's mandates as used. A GET has no transaction, so it writes afterwards.

    Later uses are not recorded, because their times could reveal who wrote an anonymous complaint.
    """

    def note(held: Iterable[Row[Any]]) -> None:
        unused = [row.id for row in held if row.first_used_at is None]
        if unused and not actor.roles:
            tasks.add_task(_save, request.app.state.database, unused)

    return note


async def _save(database: Database, mandate_ids: list[str]) -> None:
    async with database.begin() as tx:
        await note_first_use(tx, mandate_ids)


CurrentNoteUse = Annotated[NoteUse, Depends(_note_use)]
