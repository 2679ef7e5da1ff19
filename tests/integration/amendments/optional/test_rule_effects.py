"""The simulated effect of a rule change must match a replay of the same actions under the new rule (Art. 27)."""

from datetime import timedelta
from typing import Any

import pytest

from deploy.demo.caller import if_match, path_of
from services.amendments.service import amendments
from services.amendments.settings import AmendmentsSettings
from shared.kernel.time_limits import civil_day
from shared.messaging.memory import MemoryBus
from shared.service.background import ServicePart
from tests.support.amendments.convention import convention_import_body
from tests.support.amendments.office import AmendmentsOffice, Json, a_draft
from tests.support.office import migrated_service
from tests.support.postgres import ZONE, TestPostgres
from tests.support.suite import running

MEMBERS = 21
FOR = {"art_1": 15, "art_2": 18, "art_3": 12}
"""The number of votes for each amendment. The first two reach a two-thirds majority."""

SHARE = {"inclusive": True, "of": "members"}
RULES: list[tuple[str, Json, str]] = [
    ("amendment.adoption", {"numerator": 3, "denominator": 4, **SHARE}, "results"),
    ("amendment.adoption", {"numerator": 1, "denominator": 2, **SHARE}, "results"),
    ("ballot.voting_term", {"months": 0, "days": 20}, "votes"),
    ("ballot.voting_term", {"months": 0, "days": 40}, "votes"),
    ("ballot.extension_term", {"months": 0, "days": 5}, "extensions"),
    ("proposal.support_term", {"months": 0, "days": 30}, "ballots"),
]


class Scenario:
    """A fixed schedule of proposals, votes and extensions, and their outcomes."""

    def __init__(self, office: AmendmentsOffice) -> None:
        self.office = office
        self.made: dict[str, Json] = {}
        self.results: dict[str, Any] = {}
        self.votes: list[bool] = []
        self.extensions: list[bool] = []

    async def play(self) -> None:
        """Play three proposals by the organ, and one by a member that gets its last supporter after 40 days."""
        units, start = await self.office.members(MEMBERS), self.office.register.now
        member = self.office.as_member(units[0])

        await self._go_to(start + timedelta(days=0))
        for article in FOR:
            self.made[article] = await self.office.propose(draft=a_draft(article))
        self.made["art_4"] = await self.office.propose(member, a_draft("art_4"))
        await self._go_to(start + timedelta(days=17))
        for article, number in FOR.items():
            for unit in units[: number - 2]:
                await self._vote(article, unit)
        await self._go_to(start + timedelta(days=39))
        for article, number in FOR.items():
            for unit in units[number - 2 : number]:
                await self._vote(article, unit)
        for unit in units[1:3]:
            await self.office.as_member(unit).request(
                "PUT", f"{path_of(self.made['art_4'])}/supports"
            )
        await self._extend("art_2", start + timedelta(days=55))
        await self._go_to(start + timedelta(days=52))
        await self._vote("art_2", units[20])
        await self._go_to(start + timedelta(days=60))
        await self._go_to(start + timedelta(days=200))
        for article, proposal in self.made.items():
            self.results[article] = await self.office.read(proposal)

    async def _go_to(self, day: Any) -> None:
        await self.office.at(day + timedelta(hours=1))
        for _ in range(2):
            await self.office.run_timer("proposals")
            for proposal in self.made.values():
                if (await self.office.read(proposal))["status"] == "notice":
                    await self.office.certify(proposal)

    async def _vote(self, article: str, unit: str) -> None:
        answer = await self.office.vote(self.made[article], unit)
        self.votes.append(answer.is_success)

    async def _extend(self, article: str, until: Any) -> None:
        ballot = await self.office.read(self.made[article])
        body = {"last_day": str(civil_day(until, ZONE)), "reason": "停电"}
        path, headers = f"{path_of(ballot)}/extension", if_match(ballot)
        answer = await self.office.ballot_officer.request("POST", path, body, headers=headers)
        self.extensions.append(answer.is_success)

    def outcomes(self, of: str) -> list[Any]:
        """Return the outcomes of the given kind, which may differ under another rule."""
        if of == "results":
            return [result["status"] for result in self.results.values()]
        if of == "ballots":
            return [self.results["art_4"]["opened_at"] is not None]
        return self.votes if of == "votes" else self.extensions


async def run_scenario(
    postgres: TestPostgres, rule: Json | None, question: Json | None = None
) -> Any:
    """Play the scenario on a new database with ``rule``. Return the scenario and the effect of the draft
    ``question``.
    """
    service = await migrated_service(postgres, amendments, AmendmentsSettings)
    async with running(service, MemoryBus(), parts={ServicePart.API}) as app:
        async with app.database.begin() as tx:
            office = AmendmentsOffice(app, service, tx.now)
        rules = [{**rule, "article": "27"}] if rule else []
        await office.secretary.post(
            "/v1/convention/imports", convention_import_body(rule_changes=rules), expect=201
        )
        scenario = Scenario(office)
        await scenario.play()
        effect = None
        if question:
            latest = (await office.secretary.get("/v1/convention"))["version"]["version"]
            proposal = await office.propose(draft={**question, "base_version": latest})
            effect = await office.secretary.get(f"{path_of(proposal)}/effect")
        return scenario, effect


def rule_change_draft(key: str, value: Json) -> Json:
    """Return a draft that changes a rule, and also its article if the text states the rule."""
    same = {"numerator": 1, "denominator": 10, **SHARE}
    if key != "amendment.adoption":
        return a_draft(changes=[], rule_changes=[{"key": key, "value": value}])
    stated = [{"key": "amendment.initiative", "value": same}, {"key": key, "value": value}]
    return a_draft("art_27", rule_changes=stated)


@pytest.mark.parametrize(
    ("key", "value", "of"),
    [RULES[0], *(pytest.param(*one, marks=pytest.mark.soak) for one in RULES[1:])],
    ids=lambda part: str(part)[:24],
)
@pytest.mark.slow
async def test_the_effect_of_a_rule_equals_a_replay_of_the_past(
    postgres: TestPostgres, key: str, value: Json, of: str
) -> None:
    past, effect = await run_scenario(postgres, None, rule_change_draft(key, value))
    again, _ = await run_scenario(postgres, {"key": key, "value": value})
    before, after = past.outcomes(of), again.outcomes(of)
    (answer,) = (one for one in effect["rules"] if one["key"] == key)
    changed = sum(was != now for was, now in zip(before, after, strict=True))
    assert (answer["looked_at"], answer["changed"]) == (len(before), changed)
    assert str(changed) in answer["sentence"]["en"]


async def test_effect_of_a_longer_notice_period_is_reported_as_unknown(
    office: AmendmentsOffice,
) -> None:
    draft = rule_change_draft("ballot.notice_term", {"months": 0, "days": 30})
    proposal = await office.propose(draft=draft)
    (answer,) = (await office.secretary.get(f"{path_of(proposal)}/effect"))["rules"]
    assert (answer["looked_at"], answer["changed"]) == (None, None)
    assert answer["sentence"]["en"].startswith("There are no records")
    text_only = await office.propose()
    assert (await office.secretary.get(f"{path_of(text_only)}/effect"))["rules"] == []
