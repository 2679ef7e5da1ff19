"""The pages say what a rule withholds, what an act is about, and what was answered."""

from random import Random
from typing import Any

import pytest

from deploy.embedded.association import CONDUCT, finding
from deploy.embedded.caller import path_of
from deploy.embedded.member_list import invented_identifier
from shared.kernel.actor import Role
from tests.support.association import association
from tests.support.reader import Reader, page_of
from tests.support.topologies import Suite

pytestmark = pytest.mark.asyncio(loop_scope="module")

A, B, C = range(3)


def withheld(resource: dict[str, Any]) -> dict[str, str]:
    """The code of the rule for each withheld action. None of them is allowed."""
    found = {one["action"]: one["code"] for one in resource["withheld_actions"]}
    assert found.keys().isdisjoint(resource["allowed_actions"])
    return found


async def apply(applicant: Reader, seed: int, **but: Any) -> dict[str, Any]:
    particulars = {
        "legal_name_zh": f"北京第{seed}新成员有限公司",
        "legal_name_en": f"Newcomer {seed} Ltd.",
        "sectors": ["application_service"],
        "legal_representative": "张磊",
        "contact_email": "a@unit.example",
    }
    identifier = invented_identifier(Random(seed))
    body = {"identifier": identifier, "particulars": particulars, "accepts_rules": True, **but}
    made: dict[str, Any] = await applicant.api.post("/v1/applications", body, expect=201)
    return made


async def test_a_secretary_reads_who_can_promulgate_her_proposal(suite: Suite) -> None:
    """On the form to propose, on her home page, and on the proposal."""
    who = "Who can: a secretary who neither proposed nor supported it."
    async with association(suite) as story:
        she, other = (Reader(suite, name, Role.SECRETARY) for name in ("she", "other"))
        assert who in await she.text("/proposals?do=new")
        assert who not in await Reader.of_unit(suite, story.units[A]).text("/proposals?do=new")
        base = (await she.api.get("/v1/convention"))["version"]["version"]
        change = {"kind": "replace", "id": "art_5", "texts": {"zh": "新的条文。"}}
        words = {"title": {"zh": "修改第五条"}, "reasons": {"zh": "更为清楚。"}}
        draft = {"base_version": base, "changes": [change], **words}
        proposal = await she.api.post("/v1/proposals", draft, expect=201)
        path, page = path_of(proposal), page_of(proposal)
        await story.days(16)
        for member in await she.api.pages("/v1/members"):
            await Reader.of_unit(suite, member["id"]).api.put(f"{path}/vote", {"choice": "for"})
        voter = Reader(suite, f"dev:{story.units[A]}", Role.BALLOT_OFFICER)
        assert withheld(await voter.api.get(path)) == {"extension": "voter_extends"}
        async with association(suite, 1) as later:
            assert withheld(await later.unit(A).get(path)) == {"vote": "not_on_the_roll"}
        await story.days(31)

        assert withheld(await she.api.get(path)) == {"promulgation": "proposer_promulgates"}
        for place in ("/", page):
            assert "Not for you: Promulgate the amendment." in await she.text(place)
            assert who in await she.text(place)
            assert "Not for you" not in await other.text(place)
        assert "可以办理的人：未提议、未附议的秘书。" in await she.text(page, "zh")
        assert "then it is late, but still possible" in await other.text("/")
        await other.api.post(f"{path}/promulgation", {})
        assert withheld(await she.api.get(path)) == {}


async def test_a_registrar_reads_why_an_application_cannot_be_approved(suite: Suite) -> None:
    applicant, registrar = Reader(suite, "careless"), Reader(suite, "first", Role.REGISTRAR)
    form = await applicant.html("/applications?do=new")
    assert 'name="accepts_rules" value="true" required' in form
    application = await apply(applicant, 1, accepts_rules=False)
    for place in ("/", page_of(application)):
        assert "Not for you: Approve. The application cannot be approved" in await registrar.text(
            place
        )
    own = await Reader(suite, "careless", Role.REGISTRAR).api.get(path_of(application))
    assert withheld(own)["refusal"] == "handler_is_party"


async def test_a_registrar_reads_that_her_own_entries_wait_for_another_one(suite: Suite) -> None:
    async with association(suite, 1) as story:
        she, other = (Reader(suite, name, Role.REGISTRAR) for name in ("first", "second"))
        unit = await she.api.get(f"/v1/members/{story.units[A]}")
        code = await she.api.act(unit, "claim-code", {"reasons": "代表已离职。"}, 201)
        evidence = {"evidence": "来函〔2026〕第 8 号"}
        await she.api.act(
            unit, "correction", {"identifier": invented_identifier(Random(2)), **evidence}
        )
        await she.api.act(unit, "dissolution", evidence)
        (mandate,) = await she.api.pages(f"{path_of(unit)}/representatives")
        await she.api.act(mandate, "revocation", evidence)
        ending, *_ = await she.api.pages("/v1/endings")
        for place, acts in {
            "/": ("Release", "Confirm"),
            f"/claim-codes/{code['batch_id']}": ("Release",),
            page_of(ending): ("Confirm",),
            page_of(unit): ("Agree with the correction", "End the mandate of a person"),
        }.items():
            text = await she.text(place)
            assert all(f"Not for you: {act}" in text for act in acts), text
            assert "Who can: another registrar." in text
            assert "Who can: another registrar." not in await other.text(place)
        await other.api.post(f"/v1/claim-codes/{code['batch_id']}/release")
        assert code["batch_id"] not in await other.html("/")


async def test_case_officers_read_what_they_must_leave_to_a_colleague(suite: Suite) -> None:
    async with association(suite, 2) as story:
        she, other = (Reader(suite, name, Role.CASE_OFFICER) for name in ("opens", "judges"))
        assert "Before you do this: Who opened" in await she.text("/violation-cases?do=new")
        opening = {"respondent": story.units[B], "text": "抽查发现。", "allegations": [CONDUCT]}
        case = await she.api.post("/v1/violation-cases", opening, expect=201)
        assert withheld(case) == {"discontinuance": "took_part"}
        await she.api.act(case, "assignment", {"capacity": "investigator", "no_conflict": True})
        await she.api.act(case, "service", {"text": "请陈述意见。"})
        await story.unit(B).act(case, "response", {"text": "没有补充。", "complete": True})
        await she.api.act(
            case, "findings", {"text": "调查结束。", "findings": [finding(1)], "intended": None}
        )
        for place in ("/", page_of(case)):
            assert "Not for you: Decide." in await she.text(place)
            assert "Not for you" not in await other.text(place)
        assert withheld(await story.unit(B).get(path_of(case))) == {}

        report = await story.report(A, B)
        await she.api.act(report, "refusal", {"text": "没有证据。"})
        await story.unit(A).act(report, "objection", {"text": "请再审查。"})
        assert withheld(await she.api.get(path_of(report))).keys() == {
            "opening",
            "joining",
            "refusal",
        }
        assert withheld(await other.api.get(path_of(report))) == {}


async def test_the_last_day_to_sign_stands_with_those_who_can_sign(suite: Suite) -> None:
    colleague, boss, agent = (Reader(suite, name) for name in ("colleague", "boss", "agent"))
    application = await apply(colleague, 3, legal_representative_subject={"sub": "boss"})
    await Reader(suite, "first", Role.REGISTRAR).api.act(application, "approval")
    term, waits = (
        "Signature of the accession: Newcomer 3 Ltd. by ",
        "Not for you: Sign the instrument",
    )
    assert term in await boss.text("/")
    assert waits not in await boss.text("/")
    for place in ("/", page_of(application)):
        assert waits in await colleague.text(place)
    assert term not in await agent.text("/")
    mandate = {"name": "李娜", "subject": {"sub": "agent"}, "valid_from": "2020-01-01T00:00:00Z"}
    await colleague.api.act(application, "mandate", mandate)
    assert term in await agent.text("/")
