"""The second part of the demo: the members vote on two amendments to the convention."""

import json
from collections.abc import Awaitable, Callable, Mapping
from datetime import date
from typing import Any

from rich.console import Console
from rich.text import Text

from deploy import verify
from deploy.demo.caller import Caller, UnexpectedResponse
from deploy.demo.published import convention_import_body

AMENDED_ARTICLE = "art_27"
INITIATIVE = {"key": "amendment.initiative", "value": {"numerator": 1, "denominator": 10}}
ADOPTION = {"key": "amendment.adoption", "value": {"numerator": 3, "denominator": 4}}
ANNEX_INITIATIVE = {"key": "annex.initiative", "value": {"numerator": 1, "denominator": 20}}
VOTES_TO_SPARE = 7

ForEach = Callable[[str, Callable[[str], Awaitable[None]]], Awaitable[None]]


class AmendmentScenario:
    """Demo scenario in which the members adopt one amendment and reject another.

    ``representatives`` maps each member id to an API client for the member's representative. ``for_each(title, act)``
    calls ``act`` for every member and shows a progress bar. ``text`` is the published text of the convention, or None
    to use the bundled summary.
    """

    def __init__(
        self,
        secretary: Caller,
        other_secretary: Caller,
        representatives: Mapping[str, Caller],
        advance: Callable[[int], Awaitable[None]],
        for_each: ForEach,
        console: Console,
        text: bytes | None,
    ) -> None:
        self._secretary = secretary
        self._other_secretary = other_secretary
        self._representatives = representatives
        self._advance_days = advance
        self._for_each = for_each
        self._console = console
        self._convention_text = text

    async def play(self) -> None:
        """Run the amendment scenario. Raise ``UnexpectedResponse`` if a step fails."""
        await self.import_the_convention()
        await self.adopt_another_majority()
        await self.fail_by_one_vote()

    def _print_step(self, line: str) -> None:
        self._console.print(f"[green]✓[/] {line}")

    async def import_the_convention(self, title: Mapping[str, str] | None = None) -> None:
        """Import the convention's published text as version 1. The default title is that of the bundled summary."""
        body = convention_import_body(await self._secretary.get("/v1/convention"))
        if title is not None:
            body["title"] = dict(title)
        if self._convention_text is not None:
            body["text"] = self._convention_text.decode()
        imported = await self._secretary.post("/v1/convention/imports", body, expect=201)
        self._print_step(
            f"Imported the convention's text: {imported['chapters']} chapters, {imported['articles']} "
            f"articles; without English translation: {', '.join(imported['not_translated']) or 'none'}"
        )

    async def adopt_another_majority(self) -> None:
        """Adopt an amendment that raises the majority to three quarters, with just enough support and votes."""
        proposal = await self._gather_support(
            {
                "base_version": 1,
                "changes": [
                    {
                        "kind": "replace",
                        "id": AMENDED_ARTICLE,
                        "texts": _three_quarters(await self._article(27)),
                    }
                ],
                "rule_changes": [INITIATIVE, ADOPTION],
                "title": {"zh": "修改第二十七条", "en": "To change Art. 27"},
                "reasons": {"zh": "修改公约应有更广泛的同意。"},
            }
        )

        decided = await self._hold_ballot(proposal, short_by=0)
        tally = decided["tally"]
        self._print_step(
            f"The members adopted the amendment: {tally['consenting']} of {tally['units']} voted in "
            f"favour, exactly the two thirds that Art. 27 requires"
        )

        await self._recount(decided)
        promulgated = await self._secretary.post(f"/v1/proposals/{proposal['id']}/promulgation", {})
        version = promulgated["convention_version"]
        self._print_step(
            f"Version {version} of the convention was promulgated. The changes in Art. 27:"
        )
        for language in ("zh", "en"):
            await self._print_redline(version, language)

    async def adopt_a_rule_for_annexes(self) -> None:
        """Adopt and promulgate an amendment of Art. 29, which leaves the majority for later ballots unchanged."""
        article = await self._article(29)
        texts = {
            "zh": article["zh"] + "协议须由至少二十分之一的成员单位提议。",
            "en": article["en"] + " At least one twentieth of the members must propose one.",
        }
        draft = {
            "base_version": 1,
            "changes": [{"kind": "replace", "id": "art_29", "texts": texts}],
            "rule_changes": [ANNEX_INITIATIVE],
            "title": {
                "zh": "分支行业协议须由多家单位共同提议",
                "en": "Several members must propose a sector's agreement",
            },
            "reasons": {
                "zh": "一家单位不足以代表一个分支行业。",
                "en": "One member alone does not speak for a sector.",
            },
        }
        proposal = await self._gather_support(draft, article=29)

        await self._hold_ballot(proposal, short_by=-VOTES_TO_SPARE)
        await self._secretary.post(f"/v1/proposals/{proposal['id']}/promulgation", {})
        self._print_step("The members adopted it, and version 2 of the convention was promulgated")

    async def fail_by_one_vote(self) -> None:
        """Hold a second ballot under the new majority rule, in which the amendment fails by one vote."""
        article = await self._article(27)
        proposal = await self._other_secretary.post(
            "/v1/proposals",
            {
                "base_version": 2,
                "changes": [
                    {"kind": "replace", "id": AMENDED_ARTICLE, "texts": _with_new_sentence(article)}
                ],
                "rule_changes": [INITIATIVE, ADOPTION],
                "title": {"zh": "再次修改第二十七条", "en": "To change Art. 27 once more"},
                "reasons": {"zh": "表述更明确。"},
            },
            expect=201,
        )

        decided = await self._hold_ballot(proposal, short_by=1)
        tally = decided["tally"]
        if decided["status"] != "rejected" or tally["needed"] - tally["consenting"] != 1:
            raise UnexpectedResponse(f"a ballot that was one vote short ended with {decided}")
        self._print_step(
            f"A second amendment failed by one vote: {tally['consenting']} of {tally['units']} voted in "
            f"favour, and the new rule requires {tally['needed']}"
        )

    async def _article(self, number: int) -> dict[str, str]:
        article = await self._secretary.get(f"/v1/convention/articles/{number}")
        texts: dict[str, str] = article["provisions"][0]["texts"]
        return texts

    async def _gather_support(self, draft: Mapping[str, Any], article: int = 27) -> Any:
        """Submit ``draft`` for the first member, add just enough supporters to call a ballot, and return the proposal."""
        representatives = iter(self._representatives.values())
        proposal = await next(representatives).post("/v1/proposals", draft, expect=201)
        path = f"/v1/proposals/{proposal['id']}"
        threshold = proposal["needed"]

        # The proposer counts as the first supporter.
        for _ in range(threshold["needed"] - 1):
            if proposal["status"] != "gathering":
                raise UnexpectedResponse(
                    "a ballot was called before the proposal had enough support"
                )
            proposal = await next(representatives).put(f"{path}/supports")
        if proposal["status"] != "notice":
            raise UnexpectedResponse("no ballot was called for a proposal with enough support")

        self._print_step(
            f"Members proposed to amend Art. {article}. The required tenth of them supports it "
            f"({proposal['supporters']} of {threshold['of']}), so a ballot was called"
        )
        return proposal

    async def _hold_ballot(self, proposal: Mapping[str, Any], *, short_by: int) -> Any:
        """Hold a ballot that gets ``short_by`` fewer votes in favor than required, and return the decided proposal."""
        path = f"/v1/proposals/{proposal['id']}"
        await self._let_stage_end(path)
        opened = await self._secretary.get(path)
        if opened["status"] != "open":
            raise UnexpectedResponse(f"a ballot did not open; its status is {opened['status']}")

        votes_in_favor = opened["needed"]["needed"] - short_by
        agreeing = set(list(self._representatives)[:votes_in_favor])

        async def vote(member_id: str) -> None:
            choice = "for" if member_id in agreeing else "against"
            await self._representatives[member_id].put(f"{path}/vote", {"choice": choice})

        await self._for_each("Members vote", vote)
        await self._let_stage_end(path)
        return await self._secretary.get(path)

    async def _let_stage_end(self, path: str) -> None:
        """Advance the clock to the day after a proposal's present deadline, which a holiday can have postponed."""
        due_on = date.fromisoformat((await self._secretary.get(path))["due_on"])
        today = date.fromisoformat((await self._secretary.get("/v1/days-off"))["today"])
        await self._advance_days((due_on - today).days + 1)

    async def _recount(self, decided: Mapping[str, Any]) -> None:
        """Recount the ballot's public record with the independent verifier in ``deploy/verify.py``."""
        record = await self._secretary.get(f"/v1/proposals/{decided['id']}/record")
        content = json.dumps(record, ensure_ascii=False).encode()
        announced = verify.parse_time(decided["announced_closes_at"])
        is_valid, lines = verify.run(content, seal=decided["seal"], closes_at=announced)
        if not is_valid:
            raise UnexpectedResponse("\n".join(lines))
        self._print_step(
            f"An independent program recounted the ballot from its public record. {lines[-1]}"
        )

    async def _print_redline(self, version: int, language: str) -> None:
        """Print the one provision that ``version`` changed, with deletions and insertions marked."""
        redline = await self._secretary.get(
            "/v1/convention/redline", params={"from": version - 1, "to": version}
        )
        (provision,) = redline["provisions"]

        line = Text("  ")
        for segment in provision[language]:
            if segment["old"] == segment["new"]:
                line.append(segment["new"])
            else:
                line.append(f"[-{segment['old']}-]" if segment["old"] else "", style="red strike")
                line.append(f"{{+{segment['new']}+}}" if segment["new"] else "", style="green bold")
        self._console.print(line)


def _three_quarters(texts: Mapping[str, str]) -> dict[str, str]:
    changed = {
        "zh": texts["zh"].replace("三分之二", "四分之三"),
        "en": (texts["en"] or "")
        .replace("two thirds", "three quarters")
        .replace("two-thirds", "three-quarters"),
    }
    if changed["zh"] == texts["zh"]:
        changed["zh"] += "（四分之三以上）"
    return changed


def _with_new_sentence(texts: Mapping[str, str]) -> dict[str, str]:
    return {
        "zh": texts["zh"] + "修改自公布之日起施行。",
        "en": texts["en"] + " It takes effect when it is published.",
    }
