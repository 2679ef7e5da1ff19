"""Change what the office's own list says about a unit besides the register."""

from collections.abc import Mapping
from typing import Any

from services.membership.domain.extras import OF_UNIT, news_in
from services.membership.domain.member import Member
from services.membership.store import members
from services.membership.store.extras import delete_old_extras, find_extras, save_extras
from services.membership.usecases.member_news import tell_unit
from services.membership.usecases.register import lock_register
from shared.db.rulebooks import rulebook_in_force
from shared.db.work import Work
from shared.kernel.actor import Actor, Role
from shared.kernel.versions import Expected

AFTER_EXIT_TERM = "inbox.after_exit_term"


async def replace_extras(
    work: Work, member_id: str, texts: Mapping[str, str | None], by: Actor, expected: Expected
) -> None:
    """Give a unit these extras instead of all that it has. Also possible after it has left."""
    register = await lock_register(work)
    member = await members.lock_member(work, member_id, expected)
    known = (await find_extras(work, [member_id]))[member_id]
    news = news_in(known, {**dict.fromkeys(known), **texts})
    await save_extras(work, {member_id: news})
    if member.is_member and news.keys() & OF_UNIT:
        await tell_unit(work, member, by, ["contact"])
    member.version += 1
    await register.enter((member, []))


async def change_contact(work: Work, member: Member, changes: Mapping[str, Any], by: Actor) -> bool:
    """Save the contact person and the postal address, if ``changes`` have them. Returns whether one is new."""
    texts = {name: changes[name] for name in OF_UNIT if name in changes}
    if not texts:
        return False
    news = news_in((await find_extras(work, [member.id]))[member.id], texts)
    await save_extras(work, {member.id: news}, by_unit=not by.has(Role.REGISTRAR))
    return bool(news)


async def forget_extras(work: Work) -> int:
    """Delete the extras of units that left so long ago that they cannot read their inbox any more."""
    term = (await rulebook_in_force(work)).term(AFTER_EXIT_TERM)
    return await delete_old_extras(work, term.months, term.days)
