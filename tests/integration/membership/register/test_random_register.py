"""Random actions on thirty units. The register's history, bulletins and notifications must match a reference model."""

import csv
import io
from datetime import date, timedelta
from random import Random

import pytest

from deploy.demo.caller import if_match
from shared.contracts.membership import MemberRecordChanged
from shared.kernel.actor import Role
from tests.support.membership.claim_codes import accept_invitation, invite
from tests.support.membership.office import DAY, MembershipOffice, particulars_of
from tests.support.membership.register_rules import DatedValue, UnitHistory, renamings, value_on

pytestmark = pytest.mark.soak

UNITS, STEPS = 30, 60
OBJECTION_DAYS = 11  # ten full days lie between recording a merger and its effective date


class Walk:
    """A random walk over thirty units. ``rules`` holds the expected state of each unit, in the order of ``units``."""

    def __init__(self, office: MembershipOffice, seed: int) -> None:
        self.office = office
        self.random = Random(seed)
        self.units = [office.unit() for _ in range(UNITS)]
        self.rules = [UnitHistory() for _ in self.units]
        self.chairs = [unit.chair for unit in self.units]
        self.told: list[tuple[str, list[str]]] = []
        self.today = date.min
        self.count = 0

    def unique_name(self, what: str) -> str:
        """Return a unique name that starts with ``what``."""
        self.count += 1
        return f"{what}{self.count}号"

    def pick_unit(self, *, member: bool) -> int | None:
        """Return the index of a random member (or non-member), or None if there is none."""
        found = [place for place, rules in enumerate(self.rules) if rules.is_member is member]
        return self.random.choice(found) if found else None

    async def joins(self) -> None:
        """A new or former unit applies and signs."""
        if (place := self.pick_unit(member=False)) is None:
            return
        unit, name, chair = self.units[place], self.unique_name("公司"), self.unique_name("代表")
        details = particulars_of(unit, legal_name_zh=name, legal_representative=chair)
        self.units[place] = await self.office.member(unit, particulars=details)
        self.chairs[place] = unit.chair
        self.rules[place].join(self.today, name, chair)

    async def is_renamed(self) -> None:
        """The legal representative or a registrar renames a member, effective today or later."""
        if (place := self.pick_unit(member=True)) is None:
            return
        unit, name = self.units[place], self.unique_name("公司")
        since = self.today + self.random.choice([0, 0, 5, 20, 40]) * DAY
        if self.rules[place].leaves_on == since:
            return
        by_registrar = self.random.random() < 0.5
        chair = self.office.acting_for(unit, self.chairs[place])
        await (self.office.registrar if by_registrar else chair).request(
            "PATCH",
            unit.path,
            {"legal_name_zh": name, "valid_from": since.isoformat()},
            headers=if_match(await self.office.read(unit)),
            expect=200,
        )
        self.rules[place].names.append(DatedValue(since, self.today, name))
        self.told += [(unit.member_id, ["names"])] if by_registrar else []

    async def is_handed_over(self) -> None:
        """A member's legal representative invites a successor, who accepts."""
        if (place := self.pick_unit(member=True)) is None:
            return
        unit, name = self.units[place], self.unique_name("代表")
        chair = self.office.acting_for(unit, self.chairs[place])
        invitation = await invite(
            self.office, unit, chair, kind="legal_representative", name=name, scopes=["all"]
        )
        await accept_invitation(self.office, invitation, f"chair {name}")
        self.chairs[place] = f"chair {name}"
        self.rules[place].chairs.append(DatedValue(self.today, self.today, name))

    async def leaves(self) -> None:
        """A unit withdraws, today or later."""
        if (place := self.pick_unit(member=True)) is None:
            return
        unit, rules = self.units[place], self.rules[place]
        day = self.today + self.random.choice([0, 7, 30]) * DAY
        if rules.merges_into or any(text.since == day for text in rules.names):
            return
        body = {"effective_on": day.isoformat()}
        await self.office.acting_for(unit, self.chairs[place]).post(f"{unit.path}/withdrawal", body)
        rules.leaves_on = day
        self.apply_due_endings(self.today)

    async def leaves_by_mistake(self) -> None:
        """A unit withdraws and retracts the withdrawal on the same day, which must leave no trace."""
        if (place := self.pick_unit(member=True)) is None:
            return
        unit = self.units[place]
        awaited = any(other.merges_into == unit.member_id for other in self.rules)
        if not (awaited or self.rules[place].leaves_on):
            chair = self.office.acting_for(unit, self.chairs[place])
            await chair.post(f"{unit.path}/withdrawal", {})
            await chair.request("DELETE", f"{unit.path}/withdrawal", expect=200)

    async def merges(self) -> None:
        """Two registrars record a merger, without an objection."""
        place, into = self.pick_unit(member=True), self.pick_unit(member=True)
        if place is None or into is None or place == into:
            return
        rules, target = self.rules[place], self.rules[into]
        day = self.today + OBJECTION_DAYS * DAY
        awaited = any(other.merges_into == self.units[place].member_id for other in self.rules)
        if rules.leaves_on or awaited or any(text.since == day for text in rules.names):
            return
        if target.leaves_on and target.leaves_on <= day:
            return
        unit, successor = self.units[place], self.units[into].member_id
        await self.office.cease(unit, "merger", successor_member_id=successor)
        (ending, *_) = (await self.office.registrar.get("/v1/endings"))["items"]
        second = self.office.app.as_("second", Role.REGISTRAR)
        await second.post(f"/v1/endings/{ending['id']}/confirmation")
        rules.leaves_on, rules.merges_into = day, successor

    async def are_changed_by_a_list(self) -> None:
        """A registrar imports new names for up to five members."""
        members = [place for place, rules in enumerate(self.rules) if rules.is_member]
        chosen = self.random.sample(members, min(5, len(members)))
        if not chosen:
            return
        file = io.StringIO()
        writer = csv.writer(file)
        writer.writerow(["id", "legal_name_zh"])
        for place in chosen:
            name, unit = self.unique_name("公司"), self.units[place]
            writer.writerow([unit.member_id, name])
            self.rules[place].names.append(DatedValue(self.today, self.today, name))
            self.told.append((unit.member_id, ["names"]))
        names = file.getvalue().encode()
        read = await self.office.import_file(names, has_changes=True, dry_run=True)
        job = await self.office.import_file(names, has_changes=True, query=f"&seen={read['id']}")
        assert (job["status"], job["rows_refused"]) == ("done", 0)

    def apply_due_endings(self, today: date) -> None:
        """Apply the terminations that are due by ``today`` to the model. A merger into a unit that has left lapses."""
        due = [
            (rules.leaves_on, rules.merges_into is not None, place)
            for place, rules in enumerate(self.rules)
            if rules.leaves_on is not None and rules.leaves_on <= today
        ]
        for day, _, place in sorted(due):
            if self.rules[place].leaves_on is None:
                continue
            self.rules[place].leave(day)
            for other in self.rules:
                if other.merges_into == self.units[place].member_id:
                    other.leaves_on = other.merges_into = None

    async def step(self) -> None:
        """Advance the clock by up to a week and perform one random action."""
        if days := self.random.randint(0, 7):
            await self.office.advance(days * DAY)
        self.today = await self.office.today()
        self.apply_due_endings(self.today)
        acts = [self.joins, self.joins, self.is_renamed, self.is_renamed, self.is_handed_over]
        acts += [self.leaves, self.leaves_by_mistake, self.merges, self.are_changed_by_a_list]
        await self.random.choice(acts)()

    def by_id(self) -> dict[str, UnitHistory]:
        """Return the expected state of each current or former member, by member ID."""
        pairs = zip(self.units, self.rules, strict=True)
        return {unit.member_id: rules for unit, rules in pairs if unit.member_id}


async def check_days(walk: Walk, first: date) -> None:
    """Assert that the register of every tenth past day lists that day's members under their names of that day."""
    for back in range(0, (walk.today - first).days + 1, 10):
        day = walk.today - timedelta(days=back)
        listed = await walk.office.registrar.list_all(f"/v1/members?as_of={day}")
        expected = {
            id: (value_on(day, rules.names), value_on(day, rules.chairs))
            for id, rules in walk.by_id().items()
            if rules.was_member_on(day)
        }
        assert {
            unit["id"]: (unit["legal_name_zh"], unit["contact"]["legal_representative"])
            for unit in listed
        } == expected, day


async def check_bulletins(walk: Walk) -> None:
    """Assert that each bulletin lists exactly the units that joined, left or were renamed in its month."""
    for summary in await walk.office.public.list_all("/v1/bulletins"):
        edition = await walk.office.public.get(f"/v1/bulletins/{summary['number']}")
        days = date.fromisoformat(edition["from_day"]), date.fromisoformat(edition["to_day"])
        expected = set()
        for id, rules in walk.by_id().items():
            expected |= {("joined", id, first, None) for first, _ in rules.memberships}
            expected |= {("ceased", id, end, None) for _, end in rules.memberships if end}
            expected |= {("renamed", id, day, old) for day, old, _ in renamings(rules)}
        shown = {
            (m["kind"], m["member_id"], date.fromisoformat(m["on"]), m["former_name_zh"])
            for m in edition["movements"]
        }
        assert shown == {one for one in expected if days[0] <= one[2] <= days[1]}


@pytest.mark.parametrize("seed", [1, 5])
async def test_register_bulletins_and_notices_match_the_reference_model(
    office: MembershipOffice, seed: int
) -> None:
    walk = Walk(office, seed)
    first = await office.today()
    walk.today = first
    for _ in range(UNITS // 2):
        await walk.joins()
    for _ in range(STEPS):
        await walk.step()
    await check_days(walk, first)
    await check_bulletins(walk)
    told = await office.published_events(MemberRecordChanged)
    assert sorted((t.data["member_id"], t.data["changes"]) for t in told) == sorted(walk.told)
