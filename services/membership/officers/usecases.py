"""Use cases for appointing, changing and dismissing officers.

Changes made by officers need two-person approval. Changes from the server settings apply directly.
"""

from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace

from services.membership.mandates.store import invalidate_unapproved_codes
from services.membership.officers.domain import (
    DECIDERS,
    check_change,
    differs_only_in_name,
    excluded_approvers,
    validate_roles,
)
from services.membership.officers.errors import AccountTaken
from services.membership.officers.store import (
    has_members,
    lock_officers,
    read_officers,
    save_officer,
)
from shared.contracts.membership_officers import CodeUse, OfficerChanged, OfficerCodeReported
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, Issuer, Role, Subject
from shared.kernel.errors import NotFound
from shared.kernel.ids import new_id
from shared.kernel.officer import Officer, RolesByAddress
from shared.kernel.pending import ApprovalQuestion, RequestedChange
from shared.kernel.roles import format_roles
from shared.kernel.text import Text
from shared.kernel.versions import ExpectedVersions
from shared.stores.approvals.pending import require_approval

OfficerAssignment = tuple[Collection[Role], str | None]
"""An officer's assignment: a tuple of the roles and, for an external person, the id of their only case."""


@dataclass(frozen=True, slots=True)
class OfficerActions:
    """Appoints, changes and dismisses officers on behalf of the officer ``by``.

    ``by_mail`` is False if roles come from the association's own identity provider.
    """

    tx: Transaction
    by: Actor
    by_mail: bool

    async def appoint(self, subject: Subject, name: str, office: OfficerAssignment) -> Officer:
        """Appoint a person as an officer. A former officer's existing record is reused."""
        officers = await lock_officers(self.tx)
        blank_record = Officer(id=new_id("ofc"), subject=subject, name="", account=subject.sub)
        before = next(
            (officer for officer in officers if officer.account == subject.sub), blank_record
        )
        if before.roles and self.by_mail:
            raise AccountTaken

        after = replace(self._with_office(before, office), name=name)
        return await self._apply_change(before, after, officers, Text("任命{}", "Appoint {}"))

    async def change(
        self,
        officer_id: str,
        name: str | None,
        account: str | None,
        office: OfficerAssignment | None,
        expected: ExpectedVersions,
    ) -> Officer:
        """Change an officer's name, account or ``office`` (roles, or an external person's only case).

        None leaves a value unchanged. Changes other than the name normally need a second officer's approval.
        """
        officers = await lock_officers(self.tx)
        before = find_officer(officers, officer_id)
        expected.check(before.version)

        after = before if office is None else self._with_office(before, office)
        after = replace(after, name=name or before.name, account=account or before.account)
        title = Text("变更{}的信息", "Change the details of {}")
        return await self._apply_change(before, after, officers, title)

    async def dismiss(self, officer_id: str) -> Officer:
        """Remove an officer's roles and case assignment.

        Roles that come from the association's own identity provider must be removed at that provider.
        """
        officers = await lock_officers(self.tx)
        before = find_officer(officers, officer_id)
        after = _dismissed(before)
        return await self._apply_change(before, after, officers, Text("为{}办理离任", "Remove {}"))

    def _with_office(self, officer: Officer, office: OfficerAssignment) -> Officer:
        roles, only_case = office
        retained_roles = [Role.AUTHORITY] if self.by_mail and officer.has(Role.AUTHORITY) else []
        validated_roles = validate_roles([*roles, *retained_roles], only_case, by_mail=self.by_mail)
        return replace(officer, roles=validated_roles, only_case=only_case)

    async def _apply_change(
        self, before: Officer, after: Officer, officers: Sequence[Officer], title: Text
    ) -> Officer:
        """Validate and save a change to an officer, requiring a second officer's approval where needed.

        If no other officer can approve, all members are notified and the author can approve after a waiting period. A
        name change needs no approval, because a name grants no permissions. No approval is needed before the first
        member exists either, so that one officer can do the initial setup.
        """
        others = [officer for officer in officers if officer.id != after.id]
        check_change(before, after, others, by_mail=self.by_mail)

        if after.differs_from(before) and await has_members(self.tx):
            name = before.name or after.name
            question = ApprovalQuestion(
                title=Text(title.zh.format(name), title.en.format(name)),
                changes=_changes(before, after),
                roles=DECIDERS,
                parties=excluded_approvers(before, after, others, self.by.subject),
                slow_if_alone=True,
            )
            if self.tx.approval and differs_only_in_name(self.tx.approval.question, question):
                question = self.tx.approval.question
            # This returns even without an approval. The route then rolls back, and reruns the request once approved.
            await require_approval(self.tx, question)

        return await _save_and_publish(self.tx, before, after, changed_in="page")


async def sync_officers_from_settings(
    tx: Transaction, named: RolesByAddress, issuer: Issuer
) -> None:
    """Update the officer records with the changes made to ``GONGYUE_OFFICERS`` since it was last read."""
    officers = await lock_officers(tx)
    taken_accounts = {account for officer in officers for account in officer.accounts}
    new_officers = [
        Officer(id=new_id("ofc"), subject=issuer.subject(address), name=address, account=address)
        for address in named
        if address not in taken_accounts
    ]

    changed_in = "settings" if any(officer.roles for officer in officers) else None
    for before in (*new_officers, *officers):
        await _save_and_publish(tx, before, before.with_settings(named), changed_in)


async def repeat_departure(
    tx: Transaction, officer: Officer, departures: int, named: RolesByAddress
) -> None:
    """Remove an officer whom a restore has brought back, and set the number of ``departures``.

    The officer's entry in ``GONGYUE_OFFICERS`` (``named``) counts as read, so that the next start does not undo this.
    """
    set_as = officer.with_settings(named).set_as or officer.set_as
    after = replace(_dismissed(officer), set_as=set_as, departures=departures)
    await _save_and_publish(tx, officer, after, changed_in=None)


async def repeat_reduction(tx: Transaction, officer: Officer, reduced: Officer) -> None:
    """Save an officer from whom a restore takes roles or a case again.

    This is no departure, even if nothing is left: the officer may have received other roles that the backup lacks.
    """
    await _save_and_publish(tx, officer, reduced, changed_in=None, counts_departure=False)


def _dismissed(officer: Officer) -> Officer:
    roles = None if officer.roles is None else frozenset[Role]()
    return replace(officer, roles=roles, only_case=None)


def find_officer(officers: Sequence[Officer], officer_id: str) -> Officer:
    """Return the officer with this id from ``officers``. Raises ``NotFound``."""
    for officer in officers:
        if officer.id == officer_id:
            return officer
    raise NotFound


def _changes(before: Officer, after: Officer) -> tuple[RequestedChange, ...]:
    """Return the field changes to show to the approving officer.

    The account is always included, because a single officer can enter any name.
    """
    old = _displayed_fields(before)
    new = _displayed_fields(after)
    return tuple(
        RequestedChange(name, old[name], new[name])
        for name in old
        if old[name] != new[name] or name == "account"
    )


def _displayed_fields(officer: Officer) -> dict[str, Text | str | None]:
    return {
        "name": officer.name or None,
        "account": officer.account if officer.name else None,
        "roles": format_roles(officer.roles),
        "only_case": officer.only_case,
    }


async def _save_and_publish(
    tx: Transaction,
    before: Officer,
    after: Officer,
    changed_in: str | None,
    *,
    counts_departure: bool = True,
) -> Officer:
    """Save a changed officer with a new version, publish the change to the other services, and return the officer.

    ``changed_in`` is ``page``, ``settings``, or None if no notice is sent, as about the initial officers.
    """
    if before == after:
        return after

    after = replace(after, version=after.version + 1)
    has_left = (before.is_in_office and not after.is_in_office) or _has_left_only_case(
        before, after
    )
    if has_left and counts_departure:
        # Counting the departure invalidates the officer's authenticator app, and lets a restore repeat it.
        after = replace(after, departures=max(after.departures, before.departures + 1))
    await save_officer(tx, after)
    if before.has(Role.REGISTRAR) and not after.has(Role.REGISTRAR):
        await invalidate_unapproved_codes(tx, after.subject)

    # ``differs_from`` compares only the account and the permissions, and treats None like an empty set of roles.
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


def _has_left_only_case(before: Officer, after: Officer) -> bool:
    """Check whether an external person has lost all that Gongyue gave them, also with an external identity provider."""
    return before.only_case is not None and not (after.only_case or after.roles)


async def report_code(
    tx: Transaction, by: Subject, what: CodeUse, colleague_id: str | None
) -> None:
    """Publish an event that the officer ``by`` printed recovery codes, gave a colleague a 2FA setup code, or set up a
    new authenticator app.

    Raises ``NotFound`` unless the officer and any colleague are both in office. An external person cannot give codes to
    colleagues.
    """
    in_office = [officer for officer in await read_officers(tx) if officer.is_in_office]
    caller = next((officer for officer in in_office if officer.subject == by), None)
    if caller is None:
        raise NotFound

    colleagues = [officer for officer in in_office if caller.roles and officer != caller]
    affected = find_officer(colleagues, colleague_id or "") if what == "given" else caller
    await tx.publish(
        OfficerCodeReported(
            officer_id=affected.id, name=affected.name, what=what, by_name=caller.name
        )
    )
