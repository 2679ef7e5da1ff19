"""Appoint officers, change their entries, and let them go. Two people decide; the settings decide alone."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace

from services.membership.officers.domain import DECIDERS, check_change, given_roles, parties_to
from services.membership.officers.errors import AccountTaken
from services.membership.officers.store import (
    has_members,
    lock_officers,
    read_officers,
    save_officer,
)
from shared.contracts.membership import CodeUse, OfficerChanged, OfficerCodeReported
from shared.db.pending import require_approval
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, Issuer, Role, Subject
from shared.kernel.errors import NotFound
from shared.kernel.ids import new_id
from shared.kernel.officer import Named, Officer
from shared.kernel.pending import Change, Question
from shared.kernel.roles import in_words
from shared.kernel.text import Text
from shared.kernel.versions import Expected

Office = tuple[Collection[Role], str | None]
"""Roles, and the case of a person from outside."""


@dataclass(frozen=True, slots=True)
class Staffing:
    """What the officer ``by`` does about officers. ``by_mail``: False if roles come from the association's own provider."""

    tx: Transaction
    by: Actor
    by_mail: bool

    async def appoint(self, subject: Subject, name: str, office: Office) -> Officer:
        """Make a person an officer. Who has been one keeps the same record."""
        known = await lock_officers(self.tx)
        new = Officer(id=new_id("ofc"), subject=subject, name="", account=subject.sub)
        before = next((one for one in known if one.account == subject.sub), new)
        if before.roles and self.by_mail:
            raise AccountTaken
        after = replace(self._given(before, office), name=name)
        return await self._decide(before, after, known, Text("任命{}", "Appoint {}"))

    async def change(
        self,
        officer_id: str,
        name: str | None,
        account: str | None,
        office: Office | None,
        expected: Expected,
    ) -> Officer:
        """Give an officer another name, account or office. What is None stays."""
        known = await lock_officers(self.tx)
        before = officer_among(known, officer_id)
        expected.check(before.version)
        after = before if office is None else self._given(before, office)
        after = replace(after, name=name or before.name, account=account or before.account)
        title = Text("变更{}的登记", "Change the entry of {}")
        return await self._decide(before, after, known, title)

    async def dismiss(self, officer_id: str) -> Officer:
        """End all that an officer can do. Roles at the association's own provider end there."""
        known = await lock_officers(self.tx)
        before = officer_among(known, officer_id)
        roles = None if before.roles is None else frozenset[Role]()
        after = replace(before, roles=roles, only_case=None)
        return await self._decide(before, after, known, Text("{}离任", "{} leaves"))

    def _given(self, officer: Officer, office: Office) -> Officer:
        roles, only_case = office
        kept = [Role.AUTHORITY] if self.by_mail and officer.has(Role.AUTHORITY) else []
        given = given_roles([*roles, *kept], only_case, by_mail=self.by_mail)
        return replace(officer, roles=given, only_case=only_case)

    async def _decide(
        self, before: Officer, after: Officer, known: Sequence[Officer], title: Text
    ) -> Officer:
        """If nobody else could agree, it is slow and public.

        A name gives no rights, so one officer enters it. Until there is a member, one officer sets everything up.
        """
        others = [one for one in known if one.id != after.id]
        check_change(before, after, others, by_mail=self.by_mail)
        if after.differs_from(before) and await has_members(self.tx):
            who = before.name or after.name
            question = Question(
                title=Text(title.zh.format(who), title.en.format(who)),
                changes=_changes(before, after),
                roles=DECIDERS,
                parties=parties_to(before, after, others, self.by.subject),
                slow_if_alone=True,
            )
            await require_approval(self.tx, question)
        return await _enter(self.tx, before, after, "page")


async def follow_settings(tx: Transaction, named: Named, issuer: Issuer) -> None:
    """Enter what has changed in ``GONGYUE_OFFICERS`` since it was read last."""
    known = await lock_officers(tx)
    taken = {account for one in known for account in one.accounts}
    new = [
        Officer(id=new_id("ofc"), subject=issuer.subject(address), name=address, account=address)
        for address in named
        if address not in taken
    ]
    changed_in = "settings" if any(one.roles for one in known) else None
    for before in (*new, *known):
        await _enter(tx, before, before.following(named), changed_in)


def officer_among(known: Sequence[Officer], officer_id: str) -> Officer:
    """The officer with this id. Raises NotFound."""
    for one in known:
        if one.id == officer_id:
            return one
    raise NotFound


def _changes(before: Officer, after: Officer) -> tuple[Change, ...]:
    """What the second officer agrees to. The account is always shown, because one officer can enter any name."""
    old, new = (
        {
            "name": one.name or None,
            "account": one.account if one.name else None,
            "roles": in_words(one.roles),
            "only_case": one.only_case,
        }
        for one in (before, after)
    )
    return tuple(
        Change(name, old[name], new[name])
        for name in old
        if old[name] != new[name] or name == "account"
    )


async def _enter(
    tx: Transaction, before: Officer, after: Officer, changed_in: str | None
) -> Officer:
    if before == after:
        return after
    leaves = before.is_in_office and not after.is_in_office
    after = replace(after, version=after.version + 1, departures=after.departures + leaves)
    await save_officer(tx, after)
    if after.differs_from(before) or (after.name, after.roles) != (before.name, before.roles):
        await tx.publish(
            OfficerChanged(
                officer_id=after.id,
                subject_issuer=after.subject.issuer,
                subject_sub=after.subject.sub,
                name=after.name,
                account=after.account,
                roles=None if after.roles is None else sorted(after.roles),
                only_case=after.only_case,
                changed_in=changed_in,
                version=after.version,
            )
        )
    return after


async def report_code(
    tx: Transaction, by: Subject, what: CodeUse, colleague_id: str | None
) -> None:
    """Raises NotFound unless both are in office. A person from outside has no colleagues."""
    in_office = [one for one in await read_officers(tx) if one.is_in_office]
    own = next((one for one in in_office if one.subject == by), None)
    if own is None:
        raise NotFound
    colleagues = [one for one in in_office if own.roles and one != own]
    whose = officer_among(colleagues, colleague_id or "") if what == "given" else own
    await tx.publish(
        OfficerCodeReported(officer_id=whose.id, name=whose.name, what=what, by_name=own.name)
    )
